// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/wait_alarm.h"

#include <utility>

#include <unistd.h>

#include "proxy/edge/blocked_signals.h"

namespace supervisor {
namespace {

thread_local WaitAlarm* current_alarm = nullptr;

}  // namespace

void accept_wake_signal() {
  struct sigaction action{};
  action.sa_handler = [](int) {};
  ::sigaction(kWakeSignal, &action, nullptr);
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, kWakeSignal);
  ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
}

std::shared_ptr<WaitAlarm> WaitAlarm::of_this_thread() {
  thread_local std::weak_ptr<WaitAlarm> existing;
  std::shared_ptr<WaitAlarm> alarm = existing.lock();
  if (!alarm) existing = alarm = std::make_shared<WaitAlarm>();
  return alarm;
}

WaitAlarm::Guard::Guard() {
  if (current_alarm != nullptr) ++current_alarm->passages_;
}

WaitAlarm::Guard::~Guard() {
  if (current_alarm != nullptr) ++current_alarm->passages_;
}

WaitAlarm::WaitAlarm() {
  accept_wake_signal();
  const proxy::BlockedSignals blocked;
  // The caller forks soon, and a thread that is still starting may hold a lock of the allocator.
  std::unique_lock lock(mutex_);
  thread_ = std::thread([this, guarded = ::gettid()] { watch(guarded); });
  changed_.wait(lock, [this] { return has_begun_; });
  current_alarm = this;
}

WaitAlarm::~WaitAlarm() {
  current_alarm = nullptr;
  {
    const std::lock_guard lock(mutex_);
    is_ending_ = true;
  }
  changed_.notify_all();
  thread_.join();
}

// A signal that comes just before the call does not end it, but the next one does.
void WaitAlarm::watch(pid_t guarded) {
  std::unique_lock lock(mutex_);
  has_begun_ = true;
  changed_.notify_all();
  const pid_t process = ::getpid();
  for (std::uint64_t seen = 0; !changed_.wait_for(lock, kPeriod, [this] { return is_ending_; });) {
    const std::uint64_t now = passages_;
    if (std::exchange(seen, now) == now && now % 2 == 1) ::tgkill(process, guarded, kWakeSignal);
  }
}

}  // namespace supervisor
