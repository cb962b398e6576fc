// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/program.h"

#include <array>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <fstream>
#include <sstream>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/protocol/crash_cause.h"

namespace node {
namespace {

constexpr std::size_t kMostUnsent = 64 << 20;
constexpr int kNotExecuted = 127;  // as in a shell

struct Pipe {
  Pipe() {
    int ends[2] = {-1, -1};
    reader = proxy::Descriptor(::pipe2(ends, O_CLOEXEC) == 0 ? ends[0] : -1, "pipe");
    writer = proxy::Descriptor(ends[1], "pipe");
  }
  proxy::Descriptor reader;
  proxy::Descriptor writer;
};

void unblock_signals() {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

[[noreturn]] void become_program(std::vector<std::string> command, pid_t group) {
  ::setpgid(0, group);
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  unblock_signals();
  std::vector<char*> argv;
  argv.reserve(command.size() + 1);
  for (std::string& word : command)
    argv.push_back(word.data());
  argv.push_back(nullptr);
  ::execvp(argv[0], argv.data());
  fmt::print(stderr, "cannot run {}: {}\n", command[0], std::strerror(errno));
  ::_exit(kNotExecuted);
}

void kill_children() {
  std::error_code ignored;
  for (const auto& process : std::filesystem::directory_iterator("/proc", ignored)) {
    std::string stat;  // "PID (NAME) STATE PARENT ..."
    if (!std::getline(std::ifstream(process.path() / "stat"), stat)) continue;
    char state = 0;
    pid_t parent = 0;
    std::istringstream(stat.substr(stat.rfind(')') + 1)) >> state >> parent;
    if (parent == ::getpid()) ::kill(std::stoi(stat), SIGKILL);
  }
}

// Returns the status of the program, as waitpid() gives it.
int await_program(pid_t program, const sigset_t& signals) {
  for (;;) {
    const int signal = ::sigwaitinfo(&signals, nullptr);
    if (signal == SIGTERM) {
      ::kill(program, SIGTERM);
      ::alarm(1);
    }
    if (signal == SIGHUP || signal == SIGALRM) ::kill(program, SIGKILL);
    int status = 0;
    for (pid_t ended = 0; (ended = ::waitpid(-1, &status, WNOHANG)) > 0;) {
      if (ended == program) return status;
    }
  }
}

// The keeper leaves the process group, so that it survives the kill -9 of the node. It holds the
// program's stdout open and ends as the program did.
[[noreturn]] void become_keeper(const std::vector<std::string>& command, const std::string& folder,
                                pid_t host) {
  const pid_t group = ::getpgrp();
  ::setpgid(0, 0);
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGHUP, SIGTERM, SIGALRM, SIGCHLD})
    ::sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::prctl(PR_SET_PDEATHSIG, SIGHUP);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (::chdir(folder.c_str()) != 0) ::_exit(kNotExecuted);
  ::flock(::open(".", O_RDONLY | O_CLOEXEC), LOCK_EX);
  const pid_t program = ::getppid() == host ? ::fork() : -1;
  if (program < 0) ::_exit(kNotExecuted);
  if (program == 0) become_program(command, group);

  const int status = await_program(program, signals);
  while (::waitpid(-1, nullptr, WNOHANG) >= 0) {
    kill_children();
    ::wait(nullptr);
  }
  if (WIFSIGNALED(status)) {
    const rlimit no_core{0, 0};
    ::setrlimit(RLIMIT_CORE, &no_core);
    ::signal(WTERMSIG(status), SIG_DFL);
    unblock_signals();
    ::raise(WTERMSIG(status));
  }
  ::_exit(WEXITSTATUS(status));
}

std::string bytes_at(int file, off_t from, std::size_t most) {
  std::string bytes(most, '\0');
  const ssize_t size = ::pread(file, bytes.data(), most, from);
  bytes.resize(static_cast<std::size_t>(std::max<ssize_t>(size, 0)));
  return bytes;
}

}  // namespace

Program::Program(const std::vector<std::string>& command, const std::string& folder)
    : events_(::epoll_create1(EPOLL_CLOEXEC), "epoll_create1"),
      errors_from_(::lseek(STDERR_FILENO, 0, SEEK_END)),
      errors_read_(errors_from_) {
  const int errors = errors_from_ < 0 ? -1 : ::open("/proc/self/fd/2", O_RDONLY | O_CLOEXEC);
  if (errors >= 0) errors_ = proxy::Descriptor(errors, "stderr");
  std::filesystem::create_directories(folder);
  Pipe in;
  Pipe out;
  const pid_t host = ::getpid();
  keeper_ = ::fork();
  if (keeper_ < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (keeper_ == 0) {
    ::dup2(in.reader.get(), STDIN_FILENO);
    ::dup2(out.writer.get(), STDOUT_FILENO);
    ::close_range(STDERR_FILENO + 1, ~0U, 0);
    become_keeper(command, folder, host);
  }
  ::signal(SIGPIPE, SIG_IGN);
  input_ = std::move(in.writer);
  output_ = std::move(out.reader);
  const auto watch = [this](int fd, std::uint32_t events) {
    ::fcntl(fd, F_SETFL, O_NONBLOCK);
    epoll_event event{events, {}};
    ::epoll_ctl(events_.get(), EPOLL_CTL_ADD, fd, &event);
  };
  watch(output_.get(), EPOLLIN);
  watch(input_.get(), EPOLLOUT | EPOLLET);
}

Program::~Program() {
  if (end_) return;
  ::kill(keeper_, SIGTERM);
  ::waitpid(keeper_, nullptr, 0);
}

void Program::send(std::string_view line) {
  if (unsent_.size() < kMostUnsent) unsent_.append(line) += '\n';
  flush();
}

void Program::flush() {
  if (unsent_.empty()) return;
  const ssize_t written = ::write(input_.get(), unsent_.data(), unsent_.size());
  if (written > 0) unsent_.erase(0, static_cast<std::size_t>(written));
}

void Program::exchange(std::string& output) {
  std::array<epoll_event, 2> seen{};
  ::epoll_wait(events_.get(), seen.data(), seen.size(), 0);
  flush();
  std::array<char, 1 << 16> bytes{};
  const ssize_t size = ::read(output_.get(), bytes.data(), bytes.size());
  if (size > 0) output.append(bytes.data(), static_cast<std::size_t>(size));
  if (size != 0 || end_) return;
  int status = 0;
  ::waitpid(keeper_, &status, 0);
  end_ = WIFSIGNALED(status) ? End{-1, WTERMSIG(status)} : End{WEXITSTATUS(status), 0};
  const off_t tail = ::lseek(errors_.get(), 0, SEEK_END) - static_cast<off_t>(kCrashTailBytes);
  end_->cause =
      cause_of_crash(bytes_at(errors_.get(), std::max(errors_from_, tail), kCrashTailBytes));
}

// The program writes to the file itself, so a kill loses none of its lines.
bool Program::read_errors(std::string& errors) {
  constexpr off_t kPart = 1 << 20;
  const off_t unread = ::lseek(errors_.get(), 0, SEEK_END) - errors_read_;
  if (errors_read_ < 0 || unread <= 0) return false;
  const std::string bytes =
      bytes_at(errors_.get(), errors_read_, static_cast<std::size_t>(std::min(unread, kPart)));
  errors_read_ += std::ssize(bytes);
  errors += bytes;
  return !bytes.empty();
}

}  // namespace node
