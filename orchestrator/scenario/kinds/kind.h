// SPDX-License-Identifier: Apache-2.0
// A node kind is the implementation under test, as its YAML file describes it.
// docs/reference/kinds.md explains the keys.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/promises.h"
#include "node/protocol/server_spec.h"
#include "node/protocol/way_in.h"
#include "proxy/wire/outlined.h"

namespace scenario {

// What a program on stdin and stdout can do beyond Maelstrom's protocol.
struct ProgramTraits {
  bool lockstep = false;
  std::vector<std::string> lockstep_command{};  // empty: its usual command
  std::vector<std::string> clerks{};            // the program of its own clients; empty: none
  bool hears_losses = false;
  bool names_leader = true;  // a follower reports whom it follows
  bool has_disk = true;      // false: its way to persist is not under test

  friend bool operator==(const ProgramTraits&, const ProgramTraits&) = default;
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

struct NodeKind {
  using Words = std::vector<std::string>;

  std::string source{};  // as a scenario names it: a shipped kind's name, or an absolute path
  std::string file{};    // an absolute path
  std::string folder{};  // of its file
  std::string name{};
  std::string description{};
  node::WayIn speaks{};
  std::string library{};  // an absolute path, or "builtin"
  Words command{};        // with placeholders
  Words packages{};
  std::optional<Words> inherits{};  // patterns of variables; nullopt: all
  Words warns_about{};  // patterns of variables that it ignores, though a user may expect otherwise
  Words version_command{};
  bool sysmon_doze = true;  // see supervisor/serial/idle_waits.h
  Words options{};          // such as SYNC=always, for which the file has other keys
  std::map<std::string, KindThreshold> thresholds{};
  Words chosen{};  // the flags and variables after its colon
  std::string messages{};
  Words settings{};
  Words ignores{};
  Words operations{};
  Words workloads{};  // beyond registers
  Words watches{};    // what its watches can do: any_revision, progress, slow_reads
  std::map<std::string, ActionUse> actions{};
  Words final_check{};         // a command over the folders of all members
  bool stops_removed = false;  // a server that was removed would keep running
  node::Promises promises{};
  // False: a scenario with registers holds the kind to every promise, unless it says otherwise.
  bool promises_by_default = true;
  std::string available{};      // "majority" or "all"; empty: the former if it reports a leader
  Words tolerated_clocks{};     // the wrong clocks under which it keeps its promises: jump, rate
  bool survives_posix = false;  // it keeps its promises under that model of a power loss
  Words data_files{};           // patterns within its state folder
  Words departs_from{};         // as in node::Promises
  bool reads_by_lease = false;
  Words serves{};
  Words evidence{};
  bool sessions = false;
  bool persists = true;                  // false: a restarted node has forgotten everything
  unsigned names_from = 1;               // a program calls the first node n1, or n0
  std::optional<unsigned> time_scale{};  // see time_scale.h
  std::string start_date{};              // see start_date.h
  node::ServerSpec server{};             // if it sends packets; its main command is the one above
  ProgramTraits program{};
  Words build{};           // see program_kinds.h
  std::string argument{};  // what must follow the colon in its name; empty: nothing
  std::map<std::string, std::string> caveats{};  // by fault: documented behaviour under it
  // How long a run waits, before its first step, until every node has served a client.
  std::optional<std::chrono::microseconds> serves_within{};
  // The time that a server or program has from SIGTERM to SIGKILL.
  std::chrono::microseconds stop_timeout = std::chrono::seconds(30);

  // Whether squall's own key-value store runs on top of the kind's log.
  bool has_store() const { return speaks.has_store; }
  bool has_wire() const { return server.wire.port != 0; }
  // A server without a driver cannot serve squall's own clients.
  bool takes_requests() const { return !speaks.has_driver || !server.driver.empty(); }
  bool has_clerks() const { return !program.clerks.empty(); }
  friend bool operator==(const NodeKind&, const NodeKind&) = default;
};

using OptionalKind = proxy::Outlined<std::optional<NodeKind>>;
bool operator==(const OptionalKind& a, const OptionalKind& b);

}  // namespace scenario
