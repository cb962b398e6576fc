// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/interrupts.h"

#include <algorithm>
#include <array>
#include <atomic>
#include <cerrno>
#include <climits>
#include <csignal>
#include <cstdint>
#include <cstring>
#include <ctime>
#include <system_error>

#include <fcntl.h>
#include <sys/eventfd.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/process/proc_fs.h"

namespace cluster {
namespace {

constexpr std::array kServed = {SIGINT, SIGTERM, SIGHUP, SIGQUIT};
// A second signal so soon after the first is the same request: `timeout` signals a process and then
// its group, and a worker of `soak` gets Ctrl-C from the terminal and from its parent.
constexpr std::int64_t kSameRequestMs = 200;

// The signal handler reads these. A text is complete before its flag is set.
struct Shared {
  std::atomic<int> first{0};              // the signal that came; 0: none
  std::atomic<std::int64_t> first_at{0};  // milliseconds
  std::atomic<int> untaken{0};            // `first` until read() returned it
  std::atomic<int> event{-1};             // an eventfd
  std::atomic<bool> has_come{false};
  std::atomic<std::chrono::milliseconds> patience{Interrupts::kPatience};
  std::atomic<std::chrono::milliseconds> sigint_patience{Interrupts::kPatience};
  std::atomic<bool> has_folder{false};
  std::array<char, PATH_MAX> folder{};
  std::atomic<bool> has_file{false};
  std::array<char, PATH_MAX> file{};
  std::array<char, 1 << 16> text{};
  std::size_t text_size = 0;
};
Shared shared;

unsigned objects = 0;
std::array<struct sigaction, kServed.size() + 1> before;  // of kServed, then of SIGALRM

// All functions from here to on_signal() run in the signal handler, which may have interrupted
// anything: they make system calls and use no memory but their own and `shared`.

// SIGKILL to all children of the main thread, which starts them all. Where /proc does not list
// them, the kernel kills them when this process ends: see PR_SET_PDEATHSIG in spawn.cpp.
void kill_children() {
  if (!node::for_each_child([](pid_t child) { ::kill(child, SIGKILL); })) return;
  while (::waitpid(-1, nullptr, __WNOTHREAD) > 0) {  // not those that a supervisor traces
  }
}

struct DirectoryEntry {  // as getdents64 writes it
  std::uint64_t inode;
  std::int64_t offset;
  std::uint16_t length;
  std::uint8_t type;
  char name[1];
};

void remove_folder(const char* path) {
  const int folder = ::open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC);
  if (folder < 0) return;
  alignas(DirectoryEntry) std::array<char, 4096> entries{};
  for (long n; (n = ::syscall(SYS_getdents64, folder, entries.data(), entries.size())) > 0;) {
    for (long at = 0; at < n;) {
      const auto* entry = reinterpret_cast<const DirectoryEntry*>(entries.data() + at);
      ::unlinkat(folder, entry->name, 0);  // fails for "." and ".."
      at += entry->length;
    }
  }
  ::close(folder);
  ::rmdir(path);
}

void write_file() {
  const int file = ::open(shared.file.data(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, 0644);
  if (file < 0) return;
  [[maybe_unused]] const ssize_t written =
      ::write(file, shared.text.data(), shared.text_size);  // a full disk leaves a part of it
  ::close(file);
}

[[noreturn]] void end_at_once(int signal) {
  kill_children();
  if (shared.has_folder) remove_folder(shared.folder.data());
  if (shared.has_file) write_file();
  ::_exit(128 + signal);
}

void arm_alarm(std::chrono::microseconds after) {
  itimerval timer{};
  timer.it_value.tv_sec = after / std::chrono::seconds(1);
  timer.it_value.tv_usec = (after % std::chrono::seconds(1)).count();
  ::setitimer(ITIMER_REAL, &timer, nullptr);
}

std::int64_t now_ms() {
  timespec now{};
  ::clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1'000'000;
}

void on_signal(int signal) {
  const int error = errno;
  if (signal == SIGALRM) {
    if (shared.first != 0) end_at_once(shared.first);
  } else if (shared.first != 0) {
    if (now_ms() >= shared.first_at + kSameRequestMs) end_at_once(signal);
  } else {
    shared.has_come = true;
    shared.first_at = now_ms();
    shared.first = shared.untaken = signal;
    const std::uint64_t one = 1;
    [[maybe_unused]] const ssize_t written = ::write(shared.event, &one, sizeof one);
    arm_alarm(Interrupts::patience());
  }
  errno = error;
}

void copy_path(const std::filesystem::path& path, std::array<char, PATH_MAX>& to) {
  const std::string text = std::filesystem::absolute(path).string();
  if (text.size() >= to.size())
    throw std::system_error(ENAMETOOLONG, std::generic_category(), text);
  std::memcpy(to.data(), text.c_str(), text.size() + 1);
}

}  // namespace

Interrupts::Interrupts() {
  if (objects++ > 0) return;
  shared.first = shared.untaken = 0;
  shared.event = ::eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
  if (shared.event < 0) throw std::system_error(errno, std::generic_category(), "eventfd");
  struct sigaction action {};
  action.sa_handler = on_signal;
  action.sa_flags = SA_RESTART;
  ::sigfillset(&action.sa_mask);  // one handler at a time
  for (std::size_t i = 0; i < kServed.size(); ++i) {
    ::sigaction(kServed[i], &action, &before[i]);
    // nohup asks for this.
    if (kServed[i] == SIGHUP && before[i].sa_handler == SIG_IGN) ::signal(SIGHUP, SIG_IGN);
  }
  ::sigaction(SIGALRM, &action, &before.back());
}

Interrupts::~Interrupts() {
  if (--objects > 0) return;
  arm_alarm({});
  set_patience(kPatience);
  ::sigaction(SIGALRM, &before.back(), nullptr);
  for (std::size_t i = 0; i < kServed.size(); ++i)
    ::sigaction(kServed[i], &before[i], nullptr);
  ::close(shared.event.exchange(-1));
  if (const int signal = shared.untaken.exchange(0)) ::raise(signal);
}

int Interrupts::fd() const {
  return shared.event;
}

std::optional<int> Interrupts::read() {
  // Even without a signal: the eventfd of a forked worker is readable at first.
  std::uint64_t count = 0;
  [[maybe_unused]] const ssize_t size = ::read(shared.event, &count, sizeof count);
  const int signal = shared.untaken.exchange(0);
  return signal == 0 ? std::nullopt : std::optional(signal);
}

bool Interrupts::has_come() {
  return shared.has_come;
}

void Interrupts::set_patience(std::chrono::milliseconds patience,
                              std::chrono::milliseconds for_sigint) {
  shared.patience = patience;
  shared.sigint_patience = std::max(patience, for_sigint);
}

std::chrono::milliseconds Interrupts::patience() {
  return shared.first == SIGINT ? shared.sigint_patience.load() : shared.patience.load();
}

RemovedAtOnce::RemovedAtOnce(const std::filesystem::path& folder) {
  copy_path(folder, shared.folder);
  shared.has_folder = true;
}

RemovedAtOnce::~RemovedAtOnce() {
  shared.has_folder = false;
}

WrittenAtOnce::WrittenAtOnce(const std::filesystem::path& file, std::string_view text) {
  if (text.size() > shared.text.size()) return;
  copy_path(file, shared.file);
  shared.text_size = text.copy(shared.text.data(), shared.text.size());
  shared.has_file = true;
}

WrittenAtOnce::~WrittenAtOnce() {
  shared.has_file = false;
}

}  // namespace cluster
