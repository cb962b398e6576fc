// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/tests/test_runner.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/steps/running_step.h"

namespace run {

Running await_tests() {
  return wait_until([](RunContext& context) {
    context.tests()->run_due();
    return context.tests()->is_stage_over();
  });
}

void TestRunner::begin_first() {
  enter(Stage::first);
  composer_.begin_first();
}

void TestRunner::begin_drivers() {
  enter(Stage::drivers);
  takes_steps_ = true;
  composer_.begin_drivers();
  run_due();
}

bool TestRunner::awaits_steps() {
  if (!scenario::is_led_by_tests(run_.scenario()) && !steps_.has_taken_any()) return false;
  if (stage_ == Stage::drivers) {
    enter(Stage::stepping);
    composer_.wind_down();
  }
  run_due();
  return !is_stage_over();
}

void TestRunner::end_steps() {
  takes_steps_ = false;
  steps_.give_up();
}

void TestRunner::begin_closing() {
  enter(Stage::closing);
  composer_.wind_down();
}

bool TestRunner::is_stage_over() const {
  return has_given_up_ ||
         (is_host_ready_ && stage_ != Stage::closing && composer_.is_idle() && !steps_.is_busy());
}

void TestRunner::on_message(const node::FromNode& message) {
  if (const auto* report = std::get_if<node::TestReport>(&message)) on_report(*report);
  if (!std::holds_alternative<node::Ready>(message)) return;
  is_host_ready_ = true;
  run_.send(node::kClientHost, node::Go{});
}

void TestRunner::on_disk_report(const node::DiskReport& report) {
  if (report.effect != node::DiskEffect::differed && report.effect != node::DiskEffect::preempted)
    return;
  run_.record(evidence::TestEvent{{}, {0, node::TestNews::unmodelled, {}, report.text}});
}

void TestRunner::run_due() {
  if (!is_host_ready_ || has_given_up_) return;
  for (auto& [id, one] : running_) {
    if (!has_deadlines() || run_.now() < deadline_of(one)) continue;
    if (one.is_overdue) return on_report({id, node::TestNews::unfinished});
    one.is_overdue = true;
    return run_.send(node::kClientHost, node::Maintain{id, {}, {}});
  }
  if (stage_ == Stage::closing && composer_.is_idle()) {
    enter(Stage::last);
    composer_.begin_last();
  }
  // The next command must not meet the faults of the last one.
  if (running_.empty() && steps_.is_busy()) return;
  while (const std::optional<std::size_t> next = composer_.start_next(run_.now())) {
    const scenario::TestCommand& command = tests_.commands.at(*next);
    running_[++last_id_] = {*next, run_.now()};
    on_report({last_id_, node::TestNews::started});
    run_.send(node::kClientHost, node::Maintain{last_id_, command.name(), command.words});
  }
}

std::optional<raft::Time> TestRunner::wake_at() const {
  if (!is_host_ready_ || has_given_up_) return std::nullopt;
  std::optional<raft::Time> next =
      running_.empty() && steps_.is_busy() ? std::nullopt : composer_.wake_at();
  for (const auto& [id, one] : running_) {
    if (has_deadlines()) next = earlier(next, deadline_of(one));
  }
  return next;
}

// While it waits, the limit is always one timeout away.
raft::Duration TestRunner::time_without_steps() const {
  return waited_ +
         (has_deadlines() ? run_.now() - stage_began_ + tests_.timeout : raft::Duration{});
}

void TestRunner::enter(Stage stage) {
  if (has_deadlines()) waited_ += run_.now() - stage_began_;
  stage_ = stage;
  stage_began_ = run_.now();
}

raft::Time TestRunner::deadline_of(const Running& one) const {
  constexpr std::chrono::seconds kTimeToReadReports{30};
  return std::max(one.since, stage_began_) + tests_.timeout +
         (one.is_overdue ? kTimeToReadReports : raft::Duration{});
}

void TestRunner::on_report(const node::TestReport& report) {
  const auto one = running_.find(report.id);
  if (one == running_.end()) return;  // its time was up
  const std::size_t command = one->second.command;
  evidence::TestEvent event{tests_.commands.at(command).name(), report};
  const bool ends_one_test = report.what == node::TestNews::step && report.text.empty();
  if (ends_one_test && stage_ == Stage::stepping) one->second.since = run_.now();
  if (report.what == node::TestNews::step) return steps_.on_request(event, takes_steps_);
  if (report.what == node::TestNews::step_abandoned) return steps_.on_abandoned(report.ticket);
  if (one->second.is_overdue && report.what == node::TestNews::unfinished) {
    event.report.text = fmt::format("it still ran after {}{}; --test-timeout gives it more time",
                                    scenario::duration_text(tests_.timeout),
                                    stage_ == Stage::stepping ? "" : " without faults");
  }
  run_.record(std::move(event));
  // A refused step may be the whole cause, and then the run must go on to judge the cluster.
  const bool is_excused = steps_.has_refused_one_of(report.id);
  has_failed_ = has_failed_ || (report.what == node::TestNews::failed && !is_excused) ||
                report.what == node::TestNews::assertion_failed;
  if (!node::ends_test(report.what)) return;
  has_given_up_ = has_given_up_ || report.what != node::TestNews::passed;
  running_.erase(one);
  composer_.on_ended(command);
  if (!has_failed_ && takes_steps_) steps_.on_command_ended(report.id);
}

}  // namespace run
