// SPDX-License-Identifier: Apache-2.0
// The user's own test commands run to their ends, exit with 0, and fail no assertion. At least one
// of them must have met the faults, or their pass would say nothing.
//
//   a command exits with 1 after a fault                    tests.exit_code
//   it does so in a run without faults                      tests.without_faults
//   one of its tests fails, and then the runner hangs       tests.exit_code
//   all commands have passed before the first fault         unknown
//   they pass, but none reaches a node after that fault     unknown
//   a test fails after squall has refused one of its steps  unknown
//   a test passes although one of its steps has failed      unknown
#include <map>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/checks/servers/from_servers.h"
#include "orchestrator/evidence/describe.h"
#include "raft/assert.h"

namespace checks::from_servers {
namespace {

const Rule kTestExit{"tests.exit_code", Rule::safety, "The tests",
                     "each test command exits with 0, and none of its tests fails."};
const Rule kTestAssertion{"tests.assertion", Rule::safety, "The tests",
                          "no test command fails an Antithesis assertion."};
const Rule kTestWithoutFaults{"tests.without_faults", Rule::safety, "The tests",
                              "each test command passes while there is no fault."};

class TestsPass final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    if (const auto* test = std::get_if<evidence::TestEvent>(&event.detail)) on_test(event, *test);
    if (const auto* ended = std::get_if<evidence::RunEnded>(&event.detail))
      is_complete_ = ended->reason == evidence::RunEnded::Reason::completed;
    if (std::holds_alternative<evidence::StepFired>(event.detail)) {
      has_steps_ = true;
      if (!has_faults_) calm_until_ = event.at;
    }
    const auto* fault = std::get_if<evidence::FaultStarted>(&event.detail);
    if (fault != nullptr || std::holds_alternative<evidence::NodeKilled>(event.detail)) {
      has_faults_ = true;
      report_failures();
    }
    if (fault == nullptr) return;
    // A fault of `while_starting` is over before any test begins.
    if (commands_.empty()) return;
    Disturbances& some =
        fault->fault == evidence::FaultStarted::kMaintenance ? commands_run_ : faults_;
    if (some.begun == 0) some.first_at = event.at;
    ++some.begun;
  }

 private:
  using News = node::TestNews;
  struct Disturbances {
    std::uint64_t begun = 0;  // since the first test began
    std::uint64_t met = 0;    // those of them before the end of a test
    raft::Time first_at{};
  };
  struct Failure {
    const Rule* rule = nullptr;
    std::string detail;
    std::string account;
    evidence::Where where;
    raft::Time at;
    std::optional<raft::Time> ended{};  // of a test within a suite, if its runner told at once
  };

  // A `run` step may be harmless, so it counts only in a run that has nothing else.
  Disturbances disturbances() const { return faults_.begun > 0 ? faults_ : commands_run_; }

  void on_test(const evidence::FaultEvent& event, const evidence::TestEvent& test) {
    const node::TestReport& report = test.report;
    if (report.what == News::started) running_[report.id] = test.command;
    if (node::ends_test(report.what)) {
      running_.erase(report.id);
      if (report.what != News::passed) release_cases(report.id);
    }
    switch (report.what) {
      case News::started:
        commands_.insert(test.command);
        return;
      case News::passed:
        ++passed_;
        faults_.met = faults_.begun;
        commands_run_.met = commands_run_.begun;
        if (!report.reached_no_node) last_contact_ = event.at - raft::Duration(report.idle_us);
        return;
      case News::failed:
        if (!failed_cases_[report.id].empty() || refused_.contains(report.id)) return;
        return found(kTestExit, test.command, event, test);
      case News::case_ended:
        return on_case(event, test);
      case News::assertion_failed:
        return found(kTestAssertion, report.assertion, event, test);
      case News::sometimes_missed:
      case News::sometimes_held:
        sometimes_[report.assertion] |= report.what == News::sometimes_held;
        return;
      case News::not_loaded:
      case News::unfinished:
      case News::unreadable_assertion:
      case News::overwritten_assertions:
        if (unjudged_.empty()) unjudged_ = evidence::sentence_of(test);
        return;
      case News::step:
        tests_take_steps_ = true;
        return;
      case News::step_refused:
        refused_[report.id].insert(report.test.name);
        [[fallthrough]];
      case News::step_failed:
        if (unjudged_.empty()) unjudged_ = evidence::sentence_of(test);
        return;
      case News::step_abandoned:
        return;
      case News::unmodelled:
        unmodelled_ = evidence::sentence_of(test);
        return;
    }
  }

  void on_case(const evidence::FaultEvent& event, const evidence::TestEvent& news) {
    const node::TestCase& test = news.report.test;
    node::TestCase::Outcome& highest = highest_outcomes_[news.command];
    highest = std::max(highest, test.outcome);
    const bool has_failed = test.outcome == node::TestCase::Outcome::failed;
    if (!has_failed && !test.is_retry) return;
    std::vector<Failure>& failures = failed_cases_[news.report.id];
    std::erase_if(failures, [&](const Failure& one) { return one.detail == test.name; });
    if (!has_failed || had_step_refused(news.report.id, test.name)) return;
    failures.push_back({.rule = &kTestExit,
                        .detail = test.name,
                        .account = evidence::failure_of(test),
                        .where = event.where,
                        .at = event.at});
    if (test.ended_us > 0) failures.back().ended = raft::Time(test.ended_us);
  }

  // A step without the name of its test may belong to any test of the command.
  bool had_step_refused(std::uint64_t id, const std::string& test) const {
    const auto names = refused_.find(id);
    if (names == refused_.end()) return false;
    // Go's results have the package before the name that a test knows.
    return std::ranges::any_of(names->second,
                               [&](const std::string& name) { return test.ends_with(name); });
  }

  bool precedes_faults(const Failure& failure) const {
    return failure.ended && *failure.ended < calm_until_ &&
           !run().incidents().circumstances().members_may_change;
  }

  bool are_all_skipped() const {
    return std::ranges::all_of(commands_, [this](const std::string& command) {
      return highest_outcomes_.contains(command) &&
             highest_outcomes_.at(command) == node::TestCase::Outcome::skipped;
    });
  }

  // A change of the members disturbs clients too, though it is no fault.
  bool is_calm() const {
    return !has_faults_ && !(has_steps_ && run().incidents().circumstances().members_may_change);
  }

  void found(const Rule& rule, const std::string& detail, const evidence::FaultEvent& event,
             const evidence::TestEvent& test) {
    std::string account =
        fmt::format("{}. Its output is in nodes/client.stderr.", evidence::sentence_of(test));
    if (!unmodelled_.empty()) account += fmt::format(" Before that, {}.", unmodelled_);
    unreported_.push_back({.rule = &rule,
                           .detail = detail,
                           .account = std::move(account),
                           .where = event.where,
                           .at = event.at});
    // A fault is logged once it is confirmed, but a server closes its port long before it exits.
    // The run waits for that confirmation, so defer the report until a fault or the end is logged.
    if (!is_calm()) report_failures();
  }

  // A violation stops the run, so those of a suite wait until its other tests have had their turn.
  void release_cases(std::uint64_t id) {
    if (!failed_cases_.contains(id)) return;
    std::ranges::copy(failed_cases_[id], std::back_inserter(unreported_));
    if (!is_calm()) report_failures();
  }

  void report_failures() {
    for (const Failure& failure : std::exchange(unreported_, {})) {
      const bool was_calm = is_calm() || precedes_faults(failure);
      const std::string_view when = was_calm ? "Without any fault" : "Under faults";
      report({.broken = {was_calm ? kTestWithoutFaults : *failure.rule, failure.detail},
              .account = fmt::format("{}, {}", when, failure.account),
              .lines = {failure.where},
              .seen = failure.at});
    }
  }

  Conclusion conclude(const Ending& /*ending*/) override {
    for (const auto& [id, command] : running_)
      release_cases(id);
    report_failures();
    if (commands_.empty()) return {.applies = false};
    ledger().count(kTestExit, passed_);
    std::vector<std::string> missed;
    for (const auto& [message, has_held] : sometimes_) {
      if (!has_held) missed.push_back('\'' + message + '\'');
    }
    std::string saw = fmt::format("{} of {} passed", evidence::count(passed_, "run"),
                                  evidence::count(commands_.size(), "command"));
    if (const Disturbances faults = disturbances(); faults.begun > 0)
      saw += fmt::format(", after {} of {}", faults.met, evidence::count(faults.begun, "fault"));
    if (passed_ > 0 && !last_contact_) saw += "; no test reached a node";
    if (!missed.empty()) saw += fmt::format("; never reached: {}", fmt::join(missed, ", "));
    return having_seen(std::move(saw), why_unjudged());
  }

  std::string why_unjudged() const {
    if (!unjudged_.empty()) return unjudged_;
    if (!running_.empty())
      return fmt::format("the run ended before the test {} did", running_.begin()->second);
    if (!is_complete_) return "the run ended before all tests had their turn";
    if (are_all_skipped()) return "the suite skipped all its tests";
    // A test that takes steps chooses when it meets the cluster, as a scenario does.
    if (tests_take_steps_) return {};
    const Disturbances faults = disturbances();
    RAFT_ASSERT(faults.met <= faults.begun);
    if (faults.met == 0 && faults.begun > 0) {
      return "the tests had ended before the first fault began. Let them run longer, or begin a "
             "name with serial_driver_ to have it repeated";
    }
    if (last_contact_ >= faults.first_at || !has_ports()) return {};
    return fmt::format(
        "no test reached a node{}, so they have tested nothing. $SQUALL_NODES has the names of the "
        "nodes, and localhost is none of them",
        last_contact_ ? " after the first fault" : "");
  }

  // Otherwise a test can only use files or Unix sockets, which squall does not see.
  bool has_ports() const {
    std::set<raft::NodeId> without;
    for (const auto& notice : run().incidents().notices()) {
      if (notice.detail == node::Notice::has_no_port) without.insert(notice.node);
    }
    return without.size() < run().incidents().nodes();
  }

  std::set<std::string> commands_;
  std::map<std::uint64_t, std::string> running_;
  std::map<std::string, bool> sometimes_;  // whether each has held
  std::uint64_t passed_ = 0;
  std::string unjudged_;                    // the first reason
  std::string unmodelled_;                  // the last such behaviour
  std::optional<raft::Time> last_contact_;  // of a test that passed, with a node
  std::map<std::string, node::TestCase::Outcome> highest_outcomes_;  // by command
  raft::Time calm_until_{};  // when the step of the first fault began
  bool has_faults_ = false;
  bool has_steps_ = false;
  bool tests_take_steps_ = false;
  std::map<std::uint64_t, std::set<std::string>>
      refused_;  // names of tests, by their command's run
  std::vector<Failure> unreported_;
  std::map<std::uint64_t, std::vector<Failure>> failed_cases_;  // by the run of their command
  Disturbances faults_;
  Disturbances commands_run_;  // by `run` steps
  bool is_complete_ = false;
};

}  // namespace

std::unique_ptr<Check> tests() {
  return std::make_unique<TestsPass>();
}

}  // namespace checks::from_servers
