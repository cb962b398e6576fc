// SPDX-License-Identifier: Apache-2.0
// The steps that control clients, and the thresholds on what clients experience.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/protocol/protocol.h"
#include "orchestrator/scenario/target.h"

namespace scenario {

// An operation of a clerk: a client with a name, which only steps use.
struct OperationStep {
  node::OpKind kind = node::OpKind::get;
  std::string client = "clerk";
  std::string key{};
  // get: the expected value. Otherwise the value to write; without it, a unique one.
  std::optional<std::string> value{};
  std::string from{};             // cas
  std::optional<bool> swapped{};  // cas: the expected result
  std::optional<Target> at{};     // the clerk asks only these nodes
  bool wait = true;
  bool retry = true;    // false: one request to one node
  bool session = true;  // false: each retry is a new request
  unsigned times = 1;
  Duration timeout{10'000'000};  // then the clerk gives up
  bool may_fail = false;
  unsigned value_bytes = 0;    // put: a unique value is padded to this size
  bool past_snapshot = false;  // put: repeat it until the nodes have compacted all earlier entries
  bool near_snapshot = false;  // put: repeat it until the log is just short of its next snapshot
  friend bool operator==(const OperationStep&, const OperationStep&) = default;
};

// Sends the open request of a clerk again, from now on to these nodes.
struct ResendStep {
  std::string client = "clerk";
  Target at{};
  friend bool operator==(const ResendStep&, const ResendStep&) = default;
};

// Controls the clients of the workload.
struct ClientsStep {
  enum class Order : std::uint8_t {
    pause,
    resume,
    finish,    // wait until they have no operation left
    read_all,  // wait for the open operations, then read every key
  };
  static constexpr std::string_view kOrders[] = {"pause", "resume", "finish", "read_all"};
  Order order = Order::pause;
  Duration timeout{10'000'000};
  friend bool operator==(const ClientsStep&, const ClientsStep&) = default;
};

// A limit in the notation of k6: "p(95) < 1000ms".
struct Threshold {
  enum class Statistic : std::uint8_t { percentile, avg, min, med, max, count, rate };
  enum class Comparison : std::uint8_t { at_most, at_least, less, greater };
  Statistic statistic = Statistic::max;
  double percentile = 0;
  Comparison comparison = Comparison::less;
  double limit = 0;  // a number for count, operations per second for rate, otherwise microseconds
  std::string of{};  // of outages and latencies: their class; empty: any
  std::string queue{};  // likewise
  bool is_duration() const { return statistic < Statistic::count; }
  friend bool operator==(const Threshold&, const Threshold&) = default;
};
std::string threshold_text(const Threshold& threshold);

// An upper limit on what each node uses: "max < 200MB", "growth <= 10".
struct ResourceLimit {
  bool is_of_growth = false;
  bool is_inclusive = false;
  bool is_in_bytes = false;
  std::int64_t amount = 0;
  friend bool operator==(const ResourceLimit&, const ResourceLimit&) = default;
};
std::string threshold_text(const ResourceLimit& limit);

// Judged after the last step, on the time from the first step on.
struct Thresholds {
  std::vector<Threshold> election_duration{};
  std::vector<Threshold> latency{};
  std::vector<Threshold> throughput{};
  std::vector<Threshold> outage{};
  std::vector<Threshold> availability_gap{};  // another name for the same
  std::vector<ResourceLimit> memory{};
  std::vector<ResourceLimit> descriptors{};
  std::vector<ResourceLimit> threads{};
  std::vector<ResourceLimit> disk{};
  std::vector<ResourceLimit> traffic{};
  bool judge_times() const {
    return !election_duration.empty() || !latency.empty() || !throughput.empty() || limit_outages();
  }
  bool limit_outages() const { return !outage.empty() || !availability_gap.empty(); }
  friend bool operator==(const Thresholds&, const Thresholds&) = default;
};

}  // namespace scenario
