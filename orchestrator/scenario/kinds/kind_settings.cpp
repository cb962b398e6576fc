// SPDX-License-Identifier: Apache-2.0
// Holds the settings of a scenario against those that its kinds understand.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/writer.h"

namespace scenario {
namespace {

using can::lists;

// Of a server's file, which would let a scenario have the setting.
Advice advice_for_setting(const NodeKind& kind, std::string_view setting) {
  if (setting == "snapshot_threshold")
    return has(kind, can::kSnapshots) ? advice::threshold_setting(kind) : advice::snapshots(kind);
  if (setting == "voters") return advice::members(kind);
  const bool has_placeholder =
      lists({"election_timeout", "heartbeat_interval", "pre_vote"}, setting);
  return has_placeholder ? advice::settings(kind) : Advice{};
}

// A scenario with a fixed threshold writes more instead (`past_snapshot`). What it needs of the
// other two, its points say.
bool is_fixed_setting(const NodeKind& kind, const YamlNode& setting) {
  if (setting.key == "pre_vote") return kind.server().fixed.pre_vote && setting.text == "true";
  return kind.has_wire() && has(kind, can::kSnapshots) &&
         lists({"snapshot_threshold", "trailing_entries", "snapshot_chunk_bytes"}, setting.key);
}

// A kind without a feature behaves as if it were off.
bool turns_feature_off(const YamlNode& setting) {
  return lists({"reads=log", "snapshot_threshold=0", "trailing_entries=0"},
               setting.key + '=' + setting.text);
}

bool is_refused_setting(const NodeKind& kind, const YamlNode& setting) {
  if (turns_feature_off(setting) || is_fixed_setting(kind, setting)) return false;
  const std::string& key = setting.key;
  static const std::vector<std::string> settings = kind_settings();
  // A server that can join needs no setting to stay out at first: its host does not start it.
  if (key == "voters" && kind.speaks.starts_once_added && has(kind, can::kMembers)) return false;
  // It only keeps the indexes predictable, and no server is held to those.
  if (key == "noop_on_election" && kind.has_wire()) return false;
  // Without its first members, the cluster would be another one.
  const bool ignored = lists(kind.ignores, key) && key != "voters" && key != "learners";
  return lists(settings, key) && !lists(kind.settings, key) && !ignored;
}

// Calls visit(map, kind) for each map of settings below `node`, with the kind that it concerns.
template <class Node, class Visit>
void for_settings(Node& node, const Scenario& scenario, const Visit& visit) {
  for (Node& child : node.children) {
    if (child.key == "cluster" || child.key == "set" || node.key == "node_settings") {
      const NodeKind* kind = &kind_of(scenario.cluster.settings);
      const YamlNode* named = child.find("kind");
      std::string tail = std::filesystem::path(named ? named->text : "").lexically_normal();
      while (tail.starts_with("../"))
        tail.erase(0, 3);
      for (const NodeKind* other : kinds_of(scenario)) {
        if (other->source == tail || other->source.ends_with('/' + tail)) kind = other;
      }
      visit(child, *kind);
    }
    for_settings(child, scenario, visit);
  }
}

}  // namespace

bool takes_only_min_timeout(const NodeKind& kind) {
  return kind.speaks.is_binary() &&
         !node::encode_server_spec(kind.server().spec).contains("{election_timeout_max_ms}");
}

Duration real_election_timeout(const NodeKind& kind, Duration given) {
  if (!kind.speaks.is_binary()) return given;
  const Duration tick =
      std::max<Duration>(kind.server().fixed.election_tick, std::chrono::milliseconds(1));
  return given - given % tick;
}

bool has_known_trailing_entries(const Scenario& scenario) {
  return std::ranges::all_of(kinds_of(scenario), [](const NodeKind* kind) {
    return lists(kind->settings, "all") || lists(kind->settings, "trailing_entries");
  });
}

void refuse_settings(const YamlNode& file, const Scenario& scenario, Reading& reading) {
  for_settings(file, scenario, [&](const YamlNode& settings, const NodeKind& kind) {
    for (const YamlNode& entry : settings.children) {
      if (!is_refused_setting(kind, entry)) continue;
      reading.fail_for_kind(entry.key_at, fmt::format("'{}'", entry.key), kind,
                            "has no such setting", advice_for_setting(kind, entry.key));
    }
  });
}

std::vector<std::string> ignored_settings(const Scenario& scenario) {
  if (kinds_of(scenario) == std::vector{&default_kind()}) return {};
  ClusterSpec given = scenario.cluster;
  ClusterSpec plain{.max_sessions = given.profile == Profile::figure2 ? 0 : kMaxSessions,
                    .settings = settings_of(given.profile)};
  // The defaults have been stretched with the rest of the scenario.
  if (scenario.scaled_by > 1U) {
    Scenario usual;
    usual.name = "defaults";
    usual.cluster = plain;
    usual.steps = {{.action = SleepStep{std::chrono::seconds(1)}}};
    plain = stretched(usual, *scenario.scaled_by).cluster;
  }
  const YamlNode defaults = *cluster_value(plain).write();
  YamlNode file{.children = {*cluster_value(given).write()}};
  file.children[0].key = "cluster";
  std::vector<std::string> ignored;
  for_settings(file, scenario, [&](const YamlNode& settings, const NodeKind& kind) {
    if (lists(kind.settings, "all")) return;
    for (const std::string& key : kind_settings()) {
      const YamlNode* value = settings.find(key);
      const YamlNode* usual = defaults.find(key);
      if (value == nullptr || lists(kind.settings, key) || lists(ignored, key)) continue;
      if (turns_feature_off(*value) || key == "voters") continue;
      if (usual == nullptr || write_inline(*usual) != write_inline(*value)) ignored.push_back(key);
    }
  });
  return ignored;
}

void drop_unknown_settings(YamlNode& file, const Scenario& scenario) {
  const bool only_default = kinds_of(scenario) == std::vector{&default_kind()};
  for_settings(file, scenario, [&](YamlNode& settings, const NodeKind& kind) {
    std::erase_if(settings.children, [&](const YamlNode& entry) {
      return only_default ? entry.key == "kind" : is_refused_setting(kind, entry);
    });
  });
}

}  // namespace scenario
