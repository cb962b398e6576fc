// SPDX-License-Identifier: Apache-2.0
// Quotes the stacks that the servers of a run printed without exiting. No verdict depends on them.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>
#include <vector>

namespace report {

// The texts are printable().
struct QuotedTraceback {
  std::chrono::microseconds at{};  // since the start of the run
  std::string sentence;
  std::string identity;  // alike in all runs: "KeyError: 'next_index', at server.py:12"
};

// The first few causes: those that ended a thread first, and errors of sockets last.
std::vector<QuotedTraceback> tracebacks(const std::filesystem::path& folder);

}  // namespace report
