// SPDX-License-Identifier: Apache-2.0
// Which changes a power loss leaves, as the rules on promises ask it.
#include <gtest/gtest.h>

#include "node/disk/crash_image.h"

namespace node {
namespace {

// Files that have no names.
class ContentsMedium final : public Medium {
 public:
  std::uint64_t size(FileId file) override { return contents[file].size(); }
  std::string read(FileId file, std::uint64_t offset, std::uint64_t length) override {
    return contents[file].substr(std::min<std::uint64_t>(offset, size(file)), length);
  }
  void write(FileId file, std::uint64_t offset, std::string_view bytes) override {
    resize(file, std::max<std::uint64_t>(size(file), offset + bytes.size()));
    contents[file].replace(offset, bytes.size(), bytes);
  }
  void resize(FileId file, std::uint64_t size) override { contents[file].resize(size); }
  void link(const FolderEntry&, FileId) override {}
  void unlink(const FolderEntry&) override {}
  void rename(const FolderEntry&, const FolderEntry&) override {}
  bool is_own(FileId) override { return true; }
  std::vector<NamedFile> files() override { return {}; }

  std::map<FileId, std::string> contents;
};

class ChangeMarksTest : public testing::Test {
 protected:
  static constexpr FileId kFolder = 1;
  static constexpr FileId kLog = 2;
  static constexpr FileId kOther = 3;

  void write(FileId file, std::uint64_t offset = 0, const std::string& bytes = "x") {
    undo_.before_write(medium_, file, "f", offset, bytes.size());
    medium_.write(file, offset, bytes);
  }
  void save_by_rename() {
    const FileId file = ++last_file_;
    undo_.name_changed({.file = file, .to = FolderEntry{kFolder, "tmp"}});
    write(file);
    undo_.file_synced(file);
    undo_.name_changed(
        {file, FolderEntry{kFolder, "tmp"}, FolderEntry{kFolder, "vote"}, FileId{file - 1}});
  }
  void arrive() { arrival_ = undo_.written_mark(); }
  bool is_durable() const { return undo_.durable_mark() > arrival_; }

  ContentsMedium medium_;
  UndoLog undo_;
  FileId last_file_ = 10;
  std::uint64_t arrival_ = 0;
};

TEST_F(ChangeMarksTest, only_the_sync_of_a_later_write_counts) {
  write(kLog);
  arrive();
  undo_.file_synced(kLog);
  write(kLog);
  undo_.file_synced(kOther);
  undo_.folder_synced(kFolder);
  EXPECT_FALSE(is_durable());
  undo_.file_synced(kLog);
  EXPECT_TRUE(is_durable());
}

TEST_F(ChangeMarksTest, fdatasync_covers_a_rename_only_if_it_writes_new_blocks) {
  arrive();
  save_by_rename();
  undo_.file_synced(last_file_, SyncOf::data);
  EXPECT_FALSE(is_durable());
  write(last_file_, kPageBytes);
  undo_.file_synced(last_file_, SyncOf::data);
  EXPECT_TRUE(is_durable());
}

TEST_F(ChangeMarksTest, a_rename_hides_its_file_until_the_folder_is_synced) {
  arrive();
  save_by_rename();
  EXPECT_FALSE(is_durable());
  save_by_rename();  // which commits the first rename: the term is safe, and the vote is not
  EXPECT_FALSE(is_durable());
  undo_.folder_synced(kFolder);
  EXPECT_TRUE(is_durable());
  save_by_rename();  // a reply may leave while the next version is on its way
  EXPECT_TRUE(is_durable());
}

TEST_F(ChangeMarksTest, a_name_can_hold_a_promise) {
  arrive();
  undo_.name_changed({kOther, FolderEntry{kFolder, "vote-1"}, FolderEntry{kFolder, "vote-2"}});
  EXPECT_FALSE(is_durable());
  undo_.folder_synced(kFolder);
  EXPECT_TRUE(is_durable());
}

TEST_F(ChangeMarksTest, the_sync_of_an_untracked_file_counts) {
  undo_.stop_tracking(kLog, "f", "unseen");
  arrive();
  undo_.file_synced(kLog);
  EXPECT_TRUE(is_durable());
}

TEST_F(ChangeMarksTest, marks_go_on_after_a_wipe) {
  write(kLog);
  arrive();
  undo_.clear();
  write(kLog);
  undo_.file_synced(kLog);
  EXPECT_TRUE(is_durable());
}

TEST_F(ChangeMarksTest, a_synchronous_write_covers_only_its_pages) {
  medium_.contents[kLog] = std::string(kPageBytes, 'o');
  write(kLog, kPageBytes - 1, std::string(kPageBytes + 2, 'a'));
  write(kLog, 2 * kPageBytes + 1, "s");
  undo_.pages_synced(medium_, kLog, {2 * kPageBytes + 1, 2 * kPageBytes + 2});
  write(kLog, 2 * kPageBytes + 2, "late");
  make_crash_image(medium_, undo_.release(), {.loses = Loses::all}, 1);
  EXPECT_EQ(medium_.contents[kLog],
            std::string(kPageBytes, 'o') + std::string(kPageBytes, '\0') + "as");
}

}  // namespace
}  // namespace node
