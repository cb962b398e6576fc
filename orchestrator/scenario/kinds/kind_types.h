// SPDX-License-Identifier: Apache-2.0
// The fields that only one type of kind has. kind.h has those of every kind.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/client_config.h"
#include "node/protocol/promises.h"
#include "node/protocol/server_spec.h"

namespace scenario {

// `speaks: squall`. Its command takes the place of squall-node.
struct NativeKind {
  friend bool operator==(const NativeKind&, const NativeKind&) = default;
};

// `speaks: log` and `speaks: server`.
struct LibraryKind {
  std::string path{};  // absolute, or "builtin"

  friend bool operator==(const LibraryKind&, const LibraryKind&) = default;
};

// How a host runs the processes of a program or a server.
struct ProcessTraits {
  using Words = std::vector<std::string>;

  Words inherits{};     // patterns of variables
  Words warns_about{};  // patterns of variables that it ignores, though a user may expect otherwise
  Words version_command{};
  std::string available{};  // "majority" or "all"; empty: the former if it reports a leader
  bool sysmon_doze = true;  // see supervisor/serial/idle_waits.h
  std::chrono::microseconds stop_timeout = std::chrono::seconds(30);  // from SIGTERM to SIGKILL

  friend bool operator==(const ProcessTraits&, const ProcessTraits&) = default;
};

// `speaks: maelstrom`: a program on stdin and stdout.
struct ProgramKind {
  using Words = std::vector<std::string>;

  ProcessTraits process{};
  Words build{};            // see program_kinds.h
  std::string argument{};   // what must follow the colon in its name; empty: nothing
  unsigned names_from = 1;  // it calls the first node n1, or n0

  // These go beyond Maelstrom's protocol.
  bool lockstep = false;
  Words lockstep_command{};  // empty: its usual command
  Words clerks{};            // the program of its own clients; empty: none
  bool hears_losses = false;
  bool names_leader = true;  // a follower reports whom it follows
  bool has_disk = true;      // false: its way to persist is not under test

  friend bool operator==(const ProgramKind&, const ProgramKind&) = default;
};

// How steps and soaks use a maintenance action. node::ServerAction says what it does.
struct ActionUse {
  enum class On : std::uint8_t { one, leader, follower };
  On target = On::one;  // of a step that names none
  unsigned weight = 1;  // among the actions that a soak runs

  friend bool operator==(const ActionUse&, const ActionUse&) = default;
};

// A setting of a server that a soak may change. See thresholds.h.
struct KindThreshold {
  std::vector<std::string> values{};
  unsigned percent = 50;  // of the seeds
  std::string since{};    // the first version that has it; empty: all
  std::string before{};   // the first version that no longer has it

  friend bool operator==(const KindThreshold&, const KindThreshold&) = default;
};

// What a server does that no scenario can change.
struct FixedSettings {
  static constexpr unsigned kMaxSnapshotThreshold = 2000;  // a scenario writes twice as much

  unsigned snapshot_threshold = 0;  // 0: not stated
  bool pre_vote = false;
  unsigned nodes = 0;              // 0: any number
  unsigned max_value_size = 0;     // 0: not stated
  raft::Duration election_tick{};  // its election timeout is a multiple of this; 0: not stated

  friend bool operator==(const FixedSettings&, const FixedSettings&) = default;
};

// The ids of rules that a server seems to break routinely. See survey/experiments.h.
struct ExperimentResults {
  std::vector<std::string> harmless{};
  std::vector<std::string> undecided{};
  bool has_harmful_syncs = false;
  bool leaves_syncs_to_other_runs = false;  // of this command

  friend bool operator==(const ExperimentResults&, const ExperimentResults&) = default;
};

// `speaks: ip`: an unmodified server.
struct ServerKind {
  using Words = std::vector<std::string>;

  node::ServerSpec spec{};  // for its host; the main command is NodeKind::command
  ProcessTraits process{};
  // How long a run waits, before its first step, until every node has served a client.
  std::optional<std::chrono::microseconds> serves_within{};

  Words options{};  // such as SYNC=always, for which the file has other keys
  std::map<std::string, KindThreshold> thresholds{};
  FixedSettings fixed{};
  unsigned max_nodes = UINT32_MAX;  // for which it has ports
  Words chosen{};                   // the flags and variables after its colon

  Words workloads{};       // beyond registers
  Words watches{};         // what its watches can do: any_revision, progress, slow_reads
  Words administration{};  // of its queues
  std::map<std::string, ActionUse> actions{};
  Words final_check{};         // a command over the folders of all members
  bool stops_removed = false;  // a server that was removed would keep running
  Words data_files{};          // patterns within its state folder

  node::Promises promises{};
  // False: a scenario with registers holds the kind to every promise, unless it says otherwise.
  bool promises_by_default = true;
  Words tolerated_clocks{};     // the wrong clocks under which it keeps its promises: jump, rate
  Words tolerated_network{};    // new_address, swapped_addresses, dns
  bool survives_posix = false;  // it keeps its promises under that model of a power loss
  Words departs_from{};         // as in node::Promises
  ExperimentResults experiments{};
  bool reads_by_lease = false;

  // These follow from the requests of the key `client`.
  node::client::Config client{};
  bool writes_have_ids = false;  // each of them has the placeholder {id}
  Words client_requests{};
  Words client_proto{};

  void set_client(node::client::Config config) {
    client = std::move(config);
    spec.driver.resize(1);  // the program
    for (std::string& word : client.words())
      spec.driver.push_back(std::move(word));
  }

  friend bool operator==(const ServerKind&, const ServerKind&) = default;
};

}  // namespace scenario
