// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/inspect/inspector.h"

#include <csignal>
#include <map>
#include <thread>

#include <fmt/format.h>
#include <unistd.h>

#include "node/process/descendants.h"
#include "orchestrator/cluster/process_cluster.h"
#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/supervisor/caller.h"

namespace inspect {
namespace {

Process process_with(pid_t pid) {
  return {pid, std::string(node::process_stat(pid).value_or(node::TaskStat{}).name())};
}

// Each child of a host is the keeper of one program.
std::vector<Process> processes_below(pid_t keeper) {
  std::vector<Process> processes{{keeper}};
  for (std::size_t at = 0; at < processes.size(); ++at) {
    for (const pid_t child : node::children_of(processes[at].pid))
      processes.push_back(process_with(child));
  }
  processes.erase(processes.begin());
  return processes;
}

// Of the programs of a server's node, only the driver gets requests on stdin.
bool is_driver(const Process& first, const scenario::NodeKind& kind) {
  return kind.speaks.has_driver && proc_link(first.pid, "fd/0").starts_with("pipe:");
}

}  // namespace

std::string proc_link(pid_t process, const std::string& name) {
  std::error_code gone;
  return std::filesystem::read_symlink(fmt::format("/proc/{}/{}", process, name), gone);
}

std::string proc_text(pid_t process, const std::string& name) try {
  return supervisor::Caller(process).text_of(name);
} catch (const supervisor::Unreachable&) {
  return {};
}

Inspector::Inspector(cluster::Cluster& cluster, const scenario::Scenario& scenario,
                     evidence::RunFolder folder)
    : cluster_(cluster),
      simulated_(dynamic_cast<cluster::SimulatedCluster*>(&cluster)),
      scenario_(scenario),
      folder_(std::move(folder)) {}

const scenario::NodeKind& Inspector::kind_of(raft::NodeId node) const {
  return scenario::kind_of(scenario::settings_of(scenario_.cluster, node));
}

bool Inspector::is_in_process(raft::NodeId node) const {
  return is_simulated() && !kind_of(node).has_own_processes();
}

std::int64_t Inspector::simulated_disk_use(raft::NodeId node) const {
  const node::MemoryMedium& files = simulated_->node_at(node).disk.files();
  std::int64_t bytes = 0;
  for (const auto& [name, file] : files.names)
    bytes += static_cast<std::int64_t>(files.contents.at(file).size());
  return bytes;
}

std::vector<Inspector::Program> Inspector::programs_of(raft::NodeId node) const {
  std::vector<Program> programs;
  if (!is_simulated()) {
    const auto host = dynamic_cast<const cluster::ProcessCluster&>(cluster_).pid_of(node);
    if (!host) return {};
    if (!kind_of(node).has_own_processes()) return {{process_with(*host)}};
    for (const pid_t keeper : node::children_of(*host))
      programs.push_back(processes_below(keeper));
  } else if (const auto& supervisor = simulated_->node_at(node).supervisor) {
    std::map<int, Program> by_number;
    for (auto& [pid, program, spins] : supervisor->processes())
      by_number[program].emplace_back(process_with(pid)).spins = std::move(spins);
    for (auto& [number, program] : by_number)
      programs.push_back(std::move(program));
  } else {  // the hosts of all programs in lockstep are in this process
    for (const pid_t keeper : node::children_of(::getpid())) {
      std::error_code missing;
      if (std::filesystem::equivalent(proc_link(keeper, "cwd"),
                                      folder_.node_state(node) / node::kWorkFolder, missing))
        programs.push_back(processes_below(keeper));
    }
  }
  return programs;
}

std::vector<Process> Inspector::driver_of(raft::NodeId node) const {
  for (const Program& program : programs_of(node))
    if (!program.empty() && is_driver(program.front(), kind_of(node))) return program;
  return {};
}

std::vector<Process> Inspector::processes_of(raft::NodeId node, std::size_t programs) const {
  std::vector<Process> processes;
  for (const Program& program : programs_of(node)) {
    if (program.empty() || is_driver(program.front(), kind_of(node))) continue;
    processes.append_range(program);
    if (--programs == 0) break;
  }
  return processes;
}

void Inspector::attend_debugger(raft::NodeId node) {
  if (!is_simulated()) return;
  if (const auto& supervisor = simulated_->node_at(node).supervisor) supervisor->attend_debugger();
}

void Inspector::signal(raft::NodeId node, const Process& process, int number) {
  ::kill(process.pid, number);
  if (!is_simulated()) return;
  if (const auto& supervisor = simulated_->node_at(node).supervisor) supervisor->notice_signals();
}

void Inspector::let_run(raft::NodeId node, raft::Duration time) {
  // Real processes run by themselves, and the caller polls a file that gives no event.
  if (!is_simulated()) return std::this_thread::sleep_for(time);
  simulated_->expect_input(node);
  simulated_->run_unattended(simulated_->now() + time);
}

bool Inspector::is_paused(raft::NodeId node, const Process& process) const {
  return is_simulated() ? simulated_->node_at(node).paused
                        : node::process_stat(process.pid).value_or(node::TaskStat{}).state == 'T';
}

}  // namespace inspect
