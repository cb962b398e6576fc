// SPDX-License-Identifier: Apache-2.0
#include "node/kind/library.h"

#include <array>
#include <atomic>
#include <csetjmp>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <ctime>

#include <dlfcn.h>
#include <fmt/format.h>
#include <unistd.h>

#include "node/server/exit_codes.h"

namespace node {
namespace {

constexpr timespec kWatchInterval{5, 0};  // of processor time

sigjmp_buf way_out;
thread_local std::atomic<const char*> running_function = nullptr;
volatile std::sig_atomic_t seen_running = 0;  // the watch has interrupted this call before
volatile std::sig_atomic_t caught_signal = 0;
std::array<struct sigaction, NSIG> earlier_actions;

void on_fault_signal(int number) {
  if (number == SIGVTALRM && (running_function == nullptr || seen_running == 0)) {
    seen_running = 1;
  } else if (running_function != nullptr) {
    caught_signal = number;
    siglongjmp(way_out, 1);
  } else {  // a fault of squall itself
    ::sigaction(number, &earlier_actions[static_cast<std::size_t>(number)], nullptr);
    ::raise(number);
  }
}

// exit(0) in a simulated node would look like a pass.
void on_process_exit() {
  if (running_function == nullptr) return;
  fmt::print(stderr, "the kind called exit() in {}()\n", running_function.load());
  ::_exit(kCannotRun);
}

void install_handlers() {
  static std::array<char, 1 << 16> memory;  // for the handler after a stack overflow
  const stack_t stack{memory.data(), 0, memory.size()};
  ::sigaltstack(&stack, nullptr);
  struct sigaction action {};
  action.sa_handler = on_fault_signal;
  action.sa_flags = SA_NODEFER | SA_ONSTACK | SA_RESTART;
  for (const int number : {SIGSEGV, SIGBUS, SIGFPE, SIGILL, SIGTRAP, SIGABRT, SIGVTALRM})
    ::sigaction(number, &action, &earlier_actions[static_cast<std::size_t>(number)]);
  std::atexit(on_process_exit);
}

// A forked worker inherits the handlers, but not the timer.
void install_guard() {
  static pid_t guarded_process = 0;
  if (guarded_process == ::getpid()) return;
  if (guarded_process == 0) install_handlers();
  guarded_process = ::getpid();
  sigevent event{};
  event.sigev_notify = SIGEV_THREAD_ID;
  event.sigev_signo = SIGVTALRM;
  event._sigev_un._tid = ::gettid();
  timer_t timer{};
  const itimerspec times{kWatchInterval, kWatchInterval};
  if (::timer_create(CLOCK_THREAD_CPUTIME_ID, &event, &timer) == 0) {
    ::timer_settime(timer, 0, &times, nullptr);
  }
}

}  // namespace

const squall_kind& load_library(const std::string& path) {
  if (path == "builtin") return kSquallRaft;
  install_guard();
  void* library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL);
  if (library == nullptr) throw std::runtime_error(::dlerror());
  const auto* table = static_cast<const squall_kind*>(::dlsym(library, "squall_kind_table"));
  if (table == nullptr) throw std::runtime_error(path + " does not export squall_kind_table");
  if (table->version != SQUALL_KIND_VERSION) {
    throw std::runtime_error(
        fmt::format("{} was built with version {} of squall_kind.h, but squall has version {}",
                    path, table->version, SQUALL_KIND_VERSION));
  }
  return *table;
}

void guarded(const char* function, const std::function<void()>& call) {
  if (sigsetjmp(way_out, 0) != 0) {
    const char* name = running_function.exchange(nullptr);
    throw KindCrashed(caught_signal == SIGVTALRM
                          ? fmt::format("the kind does not return from {}()", name)
                          : fmt::format("the kind crashed in {}() with SIG{}", name,
                                        ::sigabbrev_np(caught_signal)));
  }
  seen_running = 0;
  running_function.store(function, std::memory_order_relaxed);
  try {
    call();
  } catch (const std::exception& error) {
    running_function = nullptr;
    throw KindCrashed(fmt::format("the kind threw in {}(): {}", function, error.what()));
  }
  running_function.store(nullptr, std::memory_order_relaxed);
}

}  // namespace node
