// SPDX-License-Identifier: Apache-2.0
// A program with the flaw that its argument names: one for a sanitizer to report, or a race for the
// scheduler to find. It exits with 1 if a race goes wrong.
#include <atomic>
#include <chrono>
#include <climits>
#include <memory>
#include <string_view>
#include <thread>

#include <unistd.h>

#include "linux/processor.h"

namespace {

using namespace std::chrono_literals;

char* volatile escaped = nullptr;
volatile int unguarded = 0;

// The helper is assumed to have run by the time that the first thread has done much work.
bool survives_late_helper() {
  std::atomic<bool> is_initialized = false;
  const std::jthread helper([&] { is_initialized = true; });
  for (int calls = 0; calls < 2000; ++calls)
    ::gettid();
  return is_initialized;
}

// It checks a lease, and assumes that it uses it within 100 ms.
bool survives_stall() {
  for (int uses = 0; uses < 5000; ++uses) {
    const auto checked = std::chrono::steady_clock::now();
    std::this_thread::sleep_for(2ms);
    if (std::chrono::steady_clock::now() - checked > 100ms) return false;
  }
  return true;
}

// The number of its rounds depends on when it is preempted.
void spin_and_count() {
  std::atomic<bool> is_released = false;
  const std::jthread releaser([&] {
    std::this_thread::sleep_for(20ms);
    is_released = true;
  });
  while (!is_released) {
    for (int pauses = 0; pauses < 50; ++pauses)
      relax();
    count_in_memory(unguarded);
  }
}

}  // namespace

int main(int count, char** arguments) {
  const std::string_view flaw = count > 1 ? arguments[1] : "";
  // LeakSanitizer must stop this thread in its wait.
  std::thread([] { ::pause(); }).detach();
  if (flaw == "leak") {
    for (int blocks = 0; blocks < 10; ++blocks)
      escaped = new char[100];
  }
  if (flaw == "overrun") {
    const auto bytes = std::make_unique<char[]>(8);
    escaped = bytes.get();
    escaped[8] = 1;  // NOLINT(clang-analyzer-security.ArrayBound): the planted flaw
  }
  if (flaw == "overflow") unguarded = INT_MAX - 1 + count;
  if (flaw == "race") {
    const std::jthread other([] { unguarded = 1; });
    unguarded = 2;
  }
  if (flaw == "counting_spin") spin_and_count();
  if (flaw == "late_helper") return survives_late_helper() ? 0 : 1;
  if (flaw == "stall") return survives_stall() ? 0 : 1;
}
