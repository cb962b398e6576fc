// SPDX-License-Identifier: Apache-2.0
// Valid examples for error messages. Most come from the pages of the reference.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/scenario/guesses.h"
#include "orchestrator/scenario/reference.h"
#include "orchestrator/scenario/writer.h"
#include "proxy/wire/strings.h"

namespace scenario {
namespace {

// For the keys of which the reference has no example, or none that is simple enough.
constexpr std::string_view kFirstExamples = R"yaml(
- {cluster: {nodes: 3}, workload: {clients: 4, rate: 100}, steps: [{sleep: 1s}], tags: [smoke]}
- {needs: [pre_vote], checks: [linearizable], finish: {timeout: 30s}, heal: all, restart: n1}
- {thresholds: {latency: ["p(99) < 1s"]}, election_timeout: {min: 150ms, max: 300ms}}
- {wait_for: {leader: stable}, expect: {leader: one}, when: {leader: one}, until: {leader: one}}
- {repeat: {times: 3, steps: [{sleep: 1s}]}, put: {key: x, value: a}, append: {key: x, value: b}}
- {fault: delay, latency: 50ms, jitter: 10ms}
- {fault: loss, percent: 10}
- {agree: {nodes: 3}, start: {target: leader, count: 1}, remove: n1, demote: {nodes: [n1]}}
- {remove: [n1], demote: [n1], nodes: n1}
- {elapsed: {at_most: 5s}, outage: {at_most: 1s}, gap: {at_most: 1s}}
- {latency: {percentile: 99, at_most: 50ms}}
- {current_term: {at_least: 2}, last_term: {at_least: 2}, applied_index: {at_least: 7}}
- {last_index: {at_least: 7}, log_entries: {at_most: 100}, messages: {at_most: 60}}
- {state_bytes: {at_most: 8000}, snapshot_bytes: {at_most: 8000}, groups: [[n1], [n2, n3]]}
- {ready: {port: 2379}, environment: {LOG_LEVEL: info}, files: {my.conf: "id={number}"}}
- {command: [mydb, "--name={name}"], driver: [python3, "{here}/driver.py"]}
- {setup: [[mkdir, data]], setup_of_first: [[mydb, init]], setup_to_join: [[mydb, join]]}
- {initiate: [[mydb, init]], processes: {db: {command: [mydb], ready: {port: 2379}}}}
- {actions: {reload: {signal: SIGHUP}}, recoveries: {force: {flags: [--force]}}}
- {forbidden: [{text: corrupt}], promises: {stale: [read]}, thresholds: {--batch: [1, 10]}}
- {caveats: {pause: Leases may expire.}, options: {READS=local: {promises: {stale: [read]}}}}
- {operations: [read, put], evidence: [leader], settings: [election_timeout], workloads: [set]}
)yaml";

using ExampleIndex = std::map<std::string, std::vector<YamlNode>>;

void index_examples(const YamlNode& node, ExampleIndex& index) {
  if (!node.key.empty()) index[node.key].push_back(node);
  if (const YamlNode* fault = node.find("fault"); fault && fault == node.children.data())
    index["fault: " + fault->text].push_back(node);
  for (const YamlNode& child : node.children)
    index_examples(child, index);
}

ExampleIndex all_examples() {
  constexpr std::string_view kFence = "```yaml\n";
  ExampleIndex index;
  index_examples(parse_yaml(kFirstExamples, "").root, index);
  std::string_view page = built_in_page();
  for (auto at = page.find(kFence); at != std::string_view::npos; at = page.find(kFence)) {
    page.remove_prefix(at + kFence.size());
    index_examples(parse_yaml(page.substr(0, page.find("```")), "").root, index);
  }
  return index;
}

YamlNode list_of_parts(const std::string& text, const char* separators) {
  YamlNode list{.kind = YamlNode::Kind::sequence};
  for (const std::string_view part : squall::split_at_any(text, separators)) {
    list.children.push_back({.kind = YamlNode::Kind::scalar,
                             .text = std::string(part),
                             .quoted = part.find_first_of("{}[]:,#*&!|<>%@`? ") != part.npos});
  }
  return list;
}

// The user's own value in other shapes: "a b" as a list, and "1s-3s" or [1s, 3s] as a range.
std::vector<YamlNode> reshaped(const YamlNode& entry) {
  constexpr std::size_t kMaxRepeatedText = 100;
  std::string text = entry.text;
  if (text.size() > kMaxRepeatedText || text.find_first_of("'\"\n") != std::string::npos) return {};
  const char* separators = text.contains(", ") ? ", " : " ";
  std::vector all{list_of_parts(text, separators), list_of_parts(text, ",")};
  if (const std::size_t dots = text.find(".."); dots != std::string::npos)
    text.replace(dots, 2, "-");
  YamlNode range = entry.kind == YamlNode::Kind::sequence ? entry : list_of_parts(text, "- ");
  if (range.children.size() != 2) return all;
  range.kind = YamlNode::Kind::map;
  range.children[0].key = "min";
  range.children[1].key = "max";
  if (text.find_first_of("0123456789") == 0 || text.empty()) all.push_back(range);
  return all;
}

}  // namespace

const std::vector<YamlNode>& examples_for(const std::string& key) {
  static const ExampleIndex index = all_examples();
  static const std::vector<YamlNode> none;
  const auto found = index.find(key);
  return found == index.end() ? none : found->second;
}

std::string hint_on_shape(const YamlNode& entry, const Value& value, const Reading& reading) {
  // Nobody reads the errors of a generated value, or those of a trial below.
  if (entry.at.line == 0 || reading.file.empty()) return {};
  const auto is_valid = [&](const YamlNode& candidate) {
    Reading trial{.file = "",
                  .nodes = reading.nodes,
                  .cluster = reading.cluster,
                  .has_workload = reading.has_workload};
    value.read(candidate, trial);
    return trial.errors.empty();
  };
  std::vector<YamlNode> examples = examples_for(entry.key);
  // `wait_for: converged` gets an example of that condition.
  std::stable_partition(examples.begin(), examples.end(),
                        [&](const YamlNode& one) { return one.find(entry.text) != nullptr; });
  const auto alike =
      std::stable_partition(examples.begin(), examples.end(),
                            [&](const YamlNode& one) { return one.kind != entry.kind; });
  const auto has_right_shape = [&] { return std::any_of(alike, examples.end(), is_valid); };
  for (const YamlNode& own : reshaped(entry)) {
    if (!own.children.empty() && is_valid(own) && (own.children.size() > 1 || !has_right_shape()))
      return fmt::format("; write {}: {}", entry.key, write_inline(own));
  }
  const auto example = std::find_if(examples.begin(), alike, is_valid);
  if (example == alike || has_right_shape()) return {};
  return fmt::format("; for example, {}: {}", entry.key, write_inline(*example));
}

}  // namespace scenario
