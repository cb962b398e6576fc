// SPDX-License-Identifier: Apache-2.0
// Runs tasks in parallel, each in a forked process of its own. Tasks share no memory, and no worker
// outlives this process. Use it only from a process with one thread.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include <sys/types.h>

#include "orchestrator/cluster/interrupts.h"
#include "proxy/edge/descriptor.h"

namespace engine {

// How a worker's process ended.
struct WorkerEnd {
  int signal = 0;
  int exit_code = 0;

  bool is_normal() const { return signal == 0 && exit_code == 0; }
  std::string text() const;  // "signal 6 (Aborted)" or "exit code 1"
};

class Workers {
 public:
  // `work` runs in the worker; its return value becomes Done::output.
  explicit Workers(std::function<std::string(std::uint64_t task)> work) : work_(std::move(work)) {}
  // Kills the workers that still run.
  ~Workers();
  Workers(const Workers&) = delete;
  Workers& operator=(const Workers&) = delete;

  void start(std::uint64_t task);
  // Ends the task as SIGTERM would end a run, within a second.
  void stop(std::uint64_t task) const;
  // What a busy worker has sent so far.
  const std::string& early_output(std::uint64_t task) const;
  std::size_t busy() const { return workers_.size(); }

  // In a worker: sends the first part of Done::output now, so that a crash does not lose it.
  static void send_early(std::string_view output);
  // In a worker: the lowest number that no other worker had at its start.
  static std::optional<std::size_t> slot_of_this_process();

  struct Done {
    std::uint64_t task = 0;
    std::string output;
    WorkerEnd end;
  };
  struct Schedule {
    std::function<void()> start_tasks;  // as many as may run now
    std::function<void(const Done&)> on_done;
    // After each task and between them. It gets the time by which this process woke up late.
    std::function<void(std::chrono::microseconds late)> on_tick{};
  };
  // The loop of a suite, a soak and a shrinker. It ends when no task runs and none starts, and
  // passes SIGINT and SIGTERM on to all workers.
  void run(const Schedule& schedule);
  // Ends the tasks as if this signal had come, unless one has.
  void interrupt(int signal);
  // The last such signal, or 0.
  int signal() const { return signal_; }

 private:
  struct Worker {
    std::uint64_t task = 0;
    pid_t pid = 0;
    proxy::Descriptor pipe;
    std::string output;
    std::size_t slot = 0;
  };

  // It may return nullopt before its patience is over.
  std::optional<Done> wait_for(std::chrono::milliseconds patience);
  const Worker& worker_of(std::uint64_t task) const;
  // Reads a part of the worker's output. Returns true at its end.
  static bool read_output(Worker& worker);
  void pass_signal_on();

  std::function<std::string(std::uint64_t)> work_;
  cluster::Interrupts interrupts_;
  int signal_ = 0;
  std::optional<std::chrono::microseconds> repeat_signal_at_;
  std::vector<Worker> workers_;
};

}  // namespace engine
