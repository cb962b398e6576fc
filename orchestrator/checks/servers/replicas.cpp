// SPDX-License-Identifier: Apache-2.0
// State Machine Safety, by the drivers' samples: replicas at the same position have the same
// digest.
//
//   position   n1   n2   n3
//   10         a    a         agree
//   12              b         not compared
//   15         c         d    replicas_differ; the next majority shows that n3 is the odd one
//   20         e    e    f    the same violation, until n3 agrees again
//
// Without a difference, a pass still needs each running member in a comparison after the last
// fault. Otherwise the verdict is unknown.
#include "orchestrator/checks/servers/replicas.h"

#include <algorithm>
#include <set>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/checks/servers/from_servers.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/policy/causes.h"
#include "raft/assert.h"

namespace checks::from_servers {
namespace {

const Rule kReplicasDiffer{"state_machine_safety.replicas_differ", Rule::safety, "Figure 3",
                           "replicas at the same position have the same content.", by::kLossOnNode};

using Sample = ReplicaRecord::Sample;
using workloads::Severity;
using NodeSet = std::set<raft::NodeId>;

constexpr Metric kEqualContent{&kReplicasDiffer, {}, "replica comparisons differ"};

// The samples at one position: the first one of each node with each content, in the order of time.
struct Level {
  std::vector<const Sample*> samples;

  NodeSet nodes_with(const std::string& content) const {
    NodeSet nodes;
    for (const Sample* sample : samples)
      if (sample->content == content) nodes.insert(sample->node);
    return nodes;
  }
  bool agrees() const { return nodes_with(samples.front()->content).size() == samples.size(); }
  // The first sample with the content that most nodes have; null if there is a tie.
  const Sample* majority() const {
    const auto support = [this](const Sample* one) { return nodes_with(one->content).size(); };
    const Sample* best = *std::ranges::max_element(samples, {}, support);
    const bool is_tied = std::ranges::any_of(samples, [&](const Sample* one) {
      return one->content != best->content && support(one) == support(best);
    });
    return is_tied ? nullptr : best;
  }
  NodeSet nodes_without(const std::string& content) const {
    NodeSet nodes;
    for (const Sample* sample : samples)
      if (sample->content != content) nodes.insert(sample->node);
    return nodes;
  }
};

// Judges one history, from its lowest position to its highest.
class HistoryComparison {
 public:
  HistoryComparison(std::vector<Level> levels, raft::Time began, const replay::Incidents& incidents,
                    workloads::Analysis& analysis)
      : levels_(std::move(levels)), began_(began), incidents_(incidents), analysis_(analysis) {}

  // Returns the number of comparisons.
  std::uint64_t judge() {
    std::uint64_t comparisons = 0;
    for (std::size_t place = 0; place < levels_.size(); ++place) {
      const Level& level = levels_[place];
      RAFT_ASSERT(!level.samples.empty());
      comparisons += level.samples.size() - 1;
      if (level.samples.size() == 1) {
        draw(*level.samples.front(), Severity::plain);
      } else {
        judge_level(level, level.agrees() ? level.samples.front() : reference_at(place));
      }
    }
    return comparisons;
  }

  // A permitted loss explains only a difference that heals.
  void demand_agreement(const NodeSet& sampled_at_end) {
    for (const auto& [node, place] : diverged_) {
      if (!sampled_at_end.contains(node)) continue;
      Violation& violation = analysis_.findings.violations.at(place);
      if (violation.missing) violation.account += " The replicas still differed at the end.";
      violation.missing.reset();
    }
  }

 private:
  // Null if nothing shows which side is odd. If only two sides were seen, the next majority tells.
  const Sample* reference_at(std::size_t place) const {
    const Level& level = levels_[place];
    if (const Sample* own = level.majority()) return own;
    NodeSet odd;
    for (const auto& [node, violation] : diverged_)
      if (is_named_.contains(violation)) odd.insert(node);
    for (std::size_t later = place + 1; odd.empty() && later < levels_.size(); ++later) {
      const Sample* majority = levels_[later].majority();
      if (majority == nullptr) continue;
      odd = levels_[later].nodes_without(majority->content);
      if (odd.empty() && levels_[later].samples.size() > 2) break;  // it has healed
    }
    const auto sound = std::ranges::find_if(level.samples, [&](const Sample* one) {
      return std::ranges::includes(odd, level.nodes_without(one->content));
    });
    return sound == level.samples.end() ? nullptr : *sound;
  }

  void judge_level(const Level& level, const Sample* reference) {
    std::vector<const Sample*> odd;
    for (const Sample* sample : level.samples) {
      if (reference == nullptr || sample->content != reference->content) odd.push_back(sample);
    }
    const auto is_known = [this](const Sample* one) { return diverged_.contains(one->node); };
    const bool is_new = reference != nullptr ? !std::ranges::all_of(odd, is_known)
                                             : std::ranges::none_of(odd, is_known);
    if (is_new) report(level, reference, odd);
    for (const Sample* sample : level.samples) {
      const bool is_odd = std::ranges::contains(odd, sample);
      auto& shape = draw(*sample, Severity::good);
      if (is_odd && is_known(sample)) shape.violations = {diverged_.at(sample->node)};
      if (is_odd && !is_known(sample)) shape.severity = Severity::open;
      // A node that has both contents stays diverged.
      if (is_odd || std::ranges::contains(odd, sample->node, &Sample::node)) continue;
      if (level.nodes_with(sample->content).size() < 2) continue;
      agreed_[sample->node] = sample;
      diverged_.erase(sample->node);
    }
  }

  void report(const Level& level, const Sample* reference, std::vector<const Sample*> odd) {
    if (reference != nullptr)
      std::erase_if(odd, [this](const Sample* one) { return diverged_.contains(one->node); });
    RAFT_ASSERT(!odd.empty() && !level.agrees());
    const Sample& first = *odd.front();
    const Sample& other = **std::ranges::find_if(level.samples, [&](const Sample* one) {
      return reference != nullptr ? one == reference : one->content != first.content;
    });
    const auto agreed = agreed_.find(first.node);
    const Sample* before = agreed == agreed_.end() ? nullptr : agreed->second;
    const raft::Time since = before != nullptr ? std::min(before->at, first.at) : began_;
    Violation violation{
        .broken = {*kEqualContent.rule},
        .account = describe(level, first, other, reference != nullptr, before),
        .lines = {first.where, other.where},
        .seen = std::max(first.at, other.at),
        .nodes = {{first.node, first.at}},
        .counted = kEqualContent.counted,
        .subject_at = since,
        // After a permitted loss, the position may have had its other content long before.
        .missing = Write{std::min(since, other.at), first.node}};
    violation.is_of_local_copy = reference != nullptr;
    if (before != nullptr) violation.lines.push_back(before->where);
    violation.account += text_of_faults("Faults in between", violation, incidents_);
    analysis_.findings.violations.push_back(std::move(violation));
    for (const Sample* sample : odd)
      diverged_[sample->node] = analysis_.latest();
    if (reference != nullptr) is_named_.insert(analysis_.latest());
  }

  std::string describe(const Level& level, const Sample& odd, const Sample& other, bool is_named,
                       const Sample* before) const {
    const auto names = [&level](const Sample& one) {
      const NodeSet nodes = level.nodes_with(one.content);
      return evidence::names_of_nodes({nodes.begin(), nodes.end()});
    };
    const std::string name = node::node_name(odd.node);
    return fmt::format(
        "State Machine Safety (Figure 3): replicas at the same position have the same content. {} "
        "At position {}, {} reported {} at {}, but {} reported {}. {}",
        is_named ? fmt::format("The replica of {} has diverged.", name)
                 : "No majority shows which replica has diverged.",
        odd.position, names(odd), evidence::in_quotes(odd.content), incidents_.clock(odd.at, 3),
        names(other), evidence::in_quotes(other.content),
        before == nullptr ? fmt::format("No earlier comparison included {}.", name)
                          : fmt::format("{} last agreed at position {}, at {}.", name,
                                        before->position, incidents_.clock(before->at, 3)));
  }

  workloads::Picture::Shape& draw(const Sample& sample, Severity severity) {
    return analysis_.picture.shapes.emplace_back(
        workloads::Picture::Shape{sample.node.value - 1, sample.at, sample.at, severity,
                                  sample.where.line, std::to_string(sample.position)});
  }

  const std::vector<Level> levels_;
  const raft::Time began_;
  const replay::Incidents& incidents_;
  workloads::Analysis& analysis_;
  std::map<raft::NodeId, const Sample*> agreed_;  // last
  std::map<raft::NodeId, std::size_t> diverged_;  // with their violations, until they agree again
  std::set<std::size_t> is_named_;                // the violations that name the odd replica
};

std::vector<Level> levels_of(std::vector<const Sample*> samples) {
  std::ranges::sort(samples, {}, [](const Sample* one) {
    return std::tuple(one->position, one->at, one->node, one->where.line);
  });
  std::vector<Level> levels;
  for (const Sample* sample : samples) {
    if (levels.empty() || levels.back().samples.front()->position != sample->position)
      levels.emplace_back();
    Level& level = levels.back();
    if (!level.nodes_with(sample->content).contains(sample->node)) level.samples.push_back(sample);
  }
  return levels;
}

// It never stops a run, since later samples tell which replica is the odd one.
class ReplicasAgree final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override { record_.on_node(event); }
  void on_fault(const evidence::FaultEvent& event) override { record_.on_fault(event); }

 private:
  Conclusion conclude(const Ending& /*ending*/) override {
    Findings findings = record_.compare(run().incidents()).findings;
    if (!findings.saw.empty()) {
      const std::vector<raft::NodeId> silent = record_.silent_servers(run().incidents());
      if (!silent.empty()) {
        findings.unknown = fmt::format("{} never answered `replica`, so not all were compared",
                                       evidence::names_of_nodes(silent));
      }
      if (findings.unknown.empty())
        findings.unknown = record_.gap_in_comparisons(run().incidents());
      const raft::Time moved_at = record_.last_advance();
      if (run().service().last_success(replay::kWrites) > moved_at + run().incidents().grace())
        suspend(kReplicasDiffer, moved_at, "writes succeeded, but no replica's position advanced");
      return findings;
    }
    if (!record_.has_converged() || run().incidents().nodes() == 1 || record_.has_one_member())
      return {.applies = false};
    return cannot_tell(record_.has_samples()
                           ? "no two replicas reported the same position, so none were compared"
                           : "no driver answered `replica`, so no replicas were compared");
  }

  ReplicaRecord record_;
};

}  // namespace

void ReplicaRecord::on_node(const evidence::NodeEvent& event) {
  if (const auto* sample = std::get_if<evidence::ReplicaSample>(&event.detail))
    samples_.push_back({*sample, event.node, event.at, event.where});
  if (std::holds_alternative<evidence::ReplicaSample>(event.detail) ||
      std::holds_alternative<evidence::RoleChanged>(event.detail) ||
      std::holds_alternative<evidence::Printed>(event.detail))
    servers_.insert(event.node);
}

void ReplicaRecord::on_fault(const evidence::FaultEvent& event) {
  if (std::holds_alternative<evidence::Converged>(event.detail)) converged_at_ = event.at;
  const auto* disk = std::get_if<evidence::DiskEvent>(&event.detail);
  if (disk == nullptr) return;
  const node::DiskEffect effect = disk->report.effect;
  if (effect == node::DiskEffect::damaged || effect == node::DiskEffect::torn)
    damaged_at_.try_emplace(disk->node, event.at);
}

raft::Time ReplicaRecord::last_advance() const {
  std::map<std::uint64_t, raft::Time> first_seen;  // by position
  for (const Sample& sample : samples_) {
    raft::Time& first = first_seen.try_emplace(sample.position, sample.at).first->second;
    first = std::min(first, sample.at);
  }
  raft::Time last{};
  for (const auto& [position, at] : first_seen)
    last = std::max(last, at);
  return last;
}

bool ReplicaRecord::is_of_damaged_files(const Sample& sample) const {
  const auto damage = damaged_at_.find(sample.node);
  return sample.is_of_files && damage != damaged_at_.end() && damage->second <= sample.at;
}

std::vector<raft::NodeId> ReplicaRecord::servers_without_samples() const {
  NodeSet silent = servers_;
  for (const Sample& sample : samples_)
    if (!is_of_damaged_files(sample)) silent.erase(sample.node);
  return {silent.begin(), silent.end()};
}

std::string ReplicaRecord::describe_final_lag() const {
  struct Reached {
    std::uint64_t position = 0;  // the highest, since a sample may be of an old version
    raft::Time last_at{};
  };
  const auto is_final = [this](const Sample& sample) {
    return converged_at_ && sample.at >= *converged_at_ && !is_of_damaged_files(sample);
  };
  std::map<raft::NodeId, Reached> reached;
  NodeSet with_data;  // the others may be arbiters
  for (const Sample& sample : samples_) {
    if (sample.position > 0) with_data.insert(sample.node);
    if (!is_final(sample)) continue;
    Reached& own = reached[sample.node];
    own = {std::max(own.position, sample.position), std::max(own.last_at, sample.at)};
  }
  std::string text;
  for (const auto& [node, own] : reached) {
    std::uint64_t ahead = 0;
    for (const Sample& sample : samples_)
      if (is_final(sample) && sample.at < own.last_at) ahead = std::max(ahead, sample.position);
    if (own.position < ahead && with_data.contains(node)) {
      text += fmt::format("; {} last reported position {} of {}", node::node_name(node),
                          own.position, ahead);
    }
  }
  return text;
}

std::vector<raft::NodeId> ReplicaRecord::silent_servers(const replay::Incidents& incidents) const {
  if (!converged_at_) return {};
  NodeSet silent = servers_;
  for (const Sample& sample : samples_)
    silent.erase(sample.node);
  for (const replay::Incidents::Outage& outage : incidents.outages())
    if (outage.from <= *converged_at_ && *converged_at_ < outage.to) silent.erase(outage.node);
  // A removed server may keep running, since it need not learn of its removal.
  std::map<raft::NodeId, const evidence::NamedMembers*> last_lists;
  for (const auto& list : incidents.member_lists())
    if (!silent.contains(list.node)) last_lists[list.node] = &list.detail;
  NodeSet members;
  for (const auto& [node, list] : last_lists) {
    members.insert(list->voters.begin(), list->voters.end());
    members.insert(list->learners.begin(), list->learners.end());
  }
  if (!members.empty())
    std::erase_if(silent, [&](raft::NodeId node) { return !members.contains(node); });
  return {silent.begin(), silent.end()};
}

NodeSet ReplicaRecord::compared_after_faults(const replay::Incidents& incidents) const {
  if (!converged_at_) return {};
  raft::Time calm{};
  const auto consider = [&](const replay::Interval& time) {
    if (time.to <= *converged_at_) calm = std::max(calm, time.to);
  };
  std::ranges::for_each(incidents.faults(), consider);
  std::ranges::for_each(incidents.outages(), consider);
  std::map<std::uint64_t, NodeSet> reporters;  // by position
  for (const Sample& sample : samples_)
    reporters[sample.position].insert(sample.node);
  NodeSet compared;
  for (const Sample& sample : samples_) {
    if (sample.at >= calm && sample.position > 0 && reporters[sample.position].size() > 1)
      compared.insert(sample.node);
  }
  return compared;
}

std::string ReplicaRecord::gap_in_comparisons(const replay::Incidents& incidents) const {
  constexpr std::size_t kEnoughPositions = 4;
  if (!converged_at_) return {};
  NodeSet due;  // an arbiter has no data
  std::set<std::uint64_t> positions;
  bool has_one_digest = true;
  for (const Sample& sample : samples_) {
    if (sample.position > 0 && !damaged_at_.contains(sample.node)) due.insert(sample.node);
    positions.insert(sample.position);
    has_one_digest = has_one_digest && sample.content == samples_.front().content;
  }
  if (positions == std::set<std::uint64_t>{0})
    return "no replica ever left position 0, so nothing was compared";
  if (has_one_digest && positions.size() >= kEnoughPositions)
    return fmt::format("the drivers reported one digest for {} positions, which compares nothing",
                       positions.size());
  for (const replay::Incidents::Outage& outage : incidents.outages())
    if (outage.from <= *converged_at_ && *converged_at_ < outage.to) due.erase(outage.node);
  if (incidents.circumstances().members_may_change) {
    // A node that any server no longer names has left.
    std::map<raft::NodeId, std::vector<raft::NodeId>> named;
    for (const auto& list : incidents.member_lists())
      named[list.node] = list.detail.voters;
    std::erase_if(due, [&named](raft::NodeId node) {
      return named.empty() || std::ranges::any_of(named, [node](const auto& one) {
               return !one.second.empty() && !std::ranges::contains(one.second, node);
             });
    });
  }
  std::vector<raft::NodeId> missing;
  std::ranges::set_difference(due, compared_after_faults(incidents), std::back_inserter(missing));
  if (missing.empty() || due.size() < 2) return {};
  return fmt::format("after the last fault, no comparison included {}",
                     evidence::names_of_nodes(missing));
}

workloads::Analysis ReplicaRecord::compare(const replay::Incidents& incidents) const {
  workloads::Analysis analysis;
  analysis.picture.title = "Samples of each replica, with their positions";
  analysis.picture.legend = {{Severity::good, "agrees"},
                             {Severity::plain, "not compared"},
                             {Severity::open, "differs from a diverged replica"},
                             {Severity::documented, "diverged, as documented"},
                             {Severity::wrong, "diverged"}};
  for (raft::NodeId node{1}; node.value <= incidents.nodes(); ++node)
    analysis.picture.add_lane(node::node_name(node));
  std::map<raft::Time, std::vector<const Sample*>> histories;  // by their beginnings
  for (const Sample& sample : samples_) {
    const replay::Incidents::Fault* recovery = incidents.recovery_before(sample.at);
    // During a recovery, a sample may be of either cluster.
    if (is_of_damaged_files(sample) || (recovery != nullptr && sample.at < recovery->to)) continue;
    if (sample.node.value > incidents.nodes()) continue;
    histories[recovery != nullptr ? recovery->from : incidents.start()].push_back(&sample);
  }
  std::uint64_t comparisons = 0;
  for (auto& [began, samples] : histories) {
    HistoryComparison history(levels_of(std::move(samples)), began, incidents, analysis);
    comparisons += history.judge();
    if (began == histories.rbegin()->first)
      history.demand_agreement(compared_after_faults(incidents));
  }
  analysis.findings.tallies = {{kEqualContent, comparisons}};
  if (comparisons > 0) {
    analysis.findings.saw = fmt::format("{} among {}", evidence::count(comparisons, "comparison"),
                                        evidence::count(samples_.size(), "replica sample"));
    const std::vector<raft::NodeId> silent = servers_without_samples();
    if (!silent.empty()) analysis.findings.saw += ", none of " + evidence::names_of_nodes(silent);
    analysis.findings.saw += describe_final_lag();
  }
  return analysis;
}

std::unique_ptr<Check> state_machine_safety() {
  return std::make_unique<ReplicasAgree>();
}

}  // namespace checks::from_servers
