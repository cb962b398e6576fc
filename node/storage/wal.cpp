// SPDX-License-Identifier: Apache-2.0
#include "node/storage/wal.h"

#include <algorithm>
#include <array>
#include <bit>
#include <cerrno>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "node/disk/undo_log.h"
#include "node/encoding/little_endian.h"
#include "node/storage/snapshot_file.h"
#include "proxy/wire/crc32c.h"
#include "proxy/wire/result.h"
#include "raft/assert.h"

namespace node {
namespace {

constexpr std::string_view kFileName = kWalFileName;
constexpr std::string_view kNewFileName = "wal.new";
constexpr std::string_view kMagic = "squallwl";
constexpr std::size_t kFileHeader = 32;
constexpr std::size_t kRecordHeader = 24;
constexpr std::size_t kAlignment = 8;
constexpr std::size_t kMaxBody = std::size_t{1} << 30;
constexpr std::uint64_t kLeastAllocation = 4096;
constexpr std::uint64_t kAllocationStep = 1 << 20;
constexpr std::size_t kSmallestEntry = 9;

// Bits of `contents`.
constexpr std::uint8_t kHardState = 1;
constexpr std::uint8_t kTruncation = 2;
constexpr std::uint8_t kEntries = 4;
constexpr std::uint8_t kBase = 8;

std::uint64_t round_up(std::uint64_t value, std::uint64_t step) {
  return (value + step - 1) / step * step;
}

// A file doubles until it has kAllocationStep. Most logs of a test stay far smaller.
std::uint64_t allocation_for(std::uint64_t size) {
  if (size > kAllocationStep) return round_up(size, kAllocationStep);
  return std::bit_ceil(std::max(size, kLeastAllocation));
}

std::string file_header(const Owner& owner) {
  std::string header(kMagic);
  append_u32(header, kFileVersion);
  std::string rest;
  append_u64(rest, owner.node.value);
  append_u64(rest, owner.cluster);
  append_u32(header, proxy::crc32c(rest, proxy::crc32c(header)));
  return header + rest;
}

std::string ownerless_header() {
  std::string header(kMagic);
  append_u32(header, kOwnerlessVersion);
  append_u32(header, proxy::crc32c(header));
  return header;
}

void append_body(std::string& out, const raft::Write& write) {
  const int contents = (write.hard_state ? kHardState : 0) +
                       (write.truncate_from ? kTruncation : 0) +
                       (write.entries.empty() ? 0 : kEntries) + (write.base ? kBase : 0);
  append_u8(out, static_cast<std::uint8_t>(contents));
  if (write.hard_state) {
    append_u64(out, write.hard_state->current_term.value);
    append_u64(out, write.hard_state->voted_for.value);
  }
  if (write.base) {
    append_u64(out, write.base->index.value);
    append_u64(out, write.base->term.value);
    append_u8(out, write.base->discard_log ? 1 : 0);
  }
  if (write.truncate_from) append_u64(out, write.truncate_from->value);
  if (write.entries.empty()) return;
  append_u64(out, write.first_index.value);
  append_u32(out, static_cast<std::uint32_t>(write.entries.size()));
  for (const raft::Entry& entry : write.entries) {
    append_u64(out, entry.term.value);
    append_u8(out, static_cast<std::uint8_t>(entry.kind));
    if (entry.kind == raft::EntryKind::noop) continue;
    RAFT_ASSERT(entry.command != nullptr);
    append_u32(out, static_cast<std::uint32_t>(entry.command->size()));
    out += *entry.command;
  }
}

struct Record {
  std::uint64_t durable;
  std::string_view body;
  std::uint64_t end;  // offset of the next record
};

// Nothing if there is no valid record at `position`.
std::optional<Record> record_at(std::string_view file, std::uint64_t position) {
  ByteReader in(file.substr(std::min<std::uint64_t>(position, file.size())));
  const std::uint32_t checksum = in.u32();
  const std::uint32_t length = in.u32();
  if (length == 0 || length > kMaxBody || in.u64() != position) return std::nullopt;
  const std::uint64_t durable = in.u64();
  const std::uint64_t size = round_up(kRecordHeader + length, kAlignment);
  if (!in.ok() || file.size() - position < size) return std::nullopt;
  if (proxy::crc32c(file.substr(position + 4, size - 4)) != checksum) return std::nullopt;
  return Record{durable, in.bytes(length), position + size};
}

std::vector<raft::Entry> read_entries(ByteReader& in) {
  std::vector<raft::Entry> read;
  const std::uint32_t count = in.u32();
  read.reserve(std::min<std::size_t>(count, in.remaining() / kSmallestEntry));
  for (std::uint32_t i = 0; i < count && in.ok(); ++i) {
    raft::Entry& entry = read.emplace_back();
    entry.term = raft::Term{in.u64()};
    entry.kind = static_cast<raft::EntryKind>(in.u8());
    if (entry.kind == raft::EntryKind::noop) continue;
    entry.command = std::make_shared<const std::string>(in.bytes(in.u32()));
  }
  return read;
}

raft::Index last_index(const raft::Restored& restored) {
  return restored.base_index + restored.entries.size();
}

// "discard the entire log" (Figure 13), or its entries up to the new base.
squall::Result<void> replay_base(ByteReader& in, raft::Restored& restored) {
  const raft::Index index{in.u64()};
  const raft::Term term{in.u64()};
  const bool discard_log = in.u8() != 0;
  if (discard_log) {
    restored.entries.clear();
  } else {
    if (index < restored.base_index || index > last_index(restored)) {
      return squall::Error{"a compaction is outside the log"};
    }
    const auto removed = static_cast<std::ptrdiff_t>(index - restored.base_index);
    restored.entries.erase(restored.entries.begin(), restored.entries.begin() + removed);
  }
  restored.base_index = index;
  restored.base_term = term;
  return {};
}

// Applies the write of one record.
squall::Result<void> replay(std::string_view body, raft::Restored& restored) {
  ByteReader in(body);
  const std::uint8_t contents = in.u8();
  if ((contents & ~(kHardState | kTruncation | kEntries | kBase)) != 0)
    return squall::Error{"a record has unknown contents"};
  if ((contents & kHardState) != 0) {
    restored.hard_state.current_term = raft::Term{in.u64()};
    restored.hard_state.voted_for = raft::NodeId{in.u64()};
  }
  if ((contents & kBase) != 0) {
    if (auto done = replay_base(in, restored); !done) return done;
  }
  if ((contents & kTruncation) != 0) {
    const raft::Index from{in.u64()};
    if (from <= restored.base_index || from > last_index(restored))
      return squall::Error{"a truncation is outside the log"};
    restored.entries.resize(from - restored.base_index.next());
  }
  if ((contents & kEntries) != 0) {
    if (raft::Index{in.u64()} != last_index(restored).next())
      return squall::Error{"entries do not follow the last entry of the log"};
    for (raft::Entry& entry : read_entries(in)) {
      if (entry.kind > raft::EntryKind::configuration)
        return squall::Error{"an entry has an unknown kind"};
      restored.entries.push_back(std::move(entry));
    }
  }
  if (!in.ok() || in.remaining() != 0) return squall::Error{"a record's length is wrong"};
  return {};
}

// The size of `file` without trailing zeros.
std::size_t size_without_zeros(std::string_view file) {
  static constexpr std::array<char, 4096> kZeros{};  // most of a file is zeros: skip them in blocks
  const std::string_view zeros(kZeros.data(), kZeros.size());
  while (file.ends_with(zeros))
    file.remove_suffix(zeros.size());
  while (!file.empty() && file.back() == '\0')
    file.remove_suffix(1);
  return file.size();
}

// The offset of a valid record in [first, end) that was written after `first` was synced, if any.
// It proves that the invalid record at `first` was durable once.
std::optional<std::uint64_t> find_later_record(std::string_view file, std::uint64_t first,
                                               std::uint64_t end) {
  for (std::uint64_t p = round_up(first, kAlignment); p < end; p += kAlignment) {
    const auto record = record_at(file, p);
    if (record && record->durable > first) return p;
  }
  return std::nullopt;
}

// Whether `found` is `header` with some bytes unwritten, followed by zeros.
bool is_cut_short(std::string_view found, std::string_view header) {
  for (std::size_t i = 0; i < found.size(); ++i) {
    if (found[i] != '\0' && (i >= header.size() || found[i] != header[i])) return false;
  }
  return true;
}

// Returns 0 if a crash cut short the creation of the file. Throws CorruptLog if the file is not a
// log, NewerVersion, and ForeignState if it has another owner.
std::size_t header_size(const std::string& name, std::string_view file, const Owner& owner) {
  const std::string_view found = file.substr(0, kFileHeader);
  for (const std::string& header : {file_header(owner), ownerless_header()}) {
    if (found.starts_with(header)) return header.size();
    if (is_cut_short(found, header)) return 0;
  }
  ByteReader in(found);
  if (in.bytes(kMagic.size()) != kMagic) {
    throw CorruptLog(name, 0, "it has no write-ahead log header");
  }
  const std::uint32_t version = in.u32();
  if (version > kFileVersion) throw NewerVersion(name, version);
  in.u32();  // the checksum
  const Owner other{{in.u64()}, in.u64()};
  if (found == file_header(other)) throw ForeignState(name, other);
  throw CorruptLog(name, 0, "the checksum of its header does not match");
}

}  // namespace

CorruptLog::CorruptLog(const std::string& file, std::uint64_t offset, const std::string& detail)
    : std::runtime_error(fmt::format("{} is corrupt at byte {}: {}", file, offset, detail)),
      offset_(offset) {}

namespace {

// Recovers the log without the snapshot.
Recovered recover_log(Directory& directory, const Owner& owner) {
  Recovered recovered;
  recovered.owner = owner;
  if (!directory.exists(kFileName)) return recovered;
  const auto opened = directory.open(kFileName);
  const std::string file = opened->read_all();
  recovered.wal_bytes = header_size(opened->name(), file, owner);
  std::uint64_t confirmed = 0;
  if (recovered.wal_bytes > 0) {
    while (const auto record = record_at(file, recovered.wal_bytes)) {
      const auto replayed = replay(record->body, recovered.restored);
      if (!replayed) throw CorruptLog(opened->name(), recovered.wal_bytes, replayed.error());
      recovered.wal_bytes = record->end;
      ++recovered.records;
      confirmed = std::min(record->durable, record->end);
    }
  }
  recovered.last_batch = file.substr(confirmed, recovered.wal_bytes - confirmed);
  const std::size_t end = size_without_zeros(file);
  if (end <= recovered.wal_bytes) return recovered;
  recovered.torn_bytes = end - recovered.wal_bytes;
  if (const auto later = find_later_record(file, recovered.wal_bytes, end)) {
    throw CorruptLog(
        opened->name(), recovered.wal_bytes,
        fmt::format("the record at byte {} was written after this one was synced", *later));
  }
  return recovered;
}

}  // namespace

Recovered recover(Directory& directory, const Owner& owner) {
  Recovered recovered = recover_log(directory, owner);
  recovered.restored.snapshot = read_snapshot(directory, owner);
  return recovered;
}

std::uint64_t rewrite_size_for(std::uint64_t snapshot_threshold) {
  constexpr std::uint64_t kBytesPerEntry = 512;
  if (snapshot_threshold == 0) return kRewriteSize;
  return std::min(snapshot_threshold, kRewriteSize / kBytesPerEntry) * kBytesPerEntry;
}

Wal::Wal(Directory& directory, const Recovered& recovered, std::uint64_t rewrite_from)
    : directory_(directory),
      owner_(recovered.owner),
      rewrite_from_(rewrite_from),
      end_(recovered.wal_bytes) {
  for (const std::string_view leftover : {kNewFileName, kNewSnapshotFileName}) {
    if (directory_.exists(leftover)) directory_.remove(leftover);
  }
  file_ = directory_.exists(kFileName) ? directory_.open(kFileName) : directory_.create(kFileName);
  if (recovered.torn_bytes > 0 || end_ == 0) file_->truncate(end_);
  file_->write_at(end_ - recovered.last_batch.size(), recovered.last_batch);
  prepare_file();
  directory_.sync();
}

// Reserves space for the next records, and writes the header of a new file.
void Wal::prepare_file() {
  allocated_ = allocation_for(std::max(file_->size(), end_ + 1));
  file_->allocate(allocated_);
  if (end_ == 0) {
    file_->write_at(0, file_header(owner_));
    end_ = kFileHeader;
  }
  file_->sync();
}

void Wal::append(const raft::Write& write) {
  if (write.snapshot) {
    sync();
    snapshot_ = write.snapshot;
  }
  compacted_ = compacted_ || write.base.has_value();
  const std::size_t start = batch_.size();
  batch_.append(kRecordHeader, '\0');
  append_body(batch_, write);
  const std::size_t length = batch_.size() - start - kRecordHeader;
  if (length > kMaxBody) throw DiskError("write", file_->name(), EFBIG);
  batch_.append(round_up(batch_.size(), kAlignment) - batch_.size(), '\0');

  std::string header;
  append_u32(header, static_cast<std::uint32_t>(length));
  append_u64(header, end_ + start);
  append_u64(header, end_);
  batch_.replace(start + 4, header.size(), header);
  std::string checksum;
  append_u32(checksum, proxy::crc32c(std::string_view(batch_).substr(start + 4)));
  batch_.replace(start, checksum.size(), checksum);
}

void Wal::sync() {
  if (batch_.empty()) return;
  if (snapshot_) write_snapshot(directory_, owner_, *snapshot_);
  snapshot_.reset();
  sync_batch();
  // Rewrite only if the file has doubled since the last rewrite: the remaining log may itself be
  // large.
  if (compacted_ && end_ >= std::max(rewrite_from_, 2 * rewritten_size_)) rewrite();
  compacted_ = false;
}

void Wal::sync_batch() {
  const std::uint64_t end = end_ + batch_.size();
  if (end > allocated_) {
    allocated_ = allocation_for(end);
    file_->allocate(allocated_);
  }
  file_->write_at(end_, batch_);
  file_->sync();
  end_ = end;
  batch_.clear();
}

// Replaces the file by a new one that holds the remaining log in one record. The rename is atomic,
// so a crash leaves either the old file or the complete new one.
void Wal::rewrite() {
  raft::Restored remaining = recover_log(directory_, owner_).restored;
  raft::Write write;
  write.hard_state = remaining.hard_state;
  write.base = raft::Write::Base{remaining.base_index, remaining.base_term, true};
  write.first_index = remaining.base_index.next();
  write.entries = std::move(remaining.entries);
  file_ = directory_.create(kNewFileName);
  end_ = 0;
  prepare_file();
  append(write);
  sync_batch();
  // Without a later record, damage to the whole log would pass as a torn write. One of these lies
  // beyond the log's last sector, so that no single bad sector takes both.
  while (batch_.size() <= kSectorBytes + kRecordHeader + kAlignment)
    append({});
  sync_batch();
  rewritten_size_ = end_;
  directory_.rename(kNewFileName, kFileName);
  directory_.sync();
  file_ = directory_.open(kFileName);
}

}  // namespace node
