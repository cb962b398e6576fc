// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/node_configuration.h"

#include <algorithm>
#include <utility>

namespace replay {
namespace {

bool votes(const Placed& placed, raft::NodeId server) {
  const auto has = [&](const std::vector<raft::NodeId>& nodes) {
    return std::find(nodes.begin(), nodes.end(), server) != nodes.end();
  };
  return has(placed.configuration.voters) || has(placed.configuration.old_voters);
}

}  // namespace

bool may_campaign(const Placed* latest, raft::NodeId server, raft::Index commit) {
  if (latest == nullptr || votes(*latest, server)) return true;
  return latest->index > commit && !latest->by_snapshot &&
         (!latest->before || votes(*latest->before, server));
}

void NodeConfiguration::on_node(const evidence::NodeEvent& event) {
  if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
    if (std::exchange(started_, true) && !started->wiped) return;
    states_.clear();
    const Placed* first = place({{}, started->first_configuration, false, event.where}, nullptr);
    states_.push_back({{}, 0, Configurations(first)});
  }
  if (states_.empty()) return;
  if (const auto* appended = std::get_if<evidence::EntriesAppended>(&event.detail)) {
    log_ends(appended->entries.back().index, appended->entries.back().digest);
  } else if (const auto* durable = std::get_if<evidence::Persisted>(&event.detail)) {
    on_persisted(*durable);
  } else if (const auto* truncated = std::get_if<evidence::LogTruncated>(&event.detail)) {
    log_ends(truncated->first.previous(), std::nullopt);
  } else if (const auto* installed = std::get_if<evidence::SnapshotInstalled>(&event.detail)) {
    installed_ = installed->last.index;
    log_ends(installed->last.index, installed->last.digest);
  } else if (const auto* change = std::get_if<evidence::ConfigChanged>(&event.detail)) {
    on_config_changed(event, *change);
  } else if (const auto* found = std::get_if<evidence::Recovered>(&event.detail)) {
    on_recovered(*found);
  }
}

const Placed* NodeConfiguration::place(Placed placed, const Placed* before) {
  Placed& added = placed_.emplace_back(std::move(placed));
  added.before = before;
  added.depth = before ? before->depth + 1 : 0;
  added.jump = before ? jump_after(*before) : &added;
  return &added;
}

void NodeConfiguration::log_ends(raft::Index last_index, std::optional<std::uint64_t> digest) {
  states_.push_back({last_index, digest, states_.back().used});
}

// The new configuration was appended, came with a snapshot, or is the latest one after a
// truncation. It replaces the configurations at its index and after it. A snapshot's configuration
// replaces all others.
void NodeConfiguration::on_config_changed(const evidence::NodeEvent& event,
                                          const evidence::ConfigChanged& change) {
  State now = states_.back();
  const bool by_snapshot = change.log_index > raft::Index{} && change.log_index == installed_;
  const bool first = by_snapshot || change.log_index == raft::Index{};
  const Placed* before = first ? nullptr : now.used.in_force_at(change.log_index.previous());
  now.used = Configurations(
      place({change.log_index, change.configuration, by_snapshot, event.where}, before));
  states_.push_back(now);
}

// Drops the states before the durable one. If the node never had the log that it reports as
// durable, only the latest state is kept, and log_matching reports the contradiction.
void NodeConfiguration::on_persisted(const evidence::Persisted& persisted) {
  const auto found = std::find_if(states_.begin(), states_.end(), [&](const State& s) {
    return s.last_index == persisted.log_index && s.digest == persisted.digest;
  });
  states_.erase(states_.begin(), found == states_.end() ? std::prev(found) : found);
}

// Of several states with the log that was found, the last one has the configuration that the log's
// last entry brought.
void NodeConfiguration::on_recovered(const evidence::Recovered& recovered) {
  if (recovered.snapshot.index < installed_) installed_ = {};
  const auto same_log = [&](const State& s) {
    return s.last_index == recovered.last.index && s.digest == recovered.last.digest;
  };
  const auto truncated_to_it = [&](const State& s) {
    return s.last_index == recovered.last.index && !s.digest;
  };
  auto found = std::find_if(states_.rbegin(), states_.rend(), same_log);
  if (found == states_.rend()) {
    found = std::find_if(states_.rbegin(), states_.rend(), truncated_to_it);
  }
  if (found == states_.rend()) return states_.clear();
  const Configurations used(based_on(recovered.snapshot.index, found->used.latest()));
  states_.assign(1, {recovered.last.index, recovered.last.digest, used});
}

// A server that starts from a snapshot knows the configuration that was in force at the snapshot's
// last entry, but not the place of that configuration's own entry.
const Placed* NodeConfiguration::based_on(raft::Index snapshot, const Placed* latest) {
  if (!latest || snapshot == raft::Index{}) return latest;
  std::vector<const Placed*> after;  // the snapshot, the latest first
  while (latest && latest->index > snapshot) {
    after.push_back(latest);
    latest = latest->before;
  }
  if (latest) {
    latest = place({snapshot, latest->configuration, true, latest->where}, nullptr);
  }
  for (auto placed = after.rbegin(); placed != after.rend(); ++placed)
    latest = place(**placed, latest);
  return latest;
}

void CommittedConfiguration::on_node(const evidence::NodeEvent& event,
                                     const NodeConfiguration& node) {
  const Placed* placed = nullptr;
  if (const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail)) {
    placed = node.in_log().in_force_at(advanced->commit_index);
  } else if (std::holds_alternative<evidence::Started>(event.detail)) {
    placed = node.in_log().in_force_at(raft::Index{});
  }
  const bool newer = placed && (configuration_.voters.empty() || placed->index > index_);
  if (!newer) return;
  index_ = placed->index;
  configuration_ = placed->configuration;
}

}  // namespace replay
