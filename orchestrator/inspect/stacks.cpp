// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/inspect/stacks.h"

#include <csignal>
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <poll.h>

#include "node/process/proc_fs.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/inspect/gdb.h"
#include "orchestrator/supervisor/caller.h"
#include "orchestrator/supervisor/filter.h"
#include "orchestrator/supervisor/time/timed_call.h"

namespace inspect {
namespace {

using namespace std::chrono_literals;

std::vector<pid_t> threads_of(pid_t process) {
  std::vector<pid_t> threads;
  for (auto ids = node::TaskIds::of_threads(process); const auto thread = ids.next();)
    threads.push_back(*thread);
  return threads;
}

// The file `syscall` of a thread has the call's number and arguments, and then its sp and pc.
std::vector<std::string> syscall_of(pid_t thread) {
  std::istringstream words(proc_text(thread, "syscall"));
  return {std::istream_iterator<std::string>(words), {}};
}

std::vector<ThreadPosition> positions_in(const Process& process) {
  std::vector<ThreadPosition> positions;
  for (const auto& spin : process.spins)
    positions.push_back(spin.at);
  for (const pid_t thread : threads_of(process.pid)) {
    const std::vector<std::string> words = syscall_of(thread);
    if (words.size() < 3) continue;  // it is running
    positions.push_back({std::stoull(words[words.size() - 2], nullptr, 16),
                         std::stoull(words.back(), nullptr, 16)});
  }
  return positions;
}

// Stops a process of a real-time run for the lifetime of the object.
class BriefStop {
 public:
  explicit BriefStop(pid_t process) : process_(process) {
    constexpr int kMaxPolls = 200;
    const auto is_running = [](pid_t thread) { return syscall_of(thread).size() == 1; };
    ::kill(process_, SIGSTOP);
    for (int polls = 0; polls < kMaxPolls; ++polls) {
      ::poll(nullptr, 0, 1);
      if (std::ranges::none_of(threads_of(process_), is_running)) break;
    }
  }
  ~BriefStop() { ::kill(process_, SIGCONT); }
  BriefStop(const BriefStop&) = delete;

 private:
  pid_t process_;
};

// The functions for one language return nothing for a process of another.
std::string go_stacks(Inspector& inspector, raft::NodeId node, const Process& process) {
  const std::optional<GoBinary> binary = GoBinary::of(process.pid);
  if (!binary) return {};
  std::optional<BriefStop> stop;
  if (!inspector.is_simulated() && !inspector.is_paused(node, process)) stop.emplace(process.pid);
  return goroutine_stacks(process.pid, *binary, positions_in(process));
}

// With -Xrs, or while it starts, a JVM dies of SIGQUIT.
bool catches_sigquit(pid_t process) try {
  return (supervisor::Caller(process).caught_signals() & supervisor::bit_of_signal(SIGQUIT)) != 0;
} catch (const supervisor::Unreachable&) {  // it has ended
  return false;
}

// The JVM prints the dump on stdout, which only for a server is no protocol. jcmd would use a
// socket in /tmp, whose name the JVMs of all simulated nodes share.
std::string java_stacks(Inspector& inspector, raft::NodeId node, const Process& process) {
  constexpr auto kStep = 5ms;
  constexpr auto kPatience = 3s;
  if (!is_jvm(process) || !inspector.kind_of(node).speaks.is_binary() ||
      inspector.is_paused(node, process) || !catches_sigquit(process.pid))
    return {};
  std::ifstream output(inspector.folder().node_output(node), std::ios::ate);
  inspector.signal(node, process, SIGQUIT);
  std::string dump;
  for (auto waited = 0ms; waited < kPatience && !cluster::Interrupts::has_come(); waited += kStep) {
    inspector.let_run(node, kStep);
    const std::size_t before = dump.size();
    dump.append(std::istreambuf_iterator<char>(output), {});
    // A report of deadlocks may follow the last line of the threads.
    if (dump.size() == before && dump.contains("JNI global ref"))
      return dump.substr(std::min(dump.find("Full thread dump"), dump.size()));
  }
  return {};
}

// A thread that spins is shown in its loop.
std::vector<std::string> backtrace_commands(const Process& process) {
  const auto move = [](std::uint64_t sp, std::uint64_t pc) {
    return fmt::format("thread apply all -s set $pc = $sp == {:#x} ? {:#x} : $pc", sp, pc);
  };
  std::vector<std::string> commands;
  for (const auto& spin : process.spins)
    commands.push_back(move(spin.at.sp, spin.at.pc));
  commands.emplace_back("thread apply all -ascending -c backtrace 100");
  for (const auto& spin : process.spins)
    commands.push_back(move(spin.at.sp, spin.parked_pc));
  return commands;
}

// What /proc knows.
std::string list_of_threads(const Process& process) {
  std::string text;
  for (const pid_t thread : threads_of(process.pid)) {
    const std::vector<std::string> words = syscall_of(thread);
    const int call = words.size() > 1 ? std::stoi(words.front()) : -1;
    text += fmt::format(
        "thread {} ({}) {}\n", thread, node::thread_stat(thread).value_or(node::TaskStat{}).name(),
        call < 0 ? "is in no known syscall" : "is in " + supervisor::syscall_name(call));
  }
  return text;
}

Stacks stacks_of_process(Inspector& inspector, raft::NodeId node, const Process& process) {
  for (const auto of_language : {go_stacks, java_stacks}) {
    if (std::string text = of_language(inspector, node, process); !text.empty()) return {text};
  }
  if (find_tool("gdb").empty())
    return {"Its stacks need gdb, which is not installed.\n" + list_of_threads(process), false};
  const GdbOutput gdb = run_gdb(inspector, node, process.pid, backtrace_commands(process), 20s);
  if (!gdb.has_succeeded)
    return {"gdb could not get its stacks:\n" + gdb.text + list_of_threads(process), false};
  return {gdb.text.substr(std::min(gdb.text.find_first_not_of('\n'), gdb.text.size()))};
}

}  // namespace

bool is_jvm(const Process& process) {
  return proc_text(process.pid, "maps").contains("/libjvm.so");
}

Stacks stacks_of(Inspector& inspector, raft::NodeId node) {
  const std::string name = node::node_name(node);
  if (inspector.is_in_process(node)) {
    return {
        fmt::format("==== {} ====\nIt has no thread, and so no stack between its steps. "
                    "--gdb stops before the next one.\n\n",
                    name)};
  }
  Stacks all;
  for (const Process& process : inspector.processes_of(node)) {
    if (cluster::Interrupts::has_come()) break;
    Stacks own = stacks_of_process(inspector, node, process);
    own.text.erase(own.text.find_last_not_of('\n') + 1);
    all.text += fmt::format("==== {}: {} ====\n{}\n\n", name, process.name, own.text);
    all.is_complete = all.is_complete && own.is_complete;
  }
  if (all.text.empty()) all.text = fmt::format("==== {} is down ====\n\n", name);
  return all;
}

}  // namespace inspect
