// SPDX-License-Identifier: Apache-2.0
// Gives a timeout to blocking calls that have none. Polling before each would cost more than the
// call itself, so a thread watches the clock, and interrupts a call that lasts.
#pragma once

#include <atomic>
#include <chrono>
#include <condition_variable>
#include <csignal>
#include <cstdint>
#include <memory>
#include <mutex>
#include <thread>

namespace supervisor {

// It interrupts a wait with EINTR. A process ignores it by default.
inline constexpr int kWakeSignal = SIGURG;
// For the calling thread.
void accept_wake_signal();

class WaitAlarm {
 public:
  // A guarded call is interrupted after one or two of these.
  static constexpr std::chrono::milliseconds kPeriod{10};

  // The alarm of the calling thread. It lasts while somebody holds it.
  static std::shared_ptr<WaitAlarm> of_this_thread();

  // Guards the calls in its scope, if the thread has an alarm.
  class Guard {
   public:
    Guard();
    ~Guard();
    Guard(const Guard&) = delete;
    Guard& operator=(const Guard&) = delete;
  };

  WaitAlarm();
  ~WaitAlarm();
  WaitAlarm(const WaitAlarm&) = delete;
  WaitAlarm& operator=(const WaitAlarm&) = delete;

 private:
  void watch(pid_t guarded);

  std::atomic<std::uint64_t> passages_ = 0;  // into and out of guards, so it is odd within one
  std::mutex mutex_;
  std::condition_variable changed_;
  bool has_begun_ = false;
  bool is_ending_ = false;
  std::thread thread_;
};

}  // namespace supervisor
