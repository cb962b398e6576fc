// SPDX-License-Identifier: Apache-2.0
// What an operator wants to know of any run, whatever its verdict.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "orchestrator/policy/verdict.h"

namespace replay {
class Incidents;
class Replay;
class Service;
}  // namespace replay

namespace checks {

// `seconds` is its lower bound.
struct Outage {
  static constexpr double kNotableDifference = 0.5;  // seconds
  static constexpr double kResolution = 0.1;

  double seconds = 0;
  double from = 0;      // since the start of the run
  std::string fault{};  // that fills it; empty if there is none

  std::string of{};  // the name of its class: "fetches"
  std::string queue{};
  std::string node{};  // to which its clients are tied

  // For the longest outage of a class, these three are about all of that class.
  double max_seconds = 0;  // the upper bound, as far as the run went
  bool is_unended = false;
  double unended_from = 0;

  struct Fault {
    std::string text;  // "kill of n2"
    double at = 0;
  };
  std::vector<Fault> faults{};    // all that met it, in the order of time; a campaign keeps none
  std::uint64_t more_faults = 0;  // their number, without `fault`
  // In a list: the longest one of a narrower class, which is left out because it differs so little.
  struct Narrower {
    std::string of;  // "writes at n3"
    double from = 0;
    double seconds = 0;
  };
  std::optional<Narrower> narrower{};

  double longest_seconds() const { return narrower ? narrower->seconds : seconds; }

  std::string class_text() const;   // "fetches of q1 at n3"
  std::string length_text() const;  // "2.1 s", "0.0 to 4.3 s" or "at least 2.1 s"
  std::string text() const;         // "2.1 s from 4.0 s, after kill of n2 (fetches of q1)"
};

// Of one class of operations, in milliseconds: see replay/latency.h.
struct Latency {
  struct Figure {
    double ms = 0;                   // the lower bound
    std::optional<double> max_ms{};  // the upper one

    bool may_be_much_more() const { return !max_ms || *max_ms > 1.1 * ms; }
    std::string text() const;  // "1.2 ms" or "≥ 501 ms"
  };
  std::string of;  // "writes"
  std::uint64_t answered = 0;
  std::uint64_t unanswered = 0;
  std::uint64_t unsent = 0;
  bool is_paced = false;  // otherwise each counts from its request
  Figure p50{}, p99{}, max{};

  std::string text() const;
};

// Of the nodes that were started again.
struct Restarts {
  std::uint64_t longest_down_ms = 0;
  std::uint64_t longest_catch_up_ms = 0;
  std::map<std::string, std::uint64_t> by_means{};  // see replay::CatchUps::means_of()

  void add(const Restarts& more);
  // "restarts: down for up to 41.2 s, ..." and "caught up: 12 from the log, ..."; none without one.
  std::vector<std::string> lines() const;
};

struct ActionCount {
  std::uint64_t tried = 0;
  std::uint64_t worked = 0;
  std::uint64_t failed_unhindered = 0;  // while the cluster was undisturbed
  std::string error{};                  // the latest one
  std::uint64_t misaimed = 0;  // failures on a node with another role than the action needs

  std::string text(const std::string& name) const;
};

// How much of the traffic on the servers' Raft port was understood.
struct WireCoverage {
  std::uint64_t messages = 0;
  std::uint64_t decoded = 0;  // bytes
  std::uint64_t undecoded = 0;
  std::string problem{};

  bool is_absent() const { return messages == 0 && problem.empty(); }
  void add(const WireCoverage& more);
  std::string text() const;
};

// Replies of one shape, whose meaning squall does not know.
struct Indeterminate {
  std::string request;  // its key under `client`; empty for replies between the peers
  std::string reply;    // as a condition of a kind file
  std::uint64_t count = 0;
  std::string advice;

  std::string text() const;
};

struct Operations {
  std::optional<Outage> longest_outage{};  // nothing without a workload
  std::vector<Outage> outages{};           // the longest one of each class
  std::vector<Outage> all_outages{};       // of 0.1 s or more, in the order of time
  std::vector<Latency> latencies{};        // of all operations, and then of each class
  double measured_from = 0;                // the end of the start-up
  Restarts restarts{};
  // By the type of fault: for each one, the longest outage that followed it, in milliseconds.
  std::map<std::string, std::vector<std::uint64_t>> recoveries{};
  std::map<std::string, ActionCount> actions{};
  FaultCounts effects{};          // the faults that took effect
  bool lacks_assertions = false;  // the kind forbids some, and the servers wrote none
  bool lacks_peer_traffic = false;
  bool lacks_writes = false;            // no client tried one before the finish, and no test ran
  std::string why_not_deterministic{};  // of a simulated run
  WireCoverage wire{};
  std::vector<Indeterminate> indeterminate{};  // the most frequent first

  std::vector<std::string> notes() const;
};

// Sets the outages, the recoveries and the latencies.
void measure_service(const replay::Service& service, const replay::Incidents& incidents,
                     Operations& operations);
Restarts restarts_of(const replay::Replay& run);

Operations operations_of(const replay::Replay& run);

}  // namespace checks
