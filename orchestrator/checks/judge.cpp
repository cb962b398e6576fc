// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/checks/judge.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/check.h"
#include "orchestrator/checks/consistency/comparison.h"
#include "orchestrator/checks/disk/files.h"
#include "orchestrator/checks/points/reached_points.h"
#include "orchestrator/checks/run_facts.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/workloads/workload.h"
#include "raft/assert.h"

namespace checks {
namespace {

// Such a reply is an error message or a wrong answer. Only the kind can tell.
std::optional<CheckResult> doubt_on_replies(const replay::Replay& run) {
  for (const replay::UnclearReplies::Shape& shape : run.unclear_replies().to_clients()) {
    if (shape.reply.doubt != node::UnclearReply::Doubt::may_be_wrong_value) continue;
    return CheckResult{"replies",
                       Verdict::unknown,
                       {},
                       fmt::format("A `{}` got {}, which is wrong unless it is an error. {}",
                                   shape.reply.request, shape.reply.condition, shape.reply.advice),
                       {shape.where}};
  }
  return std::nullopt;
}

// A missed premise ends the run, so other checks may have had nothing to see. That is no doubt.
bool has_doubt_of_its_own(const CheckResult& check) {
  const bool is_about_evidence = is_about(check.name, about::kEvidence | about::kCrashes);
  return check.verdict == Verdict::unknown && (is_about_evidence || !check.excused.empty());
}

}  // namespace

// Passes each event to every check. The run_started line, which comes first, names the checks.
class Judge::Impl final : public evidence::Observer {
 public:
  Impl(const std::filesystem::path& folder, Depth depth, std::size_t remembered)
      : folder_(folder), reader_(folder), replay_(remembered, workloads::class_of) {
    if (depth != Depth::files) return;
    mandatory_.push_back({"files", files(folder)});
    mandatory_.back().check->attach(replay_);
  }

  explicit Impl(evidence::MemoryLogs& logs)
      : reader_(logs), replay_(replay::kRemembered, workloads::class_of) {}

  void also_notify(evidence::Observer& observer) { guest_ = &observer; }

  const std::vector<std::string>& look() {
    reader_.read(*this);
    for (const NamedCheck& c : checks_) {
      const bool known = std::find(failed_.begin(), failed_.end(), c.name) != failed_.end();
      if (c.check->failed() && !known) failed_.push_back(c.name);
    }
    return failed_;
  }

  void read_before(evidence::Time written) { reader_.read_before(written, *this); }

  void on_fault(const evidence::FaultEvent& event) override {
    facts_.on_fault(event);
    if (event.where.line == 1) choose_comparisons();
    replay_.on_fault(event);
    points_.on_fault(event);
    if (checks_.empty()) choose_checks();
    notify_checks(&evidence::Observer::on_fault, event);
  }
  void on_operation(const evidence::Operation& event) override {
    replay_.on_operation(event);
    points_.on_operation(event);
    notify_checks(&evidence::Observer::on_operation, event);
  }
  void on_network(const evidence::NetworkEvent& event) override {
    facts_.on_network(event);
    replay_.on_network(event);
    points_.on_network(event);
    notify_checks(&evidence::Observer::on_network, event);
  }
  void on_node(const evidence::NodeEvent& event) override {
    facts_.on_node(event);
    replay_.on_node(event);
    points_.on_node(event);
    notify_checks(&evidence::Observer::on_node, event);
  }

  void on_caught_up() override {
    if (guest_) guest_->on_caught_up();
    points_.on_caught_up();
    const auto horizon = replay_.next_horizon();
    if (!horizon) return;
    if (!only_check_.empty()) return replay_.forget(*horizon);
    for (const NamedCheck& c : checks_)
      c.check->settle(*horizon);
    for (const NamedCheck& c : mandatory_)
      c.check->settle(*horizon);
    replay_.forget(*horizon);
  }

  // In place of look() and finish().
  bool will_fail_to_progress() {
    judges_only_progress_ = true;
    mandatory_.clear();
    look();
    // After a convergence, the check compares the lines that nodes with squall's store log when
    // they stop.
    return std::ranges::any_of(checks_, [this](const NamedCheck& c) {
      if (is_about(c.name, about::kCrashes)) {
        return std::ranges::any_of(c.check->finish(c.name, {true, {}}).broken,
                                   [](const BrokenRule& one) { return one.rule != kCrashed.id; });
      }
      const bool can_conclude = is_about(c.name, about::kOutages) || !replay_.end().converged() ||
                                !replay_.offers(evidence::offer::kStore);
      return c.check->failed() ||
             (can_conclude && c.check->finish(c.name, {true, {}}).verdict == Verdict::fail);
    });
  }

  Result finish() {
    look();
    const evidence::Damage damage = reader_.damage();
    const std::string gap = damage.found.empty() ? facts_.gap() : damage.found.front();
    std::string contradiction =
        gap.empty() ? facts_.contradiction(reader_.client_without_outcome()) : "";
    if (gap.empty() && contradiction.empty()) contradiction = first_of(of_harness_);
    const std::string unsound = gap.empty() ? contradiction : gap;
    const auto conclude = [&](const NamedCheck& c) {
      if (c.relies_on && !reader_.records(*c.relies_on)) {
        return CheckResult{c.name, Verdict::not_applicable, {}, {}, {}};
      }
      const Ending ending{unsound.empty(), c.rests_on_absence ? unsound : contradiction};
      CheckResult result = c.check->finish(c.name, ending);
      return c.check->needs_whole_run() ? judge_whole_run(c.name, ending) : result;
    };
    Result result;
    for (const NamedCheck& c : checks_)
      result.checks.push_back(conclude(c));
    result.verdict = overall(result.checks);
    FaultCounts effects;
    for (const NamedCheck& c : mandatory_) {
      CheckResult mandatory = conclude(c);
      effects.merge(mandatory.effects);
      add(result, std::move(mandatory));
    }
    std::string problem = unsound.empty() ? facts_.cut_short(result) : unsound;
    if (problem.empty()) problem = first_of(of_nodes_);
    if (!unknown_check_.empty()) {
      add(result, {"checks", Verdict::unknown, {}, unknown_check_, {}});
    }
    const std::string saw = fmt::format("{} read", evidence::count(damage.lines, "line"));
    if (!problem.empty()) add(result, {"evidence", Verdict::unknown, saw, problem, {}});
    if (auto replies = doubt_on_replies(replay_)) add(result, *std::move(replies));
    result.is_not_reached = result.verdict == Verdict::unknown && facts_.has_missed_premise() &&
                            replay_.disks().stopped_on_lost_cache().empty() &&
                            std::ranges::none_of(result.checks, has_doubt_of_its_own);
    result.points = points_.finish();
    // After any other verdict, the points that the run has missed would only distract.
    if (result.verdict == Verdict::pass && facts_.started()) {
      if (auto points = points_.result_for(facts_.started()->points))
        add(result, *std::move(points));
      result.is_not_reached = result.verdict == Verdict::unknown;
    }
    facts_.fill(result);
    result.operations = operations_of(replay_);
    result.operations.effects = std::move(effects);
    return result;
  }

 private:
  CheckResult judge_whole_run(const std::string& check, const Ending& ending) const {
    RAFT_ASSERT(!folder_.empty());  // only squall's own Raft runs in memory
    Impl again(folder_, Depth::evidence, replay::kRemembered);
    again.only_check_ = check;
    again.look();
    RAFT_ASSERT(!again.checks_.empty());
    return again.checks_.front().check->finish(check, ending);
  }

  void choose_checks() {
    const auto& started = facts_.started();
    // No program has squall's store and its files, and a check costs time for each event.
    const CheckTraits::Runs elsewhere = replay_.offers(evidence::offer::kStore)
                                            ? CheckTraits::on_programs
                                            : CheckTraits::on_own_store;
    std::erase_if(mandatory_,
                  [&](const NamedCheck& c) { return traits_of(c.name).runs == elsewhere; });
    auto checks =
        make_checks(started && started->checks ? *started->checks : checks::check_names(), replay_);
    if (!checks) {
      unknown_check_ = checks.error();
      checks = make_checks(checks::check_names(), replay_);
    }
    checks_ = *std::move(checks);
    if (!only_check_.empty()) {
      std::ranges::move(mandatory_, std::back_inserter(checks_));
      mandatory_.clear();
      std::erase_if(checks_, [this](const NamedCheck& c) { return c.name != only_check_; });
      return;
    }
    if (judges_only_progress_) {
      std::erase_if(checks_, [](const NamedCheck& c) {
        return !is_about(c.name, about::kProgress | about::kCrashes);
      });
      return;
    }
    if (!started || started->workload.empty()) return;
    if (auto check = make_workload_check(started->workload, replay_)) {
      checks_.insert(checks_.begin(), *std::move(check));
    } else {
      unknown_check_ = fmt::format("there is no check for the workload '{}'", started->workload);
    }
  }

  // Evidence that names no kind of node was written by another tool, which may log less.
  void choose_comparisons() {
    const auto& started = facts_.started();
    if (!started || started->kind.empty()) return;
    of_harness_.push_back(compare_course());
    of_harness_.push_back(compare_processes());
    if (reader_.records(evidence::Fact::confirmed_faults)) of_harness_.push_back(compare_rules());
    of_nodes_.push_back(compare_receipts());
    if (!started->is_squall_node()) return;
    of_nodes_.push_back(compare_answers(replay_));
    of_nodes_.push_back(compare_stalls());
  }

  static std::string first_of(const std::vector<std::unique_ptr<Comparison>>& comparisons) {
    for (const auto& comparison : comparisons)
      if (const std::string& found = comparison->finish(); !found.empty()) return found;
    return {};
  }

  template <class Event>
  void notify_checks(void (evidence::Observer::*on_event)(const Event&), const Event& event) {
    if (guest_) (guest_->*on_event)(event);
    for (NamedCheck& c : checks_)
      (c.check.get()->*on_event)(event);
    for (NamedCheck& c : mandatory_)
      (c.check.get()->*on_event)(event);
    for (const auto& comparison : of_harness_)
      (comparison.get()->*on_event)(event);
    for (const auto& comparison : of_nodes_)
      (comparison.get()->*on_event)(event);
  }

  // Adds a result that can make the verdict worse, but never turn it into a pass. For example, that
  // all faults took effect does not show that the cluster is correct.
  static void add(Result& result, CheckResult mandatory) {
    if (mandatory.verdict == Verdict::fail) result.verdict = Verdict::fail;
    if (mandatory.verdict == Verdict::unknown && result.verdict == Verdict::pass) {
      result.verdict = Verdict::unknown;
    }
    const bool says_something = mandatory.verdict != Verdict::not_applicable ||
                                std::ranges::any_of(mandatory.ledger, &LedgerEntry::is_suspended);
    if (says_something) result.checks.push_back(std::move(mandatory));
  }

  std::filesystem::path folder_;
  evidence::RunReader reader_;
  RunFacts facts_;
  replay::Replay replay_;
  ReachedPoints points_{replay_};
  std::vector<NamedCheck> checks_;
  std::vector<NamedCheck> mandatory_ = make_mandatory_checks(replay_);
  std::vector<std::unique_ptr<Comparison>> of_harness_;
  std::vector<std::unique_ptr<Comparison>> of_nodes_;
  std::vector<std::string> failed_;
  std::string unknown_check_;
  std::string only_check_;  // see judge_whole_run()
  evidence::Observer* guest_ = nullptr;
  bool judges_only_progress_ = false;
};

Judge::Judge(const std::filesystem::path& folder, Depth depth, std::size_t remembered)
    : impl_(std::make_unique<Impl>(folder, depth, remembered)) {}
Judge::Judge(evidence::MemoryLogs& logs) : impl_(std::make_unique<Impl>(logs)) {}

Judge::~Judge() = default;

void Judge::also_notify(evidence::Observer& observer) {
  impl_->also_notify(observer);
}

const std::vector<std::string>& Judge::look() {
  return impl_->look();
}

void Judge::read_before(evidence::Time written) {
  impl_->read_before(written);
}

Result Judge::finish() {
  return impl_->finish();
}

Result judge(const std::filesystem::path& folder, Depth depth) {
  Result result = Judge(folder, depth).finish();
  result.growth = growth_in(evidence::read_resources(folder));
  return result;
}

bool will_fail_to_progress(const std::filesystem::path& folder) {
  return Judge(folder).impl_->will_fail_to_progress();
}

}  // namespace checks
