// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/surprises.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/scenario/writer.h"

namespace scenario {
namespace {

void visit_tree(const YamlNode& node, const std::function<void(const YamlNode&)>& visit) {
  visit(node);
  for (const YamlNode& child : node.children)
    visit_tree(child, visit);
}

void find_healed_lists(const YamlNode& steps, Reading& found) {
  std::set<std::string> faults;
  visit_tree(steps, [&](const YamlNode& node) {
    if (node.key == "id") faults.insert(node.text);
    if (node.key != "heal" || node.kind != YamlNode::Kind::sequence) return;
    const auto fault = std::ranges::find_if(
        node.children, [&](const YamlNode& item) { return faults.contains(item.text); });
    if (fault == node.children.end()) return;
    found.fail(
        node.key_at,
        fmt::format("'heal: {0}' heals the nodes of these faults, so it also ends their other "
                    "faults. Write a step such as 'heal: {1}' for each fault, or "
                    "'heal: {{nodes: {0}}}' if you mean the nodes",
                    write_inline(node), fault->text));
  });
}

void find_idle_restarts(const YamlNode& steps, Reading& found) {
  bool was_stopped = false;
  bool may_stop_later = false;
  for (const YamlNode& step : steps.children) {
    // The steps of a block may run in any order.
    visit_tree(step, [&](const YamlNode& node) {
      if (is_among(node.key, "run recover remove replacing")) may_stop_later = true;
      const auto traits = node.key == "fault" ? traits_of_fault(node.text) : std::nullopt;
      if (traits && traits->may_end_process())
        (traits->lasts() ? may_stop_later : was_stopped) = true;
    });
    visit_tree(step, [&](const YamlNode& node) {
      if (node.key != "restart" || node.text == "down" || was_stopped || may_stop_later) return;
      found.fail(
          node.key_at,
          fmt::format("'restart' only starts nodes that are down, and no earlier step leaves "
                      "one down. To restart running nodes, write "
                      "{{fault: kill, target: {}, restart_after: 0ms}}",
                      write_inline(node)));
    });
    if (write_inline(step) == "{restart: all}") was_stopped = false;
  }
}

using ValuesByKey = std::vector<std::pair<std::string, std::string>>;

// In the order of the file. The key of a bound includes that of its range: "election_timeout.min".
void collect_values(const YamlNode& node, const std::string& outer, ValuesByKey& values) {
  const std::string key = is_among(node.key, "min max") ? outer + '.' + node.key : node.key;
  if (node.kind == YamlNode::Kind::scalar) values.emplace_back(key, node.text);
  for (const YamlNode& child : node.children)
    collect_values(child, key, values);
}

ValuesByKey values_in(const YamlNode& root, std::string_view parts) {
  ValuesByKey values;
  for (const YamlNode& part : root.children) {
    if (is_among(part.key, parts)) collect_values(part, "", values);
  }
  return values;
}

// "1500ms" for 1.5s, as the writer spells it.
std::string as_written(const std::string& text) {
  constexpr Duration kAny = std::chrono::hours(1000);
  if (const std::size_t dots = text.find(".."); dots != std::string::npos && dots > 0)
    return as_written(text.substr(0, dots)) + ".." + as_written(text.substr(dots + 2));
  const auto time = parse_duration(text, -kAny, kAny);
  return time ? duration_text(*time) : text;
}

// "election_timeout 200ms becomes 400ms, rate 100 becomes 50", for the values that these parts of
// the file state. It compares the two scenarios, so it also shows a value that has hit its limit.
std::string changed_values(const YamlNode& root, Scenario given, Scenario fitted,
                           std::string_view parts) {
  const ValuesByKey before = values_in(*scenario_value(given).write(), parts);
  const ValuesByKey after = values_in(*scenario_value(fitted).write(), parts);
  std::map<std::pair<std::string, std::string>, std::string> changes;
  for (std::size_t i = 0; i < std::min(before.size(), after.size()); ++i) {
    if (before[i].first == after[i].first && before[i] != after[i])
      changes.emplace(before[i], after[i].second);
  }
  std::string text;
  for (const auto& [key, stated] : values_in(root, parts)) {
    if (const auto change = changes.extract({key, as_written(stated)}))
      text +=
          fmt::format("{}{} {} becomes {}", text.empty() ? "" : ", ", key, stated, change.mapped());
  }
  return text;
}

bool names_its_kind(const YamlNode& root) {
  const YamlNode* cluster = root.find("cluster");
  const YamlNode* kind = cluster != nullptr ? cluster->find("kind") : nullptr;
  return kind != nullptr && kind->at.source == 0;
}

// The placeholders of a server's timers are whole milliseconds.
void find_rounded_timers(const YamlNode& root, const Scenario& scenario, Reading& found) {
  if (!kind_of(scenario.cluster.settings).speaks.is_binary()) return;
  visit_tree(root, [&](const YamlNode& timer) {
    if (!is_among(timer.key, "election_timeout heartbeat_interval")) return;
    visit_tree(timer, [&](const YamlNode& node) {
      const auto stated = parse_duration(node.text, Duration::zero(), std::chrono::hours(1));
      const Duration real = stated ? *stated * factor_of_limits(scenario) : Duration{};
      const Duration whole = std::chrono::floor<std::chrono::milliseconds>(real);
      if (whole == real) return;
      found.fail(node.at, fmt::format("a server gets whole milliseconds, so {} {} becomes {}",
                                      timer.key, node.text, duration_text(whole)));
    });
  });
}

void find_replaced_operations(const YamlNode& root, const Scenario& scenario, Reading& found) {
  const YamlNode* workload = root.find("workload");
  const YamlNode* mix = workload != nullptr ? workload->find("mix") : nullptr;
  if (mix == nullptr || !scenario.workload) return;
  const Mix& real = scenario.workload->mix;
  for (const auto& [key, weight] : {std::pair("append", real.append), {"cas", real.cas}}) {
    const YamlNode* stated = mix->find(key);
    if (stated == nullptr || stated->text == "0" || weight > 0) continue;
    found.fail(stated->key_at,
               fmt::format("the kind has no '{}', so the mix becomes {{read: {}, put: {}, "
                           "append: {}, cas: {}}}",
                           key, real.read, real.put, real.append, real.cas));
  }
}

void find_stretched_limits(const YamlNode& root, const Overrides& overrides,
                           const Scenario& scenario, Reading& found) {
  if (scenario.scaled_by.value_or(1) == 1 || root.find("scaled_by") != nullptr ||
      std::ranges::contains(scenario.needs, "time_scale"))
    return;
  const auto warn = [&](const YamlNode& limit, const std::string& effect) {
    found.fail(limit.at, fmt::format("the scenario is stretched {} times for its kind, {}. Add "
                                     "'scaled_by: 1' to keep all times as written",
                                     *scenario.scaled_by, effect));
  };
  visit_tree(root, [&](const YamlNode& node) {
    if (is_among(node.key, "elapsed gap latency") && node.find("at_most") != nullptr)
      warn(node, "and so is this limit");
  });
  Overrides unstretched = overrides;
  unstretched.emplace_back("scaled_by=1");
  const ReadResult plain = read_scenario(found.file, unstretched);
  const YamlNode* cluster = root.find("cluster");
  if (const auto* as_given = std::get_if<Scenario>(&plain); as_given && cluster != nullptr) {
    // The steps of a file that names no kind are written for any, and the run's first line states
    // the factor.
    const bool is_named = names_its_kind(root);
    const std::string values =
        changed_values(root, *as_given, scenario,
                       is_named ? "cluster workload steps finish time_limit" : "cluster");
    if (!values.empty()) warn(is_named ? *cluster->find("kind") : *cluster, "so " + values);
  }
  const YamlNode* given = root.find("thresholds");
  if (given == nullptr || given->children.empty()) return;
  const auto read_with = [given](unsigned factor) {
    Thresholds thresholds;
    Reading reading{.file = "", .time_scale = factor};
    thresholds_value(thresholds).read(*given, reading);
    return thresholds_value(thresholds).write().value_or(YamlNode{});
  };
  const std::string judged = write_inline(read_with(*scenario.scaled_by));
  if (judged != write_inline(read_with(1))) warn(*given, "so the thresholds become " + judged);
}

}  // namespace

Errors surprises_in(const std::string& file, const Overrides& overrides, const Scenario& scenario) {
  const Expansion whole = expand(parse_yaml_file(file).root, file, overrides);
  const YamlNode* steps = whole.root.find("steps");
  if (steps == nullptr) return {};  // the file has changed meanwhile
  Reading found{.file = file};
  find_healed_lists(*steps, found);
  find_idle_restarts(*steps, found);
  find_stretched_limits(whole.root, overrides, scenario, found);
  find_rounded_timers(whole.root, scenario, found);
  if (names_its_kind(whole.root)) find_replaced_operations(whole.root, scenario, found);
  std::sort(found.errors.begin(), found.errors.end());
  found.errors.resize(std::min(found.errors.size(), kMaxErrors));
  for (Error& warning : found.errors) {
    warning.file = whole.sources[static_cast<std::size_t>(warning.at.source)];
    warning.message.insert(0, "warning: ");
  }
  return std::move(found.errors);
}

}  // namespace scenario
