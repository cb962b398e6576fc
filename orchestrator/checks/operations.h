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
class Replay;
}  // namespace replay

namespace checks {

// The longest outage of a class. `seconds` is its lower bound.
struct Outage {
  double seconds = 0;
  double from = 0;      // since the start of the run
  std::string fault{};  // that fills it; empty if there is none

  std::string of{};  // the name of its class: "fetches"
  std::string queue{};
  std::string node{};  // to which its clients are tied

  double max_seconds = 0;   // the upper bound of all outages of the class, as far as the run went
  bool is_unended = false;  // this one or a later one of the class
  double unended_from = 0;

  std::string class_text() const;   // "fetches of q1 at n3"
  std::string length_text() const;  // "2.1 s", "0.0 to 4.3 s" or "at least 2.1 s"
  std::string text() const;         // "2.1 s from 4.0 s, after kill of n2 (fetches of q1)"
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

Operations operations_of(const replay::Replay& run);

}  // namespace checks
