// SPDX-License-Identifier: Apache-2.0
// Finds out whether this machine allows a supervisor, by trying each step on a child.
#include <cerrno>
#include <csignal>
#include <system_error>
#include <utility>

#include <fcntl.h>
#include <fmt/format.h>
#include <poll.h>
#include <sys/ioctl.h>
#include <sys/utsname.h>
#include <unistd.h>

#include "node/process/spawn.h"
#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/cpu/cpu.h"
#include "orchestrator/supervisor/supervisor.h"
#include "orchestrator/supervisor/time/vdso.h"

namespace supervisor {
namespace {

// Ends and reaps the child.
struct ProbedChild {
  ~ProbedChild() {
    if (pid <= 0) return;
    ::kill(pid, SIGKILL);
    node::await_exit(pid);
  }
  pid_t pid;
};

void await_either(int first, int second) {
  constexpr int kTimeoutMs = 30'000;
  pollfd watched[] = {{first, POLLIN, 0}, {second, POLLIN, 0}};
  while (::poll(watched, 2, kTimeoutMs) < 0 && errno == EINTR) {
  }
}

void try_supervision(bool with_clock) {
  Filter filter(kDiskFaults);
  int ends[2] = {-1, -1};
  checked(::pipe2(ends, O_CLOEXEC | O_NONBLOCK), "pipe");
  const proxy::Descriptor errors(ends[0], "pipe");
  const proxy::Descriptor errors_in_child(ends[1], "pipe");
  int error = ETIMEDOUT;
  const ProbedChild child{checked(::fork(), "fork")};
  if (child.pid == 0) {
    // With the filter in place this write is trapped, and waits until the child is killed.
    if (!filter.enter()) error = errno;
    ::_exit(::write(errors_in_child.get(), &error, sizeof error) < 0 ? 1 : 0);
  }
  await_either(filter.descriptor(), errors.get());
  std::optional<proxy::Descriptor> listener = filter.take_listener();
  if (!listener) {
    [[maybe_unused]] const ssize_t got = ::read(errors.get(), &error, sizeof error);
    throw std::system_error(error, std::generic_category(), "seccomp");
  }
  await_either(listener->get(), errors.get());
  seccomp_notif call{};
  while (::ioctl(listener->get(), SECCOMP_IOCTL_NOTIF_RECV, &call) < 0) {
    if (errno != EINTR) checked(-1, "receive a seccomp notification");
  }
  const Caller caller(static_cast<pid_t>(call.pid));
  caller.status_of(errors_in_child.get());
  caller.fetch(errors_in_child.get());
  caller.read(reinterpret_cast<std::uintptr_t>(&error), &error, sizeof error);
  if (with_clock) patch_vdso(caller, ClockUse::real_time);
  Listener guarded{std::move(*listener), SignalTracer(filter)};
  if (kernel_may_drop_answers() && !Request{&guarded, call}.guard_answer())
    checked(-1, "guard an answer against signals");
}

node::MissingRequirements probe_machine(bool with_clock) {
  using node::Facility;
  try {
    try_supervision(with_clock);
    return {};
  } catch (const PatchRefused& error) {
    return {{Facility::clock_patch, fmt::format("replace a program's clock ({})", error.what())}};
  } catch (const Unreachable& error) {
    return {{Facility::ptrace, fmt::format("inspect its own child processes ({})", error.what())}};
  } catch (const std::system_error& error) {
    return {
        node::lack_of(Facility::seccomp, "intercept syscalls with seccomp", error.code().value())};
  }
}

// No permission helps on another processor, so that is said even if an earlier step is refused.
node::MissingRequirements probe_own_clock() {
  if (cpu::is_supported()) return probe_machine(true);
  node::MissingRequirements lacks = supervisor_lacks();
  lacks.push_back(
      {node::Facility::clock_patch, "replace a program's clock (that needs x86-64 or arm64)"});
  return lacks;
}

}  // namespace

// The race is too narrow to provoke within a probe. Linux 6.18 has the commit, and so have the
// stable kernels from October 2025 on, but distributions number those in their own ways.
bool may_drop_answers(std::string_view release) {
  return node::kernel_version(release) < std::pair(6, 18);
}

bool kernel_may_drop_answers() {
  utsname system{};
  return ::uname(&system) != 0 || may_drop_answers(system.release);
}

const node::MissingRequirements& supervisor_lacks() {
  static const node::MissingRequirements kLacks = probe_machine(false);
  return kLacks;
}

const node::MissingRequirements& own_clock_lacks() {
  static const node::MissingRequirements kLacks = probe_own_clock();
  return kLacks;
}

std::string why_no_supervisor() {
  return node::explain_lacks(supervisor_lacks());
}

}  // namespace supervisor
