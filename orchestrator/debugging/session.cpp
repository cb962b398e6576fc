// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/session.h"

#include <fmt/format.h>

#include "node/process/debugging.h"
#include "orchestrator/debugging/debugger.h"
#include "orchestrator/debugging/guardian.h"
#include "orchestrator/debugging/node_command.h"
#include "orchestrator/debugging/replay.h"
#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/monitor/cpu.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/inspect/go_binary.h"
#include "orchestrator/inspect/stacks.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/text/printable.h"

namespace debugging {
namespace {

using namespace std::chrono_literals;

constexpr raft::Duration kTick = 1us;
constexpr raft::Duration kComparisonInterval = 250ms;
// So often a running cluster looks after its debugger.
constexpr raft::Duration kDebuggerInterval = 1ms;
// A run that hangs has its violation at its end. Its breakpoints need time to hit too.
constexpr std::chrono::seconds kTimeAfterEnd{10};

class Session {
 public:
  Session(const Plan& plan, const scenario::Scenario& scenario, const evidence::RunFolder& folder)
      : plan_(plan),
        node_(plan.stop.node),
        name_(node::node_name(node_)),
        replay_(plan.recording, scenario, folder),
        inspector_(replay_, scenario, folder) {}

  void run() try {
    replay_.run([this](bool has_ended) {
      return debugger_ ? go_on_under_debugger(has_ended) : approach_stop(has_ended);
    });
  } catch (const std::exception& error) {
    // The destructors must not run, as in leave().
    say(fmt::format("squall debug: {}{}\n",
                    debugger_ ? "the cluster cannot go on under the debugger: " : "",
                    error.what()));
    leave(engine::kHarnessError);
  }

 private:
  raft::Duration approach_stop(bool has_ended) {
    if (const std::optional<engine::Divergence> found = replay_.compare())
      refuse_divergence(*found);
    if (has_ended) {
      say(fmt::format("The replay diverges from the recorded run: it has ended at {}.\n", now()));
      leave(engine::kUnknown);
    }
    const raft::Duration last = plan_.stop.at - kTick;
    if (replay_.elapsed() < last) return std::min(last, replay_.elapsed() + kComparisonInterval);
    act_at_stop();
    return replay_.elapsed();
  }

  [[noreturn]] void refuse_divergence(const engine::Divergence& found) const {
    const std::string scenario = evidence::RunFolder{plan_.recording.folder}.scenario();
    say(
        fmt::format("The replay diverges from the recorded run at {}, in {}"
                    "An earlier --at still works. Or record the run anew: {} run --simulate {}\n",
                    time_text(found.at - plan_.recording.start), found.text(), engine::program(),
                    engine::shell_quoted_path(scenario)));
    leave(engine::kUnknown);
  }

  // Returns only with a debugger.
  void act_at_stop() {
    const Request& request = plan_.request;
    const cluster::SimulatedNode& state = replay_.node_at(node_);
    say(fmt::format("Stopped at {}. The evidence so far equals the recorded run's.\n{}",
                    time_text(plan_.stop.at),
                    !state.server  ? name_ + " is down.\n"
                    : state.paused ? name_ + " is paused by a fault.\n"
                                   : ""));
    if (!request.core.empty()) write_core();
    const int exit_code = !request.stacks || print_stacks() ? 0 : engine::kHarnessError;
    if (request.wants_debugger()) return attach_debugger();
    if (!request.wants_shell() && request.words.empty()) leave(exit_code);
    if (request.wants_shell())
      say(fmt::format("This shell is on {}, among its files. Exit it to end the replay.\n", name_));
    const raft::Time before = replay_.now();
    const int of_command = run_on_node(replay_, inspector_, node_, request.words);
    if (replay_.now() > before) say(fmt::format("The nodes ran until {}, to answer.\n", now()));
    leave(of_command != 0 ? of_command : exit_code);
  }

  inspect::Process chosen_process() const {
    const auto process = choose_process(inspector_, node_, plan_.request.process);
    if (process) return *process;
    say(fmt::format("squall debug: {}\n", process.error()));
    leave(engine::kUsage);
  }

  void write_core() {
    const inspect::Process process = chosen_process();
    const std::filesystem::path& wanted = plan_.request.core;
    write_core_file(inspector_, node_, process.pid, wanted);
    say(fmt::format("Wrote the core of {} on {}. Open it with: gdb {} {}\n", process.name, name_,
                    engine::shell_quoted(inspect::proc_link(process.pid, "exe")),
                    engine::shell_quoted_path(wanted)));
  }

  // Returns whether none is missing.
  bool print_stacks() {
    bool is_complete = true;
    for (raft::NodeId node{1}; node.value <= plan_.recording.started.nodes; ++node) {
      if (!plan_.request.node.empty() && node != node_) continue;
      const inspect::Stacks stacks = inspect::stacks_of(inspector_, node);
      report::standard_output().print(report::printable_lines(stacks.text));
      is_complete = is_complete && stacks.is_complete;
    }
    return is_complete;
  }

  void attach_debugger() {
    const inspect::Process process = chosen_process();
    if (plan_.request.dlv && !inspect::GoBinary::of(process.pid)) {
      say(fmt::format("squall debug: {} on {} is no Go program; use --gdb\n", process.name, name_));
      leave(engine::kUsage);
    }
    if (inspector_.is_in_process(node_)) {
      say(
          fmt::format("All nodes are in squall's process. gdb stops before the next step of {}.\n"
                      "For a breakpoint on {} alone, add: if (int)squall_node == {}\n",
                      name_, name_, node_.value));
      replay_.before_each_step([this](raft::NodeId node) { debugger_->before_step(node); });
    } else {
      say(fmt::format("Attaching to {} on {}. When it continues, the whole cluster does.\n",
                      process.name, name_));
    }
    debugger_.emplace(inspector_, node_, process, plan_.request);
  }

  raft::Duration go_on_under_debugger(bool has_ended) {
    debugger_->attend();
    const std::optional<engine::Divergence> found =
        has_departed_ ? std::nullopt : replay_.compare();
    if (found && found->at < plan_.recording.start + plan_.recording.length) {
      has_departed_ = true;
      say(fmt::format("\nsquall: the run departs from the recorded one at {}, in {}",
                      time_text(found->at - plan_.recording.start), found->text()));
    }
    leave_unless_attached();
    if (!has_ended && replay_.elapsed() < plan_.recording.length)
      return std::min(plan_.recording.length, replay_.elapsed() + kDebuggerInterval);
    say(fmt::format("\nsquall: the scenario has ended at {}{}. The nodes get {} s more.\n", now(),
                    has_departed_ ? "" : ", with the recorded evidence", kTimeAfterEnd.count()));
    for (const raft::Time end = replay_.now() + kTimeAfterEnd; replay_.now() < end;) {
      replay_.run_unattended(replay_.now() + kDebuggerInterval);
      debugger_->attend();
      leave_unless_attached();
    }
    say(fmt::format("\nsquall: the replay ends at {}.\n", now()));
    leave(0);
  }

  void leave_unless_attached() {
    if (debugger_->is_attached()) return;
    if (debugger_->has_process_ended())
      say(fmt::format("\nsquall: the process on {} has ended at {}, and so does the replay.\n",
                      name_, now()));
    leave(0);
  }

  std::string now() const { return time_text(replay_.elapsed()); }

  const Plan& plan_;
  const raft::NodeId node_;
  const std::string name_;
  Replay replay_;
  inspect::Inspector inspector_;
  std::optional<Debugger> debugger_;
  bool has_departed_ = false;
};

}  // namespace

void replay_and_stop(const Plan& plan, const std::filesystem::path& scratch) {
  say(fmt::format("Replaying to {}{}, for {}.\n", time_text(plan.stop.at),
                  plan.stop.reason.empty() ? "" : ", " + plan.stop.reason,
                  node::node_name(plan.stop.node)));
  node::allow_debuggers();
  const evidence::RunFolder folder{scratch};
  evidence::write_file(folder.scenario(), scenario::write_scenario(plan.scenario));
  const engine::CpuPin taking_turns;
  Session(plan, plan.as_run, folder).run();
}

}  // namespace debugging
