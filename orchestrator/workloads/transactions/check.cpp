// SPDX-License-Identifier: Apache-2.0
// The workload `transactions`. The model list-append finds the anomalies. This file gives it the
// parts of the history that must be consistent, and counts the appends that were lost.
//
// Each element is appended once, so a read of a list shows who wrote it, and in which order.
//
//   T1 appends 1 to x and fails.      T2 reads x = [1]              aborted_read
//   T1 appends 1 and 2 to x.          T2 reads x = [1]              intermediate_read
//   T1 reads x = [1 2].               T2 reads x = [2 1]            incompatible_orders
//   T1 appends 1 to x and commits.    no final read has it          lost_append
//   T1 reads x = [], appends to y.    T2 reads y = [], appends to x cycle, if serializable
#include <algorithm>
#include <functional>
#include <map>
#include <ranges>
#include <set>
#include <span>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/history/models/list_append.h"
#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/shipped.h"
#include "orchestrator/workloads/transactions/lists.h"
#include "orchestrator/workloads/transactions/picture.h"
#include "raft/assert.h"

namespace workloads {
namespace {

const Rule kLostAppend{"transactions.lost_append", Rule::safety, "Durability",
                       "a committed transaction is never lost.", by::kLossEverywhere};
const Rule kAppendLostOnNode{"transactions.lost_on_node", Rule::safety, "Durability",
                             "in the end every node has every committed transaction.",
                             by::kLossOnNode};
const Rule kUnwrittenAppend{"transactions.never_written", Rule::safety, "Lists",
                            "a read returns only elements that some transaction has appended.",
                            by::kNothing};
const Rule kAbortedRead{"transactions.aborted_read", Rule::safety, "Isolation (G1a)",
                        "no transaction ever sees the appends of one that failed.", by::kNothing};
const Rule kDuplicatedAppend{"transactions.duplicated_append", Rule::safety, "Lists",
                             "each append of a transaction takes effect at most once.",
                             by::kWipe | by::kRepeatedWrites};
const Rule kIntermediateRead{"transactions.intermediate_read", Rule::safety, "Isolation (G1b)",
                             "a transaction sees all appends of another one, or none.",
                             by::kNothing};
const Rule kIncompatibleOrders{"transactions.incompatible_orders", Rule::safety, "Lists",
                               "all reads of a list agree on the order of its appends.",
                               by::kAnyLoss};
const Rule kInternalInconsistency{"transactions.internal_inconsistency", Rule::safety, "Isolation",
                                  "a transaction sees its own earlier steps, in order.",
                                  by::kNothing};
const Rule kReorderedAppends{"transactions.reordered_appends", Rule::safety, "Lists",
                             "the appends of a transaction keep their order in the list."};
const Rule kCycle{"transactions.cycle", Rule::safety, "Isolation",
                  "transactions never depend on each other in a circle that their level forbids."};
const Rule kRealTimeCycle{"transactions.real_time_cycle", Rule::safety, "Strict serializability",
                          "the order of transactions agrees with real time.", by::kAnyLoss};

using linearizability::Consistency;
using linearizability::TransactionFindings;

constexpr Metric kLostAppends{&kLostAppend, "Lost append", "committed appends lost"};
constexpr Metric kAppendsLostOnNodes{&kAppendLostOnNode, "Lost append",
                                     "committed appends lost on some nodes"};
constexpr Metric kRepeatedTransaction{
    &kDuplicatedAppend, "Duplicated append", "transactions took effect again, or despite a refusal",
    "a transaction takes effect at most once, and a failed one never."};
constexpr Metric kForkedRead{&kIncompatibleOrders, "Incompatible orders",
                             "transactions read a list that the final reads contradict"};

struct AnomalyRule {
  std::string_view name;  // the beginning of the model's name for it
  const Rule* broken = nullptr;
  std::string_view title;
  bool is_in_one_read = true;  // else it takes the order of appends, which any read may give
};
// The most severe first. The last one is for all cycles.
constexpr AnomalyRule kAnomalyRules[] = {
    {"unexpected element", &kUnwrittenAppend, "Never written"},
    {"G1a", &kAbortedRead, "Aborted read"},
    {"duplicate", &kDuplicatedAppend, "Duplicated append"},
    {"G1b", &kIntermediateRead, "Intermediate read"},
    {"incompatible", &kIncompatibleOrders, "Incompatible orders", /*is_in_one_read=*/false},
    {"internal", &kInternalInconsistency, "Internal inconsistency"},
    {"reordered", &kReorderedAppends, "Reordered appends", /*is_in_one_read=*/false},
    {"", &kCycle, "Cycle", /*is_in_one_read=*/false},
};

const AnomalyRule* rule_of(const linearizability::Anomaly& anomaly) {
  return std::ranges::find_if(kAnomalyRules, [&anomaly](const AnomalyRule& rule) {
    return anomaly.name.starts_with(rule.name);
  });
}

Consistency consistency_of(node::Isolation isolation) {
  switch (isolation) {
    case node::Isolation::strict_serializable:
      break;
    case node::Isolation::serializable:
      return Consistency::serializable;
    case node::Isolation::snapshot_isolation:
      return Consistency::snapshot_isolation;
    case node::Isolation::read_committed:
      return Consistency::read_committed;
  }
  return Consistency::strict_serializable;
}

class TransactionDecision {
 public:
  TransactionDecision(const Record& record, const Model& model)
      : record_(record),
        model_(model),
        // Where reads may be stale, only a finish that has waited for all nodes has final reads.
        lists_(record,
               model.isolation == node::Isolation::strict_serializable || record.converged) {}

  Analysis decide() {
    collect();
    if (!findings_.unknown.empty()) return std::move(analysis_);
    judge_losses();
    if (!model_.writes_once) set_repeated_aside();
    if (model_.keeps_writes) {
      judge_whole();
    } else {
      judge_around_losses();
    }
    analysis_.picture = picture_of_transactions(record_, calls_, exhibits_, marks_);
    findings_.tallies = {{.metric = kLostAppends, .of = settled_, .shows_zero = true},
                         {kAppendsLostOnNodes, settled_},
                         {kRepeatedTransaction, calls_.size()},
                         {kForkedRead, calls_.size()}};
    findings_.saw =
        fmt::format("{} of {} committed, on {}, checked as {}", evidence::grouped(committed_),
                    evidence::count(calls_.size(), "transaction"),
                    evidence::count(record_.keys.texts().size(), "list"), level());
    if (settled_ == 0) findings_.saw += "; no list had a final read, so losses were not counted";
    if (settled_ == 0 && model_.isolation != node::Isolation::strict_serializable)
      findings_.unknown = "reads may be stale and no list had a final read, so no loss could show";
    if (!saw_something_)
      findings_.unknown =
          "no committed transaction read another one's append, so nothing was checked";
    return std::move(analysis_);
  }

 private:
  // The transactions that the model examined, and what it found.
  struct Examined {
    std::vector<const Call*> calls;
    TransactionFindings found;
    raft::Time until{};  // its last answer
  };

  std::string level() const {
    const node::Isolation isolation = model_.isolation;
    return evidence::words(
        std::string(words_of(isolation).at(static_cast<std::size_t>(isolation))));
  }
  std::string shown(std::uint32_t key, std::uint32_t element) const {
    return fmt::format("{} to {}", evidence::in_quotes(record_.elements.texts()[element]),
                       evidence::in_quotes(record_.keys.texts()[key]));
  }

  void collect() {
    if (lists_.second_writer != nullptr) {
      findings_.unknown =
          fmt::format("{} appends an element for the second time", lists_.second_writer->name());
    }
    for (const Call* call : calls_) {
      committed_ += call->ok() ? 1U : 0U;
      for (const ListStep& step : call->steps) {
        const auto is_foreign = [&](std::uint32_t one) {
          return lists_.writer_of(step.key, one) != call;
        };
        saw_something_ = saw_something_ || std::ranges::any_of(step.list, is_foreign);
      }
    }
  }

  // ---- Losses ----

  void judge_losses() {
    for (const auto& [append, writer] : lists_.writers) {
      if (!writer->ok()) continue;
      const FinalList* with = nullptr;
      const FinalList* without = nullptr;
      for (const FinalList& read : lists_.finals_of(append.first)) {
        if (std::ranges::contains(read.step->list, append.second)) {
          with = &read;
        } else if (writer->precedes(*read.call)) {
          without = &read;
        }
      }
      settled_ += with != nullptr || without != nullptr ? 1U : 0U;
      if (without != nullptr) report_loss(append, *writer, *without, with);
    }
  }

  void report_loss(const ListElement& append, const Call& writer, const FinalList& without,
                   const FinalList* with) {
    RAFT_ASSERT(writer.ok() && writer.precedes(*without.call));
    const bool has_waited = without.last_but_one && writer.precedes(*without.last_but_one);
    // Otherwise the model judges it, as a stale read or as another order.
    if (with != nullptr && !has_waited) return;
    const Call& read = *without.call;
    Violation& violation = analysis_.add(
        with == nullptr ? kLostAppends : kAppendsLostOnNodes,
        fmt::format(
            "{} appended {} and committed on {} at {}, but the final read {} on {} lacks it",
            writer.name(), shown(append.first, append.second), node::node_name(writer.node),
            record_.clock(writer.ended.at), read.name(), node::node_name(read.node)),
        {&read, &writer, with != nullptr ? with->call : nullptr});
    violation.subject_at = writer.ended.at;
    violation.missing = writer.as_write();
    violation.acknowledged = writer.ended.at;
    violation.last_read_at = last_fresh_read_of(append);
    if (has_waited) violation.late = wait_between(*without.first, read);
    mark(writer, "lost");
  }

  // The final reads come after all others.
  raft::Time last_fresh_read_of(const ListElement& append) {
    if (model_.isolation != node::Isolation::strict_serializable) return raft::Time::min();
    if (!last_reads_) {
      last_reads_.emplace();
      for (const Call* call : calls_) {
        for (const ListStep& step : call->steps) {
          if (!call->ok() || call->is_final()) break;
          for (const std::uint32_t element : step.list) {
            raft::Time& last = (*last_reads_)[{step.key, element}];
            last = std::max(last, call->began.at);
          }
        }
      }
    }
    const auto found = last_reads_->find(append);
    return found == last_reads_->end() ? raft::Time::min() : found->second;
  }

  // ---- Transactions that took effect several times ----

  // Such a transaction has no single place in an order. The others still have one without it.
  void set_repeated_aside() {
    for (const Call* call : calls_) {
      std::set<ListElement> own;
      for (const ListStep& step : call->steps) {
        if (step.appends) own.emplace(step.key, step.element);
        std::set<std::uint32_t> seen;
        for (const std::uint32_t element : step.list) {
          const Call* writer = lists_.writer_of(step.key, element);
          const bool is_early = writer == call && !own.contains({step.key, element});
          if (writer == nullptr) continue;
          if (seen.contains(element) || writer->failed() || is_early)
            report_repetition(*writer, *call);
          seen.insert(element);
        }
      }
    }
    // Only a later final read shows that an append has no second copy.
    for (const auto& [append, writer] : lists_.writers) {
      const auto is_later = [line = writer->ended.line](const FinalList& read) {
        return line < read.call->began.line;
      };
      if (std::ranges::none_of(lists_.finals_of(append.first), is_later)) aside_.insert(writer);
    }
    saw_something_ = saw_something_ && std::ranges::any_of(lists_.writers, [this](const auto& one) {
                       return !aside_.contains(one.second);
                     });
  }

  void report_repetition(const Call& writer, const Call& reader) {
    if (!aside_.insert(&writer).second) return;
    analysis_
        .add(kRepeatedTransaction,
             fmt::format("{} saw an extra effect of {}", reader.name(), writer.name()),
             {&reader, &writer})
        .subject_at = writer.ended.at;
    mark(writer, "repeated");
  }

  // ---- Anomalies ----

  // The transactions of the epoch, as the clients knew them at its end.
  Examined examine(const Epoch& epoch) const {
    Examined examined;
    const auto is_left_out = [&](const Call* call) {
      return call != nullptr && (aside_.contains(call) || !epoch.has(call->as_write()));
    };
    linearizability::Transactions history{{}, record_.keys.texts(), record_.elements.texts()};
    for (const Call* call : calls_) {
      if (is_left_out(call)) continue;
      const bool has_ended = call->ended.at < epoch.until;
      if (has_ended) examined.until = std::max(examined.until, call->ended.at);
      examined.calls.push_back(call);
      history.transactions.push_back(
          {call->ended.line, call->began.line,
           call->ok() && has_ended ? call->ended.line : linearizability::kNever,
           call->failed() && has_ended, call->steps, call->name()});
      for (ListStep& step : history.transactions.back().steps) {
        step.answered = step.answered && !unread_.contains({call, step.key});
        if (aside_.empty() && epoch.is_first()) continue;
        std::erase_if(step.list, [&](std::uint32_t one) {
          return is_left_out(lists_.writer_of(step.key, one));
        });
      }
    }
    RAFT_ASSERT(examined.calls.size() == history.transactions.size());
    examined.found = examine_transactions(history, consistency_of(model_.isolation));
    std::ranges::sort(examined.found.anomalies, {}, rule_of);
    return examined;
  }

  void judge_whole() {
    const Examined all = examine({});
    if (!all.found.anomalies.empty()) date_anomalies();
    report_anomalies(all);
    measure_allowed_cycles(all);
  }

  // A cycle may rest on any read of its lists. Whether it came before a fault that hit a disk shows
  // only in the history until then.
  void date_anomalies() {
    for (const replay::Incidents::Outage& outage : record_.incidents.outages()) {
      if (outage.how == node::ProcessEnd::wiped || outage.how == node::ProcessEnd::damaged)
        report_anomalies(examine({.until = outage.from}));
    }
  }

  // Each read must make sense by itself, and the transactions between two losses must be
  // consistent. So must all that the losses have spared, although a read may miss them for a while.
  void judge_around_losses() {
    Examined all = examine({});
    std::erase_if(all.found.anomalies, [](const linearizability::Anomaly& one) {
      return !rule_of(one)->is_in_one_read;
    });
    report_anomalies(all);
    for (const Epoch& epoch : checks::epochs_of(record_.incidents))
      report_anomalies(examine(epoch));
    set_undone_aside();
    const Examined spared = examine({});
    report_anomalies(spared, /*spans_losses=*/true);
    measure_allowed_cycles(spared);
  }

  void set_undone_aside() {
    const Survivors survivors = survivors_of(lists_, aside_);
    aside_.insert(survivors.undone.begin(), survivors.undone.end());
    for (const Fork& fork : survivors.forks) {
      report_fork(fork);
      for (const ListStep& step : fork.reader->steps)
        unread_.emplace(fork.reader, step.key);
    }
    // Without a final read, nothing tells which appends were spared.
    for (const Call* call : calls_) {
      for (const ListStep& step : call->steps)
        if (lists_.finals_of(step.key).empty()) unread_.emplace(call, step.key);
    }
  }

  void report_fork(const Fork& fork) {
    const Call& final = *fork.final->call;
    const std::string account =
        fork.missing == nullptr
            ? fmt::format("{} and the final read {} have the appends to {} in different orders",
                          fork.reader->name(), final.name(),
                          evidence::in_quotes(record_.keys.texts()[fork.key]))
            : fmt::format("Only one of {} and the final read {} has the append of {} by {}",
                          fork.reader->name(), final.name(), shown(fork.key, fork.element),
                          fork.missing->name());
    Violation& violation = analysis_.add(kForkedRead, account, {&final, fork.reader, fork.missing});
    violation.subject_at = fork.reader->ended.at;
    if (fork.missing != nullptr) violation.missing = fork.missing->as_write();
    if (fork.missing != nullptr && !std::ranges::contains(fork.final->step->list, fork.element))
      violation.last_read_at = last_fresh_read_of({fork.key, fork.element});
    mark(*fork.reader, "contradicted");
  }

  // One of each kind, and only the first time.
  void report_anomalies(const Examined& examined, bool spans_losses = false) {
    const auto by_real_time = [](const auto& step) {
      return step.to_next == linearizability::kRealTime;
    };
    if (!examined.found.doubt.empty()) findings_.unknown = examined.found.doubt;
    for (const linearizability::Anomaly& anomaly : examined.found.anomalies) {
      const AnomalyRule& rule = *rule_of(anomaly);
      const bool is_stale =
          rule.broken == &kCycle && std::ranges::any_of(examined.found.cycle, by_real_time);
      const Rule* broken = is_stale ? &kRealTimeCycle : rule.broken;
      if (!reported_.insert(broken->id).second) continue;
      std::vector<const Call*> involved;  // the latest first
      for (const Call* call : examined.calls)
        if (std::ranges::contains(anomaly.lines, call->ended.line)) involved.push_back(call);
      RAFT_ASSERT(!involved.empty());
      const Write earliest = involved.front()->as_write();
      std::ranges::sort(involved, std::greater{}, [](const Call* one) { return one->ended.line; });
      Violation& violation = analysis_.add(
          {broken, {}, {}},
          fmt::format("{}: {} The kind promises the level {}. Found {}: {}", rule.title,
                      rule.broken->statement, level(), anomaly.name, anomaly.account),
          {involved.front()});
      for (const Call* call : std::span(involved).subspan(1))
        violation.lines.push_back(call->ended.where());
      violation.subject_at = involved.back()->ended.at;
      if (!rule.is_in_one_read) violation.seen = examined.until;
      if (is_stale && spans_losses) {
        violation.seen = involved.front()->ended.at;
        violation.missing = earliest;
      }
      if (reported_.size() > 1) continue;
      std::ranges::reverse(involved);
      exhibits_.push_back(examined.found.cycle.empty() ? Exhibit{anomaly.name, involved}
                                                       : cycle_in(examined));
      exhibits_.back().violations = {analysis_.latest()};
    }
  }

  void measure_allowed_cycles(const Examined& examined) {
    if (!examined.found.anomalies.empty() || examined.found.involved.empty()) return;
    findings_.measured.push_back({fmt::format("transactions in cycles that {} allows", level()),
                                  examined.found.involved.size(), calls_.size(),
                                  "such as " + examined.found.cycle_name});
    if (reported_.empty()) exhibits_.push_back(cycle_in(examined));
  }

  // With the latest violation.
  void mark(const Call& call, const char* fate) {
    marks_[&call].fate = fate;
    marks_[&call].violations.push_back(analysis_.latest());
  }

  static Exhibit cycle_in(const Examined& examined) {
    Exhibit cycle{examined.found.cycle_name};
    for (const auto& step : examined.found.cycle) {
      cycle.calls.push_back(examined.calls[step.transaction]);
      cycle.to_next.push_back(step.to_next);
    }
    return cycle;
  }

  const Record& record_;
  const Model& model_;
  const Lists lists_;
  const std::vector<const Call*>& calls_ = lists_.calls;
  std::set<const Call*> aside_;                             // the model does not see them
  std::set<std::pair<const Call*, std::uint32_t>> unread_;  // nor their reads of these keys
  std::set<std::string_view> reported_;                     // rules of anomalies
  std::map<const Call*, WrongTransaction> marks_;
  std::vector<Exhibit> exhibits_;
  std::optional<std::map<ListElement, raft::Time>> last_reads_;  // when they began
  std::uint64_t committed_ = 0;
  std::uint64_t settled_ = 0;  // committed appends whose list had a final read
  bool saw_something_ = false;
  Analysis analysis_;
  Findings& findings_ = analysis_.findings;
};

}  // namespace

Analysis decide_transactions(const Record& record, const Model& model) {
  return TransactionDecision(record, model).decide();
}

}  // namespace workloads
