// SPDX-License-Identifier: Apache-2.0
// `squall play`: starts a cluster that the user breaks by hand, in the browser. It is a run like
// any other, with evidence and a verdict, and its steps are saved as a scenario.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>

namespace web {

struct PlayOptions {
  unsigned nodes = 5;
  unsigned rate = 5;  // operations of the clients per second; 0: no clients
  std::uint64_t seed = 1;
  bool simulate = false;
  std::uint16_t port = 0;  // 0: any free one
  std::filesystem::path out = "runs";
  std::string commit = "unknown";  // the commit that squall was built from
};

// Serves the page until a signal comes, and returns 128 plus the signal; 3 after a harness error.
int play(const PlayOptions& options);

}  // namespace web
