// SPDX-License-Identifier: Apache-2.0
// The key `workload` of a scenario.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <vector>

#include "raft/types.h"

namespace workloads {

struct Mix {  // relative weights
  unsigned read = 50;
  unsigned put = 0;
  unsigned append = 40;
  unsigned cas = 10;
  friend bool operator==(const Mix&, const Mix&) = default;
};

// In the order of node::QueueChange. A deleted queue is created again, and a removed peer is added.
inline constexpr std::array<std::string_view, 5> kAdministration{"trim", "purge", "delete", "scale",
                                                                 "remove_peer"};

// Clients that work from the first step until the last one is over. Each has at most one open
// operation.
struct WorkloadSpec {
  unsigned clients = 4;
  // Operations per second of all clients together, as a Poisson process; 0: as fast as possible.
  double rate = 100;
  unsigned keys = 8;
  Mix mix{};
  // The receiver of a read: the leader that the client knows, or a random node.
  enum class ReadsFrom : std::uint8_t { leader, any };
  ReadsFrom reads_from = ReadsFrom::leader;
  unsigned value_bytes = 0;                 // values are padded to this size; 0: no padding
  raft::Duration request_timeout{500'000};  // then the client sends the request to another node
  raft::Duration give_up_after{5'000'000};  // then the operation ends as `info`
  // Requests and answers pass the network, where faults can lose, delay and repeat them. Otherwise
  // clients and nodes are connected directly.
  bool through_proxy = false;
  // The first four differ in their mix only; run/workload_model.h describes the others.
  enum class Type : std::uint8_t {
    mixed,
    registers,
    append,
    cas,
    counter,
    bank,
    unique_ids,
    list_append,
    first_described,  // the types from here on are those of workloads::all(), in order
  };
  Type type = Type::mixed;
  bool is_of_registers() const { return type < Type::first_described; }
  raft::Duration ttl{1'000'000};  // of a lock, or of a delivery that awaits its ack
  // Of watches, in percent:
  double deletes = 0;            // of the writes
  double jumps = 0;              // of the answers with events: the watcher begins anew elsewhere
  double progress_requests = 0;  // of the polls
  double slow_reads = 0;         // of the streams
  bool private_keys = false;     // client cN uses the key kN alone; `keys` equals `clients`
  std::uint64_t operations = 0;  // of each client; 0: no limit
  std::array<double, kAdministration.size()> administration{};  // of queues, in percent
  bool has_remote_drivers = false;  // their connections to their servers pass the network
  // If set, a request that times out is cancelled, and this percentage is abandoned earlier.
  std::optional<unsigned> abandon{};
  std::vector<raft::NodeId>
      at{};  // the clients take these nodes in turn, and each talks only to its own
  friend bool operator==(const WorkloadSpec&, const WorkloadSpec&) = default;
};

}  // namespace workloads
