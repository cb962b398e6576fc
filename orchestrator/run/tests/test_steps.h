// SPDX-License-Identifier: Apache-2.0
// The steps that the user's tests take: runs them beside those of the scenario, answers each, and
// heals what a test leaves behind.
#pragma once

#include <deque>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "orchestrator/run/interpreter_output.h"
#include "orchestrator/scenario/scenario.h"

namespace scenario {
class StepReader;
}

namespace run {

class RunContext;
class RunningStep;

class TestSteps {
 public:
  explicit TestSteps(RunContext& run);
  TestSteps(const TestSteps&) = delete;
  TestSteps& operator=(const TestSteps&) = delete;
  ~TestSteps();

  // `event` is a test's request. While `is_open` is false, no fault may begin.
  void on_request(const evidence::TestEvent& event, bool is_open);
  void on_abandoned(std::uint64_t ticket);
  void on_command_ended(std::uint64_t command);

  void advance();
  std::optional<raft::Time> wake_at() const;
  std::vector<RunningStep*> running() const;
  void give_up();
  bool is_busy() const { return !taken_.empty(); }
  bool has_refused_one_of(std::uint64_t command) const { return refused_.contains(command); }
  bool has_taken_any() const { return !steps_.empty(); }

  // What the step with this number has found.
  void on_resolved(int number, const std::vector<raft::NodeId>& nodes);
  void on_observed(int number, const std::string& text);

 private:
  using Test = std::pair<std::uint64_t, std::string>;  // the run of its command, and its name
  struct Taken {
    evidence::TestEvent request;
    std::unique_ptr<RunningStep> step;
    int first_number = 0;
    int last_number = 0;
    std::set<raft::NodeId> nodes{};
    std::string observed{};
  };
  // What a test may have left behind.
  struct Leftovers {
    std::string command;
    std::set<std::string> faults{};
    std::set<raft::NodeId> nodes{};
    bool has_unnamed_fault = false;
  };

  void take(const evidence::TestEvent& request, std::vector<scenario::Step> steps);
  void heal_after(std::uint64_t command, const std::optional<std::string>& name,
                  std::uint64_t ticket);
  std::string steps_against(const Leftovers& left) const;
  void conclude(const Taken& taken);
  void fail(evidence::TestEvent request, node::TestNews how, std::string why);
  void answer(std::uint64_t ticket, std::string text);
  void cancel(const std::function<bool(const Taken&)>& is_meant);
  Taken* taken_with(int number);

  RunContext& run_;
  std::unique_ptr<scenario::StepReader> reader_;   // made for the first step
  std::deque<std::vector<scenario::Step>> steps_;  // the run points to them until its end
  std::list<Taken> taken_;
  std::map<Test, Leftovers> leftovers_;
  std::set<std::uint64_t> refused_;
};

}  // namespace run
