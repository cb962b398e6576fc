// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/disk/node_files.h"

#include <fstream>
#include <iterator>

#include <fmt/format.h>

#include "node/encoding/little_endian.h"
#include "node/protocol/protocol.h"
#include "node/storage/versions.h"
#include "proxy/wire/crc32c.h"

namespace checks {
namespace {

using squall::Error;

constexpr std::uint64_t kLogHeader = 32;
constexpr std::uint64_t kBeforeOwner = 16;  // bytes; the whole header of a log of version 1
constexpr std::uint64_t kRecordHeader = 24;
constexpr std::uint64_t kAlignment = 8;
enum Contents : std::uint8_t { hard_state = 1, truncation = 2, entries = 4, base = 8 };

std::optional<std::string> bytes_of_file(const std::filesystem::path& path) {
  std::ifstream in(path, std::ios::binary);
  if (!in) return std::nullopt;
  return std::string(std::istreambuf_iterator<char>(in), {});
}

// Applies the records of a log to the state before them.
class Replay {
 public:
  explicit Replay(NodeFiles& files) : files_(files) {}

  squall::Result<void> apply(std::string_view body) {
    node::ByteReader in(body);
    const std::uint8_t contents = in.u8();
    if (contents & Contents::hard_state) {
      files_.term = {in.u64()};
      files_.voted_for = {in.u64()};
    }
    squall::Result<void> applied;
    if (contents & Contents::base) applied = move_base(in);
    if (applied && (contents & Contents::truncation)) applied = truncate(in);
    if (applied && (contents & Contents::entries)) applied = append(in);
    if (!applied) return applied;
    if (contents > 15 || !in.ok() || in.remaining() > 0) return Error{"it has a wrong length"};
    return {};
  }

 private:
  squall::Result<void> move_base(node::ByteReader& in) {
    const raft::Index index{in.u64()};
    const raft::Term term{in.u64()};
    if (in.u8() == 1) {
      files_.entries.clear();
    } else if (index < files_.base || index > files_.last_index()) {
      return Error{fmt::format("it removes the entries up to {}, but the log has {} to {}",
                               index.value, files_.base.next().value, files_.last_index().value)};
    } else {
      const auto removed = static_cast<std::ptrdiff_t>(index - files_.base);
      files_.entries.erase(files_.entries.begin(), files_.entries.begin() + removed);
    }
    files_.base = index;
    files_.base_term = term;
    return {};
  }

  squall::Result<void> truncate(node::ByteReader& in) {
    const raft::Index from{in.u64()};
    if (from <= files_.base || from > files_.last_index()) {
      return Error{fmt::format("it removes the entries from {} on, but the log has {} to {}",
                               from.value, files_.base.next().value, files_.last_index().value)};
    }
    files_.entries.resize(from - files_.base - 1);
    return {};
  }

  squall::Result<void> append(node::ByteReader& in) {
    const raft::Index first{in.u64()};
    if (first != files_.last_index().next()) {
      return Error{fmt::format("it appends entry {} after entry {}", first.value,
                               files_.last_index().value)};
    }
    for (std::uint32_t left = in.u32(); left > 0 && in.ok(); --left) {
      StoredEntry entry;
      entry.term = {in.u64()};
      const std::uint8_t kind = in.u8();
      if (kind > static_cast<std::uint8_t>(replay::EntryKind::configuration)) {
        return Error{fmt::format("it has an entry of the unknown kind {}", kind)};
      }
      entry.kind = static_cast<replay::EntryKind>(kind);
      if (entry.kind != replay::EntryKind::noop) entry.bytes = in.bytes(in.u32());
      files_.entries.push_back(std::move(entry));
    }
    return {};
  }

  NodeFiles& files_;
};

struct StoredRecord {
  std::uint64_t durable = 0;  // the file was synced up to here before
  std::string_view body;
  std::uint64_t end = 0;  // offset of the next record
};

std::optional<StoredRecord> record_at(std::string_view file, std::uint64_t at) {
  if (at + kRecordHeader > file.size()) return std::nullopt;
  node::ByteReader in(file.substr(at));
  const std::uint32_t checksum = in.u32();
  const std::uint64_t length = in.u32();
  const std::uint64_t size = (kRecordHeader + length + kAlignment - 1) / kAlignment * kAlignment;
  const bool valid = length > 0 && in.u64() == at && file.size() - at >= size &&
                     proxy::crc32c(file.substr(at + 4, size - 4)) == checksum;
  if (!valid) return std::nullopt;
  return StoredRecord{in.u64(), file.substr(at + kRecordHeader, length), at + size};
}

std::uint64_t end_of_content(std::string_view file) {
  return file.find_last_not_of('\0') + 1;
}

// Whether a record that was written after `at` had been synced follows.
bool was_durable(std::string_view file, std::uint64_t at) {
  const std::uint64_t end = end_of_content(file);
  for (std::uint64_t later = at + kAlignment; later < end; later += kAlignment) {
    const auto record = record_at(file, later);
    if (record && record->durable > at) return true;
  }
  return false;
}

// The beginning that both files have.
struct FileHeader {
  std::uint32_t version = 0;  // 0: the file has no header
  std::uint32_t checksum = 0;
  FileOwner owner;
  std::uint64_t size = 0;
};

// A file of version 1 names no owner. It counts as that of `node` in the cluster 0.
FileHeader header_of(std::string_view file, std::string_view magic, raft::NodeId node) {
  node::ByteReader in(file);
  if (in.bytes(magic.size()) != magic) return {};
  FileHeader header{in.u32(), in.u32(), {node, 0}};
  if (header.version == node::kFileVersion) header.owner = {{in.u64()}, in.u64()};
  header.size = file.size() - in.remaining();
  return in.ok() ? header : FileHeader{};
}

bool refuse_newer(std::string_view name, const FileHeader& header, NodeFiles& files) {
  if (header.version <= node::kFileVersion) return false;
  files.damage = fmt::format("{} has version {}, but this squall reads versions up to {}", name,
                             header.version, node::kFileVersion);
  return true;
}

// The log ends before the first invalid record.
squall::Result<void> read_log(std::string_view file, raft::NodeId node, NodeFiles& files) {
  const FileHeader header = header_of(file, "squallwl", node);
  if (refuse_newer("wal", header, files)) return {};
  if (header.version == 0 ||
      header.checksum != proxy::crc32c(file.substr(kBeforeOwner, header.size - kBeforeOwner),
                                       proxy::crc32c(file.substr(0, 12)))) {
    // If nothing follows the header, a crash cut short the creation of the file.
    if (end_of_content(file) > kLogHeader) files.damage = "the header of wal is damaged";
    return {};
  }
  files.owners.push_back(header.owner);
  Replay replay(files);
  std::uint64_t at = header.size;
  while (const auto record = record_at(file, at)) {
    const squall::Result<void> applied = replay.apply(record->body);
    if (!applied) {
      return Error{fmt::format("the record at byte {} is invalid: {}", at, applied.error())};
    }
    at = record->end;
    ++files.records;
  }
  files.torn = end_of_content(file) > at;
  if (files.torn && was_durable(file, at)) {
    files.damage = fmt::format("the record at byte {} of wal is damaged", at);
  }
  return {};
}

squall::Result<void> read_snapshot(std::string_view file, raft::NodeId node, NodeFiles& files) {
  const FileHeader header = header_of(file, "squallsn", node);
  if (refuse_newer("snapshot", header, files)) return {};
  if (header.version == 0 || header.checksum != proxy::crc32c(file.substr(kBeforeOwner))) {
    files.damage = "snapshot is damaged";
    return {};
  }
  files.owners.push_back(header.owner);
  node::ByteReader in(file.substr(header.size));
  StoredSnapshot snapshot;
  snapshot.index = {in.u64()};
  snapshot.term = {in.u64()};
  snapshot.configuration = in.bytes(in.u32());
  snapshot.digest = in.u64();
  if (!in.ok()) return Error{"it is too short"};
  snapshot.state = in.bytes(in.remaining());
  files.snapshot = std::move(snapshot);
  return {};
}

// A node makes its snapshot durable before it removes the covered entries from the log. A crash
// between the two leaves both, so the covered entries are removed here. If the log doesn't contain
// the snapshot's last entry, the snapshot replaces the whole log.
void reconcile(NodeFiles& files) {
  if (!files.snapshot || files.snapshot->index <= files.base) return;
  const raft::Index end = files.snapshot->index;
  const bool has_last = end <= files.last_index() && files.at(end).term == files.snapshot->term;
  if (!has_last) {
    files.entries.clear();
  } else {
    const auto covered = static_cast<std::ptrdiff_t>(end - files.base);
    files.entries.erase(files.entries.begin(), files.entries.begin() + covered);
  }
  files.base = end;
  files.base_term = files.snapshot->term;
}

}  // namespace

squall::Result<NodeFiles> read_node_files(const std::filesystem::path& folder) {
  NodeFiles files;
  const auto node = node::node_from_name(folder.filename().string()).value_or(raft::NodeId{});
  if (const auto log = bytes_of_file(folder / "wal")) {
    const squall::Result<void> read = read_log(*log, node, files);
    if (!read) return Error{"wal: " + read.error()};
  }
  if (const auto snapshot = bytes_of_file(folder / "snapshot")) {
    const squall::Result<void> read = read_snapshot(*snapshot, node, files);
    if (!read) return Error{"snapshot: " + read.error()};
  }
  reconcile(files);
  if (files.damage.empty() && files.base != raft::Index{} && !files.snapshot) {
    files.damage = "snapshot is missing";
  }
  return files;
}

}  // namespace checks
