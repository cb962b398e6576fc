// SPDX-License-Identifier: Apache-2.0
#include "proxy/network.h"

#include <algorithm>
#include <chrono>
#include <tuple>

#include <fmt/format.h>

#include "proxy/wire/carriage.h"

namespace proxy {
namespace {

squall::Error no_node(Address node) {
  return squall::Error{fmt::format("no node {}", node_name(node))};
}

bool is_cut_off(DropReason reason) {
  return reason == DropReason::partition || reason == DropReason::peer_down ||
         reason == DropReason::stale_incarnation;
}

// The rule by which the link is as good as cut for this packet, in either direction. A rule that
// leaves some packets alone gets several chances to do so.
std::optional<RuleSet::Touch> what_cuts(RuleSet& rules, const Envelope& packet, Time now) {
  constexpr int kTries = 8;
  constexpr Duration kDelayOfCut = std::chrono::milliseconds(250);
  const auto stops = [&](const RuleSet::Touch& touch) {
    const Effect& effect = touch.effect;
    return effect.dropped || effect.holds || effect.damage != 0 || effect.delay >= kDelayOfCut;
  };
  Envelope forth = packet;
  forth.carried = {};
  set_carriage(forth, Carriage::plain);
  Envelope back = forth;
  std::swap(back.src, back.dst);
  std::swap(back.ports.src, back.ports.dst);
  for (const Envelope& probe : {forth, back}) {
    const bool is_forth = probe.src == packet.src;
    for (int tries = 1;; ++tries) {
      const std::vector<RuleSet::Touch>& touches = rules.judge(probe, 1, now);
      const auto stop = std::ranges::find_if(touches, stops);
      if (stop == touches.end()) break;
      if (tries < kTries) continue;
      RuleSet::Touch cut = *stop;
      if (!is_forth) cut.effect.dropped.reset();  // it would not drop the packet itself
      return cut;
    }
  }
  return std::nullopt;
}

}  // namespace

Network::Network(const Settings& settings, NetworkLog& log)
    : settings_(settings),
      log_(log),
      rules_(settings.seed, settings.nodes),
      rules_for_drivers_(settings.seed, settings.nodes),
      nodes_(std::size_t{settings.nodes} + 1),
      links_(nodes_.size() * nodes_.size()),
      types_(kMessageTypes * kMessageKinds) {}

Decision Network::on_message(const Envelope& envelope, std::uint64_t bytes, Time now) {
  Decision decision{
      .dropped = {}, .flight = {envelope, bytes, envelope.dst_incarnation}, .due = now};
  // A node sends itself the packets between its server and a remote driver, whose end has port 0.
  const bool is_loop = envelope.src == envelope.dst;
  const bool is_of_driver = is_loop && envelope.is_packet() && envelope.ports != Ports{};
  if (!exists(envelope.src) || !exists(envelope.dst) || (is_loop && !is_of_driver)) {
    malformed(node_name(envelope.src), "no_such_link", bytes, now);
    decision.dropped = DropReason::malformed;
    return decision;
  }
  const Carriage carriage = carriage_of(envelope);
  const std::optional<RuleSet::Touch> cut = carriage == Carriage::request_of_driver
                                                ? what_cuts(rules_for_drivers_, envelope, now)
                                                : std::nullopt;
  if (cut) break_connection(envelope);
  if (cut && !cut->effect.dropped) {
    decision.dropped = DropReason::partition;  // it does not enter, so it is not counted
    return decision;
  }
  if (envelope.dst_incarnation == Incarnation::unknown) {
    decision.flight.receiver = node_at(envelope.dst).incarnation;
  }
  for (Outcomes* outcomes : {&link_of(envelope), &type_of(envelope)}) {
    outcomes->sent.add(bytes);
    outcomes->in_flight.add(bytes);
  }
  ++in_flight_;
  if (cut) {
    decision.dropped = cut->effect.dropped;
    rules_.count_effect(cut->rule);
    drop(decision.flight, *decision.dropped, cut->rule, now);
    return decision;
  }
  const bool is_between_servers =
      carriage == Carriage::plain || carriage == Carriage::retransmitted_remains;
  if (!watches_.empty() && is_between_servers) show_to_watches(envelope, now);

  decision.dropped = unreachable(envelope, decision.flight.receiver);
  if (decision.dropped) {
    drop(decision.flight, *decision.dropped, {}, now);
    return decision;
  }
  if (carriage == Carriage::remains) {
    log_.forwarded(decision.flight, now);
    return decision;
  }
  std::optional<Envelope> of_driver;
  if (is_of_driver) {
    of_driver = envelope;
    (envelope.ports.dst == 0 ? of_driver->dst : of_driver->src) = kClients;
  }
  for (const RuleSet::Touch& touch : rules_.judge(of_driver ? *of_driver : envelope, bytes, now)) {
    decision.dropped = touch.effect.dropped;
    if (decision.dropped) {
      drop(decision.flight, *decision.dropped, touch.rule, now);
      if (touch.is_by_content) break_connection(envelope);
      return decision;
    }
    apply_effect(touch, decision, now);
  }
  if (decision.is_immediate(now)) log_.forwarded(decision.flight, now);
  return decision;
}

void Network::apply_effect(const RuleSet::Touch& touch, Decision& decision, Time now) {
  const Effect& effect = touch.effect;
  decision.due += effect.delay;
  if (effect.holds) decision.held_by = touch.rule;
  if (effect.damage != 0) decision.flight.damage = effect.damage;
  Flight flight = decision.flight;
  if (effect.copy) {
    decision.copies.push_back(*effect.copy);
    flight.copy = static_cast<std::uint32_t>(decision.copies.size());
    for (Outcomes* outcomes : {&link_of(flight.envelope), &type_of(flight.envelope)}) {
      outcomes->duplicated.add(flight.bytes);
      outcomes->in_flight.add(flight.bytes);
    }
    ++in_flight_;
  }
  log_.affected(flight, touch.rule, effect, now);
}

std::optional<DropReason> Network::may_deliver(const Flight& flight, Time now) {
  const Envelope& envelope = flight.envelope;
  std::string_view rule;
  std::optional<DropReason> reason = unreachable(envelope, flight.receiver);
  if (!reason) {
    rule = rules_.cut(envelope);
    if (!rule.empty()) reason = DropReason::partition;
  }
  if (reason) {
    drop(flight, *reason, rule, now);
  } else {
    log_.forwarded(flight, now);
  }
  return reason;
}

void Network::delivered(const Flight& flight) {
  for (Outcomes* outcomes : {&link_of(flight.envelope), &type_of(flight.envelope)}) {
    outcomes->in_flight.remove(flight.bytes);
    outcomes->delivered.add(flight.bytes);
  }
  --in_flight_;
  if (flight.damage != 0) tell_loss(flight);
}

void Network::dropped(const Flight& flight, DropReason reason, Time now) {
  drop(flight, reason, {}, now);
}

void Network::malformed(std::string_view peer, std::string_view detail, std::uint64_t bytes,
                        Time now) {
  malformed_.add(bytes);
  log_.malformed(peer, detail, bytes, now);
}

squall::Result<void> Network::apply(const Change& change, Time now) {
  return std::visit([&](const auto& one) { return apply_one(one, now); }, change);
}

squall::Result<void> Network::apply_one(const NodeUp& up, Time now) {
  if (!exists(up.node)) return no_node(up.node);
  Node& node = node_at(up.node);
  if (up.incarnation <= node.incarnation) {
    return squall::Error{fmt::format("{} had incarnation {} already", node_name(up.node),
                                     static_cast<std::uint32_t>(node.incarnation))};
  }
  node = {.incarnation = up.incarnation,
          .up = true,
          .last_with_machine_down = node.last_with_machine_down};
  log_.node_up(up.node, up.incarnation, now);
  return {};
}

squall::Result<void> Network::apply_one(const NodeDown& down, Time now) {
  if (!exists(down.node)) return no_node(down.node);
  Node& node = node_at(down.node);
  if (!node.up) return squall::Error{fmt::format("{} is down already", node_name(down.node))};
  node.up = false;
  node.unread = down.unread;
  log_.node_down(down.node, node.incarnation, now);
  for (std::uint32_t other = 1; settings_.tell_losses && other <= settings_.nodes; ++other)
    tell(Address{other}, nodes_[other].incarnation, down.node, 0);
  reset_connections_of(down.node);
  return {};
}

squall::Result<void> Network::apply_one(const AddRule& add, Time now) {
  auto result = rules_.add(add.rule, add.replaces);
  if (result) log_.rule_added(add.rule.id, now);
  if (result && !add.rule.match.selection.counts())
    result = rules_for_drivers_.add(add.rule, add.replaces);
  repeat_closes();
  return result;
}

squall::Result<void> Network::apply_one(const RemoveRule& remove, Time now) {
  auto result = rules_.remove(remove.id);
  if (result) log_.rule_removed(remove.id, now);
  std::ignore = rules_for_drivers_.remove(remove.id);  // it lacks the rules that count
  repeat_closes();
  return result;
}

squall::Result<void> Network::apply_one(const Release& release, Time now) {
  log_.released(release.rule, now);
  return {};
}

squall::Result<void> Network::apply_one(const HealAll&, Time now) {
  rules_.clear();
  rules_for_drivers_.clear();
  log_.healed(now);
  repeat_closes();
  return {};
}

squall::Result<void> Network::apply_one(const WatchLinks& watch, Time) {
  if (watch.replaces != 0) watches_.erase(watch.replaces);
  RuleSet selector(settings_.seed, settings_.nodes);
  auto result = selector.add({"watch", watch.match, Hold{}});
  if (result) watches_.emplace(watch.watch, std::move(selector));
  return result;
}

squall::Result<void> Network::apply_one(const KeepMachineUp& keep, Time) {
  if (!exists(keep.node)) return no_node(keep.node);
  Node& node = node_at(keep.node);
  node.keeps_machine_up = keep.is_up;
  if (!keep.is_up) node.last_with_machine_down = node.incarnation;
  reset_connections_of(keep.node);  // the news of its end may have come first
  return {};
}

void Network::show_to_watches(const Envelope& envelope, Time now) {
  for (auto& [watch, selector] : watches_) {
    if (!selector.judge(envelope, 0, now).empty()) seen_.push_back(watch);
  }
  for (const std::uint64_t watch : seen_)
    watches_.erase(watch);
}

Sums Network::sums() const {
  Sums sums{.links = {}, .types = {}, .rules = rules_.sums(), .malformed = malformed_};
  for (std::size_t i = 0; i < links_.size(); ++i) {
    if (links_[i].sent.messages == 0) continue;
    const auto src = static_cast<std::uint32_t>(i / nodes_.size());
    const auto dst = static_cast<std::uint32_t>(i % nodes_.size());
    sums.links.push_back({Address{src}, Address{dst}, links_[i]});
  }
  for (std::size_t i = 0; i < types_.size(); ++i) {
    if (types_[i].sent.messages == 0) continue;
    sums.types.push_back({static_cast<MessageType>(i / kMessageKinds),
                          static_cast<MessageKind>(i % kMessageKinds), types_[i]});
  }
  return sums;
}

bool Network::is_current(Address node, Incarnation incarnation) {
  return node_at(node).up && node_at(node).incarnation == incarnation;
}

std::optional<DropReason> Network::unreachable(const Envelope& envelope, Incarnation receiver) {
  const Carriage carriage = carriage_of(envelope);
  const bool outlives_sender =
      carriage == Carriage::remains || carriage == Carriage::retransmitted_remains;
  // The remains of a connection lie in its kernel, so they do not outlive that.
  if (outlives_sender && envelope.src_incarnation <= node_at(envelope.src).last_with_machine_down)
    return DropReason::stale_incarnation;
  const bool stale = (!outlives_sender && !is_current(envelope.src, envelope.src_incarnation)) ||
                     node_at(envelope.dst).incarnation != receiver;
  if (stale && !settings_.deliver_stale) return DropReason::stale_incarnation;
  if (!node_at(envelope.dst).up) return DropReason::peer_down;
  return std::nullopt;
}

Outcomes& Network::link_of(const Envelope& envelope) {
  return links_[static_cast<std::size_t>(envelope.src) * nodes_.size() +
                static_cast<std::size_t>(envelope.dst)];
}

Outcomes& Network::type_of(const Envelope& envelope) {
  return types_[static_cast<std::size_t>(envelope.type) * kMessageKinds +
                static_cast<std::size_t>(envelope.kind)];
}

void Network::drop(const Flight& flight, DropReason reason, std::string_view rule, Time now) {
  for (Outcomes* outcomes : {&link_of(flight.envelope), &type_of(flight.envelope)}) {
    outcomes->in_flight.remove(flight.bytes);
    outcomes->dropped[static_cast<std::size_t>(reason)].add(flight.bytes);
  }
  --in_flight_;
  log_.dropped(flight, reason, rule, now);
  const Envelope& lost = flight.envelope;
  if (reason == DropReason::peer_down && lost.ports != Ports{} &&
      !rules_.is_partitioned({lost.src, lost.dst}))
    tell_reset(lost.dst, lost.src, {.src = lost.ports.dst, .dst = lost.ports.src});
  const std::size_t told = notices_.size();
  tell_loss(flight);
  // A notice has the kind `request` if the request itself had no way to its receiver.
  if (notices_.size() > told && flight.envelope.kind == MessageKind::request && is_cut_off(reason))
    notices_.back().kind = MessageKind::request;
}

void Network::tell_loss(const Flight& flight) {
  const Envelope& lost = flight.envelope;
  if (!settings_.tell_losses || flight.copy != 0) return;
  if (lost.kind == MessageKind::request) {
    tell(lost.src, lost.src_incarnation, lost.dst, lost.id);
  } else if (lost.in_reply_to != 0) {
    tell(lost.dst, flight.receiver, lost.src, lost.in_reply_to);
  }
}

void Network::tell(Address caller, Incarnation incarnation, Address callee, MessageId request) {
  if (!is_current(caller, incarnation)) return;
  notices_.push_back({.src = callee,
                      .src_incarnation = std::max(node_at(callee).incarnation, Incarnation{1}),
                      .dst = caller,
                      .dst_incarnation = incarnation,
                      .id = kNoticeOfLoss,
                      .in_reply_to = request});
}

void Network::tell_reset(Address dead, Address peer, Ports ports) {
  const Node& machine = node_at(dead);
  if (machine.up || !machine.keeps_machine_up || !node_at(peer).up ||
      rules_.is_partitioned({dead, peer}))
    return;
  notify_reset(dead, peer, ports);
}

// TCP would retransmit a lost segment. It loses a message only together with its connection.
// The notices quote the segment, so that no host takes them for the resets of a dead node.
void Network::break_connection(const Envelope& packet) {
  const std::size_t earlier = notices_.size();
  notify_reset(packet.src, packet.dst, packet.ports);
  notify_reset(packet.dst, packet.src, {.src = packet.ports.dst, .dst = packet.ports.src});
  for (std::size_t i = earlier; i < notices_.size(); ++i)
    notices_[i].carried = packet.carried;
}

void Network::notify_reset(Address from, Address to, Ports ports) {
  if (!node_at(to).up) return;
  notices_.push_back({.src = from,
                      .src_incarnation = node_at(from).incarnation,
                      .dst = to,
                      .dst_incarnation = node_at(to).incarnation,
                      .id = kNoticeOfReset,
                      .ports = ports});
}

void Network::reset_connections_of(Address dead) {
  for (const auto& [peer, ports] : node_at(dead).unread) {
    if (exists(peer) || peer == kClients) tell_reset(dead, peer, ports);
  }
  for (std::uint32_t peer = 0; peer <= settings_.nodes; ++peer)
    tell_reset(dead, Address{peer}, {});
  if (node_at(dead).up) return;
  std::erase_if(stalled_closes_, [dead](const Link& link) { return link.src == dead; });
  for (std::uint32_t peer = 0; node_at(dead).keeps_machine_up && peer <= settings_.nodes; ++peer) {
    if (const Link link{dead, Address{peer}}; link.dst != dead && rules_.is_partitioned(link))
      stalled_closes_.push_back(link);
  }
}

// A kernel retransmits a FIN, also after the process has been restarted.
void Network::repeat_closes() {
  std::erase_if(stalled_closes_, [this](const Link& link) {
    if (rules_.is_partitioned(link)) return false;
    notify_reset(link.src, link.dst, {});
    return true;
  });
}

}  // namespace proxy
