// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/workloads.h"
#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

// A list that may be empty.
Value any_of_words(NodeKind::Words& field, const std::vector<std::string_view>& words) {
  Value value = list<std::string>(field, fmt::format("{}", fmt::join(words, ", ")),
                                  [words](std::string& one) { return word(one, words); });
  value.read = [&field, read = value.read](const YamlNode& node, Reading& reading) {
    field.clear();
    if (node.kind != YamlNode::Kind::sequence || !node.children.empty()) read(node, reading);
  };
  return value;
}

template <class Enum>
Value promised_level(Enum& field) {
  const auto words = node::words_of(field);
  return word(
      {words.begin(), words.end()}, [&field] { return static_cast<std::size_t>(field); },
      [&field](std::size_t index) { field = static_cast<Enum>(index); });
}

void fields_of_promises(Form& f, ServerKind& kind) {
  node::Promises& promises = kind.promises;
  NodeKind::Words stale;
  f.optional("stale", any_of_words(stale, {"read", "read_set", "fetch"}));
  promises.fresh_reads = !std::ranges::contains(stale, "read");
  promises.fresh_set_reads = !std::ranges::contains(stale, "read_set");
  promises.fresh_fetches = !std::ranges::contains(stale, "fetch");

  NodeKind::Words survives{"power_loss", "failover"};
  f.optional("survives", any_of_words(survives, {"power_loss", "failover"}));
  promises.survives_power_loss = std::ranges::contains(survives, "power_loss");
  promises.survives_failover = std::ranges::contains(survives, "failover");

  f.optional("writes",
             word<bool>(promises.writes_once, {{"at_most_once", true}, {"at_least_once", false}}));
  f.optional("isolation", promised_level(promises.isolation));
  f.optional("events", promised_level(promises.events));
  f.optional("clocks", any_of_words(kind.tolerated_clocks, {"jump", "rate"}));
  f.optional("network",
             any_of_words(kind.tolerated_network, {"new_address", "swapped_addresses", "dns"}));
  f.optional("disk_model", word<bool>(kind.survives_posix, {{"linux", false}, {"posix", true}}));
  f.optional("available", word(kind.process.available, {"majority", "all"}));
  for (const auto& [key, is_made] : node::kPromisedFlags)
    f.optional(key, flag(promises.*is_made));
  for (const auto& [key, time] : node::kPromisedTimes)
    f.optional(key, duration(promises.*time, Duration{}, std::chrono::hours(1)));
  f.optional("by_default", flag(kind.promises_by_default));
}

}  // namespace

void promise_fields(Form& f, ServerKind& kind) {
  f.optional("workloads", any_of_words(kind.workloads, workloads::names()));
  f.optional("watches", any_of_words(kind.watches, {"any_revision", "progress", "slow_reads"}));
  f.optional("administration",
             any_of_words(kind.administration,
                          {workloads::kAdministration.begin(), workloads::kAdministration.end()}));
  f.optional("promises",
             map("promises", [&kind](Form& inside) { fields_of_promises(inside, kind); }));
}

squall::Result<void> combine_promises(ServerKind& kind, const ServerKind& plain,
                                      const std::vector<ServerKind>& options) {
  const auto changed_values = [&](auto value_in) {
    std::set<decltype(value_in(plain))> values;
    for (const ServerKind& option : options)
      if (value_in(option) != value_in(plain)) values.insert(value_in(option));
    return values.empty() ? std::set{value_in(plain)} : values;
  };
  const auto combined = [&](auto value_in) { return *changed_values(value_in).rbegin(); };
  using node::Promises;
  for (bool Promises::* flag :
       {&Promises::fresh_reads, &Promises::fresh_set_reads, &Promises::survives_power_loss,
        &Promises::survives_failover, &Promises::writes_once, &Promises::leader_resigns,
        &Promises::fresh_fetches, &Promises::queues_keep_order,
        &Promises::redelivers_only_after_timeout}) {
    kind.promises.*flag = combined([flag](const ServerKind& one) { return one.promises.*flag; });
  }
  for (const auto& [key, time] : node::kPromisedTimes)
    kind.promises.*time = combined([of = time](const ServerKind& one) { return one.promises.*of; });
  kind.promises.isolation = combined([](const ServerKind& one) { return one.promises.isolation; });
  kind.promises_by_default =
      combined([](const ServerKind& one) { return one.promises_by_default; });
  kind.survives_posix = combined([](const ServerKind& one) { return one.survives_posix; });
  const auto available =
      changed_values([](const ServerKind& one) { return one.process.available; });
  kind.process.available = available.contains("all") ? "all" : *available.rbegin();
  const auto combine_list = [&](NodeKind::Words ServerKind::* list, NodeKind::Words words) {
    std::erase_if(words, [&](const std::string& word) {
      return !combined([&](const auto& one) { return std::ranges::contains(one.*list, word); });
    });
    kind.*list = std::move(words);
  };
  combine_list(&ServerKind::tolerated_network, {"new_address", "swapped_addresses", "dns"});
  combine_list(&ServerKind::tolerated_clocks, {"jump", "rate"});
  const auto events = changed_values([](const ServerKind& one) { return one.promises.events; });
  if (events.contains(node::Delivery::at_least_once) &&
      events.contains(node::Delivery::at_most_once)) {
    return squall::Error{
        "the promises of the options do not combine: one has events at_least_once, and another "
        "at_most_once"};
  }
  kind.promises.events = *events.rbegin();
  return {};
}

NodeKind::Words weaker_promises(const node::Promises& promises) {
  const node::Promises strongest;
  NodeKind::Words weaker;
  if (!promises.fresh_reads) weaker.emplace_back("read may be stale");
  if (!promises.fresh_set_reads) weaker.emplace_back("read_set may be stale");
  if (!promises.fresh_fetches) weaker.emplace_back("fetch may be stale");
  if (!promises.survives_power_loss) weaker.emplace_back("a power loss may lose writes");
  if (!promises.survives_failover) weaker.emplace_back("a failover may lose writes");
  if (!promises.writes_once) weaker.emplace_back("writes at_least_once");
  const auto add_level = [&weaker](const char* key, auto level) {
    weaker.push_back(
        fmt::format("{} {}", key, node::words_of(level).at(static_cast<std::size_t>(level))));
  };
  if (promises.isolation != strongest.isolation) add_level("isolation", promises.isolation);
  if (promises.events != strongest.events) add_level("events", promises.events);
  return weaker;
}

}  // namespace scenario
