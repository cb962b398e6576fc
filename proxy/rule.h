// SPDX-License-Identifier: Apache-2.0
// A fault rule as data: a fault and the messages that it applies to. rules.h applies it.
#pragma once

#include <compare>
#include <string>
#include <vector>

#include "proxy/faults.h"
#include "proxy/selection.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/json.h"

namespace proxy {

// One direction between two nodes, or between the clients and a node.
struct Link {
  Address src{};
  Address dst{};
  friend auto operator<=>(const Link&, const Link&) = default;
};

// The messages of a rule: those that meet all conditions. An empty list is no condition.
struct Match {
  std::vector<Address> src{};
  std::vector<Address> dst{};
  std::vector<Link> links{};
  Selection selection{};
  friend bool operator==(const Match&, const Match&) = default;
};

struct Rule {
  std::string id;  // 1 to 64 bytes
  Match match;     // a partition names its links and counts no messages
  Fault fault;
  friend bool operator==(const Rule&, const Rule&) = default;
};

// Appends the match and the fault's parameters to an open object, as control messages and evidence
// have them: "src":["n1"],"messages":["append_entries"],"latency_us":80000,...
void append_rule(JsonLine& line, const Rule& rule);
void append_match(JsonLine& line, const Match& match);

}  // namespace proxy
