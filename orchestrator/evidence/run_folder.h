// SPDX-License-Identifier: Apache-2.0
// The folder of a run, OUT/<scenario>/<UTC time>-<seed>/, and the paths of its files.
// docs/reference/evidence.md describes each file.
#pragma once

#include <chrono>
#include <cstdint>
#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/where.h"

namespace evidence {

struct RunFolder {
  std::filesystem::path root;

  std::filesystem::path scenario() const { return root / "scenario.yaml"; }
  std::filesystem::path faults_log() const { return root / file_name(Where::kFaults); }
  std::filesystem::path history_log() const { return root / file_name(Where::kHistory); }
  std::filesystem::path network_log() const { return root / file_name(Where::kNetwork); }
  std::filesystem::path node_log(raft::NodeId node) const {
    return root / file_name(file_of(node));
  }

  std::filesystem::path nodes() const { return root / "nodes"; }
  // The node's persistent state.
  std::filesystem::path node_state(raft::NodeId node) const {
    return nodes() / node::node_name(node);
  }
  // stdout and stderr of the node's process, and of the proxy's.
  std::filesystem::path node_output(raft::NodeId node) const {
    return nodes() / (node::node_name(node) + ".stderr");
  }
  // With `log_syscalls`.
  std::filesystem::path node_syscalls(raft::NodeId node) const {
    return nodes() / (node::node_name(node) + ".syscalls");
  }
  // Only while a node runs whose traffic is decoded.
  std::filesystem::path node_syncs(raft::NodeId node) const {
    return nodes() / (node::node_name(node) + ".syncs");
  }
  // After a failure of liveness or convergence.
  std::filesystem::path node_stacks(raft::NodeId node) const {
    return nodes() / (node::node_name(node) + ".stacks");
  }
  // Of a kind's own clerks. Their log and their output are beside it, as for a node.
  std::filesystem::path clerks() const { return nodes() / "clerks"; }
  std::filesystem::path network_output() const { return root / "proxy.stderr"; }
  // Malformed messages that the orchestrator dropped; missing if there were none.
  std::filesystem::path cluster_log() const { return root / "cluster.jsonl"; }
  std::filesystem::path provenance() const { return root / "provenance.json"; }
  std::filesystem::path resources() const { return root / "resources.csv"; }
  std::filesystem::path result() const { return root / "result.json"; }

  bool has_scenario() const;
  // Creates the folder `nodes`. Throws HarnessError.
  void make_nodes() const;
  // The nodes that have a log, sorted.
  std::vector<raft::NodeId> logged_nodes() const;
  // The same, and the client host if the run had tests.
  std::vector<raft::NodeId> logged_hosts() const;
};

// Creates a new folder for a run. `wall` is the time since 1970. Throws HarnessError.
std::filesystem::path make_run_folder(const std::filesystem::path& out, const std::string& scenario,
                                      std::uint64_t seed, std::chrono::microseconds wall);

// Points the link OUT/latest at `folder`, atomically. Throws HarnessError.
void point_latest_at(const std::filesystem::path& out, const std::filesystem::path& folder);

// Creates or replaces the file. Throws HarnessError.
void write_file(const std::filesystem::path& path, std::string_view text);

}  // namespace evidence
