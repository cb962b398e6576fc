// SPDX-License-Identifier: Apache-2.0
// The workload `set`: counts the elements that were lost, duplicated, resurrected, missed by a
// read, or never written.
//
// Each element is added once and never removed. At the end, each node is read.
//
//   add x: ok.       no final read has x                         lost_write
//   add x: ok.       the final reads of only some nodes have x   lost_on_node
//   add x: ok.       a later read lacks x, the final ones have it   stale_read
//   add x: timeout.  no read has x                               pass
//   add x: timeout.  a read has x, no final read has it          lost_write
//   add x: refused.  a read has x                                failed_add
#include <algorithm>
#include <array>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/history/models/set_fates.h"
#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/set/picture.h"
#include "orchestrator/workloads/shipped.h"
#include "proxy/wire/seconds.h"
#include "raft/assert.h"

namespace workloads {
namespace {

const Rule kLostElement{"set.lost_write", Rule::safety, "Sets",
                        "an acknowledged write is never lost.", by::kLossEverywhere};
const Rule kElementLostOnNode{"set.lost_on_node", Rule::safety, "Sets",
                              "in the end every node has every acknowledged write.",
                              by::kLossOnNode};
const Rule kUnwrittenElement{"set.never_written", Rule::safety, "Sets",
                             "a read returns only elements that a client has added.", by::kNothing};
const Rule kDuplicatedElement{"set.duplicated", Rule::safety, "Sets",
                              "an add takes effect at most once.", by::kWipe | by::kRepeatedWrites};
const Rule kFailedAddTookEffect{"set.failed_add", Rule::safety, "Sets",
                                "an add that has failed for certain has no effect.",
                                by::kRepeatedWrites};
const Rule kResurrectedElement{"set.resurrected", Rule::safety, "Sets",
                               "an element does not leave the set and come back.", by::kAnyLoss};
const Rule kStaleSetRead{"set.stale_read", Rule::safety, "Sets",
                         "a read sees every write that was acknowledged before it.",
                         by::kAnyLoss | by::kStaleSetReads};

using linearizability::ElementFate;
using linearizability::SetOperation;

// The most severe first.
enum SetAnomaly : std::uint8_t {
  kLost,
  kLostUnacknowledged,
  kLostOnNode,
  kNeverAdded,
  kDuplicated,
  kOfFailedAdd,
  kResurrected,
  kMissingAtLast,
  kStale,
  kSetAnomalies,
};
struct SetRule {
  Metric metric;
  const char* fate = nullptr;
};
constexpr std::array<SetRule, kSetAnomalies> kSetRules = {{
    {{&kLostElement, "Lost write", "acknowledged writes lost"}, "lost"},
    {{&kLostElement, "Lost write", "unacknowledged elements read and then lost",
      "an element that a read has returned stays in the set."},
     "read, then lost"},
    {{&kElementLostOnNode, "Lost write", "elements lost on some nodes"}, "lost on some nodes"},
    {{&kUnwrittenElement, "Never written", "elements never written"}, "never written"},
    {{&kDuplicatedElement, "Duplicated element", "elements duplicated"}, "duplicated"},
    {{&kFailedAddTookEffect, "Resurrected element", "failed adds took effect"}, "failed, but read"},
    {{&kResurrectedElement, "Resurrected element", "elements resurrected"}, "resurrected"},
    {{&kStaleSetRead, "Stale read or lost write",
      "elements missing from the last reads, without a final read",
      "a read sees every acknowledged write."},
     "missing at last"},
    {{&kStaleSetRead, "Stale read", "elements missed by a stale read"}, "stale"},
}};

class SetDecision {
 public:
  SetDecision(const Record& record, const Model& model) : record_(record), model_(model) {}

  Analysis decide() {
    build_history();
    if (!findings_.unknown.empty()) return std::move(analysis_);
    fates_ = linearizability::fates_of(history_);
    for (const ElementFate& fate : fates_)
      judge(fate);
    std::ranges::stable_sort(anomalous_, {}, &SetAnomalyOf::severity);
    analysis_.picture =
        picture_of_set(record_, fates_, anomalous_,
                       [this](const SetOperation* one) { return call_of(one).ended; });
    for (std::size_t anomaly = 0; anomaly < kSetAnomalies; ++anomaly) {
      const std::uint64_t of = anomaly == kLost                 ? settled_
                               : anomaly == kLostUnacknowledged ? seen_unacknowledged_
                               : anomaly == kOfFailedAdd        ? failed_
                                                                : known_;
      findings_.tallies.push_back(
          {.metric = kSetRules[anomaly].metric, .of = of, .shows_zero = anomaly == kLost});
    }
    conclude();
    return std::move(analysis_);
  }

 private:
  void build_history() {
    Numbering keys;
    std::set<std::pair<std::uint32_t, std::uint32_t>> added;
    for (const Call& call : record_.calls) {
      const bool reads = call.op == node::OpKind::read_set;
      const bool is_answered_read = reads && call.ok();
      if (!is_answered_read && call.op != node::OpKind::add) continue;
      const SetOperation operation = operation_of(call, keys.number_of(call.key));
      if (reads && call.is_final())
        final_reads_[{operation.key, call.node}].push_back(calls_.size());
      if (!reads && !added.emplace(operation.key, operation.element).second)
        findings_.unknown = fmt::format("{} adds an element for the second time", call.name());
      reads_ += reads ? 1U : 0U;
      history_.operations.push_back(operation);
      calls_.push_back(&call);
    }
    history_.keys = keys.texts();
    // Where reads may be stale, only a finish that has waited for all nodes has final reads.
    if (!model_.fresh_set_reads && !record_.converged) return;
    for (const auto& [place, reads] : final_reads_)
      history_.operations[reads.back()].is_final = true;
  }

  static SetOperation operation_of(const Call& call, std::uint32_t key) {
    SetOperation operation{.reads = call.op == node::OpKind::read_set,
                           .completed = call.ok(),
                           .failed = call.failed(),
                           .key = key,
                           .line = call.ended.line,
                           .call = call.began.line,
                           .ret = call.ok() ? call.ended.line : linearizability::kNever,
                           .server = call.node.value};
    if (!operation.reads) {
      operation.element = call.elements.front();
      return operation;
    }
    std::vector<std::uint32_t> sorted = call.elements;
    std::ranges::sort(sorted);
    for (const std::uint32_t element : sorted) {
      const bool is_copy = !operation.found.empty() && operation.found.back() == element;
      (is_copy ? operation.repeated : operation.found).push_back(element);
    }
    return operation;
  }

  const Call& call_of(const SetOperation* operation) const {
    RAFT_ASSERT(operation != nullptr && calls_.size() == history_.operations.size());
    return *calls_[static_cast<std::size_t>(operation - history_.operations.data())];
  }
  // "the read c2/9 on n3 at 5.120 s"
  std::string shown(const SetOperation* read) const {
    const Call& call = call_of(read);
    return fmt::format("the read {} on {} at {}", call.name(), node::node_name(call.node),
                       record_.clock(call.ended.at));
  }
  std::string element_of(const ElementFate& fate) const {
    return fmt::format("{} in {}", evidence::in_quotes(record_.elements.texts()[fate.element]),
                       evidence::in_quotes(history_.keys[fate.key]));
  }
  std::string how_known(const ElementFate& fate) const {
    if (fate.add == nullptr || !fate.add->completed)
      return fmt::format("{} was in {}", element_of(fate), shown(fate.first_with));
    const Call& add = call_of(fate.add);
    return fmt::format("{} acknowledged {} at {}", node::node_name(add.node), element_of(fate),
                       record_.clock(add.ended.at));
  }

  // The first of `proof` is the wrong read.
  Violation& add_violation(SetAnomaly anomaly, const ElementFate& fate, std::string account,
                           const std::array<const SetOperation*, 4>& proof) {
    const auto call = [&](std::size_t i) { return proof.at(i) ? &call_of(proof.at(i)) : nullptr; };
    const bool is_acknowledged = fate.add != nullptr && fate.add->completed;
    Violation& violation = analysis_.add(kSetRules[anomaly].metric, std::move(account),
                                         {call(0), call(1), call(2), call(3)});
    violation.subject_at = call_of(is_acknowledged ? fate.add : fate.first_with).ended.at;
    anomalous_.push_back({&fate, anomaly, kSetRules[anomaly].fate, analysis_.latest()});
    return violation;
  }
  Violation& add_miss(SetAnomaly anomaly, const ElementFate& fate, std::string account,
                      const std::array<const SetOperation*, 4>& proof) {
    Violation& violation = add_violation(anomaly, fate, std::move(account), proof);
    violation.missing = call_of(fate.add).as_write();
    if (fate.add->completed) violation.acknowledged = call_of(fate.add).ended.at;
    const Call& last_miss = call_of(proof.back() != nullptr ? proof.back() : proof.front());
    for (const SetOperation* read : {fate.shown, fate.last_with}) {
      if (model_.fresh_set_reads && read != nullptr && call_of(read).precedes(last_miss))
        violation.last_read_at = std::max(violation.last_read_at, call_of(read).began.at);
    }
    return violation;
  }

  // Where reads may be stale, the finish repeats them until they agree or its time is up. Returns
  // that wait, if the node of `last` lacked the element in two of its reads.
  std::optional<Timing> wait_for(const ElementFate& fate, const SetOperation* last) const {
    const std::vector<std::size_t>& reads = final_reads_.at({fate.key, call_of(last).node});
    if (model_.fresh_set_reads || reads.size() < 2) return std::nullopt;
    const bool missed_it_twice =
        history_.operations[reads[reads.size() - 2]].call > fate.known->ret;
    if (!missed_it_twice) return std::nullopt;
    return wait_between(*calls_[reads.front()], call_of(last));
  }

  void judge(const ElementFate& fate) {
    known_ += fate.known != nullptr ? 1U : 0U;
    RAFT_ASSERT(fate.add != nullptr || fate.first_with != nullptr);
    const bool was_read_before_any_add =
        fate.add == nullptr || (fate.first_with && fate.first_with->ret < fate.add->call);
    if (was_read_before_any_add) {
      add_violation(kNeverAdded, fate, how_known(fate) + ", but no client had added it",
                    {fate.first_with});
      return;
    }
    count(fate);
    judge_copies(fate);
    judge_loss(fate);
    judge_return(fate);
  }

  void count(const ElementFate& fate) {
    const bool is_settled = fate.final_with != nullptr || fate.final_without != nullptr;
    failed_ += fate.add->failed ? 1U : 0U;
    seen_unacknowledged_ += !fate.add->completed && fate.first_with != nullptr ? 1U : 0U;
    if (!fate.add->completed) return;
    ++acknowledged_;
    covered_ += fate.covered ? 1U : 0U;
    settled_ += is_settled ? 1U : 0U;
    if (!is_settled) unsettled_sets_.insert(fate.key);
  }

  void judge_copies(const ElementFate& fate) {
    if (fate.twice != nullptr) {
      const std::string account =
          fmt::format("{} was several times in {}", element_of(fate), shown(fate.twice));
      add_violation(kDuplicated, fate, account, {fate.twice, fate.add});
    }
    if (fate.add->failed && fate.first_with != nullptr) {
      const std::string account =
          fmt::format("{}, although its add {} failed", how_known(fate), call_of(fate.add).name());
      add_violation(kOfFailedAdd, fate, account, {fate.first_with, fate.add});
    }
  }

  void judge_loss(const ElementFate& fate) {
    const auto lacks = [&](const SetOperation* read, std::string_view more) {
      return fmt::format("{}, but {} lacks it{}", how_known(fate), shown(read), more);
    };
    const std::optional<Timing> wait =
        fate.final_without == nullptr ? std::nullopt : wait_for(fate, fate.final_without);
    const bool is_in_no_final_read = fate.final_without != nullptr && fate.final_with == nullptr;
    // A node has later elements, or has had time to catch up.
    const bool is_lost_on_a_node = fate.was_skipped || wait;
    // judge_return() reports that.
    const bool came_back = fate.final_with != nullptr && fate.missed != nullptr;
    if (is_in_no_final_read) {
      // A read that may be stale does not show since when the element is lost.
      const SetOperation* first =
          model_.fresh_set_reads && fate.gone ? fate.gone : fate.final_without;
      add_miss(fate.add->completed ? kLost : kLostUnacknowledged, fate,
               lacks(first, ", and no final read has it"),
               {first, fate.known, fate.last_with, fate.final_without})
          .late = wait;
    } else if (is_lost_on_a_node) {
      const std::string how =
          wait ? fmt::format("after a wait of {:.1f} s",
                             squall::in_seconds(call_of(fate.final_without).ended.at - wait->since))
               : "and has later ones";
      add_miss(kLostOnNode, fate,
               lacks(fate.final_without,
                     fmt::format(" {}, while {} has it", how, shown(fate.final_with))),
               {fate.final_without, fate.known, fate.final_with})
          .late = wait;
    } else if (fate.gone != nullptr && !came_back) {
      add_miss(fate.final_with ? kStale : kMissingAtLast, fate, lacks(fate.gone, ""),
               {fate.gone, fate.known});
    }
  }

  // The element was missed, and came back.
  void judge_return(const ElementFate& fate) {
    if (fate.missed == nullptr) return;
    const std::string back = fmt::format(", and {} has it", shown(fate.last_with));
    const bool is_resurrected = model_.fresh_set_reads && fate.vanished != nullptr;
    if (is_resurrected) {
      const std::string account = fmt::format("{} was in {}, {} lacks it{}", element_of(fate),
                                              shown(fate.shown), shown(fate.vanished), back);
      add_miss(kResurrected, fate, account, {fate.vanished, fate.shown, fate.last_with});
    }
    // An earlier miss may lack the excuse that a later one has.
    if (is_resurrected && fate.missed == fate.vanished) return;
    add_miss(kStale, fate,
             fmt::format("{}, but {} lacks it{}", how_known(fate), shown(fate.missed), back),
             {fate.missed, fate.known, fate.last_with});
  }

  void conclude() {
    RAFT_ASSERT(settled_ <= acknowledged_ && covered_ <= acknowledged_);
    findings_.saw =
        fmt::format("{} and {} of {}", evidence::count(acknowledged_, "acknowledged add"),
                    evidence::count(reads_, "read"), evidence::count(history_.keys.size(), "set"));
    if (!unsettled_sets_.empty()) {
      findings_.saw += fmt::format("; {} in {} had no final read, so their loss was not checked",
                                   evidence::count(acknowledged_ - settled_, "add"),
                                   evidence::count(unsettled_sets_.size(), "set"));
    }
    if (covered_ == 0) {
      findings_.unknown =
          "no add was acknowledged before a read of its set, so nothing was checked";
    } else if (settled_ == 0 && !model_.fresh_set_reads) {
      findings_.unknown = "reads may be stale and no set had a final read, so no loss could show";
    }
  }

  const Record& record_;
  const Model& model_;
  linearizability::SetHistory history_;
  std::vector<const Call*> calls_;  // of the history's operations
  std::vector<ElementFate> fates_;
  // Into `calls_`, by key and node.
  std::map<std::pair<std::uint32_t, raft::NodeId>, std::vector<std::size_t>> final_reads_;
  std::vector<SetAnomalyOf> anomalous_;
  std::uint64_t reads_ = 0;
  std::uint64_t known_ = 0;  // elements that were acknowledged or read
  std::uint64_t acknowledged_ = 0;
  std::uint64_t covered_ = 0;  // acknowledged before some read
  std::uint64_t settled_ = 0;  // acknowledged before a final read
  std::uint64_t seen_unacknowledged_ = 0;
  std::uint64_t failed_ = 0;
  std::set<std::uint32_t> unsettled_sets_;
  Analysis analysis_;
  Findings& findings_ = analysis_.findings;
};

}  // namespace

Analysis decide_set(const Record& record, const Model& model) {
  return SetDecision(record, model).decide();
}

}  // namespace workloads
