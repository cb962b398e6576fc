// SPDX-License-Identifier: Apache-2.0
// Runs the user's test commands on the client host, and reports their ends and their assertions.
#pragma once

#include <filesystem>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "node/hosts/server/lifecycle/output_limit.h"
#include "node/hosts/server/lifecycle/server_commands.h"
#include "node/hosts/server/user_tests/assertion_files.h"
#include "node/hosts/server/user_tests/junit_files.h"
#include "node/hosts/server/user_tests/project_copy.h"
#include "node/hosts/server/user_tests/runner_settings.h"
#include "node/hosts/server/user_tests/step_socket.h"
#include "node/hosts/server/user_tests/suite_output.h"
#include "node/protocol/protocol.h"
#include "node/protocol/test_command.h"

namespace node {

class TestProcesses {
 public:
  using Log = std::function<void(std::string_view line, std::size_t prefix)>;
  using Report = std::function<void(TestReport report)>;

  // The commands write their assertions into `folder`. `bit` is in poller.readable() when read()
  // has something to do. `network` is a socket in the namespace in which they run.
  TestProcesses(const ServerCommands& commands, std::filesystem::path folder, int network,
                Poller& poller, unsigned bit, Log log, Report report)
      : commands_(commands),
        folder_(std::move(folder)),
        network_(network),
        poller_(poller),
        bit_(bit),
        log_(std::move(log)),
        report_(std::move(report)) {}

  // Sets the variables that list the members. Without host names, both have their addresses.
  void tell_of_nodes(bool has_host_names) { has_host_names_ = has_host_names; }
  // `order.action` is the name of the command.
  void start(const Maintain& order);
  void read(raft::Time now);
  void answer_step(std::uint64_t ticket, std::string_view text);
  // The command's time is up, and the run ends. Reports what all commands have found so far.
  void give_up(std::uint64_t id, raft::Time now);
  // A packet does not show its process, so it counts for all commands that run.
  void on_answer_of_node();
  // The SDKs and pytest write to files, which no poll watches.
  void read_files(raft::Time now);
  bool is_idle() const { return running_.empty(); }
  void kill_all();

 private:
  struct Running {
    Running(const Maintain& order, const std::filesystem::path& file,
            const WatchedProcess::Plan& plan, Poller& poller, unsigned bit)
        : id(order.id),
          name(order.action),
          folder(plan.folder),
          runner(test_runner_of(plan.command)),
          assertions(file),
          events(file.parent_path() / kPytestEvents),
          process(plan, poller, bit) {}

    std::uint64_t id;
    std::string name;
    std::filesystem::path folder;
    std::string runner;
    FollowedFile assertions;
    FollowedFile events;
    WatchedProcess process;
    std::unique_ptr<StepSocket> steps;
    SuiteOutput suite;
    OutputTail tail;  // as people read it
    bool has_reached_node = false;
  };

  void move_into_project(WatchedProcess::Plan& plan, const std::string& project);
  // Returns true if the command has ended.
  bool read_from(Running& one, raft::Time now);
  void read_events(Running& one, raft::Time now);
  // Returns why a report could not be read; else nothing.
  std::string end_suite(Running& one, SuiteOutput::End end);
  static std::string why_no_pass(const Running& one);
  void report_end(Running& one, const Program::End& end);
  void report_cases(Running& one);
  void report_assertions(std::uint64_t id, const std::vector<std::string>& lines);

  const ServerCommands& commands_;
  const std::filesystem::path folder_;
  const int network_;
  Poller& poller_;
  const unsigned bit_;
  const Log log_;
  const Report report_;
  bool has_host_names_ = false;
  AssertionFiles files_;
  std::map<std::string, ProjectCopy> projects_;
  std::list<Running> running_;
  std::uint64_t last_ticket_ = 0;
  std::set<std::pair<TestNews, std::string>> reported_;  // with the message of the assertion
  JunitFiles reports_;
  // The command, the outcome and the test.
  std::set<std::tuple<std::string, TestCase::Outcome, std::string>> reported_cases_;
  OutputLimit output_;
};

}  // namespace node
