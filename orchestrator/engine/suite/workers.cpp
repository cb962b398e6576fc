// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/workers.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <csignal>
#include <cstring>
#include <string_view>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/process/spawn.h"
#include "raft/assert.h"

namespace engine {
namespace {

// Set only in a worker.
struct ThisWorker {
  int pipe = -1;
  std::optional<std::size_t> slot;
} this_worker;

[[noreturn]] void fail(const char* detail) {
  throw std::system_error(errno, std::generic_category(), detail);
}

void write_all(int fd, std::string_view text) {
  while (!text.empty()) {
    const ssize_t n = ::write(fd, text.data(), text.size());
    if (n < 0 && errno == EINTR) continue;
    if (n <= 0) return;
    text.remove_prefix(static_cast<std::size_t>(n));
  }
}

// Waits for the worker's end.
WorkerEnd reap(pid_t pid) {
  int status = 0;
  while (::waitpid(pid, &status, 0) < 0 && errno == EINTR) {
  }
  return WIFSIGNALED(status) ? WorkerEnd{.signal = WTERMSIG(status)}
                             : WorkerEnd{.exit_code = WEXITSTATUS(status)};
}

}  // namespace

std::string WorkerEnd::text() const {
  return signal != 0 ? fmt::format("signal {} ({})", signal, ::strsignal(signal))
                     : fmt::format("exit code {}", exit_code);
}

Workers::~Workers() {
  for (const Worker& worker : workers_) {
    ::kill(worker.pid, SIGKILL);
    reap(worker.pid);
  }
}

void Workers::start(std::uint64_t task) {
  node::Pipe pipe;
  std::size_t slot = 0;
  while (std::ranges::find(workers_, slot, &Worker::slot) != workers_.end())
    ++slot;
  const pid_t parent = ::getpid();
  const pid_t pid = ::fork();
  if (pid < 0) fail("fork");
  if (pid == 0) {
    // The kernel kills the worker when its parent ends. The parent may have ended before prctl().
    ::prctl(PR_SET_PDEATHSIG, SIGKILL);
    if (::getppid() != parent) ::_exit(1);
    // With the parent's descriptor, one worker could read the wake-up of another one's signal.
    ::dup3(::eventfd(1, EFD_NONBLOCK | EFD_CLOEXEC), interrupts_.fd(), O_CLOEXEC);
    this_worker = {pipe.writer.get(), slot};
    try {
      write_all(pipe.writer.get(), work_(task));
    } catch (...) {  // the parent sees empty output, and runs the task itself
    }
    ::_exit(0);
  }
  workers_.push_back({task, pid, std::move(pipe.reader), {}, slot});
}

const Workers::Worker& Workers::worker_of(std::uint64_t task) const {
  const auto worker = std::ranges::find(workers_, task, &Worker::task);
  RAFT_ASSERT(worker != workers_.end());
  return *worker;
}

void Workers::stop(std::uint64_t task) const {
  ::kill(worker_of(task).pid, SIGTERM);
}

const std::string& Workers::early_output(std::uint64_t task) const {
  return worker_of(task).output;
}

void Workers::send_early(std::string_view output) {
  write_all(this_worker.pipe, output);
}

std::optional<std::size_t> Workers::slot_of_this_process() {
  return this_worker.slot;
}

void Workers::run(const Schedule& schedule) {
  constexpr std::chrono::milliseconds kTick{100};
  for (schedule.start_tasks(); busy() > 0; schedule.start_tasks()) {
    const std::chrono::microseconds due = proxy::monotonic_now() + kTick;
    const std::optional<Done> done = wait_for(kTick);
    const std::chrono::microseconds late = proxy::monotonic_now() - due;
    if (done) schedule.on_done(*done);
    if (schedule.on_tick) schedule.on_tick(late);
  }
}

void Workers::interrupt(int signal) {
  if (signal_ != 0) return;
  signal_ = signal;
  for (const Worker& worker : workers_)
    stop(worker.task);
}

std::optional<Workers::Done> Workers::wait_for(std::chrono::milliseconds patience) {
  if (repeat_signal_at_) patience = std::chrono::milliseconds(10);
  std::vector<pollfd> fds{{interrupts_.fd(), POLLIN, 0}};
  for (const Worker& worker : workers_)
    fds.push_back({worker.pipe.get(), POLLIN, 0});
  if (::poll(fds.data(), fds.size(), static_cast<int>(patience.count())) < 0 && errno != EINTR)
    fail("poll");
  pass_signal_on();
  for (std::size_t i = 0; i < workers_.size(); ++i) {
    Worker& worker = workers_[i];
    if (fds[i + 1].revents == 0 || !read_output(worker)) continue;
    Done done{worker.task, std::move(worker.output), reap(worker.pid)};
    workers_.erase(workers_.begin() + static_cast<std::ptrdiff_t>(i));
    return done;
  }
  return std::nullopt;
}

bool Workers::read_output(Worker& worker) {
  std::array<char, 16384> buffer{};
  const ssize_t n = ::read(worker.pipe.get(), buffer.data(), buffer.size());
  if (n < 0 && errno == EINTR) return false;
  if (n <= 0) return true;
  worker.output.append(buffer.data(), static_cast<std::size_t>(n));
  return false;
}

// The second signal ends slow workers at once, while this process still has time for its summary.
void Workers::pass_signal_on() {
  if (const auto signal = interrupts_.read()) {
    signal_ = *signal;
    repeat_signal_at_ = proxy::monotonic_now() + cluster::Interrupts::patience() * 2 / 3;
  } else if (repeat_signal_at_ && proxy::monotonic_now() >= *repeat_signal_at_) {
    repeat_signal_at_.reset();
  } else {
    return;
  }
  for (const Worker& worker : workers_)
    ::kill(worker.pid, signal_);
}

}  // namespace engine
