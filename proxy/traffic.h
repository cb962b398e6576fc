// SPDX-License-Identifier: Apache-2.0
// The messages that are under way in a Network, with their contents. The relay of squall-proxy
// keeps frames here, the simulator keeps values. Pure.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string_view>
#include <utility>
#include <vector>

#include "proxy/delay_queue.h"
#include "proxy/network.h"

namespace proxy {

// The most that the network keeps at once, so that it needs a limited amount of memory whatever
// the scenario does. It drops further messages as queue_full.
struct TrafficLimits {
  std::size_t messages = 200'000;
  std::size_t bytes = std::size_t{256} << 20;
};

template <class Content>
class Traffic {
 public:
  // Both references outlive this.
  Traffic(Network& network, TrafficLimits limits) : network_(network), limits_(limits) {}

  // A message enters. Returns its flight if the caller shall hand it over at once. Calls content()
  // for the message if it is kept, and for each copy.
  template <class MakeContent>
  std::optional<Flight> enter(const Envelope& envelope, std::uint64_t bytes, Time now,
                              MakeContent&& content) {
    const Decision decision = network_.on_message(envelope, bytes, now);
    if (decision.dropped) return std::nullopt;
    const bool is_immediate = decision.is_immediate(now);
    if (!is_immediate) keep(decision, Duration::zero(), decision.flight, content, now);
    Flight copy = decision.flight;
    for (const Duration after : decision.copies) {
      ++copy.copy;
      keep(decision, after, copy, content, now);
    }
    if (is_immediate) return decision.flight;
    return std::nullopt;
  }

  // Applies a change to the network. Messages that a hold rule keeps go on when it releases them or
  // ends.
  squall::Result<void> apply(const Change& change, Time now) {
    auto applied = network_.apply(change, now);
    if (!applied) return applied;
    if (const auto* release = std::get_if<Release>(&change)) {
      let_go(waiting(release->rule), release->places, now);
    } else if (const auto* removed = std::get_if<RemoveRule>(&change)) {
      end_hold(removed->id, {}, now);
    } else if (const auto* added = std::get_if<AddRule>(&change)) {
      end_hold(added->rule.id, added->rule.match.links, now);
    } else if (std::holds_alternative<HealAll>(change)) {
      let_go(waiting({}), {}, now);
    }
    return applied;
  }

  // Takes at most `most` messages that are due, and calls hand_over(flight, content, due) for those
  // that the network delivers.
  template <class HandOver>
  void advance(Time now, std::size_t most, HandOver&& hand_over) {
    for (std::size_t i = 0; i < most; ++i) {
      const std::optional<Time> due = queue_.next_due();
      std::optional<Packet> packet = queue_.pop(now);
      if (!packet) return;
      forget(packet->flight);
      if (!network_.may_deliver(packet->flight, now))
        hand_over(packet->flight, std::move(packet->content), *due);
    }
  }

  // When the next message is due; nullopt: none waits for a time.
  std::optional<Time> next_due() const { return queue_.next_due(); }

  Sums sums() const {
    Sums sums = network_.sums();
    for (RuleSum& rule : sums.rules)
      rule.held = waiting(rule.rule).size();
    return sums;
  }

  // Drops all messages.
  void shut_down(Time now) {
    let_go(waiting({}), {}, now);
    while (const auto packet = queue_.pop(Time::max())) {
      forget(packet->flight);
      network_.dropped(packet->flight, DropReason::shutdown, now);
    }
  }

 private:
  struct Packet {
    Flight flight;
    Content content;
  };
  struct Held {
    std::string_view rule;  // empty once the message has left
    Time due{};             // if only the other rules counted
    Packet packet;
    std::vector<std::string_view> further_rules;  // that keep it when `rule` ends
  };

  template <class MakeContent>
  void keep(const Decision& decision, Duration after, const Flight& flight, MakeContent&& content,
            Time now) {
    if (messages_ >= limits_.messages || flight.bytes > limits_.bytes - bytes_) {
      return network_.dropped(flight, DropReason::queue_full, now);
    }
    ++messages_;
    bytes_ += flight.bytes;
    const Time due = decision.due + after;
    if (decision.held_by.empty()) {
      queue_.push(due, Packet{flight, content()});
    } else {
      held_.push_back({decision.held_by, due, {flight, content()}, network_.further_holders()});
    }
  }

  void forget(const Flight& flight) {
    --messages_;
    bytes_ -= flight.bytes;
  }

  // The messages that a rule holds, or all rules if `rule` is empty, in the order in which they
  // came: indexes of held_.
  std::vector<std::size_t> waiting(std::string_view rule) const {
    std::vector<std::size_t> indexes;
    for (std::size_t i = 0; i < held_.size(); ++i) {
      if (rule.empty() || held_[i].rule == rule) indexes.push_back(i);
    }
    return indexes;
  }

  // The rule holds no more messages, except on these links. Another one may still hold them.
  void end_hold(std::string_view rule, const std::vector<Link>& except, Time now) {
    std::vector<std::size_t> freed;
    for (std::size_t i = 0; i < held_.size(); ++i) {
      Held& held = held_[i];
      const Envelope& envelope = held.packet.flight.envelope;
      if (std::ranges::count(except, Link{envelope.src, envelope.dst}) > 0) continue;
      std::erase(held.further_rules, rule);
      if (held.rule != rule) continue;
      if (held.further_rules.empty()) {
        freed.push_back(i);
      } else {
        held.rule = held.further_rules.front();
        std::erase(held.further_rules, held.rule);
      }
    }
    let_go(freed, {}, now);
  }

  // Lets the messages at these places of the list go on, from 1; all if there are no places.
  void let_go(const std::vector<std::size_t>& indexes, const std::vector<std::uint64_t>& places,
              Time now) {
    const auto leave = [&](std::size_t index) {
      Held& held = held_[index];
      if (held.rule.empty()) return;  // its place is in the list twice
      held.rule = {};
      queue_.push(std::max(held.due, now), std::move(held.packet));
    };
    if (places.empty()) std::for_each(indexes.begin(), indexes.end(), leave);
    for (const std::uint64_t place : places) {
      if (place >= 1 && place <= indexes.size()) leave(indexes[place - 1]);
    }
    std::erase_if(held_, [](const Held& held) { return held.rule.empty(); });
  }

  Network& network_;
  const TrafficLimits limits_;
  DelayQueue<Packet> queue_;
  std::vector<Held> held_;    // in the order in which they came
  std::size_t messages_ = 0;  // in queue_ and held_
  std::size_t bytes_ = 0;
};

}  // namespace proxy
