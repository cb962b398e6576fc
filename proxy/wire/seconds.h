// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <chrono>

namespace squall {

// For texts and rates. Code that compares times keeps their own type.
constexpr double in_seconds(std::chrono::duration<double> time) {
  return time.count();
}

}  // namespace squall
