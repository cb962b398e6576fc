// SPDX-License-Identifier: Apache-2.0
// Finds the threads of a server that never sleep. One of them makes each simulated run many times
// slower. It counts the wait for a CPU too, so the load of the machine hides none.
#pragma once

#include <chrono>
#include <map>
#include <string>

#include <sys/types.h>

namespace engine {

class BusyThreads {
 public:
  // Begins to watch the threads of all processes that this one's children have started.
  BusyThreads();
  // A sentence on the first one that has not slept since; empty if there is none.
  std::string describe() const;

 private:
  struct Thread {
    pid_t process = 0;
    unsigned number = 0;  // within its process, from 1
    std::chrono::nanoseconds awake{};
  };

  std::chrono::microseconds since_;
  std::map<pid_t, Thread> threads_;
};

}  // namespace engine
