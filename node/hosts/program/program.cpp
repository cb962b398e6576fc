// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/program.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <csignal>
#include <cstring>
#include <filesystem>

#include <dirent.h>
#include <fcntl.h>
#include <fmt/format.h>
#include <sys/epoll.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/uio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/hosts/program/other_user.h"
#include "node/protocol/crash_cause.h"

namespace node {
namespace {

constexpr std::size_t kMostUnsent = 64 << 20;
constexpr std::size_t kMostTerminatedOrphans = 4096;
constexpr int kNotExecuted = 127;  // as in a shell
constexpr int kSurvivorsFd = 3;    // in the keeper

struct Pipe {
  Pipe() {
    int ends[2] = {-1, -1};
    reader = proxy::Descriptor(::pipe2(ends, O_CLOEXEC) == 0 ? ends[0] : -1, "pipe");
    writer = proxy::Descriptor(ends[1], "pipe");
  }
  proxy::Descriptor reader;
  proxy::Descriptor writer;
};

// A list of words for exec.
class ExecWords {
 public:
  explicit ExecWords(std::vector<std::string> words) : words_(std::move(words)) {
    for (std::string& word : words_)
      pointers_.push_back(word.data());
    pointers_.push_back(nullptr);
  }
  ExecWords(const ExecWords&) = delete;
  char* const* get() const { return pointers_.data(); }

 private:
  std::vector<std::string> words_;
  std::vector<char*> pointers_;
};

std::vector<std::string> environment_with(const std::map<std::string, std::string>& added) {
  std::vector<std::string> all;
  for (char** entry = environ; *entry != nullptr; ++entry) {
    if (!added.contains(std::string(*entry, std::strcspn(*entry, "=")))) all.emplace_back(*entry);
  }
  for (const auto& [name, value] : added)
    all.push_back(fmt::format("{}={}", name, value));
  return all;
}

// Made before the fork. The keeper and the program must not allocate or lock, because another
// thread may hold the lock during the fork.
struct KeeperPlan {
  ExecWords command;
  ExecWords environment;
  const char* folder = nullptr;
  unsigned grace_seconds = 0;
  pid_t host = 0;
  bool has_own_group = false;
  std::string keeper_name{};
  std::optional<UserChange> user{};
};

void unblock_signals() {
  sigset_t none;
  ::sigemptyset(&none);
  ::sigprocmask(SIG_SETMASK, &none, nullptr);
}

[[noreturn]] void become_program(const KeeperPlan& plan, pid_t group) {
  ::setpgid(0, group);
  const bool has_its_user = !plan.user || plan.user->enter();
  const int error_of_user = errno;
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);  // a change of the user clears it
  ::signal(SIGPIPE, SIG_DFL);
  unblock_signals();
  const char* name = plan.command.get()[0];
  if (has_its_user) ::execvpe(name, plan.command.get(), plan.environment.get());
  const int error = has_its_user ? errno : error_of_user;
  const auto part = [](const char* text) {
    return iovec{const_cast<char*>(text), std::strlen(text)};
  };
  const std::array parts{part("cannot run "), part(name),
                         part(has_its_user ? ": " : " as another user: "),
                         part(::strerrordesc_np(error)), part("\n")};
  [[maybe_unused]] const ssize_t written = ::writev(STDERR_FILENO, parts.data(), parts.size());
  ::_exit(kNotExecuted);
}

pid_t pid_at_start_of(std::string_view text) {
  pid_t pid = 0;
  std::from_chars(text.data(), text.data() + text.size(), pid);
  return pid;
}

bool is_child(int processes, const char* name) {
  if (pid_at_start_of(name) <= 0) return false;
  const int folder = ::openat(processes, name, O_RDONLY | O_CLOEXEC);
  const int file = ::openat(folder, "stat", O_RDONLY | O_CLOEXEC);
  std::array<char, 256> bytes{};
  const ssize_t size = ::read(file, bytes.data(), bytes.size());
  ::close(file);
  ::close(folder);
  if (size <= 0) return false;
  // "PID (NAME) S PARENT ..."
  const std::string_view stat(bytes.data(), static_cast<std::size_t>(size));
  const std::size_t parent = stat.rfind(')') + 4;
  return parent < stat.size() && pid_at_start_of(stat.substr(parent)) == ::getpid();
}

template <class Visit>
void for_each_child(const Visit& visit) {
  const int processes = ::open("/proc", O_RDONLY | O_CLOEXEC);
  alignas(dirent64) std::array<char, 4096> entries{};
  for (ssize_t size = 0; (size = ::getdents64(processes, entries.data(), entries.size())) > 0;) {
    for (ssize_t at = 0; at < size;) {
      const auto* entry = reinterpret_cast<const dirent64*>(entries.data() + at);
      if (is_child(processes, entry->d_name)) visit(pid_at_start_of(entry->d_name));
      at += entry->d_reclen;
    }
  }
  ::close(processes);
}

// The keeper's order for the program. It only ever gets more urgent.
enum class Order : std::uint8_t { keep, terminate, quit, kill };

// Waits for the next signal. A SIGTERM from sigqueue() has no limit of time.
Order next_order(const sigset_t& signals, unsigned grace_seconds) {
  siginfo_t info{};
  switch (::sigwaitinfo(&signals, &info)) {
    case SIGTERM:
      if (info.si_code == SI_QUEUE) return Order::terminate;
      ::alarm(grace_seconds);
      return grace_seconds > 0 ? Order::terminate : Order::kill;
    case SIGQUIT:
      ::alarm(1);
      return Order::quit;
    case SIGHUP:
    case SIGALRM:
      return Order::kill;
    default:
      return Order::keep;
  }
}

struct ProgramEnd {
  int status = 0;  // as waitpid() gives it
  Order last_order = Order::keep;
};

ProgramEnd await_program(pid_t program, const sigset_t& signals, unsigned grace_seconds) {
  for (ProgramEnd end;;) {
    const Order order = next_order(signals, grace_seconds);
    if (order == Order::terminate) ::kill(program, SIGTERM);
    if (order == Order::quit) ::kill(program, SIGQUIT);
    if (order == Order::kill) ::kill(program, SIGKILL);
    end.last_order = std::max(end.last_order, order);
    for (pid_t ended = 0; (ended = ::waitpid(-1, &end.status, WNOHANG)) > 0;) {
      if (ended == program) return end;
    }
  }
}

// Reaps the children that have ended.
bool has_children() {
  pid_t ended = 0;
  do {
    ended = ::waitpid(-1, nullptr, WNOHANG);
  } while (ended > 0);
  return ended == 0;
}

// A shell ends on SIGTERM without passing it on to the server that it has started. So each orphan
// gets one SIGTERM of its own, and the rest of the time.
void terminate_orphans(const sigset_t& signals, unsigned grace_seconds) {
  std::array<pid_t, kMostTerminatedOrphans> told{};
  while (has_children()) {
    for_each_child([&told](pid_t child) {
      auto* const place =
          std::ranges::find_if(told, [child](pid_t one) { return one == child || one == 0; });
      if (place != told.end() && std::exchange(*place, child) == 0) ::kill(child, SIGTERM);
    });
    if (next_order(signals, grace_seconds) == Order::kill) return;
  }
}

// The keeper leaves the process group, so that it survives the kill -9 of the node. It holds the
// program's stdout open and ends as the program did.
[[noreturn]] void become_keeper(const KeeperPlan& plan) {
  const pid_t group = plan.has_own_group || !plan.keeper_name.empty() ? 0 : ::getpgrp();
  ::setpgid(0, 0);
  if (!plan.keeper_name.empty()) ::prctl(PR_SET_NAME, plan.keeper_name.c_str());
  sigset_t signals;
  ::sigemptyset(&signals);
  for (const int signal : {SIGHUP, SIGTERM, SIGQUIT, SIGALRM, SIGCHLD})
    ::sigaddset(&signals, signal);
  ::sigprocmask(SIG_BLOCK, &signals, nullptr);
  ::signal(SIGPIPE, SIG_IGN);  // the host may be gone
  ::prctl(PR_SET_PDEATHSIG, SIGHUP);
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  if (::chdir(plan.folder) != 0) ::_exit(kNotExecuted);
  const pid_t program = ::getppid() == plan.host ? ::fork() : -1;
  if (program < 0) ::_exit(kNotExecuted);
  if (program == 0) become_program(plan, group);

  const auto [status, last_order] = await_program(program, signals, plan.grace_seconds);
  if (has_children()) {
    [[maybe_unused]] const ssize_t written = ::write(kSurvivorsFd, "s", 1);
  }
  if (last_order == Order::terminate) terminate_orphans(signals, plan.grace_seconds);
  while (has_children()) {
    for_each_child([](pid_t child) { ::kill(child, SIGKILL); });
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

// Returns what read() does.
ssize_t append_from(int pipe, std::string& bytes) {
  std::array<char, 1 << 16> part;  // NOLINT(cppcoreguidelines-pro-type-member-init): read fills it
  const ssize_t size = ::read(pipe, part.data(), part.size());
  if (size > 0) bytes.append(part.data(), static_cast<std::size_t>(size));
  return size;
}

}  // namespace

Program::Program(const std::vector<std::string>& command, const std::string& folder,
                 const ProgramOptions& options)
    : events_(::epoll_create1(EPOLL_CLOEXEC), "epoll_create1") {
  using Errors = ProgramOptions::Errors;
  const char* const own_file = options.error_file.empty() ? nullptr : options.error_file.c_str();
  if (own_file != nullptr) {
    errors_ = proxy::Descriptor(::open(own_file, O_RDWR | O_APPEND | O_CREAT | O_CLOEXEC, 0666),
                                own_file);
  }
  errors_read_ = errors_from_ = ::lseek(own_file ? errors_.get() : STDERR_FILENO, 0, SEEK_END);
  const bool reads_file = options.errors == Errors::shared && errors_from_ >= 0 && !own_file;
  const int errors = reads_file ? ::open("/proc/self/fd/2", O_RDONLY | O_CLOEXEC) : -1;
  if (errors >= 0) errors_ = proxy::Descriptor(errors, "stderr");
  std::filesystem::create_directories(folder);
  Pipe in;
  Pipe out;
  Pipe own_errors;
  Pipe survivors;
  if (options.errors == Errors::in_output)
    in.reader = proxy::Descriptor(::open("/dev/null", O_RDONLY | O_CLOEXEC), "/dev/null");
  const KeeperPlan plan{ExecWords(command),  ExecWords(environment_with(options.environment)),
                        folder.c_str(),      options.grace_seconds,
                        ::getpid(),          own_file != nullptr,
                        options.keeper_name, std::optional<UserChange>(options.user)};
  keeper_ = ::fork();
  if (keeper_ < 0) throw std::system_error(errno, std::generic_category(), "fork");
  if (keeper_ == 0) {
    ::dup2(in.reader.get(), STDIN_FILENO);
    ::dup2(out.writer.get(), STDOUT_FILENO);
    if (options.errors == Errors::own_pipe) ::dup2(own_errors.writer.get(), STDERR_FILENO);
    if (options.errors == Errors::in_output) ::dup2(STDOUT_FILENO, STDERR_FILENO);
    if (own_file != nullptr) ::dup2(errors_.get(), STDERR_FILENO);
    ::dup3(survivors.writer.get(), kSurvivorsFd, O_CLOEXEC);
    ::close_range(kSurvivorsFd + 1, ~0U, 0);
    become_keeper(plan);
  }
  ::signal(SIGPIPE, SIG_IGN);
  output_ = std::move(out.reader);
  survivors_ = std::move(survivors.reader);
  const auto watch = [this](int fd, std::uint32_t events) {
    ::fcntl(fd, F_SETFL, O_NONBLOCK);
    epoll_event event{events, {.fd = fd}};
    ::epoll_ctl(events_.get(), EPOLL_CTL_ADD, fd, &event);
  };
  watch(output_.get(), EPOLLIN);
  if (options.errors == Errors::in_output) return;
  input_ = std::move(in.writer);
  watch(input_.get(), EPOLLOUT | EPOLLET);
  if (options.errors == Errors::shared) return;
  error_pipe_ = std::move(own_errors.reader);
  watch(error_pipe_.get(), EPOLLIN);
}

Program::~Program() {
  if (end_) return;
  ::kill(keeper_, SIGTERM);
  ::waitpid(keeper_, nullptr, 0);
}

void Program::terminate() const {
  if (!end_) ::sigqueue(keeper_, SIGTERM, {});
}

void Program::quit() const {
  if (!end_) ::kill(keeper_, SIGQUIT);
}

void Program::kill() const {
  if (!end_) ::kill(keeper_, SIGHUP);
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
  await_exchange(output, {});
}

bool Program::await_exchange(std::string& output, std::chrono::milliseconds patience) {
  std::array<epoll_event, 3> seen{};
  const int count =
      ::epoll_wait(events_.get(), seen.data(), seen.size(), static_cast<int>(patience.count()));
  flush();
  const auto is_error_pipe = [this](const epoll_event& event) {
    return event.data.fd == error_pipe_.get();
  };
  if (std::any_of(seen.begin(), seen.begin() + std::max(count, 0), is_error_pipe))
    append_from(error_pipe_.get(), piped_errors_);
  if (append_from(output_.get(), output) == 0 && !end_) collect_end();
  return count != 0;
}

void Program::collect_end() {
  int status = 0;
  ::waitpid(keeper_, &status, 0);
  end_ = WIFSIGNALED(status) ? End{-1, WTERMSIG(status)} : End{WEXITSTATUS(status), 0};
  std::string survivors;
  end_->left_descendants = append_from(survivors_.get(), survivors) > 0;
  if (error_pipe_.get() >= 0) append_from(error_pipe_.get(), piped_errors_);
  if (errors_.get() < 0) return;
  const off_t tail = ::lseek(errors_.get(), 0, SEEK_END) - static_cast<off_t>(kCrashTailBytes);
  const std::string text = bytes_at(errors_.get(), std::max(errors_from_, tail), kCrashTailBytes);
  end_->cause = cause_of_crash(text);
  end_->place = place_of_go_crash(text);
}

std::string Program::End::text() const {
  return signal != 0 ? fmt::format("signal {} ({})", signal, ::strsignal(signal))
                     : fmt::format("exit code {}", exit_code);
}

bool Program::End::is_plain() const {
  return exit_code == 0 || signal == SIGTERM || signal == SIGKILL;
}

// The program writes to the file itself, so a kill loses none of its lines.
bool Program::read_errors(std::string& errors) {
  if (error_pipe_.get() >= 0) {
    errors += piped_errors_;
    return !std::exchange(piped_errors_, {}).empty();
  }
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
