// SPDX-License-Identifier: Apache-2.0
// Finds the stacks that a server printed without exiting, as when one of its threads dies. They are
// only quoted: no verdict depends on them.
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
