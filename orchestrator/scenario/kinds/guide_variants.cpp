// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/guide_variants.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"

namespace scenario {
namespace {

void name_twins(YamlNode& nodes) {
  const std::vector<YamlNode> named =
      nodes.kind == YamlNode::Kind::scalar ? std::vector{nodes} : nodes.children;
  std::vector<YamlNode> all = named;
  for (YamlNode twin : named) {
    if (twin.text != "n2" && twin.text != "n3") continue;
    twin.text = twin.text == "n2" ? "n4" : "n5";
    all.push_back(std::move(twin));
  }
  if (all.size() == named.size()) return;
  for (YamlNode& item : all)
    item.key.clear();
  nodes.kind = YamlNode::Kind::sequence;
  nodes.text.clear();
  nodes.children = std::move(all);
}

void make_premise(YamlNode& step) {
  if (step.find("expect") != nullptr && step.find("premise") == nullptr)
    step.children.push_back({.kind = YamlNode::Kind::scalar, .text = "true", .key = "premise"});
}

// A scenario of the guide elects its leaders. In an experiment, a twin may lead.
void add_twins_to_steps(YamlNode& node, bool is_experiment) {
  const bool is_fault = node.find("fault") != nullptr;
  for (YamlNode& entry : node.children) {
    const std::string& key = entry.key;
    const bool is_hit =
        is_fault && (key == "target" || key == "isolate" || key == "src" || key == "dst");
    const bool may_lead = key == "at" && (is_experiment || entry.kind == YamlNode::Kind::sequence);
    if (is_hit || may_lead || key == "restart") {
      name_twins(entry);
    } else if (node.key == "agree" && key == "nodes") {
      entry.text = entry.text == "3" ? "5" : "3";
    } else {
      add_twins_to_steps(entry, is_experiment);
    }
  }
  make_premise(node);
}

bool is_of_guide(const Scenario& scenario) {
  return !scenario.points.empty() && std::ranges::contains(scenario.tags, "guide");
}

std::string text_or(const YamlNode& map, std::string_view key, const char* otherwise) {
  return map.find(key) != nullptr ? map.find(key)->text : otherwise;
}

void move_to(Position at, YamlNode& node) {
  node.at = node.key_at = at;
  for (YamlNode& child : node.children)
    move_to(at, child);
}

// A list of steps in YAML. Empty if the step stays as it is.
std::string plain_writes_for(const YamlNode& step) {
  constexpr int kMostClients = 10;
  if (const YamlNode* agree = step.find("agree")) {
    return fmt::format("- put: {{key: agree, times: {}}}\n- sleep: 150ms\n",
                       text_or(*agree, "times", "1"));
  }
  const YamlNode* awaited = step.find("wait_for");
  if (awaited != nullptr && awaited->find("message") != nullptr) return "- sleep: 600ms\n";
  const YamlNode* start = step.find("start");
  if (start == nullptr || start->find("as") != nullptr) return {};
  std::string text;
  for (int i = 0; i < std::min(std::stoi(text_or(*start, "count", "1")), kMostClients); ++i) {
    text += fmt::format(
        "- put: {{client: start{}_{}, key: start, at: {}, wait: false, retry: false, may_fail: "
        "true}}\n",
        step.at.line, i, text_or(*start, "target", "leader"));
  }
  return text + "- sleep: 50ms\n";
}

}  // namespace

bool needs_plain_writes(const Scenario& scenario) {
  return is_of_guide(scenario) && is_steered_by_status(scenario) &&
         kind_of(scenario.cluster.settings).takes_requests();
}

void use_plain_writes(YamlNode& file) {
  std::vector<YamlNode>& steps =
      std::ranges::find(file.children, "steps", &YamlNode::key)->children;
  for (YamlNode& step : std::exchange(steps, {})) {
    const std::string text = plain_writes_for(step);
    if (text.empty()) {
      steps.push_back(std::move(step));
      continue;
    }
    YamlNode writes = parse_yaml(text, "").root;
    move_to(step.at, writes);
    std::ranges::move(writes.children, std::back_inserter(steps));
  }
}

bool needs_twins(const Scenario& scenario) {
  const bool is_experiment = std::ranges::contains(scenario.tags, "experiment");
  return (is_of_guide(scenario) || is_experiment) && scenario.cluster.nodes == 3 &&
         size_for(kind_of(scenario.cluster.settings), 3) == 5;
}

void add_twins(YamlNode& file) {
  const YamlNode* tags = file.find("tags");
  const bool is_experiment =
      tags != nullptr && std::ranges::contains(tags->children, "experiment", &YamlNode::text);
  for (YamlNode& entry : file.children) {
    if (entry.key == "steps") add_twins_to_steps(entry, is_experiment);
    if (entry.key == "description")
      entry.text += " n4 shares the faults of n2, and n5 those of n3.";
  }
}

bool times_a_server(const Scenario& scenario) {
  return std::ranges::contains(scenario.needs, "speed") &&
         std::ranges::contains(scenario.tags, "lab") &&
         kind_of(scenario.cluster.settings).speaks.sends_packets;
}

void make_premises(YamlNode& file) {
  for (YamlNode& step : std::ranges::find(file.children, "steps", &YamlNode::key)->children)
    make_premise(step);
}

}  // namespace scenario
