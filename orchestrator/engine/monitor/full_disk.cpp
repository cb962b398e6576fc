// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/monitor/full_disk.h"

#include <algorithm>
#include <fstream>
#include <string>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/policy/policy.h"
#include "proxy/wire/utf8.h"

namespace engine {
namespace {

// Among the last lines of a node's output; empty if there is none.
std::string line_about_a_full_disk(const std::filesystem::path& output) {
  constexpr std::streamoff kLastBytes = 1 << 16;
  constexpr std::size_t kQuotedBytes = 300;
  std::ifstream file(output, std::ios::ate);
  file.seekg(std::max<std::streamoff>(file.tellg() - kLastBytes, 0));
  for (std::string line; std::getline(file, line);) {
    if (checks::mentions_full_disk(line))
      return std::string(squall::first_bytes(line, kQuotedBytes));
  }
  return {};
}

}  // namespace

void throw_if_disk_was_full(const evidence::RunFolder& folder, unsigned nodes,
                            bool ignores_output) {
  constexpr std::uintmax_t kMinRoom = 1 << 20;
  const std::string full =
      fmt::format("the machine's own disk was too full for the run in {}", folder.root.string());
  std::error_code error;
  const std::filesystem::space_info space = std::filesystem::space(folder.root, error);
  if (!error && space.capacity > 0 && space.available < kMinRoom)
    throw evidence::HarnessError(full + ": no space left on device");
  if (ignores_output) return;
  for (raft::NodeId node{1}; node.value <= nodes; ++node.value) {
    const std::string line = line_about_a_full_disk(folder.node_output(node));
    if (line.empty()) continue;
    throw evidence::HarnessError(
        fmt::format("{}; {} said: {}", full, evidence::name_of_node(node), line));
  }
}

}  // namespace engine
