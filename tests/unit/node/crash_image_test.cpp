// SPDX-License-Identifier: Apache-2.0
#include "node/disk/crash_image.h"

#include <algorithm>
#include <map>
#include <set>
#include <stdexcept>

#include <gmock/gmock.h>

#include "node/storage/memory_file.h"

namespace node {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::SizeIs;

constexpr std::uint64_t kSeeds = 300;

// All contents that a crash leaves, over many seeds, in a file that was synced as `old` and then
// changed by `change`.
template <class Change>
std::set<std::string> images(const std::string& old, Change change) {
  std::set<std::string> found;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    MemoryDirectory disk;
    const auto file = disk.create("f");
    file->write_at(0, old);
    file->sync();
    disk.sync();
    change(*file);
    disk.crash(seed);
    found.insert(disk.open("f")->read_all());
  }
  return found;
}

TEST(CrashImage, depends_only_on_the_seed) {
  const auto image = [](std::uint64_t seed) {
    MemoryDirectory disk;
    disk.create("f")->write_at(0, std::string(64 * kSectorBytes, 'x'));
    disk.sync();
    disk.create("g");
    disk.crash(seed);
    std::string text;
    for (const std::string& name : disk.list())
      text += name + disk.open(name)->read_all();
    return text;
  };
  std::set<std::string> different;
  for (std::uint64_t seed = 0; seed < 50; ++seed) {
    EXPECT_EQ(image(seed), image(seed));
    different.insert(image(seed));
  }
  EXPECT_GT(different.size(), 10u);
}

TEST(CrashImage, keeps_synced_data_for_every_seed) {
  EXPECT_THAT(images("synced", [](File&) {}), ElementsAre("synced"));
  EXPECT_THAT(images("old",
                     [](File& file) {
                       file.write_at(0, "new");
                       file.sync();
                     }),
              ElementsAre("new"));
}

TEST(CrashImage, keeps_all_or_nothing_or_the_start_of_a_write) {
  EXPECT_THAT(images("old", [](File& file) { file.write_at(0, "new!"); }),
              ElementsAre("ned", "new", "new!", "nld", "old"));
}

TEST(CrashImage, keeps_or_loses_each_sector_of_a_write_separately) {
  const std::string old(2 * kSectorBytes, 'o');
  const std::string half(kSectorBytes, 'o');
  const std::string other(kSectorBytes, 'n');
  auto found = images(old, [](File& file) { file.write_at(0, std::string(1024, 'n')); });
  for (const std::string& image : {other + other, other + half, half + other, old})
    EXPECT_EQ(found.erase(image), 1u);
  EXPECT_GT(found.size(), 20u);
  for (const std::string& cut_short : found) {
    const std::size_t length = cut_short.find('o');
    EXPECT_EQ(cut_short, std::string(length, 'n') + std::string(old.size() - length, 'o'));
  }
}

TEST(CrashImage, can_lose_an_earlier_write_and_keep_a_later_one) {
  const auto found = images("ab", [](File& file) {
    file.write_at(0, "A");
    file.write_at(1, "B");
  });
  EXPECT_THAT(found, ElementsAre("AB", "Ab", "aB", "ab"));
}

TEST(CrashImage, keeps_or_loses_a_change_of_size) {
  EXPECT_THAT(images("abc", [](File& file) { file.truncate(1); }), ElementsAre("a", "abc"));
  EXPECT_THAT(images("a", [](File& file) { file.allocate(2); }),
              ElementsAre("a", std::string("a\0", 2)));
  EXPECT_THAT(images("a", [](File& file) { file.write_at(2, "c"); }),
              ElementsAre("a", std::string("a\0c", 3)));
}

TEST(CrashImage, keeps_folder_operations_atomically_and_in_order) {
  std::set<std::vector<std::string>> found;
  for (std::uint64_t seed = 0; seed < kSeeds; ++seed) {
    MemoryDirectory disk;
    const auto file = disk.create("a");
    file->write_at(0, "x");
    file->sync();
    disk.sync();
    disk.create("b");
    disk.rename("a", "c");
    disk.remove("b");
    disk.crash(seed);
    found.insert(disk.list());
    const auto names = disk.list();
    const bool moved = std::find(names.begin(), names.end(), "c") != names.end();
    EXPECT_EQ(disk.open(moved ? "c" : "a")->read_all(), "x");
  }
  EXPECT_THAT(found, ElementsAre(ElementsAre("a"), ElementsAre("a", "b"), ElementsAre("b", "c"),
                                 ElementsAre("c")));
}

TEST(CrashImage, without_a_seed_loses_all_unsynced_changes) {
  MemoryDirectory disk;
  const auto file = disk.create("a");
  file->write_at(0, "x");
  file->sync();
  disk.sync();
  file->write_at(0, "y");
  disk.rename("a", "b");
  disk.create("c");
  disk.crash();
  EXPECT_THAT(disk.list(), ElementsAre("a"));
  EXPECT_EQ(disk.open("a")->read_all(), "x");
}

// The work syncs "1", "2" and "3", and then writes "never" without a sync. Each crash leaves one of
// the contents around a sync.
TEST(MemoryDirectory, a_crash_during_work_hits_every_sync_equally_often) {
  raft::Random random(1);
  std::map<std::string, unsigned> found;
  for (unsigned i = 0; i < kSeeds; ++i) {
    MemoryDirectory disk;
    disk.create("f");
    disk.sync();
    const auto work = [&disk] {
      const auto file = disk.open("f");
      for (const char* byte : {"1", "2", "3"}) {
        file->write_at(0, byte);
        file->sync();
      }
      file->write_at(0, "never");
    };
    disk.crash_during(work, random);
    ++found[disk.open("f")->read_all()];
  }
  EXPECT_THAT(found, SizeIs(4));
  for (const char* bytes : {"", "1", "2", "3"})
    EXPECT_GT(found[bytes], kSeeds / 20) << bytes;
}

TEST(MemoryDirectory, an_exception_of_the_work_is_rethrown_after_the_crash) {
  raft::Random random(1);
  MemoryDirectory disk;
  EXPECT_THROW(disk.crash_during(
                   [&disk] {
                     disk.create("f");
                     throw std::logic_error("no");
                   },
                   random),
               std::logic_error);
  disk.crash();
  EXPECT_THAT(disk.list(), testing::AnyOf(IsEmpty(), SizeIs(1)));
}

}  // namespace
}  // namespace node
