// SPDX-License-Identifier: Apache-2.0
// Keeps signals away from new threads. The main thread must serve them: it owns the child
// processes.
#pragma once

#include <csignal>

namespace proxy {

// Blocks all signals while it exists. A thread that starts meanwhile keeps them blocked.
class BlockedSignals {
 public:
  BlockedSignals() {
    sigset_t all{};
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_SETMASK, &all, &before_);
  }
  ~BlockedSignals() { ::pthread_sigmask(SIG_SETMASK, &before_, nullptr); }
  BlockedSignals(const BlockedSignals&) = delete;
  BlockedSignals& operator=(const BlockedSignals&) = delete;

 private:
  sigset_t before_{};
};

}  // namespace proxy
