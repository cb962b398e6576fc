// SPDX-License-Identifier: Apache-2.0
// Reads a node's persistent state after the run. Written from the description of the files
// (node/storage/wal.h, node/storage/snapshot_file.h) and not from the node's code, so that the two
// check each other. They share only checksums, the version and the encoding of numbers.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/evidence/configuration.h"
#include "orchestrator/replay/log_bytes.h"
#include "proxy/wire/result.h"
#include "raft/types.h"

namespace checks {

struct StoredEntry {
  raft::Term term;
  replay::EntryKind kind = replay::EntryKind::command;
  std::string bytes;  // empty for a no-op
};

struct StoredSnapshot {
  raft::Index index;  // of the last entry that it covers
  raft::Term term;
  std::string configuration;  // encoded
  std::uint64_t digest = 0;   // chained, at `index`
  std::string state;          // encoded as by ReplicatedState
};

// Whose state a file holds, according to its header.
struct FileOwner {
  raft::NodeId node;
  std::uint64_t cluster = 0;
  friend bool operator==(const FileOwner&, const FileOwner&) = default;
};

struct NodeFiles {
  std::vector<FileOwner> owners;  // one for each file
  // Why the files are no longer as the node wrote them; empty if nothing shows it.
  std::string damage;
  // The log ends with a record that is not whole: a crash cut it short, or it was damaged later.
  bool torn = false;

  raft::Term term;
  raft::NodeId voted_for;
  raft::Index base;  // index before the first entry of the log
  raft::Term base_term;
  std::vector<StoredEntry> entries;  // the entry at index i is entries[i - base - 1]
  std::optional<StoredSnapshot> snapshot;
  std::uint64_t records = 0;

  raft::Index last_index() const { return base + entries.size(); }
  const StoredEntry& at(raft::Index index) const { return entries.at(index - base - 1); }
};

// Reads the files in a node's folder. A missing file is an empty one, and a record torn by a crash
// at the end of the log is ignored. The error names a part that has the right checksum but that no
// correct node writes, and its file.
squall::Result<NodeFiles> read_node_files(const std::filesystem::path& folder);

}  // namespace checks
