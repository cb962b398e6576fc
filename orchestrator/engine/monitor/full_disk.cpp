// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/full_disk.h"

#include <algorithm>
#include <array>
#include <fstream>
#include <string>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/harness_error.h"
#include "proxy/wire/strings.h"
#include "proxy/wire/utf8.h"

namespace engine {
namespace {

bool mentions_full_disk(std::string_view text) {
  const std::string lower = squall::lower_case(text);
  return std::ranges::any_of(std::array{"no space left on device", "enospc", "errno 28", "errno=28",
                                        "os error 28", "disk is full", "disk full"},
                             [&lower](const char* words) { return lower.contains(words); });
}

// Among the last lines of a node's output; empty if there is none.
std::string line_about_a_full_disk(const std::filesystem::path& output) {
  constexpr std::streamoff kLastBytes = 1 << 16;
  constexpr std::size_t kQuotedBytes = 300;
  std::ifstream file(output, std::ios::ate);
  file.seekg(std::max<std::streamoff>(file.tellg() - kLastBytes, 0));
  for (std::string line; std::getline(file, line);) {
    if (mentions_full_disk(line)) return std::string(squall::first_bytes(line, kQuotedBytes));
  }
  return {};
}

}  // namespace

void throw_if_disk_was_full(const evidence::RunFolder& folder, unsigned nodes, bool has_fault) {
  constexpr std::uintmax_t kMinRoom = 1 << 20;
  constexpr std::uintmax_t kLargestAllocation = 8ULL << 30;  // some servers reserve gigabytes
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(folder.root, error);
  if (error || space.capacity == 0 || space.available >= kLargestAllocation) return;
  const std::string room = fmt::format("the machine's own disk has only {} left for the run in {}",
                                       evidence::size_text(space.available), folder.root.string());
  if (space.available < kMinRoom) throw evidence::HarnessError(room + ": no space left on device");
  if (has_fault) return;
  for (raft::NodeId node{1}; node.value <= nodes; ++node.value) {
    const std::string line = line_about_a_full_disk(folder.node_output(node));
    if (line.empty()) continue;
    throw evidence::HarnessError(
        fmt::format("{}, and {} said: {}", room, evidence::name_of_node(node), line));
  }
}

}  // namespace engine
