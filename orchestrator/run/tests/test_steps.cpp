// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/tests/test_steps.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/late_steps.h"
#include "orchestrator/run/steps/running_step.h"
#include "orchestrator/scenario/step_reader.h"

namespace run {
namespace {

using News = node::TestNews;

std::string reply_line(std::string_view word, std::string text) {
  std::ranges::replace(text, '\n', ' ');
  return fmt::format("{} {}\n", word, text);
}

}  // namespace

TestSteps::TestSteps(RunContext& run) : run_(run) {}
TestSteps::~TestSteps() = default;

void TestSteps::on_request(const evidence::TestEvent& event, bool is_open) {
  const node::TestReport& request = event.report;
  if (request.text.empty()) return heal_after(request.id, request.test.name, request.ticket);
  run_.record(event);
  if (!is_open) {
    return fail(event, News::step_refused,
                "no fault may begin before or after the scenario's steps. Run the test without a "
                "scenario, and without the prefix first_, finally_ or eventually_");
  }
  if (!reader_) reader_ = std::make_unique<scenario::StepReader>(run_.scenario());
  squall::Result<std::vector<scenario::Step>> steps = reader_->read(request.text);
  std::string why = steps ? why_too_late(run_.scenario(), *steps) : steps.error();
  if (!why.empty()) return fail(event, News::step_refused, std::move(why));

  Leftovers& left =
      leftovers_.try_emplace({request.id, request.test.name}, event.command).first->second;
  for (const scenario::Step* step : scenario::all_steps(*steps)) {
    if (const auto* fault = std::get_if<scenario::FaultStep>(&step->action))
      left.faults.insert(fault->id);
    left.has_unnamed_fault = left.has_unnamed_fault ||
                             std::holds_alternative<scenario::DisconnectStep>(step->action) ||
                             std::holds_alternative<scenario::ElectStep>(step->action);
  }
  take(event, std::move(*steps));
}

void TestSteps::take(const evidence::TestEvent& request, std::vector<scenario::Step> steps) {
  const std::vector<scenario::Step>& kept = steps_.emplace_back(std::move(steps));
  run_.number_steps(kept);
  taken_.push_back({request, begin_steps(kept), run_.number_of(&kept.front()),
                    run_.number_of(scenario::all_steps(kept).back())});
}

void TestSteps::on_abandoned(std::uint64_t ticket) {
  cancel([ticket](const Taken& one) { return one.request.report.ticket == ticket; });
}

void TestSteps::on_command_ended(std::uint64_t command) {
  heal_after(command, std::nullopt, 0);
}

// Healing goes on, although nobody may wait for it.
void TestSteps::cancel(const std::function<bool(const Taken&)>& is_meant) {
  std::erase_if(taken_, [&](Taken& one) {
    if (one.request.report.text.empty() || !is_meant(one)) return false;
    one.step->give_up(run_);
    one.request.report.what = News::step_abandoned;
    run_.record(one.request);
    answer(one.request.report.ticket, reply_line("refused", "its test has ended"));
    return true;
  });
}

// Without a name, it concerns all tests of the command.
void TestSteps::heal_after(std::uint64_t command, const std::optional<std::string>& name,
                           std::uint64_t ticket) {
  const auto has_ended = [&](const Test& test) {
    return test.first == command && (!name || test.second == *name);
  };
  cancel([&](const Taken& one) {
    return has_ended({one.request.report.id, one.request.report.test.name});
  });
  Leftovers all;
  evidence::TestEvent event{{}, {.id = command, .what = News::step, .ticket = ticket}};
  const std::size_t ended = std::erase_if(leftovers_, [&](const auto& entry) {
    const auto& [test, left] = entry;
    if (!has_ended(test)) return false;
    event.command = left.command;
    event.report.test.name = test.second;
    all.faults.insert_range(left.faults);
    all.nodes.insert_range(left.nodes);
    all.has_unnamed_fault = all.has_unnamed_fault || left.has_unnamed_fault;
    return true;
  });
  if (ended == 0) return answer(ticket, reply_line("done", ""));
  run_.record(event);
  squall::Result<std::vector<scenario::Step>> steps = reader_->read(steps_against(all));
  if (!steps) return fail(event, News::step_refused, steps.error());
  take(event, std::move(*steps));
}

// The faults of the scenario and of other tests must go on.
std::string TestSteps::steps_against(const Leftovers& left) const {
  const bool is_alone = scenario::is_led_by_tests(run_.scenario()) &&
                        std::ranges::all_of(leftovers_, [](const auto& other) {
                          return other.second.faults.empty() && !other.second.has_unnamed_fault;
                        });
  std::string steps;
  for (const std::string& id : is_alone ? std::set<std::string>{} : left.faults)
    if (!run_.faults().rounds_of(id).empty()) steps += fmt::format("- heal: {}\n", id);
  if (is_alone || left.has_unnamed_fault) steps += "- heal: all\n";
  for (const raft::NodeId node : run_.view().all()) {
    const bool is_down = !run_.view().is_running(node) || !run_.view().at(node).ready ||
                         run_.faults().lacks_process(node);
    if (is_down && (is_alone || left.nodes.contains(node)) && !run_.view().is_given_up(node))
      steps += fmt::format("- restart: {}\n", node::node_name(node));
  }
  // A cluster that finds no leader again is for the next test and the checks to judge.
  if (!scenario::is_led_by_tests(run_.scenario())) return steps + "- sleep: 1ms";
  return steps + fmt::format("- {{wait_for: {{leader: {}, may_fail: true}}, if_supported: true}}",
                             is_alone ? "stable" : "one");
}

void TestSteps::advance() {
  for (auto one = taken_.begin(); one != taken_.end();) {
    if (!one->step->advance(run_)) {
      ++one;
      continue;
    }
    conclude(*one);
    one = taken_.erase(one);
  }
}

void TestSteps::conclude(const Taken& taken) {
  const std::optional<StepResult>& outcome = taken.step->outcome;
  if (outcome && !outcome->met) {
    const StepResult judged = excused_by_wire(*outcome, run_);
    // No test may excuse a violation.
    if (judged.about == Expectation::About::safety) record_outcome(judged, run_);
    const bool is_about_cluster = judged.about != Expectation::About::scenario &&
                                  !judged.is_undecided && !taken.request.report.text.empty();
    return fail(taken.request, is_about_cluster ? News::step_failed : News::step_refused,
                fmt::format("expected that {}; observed: {}", judged.text, judged.observed));
  }
  const std::optional<raft::NodeId> leader = run_.view().leader();
  std::string text;
  for (const raft::NodeId node : taken.nodes)
    text += reply_line("node", node::node_name(node));
  if (leader) text += reply_line("leader", node::node_name(*leader));
  answer(taken.request.report.ticket,
         text + reply_line("observed", taken.observed) + reply_line("done", ""));
}

void TestSteps::fail(evidence::TestEvent request, News how, std::string why) {
  answer(request.report.ticket, reply_line(how == News::step_failed ? "failed" : "refused", why));
  if (how == News::step_refused) refused_.insert(request.report.id);
  request.report.what = how;
  request.report.text = std::move(why);
  run_.record(std::move(request));
}

void TestSteps::answer(std::uint64_t ticket, std::string text) {
  if (ticket != 0)
    run_.send(node::kClientHost, node::Maintain{.id = ticket, .answer = std::move(text)});
}

std::optional<raft::Time> TestSteps::wake_at() const {
  std::optional<raft::Time> next;
  for (const Taken& one : taken_)
    next = earlier(next, one.step->wake_at());
  return next;
}

std::vector<RunningStep*> TestSteps::running() const {
  std::vector<RunningStep*> all;
  for (const Taken& one : taken_)
    all.push_back(one.step.get());
  return all;
}

void TestSteps::give_up() {
  for (const Taken& one : std::exchange(taken_, {}))
    one.step->give_up(run_);
}

TestSteps::Taken* TestSteps::taken_with(int number) {
  const auto found = std::ranges::find_if(taken_, [number](const Taken& one) {
    return one.first_number <= number && number <= one.last_number;
  });
  return found == taken_.end() ? nullptr : &*found;
}

void TestSteps::on_resolved(int number, const std::vector<raft::NodeId>& nodes) {
  Taken* const taken = taken_with(number);
  if (taken == nullptr) return;
  const node::TestReport& request = taken->request.report;
  const auto left = leftovers_.find({request.id, request.test.name});
  for (const raft::NodeId node : nodes) {
    if (node == node::kClientHost) continue;
    taken->nodes.insert(node);
    // A node that is down already is somebody else's to restart.
    if (left != leftovers_.end() && run_.view().is_running(node)) left->second.nodes.insert(node);
  }
}

void TestSteps::on_observed(int number, const std::string& text) {
  if (Taken* const taken = taken_with(number)) taken->observed = text;
}

}  // namespace run
