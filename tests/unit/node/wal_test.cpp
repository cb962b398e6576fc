// SPDX-License-Identifier: Apache-2.0
#include "node/storage/wal.h"

#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/encoding/little_endian.h"
#include "node/storage/memory_file.h"
#include "node/storage/posix_file.h"
#include "proxy/wire/crc32c.h"
#include "tests/unit/node/temporary_folder.h"
#include "tests/unit/node/wal_writes.h"

namespace node {
namespace {

// The recovered state as text.
std::string contents(Directory& disk) {
  return text_of(recover(disk).restored);
}

std::string bytes_of(Directory& disk) {
  return disk.open("wal")->read_all();
}

void replace_bytes(Directory& disk, const std::string& bytes) {
  if (disk.exists("wal")) disk.remove("wal");
  disk.create("wal")->write_at(0, bytes);
}

// Syncs after each write. Returns the offset of the log's end before the first and after each
// write.
std::vector<std::uint64_t> write_one_by_one(Directory& disk,
                                            const std::vector<raft::Write>& writes) {
  Wal wal(disk, recover(disk));
  std::vector<std::uint64_t> ends{recover(disk).wal_bytes};
  for (const raft::Write& write : writes) {
    wal.append(write);
    wal.sync();
    ends.push_back(recover(disk).wal_bytes);
  }
  return ends;
}

TEST(Wal, a_missing_file_is_an_empty_log) {
  MemoryDirectory disk;
  const Recovered recovered = recover(disk);
  EXPECT_EQ(recovered.wal_bytes, 0u);
  EXPECT_EQ(recovered.torn_bytes, 0u);
  EXPECT_EQ(recovered.restored.hard_state, raft::HardState{});
  EXPECT_TRUE(recovered.restored.entries.empty());
  EXPECT_TRUE(disk.list().empty()) << "recovery must not create files";
}

TEST(Wal, recovers_the_state_after_every_kind_of_write) {
  const RandomWrites random(1, 40);
  for (const bool real : {false, true}) {
    const TemporaryFolder folder;
    std::unique_ptr<Directory> disk = std::make_unique<MemoryDirectory>();
    if (real) disk = std::make_unique<PosixDirectory>(folder.path());
    write_one_by_one(*disk, random.writes());
    const Recovered recovered = recover(*disk);
    EXPECT_EQ(text_of(recovered.restored), random.state_after(40));
    EXPECT_EQ(recovered.records, 40u);
    EXPECT_EQ(recovered.torn_bytes, 0u);
  }
}

TEST(Wal, writes_the_documented_format) {
  MemoryDirectory disk;
  raft::Write write;
  write.hard_state = raft::HardState{{5}, {2}};
  write.first_index = {1};
  write.entries = {{{4}, raft::EntryKind::noop, nullptr},
                   {{5}, raft::EntryKind::command, std::make_shared<const std::string>("command")}};
  {
    Wal wal(disk, recover(disk, {{3}, 9}));
    wal.append(write);
    wal.sync();
  }
  const auto u64 = [](char value) { return std::string(1, value) + std::string(7, '\0'); };
  const auto u32 = [](char value) { return std::string(1, value) + std::string(3, '\0'); };
  const std::string body = '\5' + u64(5) + u64(2) +  // hard state
                           u64(1) + u32(2) +         // entries
                           u64(4) + '\1' +           //
                           u64(5) + '\0' + u32(7) + "command";
  ASSERT_EQ(body.size(), 58u);
  const std::string bytes = bytes_of(disk);
  EXPECT_EQ(bytes.substr(0, 12), "squallwl" + u32(2));
  EXPECT_EQ(bytes.substr(16, 16), u64(3) + u64(9));
  EXPECT_EQ(bytes.substr(36, 20), u32(58) + u64(32) + u64(32));
  EXPECT_EQ(bytes.substr(56, 64), body + std::string(6, '\0'));
  EXPECT_EQ(bytes.find_first_not_of('\0', 120), std::string::npos);
  EXPECT_EQ(bytes.size(), 4096u);
}

TEST(Wal, a_batch_reaches_the_disk_at_its_sync) {
  const RandomWrites random(2, 10);
  MemoryDirectory disk;
  Wal wal(disk, recover(disk));
  for (const raft::Write& write : random.writes())
    wal.append(write);
  EXPECT_EQ(recover(disk).records, 0u);
  wal.sync();
  EXPECT_EQ(recover(disk).records, 10u);
  EXPECT_EQ(contents(disk), random.state_after(10));
}

TEST(Wal, synced_writes_survive_a_power_failure) {
  const RandomWrites random(3, 10);
  MemoryDirectory disk;
  write_one_by_one(disk, random.writes());
  disk.crash();
  EXPECT_EQ(contents(disk), random.state_after(10));
}

// A killed process can leave records that were written but not synced. The next incarnation may
// send messages that rely on them, so opening the log must sync them.
TEST(Wal, makes_recovered_records_durable) {
  const RandomWrites random(4, 3);
  MemoryDirectory first;
  write_one_by_one(first, random.writes());
  MemoryDirectory disk;
  replace_bytes(disk, bytes_of(first));
  const Wal wal(disk, recover(disk));
  disk.crash();
  EXPECT_EQ(contents(disk), random.state_after(3));
}

TEST(Wal, grows_its_file_in_steps) {
  raft::Write write;
  write.first_index = {1};
  write.entries.push_back(
      {{1}, raft::EntryKind::command, std::make_shared<const std::string>((1 << 20) - 500, 'x')});
  MemoryDirectory disk;
  Wal wal(disk, recover(disk));
  for (std::uint64_t i = 1; i <= 5; ++i) {
    write.first_index = {i};
    wal.append(write);
    wal.sync();
    EXPECT_EQ(disk.open("wal")->size(), i << 20);
    EXPECT_EQ(recover(disk).restored.entries.size(), i);
  }
}

// A kill can cut a write at any byte.
TEST(Wal, cut_at_any_byte_keeps_the_complete_records) {
  const RandomWrites random(5, 12);
  MemoryDirectory whole;
  const std::vector<std::uint64_t> ends = write_one_by_one(whole, random.writes());
  const std::string bytes = bytes_of(whole).substr(0, ends.back());
  for (std::size_t size = 0; size <= bytes.size(); ++size) {
    MemoryDirectory disk;
    replace_bytes(disk, bytes.substr(0, size));
    std::size_t complete = 0;
    while (complete + 1 < ends.size() && ends[complete + 1] <= size)
      ++complete;
    Recovered recovered = recover(disk);
    ASSERT_EQ(text_of(recovered.restored), random.state_after(complete)) << size;
    ASSERT_EQ(recovered.records, complete) << size;
    // The log can be continued from there.
    Wal wal(disk, recovered);
    for (std::size_t i = complete; i < random.writes().size(); ++i)
      wal.append(random.writes()[i]);
    wal.sync();
    ASSERT_EQ(contents(disk), random.state_after(random.writes().size())) << size;
    ASSERT_EQ(recover(disk).torn_bytes, 0u) << size;
  }
}

// Like the test above, but in a file whose space was already allocated.
TEST(Wal, removes_a_torn_write_before_it_appends) {
  const RandomWrites random(6, 3);
  MemoryDirectory whole;
  const std::vector<std::uint64_t> ends = write_one_by_one(whole, random.writes());
  for (std::uint64_t size = ends[2] + 1; size < ends[3]; ++size) {
    std::string bytes = bytes_of(whole);
    std::fill(bytes.begin() + static_cast<std::ptrdiff_t>(size), bytes.end(), '\0');
    const bool torn = bytes.find_first_not_of('\0', ends[2]) != std::string::npos;
    const bool still_whole = bytes == bytes_of(whole);
    MemoryDirectory disk;
    replace_bytes(disk, bytes);
    const Recovered recovered = recover(disk);
    ASSERT_EQ(recovered.records, still_whole ? 3u : 2u) << size;
    ASSERT_EQ(recovered.torn_bytes > 0, torn && !still_whole) << size;
    ASSERT_LE(recovered.torn_bytes, size - ends[2]);
    const Wal wal(disk, recovered);
    disk.crash();
    ASSERT_EQ(bytes_of(disk).find_first_not_of('\0', recovered.wal_bytes), std::string::npos);
  }
}

TEST(Wal, a_flipped_bit_is_a_torn_write_in_the_last_record_and_corruption_before_it) {
  const RandomWrites random(7, 6);
  MemoryDirectory whole;
  const std::vector<std::uint64_t> ends = write_one_by_one(whole, random.writes());
  const std::string bytes = bytes_of(whole).substr(0, ends.back());
  for (std::size_t bit = 0; bit < 8 * bytes.size(); ++bit) {
    std::string damaged = bytes;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << bit % 8));
    MemoryDirectory disk;
    replace_bytes(disk, damaged);
    std::size_t record = 0;  // number of the damaged record; 0 is the file's header
    while (ends[record] <= bit / 8)
      ++record;
    try {
      const Recovered recovered = recover(disk);
      ASSERT_EQ(record, random.writes().size()) << "damage went unnoticed at bit " << bit;
      ASSERT_EQ(text_of(recovered.restored), random.state_after(record - 1)) << bit;
      ASSERT_GT(recovered.torn_bytes, 0u) << bit;
    } catch (const CorruptLog& error) {
      ASSERT_LT(record, random.writes().size()) << bit;
      ASSERT_EQ(error.offset(), record == 0 ? 0 : ends[record - 1]) << bit;
    } catch (const NewerVersion&) {
      ASSERT_THAT(bit / 8, testing::AllOf(testing::Ge(8u), testing::Lt(12u)));
    }
  }
}

// A power failure can lose any part of an unsynced batch. No message relied on it.
TEST(Wal, a_hole_in_an_unsynced_batch_is_not_corruption) {
  const RandomWrites random(8, 6);
  MemoryDirectory whole;
  const std::vector<std::uint64_t> ends =
      write_one_by_one(whole, {random.writes().begin(), random.writes().begin() + 2});
  {
    Wal wal(whole, recover(whole));
    for (std::size_t i = 2; i < 6; ++i)
      wal.append(random.writes()[i]);
    wal.sync();
  }
  std::string bytes = bytes_of(whole);
  std::fill_n(bytes.begin() + static_cast<std::ptrdiff_t>(ends[2]), 30, '\0');
  MemoryDirectory disk;
  replace_bytes(disk, bytes);
  const Recovered recovered = recover(disk);
  EXPECT_EQ(text_of(recovered.restored), random.state_after(2));
  EXPECT_GT(recovered.torn_bytes, 0u);
}

TEST(Wal, a_zeroed_region_before_a_synced_record_is_corruption) {
  const RandomWrites random(9, 4);
  MemoryDirectory disk;
  const std::vector<std::uint64_t> ends = write_one_by_one(disk, random.writes());
  std::string bytes = bytes_of(disk);
  std::fill(bytes.begin() + static_cast<std::ptrdiff_t>(ends[1]),
            bytes.begin() + static_cast<std::ptrdiff_t>(ends[3]), '\0');
  replace_bytes(disk, bytes);
  try {
    recover(disk);
    FAIL();
  } catch (const CorruptLog& error) {
    EXPECT_EQ(error.offset(), ends[1]);
    EXPECT_EQ(error.what(), "wal is corrupt at byte " + std::to_string(ends[1]) +
                                ": the record at byte " + std::to_string(ends[3]) +
                                " was written after this one was synced");
  }
}

TEST(Wal, a_record_that_does_not_continue_the_log_is_corruption) {
  raft::Write gap;
  gap.first_index = {2};
  gap.entries.push_back({{1}, raft::EntryKind::noop, nullptr});
  raft::Write truncation;
  truncation.truncate_from = raft::Index{1};
  for (const raft::Write& write : {gap, truncation}) {
    MemoryDirectory disk;
    Wal wal(disk, recover(disk));
    wal.append(write);
    wal.sync();
    EXPECT_THROW(recover(disk), CorruptLog);
  }
}

TEST(Wal, ignores_a_record_copied_to_another_offset) {
  const RandomWrites random(11, 2);
  MemoryDirectory disk;
  const std::vector<std::uint64_t> ends = write_one_by_one(disk, random.writes());
  const std::string last_record = bytes_of(disk).substr(ends[1], ends[2] - ends[1]);
  disk.open("wal")->write_at(ends[2], last_record);
  const Recovered recovered = recover(disk);
  EXPECT_EQ(recovered.records, 2u);
  EXPECT_GT(recovered.torn_bytes, 0u);
}

TEST(Wal, refuses_a_newer_version_with_both_numbers) {
  MemoryDirectory disk;
  replace_bytes(disk, std::string("squallwl\3\0\0\0", 12) + "another header");
  try {
    recover(disk);
    FAIL();
  } catch (const NewerVersion& error) {
    EXPECT_THAT(error.what(),
                testing::StartsWith("wal has version 3, but this squall reads versions up to 2"));
  }
}

std::string header_of_version_1() {
  std::string header("squallwl\1\0\0\0", 12);
  append_u32(header, proxy::crc32c(header));
  return header;
}

TEST(Wal, continues_a_log_of_version_1_and_names_its_owner_when_it_rewrites_it) {
  const Owner owner{{3}, 9};
  const RandomWrites random(12, 40, RandomWrites::Snapshots::some);
  for (const bool rewrites : {false, true}) {
    MemoryDirectory disk;
    replace_bytes(disk, header_of_version_1());
    for (std::size_t done = 0; done < random.writes().size(); ++done) {
      const Recovered recovered = recover(disk, owner);
      ASSERT_EQ(text_of(recovered.restored), random.state_after(done));
      Wal wal(disk, recovered, rewrites ? 0 : UINT64_MAX);
      wal.append(random.writes()[done]);
      wal.sync();
    }
    EXPECT_EQ(bytes_of(disk)[8], rewrites ? 2 : 1);
  }
}

TEST(Wal, no_zeroed_sector_empties_a_rewritten_log_unnoticed) {
  const RandomWrites random(12, 40, RandomWrites::Snapshots::some);
  MemoryDirectory disk;
  unsigned rewrites = 0;
  for (const raft::Write& write : random.writes()) {
    Wal wal(disk, recover(disk), 0);
    wal.append(write);
    wal.sync();
    if (!write.base) continue;
    ++rewrites;
    const std::string whole = bytes_of(disk);
    const Recovered before = recover(disk);
    for (std::size_t at = 0; at < before.wal_bytes; at += 512) {
      replace_bytes(disk, std::string(whole).replace(at, 512, 512, '\0'));
      try {
        EXPECT_EQ(text_of(recover(disk).restored), text_of(before.restored)) << at;
      } catch (const CorruptLog&) {  // noticed
      }
    }
    replace_bytes(disk, whole);
  }
  EXPECT_GT(rewrites, 0u);
}

TEST(Wal, a_header_of_version_1_may_be_cut_short_but_not_changed) {
  const std::string header = header_of_version_1();
  MemoryDirectory disk;
  for (std::size_t size = 0; size < header.size(); ++size) {
    replace_bytes(disk, header.substr(0, size) + std::string(100, '\0'));
    EXPECT_EQ(recover(disk).wal_bytes, 0u) << size;
  }
  replace_bytes(disk, header.substr(0, 12) + "else");
  EXPECT_THROW(recover(disk), CorruptLog);
}

TEST(Wal, refuses_the_state_of_another_node_or_cluster) {
  const Owner owner{{3}, 9};
  MemoryDirectory disk;
  {
    const RandomWrites random(12, 40, RandomWrites::Snapshots::some);
    Wal wal(disk, recover(disk, owner), 0);
    for (const raft::Write& write : random.writes())
      wal.append(write);
    wal.sync();
    EXPECT_EQ(text_of(recover(disk, owner).restored), random.state_after(40));
  }
  ASSERT_TRUE(disk.exists("snapshot"));
  for (const bool only_snapshot : {false, true}) {
    if (only_snapshot) disk.remove("wal");
    EXPECT_THROW(recover(disk, {{2}, 9}), ForeignState);
    EXPECT_THROW(recover(disk, {{3}, 8}), ForeignState);
  }
  EXPECT_NO_THROW(recover(disk, owner));
}

TEST(Wal, refuses_a_foreign_file_and_leaves_it_unchanged) {
  for (const std::string& bytes :
       {std::string("a letter to a friend, of some length"), std::string("short")}) {
    MemoryDirectory disk;
    replace_bytes(disk, bytes);
    EXPECT_THROW(recover(disk), CorruptLog);
    EXPECT_EQ(bytes_of(disk), bytes);
  }
}

TEST(Wal, a_full_disk_and_a_failed_sync_are_errors) {
  const RandomWrites random(10, 1);
  MemoryDirectory disk;
  disk.disk().order(FullDisk{true, 3000});
  EXPECT_THROW(Wal(disk, recover(disk)), DiskError);
  disk.disk().order(FullDisk{});
  Wal wal(disk, recover(disk));
  wal.append(random.writes()[0]);
  disk.disk().order(FailingDisk::begun());
  EXPECT_THROW(wal.sync(), DiskError);
  disk.crash();
  EXPECT_EQ(recover(disk).records, 0u);
}

}  // namespace
}  // namespace node
