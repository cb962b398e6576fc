// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/library/library.h"

#include <array>
#include <atomic>
#include <chrono>
#include <csetjmp>
#include <csignal>
#include <cstdlib>
#include <cstring>
#include <thread>
#include <tuple>
#include <utility>

#include <dlfcn.h>
#include <fmt/format.h>
#include <unistd.h>

#include "node/process/debugging.h"
#include "node/server/exit_codes.h"
#include "proxy/edge/blocked_signals.h"
#include "proxy/edge/descriptor.h"

namespace node {
namespace {

// The watchdog counts its looks and not the time, so that a paused process is not accused.
constexpr std::chrono::milliseconds kWatchInterval{100};
constexpr int kLooksAtACall = 80;
constexpr int kLooksAtAnEscape = 5;

sigjmp_buf way_out;
thread_local std::atomic<const char*> running_function = nullptr;
std::atomic<std::uint64_t> call_edges = 0;  // counts beginnings and ends: odd during a call
std::atomic<const char*> escaped_function = nullptr;  // until the heap has proved usable
std::atomic<int> caught_signal = 0;
std::array<struct sigaction, NSIG> earlier_actions;

void set_running(const char* function) {
  running_function.store(function, std::memory_order_relaxed);
  call_edges.store(call_edges.load(std::memory_order_relaxed) + 1, std::memory_order_relaxed);
}

void on_fault_signal(int number) {
  if (running_function != nullptr) {
    caught_signal = number;
    siglongjmp(way_out, 1);
  }
  if (number == SIGVTALRM) return;  // the call has just returned
  // A fault of squall itself.
  ::sigaction(number, &earlier_actions[static_cast<std::size_t>(number)], nullptr);
  ::raise(number);
}

// Takes no lock and allocates nothing, so the process may fork at any time.
[[noreturn]] void watch(pthread_t guarded_thread, proxy::TimerDescriptor timer) {
  std::uint64_t seen = 0;
  for (int looks = 0;; ++looks) {
    timer.arm(proxy::monotonic_now() + kWatchInterval);
    proxy::is_readable(timer.get(), -1);
    if (const std::uint64_t edges = call_edges; std::exchange(seen, edges) != edges) looks = 0;
    if (are_watchdogs_disabled()) continue;
    if (seen % 2 == 1 && looks >= kLooksAtACall) ::pthread_kill(guarded_thread, SIGVTALRM);
    const char* function = escaped_function;
    if (function == nullptr || looks < kLooksAtAnEscape) continue;
    for (const char* part : {"the kind damaged the heap in ", function, "()\n"})
      std::ignore = ::write(STDERR_FILENO, part, std::strlen(part));
    std::abort();
  }
}

// After a double free, the allocator aborts while it holds its lock. Then this call blocks, and the
// watchdog ends the process.
void try_the_heap(const char* function) {
  escaped_function = function;
  void* volatile block = std::malloc(1 << 14);  // too large for the caches without a lock
  std::free(block);
  escaped_function = nullptr;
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
  // A child of the kind would outlive its node.
  ::pthread_atfork(nullptr, nullptr, [] {
    if (running_function != nullptr) ::_exit(kCannotRun);
  });
}

// A forked worker inherits the handlers, but not the watchdog.
void install_guard() {
  static pid_t guarded_process = 0;
  if (guarded_process == ::getpid()) return;
  if (guarded_process == 0) install_handlers();
  guarded_process = ::getpid();
  const proxy::BlockedSignals blocked;
  std::thread(watch, ::pthread_self(), proxy::TimerDescriptor()).detach();
}

}  // namespace

const squall_kind& load_library(const std::string& path) {
  if (path == "builtin") return kSquallRaft;
  install_guard();
  void* library = nullptr;
  try {
    guarded("dlopen", [&] { library = ::dlopen(path.c_str(), RTLD_NOW | RTLD_LOCAL); });
  } catch (const KindCrashed& crash) {
    throw std::runtime_error(fmt::format("cannot load {}: {}", path, crash.what()));
  }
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
    const char* name = running_function;
    set_running(nullptr);
    try_the_heap(name);
    throw KindAbandoned(caught_signal == SIGVTALRM
                            ? fmt::format("the kind does not return from {}()", name)
                            : fmt::format("the kind crashed in {}() with SIG{}", name,
                                          ::sigabbrev_np(caught_signal)));
  }
  set_running(function);
  try {
    call();
  } catch (const std::bad_alloc&) {  // the memory is squall's too
    set_running(nullptr);
    throw;
  } catch (const std::exception& error) {
    set_running(nullptr);
    throw KindCrashed(fmt::format("the kind threw in {}(): {}", function, error.what()));
  }
  set_running(nullptr);
}

}  // namespace node
