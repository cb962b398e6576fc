// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/twins.h"

#include <algorithm>

#include "orchestrator/scenario/kinds/kinds.h"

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

void add_twins_to_steps(YamlNode& node) {
  const bool is_fault = node.find("fault") != nullptr;
  for (YamlNode& entry : node.children) {
    const std::string& key = entry.key;
    const bool is_hit =
        is_fault && (key == "target" || key == "isolate" || key == "src" || key == "dst");
    const bool may_lead = key == "at" && entry.kind == YamlNode::Kind::sequence;
    if (is_hit || may_lead || key == "restart") {
      name_twins(entry);
    } else if (node.key == "agree" && key == "nodes") {
      entry.text = entry.text == "3" ? "5" : "3";
    } else {
      add_twins_to_steps(entry);
    }
  }
  if (node.find("expect") != nullptr && node.find("premise") == nullptr)
    node.children.push_back({.kind = YamlNode::Kind::scalar, .text = "true", .key = "premise"});
}

}  // namespace

bool needs_twins(const Scenario& scenario) {
  const bool is_of_guide =
      !scenario.points.empty() && std::ranges::count(scenario.tags, "guide") > 0;
  return is_of_guide && scenario.cluster.nodes == 3 &&
         size_for(kind_of(scenario.cluster.settings), 3) == 5;
}

void add_twins(YamlNode& file) {
  for (YamlNode& entry : file.children) {
    if (entry.key == "steps") add_twins_to_steps(entry);
    if (entry.key == "description")
      entry.text += " n4 shares the faults of n2, and n5 those of n3.";
  }
}

}  // namespace scenario
