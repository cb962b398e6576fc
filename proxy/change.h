// SPDX-License-Identifier: Apache-2.0
// The changes that the orchestrator makes to the network: of its nodes, and of its rules.
#pragma once

#include <cstdint>
#include <string>
#include <variant>
#include <vector>

#include "proxy/rule.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/outlined.h"

namespace proxy {

// A process is about to start as this incarnation. Announce it before the process can send: the
// network drops messages of an unannounced incarnation as stale. The clients are announced
// likewise.
struct NodeUp {
  Address node{};
  Incarnation incarnation = Incarnation::unknown;
  std::string peer{};  // the routing id of its connection; empty: its name
  friend bool operator==(const NodeUp&, const NodeUp&) = default;
};
// A TCP connection, as a node sees it.
struct Connection {
  Address peer{};
  Ports ports{};  // `src` is the node's own
  friend bool operator==(const Connection&, const Connection&) = default;
};
// The process has ended, and its connections with it.
struct NodeDown {
  Address node{};
  std::vector<Connection> unread{};  // its kernel resets these, and closes the others
  friend bool operator==(const NodeDown&, const NodeDown&) = default;
};
// The machine of the node stays up when its present process ends. Until the next NodeUp, its peers
// get a notice of reset for their packets.
struct KeepMachineUp {
  Address node{};
  bool is_up = true;  // false: it goes down after all, and falls silent
  friend bool operator==(const KeepMachineUp&, const KeepMachineUp&) = default;
};
struct AddRule {
  Rule rule;
  // Takes the place of the rule with its id. Held messages stay if it names their links.
  bool replaces = false;
  friend bool operator==(const AddRule&, const AddRule&) = default;
};
struct RemoveRule {
  std::string id;
  friend bool operator==(const RemoveRule&, const RemoveRule&) = default;
};
// Lets messages go that a hold rule keeps: those at these places of its queue, from 1, in this
// order. Without places, it lets all go. A place without a message has no effect.
struct Release {
  std::string rule;
  std::vector<std::uint64_t> places{};
  friend bool operator==(const Release&, const Release&) = default;
};
// Removes all rules. Messages in flight keep their due times.
struct HealAll {
  friend bool operator==(const HealAll&, const HealAll&) = default;
};
// Asks for a report of the next matching message that enters the network, whatever its fate is.
struct WatchLinks {
  std::uint64_t watch = 0;  // the report repeats this number
  Match match;
  std::uint64_t replaces = 0;  // this earlier watch ends; 0: none
  friend bool operator==(const WatchLinks&, const WatchLinks&) = default;
};
using Change = Outlined<std::variant<NodeUp, NodeDown, AddRule, RemoveRule, Release, HealAll,
                                     WatchLinks, KeepMachineUp>>;

}  // namespace proxy
