// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/supervisor/serial/programs.h"

#include <algorithm>
#include <csignal>

#include <fcntl.h>
#include <sys/wait.h>

namespace cluster::supervision {
namespace {

int reap_child(pid_t pid) {
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

}  // namespace

// The end of the node's PID namespace takes the other processes with it.
Programs::~Programs() {
  for (const auto& [number, program] : programs_) {
    if (program.end) continue;
    ::kill(program.first, SIGKILL);
    reap_child(program.first);
  }
}

int Programs::add(pid_t pid, int output) {
  Program& program = programs_[++started_] = {pid};
  program.output = proxy::Descriptor(::fcntl(output, F_DUPFD_CLOEXEC, 0), "copy a descriptor");
  program.family = tasks_.adopt(pid, started_);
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
  if (over.family != nullptr) tasks_.forget(*over.family);
  return over.end.value();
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
    return std::ranges::count(running, pid, &Process::pid) > 0;
  };
  if (!program.end) {
    if (runs(program.first)) return;
    program.end = {reap_child(program.first), !running.empty()};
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

}  // namespace cluster::supervision
