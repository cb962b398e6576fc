// SPDX-License-Identifier: Apache-2.0
#include "proxy/rules.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "proxy/wire/carriage.h"
#include "raft/random.h"

namespace proxy {
namespace {

constexpr std::size_t kLongestId = 68;  // bytes: the id of a step, and the number of its round

bool allows(const std::vector<Address>& nodes, Address node) {
  return nodes.empty() || std::find(nodes.begin(), nodes.end(), node) != nodes.end();
}

}  // namespace

void append_match(JsonLine& line, const Match& match) {
  const Selection& selection = match.selection;
  if (!match.src.empty()) line.array("src", match.src, node_name);
  if (!match.dst.empty()) line.array("dst", match.dst, node_name);
  if (!selection.messages.empty())
    line.array("messages", selection.messages, [](MessageName name) { return name_of(name); });
  squall::append_parameters(line, selection);
  if (!match.links.empty()) {
    line.begin_array("links");
    for (const Link& link : match.links) {
      line.begin_array().element(node_name(link.src)).element(node_name(link.dst)).end_array();
    }
    line.end_array();
  }
}

void append_rule(JsonLine& line, const Rule& rule) {
  append_match(line, rule.match);
  std::visit([&](const auto& fault) { squall::append_parameters(line, fault); }, rule.fault);
}

RuleSet::RuleSet(std::uint64_t seed, std::uint32_t nodes)
    : seed_(seed), nodes_(nodes), routes_((std::size_t{nodes} + 1) * (std::size_t{nodes} + 1)) {}

squall::Result<void> RuleSet::add(const Rule& rule, bool replaces) {
  if (auto valid = check(rule); !valid) return valid;
  const auto same_id = [&](const Record& record) { return record.id == rule.id; };
  auto record = std::find_if(records_.begin(), records_.end(), same_id);
  if (record == records_.end()) {
    records_.push_back({.id = rule.id, .stream = stream_of(rule.id)});
    record = std::prev(records_.end());
  }
  if (replaces) std::erase(in_force_, &*record);
  if (std::find(in_force_.begin(), in_force_.end(), &*record) != in_force_.end()) {
    return squall::Error{fmt::format("rule '{}' is in force already", rule.id)};
  }
  record->fault = rule.fault;
  record->selection = rule.match.selection;
  record->counts = rule.match.selection.counts();
  record->messages = set_of(rule.match.selection);
  record->links = links_of(rule.match);
  record->selected = 0;
  for (auto& [index, link] : record->on_links)
    link = {.stream = link.stream, .ordinal = link.ordinal};
  in_force_.push_back(&*record);
  ++version_;
  return {};
}

squall::Result<void> RuleSet::remove(std::string_view id) {
  const auto same_id = [&](const Record* record) { return record->id == id; };
  const auto found = std::find_if(in_force_.begin(), in_force_.end(), same_id);
  if (found == in_force_.end()) {
    return squall::Error{fmt::format("no rule '{}' is in force", id)};
  }
  in_force_.erase(found);
  ++version_;
  return {};
}

void RuleSet::clear() {
  in_force_.clear();
  ++version_;
}

void RuleSet::reseed(std::uint64_t seed) {
  seed_ = seed;
  for (Record& record : records_) {
    for (auto& [index, link] : record.on_links)
      link.stream = raft::mix(link.stream ^ seed);
  }
}

std::vector<RuleSet::Candidate>& RuleSet::candidates(Link link) {
  const std::size_t index = link_index(link);
  Route& route = routes_[index];
  if (route.version == version_) return route.candidates;
  route.version = version_;
  route.candidates.clear();
  for (Record* record : in_force_) {
    if (!record->links[index]) continue;
    const auto [on_link, is_new] = record->on_links.try_emplace(index);
    if (is_new) on_link->second.stream = stream_on(seed_, record->stream, link.src, link.dst);
    route.candidates.push_back({record->messages, record, &on_link->second});
  }
  return route.candidates;
}

// Whether the rule selects a message that is in its set.
bool RuleSet::selects(const Candidate& candidate, const Envelope& envelope) {
  Record& rule = *candidate.rule;
  const Selection& selection = rule.selection;
  if (selection.term != 0 && selection.term != envelope.term) return false;
  if (selection.port != 0 && selection.port != envelope.ports.src &&
      selection.port != envelope.ports.dst) {
    return false;
  }
  if (!rule.counts) return true;
  OnLink& link = *candidate.link;
  const std::uint64_t earlier = link.seen++;
  if (earlier < selection.after || (earlier - selection.after) % selection.every != 0) return false;
  if (selection.count != 0 && link.taken == selection.count) return false;
  if (selection.next != 0 && rule.selected == selection.next) return false;
  ++link.taken;
  ++rule.selected;
  return true;
}

// The same for a server's packet, by the messages that end in it.
bool RuleSet::selects_by_content(const Candidate& candidate, const Envelope& packet) {
  Envelope message = packet;
  message.term = packet.carried.term;
  if ((candidate.messages & packet.carried.messages) == 0 || !selects(candidate, message))
    return candidate.link->stalled.has_part_of(packet);
  candidate.link->stalled.add(packet);
  return true;
}

const std::vector<RuleSet::Touch>& RuleSet::judge(const Envelope& envelope, std::uint64_t bytes,
                                                  Time now) {
  touches_.clear();
  touching_.clear();
  further_holders_.clear();
  if (in_force_.empty()) return touches_;
  const MessageSet message = set_of(envelope);
  bool dropped = false;
  bool held = false;
  bool damaged = false;
  const Carriage carriage = carriage_of(envelope);
  const bool is_of_driver =
      carriage == Carriage::request_of_driver || carriage == Carriage::of_driver;
  for (const Candidate& candidate : candidates({envelope.src, envelope.dst})) {
    // A delay that names a port is aimed at whoever uses it, and makes no driver wait for ever.
    const bool is_delay_at_port =
        std::holds_alternative<Delay>(candidate.rule->fault) && candidate.rule->selection.port != 0;
    if (is_of_driver && !is_delay_at_port) continue;
    const bool is_by_content =
        envelope.ports != Ports{} && candidate.rule->selection.reads_content();
    const bool is_selected =
        is_by_content ? selects_by_content(candidate, envelope)
                      : (candidate.messages & message) != 0 && selects(candidate, envelope);
    if (!is_selected) continue;
    Record& rule = *candidate.rule;
    OnLink& link = *candidate.link;
    ++rule.matched;
    const Passage passage{envelope, bytes, now, {link.stream, link.ordinal++}};
    Effect effect = effect_of(rule.fault, passage, link.memory);
    if (dropped || !effect.any()) continue;
    if (effect.dropped) {
      dropped = true;
      touches_.clear();
      touching_.clear();
    }
    if (effect.holds && held) further_holders_.push_back(rule.id);
    if ((effect.holds && std::exchange(held, true)) ||
        (effect.damage != 0 && std::exchange(damaged, true))) {
      continue;
    }
    touches_.push_back({rule.id, effect, is_by_content});
    touching_.push_back(&rule);
  }
  for (Record* rule : touching_)
    ++rule->affected;
  return touches_;
}

std::string_view RuleSet::cut(const Envelope& envelope) {
  std::string_view first;
  if (in_force_.empty()) return first;
  for (const Candidate& candidate : candidates({envelope.src, envelope.dst})) {
    const auto* partition = std::get_if<Partition>(&candidate.rule->fault);
    if (!partition || partition->in_flight == Partition::InFlight::deliver) continue;
    if ((candidate.messages & set_of(envelope)) == 0 || !selects(candidate, envelope)) continue;
    ++candidate.rule->matched;
    if (!first.empty()) continue;
    ++candidate.rule->affected;
    first = candidate.rule->id;
  }
  return first;
}

void RuleSet::count_effect(std::string_view id) {
  Record& rule = *std::ranges::find(records_, id, &Record::id);
  ++rule.matched;
  ++rule.affected;
}

bool RuleSet::is_partitioned(Link link) {
  return std::ranges::any_of(candidates(link), [](const Candidate& candidate) {
    return std::holds_alternative<Partition>(candidate.rule->fault);
  });
}

std::vector<RuleSum> RuleSet::sums() const {
  std::vector<RuleSum> sums;
  for (const Record& record : records_) {
    sums.push_back({record.id, record.matched, record.affected});
  }
  return sums;
}

squall::Result<void> RuleSet::check(const Rule& rule) const {
  if (rule.id.empty() || rule.id.size() > kLongestId) {
    return squall::Error{fmt::format("the id of a rule has 1 to {} bytes, this one has {}",
                                     kLongestId, rule.id.size())};
  }
  std::vector<Address> named = rule.match.src;
  named.insert(named.end(), rule.match.dst.begin(), rule.match.dst.end());
  for (const Link& link : rule.match.links)
    named.insert(named.end(), {link.src, link.dst});
  for (const Address node : named) {
    if (!exists(node)) {
      return squall::Error{fmt::format("no node {} among {}", node_name(node), nodes_)};
    }
  }
  if (std::holds_alternative<Partition>(rule.fault)) {
    if (rule.match.links.empty()) return squall::Error{"a partition needs links to cut"};
    if (rule.match.selection.counts()) {
      return squall::Error{"a partition cuts its links for all messages, not for some of them"};
    }
  }
  if (auto valid = squall::check_parameters(rule.match.selection); !valid) return valid;
  return std::visit([](const auto& fault) { return squall::check_parameters(fault); }, rule.fault);
}

std::size_t RuleSet::link_index(Link link) const {
  return static_cast<std::size_t>(link.src) * (std::size_t{nodes_} + 1) +
         static_cast<std::size_t>(link.dst);
}

std::vector<bool> RuleSet::links_of(const Match& match) const {
  std::vector<bool> links(routes_.size());
  const auto add = [&](Link link) {
    if (allows(match.src, link.src) && allows(match.dst, link.dst)) links[link_index(link)] = true;
  };
  for (const Link& link : match.links)
    add(link);
  if (!match.links.empty()) return links;
  for (std::uint32_t src = 0; src <= nodes_; ++src) {
    for (std::uint32_t dst = 0; dst <= nodes_; ++dst)
      add({Address{src}, Address{dst}});
  }
  return links;
}

}  // namespace proxy
