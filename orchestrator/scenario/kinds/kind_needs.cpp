// SPDX-License-Identifier: Apache-2.0
// Holds what a scenario needs against what its kinds have.
#include <algorithm>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/unpromised.h"
#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/language.h"
#include "proxy/wire/numbers.h"

namespace scenario {
namespace {

using can::lists;

// A scenario with points is about Raft, and any write will do.
bool is_about_raft(const Scenario& scenario, const NodeKind& kind) {
  return !scenario.points.empty() && kind.has_wire();
}

bool may_swap_for_points(const Scenario& scenario, const NodeKind& kind) {
  return is_about_raft(scenario, kind) && !has(kind, can::kAppend) && has(kind, can::kCas);
}

void replace_appends_by_swaps(WorkloadSpec& workload) {
  using Type = WorkloadSpec::Type;
  workload.mix.cas += std::exchange(workload.mix.append, 0);
  if (workload.type != Type::append && workload.type != Type::list_append) return;
  workload.type = Type::mixed;
  // Only clients that share a key can make each other's swaps fail.
  if (std::exchange(workload.private_keys, false)) workload.keys = 1;
}

// Whether a step or a threshold can fail the run. It might do so because of a wrong guess.
bool expects_something(const Scenario& scenario) {
  const auto expects = [](const Step* step) {
    const auto* wait = std::get_if<WaitForStep>(&step->action);
    const auto* operation = std::get_if<OperationStep>(&step->action);
    return std::holds_alternative<ExpectStep>(step->action) ||
           (wait != nullptr && !wait->may_fail) || (step->when && !step->when->may_fail) ||
           (operation != nullptr && operation->kind == node::OpKind::get && !operation->may_fail);
  };
  return scenario.thresholds != Thresholds{} ||
         std::ranges::any_of(all_steps(scenario.steps), expects);
}

// The first of each word that the kind lacks, and that the scenario cannot do without.
std::vector<Need> unmet_needs(std::vector<Need> needs, const Scenario& scenario,
                              const NodeKind& kind) {
  const bool may_guess = !expects_something(scenario);
  const bool has_proxied_clients = scenario.workload && scenario.workload->through_proxy;
  std::set<std::pair<Position, std::string>> refused;
  std::erase_if(needs, [&](const Need& need) {
    const bool is_waived =
        (need.capability == &can::kNamesByRole && need.aims_fault && may_guess) ||
        (need.capability == &can::kAppendWorkload && may_swap_for_points(scenario, kind)) ||
        (need.capability == &can::kCopiedRequests && !has_proxied_clients);
    return is_waived || has(kind, *need.capability) || !refused.emplace(need.at, need.what).second;
  });
  return needs;
}

void refuse_need(const Need& need, const Scenario& scenario, const NodeKind& kind,
                 Reading& reading) {
  const bool would_swap = need.capability == &can::kAppendWorkload && is_about_raft(scenario, kind);
  if (!would_swap) return reading.fail_for_kind(need.at, need.what, kind, *need.capability);
  reading.fail_for_kind(need.at, need.what, kind, "has neither append nor cas", advice::cas(kind));
}

// The C header has no such call for a kind that answers clients itself.
bool reports_acceptance(const NodeKind& kind) {
  return kind.has_store() || kind.has_wire() ||
         (!kind.speaks.is_library() && has(kind, can::kApplied));
}

bool is_no_server(const NodeKind& kind) {
  return !kind.speaks.is_binary();
}

// The words of `needs`. Any other one is a setting that the kind must list.
constexpr std::pair<std::string_view, Capability> kStatedNeeds[] = {
    {"accepted", {reports_acceptance, "does not say when it accepts a command", advice::wire}},
    {"speed",
     {[](can::Kind k) { return !lists(k.serves, "slowly"); },
      "may hold entries until its next heartbeat"}},
    {"many_voters",
     {[](can::Kind k) { return !lists(k.serves, "few_voters"); }, "has at most five voters"}},
    {"time_scale", {[](can::Kind) { return true; }}},  // squall measures it
    {"first_election", {is_no_server, "has elected a leader before the first step"}},
    {"reordering", {is_no_server, "uses TCP, which keeps its messages in order"}},
    {"figure2",
     {is_no_server, "may have extensions, such as CheckQuorum, that squall cannot turn off"}},
    {"squall_files", {is_no_server, "has its own files and its own way to recover them"}},
    {"beyond_raft", {is_no_server, "is held only to what Raft demands"}},
    {"retries", {is_no_server, "gets no request twice from squall's clients"}},
    {"applied", can::kApplied},
    {"removed_nodes_run",
     {[](can::Kind k) { return !k.server().stops_removed; }, "has a removed node stopped at once"}},
    {"frequent_snapshots",
     {can::kSnapshotThreshold.is_met, "cannot lower its snapshot threshold",
      advice::threshold_setting}},
    {"no_pre_vote", can::kNoPreVote},
    {"no_check_quorum", can::kNoCheckQuorum},
    {"pre_vote", can::kPreVote},
    {"check_quorum", can::kCheckQuorum},
    {"snapshot_threshold", can::kSnapshots},
    {"noop_on_election",
     {[](can::Kind k) { return k.has_wire() || lists(k.settings, "noop_on_election"); },
      "does not list it in its settings", advice::wire}}};

void refuse_stated_needs(const YamlNode& needs, const NodeKind& kind, bool needs_wire,
                         Reading& reading) {
  for (const YamlNode& need : needs.children) {
    const std::string what = fmt::format("'needs: {}'", need.text);
    const auto* known =
        std::ranges::find(kStatedNeeds, need.text, [](const auto& one) { return one.first; });
    if (known == std::end(kStatedNeeds)) {
      if (!lists(kind.settings, need.text))
        reading.fail_for_kind(need.at, what, kind, "does not list it in its settings");
    } else if (need.text == "check_quorum" && needs_wire) {
      reading.fail_for_kind(need.at, what, kind,
                            "does not report its leader, and a leader resigns without a message",
                            advice::leader(kind));
    } else if (!has(kind, known->second)) {
      reading.fail_for_kind(need.at, what, kind, known->second);
    }
  }
}

void refuse_workload(const YamlNode& file, const Scenario& scenario, const NodeKind& kind,
                     Reading& reading) {
  const YamlNode* workload = file.find("workload");
  if (workload == nullptr || !scenario.workload) return;
  if (!kind.takes_requests())
    return reading.fail_for_kind(workload->key_at, "'workload'", kind, can::kRequests);
  for (const char* key : {"at", "abandon", "remote_drivers"}) {
    const YamlNode* given = workload->find(key);
    if (given != nullptr && given->text != "false" && !kind.speaks.has_driver)
      reading.fail_for_kind(given->key_at, fmt::format("'{}'", key), kind,
                            "is no server with a driver");
  }
  if (scenario.workload->is_of_registers() && has(kind, can::kRead)) return;
  const std::string_view type = name_of(scenario.workload->type);
  if (lists(kind.server().workloads, type)) return;
  const YamlNode* given = workload->find("type");
  reading.fail_for_kind(
      given != nullptr ? given->key_at : workload->key_at, fmt::format("'type: {}'", type), kind,
      kind.speaks.has_driver ? "does not list it in its workloads" : "is no server with a driver",
      scenario.workload->is_of_registers() ? Advice{} : advice::workload(kind, type));
}

// A scenario that can do without the wire still runs if that cannot be decoded.
void note_need_of_wire(const YamlNode& file, NodeKind kind, Scenario& scenario, Reading& reading) {
  kind.as_server().spec.wire = {};
  std::vector<Need> unmet = unmet_needs(reading.needs, scenario, kind);
  // Swaps have taken the place of its appends.
  std::erase_if(unmet, [](const Need& need) { return need.capability == &can::kAppendWorkload; });
  scenario.needs_wire = !unmet.empty();
  if (scenario.needs_wire && first_configuration(scenario.cluster).voters.size() == 1)
    reading.fail_for_kind(file.at, "a single voter", kind,
                          "does not report its leader, and a single voter sends no message");
}

void refuse_size(const YamlNode& file, const Scenario& scenario, const NodeKind& kind,
                 Reading& reading) {
  const unsigned nodes = scenario.cluster.nodes;
  const unsigned size = size_for(kind, nodes);
  if (size == nodes) return;
  const YamlNode* cluster = file.find("cluster");
  const bool is_fixed = kind.server().fixed.nodes > 0;
  reading.fail_for_kind(
      cluster != nullptr ? cluster->key_at : file.at, fmt::format("'nodes: {}'", nodes), kind,
      fmt::format("has {} {} nodes", is_fixed ? "exactly" : "ports for only", size),
      advice::any_size(kind));
}

void refuse_large_values(const YamlNode& node, const NodeKind& kind, Reading& reading) {
  const unsigned most = kind.server().fixed.max_value_size;
  if (most == 0) return;
  if (node.key == "value_size" && squall::parse_number<std::uint64_t>(node.text) > most)
    reading.fail_for_kind(node.at, fmt::format("'value_size: {}'", node.text), kind,
                          fmt::format("takes values of at most {} bytes", most));
  for (const YamlNode& child : node.children)
    refuse_large_values(child, kind, reading);
}

void fit_workload(Scenario& scenario, const NodeKind& kind) {
  if (!scenario.workload) return;
  if (can::swaps_for_appends(kind) || may_swap_for_points(scenario, kind))
    replace_appends_by_swaps(*scenario.workload);
  Mix& mix = scenario.workload->mix;
  if (!has(kind, can::kAppend)) mix.put += std::exchange(mix.append, 0);
  if (!has(kind, can::kCas)) mix.put += std::exchange(mix.cas, 0);
}

}  // namespace

bool supports(const Scenario& scenario, const Step& step) {
  // A scenario may ask any server for more than it promises, but this step does not.
  const auto* kill = fault_in<KillFault>(step);
  if (kill != nullptr && kill->power.model == node::FileSystem::posix &&
      !offers(scenario, {[](can::Kind k) { return is_no_server(k) || k.server().survives_posix; }}))
    return false;
  std::vector<Step> steps{step};
  steps.front().if_supported = false;
  const YamlNode written = *steps_value(steps).write();
  // Out of its place, the step may have errors that are not about the kind.
  Reading reading;
  reading.nodes = scenario.cluster.nodes;
  reading.cluster = scenario.cluster;
  std::vector<Step> read_again;
  steps_value(read_again).read(written, reading);
  const auto is_offered = [&](const Need& need) { return offers(scenario, *need.capability); };
  return std::ranges::all_of(reading.needs, is_offered) &&
         std::ranges::none_of(reading.errors, &Error::is_about_kind);
}

void fit_to_kinds(const YamlNode& file, Scenario& scenario, Reading& reading) {
  std::vector<const NodeKind*> kinds = kinds_of(scenario);
  std::optional<NodeKind> with_standby;
  if (stands_by_for_kills(scenario)) {
    with_standby = *kinds.front();
    with_standby->persists = true;
    kinds.front() = &*with_standby;
  }
  for (const NodeKind* kind : kinds) {
    refuse_size(file, scenario, *kind, reading);
    refuse_workload(file, scenario, *kind, reading);
    refuse_large_values(file, *kind, reading);
    for (const Need& need : unmet_needs(reading.needs, scenario, *kind))
      refuse_need(need, scenario, *kind, reading);
  }
  if (kinds == std::vector{&default_kind()}) return;
  refuse_unpromised(file, scenario, reading);
  refuse_settings(file, scenario, reading);
  for (const NodeKind* kind : kinds) {
    if (kind->messages != kinds[0]->messages) {
      const YamlNode* cluster = file.find("cluster");
      reading.fail(cluster ? cluster->key_at : file.at,
                   fmt::format("the kinds {} and {} cannot talk to each other: their files name "
                               "different 'messages'",
                               kinds[0]->name, kind->name));
    }
    if (kind->has_wire() && !has(*kind, can::kLeader))
      note_need_of_wire(file, *kind, scenario, reading);
    if (const YamlNode* needs = file.find("needs"))
      refuse_stated_needs(*needs, *kind, scenario.needs_wire, reading);
    fit_workload(scenario, *kind);
  }
}

std::vector<std::string_view> needs_beyond_settings() {
  const std::vector<std::string> settings = kind_settings();
  std::vector<std::string_view> words;
  for (const auto& [word, capability] : kStatedNeeds)
    if (std::ranges::count(settings, word) == 0) words.push_back(word);
  return words;
}

bool is_about_kinds(const Errors& errors) {
  return std::ranges::all_of(errors, &Error::is_about_kind);
}

}  // namespace scenario
