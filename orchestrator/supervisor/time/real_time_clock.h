// SPDX-License-Identifier: Apache-2.0
// A skewed clock for processes that run in real time. Their threads run freely, and only their
// timed waits are held. node::Machine decides what the clock shows.
#pragma once

#include <chrono>
#include <filesystem>
#include <map>
#include <set>
#include <vector>

#include "node/server/machine.h"
#include "orchestrator/supervisor/time/node_clock.h"

namespace supervisor {

class RealTimeClock {
 public:
  // The processes of the program `host` keep the true time.
  explicit RealTimeClock(const std::filesystem::path& host);

  void set(const node::SetClock& clock);
  // The processes have ended, and the next ones begin with the true time.
  void reset();
  void forget(const Listener& listener);

  // Answers the call, now or later.
  void serve(const Request& request, const SyscallRule& rule);
  // Call it at wake_at(), and when a descriptor of watch() is ready.
  void tend();
  void notice_signals();
  void report_unmodelled_to(node::Disk& disk) { unmodelled_.report_to(disk); }

  void watch(std::vector<pollfd>& watched) const { clock_.held.watch(watched); }
  std::chrono::microseconds wake_at() const;

 private:
  struct Thread {
    pid_t process = 0;
    pid_t memory = 0;  // as in TimedCall
    bool is_of_host = false;
  };
  struct Waiting {
    Request request;
    const SyscallRule* rule = nullptr;
  };

  const Thread& thread_of(const Caller& caller);
  std::vector<pid_t> processes() const;
  // Returns false if the request is over, since the thread makes its call anew.
  bool patch_code(const Waiting& waiting, const Caller& caller, pid_t process);
  // Nothing if the call needs no answer, and Answer::hold() if it is held.
  std::optional<Answer> attempt(Waiting& waiting);
  bool is_left_to_kernel(const Blocking& blocking, ClockReading now) const;
  void release_woken();
  void poll_threads(bool at_all);
  void steer();

  std::optional<node::FileId> host_;
  node::Machine machine_;
  Nanos wall_offset_{};   // the true one
  Nanos drifts_until_{};  // this and the next three are true times
  Nanos steer_at_ = Nanos::max();
  Nanos poll_at_{};
  Nanos signalled_until_{};  // a signal may be on its way to any thread
  Unmodelled unmodelled_;
  Timestamps timestamps_{ClockUse::real_time};
  NodeClock clock_{timestamps_, {unmodelled_, [this] { return processes(); }}};
  std::map<pid_t, Thread> threads_;
  std::map<pid_t, Waiting> waiting_;
  std::set<pid_t> with_signalfd_;  // processes
};

}  // namespace supervisor
