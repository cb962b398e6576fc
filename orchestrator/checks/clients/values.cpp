// SPDX-License-Identifier: Apache-2.0
// The checks of registers that judge each read by the writes that its value names. A value that
// several operations wrote is left to the check `linearizable`.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/clients/from_clients.h"
#include "orchestrator/checks/clients/node_exits.h"
#include "orchestrator/checks/clients/written_values.h"
#include "orchestrator/checks/servers/lagging_members.h"
#include "orchestrator/checks/servers/member_lists.h"
#include "orchestrator/evidence/describe.h"

namespace checks::from_clients {
namespace {

const Rule kStaleRead{"no_stale_read.stale_read", Rule::safety, "Section 8",
                      "a read sees every write that was acknowledged before it began.",
                      by::kAnyLoss | by::kStaleReads};
const Rule kExtraEffect{"exactly_once.extra_effect", Rule::safety, "Section 8",
                        "with sessions, no value reflects a duplicated or failed write.",
                        by::kWipe | by::kRepeatedWrites};
const Rule kRepeatedWrite{"only_written_values.repeated_write", Rule::safety, "Registers",
                          "no value reflects a duplicated or failed write.",
                          by::kWipe | by::kRepeatedWrites};
const Rule kRefusedWrite{"only_written_values.refused_write", Rule::safety, "Section 8",
                         "a write that was refused has no effect.",
                         by::kWipe | by::kRepeatedWrites};
const Rule kAnswersDiffer{"convergence.answers_differ", Rule::safety, "Section 2",
                          "in the end all nodes return the same value for a register.",
                          by::kLossOnNode};
const Rule kNoService{"convergence.no_service", Rule::timing, "Section 2",
                      "the cluster serves clients after the faults have ended.",
                      by::kWipe | by::kUnclearReply};

// The client that reads every key after the last step.
constexpr std::string_view kFinalReader = "final";

class ByValues : public Check {
 public:
  void on_operation(const evidence::Operation& event) final {
    using Phase = evidence::Operation::Phase;
    if (!node::is_of_register(event.op) || !applies()) return;
    Key& key = keys_[event.key];
    ++now_;
    if (event.op == node::OpKind::get) {
      if (event.phase == Phase::invoke) {
        open_[event.client] = key.newest;
        on_read_invoked(event);
      }
      if (event.phase != Phase::ok) return;
      is_finishing_ = is_finishing_ || event.client == kFinalReader;
      const Parts parts = key.values.parts_of(event.value);
      if (parts.is_garbage && key.values.has_forgotten()) return ask_for_whole_run();
      on_read(event, parts, open_[event.client]);
    } else if (event.phase == Phase::invoke) {
      invoked(key, event);
    } else if (ValueWrite* write = open_[event.client]) {
      write->node = event.node;
      if (event.phase == Phase::info) return;
      write->where = event.where;
      write->failed =
          event.phase == Phase::fail || (event.op == node::OpKind::cas && !event.swapped);
      if (write->failed) return;
      write->acknowledged = now_;
      write->answered_at = event.at;
      if (key.newest == nullptr || key.newest->invoked < write->invoked) key.newest = write;
    }
  }

  // Forgets the writes that were already overwritten at the previous call.
  void settle(const replay::Horizon& /*horizon*/) final {
    if (is_finishing_) return;  // the final reads point to their writes
    const std::uint64_t before = std::exchange(settled_at_, now_);
    std::set<const ValueWrite*> in_use = repeated_;
    for (const auto& [client, write] : open_)
      in_use.insert(write);
    for (auto& [name, key] : keys_) {
      key.values.forget_overwritten(
          [before](const ValueWrite& write) { return write.acknowledged < before; },
          [&in_use](const ValueWrite& write) { return in_use.contains(&write); });
    }
  }

 protected:
  static constexpr std::uint64_t kNever = UINT64_MAX;
  // Times count the lines of the history.
  struct ValueWrite {
    std::string name;
    std::string shown{};  // its value
    bool deletes = false;
    std::uint64_t invoked = 0;
    std::uint64_t acknowledged = 0;
    bool failed = false;
    raft::NodeId node{};
    evidence::Where where{};
    raft::Time invoked_at{};
    raft::Time answered_at{};

    Write as_write() const { return {invoked_at, node}; }
  };
  using Parts = WrittenValues<ValueWrite>::Parts;

  virtual bool applies() const { return true; }
  virtual void on_read_invoked(const evidence::Operation& /*read*/) {}
  // Of the writes that were acknowledged before the read began, `newest` began last.
  virtual void on_read(const evidence::Operation& read, const Parts& parts,
                       const ValueWrite* newest) = 0;

  Conclusion judged_reads() const {
    if (reads_ == 0) return {{}, {}, false};
    return having_seen(fmt::format("{} checked by value", evidence::count(reads_, "read")));
  }
  std::uint64_t writes() const { return writes_; }
  // The finish repeats such a read until the node has caught up, or its time is over.
  bool is_repeated(const evidence::Operation& read) const {
    return read.client == kFinalReader &&
           !(read.key == "probe" ? model().fresh_probe : model().fresh_reads);
  }

  // "n2 answered the read c1/7 of "k1" with "c3.4""
  static std::string answer_of(const evidence::Operation& read) {
    return fmt::format("{} answered the read {} of {} with {}", node::node_name(read.node),
                       evidence::request_name(read.client, read.request),
                       evidence::in_quotes(read.key),
                       read.value.empty() ? "no value" : evidence::in_quotes(read.value));
  }
  static Violation wrong_answer(const Metric& metric, const evidence::Operation& read,
                                std::string account, std::vector<evidence::Where> more = {}) {
    more.insert(more.begin(), read.where);
    return {.broken = {*metric.rule},
            .account = std::move(account),
            .lines = std::move(more),
            .seen = read.at,
            .nodes = {{read.node, read.at}},
            .counted = metric.counted,
            .subject_at = read.at};
  }

  // Reports each write once that the value has twice, or although it had failed.
  void judge_extra_effects(const Metric& metric, std::string_view statement,
                           const evidence::Operation& read, const Parts& parts) {
    constexpr const char* kHadFailed =
        " that had failed. A reply after which a write may still commit is not a rejection";
    std::set<const ValueWrite*> seen;
    for (const ValueWrite* write : parts.writes) {
      if ((seen.insert(write).second && !write->failed) || !repeated_.insert(write).second)
        continue;
      report(
          wrong_answer(metric, read,
                       fmt::format("{} {}, which has the write {}{}.", statement, answer_of(read),
                                   write->name, write->failed ? kHadFailed : " twice"),
                       {write->where}));
    }
  }

  std::uint64_t reads_ = 0;

 private:
  struct Key {
    WrittenValues<ValueWrite> values{{"no write"}};
    ValueWrite* newest = nullptr;
  };

  void invoked(Key& key, const evidence::Operation& event) {
    ++writes_;
    open_[event.client] =
        &key.values.add(event.value, event.op == node::OpKind::append,
                        {.name = evidence::request_name(event.client, event.request),
                         .shown = evidence::in_quotes(event.value),
                         .deletes = event.deletes,
                         .invoked = now_,
                         .acknowledged = kNever,
                         .where = event.where,
                         .invoked_at = event.at});
  }

  std::uint64_t now_ = 0;
  std::uint64_t writes_ = 0;
  std::uint64_t settled_at_ = 0;
  bool is_finishing_ = false;
  std::map<std::string, Key> keys_;
  std::map<std::string, ValueWrite*> open_;  // by client: its write, or `newest` for its read
  std::set<const ValueWrite*> repeated_;
};

// A read misses a write. At the end of the run the write is lost. An earlier miss ends the run
// before the final reads could tell a loss from a stale read, so the write counts as lost only
// if faults have hit the disks of a majority since then.
class NothingMissed final : public ByValues {
 public:
  explicit NothingMissed(bool at_the_end) : at_the_end_(at_the_end) {}

  void on_fault(const evidence::FaultEvent& event) override {
    ends_.on_fault(event);
    if (const auto* started = std::get_if<evidence::RunStarted>(&event.detail))
      has_registers_ = started->workload.empty();
  }

 private:
  static constexpr Metric kLost{
      &kLostRegisterWrite, {}, "final reads missed an acknowledged write"};
  static constexpr Metric kStale{&kStaleRead, {}, "reads were stale"};
  static constexpr Metric kMissed{&kStaleRead, {}, "reads missed an acknowledged write"};
  static constexpr const char* kLostWrite =
      "Lost write (section 5.3): an acknowledged write is never lost.";
  static constexpr const char* kStaleOrLost =
      "Stale read or lost write (sections 8 and 5.3): a read sees every acknowledged write.";

  static constexpr const char* kOnlyStale =
      "Stale read (section 8): a read sees every acknowledged write, as another final read did.";

  // The last line of the history that shows a write.
  struct Sighting {
    std::uint64_t invoked = kNever;  // identifies the write
    raft::Time at{};
    evidence::Where where{};
  };
  // When the latest read of a write began, by the `invoked` of that write.
  using LastReads = std::map<std::uint64_t, raft::Time>;
  struct OpenRead {
    raft::Time began{};
    LastReads earlier;  // of its key
  };
  struct FinalReadsOfKey {
    std::vector<Violation> misses;
    bool has_newest = false;
  };
  // The repeated reads of one key on one node.
  struct Wait {
    raft::Time since{};
    std::optional<Violation> miss{};  // of the last one
  };

  // The final reads ask each server once, and it may lag although its kind does not say so.
  bool may_read_own_copy() const {
    return model().fresh_reads && run().offers(evidence::offer::kWire);
  }

  const char* headline_for(const evidence::Operation& read, bool follows_loss) const {
    if (!at_the_end_ && read.client == kFinalReader) return kOnlyStale;
    return (at_the_end_ && !may_read_own_copy()) || follows_loss ? kLostWrite : kStaleOrLost;
  }

  // Example: n1 answers a final read with an old value, and n2 with the newest. The cluster has not
  // lost that write, so this is a stale read.
  void report_final_misses() {
    for (auto& [key, reads] : final_reads_) {
      const bool is_lost = !reads.has_newest;
      if (is_lost != at_the_end_) continue;
      for (Violation& miss : reads.misses)
        report(std::move(miss));
    }
  }

  const Metric& metric() const {
    if (at_the_end_) return kLost;
    return model().fresh_reads ? kMissed : kStale;
  }

  // Only a permitted loss makes it matter what was read when.
  bool dates_reads() const { return model().fresh_reads && !model().keeps_writes; }

  void on_read_invoked(const evidence::Operation& read) override {
    if (dates_reads()) open_reads_[read.client] = {read.at, last_reads_[read.key]};
  }

  void date_read(const evidence::Operation& read, const ValueWrite& seen,
                 std::optional<Violation>& miss) {
    constexpr std::size_t kKeptWrites = 8;
    const OpenRead& open = open_reads_[read.client];
    for (const auto& [invoked, read_at] : open.earlier) {
      const bool misses_it = miss && seen.acknowledged < invoked;
      if (misses_it) miss->last_read_at = std::max(miss->last_read_at, read_at);
    }
    LastReads& last = last_reads_[read.key];
    last[seen.invoked] = std::max(last[seen.invoked], open.began);
    if (last.size() > kKeptWrites)
      last.erase(std::ranges::min_element(last, {}, &LastReads::value_type::second));
  }

  void on_read(const evidence::Operation& read, const Parts& parts,
               const ValueWrite* newest) override {
    if (parts.writes.empty()) return;
    std::optional<Violation> miss = newest ? miss_of(read, parts, *newest) : std::nullopt;
    if (dates_reads()) date_read(read, *parts.writes.front(), miss);
    if (read.client == kFinalReader && model().fresh_reads && !is_repeated(read)) {
      reads_ += at_the_end_ ? 1U : 0U;
      FinalReadsOfKey& reads = final_reads_[read.key];
      reads.has_newest = reads.has_newest || parts.writes.front() == newest;
      if (miss) reads.misses.push_back(*std::move(miss));
      return;
    }
    if ((read.client == kFinalReader) != at_the_end_) return;
    if (!is_repeated(read)) {
      ++reads_;
      if (miss) report(*std::move(miss));
      return;
    }
    const auto [wait, is_first] = waits_.try_emplace({read.key, read.node}, Wait{read.at});
    reads_ += is_first ? 1U : 0U;
    if (miss && !is_first)
      miss->late = Timing{wait->second.since, (read.at - wait->second.since) / 2};
    // The finish itself says so if a node never shows the probe.
    if (read.key != "probe") wait->second.miss = std::move(miss);
  }

  std::optional<Violation> miss_of(const evidence::Operation& read, const Parts& parts,
                                   const ValueWrite& newest) {
    const ValueWrite& seen = *parts.writes.front();
    if (&seen == &newest && !ends_.empty())
      sightings_[read.key] = {newest.invoked, read.at, read.where};
    if (!missing_.empty()) {
      for (const ValueWrite* write : parts.writes)
        missing_.erase(write->name);
    }
    if (seen.acknowledged > newest.invoked) return std::nullopt;

    Sighting last = sightings_[read.key];
    if (last.invoked != newest.invoked) last = {newest.invoked, newest.answered_at, newest.where};
    const auto cause = ends_.cause_in({newest.invoked_at, last.at, read.at});
    const bool follows_loss = cause && cause->hit_majority_of_disks;
    if (follows_loss && model().fresh_reads && model().keeps_writes && !is_repeated(read))
      missing_.insert(newest.name);
    Violation miss = wrong_answer(
        metric(), read,
        fmt::format("{} {} acknowledged the {} {}. Later {}{}.", headline_for(read, follows_loss),
                    node::node_name(newest.node),
                    newest.deletes ? fmt::format("delete {} of", newest.name)
                                   : fmt::format("write {} of {} to", newest.name, newest.shown),
                    evidence::in_quotes(read.key), answer_of(read),
                    seen.invoked == 0 ? "" : ", the older value of " + seen.name),
        {newest.where, seen.where});
    miss.missing = newest.as_write();
    miss.misses_only_that = true;
    miss.acknowledged = newest.answered_at;
    if (cause) {
      miss.account += fmt::format(" Between the two, {}.", cause->sentence);
      if (last.where != newest.where) miss.lines.push_back(last.where);
      miss.lines.push_back(cause->where);
    }
    return miss;
  }

  // Later writes may hide a loss from the final reads.
  Conclusion conclude(const Ending&) override {
    report_final_misses();
    Conclusion conclusion = judged_reads();
    // Without its end, the finish may not have waited for long enough.
    for (auto& [place, wait] : waits_) {
      if (!wait.miss || !run().end().converged()) continue;
      if (wait.miss->late) {
        report(*std::move(wait.miss));
      } else {
        conclusion.unknown =
            "The node was read only once, so it may just lag: " + wait.miss->account;
      }
    }
    const bool may_be_stale = !at_the_end_ && !model().fresh_reads;
    // With another workload, the only register is the probe.
    const bool shows_zero =
        has_registers_ && (may_be_stale || !epochs_of(run().incidents()).back().is_whole_run());
    conclusion.tallies = {{metric(), reads_, shows_zero}};
    if (at_the_end_ && !missing_.empty()) {
      conclusion.unknown = fmt::format(
          "a read missed the write {} after most disks were hit by a fault, and no later read "
          "shows it",
          *missing_.begin());
    }
    return conclusion;
  }

  bool at_the_end_;
  bool has_registers_ = true;
  NodeExits ends_;
  std::map<std::pair<std::string, raft::NodeId>, Wait> waits_;
  std::map<std::string, FinalReadsOfKey> final_reads_;
  std::map<std::string, Sighting> sightings_;    // by key
  std::map<std::string, LastReads> last_reads_;  // by key
  std::map<std::string, OpenRead> open_reads_;   // by client
  std::set<std::string> missing_;                // names of writes that were missed after a loss
};

class OnceInValues final : public ByValues {
  void on_read(const evidence::Operation& read, const Parts& parts, const ValueWrite*) override {
    if (!parts.writes.empty()) ++reads_;
    judge_extra_effects(
        {&kExtraEffect, {}, {}},
        "Exactly once (section 8): a command takes effect at most once, and a failed one never.",
        read, parts);
  }
  Conclusion conclude(const Ending&) override {
    ledger().count(kExtraEffect, reads_);
    return judged_reads();
  }
};

// Under a weaker model, the check `linearizable` leaves out some reads, and damage to a server's
// files may excuse it. Nothing allows a value that nobody wrote.
class OnlyWrittenValues final : public ByValues {
  static constexpr Metric kRepeated{
      &kRepeatedWrite, {}, "writes took effect twice, or although they had failed"};

  void on_read(const evidence::Operation& read, const Parts& parts, const ValueWrite*) override {
    if (!has_weaker_model()) judge_refusals(read, parts);
    if (!has_weaker_model() && !has_damage_) return;
    if (parts.is_garbage || !parts.writes.empty()) ++reads_;
    if (parts.is_garbage) {
      Violation garbage =
          wrong_answer({&kUnwrittenValue, {}, {}}, read,
                       fmt::format("Unwritten value: {}, which no client wrote.", answer_of(read)));
      garbage.needs_whole_evidence = true;
      return report(std::move(garbage));
    }
    if (!has_weaker_model()) return;
    judge_extra_effects(
        kRepeated, "Repeated write: a write takes effect at most once, and a failed one never.",
        read, parts);
  }

  void judge_refusals(const evidence::Operation& read, const Parts& parts) {
    ledger().count(kRefusedWrite);
    const auto refused = std::ranges::find_if(parts.writes, &ValueWrite::failed);
    if (refused == parts.writes.end() || std::exchange(has_shown_refused_write_, true)) return;
    const ValueWrite& write = **refused;
    report(wrong_answer(
        {&kRefusedWrite, {}, {}}, read,
        fmt::format(
            "{} {} refused the write {} of {}, and later {}. A leader that is deposed cannot know "
            "whether its open writes will commit. If that reply means just this, the kind must not "
            "list it as `refused`.",
            kRefusedWrite.with_source(), node::node_name(write.node), write.name, write.shown,
            answer_of(read)),
        {write.where}));
  }

  void on_fault(const evidence::FaultEvent& event) override {
    const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail);
    if (killed != nullptr &&
        (killed->how == node::ProcessEnd::damaged || killed->how == node::ProcessEnd::wiped))
      has_damage_ = true;
  }

  bool applies() const override {
    return has_weaker_model() || run().offers(evidence::offer::kCreates);
  }
  bool has_weaker_model() const {
    return !model().fresh_reads || !model().writes_once || !model().keeps_writes;
  }

  Conclusion conclude(const Ending&) override {
    Conclusion conclusion = judged_reads();
    ledger().count(kUnwrittenValue, reads_);
    conclusion.tallies = {{kRepeated, writes()}};
    return conclusion;
  }

  bool has_damage_ = false;
  bool has_shown_refused_write_ = false;
};

class SameEverywhere final : public ByValues {
  static constexpr const char* kRule =
      "Convergence: after the faults, the cluster takes writes and all nodes give the same "
      "answers.";
  static constexpr Metric kDiffer{&kAnswersDiffer, {}, "final reads differed between nodes"};

  struct Answer {
    evidence::Operation read;
    const ValueWrite* write = nullptr;  // the last one in its value
    raft::Time since{};                 // the node's first answer for this key
    bool is_unchanged = false;          // since the node's answer before
  };

  void on_read(const evidence::Operation& read, const Parts& parts, const ValueWrite*) override {
    if (read.client != kFinalReader) return;
    ++reads_;
    answering_.insert(read.node);
    Answer answer{read, parts.writes.empty() ? nullptr : parts.writes.front(), read.at};
    if (!is_repeated(read)) {
      if (last_.read.key == read.key) compare(last_, answer);
      last_ = std::move(answer);
    } else if (read.key != "probe") {
      const auto [place, is_first] = repeated_reads_[read.key].try_emplace(read.node, answer);
      answer.since = place->second.since;
      answer.is_unchanged = !is_first && place->second.read.value == read.value;
      place->second = std::move(answer);
    }
  }

  void on_fault(const evidence::FaultEvent& event) override {
    report_overdue("convergence", event);
    if (std::holds_alternative<evidence::RunEnded>(event.detail)) ended_at_ = event.at;
  }

  void on_node(const evidence::NodeEvent& event) override {
    members_.on_node(event);
    if (const replay::wire::Step* step = run().wire().step()) lagging_.on_step(*step);
  }

  void compare(const Answer& before, const Answer& after) {
    if (before.read.value == after.read.value) return;
    // A write without an answer may take effect between two reads.
    const bool is_answered = after.write != nullptr && after.write->acknowledged != kNever;
    if (!is_answered && !after.is_unchanged) return;
    Violation violation = wrong_answer(
        kDiffer, after.read,
        fmt::format("{} But {}, and {}.", kRule, answer_of(before.read), answer_of(after.read)),
        {before.read.where});
    // One of the nodes lacks the later write.
    for (const ValueWrite* write : {before.write, after.write})
      if (write != nullptr) violation.missing = std::max(violation.missing, {write->as_write()});
    if (after.since < after.read.at)
      violation.late = Timing{after.since, (after.read.at - after.since) / 2};
    report(std::move(violation));
  }

  // Only where the finish has waited: one stale answer shows nothing.
  void compare_repeated_reads() {
    for (const auto& [key, by_node] : repeated_reads_) {
      std::vector<const Answer*> answers;
      for (const auto& [node, answer] : by_node)
        if (answer.is_unchanged) answers.push_back(&answer);
      std::ranges::sort(answers, {}, [](const Answer* one) { return one->read.where; });
      for (std::size_t i = 1; i < answers.size(); ++i)
        compare(*answers[i - 1], *answers[i]);
    }
  }

  Conclusion conclude(const Ending&) override {
    const replay::RunEnd& end = run().end();
    for (Violation& violation : lagging_.judge(run(), ledger()))
      report(std::move(violation));
    if (auto difference = members_.difference_in_step(run().incidents()))
      report(*std::move(difference));
    if (end.convergence_not_wanted()) return {{}, {}, false};
    Conclusion conclusion;
    conclusion.tallies = {{kDiffer, reads_}};
    if (end.converged()) {
      ledger().count(kNoService);
      ledger().count(kMemberDown, answering_.size());
      // A node that lags can relay a fresh read.
      const bool shows_lag = !model().fresh_probe || run().offers(evidence::offer::kReplicas) ||
                             run().offers(evidence::offer::kWire);
      ledger().count(kMemberBehind, shows_lag ? answering_.size() : 0);
      if (!shows_lag && answering_.size() > 1)
        suspend(kMemberBehind, run().incidents().start(), "a node that lags may pass its reads on");
      compare_repeated_reads();
      if (auto difference = from_servers::final_difference_of_members(run(), answering_, ended_at_))
        report(*std::move(difference));
      conclusion.saw = fmt::format("{}, answered by {}", evidence::count(reads_, "final read"),
                                   evidence::count(answering_.size(), "node"));
    } else if (!end.not_converged()) {
      conclusion.unknown = "the run ended before the nodes converged";
    } else {
      conclusion.unknown = judge_lack_of_service(end);
    }
    return conclusion;
  }

  // Returns why it proves nothing, or reports it.
  std::string judge_lack_of_service(const replay::RunEnd& end) {
    const evidence::NotConverged& outcome = *end.not_converged();
    if (outcome.damaged) return outcome.observed;
    const std::string message = fmt::format("{} But {}.", kRule, outcome.observed);
    if (outcome.catching_up)
      return message + " The nodes did answer late: `finish: {timeout: ...}` gives them more time.";
    report({.broken = {kNoService},
            .account = message,
            .lines = {end.where()},
            .seen = end.at(),
            .late = Timing{end.at()}});
    return {};
  }

  raft::Time ended_at_{};
  from_servers::MemberLists members_;
  from_servers::LaggingMembers lagging_;
  Answer last_;
  std::map<std::string, std::map<raft::NodeId, Answer>> repeated_reads_;  // the last ones, by key
  std::set<raft::NodeId> answering_;
};

}  // namespace

std::unique_ptr<Check> acknowledged_writes_survive() {
  return std::make_unique<NothingMissed>(true);
}

std::unique_ptr<Check> no_stale_read() {
  return std::make_unique<NothingMissed>(false);
}

std::unique_ptr<Check> exactly_once() {
  return std::make_unique<OnceInValues>();
}

std::unique_ptr<Check> only_written_values() {
  return std::make_unique<OnlyWrittenValues>();
}

std::unique_ptr<Check> convergence() {
  return std::make_unique<SameEverywhere>();
}

}  // namespace checks::from_clients
