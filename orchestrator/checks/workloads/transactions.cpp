// SPDX-License-Identifier: Apache-2.0
// The workload `transactions`. The model list-append finds the anomalies. This file gives it the
// part of the history that the kind's promises cover, and counts the appends that were lost.
#include <algorithm>
#include <map>
#include <optional>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/workloads/findings.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/history/models/list_append.h"

namespace checks::workloads {
namespace {

using linearizability::Consistency;
using linearizability::TransactionFindings;
using ListStep = linearizability::Transaction::Step;
using ListElement = std::pair<std::uint32_t, std::uint32_t>;  // a key and an element

constexpr Rule kLostAppend{"Lost append: a committed transaction is never lost.",
                           "committed appends lost"};
constexpr Rule kRepeatedTransaction{
    "Duplicated append: a transaction takes effect at most once, and a failed one never.",
    "transactions took effect again, or despite a refusal"};
constexpr std::string_view kGarbage = "unexpected element";

// By the beginning of the model's name for the anomaly; the last one is for all cycles.
constexpr std::pair<std::string_view, std::string_view> kAnomalyRules[] = {
    {kGarbage, "Never written: a read returns only elements that some transaction has appended."},
    {"G1a", "Aborted read: no transaction ever sees the appends of one that failed."},
    {"duplicate", "Duplicated append: each append of a transaction takes effect at most once."},
    {"G1b", "Intermediate read: a transaction sees all appends of another one, or none."},
    {"incompatible", "Incompatible orders: all reads of a list agree on the order of its appends."},
    {"internal", "Internal inconsistency: a transaction sees its own earlier steps, in order."},
    {"reordered", "Reordered appends: the appends of a transaction keep their order in the list."},
    {"", "Cycle: transactions never depend on each other in a circle that their level forbids."},
};

std::size_t rule_of(const linearizability::Anomaly& anomaly) {
  std::size_t rule = 0;
  while (!anomaly.name.starts_with(kAnomalyRules[rule].first))
    ++rule;
  return rule;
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

const char* words_for(linearizability::Dependency dependency) {
  switch (dependency) {
    case linearizability::kWriteWrite:
      return "write-write";
    case linearizability::kWriteRead:
      return "write-read";
    case linearizability::kReadWrite:
      return "read-write";
    case linearizability::kRealTime:
      break;
  }
  return "real time";
}

class TransactionDecision {
 public:
  explicit TransactionDecision(const Record& record) : record_(record) {}

  Findings decide() {
    collect();
    if (!findings_.unknown.empty()) return std::move(findings_);
    findings_.picture.title = "Transactions";
    findings_.picture.legend = {{Tone::good, "committed"},
                                {Tone::plain, "failed"},
                                {Tone::open, "outcome unknown"},
                                {Tone::documented, "as documented"},
                                {Tone::wrong, "violation"}};
    judge_losses();
    if (!record_.promises().writes_once) set_repeated_aside();
    judge_anomalies();
    draw_clients();
    findings_.saw =
        fmt::format("{} of {} committed, on {}, judged as {}", evidence::grouped(committed_),
                    evidence::count(calls_.size(), "transaction"),
                    evidence::count(record_.keys.texts().size(), "list"), level());
    if (settled_ == 0) findings_.saw += "; no list had a final read, so losses were not counted";
    if (settled_ == 0 && record_.promises().isolation != node::Isolation::strict_serializable)
      findings_.unknown = "reads may be stale and no list had a final read, so no loss could show";
    if (!saw_something_)
      findings_.unknown =
          "no committed transaction read another one's append, so nothing was judged";
    return std::move(findings_);
  }

 private:
  // The transactions that the model examined, and what it found.
  struct Examined {
    std::vector<const Call*> calls;
    TransactionFindings found;
  };

  std::string level() const {
    const node::Isolation isolation = record_.promises().isolation;
    return evidence::words(
        std::string(words_of(isolation).at(static_cast<std::size_t>(isolation))));
  }
  const Call* writer_of(std::uint32_t key, std::uint32_t element) const {
    const auto found = writers_.find({key, element});
    return found == writers_.end() ? nullptr : found->second;
  }

  void collect() {
    for (const Call& call : record_.calls) {
      if (call.op != node::OpKind::txn) continue;
      calls_.push_back(&call);
      committed_ += call.ok() ? 1U : 0U;
      for (const ListStep& step : call.steps) {
        if (step.appends && !writers_.emplace(ListElement{step.key, step.element}, &call).second)
          findings_.unknown = fmt::format("{} appends an element for the second time", call.name());
        const auto is_foreign = [&](std::uint32_t one) {
          return writer_of(step.key, one) != &call;
        };
        saw_something_ = saw_something_ || std::ranges::any_of(step.list, is_foreign);
      }
    }
  }

  // ---- Losses ----

  struct FinalRead {
    const Call* call = nullptr;
    const ListStep* step = nullptr;
  };

  // By key. Where reads may be stale, only a finish that has waited for all nodes has final reads.
  std::multimap<std::uint32_t, FinalRead> final_reads() const {
    std::multimap<std::uint32_t, FinalRead> reads;
    if (record_.promises().isolation != node::Isolation::strict_serializable && !record_.converged)
      return reads;
    for (const Call* call : calls_) {
      for (const ListStep& step : call->steps) {
        if (call->is_final() && step.answered) reads.emplace(step.key, FinalRead{call, &step});
      }
    }
    return reads;
  }

  void judge_losses() {
    const auto reads = final_reads();
    std::vector<Breach> lost;
    for (const auto& [append, writer] : writers_) {
      const FinalRead* without = nullptr;
      bool is_kept = false;
      for (auto [read, end] = reads.equal_range(append.first); read != end; ++read) {
        const bool has_it = std::ranges::count(read->second.step->list, append.second) > 0;
        is_kept = is_kept || has_it;
        if (!has_it && writer->precedes(*read->second.call)) without = &read->second;
      }
      if (!writer->ok() || (!is_kept && without == nullptr)) continue;
      ++settled_;
      if (!is_kept) lost.push_back(loss_of(append, *writer, *without->call));
    }
    if (record_.excuses.allows_losses() && settled_ > 0 && lost.empty())
      findings_.documented.push_back({std::string(kLostAppend.counted), 0, settled_});
    findings_.weigh(record_, kLostAppend, settled_, std::move(lost));
  }

  Breach loss_of(const ListElement& append, const Call& writer, const Call& read) {
    Breach breach{
        writer.ended.at,
        read.ended.at,
        fmt::format(
            "{} appended {} to {} and committed on {} at {}, but the final read {} lacks it",
            writer.name(), evidence::in_quotes(record_.elements.texts()[append.second]),
            record_.keys.texts()[append.first], node::node_name(writer.node),
            record_.clock(writer.ended.at, 3), read.name()),
        {read.ended.where(), writer.ended.where()}};
    breach.allow_after(record_.excuse_for_loss(writer.began.at, read.ended.at));
    mark(writer, breach.tone(), "lost");
    return breach;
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
          const Call* writer = writer_of(step.key, element);
          const bool is_early = writer == call && !own.contains({step.key, element});
          if (writer != nullptr && (!seen.insert(element).second || writer->failed() || is_early))
            aside_.insert(writer);
        }
      }
    }
    std::vector<Breach> repeated;
    for (const Call* call : aside_) {
      repeated.push_back({call->ended.at, call->ended.at, {}, {}, true});
      mark(*call, Tone::documented, "repeated");
    }
    findings_.weigh(record_, kRepeatedTransaction, calls_.size(), std::move(repeated));
    // Only a later final read shows that an append has no second copy.
    const auto reads = final_reads();
    for (const auto& [append, writer] : writers_) {
      const auto is_later = [line = writer->ended.line](const auto& read) {
        return line < read.second.call->began.line;
      };
      const auto [first, end] = reads.equal_range(append.first);
      if (std::none_of(first, end, is_later)) aside_.insert(writer);
    }
    saw_something_ = saw_something_ && std::ranges::any_of(writers_, [this](const auto& one) {
                       return !aside_.contains(one.second);
                     });
  }

  // ---- Anomalies ----

  // The history as the clients knew it at `until`.
  Examined examine(raft::Time until) const {
    Examined examined;
    linearizability::Transactions history{{}, record_.keys.texts(), record_.elements.texts()};
    for (const Call* call : calls_) {
      if (call->began.at >= until || aside_.contains(call)) continue;
      const bool has_ended = call->ended.at < until;
      examined.calls.push_back(call);
      history.transactions.push_back(
          {call->ended.line, call->began.line,
           call->ok() && has_ended ? call->ended.line : linearizability::kNever,
           call->failed() && has_ended, call->steps, call->name()});
      for (ListStep& step : history.transactions.back().steps) {
        std::erase_if(step.list,
                      [&](std::uint32_t one) { return aside_.contains(writer_of(step.key, one)); });
      }
    }
    examined.found = examine_transactions(history, consistency_of(record_.promises().isolation));
    return examined;
  }

  void judge_anomalies() {
    const Excuses::Excuse* excuse = record_.excuse_before(raft::Time::max());
    if (excuse != nullptr) {
      raft::Time until = raft::Time::max();
      for (const Excuses::Excuse& one : record_.excuses.all())
        until = std::min(until, earliest_effect(one));
      const Examined before = examine(until);
      if (!before.found.anomalies.empty()) return fail_for(before);
    }
    Examined all = examine(raft::Time::max());
    const auto& anomalies = all.found.anomalies;
    const bool has_garbage =
        std::ranges::count(anomalies, kGarbage, &linearizability::Anomaly::name) > 0;
    if (!anomalies.empty() && (excuse == nullptr || has_garbage)) return fail_for(all);
    if (all.found.involved.empty()) return;
    if (anomalies.empty()) {
      findings_.documented.push_back({fmt::format("transactions in cycles that {} allows", level()),
                                      all.found.involved.size(), calls_.size(),
                                      "such as " + all.found.cycle_name});
    } else if (excuse != nullptr) {
      findings_.documented.push_back(
          {"transactions in anomalies after an allowed loss", all.found.involved.size(),
           calls_.size(), fmt::format("such as {}, after {}", anomalies[0].name, excuse->what)});
    }
    draw_proof(all, Tone::documented);
  }

  void fail_for(const Examined& examined) {
    const linearizability::Anomaly& worst =
        *std::ranges::min_element(examined.found.anomalies, {}, rule_of);
    draw_proof(examined, Tone::wrong);
    if (!findings_.violation.empty()) {
      findings_.violation += fmt::format(" Also found: {}.", worst.name);
      return;
    }
    findings_.violation =
        fmt::format("{} The kind promises the level {}. Found {}: {}",
                    kAnomalyRules[rule_of(worst)].second, level(), worst.name, worst.account);
    for (const std::uint32_t line : std::set(worst.lines.begin(), worst.lines.end()))
      findings_.lines.insert(findings_.lines.begin(), {evidence::Where::kHistory, line});
  }

  // ---- The picture ----

  void mark(const Call& call, Tone tone, const char* label) {
    auto& marked = marks_[&call];
    if (tone >= marked.first) marked = {tone, label};
  }

  // "append t1 c3.17, read t2"
  std::string steps_of(const Call& call) const {
    std::string text;
    for (const ListStep& step : call.steps) {
      text += fmt::format("{}{} {}", text.empty() ? "" : ", ", step.appends ? "append" : "read",
                          record_.keys.texts()[step.key]);
      if (step.appends) text += ' ' + record_.elements.texts()[step.element];
      if (step.answered && step.list.empty()) text += " (empty)";
      if (!step.list.empty()) text += " up to " + record_.elements.texts()[step.list.back()];
    }
    return text;
  }

  // A lane for each transaction of the cycle, or of the anomalies.
  void draw_proof(const Examined& examined, Tone tone) {
    Picture& picture = findings_.picture;
    const auto draw = [&](const Call& call) {
      picture.shapes.push_back({picture.add_lane(call.name()), call.began.at, call.ended.at, tone,
                                call.ended.line, steps_of(call)});
    };
    const auto& cycle = examined.found.cycle;
    for (std::size_t i = 0; i < cycle.size(); ++i) {
      draw(*examined.calls[cycle[i].transaction]);
      picture.arrows.push_back({i, (i + 1) % cycle.size(), words_for(cycle[i].to_next)});
    }
    if (!cycle.empty()) {
      picture.title += ", with a cycle: " + examined.found.cycle_name;
      return;
    }
    if (examined.found.anomalies.empty()) return;
    const linearizability::Anomaly& worst =
        *std::ranges::min_element(examined.found.anomalies, {}, rule_of);
    picture.title += ", with an anomaly: " + worst.name;
    for (const Call* call : examined.calls) {
      if (std::ranges::count(worst.lines, call->ended.line) > 0) draw(*call);
    }
  }

  void draw_clients() {
    Picture& picture = findings_.picture;
    std::map<std::string, std::size_t> lanes;
    for (const Call* call : calls_) {
      const auto [lane, is_new] = lanes.try_emplace(call->client, picture.lanes.size());
      if (is_new) picture.add_lane(call->client);
      const Tone tone = call->ok() ? Tone::good : call->failed() ? Tone::plain : Tone::open;
      Picture::Shape shape{lane->second, call->began.at, call->ended.at, tone, call->ended.line};
      if (const auto marked = marks_.find(call); marked != marks_.end())
        std::tie(shape.tone, shape.label) = marked->second;
      picture.shapes.push_back(std::move(shape));
    }
  }

  const Record& record_;
  std::vector<const Call*> calls_;
  std::map<ListElement, const Call*> writers_;
  std::set<const Call*> aside_;  // the model does not see them
  std::map<const Call*, std::pair<Tone, std::string>> marks_;
  std::uint64_t committed_ = 0;
  std::uint64_t settled_ = 0;  // committed appends whose list had a final read
  bool saw_something_ = false;
  Findings findings_;
};

}  // namespace

Findings decide_transactions(const Record& record) {
  return TransactionDecision(record).decide();
}

}  // namespace checks::workloads
