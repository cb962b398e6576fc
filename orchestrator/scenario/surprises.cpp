// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/surprises.h"

#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/files.h"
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

bool names_its_kind(const YamlNode& root) {
  const YamlNode* cluster = root.find("cluster");
  const YamlNode* kind = cluster != nullptr ? cluster->find("kind") : nullptr;
  return kind != nullptr && kind->at.source == 0;
}

// A server gets whole milliseconds, perhaps only the shorter end of a range, and may count in
// ticks.
void find_changed_timers(const YamlNode& root, const Scenario& scenario, Reading& found) {
  const NodeKind& kind = kind_of(scenario.cluster.settings);
  const YamlNode* cluster = root.find("cluster");
  if (!kind.speaks.is_binary() || cluster == nullptr) return;
  const raft::Settings& given = scenario.cluster.settings.raft;
  const YamlNode* timeout = cluster->find("election_timeout");
  if (timeout != nullptr && has(kind, can::kElectionTimeout)) {
    const Duration real = real_election_timeout(kind, given.election_timeout_min);
    const bool ignores_max = timeout->find("max") != nullptr && takes_only_min_timeout(kind) &&
                             given.election_timeout_max != 2 * given.election_timeout_min;
    if (real != given.election_timeout_min) {
      found.fail(timeout->at,
                 fmt::format("the kind {} rounds election_timeout {} down to {}", kind.name,
                             duration_text(given.election_timeout_min), duration_text(real)));
    }
    if (ignores_max) {
      found.fail(timeout->at, fmt::format("the kind {} ignores the `max` of election_timeout: it "
                                          "gets {}, and adds its own random part",
                                          kind.name, duration_text(real)));
    }
  }
  const YamlNode* heartbeat = cluster->find("heartbeat_interval");
  const Duration whole = std::chrono::floor<std::chrono::milliseconds>(given.heartbeat_interval);
  if (heartbeat != nullptr && can::lists(kind.settings, heartbeat->key) &&
      whole != given.heartbeat_interval) {
    found.fail(heartbeat->at, fmt::format("the kind {} rounds heartbeat_interval {} down to {}",
                                          kind.name, heartbeat->text, duration_text(whole)));
  }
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

// The proof that the logs are compacted needs a kind that says how many entries it keeps.
void find_kept_entries(const YamlNode& steps, const Scenario& scenario, Reading& found) {
  if (has_known_trailing_entries(scenario)) return;
  visit_tree(steps, [&](const YamlNode& node) {
    if (node.key != "past_snapshot" || node.text != "true") return;
    found.fail(
        node.key_at,
        "the kind has no setting `trailing_entries`, so it may keep the entries behind its "
        "snapshot. If a follower must need the snapshot, add `points: [snapshot.installed]`");
  });
}

}  // namespace

Errors surprises_in(const std::string& file, const Overrides& overrides, const Scenario& scenario) {
  const Expansion whole = expand(parse_yaml_file(file).root, file, overrides);
  const YamlNode* steps = whole.root.find("steps");
  if (steps == nullptr) return {};  // the file has changed meanwhile
  Reading found{.file = file};
  find_healed_lists(*steps, found);
  find_idle_restarts(*steps, found);
  const bool is_own = !is_shipped(file) && !is_copy_of_shipped(file);
  const auto sets_cluster = [](const std::string& one) {
    return one.starts_with("cluster.election_timeout") || one.starts_with("cluster.heartbeat");
  };
  if (is_own || std::ranges::any_of(overrides, sets_cluster))
    find_changed_timers(whole.root, scenario, found);
  if (is_own && scenario.points.empty()) find_kept_entries(*steps, scenario, found);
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
