// SPDX-License-Identifier: Apache-2.0
// Every fault of the network met at least one message. A fault that met none tested nothing, so the
// verdict of the run is unknown, unless the scenario allows it by `may_not_match`. A rule of the
// proxy has the id of its fault.
//
// The same holds for a fault that let all its messages pass, such as a limit that was never
// reached. But if two faults drop a message, only the first one counts it; the second is then
// excused.
//
// A `reset` must have met an open connection.
#include <iterator>
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

// Pairs the faults `reset` with the reports of their targets.
class Resets {
 public:
  void on_started(const evidence::FaultStarted& fault, raft::Time at) {
    for (const raft::NodeId node : fault.targets)
      orders_[node].emplace(at, fault.id);
  }

  void on_printed(const evidence::NodeEvent& event, const node::LineFacts& facts) {
    if (facts.type != node::LineType::connections_reset) return;
    reports_.push_back({event.node, event.at, facts.number > 0});
  }

  // By the id of each fault that has a report. A report is about the latest orders to its node.
  std::map<std::string, bool> met_connections() {
    std::map<std::string, bool> met;
    for (const Report& report : reports_) {
      const auto& orders = orders_[report.node];
      const auto end = orders.upper_bound(report.at);
      if (end == orders.begin()) continue;
      for (auto order = orders.lower_bound(std::prev(end)->first); order != end; ++order)
        met[order->second] |= report.met_any;
    }
    return met;
  }

 private:
  struct Report {
    raft::NodeId node;
    raft::Time at;
    bool met_any = false;
  };

  std::map<raft::NodeId, std::multimap<raft::Time, std::string>> orders_;
  std::vector<Report> reports_;
};

class FaultsTookEffect final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* started = std::get_if<evidence::FaultStarted>(&event.detail);
    if (started) note_start(*started);
    if (started && started->may_not_match) may_not_match_.insert(started->id);
    if (started && started->traits().acts_on == squall::ActsOn::connections)
      resets_.on_started(*started, event.at);
    if (started && started->traits().acts_on == squall::ActsOn::names)
      of_names_.push_back({*started, event.at});
    if (const auto* node = std::get_if<evidence::NodeStarted>(&event.detail);
        node && !node->address.empty()) {
      for (NameFault& one : of_names_)
        if (event.at <= one.to && std::ranges::count(one.fault.targets, node->node) > 0)
          one.has_moved = true;
    }
    if (const auto* ended = std::get_if<evidence::FaultEnded>(&event.detail)) {
      for (NameFault& one : of_names_)
        if (one.fault.id == ended->id) one.to = std::min(one.to, event.at);
    }
  }

  void on_node(const evidence::NodeEvent& event) override {
    if (const auto* printed = std::get_if<evidence::Printed>(&event.detail))
      resets_.on_printed(event, printed->facts);
  }

  void on_network(const evidence::NetworkEvent& event) override {
    if (const auto* added = std::get_if<evidence::RuleAdded>(&event.detail)) {
      matched_.try_emplace(added->rule);
      alone_.insert(added->rule);
    } else if (const auto* message = std::get_if<evidence::MessageEvent>(&event.detail)) {
      using Fate = evidence::MessageEvent::Fate;
      const bool adds_up = message->fate == Fate::delayed || message->fate == Fate::duplicated;
      if (!message->rule.empty() && !adds_up) alone_.clear();
    } else if (const auto* total = std::get_if<evidence::RuleTotal>(&event.detail)) {
      matched_[total->rule] = total->matched;
      if (total->affected > 0) affecting_.insert(total->rule);
      if (total->affected == 0 && alone_.contains(total->rule)) idle_.insert(total->rule);
    }
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion;
    const std::map<std::string, bool> resets = resets_.met_connections();
    conclusion.applies = !matched_.empty() || !resets.empty() || !of_names_.empty();
    for (const std::string& rule : affecting_)
      count_effects_of(rule);
    std::uint64_t effective = 0;
    for (const auto& [rule, matched] : matched_) {
      if (matched.value_or(0) > 0 && !idle_.contains(rule)) {
        ++effective;
      } else {
        if (conclusion.unknown.empty()) conclusion.unknown = why_unknown(rule, matched);
      }
    }
    for (const auto& [id, met_any] : resets) {
      if (met_any) ++effective;
      if (met_any) count_effects_of(id);
      if (met_any || may_not_match_.contains(id) || !conclusion.unknown.empty()) continue;
      conclusion.unknown = fmt::format(
          "the fault '{}' met no open connection, so it tested nothing; `may_not_match: true` "
          "allows this",
          id);
    }
    for (const NameFault& one : of_names_) {
      const bool has_met = has_met_lookup(one);
      if (has_met) ++effective;
      if (has_met) count_effects_of(one.fault.id);
      if (has_met || one.fault.may_not_match || !conclusion.unknown.empty()) continue;
      conclusion.unknown = fmt::format(
          "the fault '{}' changed no lookup, so it tested nothing. The kind may not use {{host}}, "
          "or may cache its lookups. "
          "`may_not_match: true` allows this",
          one.fault.id);
    }
    conclusion.effects = effects_;
    conclusion.judged = matched_.size() + resets.size() + of_names_.size();
    conclusion.saw = fmt::format("{} of {} met messages", effective,
                                 evidence::count(conclusion.judged, "link fault"));
    return conclusion;
  }

 private:
  struct NameFault {
    evidence::FaultStarted fault;
    raft::Time from;
    raft::Time to = raft::Time::max();
    bool has_moved = false;  // one of its targets, in that time
  };

  // A fault of a process takes effect if it has a target. Those of disks have their own check.
  void note_start(const evidence::FaultStarted& fault) {
    const squall::FaultTraits traits = fault.traits();
    const bool needs_proof = fault.rule || traits.acts_on == squall::ActsOn::connections ||
                             traits.acts_on == squall::ActsOn::names;
    if (fault.swizzle_phase > 1) return;
    if (needs_proof) {
      ++unproven_[fault.id][fault.word()];
    } else if (!traits.touches_disk() && !fault.targets.empty()) {
      ++effects_[fault.word()];
    }
  }

  // A loop starts a fault again and again under one id, and the proof is for all of them.
  void count_effects_of(const std::string& id) {
    for (const auto& [name, count] : std::exchange(unproven_[id], {}))
      effects_[name] += count;
  }

  // A notice does not name the record, so it may be that of another fault.
  bool has_changed_record(const NameFault& one, node::RecordState state) const {
    if (state == node::RecordState::stale) return one.has_moved;
    return state == node::RecordState::missing ||
           std::ranges::any_of(run().incidents().outages(), [&one](const auto& down) {
             return down.from <= one.to && one.from <= down.to &&
                    std::ranges::count(one.fault.targets, down.node) > 0;
           });
  }

  bool has_met_lookup(const NameFault& one) const {
    const auto* wrong =
        one.fault.machine ? std::get_if<node::WrongRecord>(&*one.fault.machine) : nullptr;
    if (wrong != nullptr && !has_changed_record(one, wrong->record)) return false;
    return std::ranges::any_of(run().incidents().notices(), [&one](const auto& notice) {
      if (notice.at < one.from || notice.at > one.to) return false;
      if (one.fault.fault == node::WrongRecord::kName)
        return notice.detail == node::Notice::met_wrong_record;
      return notice.detail == node::Notice::met_broken_resolver &&
             std::ranges::count(one.fault.targets, notice.node) > 0;
    });
  }

  std::string why_unknown(const std::string& rule, std::optional<std::uint64_t> matched) const {
    if (may_not_match_.contains(rule)) return {};
    if (!matched) {
      return fmt::format("{} has no rule_total of the fault '{}': the proxy ended early",
                         evidence::file_name(evidence::Where::kNetwork), rule);
    }
    return fmt::format(
        "the fault '{}' {}, so it tested nothing; `may_not_match: true` allows this", rule,
        *matched == 0 ? "met no message"
                      : fmt::format("affected 0 of {}", evidence::count(*matched, "message")));
  }

  std::map<std::string, std::optional<std::uint64_t>> matched_;  // nullopt: no rule_total so far
  Resets resets_;
  std::map<std::string, FaultCounts> unproven_;  // by id
  FaultCounts effects_;
  std::set<std::string> affecting_;  // the rules that changed the fate of a message
  std::vector<NameFault> of_names_;
  std::set<std::string> may_not_match_;
  std::set<std::string> alone_;  // no message was dropped, held or damaged since they began
  std::set<std::string> idle_;   // alone, and without an effect
};

}  // namespace

std::unique_ptr<Check> faults_took_effect() {
  return std::make_unique<FaultsTookEffect>();
}

}  // namespace checks
