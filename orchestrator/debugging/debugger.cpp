// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/debugger.h"

#include <algorithm>
#include <array>
#include <csignal>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <poll.h>
#include <unistd.h>

#include "node/process/debugging.h"
#include "node/process/spawn.h"
#include "orchestrator/debugging/guardian.h"
#include "orchestrator/inspect/gdb.h"
#include "orchestrator/inspect/stacks.h"
#include "orchestrator/supervisor/caller.h"
#include "orchestrator/supervisor/time/timed_call.h"

// For gdb on squall's own process, in which all nodes share their code. They have C names, so that
// the user needs no debug information.
extern "C" {
// The number of the node whose step it is.
volatile int squall_node = 0;
// Called before each step of the chosen node.
[[gnu::noinline]] void squall_step() {
  asm volatile("");
}
}

namespace debugging {
namespace {

constexpr int kPollMs = 5;

bool is_wrapper(const inspect::Process& process) {
  constexpr std::array<std::string_view, 6> kWrappers{"sh",    "dash",    "bash",
                                                      "flock", "timeout", "sleep"};
  const std::string program = std::filesystem::path(inspect::executable_of(process.pid)).filename();
  return std::ranges::contains(kWrappers, program);
}

pid_t pid_on_node(const inspect::Process& process) {
  return supervisor::Caller(process.pid).namespace_pid();
}

std::vector<std::string> debugger_command(const inspect::Process& process, const Request& request) {
  std::vector<std::string> words;
  if (request.dlv) {
    words = {inspect::find_tool("dlv"), "attach", std::to_string(process.pid),
             inspect::executable_of(process.pid), "--allow-non-terminal-interactive"};
  } else {
    words = inspect::gdb_command(process.pid);
    // A JVM takes these faults all the time, at null checks and safepoints.
    if (inspect::is_jvm(process))
      words.insert(words.end(), {"-ex", "handle SIGSEGV nostop noprint"});
    if (process.pid == ::getpid())
      words.insert(words.end(), {"-ex", "tbreak squall_step", "-ex", "continue"});
  }
  words.append_range(request.words);
  return words;
}

bool has_tracer(pid_t process) try {
  return supervisor::Caller(process).tracer() != 0;
} catch (const supervisor::Unreachable&) {
  return false;
}

bool is_stopping(pid_t process) try {
  const supervisor::Caller first(process);
  return first.state() == 't' ||
         (first.signals().pending() & supervisor::bit_of_signal(SIGSTOP)) != 0;
} catch (const supervisor::Unreachable&) {
  return false;
}

}  // namespace

squall::Result<inspect::Process> choose_process(const inspect::Inspector& inspector,
                                                raft::NodeId node, const std::string& wanted) {
  if (inspector.is_in_process(node)) return inspect::Process{::getpid(), "squall"};
  const std::vector<inspect::Process> all = inspector.processes_of(node);
  const std::string name = node::node_name(node);
  if (all.empty())
    return squall::Error{name + " has no process at that moment; choose another --at or --node"};
  std::vector<std::string> listed;
  for (const inspect::Process& process : all) {
    const std::string pid = std::to_string(pid_on_node(process));
    if (wanted.empty() ? !is_wrapper(process) : wanted == process.name || wanted == pid)
      return process;
    listed.push_back(fmt::format("{} ({})", process.name, pid));
  }
  if (wanted.empty()) return all.front();
  return squall::Error{fmt::format("--process: {} has no process '{}', only {}", name, wanted,
                                   fmt::join(listed, ", "))};
}

Debugger::Debugger(inspect::Inspector& inspector, raft::NodeId node,
                   const inspect::Process& process, const Request& request)
    : inspector_(inspector),
      node_(node),
      process_(process.pid),
      pidfd_(supervisor::open_pidfd(process.pid)) {
  node::disable_watchdogs();
  const proxy::Descriptor debugger =
      start_debugger(node::Executable(debugger_command(process, request)));
  while (!proxy::is_readable(debugger.get()) && !has_tracer(process_))
    ::poll(nullptr, 0, kPollMs);
  // It stops the first thread first, and resumes none before it has stopped all.
  do {
    ::poll(nullptr, 0, kPollMs);
    inspector_.attend_debugger(node_);
  } while (is_stopping(process_));
}

void Debugger::attend() {
  constexpr std::chrono::milliseconds kInterval{20};
  if (proxy::monotonic_now() < next_poll_) return;
  inspector_.attend_debugger(node_);
  next_poll_ = proxy::monotonic_now() + kInterval;
}

bool Debugger::is_attached() const {
  return !has_process_ended() && has_tracer(process_);
}

bool Debugger::has_process_ended() const {
  return proxy::is_readable(pidfd_.get());
}

void Debugger::before_step(raft::NodeId node) {
  squall_node = static_cast<int>(node.value);
  if (node == node_) squall_step();
}

}  // namespace debugging
