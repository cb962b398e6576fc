// SPDX-License-Identifier: Apache-2.0
#include "node/process/spawn.h"

#include <array>
#include <cerrno>
#include <cstring>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

namespace node {
namespace {

std::vector<char*> null_terminated(Executable::Words& words) {
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words)
    pointers.push_back(word.data());
  pointers.push_back(nullptr);
  return pointers;
}

[[noreturn]] void become_spawned(const Executable& program, const SpawnOptions& options,
                                 pid_t parent, int failure_pipe) {
  ::prctl(PR_SET_PDEATHSIG, options.death_signal);
  // If the parent ended before the line above, the signal never comes.
  if (::getppid() != parent) ::_exit(kNotExecuted);
  unblock_signals();
  if (options.stdio.install() && (!options.before_exec || options.before_exec())) program.exec();
  const int error = errno;
  [[maybe_unused]] const ssize_t written = ::write(failure_pipe, &error, sizeof error);
  ::_exit(kNotExecuted);
}

}  // namespace

Pipe::Pipe() {
  std::array<int, 2> ends{-1, -1};
  reader = proxy::Descriptor(::pipe2(ends.data(), O_CLOEXEC) == 0 ? ends[0] : -1, "pipe");
  writer = proxy::Descriptor(ends[1], "pipe");
}

Executable::Executable(Words argv, std::optional<Words> environment)
    : argv_(std::move(argv)), argv_pointers_(null_terminated(argv_)) {
  if (!environment) return;
  environment_ = *std::move(environment);
  environment_pointers_ = null_terminated(environment_);
}

// glibc's execvpe() does not allocate.
void Executable::exec() const noexcept {
  ::execvpe(argv_pointers_.front(), argv_pointers_.data(),
            environment_pointers_.empty() ? environ : environment_pointers_.data());
}

void Executable::exit_unexecuted(const char* how) const noexcept {
  const auto part = [](const char* text) {
    return iovec{const_cast<char*>(text), std::strlen(text)};
  };
  const std::array parts{part("cannot run "), part(name().c_str()), part(how),
                         part(::strerrordesc_np(errno)), part("\n")};
  [[maybe_unused]] const ssize_t written = ::writev(STDERR_FILENO, parts.data(), parts.size());
  ::_exit(kNotExecuted);
}

bool Stdio::install() const noexcept {
  const auto place = [](int fd, int at) { return fd < 0 || ::dup2(fd, at) >= 0; };
  return place(input, STDIN_FILENO) && place(output, STDOUT_FILENO) && place(errors, STDERR_FILENO);
}

void unblock_signals() noexcept {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

void reset_signals(SignalMask mask) noexcept {
  for (int signal = 1; signal < NSIG; ++signal)
    ::signal(signal, SIG_DFL);
  sigset_t blocked;
  mask == SignalMask::full ? ::sigfillset(&blocked) : ::sigemptyset(&blocked);
  ::sigprocmask(SIG_SETMASK, &blocked, nullptr);
}

pid_t spawn(const Executable& program, const SpawnOptions& options) {
  // This process may have inherited an ignored SIGCHLD. Then children would leave no exit status.
  ::signal(SIGCHLD, SIG_DFL);
  Pipe failure;  // a successful exec closes it; otherwise the child writes errno
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child == 0) become_spawned(program, options, parent, failure.writer.get());
  if (child < 0)
    throw std::system_error(errno, std::generic_category(), "fork for " + program.name());
  failure.writer = {};
  int error = 0;
  if (!read_message(failure.reader.get(), &error, sizeof error)) return child;
  await_exit(child);
  throw std::system_error(error, std::generic_category(), "run " + program.name());
}

int await_exit(pid_t child) noexcept {
  int status = -1;
  while (::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status;
}

bool read_message(int pipe, void* into, std::size_t size) noexcept {
  ssize_t got = 0;
  while ((got = ::read(pipe, into, size)) < 0 && errno == EINTR) {
  }
  return std::cmp_equal(got, size);
}

}  // namespace node
