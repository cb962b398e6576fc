// SPDX-License-Identifier: Apache-2.0
#include <set>

#include <gmock/gmock.h>

#include "node/disk/disk.h"
#include "node/storage/memory_file.h"

namespace node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;

// A folder with the durable file "f".
struct DiskBench {
  explicit DiskBench(const std::string& content, std::uint64_t seed = 0) : folder(Disk(seed)) {
    file = folder.create("f");
    file->write_at(0, content);
    file->sync();
    folder.sync();
  }
  std::vector<DiskReport> suffer(const DiskOrder& order) {
    folder.disk().order(order);
    folder.process_ended();
    return folder.disk().pop_reports();
  }
  std::string content() { return folder.open("f")->read_all(); }

  MemoryDirectory folder;
  std::unique_ptr<File> file;
};

// Each sector as its first byte, with '.' for a zero: "ab." for three sectors.
std::string sectors_of(const std::string& bytes) {
  std::string shown;
  for (std::size_t at = 0; at < bytes.size(); at += kSectorBytes) {
    const std::string sector = bytes.substr(at, kSectorBytes);
    EXPECT_EQ(sector, std::string(kSectorBytes, sector[0])) << "a sector is torn";
    shown += sector[0] == '\0' ? '.' : sector[0];
  }
  return shown;
}

std::string whole_sectors(std::size_t count, char byte) {
  std::string bytes(count * kSectorBytes, byte);
  return bytes;
}

template <class Change>
std::set<std::string> after_power_loss(const std::string& old, PowerLoss how, Change change) {
  std::set<std::string> found;
  for (std::uint64_t seed = 0; seed < 400; ++seed) {
    DiskBench bench(old, seed);
    change(*bench.file);
    bench.suffer(how);
    found.insert(sectors_of(bench.content()));
  }
  return found;
}

TEST(PowerLoss, leaves_each_sector_in_one_of_its_versions) {
  const auto twice = [](File& file) {
    file.write_at(0, whole_sectors(2, 'a'));
    file.write_at(0, whole_sectors(1, 'b'));
  };
  const std::string old = whole_sectors(2, 'o');
  EXPECT_THAT(after_power_loss(old, {Loses::all}, twice), ElementsAre("oo"));
  EXPECT_THAT(after_power_loss(old, {Loses::suffix}, twice), ElementsAre("aa", "ao", "ba", "oo"));
  EXPECT_THAT(after_power_loss(old, {Loses::sectors}, twice),
              ElementsAre("aa", "ao", "ba", "bo", "oa", "oo"));
}

TEST(PowerLoss, leaves_a_beginning_of_appended_pages_on_linux_and_holes_in_posix) {
  const auto append = [](File& file) { file.write_at(0, whole_sectors(16, 'a')); };
  EXPECT_THAT(after_power_loss("", {Loses::sectors}, append),
              ElementsAre("", "aaaaaaaa", "aaaaaaaaaaaaaaaa"));
  const auto short_append = [](File& file) { file.write_at(0, whole_sectors(2, 'a')); };
  EXPECT_THAT(after_power_loss("", {Loses::sectors, FileSystem::posix}, short_append),
              ElementsAre("", ".a", "a", "aa"));
}

TEST(PowerLoss, never_mixes_a_rewritten_file_with_its_old_content) {
  const auto rewrite = [](File& file) {
    file.truncate(0);
    file.write_at(0, whole_sectors(1, 'n'));
  };
  EXPECT_THAT(after_power_loss(whole_sectors(2, 'o'), {}, rewrite), ElementsAre("", "n", "oo"));
}

TEST(PowerLoss, keeps_the_name_of_a_synced_file_on_linux_alone) {
  for (const FileSystem model : {FileSystem::common, FileSystem::posix}) {
    DiskBench bench("old");
    bench.folder.create("g")->sync();
    bench.folder.rename("g", "f");
    bench.suffer(PowerLoss{Loses::all, model});
    EXPECT_EQ(bench.content(), "old");
    EXPECT_EQ(bench.folder.exists("g"), model == FileSystem::common);
  }
}

TEST(PowerLoss, keeps_the_names_from_before_a_synced_change_of_size_on_linux_alone) {
  for (const FileSystem model : {FileSystem::common, FileSystem::posix}) {
    DiskBench bench("old");
    bench.folder.create("before");
    bench.file->write_at(3, "appended");
    bench.folder.create("after");
    bench.file->write_at(0, "new");
    bench.file->sync();
    bench.suffer(PowerLoss{Loses::all, model});
    EXPECT_EQ(bench.folder.exists("before"), model == FileSystem::common);
    EXPECT_FALSE(bench.folder.exists("after"));
  }
}

TEST(PowerLoss, never_reads_appended_bytes_into_memory) {
  struct CountingMedium final : Medium {
    std::uint64_t size(FileId) override { return length; }
    std::string read(FileId, std::uint64_t, std::uint64_t bytes) override {
      bytes_read += bytes;
      return std::string(bytes, 'x');
    }
    void write(FileId, std::uint64_t, std::string_view) override {}
    void resize(FileId, std::uint64_t size) override { length = size; }
    void link(const FolderEntry&, FileId) override {}
    void unlink(const FolderEntry&) override {}
    void rename(const FolderEntry&, const FolderEntry&) override {}
    bool is_own(FileId) override { return true; }
    std::vector<NamedFile> files() override { return {}; }

    std::uint64_t length = 0;
    std::uint64_t bytes_read = 0;
  };
  for (const Loses loses : {Loses::all, Loses::suffix, Loses::sectors}) {
    CountingMedium medium;
    Disk disk;
    for (; medium.length < 10'000'000; medium.length += 100'000)
      disk.undo().before_write(medium, 1, "f", medium.length, 100'000);
    disk.undo().before_write(medium, 1, "f", 0, 8);
    disk.order(PowerLoss{loses});
    disk.process_ended(medium);
    EXPECT_LT(medium.length, 10'000'000U);
    EXPECT_EQ(medium.bytes_read, 8U);
  }
}

TEST(PowerLoss, names_the_write_that_it_removes) {
  DiskBench bench("");
  bench.file->write_at(0, std::string(96, 'x'));
  EXPECT_EQ(bench.suffer(PowerLoss{Loses::all}).at(0).text,
            "write of 96 bytes to `f` was not synced, and the power loss removed it");
}

TEST(FailedSync, loses_its_pages_despite_a_later_sync_unless_they_are_written_again) {
  DiskBench bench(whole_sectors(16, 'o'));
  bench.file->write_at(0, whole_sectors(16, 'n'));
  bench.folder.disk().order(FailingDisk{true, DiskCalls::sync, 1});
  EXPECT_THROW(bench.file->sync(), DiskError);
  bench.file->write_at(0, whole_sectors(1, 'm'));
  bench.file->sync();
  EXPECT_EQ(sectors_of(bench.content()), "mnnnnnnnnnnnnnnn");
  bench.suffer(PowerLoss{});
  EXPECT_EQ(sectors_of(bench.content()), "mnnnnnnnoooooooo");
}

TEST(UndoLog, holds_memory_for_unsynced_bytes_only) {
  DiskBench bench(whole_sectors(100, 'o'));
  bench.file->write_at(0, whole_sectors(10, 'n'));
  EXPECT_GE(bench.folder.disk().undo().bytes(), 10 * kSectorBytes);
  EXPECT_LT(bench.folder.disk().undo().bytes(), 11 * kSectorBytes);
  bench.file->sync();
  EXPECT_EQ(bench.folder.disk().undo().bytes(), 0U);
}

TEST(CorruptFile, aims_at_written_data_and_knows_the_tail) {
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    DiskBench bench("body", seed);
    bench.file->allocate(100'000);
    bench.file->write_at(4, "tail");
    bench.file->sync();
    const DiskEffect effect = bench.suffer(CorruptFile{}).at(0).effect;
    const std::string content = bench.content();
    EXPECT_EQ(content.find_first_not_of('\0', 8), std::string::npos);
    EXPECT_NE(content.substr(0, 8), "bodytail");
    EXPECT_EQ(effect, content.starts_with("body") ? DiskEffect::torn : DiskEffect::damaged);
  }
}

TEST(CorruptFile, aims_at_the_first_bytes_of_a_write_before_the_tail) {
  std::set<std::size_t> records;
  for (std::uint64_t seed = 0; seed < 30; ++seed) {
    DiskBench bench("x", seed);
    for (const std::uint64_t offset : {0U, 1000U, 2000U}) {
      bench.file->write_at(offset, std::string(1000, 'x'));
      bench.file->sync();
    }
    EXPECT_EQ(bench.suffer(CorruptFile{.part = FilePart::header}).at(0).effect,
              DiskEffect::damaged);
    const std::size_t damaged = bench.content().find_first_not_of('x');
    EXPECT_LT(damaged % 1000, 64U);
    records.insert(damaged / 1000);
  }
  EXPECT_EQ(records, (std::set<std::size_t>{0, 1}));
}

TEST(CorruptFile, keeps_to_the_data_files_of_a_kind) {
  DiskBench bench("data");
  const DiskReport missed = bench.suffer(CorruptFile{.among = {"*.wal", "*.db"}}).at(0);
  EXPECT_EQ(missed.text, "state folder has no file `*.wal`, `*.db` to damage");
  bench.suffer(CorruptFile{.damage = Damage::remove, .among = {"*.wal", "?"}});
  EXPECT_THAT(bench.folder.list(), IsEmpty());
}

TEST(CorruptFile, says_when_no_file_matches) {
  DiskBench bench("data");
  EXPECT_EQ(bench.suffer(CorruptFile{"*.wal"}).at(0).effect, DiskEffect::undamaged);
  EXPECT_EQ(bench.folder.disk().excuse(false), DiskExcuse::none);
  bench.suffer(CorruptFile{"?", Damage::remove});
  EXPECT_THAT(bench.folder.list(), IsEmpty());
  EXPECT_EQ(bench.folder.disk().excuse(false), DiskExcuse::damage);
}

TEST(DiskPoint, is_where_a_power_loss_finds_the_disk) {
  for (const bool after : {false, true}) {
    DiskBench bench("0");
    bench.folder.disk().order(HaltAt{DiskPoint{after, DiskCall::sync, "f", 2}});
    for (const char* byte : {"1", "2", "3"}) {
      bench.file->write_at(0, byte);
      bench.file->sync();
    }
    bench.suffer(PowerLoss{Loses::all});
    EXPECT_EQ(bench.content(), after ? "2" : "1");
  }
}

}  // namespace
}  // namespace node
