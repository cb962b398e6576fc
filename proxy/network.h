// SPDX-License-Identifier: Apache-2.0
// The network between the nodes as a value: decides, counts and logs the fate of each message.
// traffic.h keeps the messages that are under way. Pure.
//
// For each message,
//   1. on_message() decides; a dropped message ends here;
//   2. may_deliver() decides again if the message was kept for some time;
//   3. the caller reports the hand-over: delivered(), or dropped() if the receiver's connection
//      refused it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "proxy/change.h"
#include "proxy/network_log.h"
#include "proxy/rules.h"
#include "proxy/sums.h"
#include "proxy/wire/envelope.h"
#include "proxy/wire/result.h"

namespace proxy {

struct Decision {
  std::optional<DropReason> dropped;  // empty: the message is in flight
  Flight flight;
  Time due{};                  // when to hand it over; the time of the call if no rule delays it
  std::string_view held_by{};  // the rule that must release it first; empty: none
  std::vector<Duration> copies{};  // each follows the message after this time, as copy 1, 2, ...

  bool is_immediate(Time now) const { return !dropped && due <= now && held_by.empty(); }
};

class Network {
 public:
  struct Settings {
    std::uint64_t seed = 0;
    std::uint32_t nodes = 0;     // n1 to n<nodes>
    bool deliver_stale = false;  // deliver messages from and for dead incarnations
    bool tell_losses = false;    // see pop_notices()
  };
  // `log` outlives the network.
  Network(const Settings& settings, NetworkLog& log);

  // Later random decisions come from this seed.
  void reseed(std::uint64_t seed) { rules_.reseed(seed); }

  // A message enters. `bytes` is the size of its whole frame.
  Decision on_message(const Envelope& envelope, std::uint64_t bytes, Time now);

  // Asks whether a held message that is due may be handed over. If not, returns the reason and
  // counts the message as dropped: the receiver is down, the sender or the receiver has restarted,
  // or a partition cuts the link now.
  std::optional<DropReason> may_deliver(const Flight& flight, Time now);

  // The receiver's connection accepted the message. A process killed in that moment may never read
  // it.
  void delivered(const Flight& flight);

  // The caller dropped the message: peer_down, backpressure, queue_full or shutdown.
  void dropped(const Flight& flight, DropReason reason, Time now);

  // Bytes entered that are not a message between two nodes of the cluster. `peer` is the sender's
  // routing id, `detail` the error in one word.
  void malformed(std::string_view peer, std::string_view detail, std::uint64_t bytes, Time now);

  // Changes nodes or rules for all messages that are judged from now on. An invalid change fails
  // and has no effect.
  squall::Result<void> apply(const Change& change, Time now);

  // The watches that have seen their message since the last call. They are over.
  std::vector<std::uint64_t> pop_seen() { return std::exchange(seen_, {}); }

  // The notices of loss and of reset (wire/envelope.h) that are new since the last call. The
  // caller hands each to its `dst`. No rule applies to them, and they are not counted.
  bool has_notices() const { return !notices_.empty(); }
  std::vector<Envelope> pop_notices() { return std::exchange(notices_, {}); }

  // Of the last message that has entered.
  const std::vector<std::string_view>& further_holders() const { return rules_.further_holders(); }

  std::uint64_t in_flight() const { return in_flight_; }  // messages
  Sums sums() const;

 private:
  struct Node {
    Incarnation incarnation = Incarnation::unknown;
    bool up = false;
    bool keeps_machine_up = false;
    std::vector<Connection> unread{};  // when its process ended
    Incarnation last_with_machine_down = Incarnation::unknown;
  };

  squall::Result<void> apply_one(const NodeUp& up, Time now);
  squall::Result<void> apply_one(const NodeDown& down, Time now);
  squall::Result<void> apply_one(const AddRule& add, Time now);
  squall::Result<void> apply_one(const RemoveRule& remove, Time now);
  squall::Result<void> apply_one(const Release& release, Time now);
  squall::Result<void> apply_one(const HealAll& heal, Time now);
  squall::Result<void> apply_one(const WatchLinks& watch, Time now);
  squall::Result<void> apply_one(const KeepMachineUp& keep, Time now);
  void show_to_watches(const Envelope& envelope, Time now);

  bool exists(Address node) const { return node <= Address{settings_.nodes}; }
  Node& node_at(Address node) { return nodes_[static_cast<std::size_t>(node)]; }
  bool is_current(Address node, Incarnation incarnation);
  std::optional<DropReason> unreachable(const Envelope& envelope, Incarnation receiver);
  Outcomes& link_of(const Envelope& envelope);
  Outcomes& type_of(const Envelope& envelope);
  void apply_effect(const RuleSet::Touch& touch, Decision& decision, Time now);
  void drop(const Flight& flight, DropReason reason, std::string_view rule, Time now);
  void tell_loss(const Flight& flight);
  void tell(Address caller, Incarnation incarnation, Address callee, MessageId request);
  void tell_reset(Address dead, Address peer, Ports ports);
  void break_connection(const Envelope& packet);
  void notify_reset(Address from, Address to, Ports ports);
  void reset_connections_of(Address dead);
  void repeat_closes();

  Settings settings_;
  NetworkLog& log_;
  RuleSet rules_;
  // A copy, which a driver's packet can try without using up a rule's count or its random numbers.
  RuleSet rules_for_drivers_;
  std::map<std::uint64_t, RuleSet> watches_;  // each has one rule, which selects its messages
  std::vector<std::uint64_t> seen_;
  std::vector<Envelope> notices_;
  std::vector<Link> stalled_closes_;  // a partition holds back the FINs of a dead process
  std::vector<Node> nodes_;      // by address; the clients are the first
  std::vector<Outcomes> links_;  // by src * (nodes + 1) + dst
  std::vector<Outcomes> types_;  // by type * kMessageKinds + kind
  Count malformed_;
  std::uint64_t in_flight_ = 0;
};

}  // namespace proxy
