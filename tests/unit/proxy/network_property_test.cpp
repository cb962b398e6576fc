// SPDX-License-Identifier: Apache-2.0
// Random traffic under random rules, releases, restarts and pauses. Every message and every copy
// has exactly one outcome, and the lines of the log alone give the same account as the totals.
#include <algorithm>
#include <map>
#include <random>
#include <set>
#include <sstream>
#include <string>
#include <tuple>
#include <vector>

#include <gtest/gtest.h>
#include <nlohmann/json.hpp>

#include "proxy/traffic.h"

namespace proxy {
namespace {

using Json = nlohmann::json;

constexpr std::uint32_t kNodes = 4;

// A random value for a parameter.
struct AnyValue {
  std::mt19937_64& random;

  double operator()(double, double) const { return static_cast<double>(random() % 101); }
  Duration operator()(Duration least, Duration) const { return least + Duration(random() % 5000); }
  std::uint64_t operator()(std::uint64_t least, std::uint64_t) const {
    return least + random() % 2000;
  }
  template <class Enum>
  requires std::is_enum_v<Enum> Enum operator()(Enum, Enum most) const {
    return static_cast<Enum>(random() % (static_cast<std::uint64_t>(most) + 1));
  }
};

// Any fault with any parameters.
template <std::size_t Index = 0>
Fault any_fault(std::size_t index, std::mt19937_64& random) {
  if constexpr (Index + 1 < std::variant_size_v<Fault>) {
    if (index != Index) return any_fault<Index + 1>(index, random);
  }
  std::variant_alternative_t<Index, Fault> fault;
  do {
    squall::for_each_parameter(fault, [&](const auto& parameter, auto& value) {
      value = AnyValue{random}(parameter.least, parameter.most);
    });
  } while (!squall::check_parameters(fault));
  return fault;
}

class RandomTraffic {
 public:
  explicit RandomTraffic(std::uint64_t seed)
      : random_(seed),
        log_({.cap_bytes = ~std::uint64_t{0}}),
        network_({.seed = seed, .nodes = kNodes, .deliver_stale = seed % 5 == 0}, log_),
        traffic_(network_, {.messages = 10, .bytes = 100'000}) {}

  void step() {
    now_ += Duration(pick(2000));
    switch (pick(12)) {
      case 0:
        return change_a_node();
      case 1:
      case 2:
        return change_a_rule();
      case 3:
        paused_ = pick(2) == 0 ? any_node() : Address{99};
        return;
      case 4:
      case 5:
        return traffic_.advance(now_, 1 + pick(20), [&](const Flight& flight, int, Time due) {
          ASSERT_LE(due, now_);
          hand_over(flight);
        });
      default:
        return send();
    }
  }

  Sums finish() {
    traffic_.shut_down(now_);
    EXPECT_EQ(network_.in_flight(), 0U);
    return network_.sums();
  }
  void check() const { ASSERT_TRUE(network_.sums().balanced()); }
  const std::string& log() { return log_.lines(); }

 private:
  std::uint32_t pick(std::uint32_t below) { return static_cast<std::uint32_t>(random_() % below); }
  Address any_node() { return Address{1 + pick(kNodes)}; }
  std::string any_id() { return std::string(1, static_cast<char>('a' + pick(6))); }

  // The current incarnation in most cases, else an earlier one.
  Incarnation any_life_of(Address node) {
    const std::uint32_t now = std::max(incarnations_[node], 1U);
    return Incarnation{now > 1 && pick(8) == 0 ? now - 1 : now};
  }

  void change_a_node() {
    const Address node = any_node();
    if (pick(3) == 0) {
      apply(NodeDown{node});
    } else {
      apply(NodeUp{node, Incarnation{++incarnations_[node]}});
    }
  }

  void change_a_rule() {
    switch (pick(10)) {
      case 0:
        return apply(HealAll{});
      case 1:
        return apply(RemoveRule{any_id()});
      case 2:
      case 3:
        return apply(Release{any_id(), std::vector<std::uint64_t>(pick(3), 1 + pick(3))});
      default: {
        Rule rule{any_id(), {}, any_fault(pick(std::variant_size_v<Fault>), random_)};
        if (pick(2) == 0) rule.match.links = {{any_node(), any_node()}, {any_node(), any_node()}};
        if (pick(4) == 0) rule.match.selection.every = 2;
        if (pick(4) == 0) rule.match.selection.next = 1 + pick(3);
        return apply(AddRule{rule});
      }
    }
  }

  // Some of the random changes are refused, for example a second rule with the same id.
  void apply(const Change& change) { std::ignore = traffic_.apply(change, now_); }

  void send() {
    const Address src = any_node();
    const Address dst = any_node();
    const Envelope envelope = {
        .type = static_cast<MessageType>(pick(kMessageTypes)),
        .kind = static_cast<MessageKind>(pick(kMessageKinds)),
        .src = src,
        .src_incarnation = any_life_of(src),
        .dst = dst,
        .dst_incarnation = pick(2) == 0 ? Incarnation::unknown : any_life_of(dst),
        .id = ++messages_};
    const auto flight = traffic_.enter(envelope, 44 + pick(1000), now_, [] { return 0; });
    if (flight) hand_over(*flight);
  }

  void hand_over(const Flight& flight) {
    if (flight.envelope.dst == paused_)
      return network_.dropped(flight, DropReason::backpressure, now_);
    network_.delivered(flight);
  }

  std::mt19937_64 random_;
  NetworkLog log_;
  Network network_;
  Traffic<int> traffic_;
  Time now_{};
  std::uint64_t messages_ = 0;
  std::map<Address, std::uint32_t> incarnations_;
  Address paused_{99};
};

// The account of a run from the lines of single messages alone.
class Recount {
 public:
  void read(const std::string& log) {
    std::istringstream lines(log);
    for (std::string line; std::getline(lines, line);)
      read_line(Json::parse(line));
    for (const auto& [message, outcome] : outcomes_) {
      const auto& [src, incarnation, id, copy, dst] = message;
      Outcomes& link = links_[{src, dst}];
      (copy == 0 ? link.sent : link.duplicated).add(bytes_.at(message));
      if (outcome == "delivered") {
        link.delivered.add(bytes_.at(message));
      } else {
        const auto reason = drop_reason_from(outcome);
        ASSERT_TRUE(reason) << "message " << id << " has no outcome";
        reasons.insert(outcome);
        link.dropped[static_cast<std::size_t>(*reason)].add(bytes_.at(message));
      }
    }
  }

  void compare_with(const Sums& sums) const {
    ASSERT_EQ(links_.size(), sums.links.size());
    for (const LinkSum& link : sums.links)
      ASSERT_EQ(links_.at({node_name(link.src), node_name(link.dst)}), link.outcomes);
    for (const RuleSum& rule : sums.rules) {
      const auto found = rules_.find(rule.rule);
      ASSERT_EQ(found == rules_.end() ? 0 : found->second, rule.affected) << rule.rule;
    }
  }

  std::set<std::string> reasons;
  std::set<std::string> events;

 private:
  // src, src_inc, msg_id, copy, dst
  using Message = std::tuple<std::string, int, std::uint64_t, int, std::string>;

  void read_line(const Json& line) {
    const std::string event = line.at("event");
    events.insert(event);
    if (!line.contains("msg_id")) return;
    const Message message{line.at("src"), line.at("src_inc"), line.at("msg_id"),
                          line.value("copy", 0), line.at("dst")};
    bytes_[message] = line.at("bytes");
    std::string& outcome = outcomes_[message];
    if (line.contains("rule")) ++rules_[line.at("rule")];
    if (event == "forwarded") {
      ASSERT_EQ(outcome, "") << line;
      outcome = "delivered";
    } else if (event == "dropped") {
      ASSERT_TRUE(outcome.empty() || outcome == "delivered") << line;
      outcome = line.at("reason");
    } else {
      ASSERT_EQ(outcome, "") << "a message is affected after its end: " << line;
    }
  }

  std::map<Message, std::string> outcomes_;
  std::map<Message, std::uint64_t> bytes_;
  std::map<std::pair<std::string, std::string>, Outcomes> links_;
  std::map<std::string, std::uint64_t> rules_;  // the lines that name each rule
};

// Tier: default.
TEST(NetworkProperty, every_message_has_exactly_one_outcome) {
  std::set<std::string> reasons;
  std::set<std::string> events;
  for (std::uint64_t seed = 1; seed <= 60; ++seed) {
    RandomTraffic traffic(seed);
    for (int step = 0; step < 400; ++step) {
      traffic.step();
      traffic.check();
      if (testing::Test::HasFatalFailure()) FAIL() << "seed " << seed << ", step " << step;
    }
    const Sums totals = traffic.finish();
    Recount recount;
    recount.read(traffic.log());
    recount.compare_with(totals);
    if (testing::Test::HasFatalFailure()) FAIL() << "seed " << seed;
    reasons.merge(recount.reasons);
    events.merge(recount.events);
  }
  for (std::size_t i = 0; i < kDropReasons; ++i) {
    const auto reason = static_cast<DropReason>(i);
    if (reason == DropReason::malformed) continue;  // it is no message
    EXPECT_TRUE(reasons.contains(std::string(drop_reason_name(reason))))
        << drop_reason_name(reason);
  }
  for (const char* event : {"delayed", "duplicated", "held", "corrupted", "released"})
    EXPECT_TRUE(events.contains(event)) << event;
}

}  // namespace
}  // namespace proxy
