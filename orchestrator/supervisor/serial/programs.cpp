// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/programs.h"

#include <algorithm>
#include <csignal>
#include <numeric>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/resource.h>
#include <sys/wait.h>

namespace supervisor {
namespace {

// "9120 trapped calls (futex 5002, read 2950, write 1011)"
std::string calls_text(const std::vector<std::uint64_t>& calls) {
  constexpr std::size_t kShown = 6;
  std::vector<std::pair<std::uint64_t, int>> sorted;
  for (std::size_t number = 0; number < calls.size(); ++number) {
    if (calls[number] > 0) sorted.emplace_back(calls[number], static_cast<int>(number));
  }
  std::ranges::sort(sorted, std::greater());
  sorted.resize(std::min(sorted.size(), kShown));
  std::string most;
  for (const auto& [count, number] : sorted)
    most += fmt::format("{}{} {}", most.empty() ? "" : ", ", syscall_name(number), count);
  return fmt::format("{} trapped calls ({})", std::reduce(calls.begin(), calls.end()), most);
}

Programs::End reap_child(pid_t pid) {
  Programs::End end;
  rusage used{};
  while (::wait4(pid, &end.status, 0, &used) < 0 && errno == EINTR) {
  }
  const Nanos time =
      nanos_of(used.ru_utime).value_or(Nanos{}) + nanos_of(used.ru_stime).value_or(Nanos{});
  end.costs = fmt::format("{} ms of processor time", time / std::chrono::milliseconds(1));
  return end;
}

}  // namespace

// The end of the node's PID namespace takes the other processes with it.
Programs::~Programs() {
  try {
    kill_all();
  } catch (const std::exception&) {  // the supervisor has failed before
  }
  for (const auto& [number, program] : programs_) {
    if (program.end) continue;
    ::kill(program.first, SIGKILL);
    reap_child(program.first);
  }
}

int Programs::add(pid_t pid, int output, Exec exec) {
  Program& program = programs_[++started_] = {pid};
  program.output = proxy::Descriptor(::fcntl(output, F_DUPFD_CLOEXEC, 0), "copy a descriptor");
  program.family = tasks_.adopt(pid, started_, exec);
  tend(program);
  return started_;
}

std::vector<Process*> Programs::running_in(const Program& program) {
  std::vector<Process*> running;
  for (auto& [id, process] : tasks_.processes()) {
    if (process.family == program.family && !process.has_ended) running.push_back(&process);
  }
  return running;
}

void Programs::signal(int number_of_program, int number) {
  Program& program = programs_.at(number_of_program);
  program.is_terminating = number == SIGTERM;
  for (Process* process : running_in(program)) {
    if (number == SIGKILL) {
      tasks_.kill(*process);
    } else if (process->pid == program.first) {
      signals_.send(*process, number);
    }
  }
  settle();
}

void Programs::kill_all() {
  for (const auto& [number, program] : programs_)
    signal(number, SIGKILL);
}

Programs::End Programs::collect(int program) {
  signal(program, SIGKILL);
  const Program over = std::move(programs_.extract(program).mapped());
  End end = over.end.value();
  if (over.family == nullptr) return end;
  end.costs += " and " + calls_text(over.family->calls);
  tasks_.forget(*over.family);
  return end;
}

void Programs::settle() {
  while (signals_.settle()) {
    for (auto& [number, program] : programs_)
      tend(program);
  }
}

void Programs::tend(Program& program) {
  const std::vector<Process*> running = running_in(program);
  const auto runs = [&running](pid_t pid) {
    return std::ranges::contains(running, pid, &Process::pid);
  };
  if (!program.end) {
    if (runs(program.first)) return;
    program.end = reap_child(program.first);
    program.end->left_descendants = !running.empty();
  }
  if (running.empty()) program.output = proxy::Descriptor();
  for (Process* process : running) {
    if (!program.is_terminating) {
      tasks_.kill(*process);
    } else if (!runs(process->parent) && program.told.insert(process->id).second) {
      signals_.send(*process, SIGTERM);
    }
  }
}

}  // namespace supervisor
