// SPDX-License-Identifier: Apache-2.0
// Keeps signals from failing calls that Linux never interrupts. Until the supervisor has received a
// trapped call, a signal ends it, and a handler without SA_RESTART turns that into EINTR. No filter
// can prevent this. So a thread traces each process with such a handler, and tells the kernel to
// restart the call after the handler, unless the call would have blocked anyway.
#pragma once

#include <memory>
#include <vector>

#include "orchestrator/supervisor/caller.h"
#include "orchestrator/supervisor/filter.h"

namespace supervisor {

class SignalTracer {
 public:
  explicit SignalTracer(const Filter& filter);
  ~SignalTracer();
  SignalTracer(SignalTracer&& other) noexcept;

  // Traces the caller's process and its future descendants, each until it runs another program.
  // Returns false if that is impossible. Throws Unreachable.
  bool trace(const Caller& caller);
  // Ends all tracing, so that somebody else can trace. Returns whether there was any.
  bool release_all();

 private:
  class Thread;

  const Filter& filter_;
  std::vector<std::unique_ptr<Thread>> threads_;
};

}  // namespace supervisor
