// SPDX-License-Identifier: Apache-2.0
// The key `cluster`: nodes, first members and settings.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

using std::chrono::hours;
using std::chrono::milliseconds;

const std::vector<Name<Profile>> kProfiles = {{"default", Profile::default_profile},
                                              {"figure2", Profile::figure2}};

const std::vector<Name<raft::Reads>> kReads = {{"log", raft::Reads::log},
                                               {"read_index", raft::Reads::read_index},
                                               {"lease", raft::Reads::lease}};

// Upper limits that keep messages far below the maximum frame size.
constexpr std::uint64_t kMostMessageBytes = 16 << 20;
constexpr std::uint64_t kMostBytes = 1 << 30;
constexpr std::uint64_t kMostMessages = 100'000;

// One duration, which sets both ends of the range, or {min, max}.
Value election_timeout(raft::Settings& s) {
  const auto range = map("election_timeout", [&s](Form& f) {
    f.required("min", duration(s.election_timeout_min, milliseconds(1), hours(1)));
    f.required("max", duration(s.election_timeout_max, milliseconds(1), hours(1)));
    f.check(
        s.election_timeout_min <= s.election_timeout_max, {"min", "max"},
        fmt::format("election_timeout: min {} is greater than max {}",
                    duration_text(s.election_timeout_min), duration_text(s.election_timeout_max)));
  });
  const auto single = duration(s.election_timeout_min, milliseconds(1), hours(1));
  Value value{.expected = single.expected + ", or {min, max}"};
  value.read = [&s, range, single](const YamlNode& node, Reading& reading) {
    if (node.kind == YamlNode::Kind::map) return range.read(node, reading);
    single.read(node, reading);
    s.election_timeout_max = s.election_timeout_min;
  };
  value.write = [&s, range, single] {
    return s.election_timeout_min == s.election_timeout_max ? single.write() : range.write();
  };
  value.sample = [range, single](Sampler& sampler) {
    return sampler.one_of({range.sample, single.sample});
  };
  return value;
}

void timer_fields(Form& f, raft::Settings& s) {
  f.optional("election_timeout", election_timeout(s));
  f.optional("heartbeat_interval", duration(s.heartbeat_interval, milliseconds(1), hours(1)));
  f.check(s.heartbeat_interval < s.election_timeout_min, {"heartbeat_interval", "election_timeout"},
          fmt::format("heartbeat_interval {} is not less than election_timeout {}: followers "
                      "would time out between two heartbeats",
                      duration_text(s.heartbeat_interval), duration_text(s.election_timeout_min)));
}

void extension_fields(Form& f, raft::Settings& s) {
  using raft::Reads;
  f.optional("noop_on_election", flag(s.noop_on_election));
  f.optional("pre_vote", flag(s.pre_vote));
  f.optional("check_quorum", flag(s.check_quorum));
  f.optional("leader_stickiness", flag(s.leader_stickiness));
  f.optional("reads", word(s.reads, kReads));
  // Written only with reads: lease, because the reader rejects it otherwise.
  if (!f.writing() || s.reads == Reads::lease) {
    f.optional("max_clock_drift", as_criterion(number(s.max_clock_drift_percent, 0, 99)));
  }
  f.check(s.reads == Reads::log || s.noop_on_election, {"reads", "noop_on_election"},
          fmt::format("reads: {} needs noop_on_election: a new leader must first commit an entry "
                      "of its term. Use reads: log",
                      raft::name_of(s.reads)));
  f.check(s.reads != Reads::lease || s.leader_stickiness, {"reads", "leader_stickiness"},
          "reads: lease needs leader_stickiness: without it followers may elect another "
          "leader before the lease ends. Use reads: read_index");
  f.check(s.reads == Reads::lease || !f.has("max_clock_drift"), {"max_clock_drift"},
          "max_clock_drift has no effect without reads: lease");
}

void limit_fields(Form& f, NodeSettings& s) {
  f.optional("snapshot_threshold", number(s.snapshot_threshold, 0, kMostNumber));
  f.optional("trailing_entries", number(s.raft.trailing_entries, 0, kMostNumber));
  f.optional("snapshot_chunk_bytes", number(s.raft.snapshot_chunk_bytes, 1, kMostMessageBytes));
  f.optional("max_snapshot_bytes", number(s.raft.max_snapshot_bytes, 1, kMostBytes));
  f.optional("max_append_entries", number(s.raft.max_append_entries, 1, kMostMessages));
  f.optional("max_append_bytes", number(s.raft.max_append_bytes, 1, kMostMessageBytes));
  f.optional("max_in_flight", number(s.raft.max_in_flight, 1, kMostMessages));
  f.optional("max_in_flight_bytes", number(s.raft.max_in_flight_bytes, 1, kMostBytes));
  f.optional("max_uncommitted_bytes", number(s.raft.max_uncommitted_bytes, 1, kMostBytes));
}

void settings_fields(Form& f, NodeSettings& s) {
  f.optional("kind", as_criterion(kind_value(s.kind)));
  timer_fields(f, s.raft);
  extension_fields(f, s.raft);
  limit_fields(f, s);
}

// {n1: {...}, n3: {...}}. Settings that a node does not list are those of the cluster.
Value node_settings(ClusterSpec& c) {
  Value value{.expected = "a map from nodes to settings"};
  value.read = [&c](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::map)
      return reading.refuse(node, "a map from nodes to settings");
    for (const YamlNode& entry : node.children) {
      raft::NodeId id;
      const YamlNode key{.kind = YamlNode::Kind::scalar, .at = entry.key_at, .text = entry.key};
      scenario::node(id).read(key, reading);
      NodeSettings settings = c.settings;
      map(entry.key, [&settings](Form& f) { settings_fields(f, settings); }).read(entry, reading);
      c.node_settings.insert_or_assign(id, settings);
    }
  };
  value.write = [&c]() -> std::optional<YamlNode> {
    if (c.node_settings.empty()) return std::nullopt;
    YamlNode nodes{.kind = YamlNode::Kind::map};
    for (auto& [id, settings] : c.node_settings) {
      raft::NodeId copy = id;
      const Value inside = map("node", [&s = settings](Form& f) { settings_fields(f, s); });
      nodes.children.push_back(*inside.write());
      nodes.children.back().key = node(copy).write()->text;
    }
    return nodes;
  };
  const auto sample = [&c](Sampler& sampler) {
    NodeSettings settings = c.settings;
    YamlNode one = sampler.map([&settings](Form& f) { settings_fields(f, settings); });
    one.key = sampler.node().text;
    return YamlNode{.kind = YamlNode::Kind::map, .children = {std::move(one)}};
  };
  value.sample = [sample](Sampler& s) {
    return s.edited(R"({"type": "object", "propertyNames": {"pattern": "^n[1-9][0-9]*$"}})",
                    sample);
  };
  return value;
}

// A leader's lease lasts up to its minimum election timeout. It is safe only if no other node votes
// during that time, not even after a restart, and only nodes with reads: lease wait after a
// restart.
bool leases_are_safe(const ClusterSpec& c) {
  std::vector<const raft::Settings*> all;
  for (raft::NodeId node{1}; node.value <= c.nodes; ++node)
    all.push_back(&settings_of(c, node).raft);
  raft::Duration longest{};
  for (const raft::Settings* s : all) {
    if (s->reads == raft::Reads::lease) longest = std::max(longest, s->election_timeout_min);
  }
  return c.node_settings.empty() || longest == raft::Duration{} ||
         std::all_of(all.begin(), all.end(), [longest](const raft::Settings* s) {
           return s->reads == raft::Reads::lease && s->leader_stickiness &&
                  s->election_timeout_min >= longest;
         });
}

void member_fields(Form& f, ClusterSpec& c) {
  f.optional("voters", nodes(c.voters));
  f.optional("learners", nodes(c.learners));
  const bool twice = std::find_first_of(c.voters.begin(), c.voters.end(), c.learners.begin(),
                                        c.learners.end()) != c.voters.end();
  f.check(!twice, {"learners", "voters"}, "a node is both voter and learner");
  f.check(!first_configuration(c).voters.empty(), {"learners"},
          "all nodes are learners: at least one must be a voter");
}

}  // namespace

Value cluster_value(ClusterSpec& c) {
  return map("cluster", [&c](Form& f) {
    Reading* reading = f.reading();
    const std::size_t errors = reading == nullptr ? 0 : reading->errors.size();
    f.optional("nodes", as_amount(number(c.nodes, 1, kMaxNodes)));
    if (reading != nullptr && reading->errors.size() == errors) reading->nodes = c.nodes;
    member_fields(f, c);
    f.optional("profile", word(c.profile, kProfiles));
    if (reading != nullptr) {
      c.settings = settings_of(c.profile);
      c.max_sessions = c.profile == Profile::figure2 ? 0 : kMaxSessions;
    }
    f.optional("max_sessions", number(c.max_sessions, 0, kMostNumber));
    settings_fields(f, c.settings);
    f.optional("node_settings", node_settings(c));
    f.check(leases_are_safe(c), {"node_settings"},
            "reads: lease must be set on all nodes or on none. With it all nodes need "
            "leader_stickiness and the same minimum election_timeout");
    if (reading != nullptr) reading->cluster = c;
  });
}

void set_fields(Form& f, SetStep& field) {
  f.required("set", map("set", [&field](Form& inside) {
               const Reading* reading = inside.reading();
               inside.optional("rate", as_pressure(maybe<double>(field.rate, [](double& rate) {
                                 return decimal(rate, 0, 1'000'000);
                               })));
               if (field.rate && (reading != nullptr || inside.writing())) {
                 if (reading != nullptr) *field.rate /= reading->time_scale;
                 return inside.check(!reading || reading->has_workload, {"rate"},
                                     "the scenario has no workload");
               }
               inside.optional("target", target(field.target));
               if (reading != nullptr) field.settings = reading->cluster.settings;
               inside.shared("cluster",
                             [&field](Form& same) { settings_fields(same, field.settings); });
               if (reading == nullptr) return;
               // For some time, nodes with the old and with the new settings run together.
               ClusterSpec mixed = reading->cluster;
               mixed.node_settings[raft::NodeId{++mixed.nodes}] = field.settings;
               inside.check(leases_are_safe(mixed), {"reads", "election_timeout"},
                            "a run cannot turn leases on or off, or change the minimum "
                            "election_timeout while they are on");
             }));
}

}  // namespace scenario
