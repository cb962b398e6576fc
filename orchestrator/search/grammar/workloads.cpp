// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/workloads.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/raft_words.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/scenario/kinds/thresholds.h"

namespace search {

KindFeatures features_of(const std::string& kind, std::uint64_t seed) {
  if (kind.empty()) return {};
  const auto found = scenario::find_kind(kind);
  const auto* read = std::get_if<scenario::NodeKind>(&found);
  if (read == nullptr) return {};
  raft::Random random(seed);
  KindFeatures features{.workloads = read->server().workloads,
                        .data_files = read->server().data_files,
                        .tolerated_clocks = read->server().tolerated_clocks,
                        .tolerated_network = read->server().tolerated_network,
                        .needs_accurate_clock = scenario::is_scheduled(*read) &&
                                                read->server().tolerated_clocks.empty(),
                        .needs_fault_free_start = !checks::can_rely_on(
                            checks::on::kSurvivingPowerLoss | checks::on::kSurvivingFailover,
                            {read->server().promises}),
                        .changes_members = has(*read, scenario::can::kMembers),
                        .has_learners = has(*read, scenario::can::kLearners),
                        .survives_posix = read->server().survives_posix,
                        .source = kind,
                        .takes_requests = read->takes_requests()};
  features.is_broker = features.takes_requests && !has(*read, scenario::can::kRead);
  features.can_be_steered =
      features.takes_requests && read->has_wire() && scenario::has_steerable_timers(*read);
  const bool needs_version = std::ranges::any_of(read->server().thresholds, [](const auto& one) {
    return !one.second.since.empty() || !one.second.before.empty();
  });
  const std::string version = needs_version ? engine::version_of_kind(*read) : "";
  for (const std::string& word : scenario::draw_thresholds(*read, random, version))
    features.source = scenario::source_with(features.source, word);
  for (const auto& [name, use] : read->server().actions)
    features.actions.insert(features.actions.end(), use.weight, name);
  if (read->server().spec.processes.size() < 2) return features;
  for (const node::ServerProcess& process : read->server().spec.processes)
    features.processes.push_back(process.name);
  return features;
}

std::string older_source(const std::string& kind, const std::string& binary) {
  const auto found = scenario::find_kind(kind.empty() ? "squall-node" : kind);
  const auto* read = std::get_if<scenario::NodeKind>(&found);
  if (read == nullptr) return kind;  // the scenario's reader reports that
  if (!read->can_be_varied()) {
    throw GrammarError(
        {}, fmt::format("--upgrade-from needs the --kind of a server, and {} is none", read->name));
  }
  return scenario::source_with_binary(*read, binary);
}

std::string choose_workload(const Grammar& grammar, const Tree& settings, const KindFeatures& kind,
                            const std::vector<std::string>& wanted, std::uint64_t turn) {
  const Tree* workload = settings.find("workload");
  const std::string stated = workload != nullptr ? text_at(*workload, "type") : "";
  const bool is_beyond_registers = std::ranges::contains(workloads::names_with_registers(), stated);
  std::vector<std::string> possible{is_beyond_registers ? stated
                                                        : std::string(workloads::kRegisters)};
  if (workload != nullptr && stated.empty()) {
    for (const Tree& other : grammar.workloads.children) {
      if (std::ranges::contains(kind.workloads, other.key)) possible.push_back(other.key);
    }
  }
  if (kind.is_broker && possible.size() > 1) std::erase(possible, workloads::kRegisters);
  std::vector<std::string> left = possible;
  std::erase_if(left, [&](const std::string& one) {
    return !wanted.empty() && !std::ranges::contains(wanted, one);
  });
  if (left.empty()) {
    throw GrammarError({}, fmt::format("with this kind, the grammar has no workload but {}",
                                       fmt::join(possible, ", ")));
  }
  return left[turn % left.size()];
}

void change_workload(Tree& workload, const std::string& type, const Tree& changes) {
  for (const char* of_registers : {"mix", "value_size", "private_keys"})
    drop(workload, of_registers);
  put(workload, "type", scalar(type));
  for (const Tree& change : changes.children)
    entry(workload, change.key) = change;
}

bool applies(const Motif& motif, const std::string& workload, const KindFeatures& kind,
             const std::vector<std::string>& wanted) {
  if (motif.only_for == "clerks")  // they use registers, beside any workload
    return kind.takes_requests &&
           (wanted.empty() || std::ranges::contains(wanted, workloads::kRegisters));
  if (motif.only_for == "data_files") return !kind.data_files.empty();
  if (motif.only_for == "members") return kind.changes_members;
  if (motif.only_for == "learners") return kind.changes_members && kind.has_learners;
  if (motif.only_for == "actions") return !kind.actions.empty();
  if (motif.only_for == "through_proxy") return kind.has_remote_clients;
  if (motif.only_for == "processes") return !kind.processes.empty();
  if (std::ranges::contains(kind.tolerated_network, motif.only_for)) return true;
  for (const std::string& clock : kind.tolerated_clocks) {
    if (motif.only_for == "clock_" + clock) return true;
  }
  return motif.only_for.empty() || motif.only_for == workload;
}

}  // namespace search
