// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/surprises.h"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/suggest.h"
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

// "latency 4s becomes 8s, sleep 1s becomes 2s"
std::string stretched_times(const YamlNode& root, unsigned factor) {
  std::set<std::string> told;
  std::string text;
  for (const char* part : {"steps", "workload", "network", "finish"}) {
    if (root.find(part) == nullptr) continue;
    visit_tree(*root.find(part), [&](const YamlNode& node) {
      const std::size_t dots = node.text.find("..");
      const auto time_of = [](const std::string& word) {
        return parse_duration(word, Duration::zero(), std::chrono::hours(1000));
      };
      const auto first = time_of(node.text.substr(0, dots));
      const auto last = dots == std::string::npos ? first : time_of(node.text.substr(dots + 2));
      if (!first || !last || *last == Duration::zero() || is_among(node.key, "name value key id"))
        return;
      const std::string one =
          fmt::format("{} {} becomes {}{}", node.key, node.text,
                      *first == *last ? "" : duration_text(*first * factor) + "..",
                      duration_text(*last * factor));
      if (told.insert(one).second) text += (text.empty() ? "" : ", ") + one;
    });
  }
  return text;
}

void find_stretched_limits(const YamlNode& root, const Scenario& scenario, Reading& found) {
  if (scenario.scaled_by.value_or(1) == 1 || root.find("scaled_by") != nullptr ||
      std::ranges::count(scenario.needs, "time_scale") > 0)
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
  const YamlNode* cluster = root.find("cluster");
  // A file that names no kind is written for any, and the run's first line states the factor.
  const YamlNode* kind = cluster != nullptr ? cluster->find("kind") : nullptr;
  if (kind != nullptr && kind->at.source == 0) {
    const std::string times = stretched_times(root, *scenario.scaled_by);
    if (!times.empty()) warn(*kind, "so " + times);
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
  find_stretched_limits(whole.root, scenario, found);
  std::sort(found.errors.begin(), found.errors.end());
  found.errors.resize(std::min(found.errors.size(), kMaxErrors));
  for (Error& warning : found.errors) {
    warning.file = whole.sources[static_cast<std::size_t>(warning.at.source)];
    warning.message.insert(0, "warning: ");
  }
  return std::move(found.errors);
}

}  // namespace scenario
