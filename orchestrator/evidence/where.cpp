// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/where.h"

#include <algorithm>

#include <fmt/format.h>

#include "node/protocol/protocol.h"
#include "proxy/wire/numbers.h"

namespace evidence {

std::string file_name(std::uint32_t file) {
  switch (file) {
    case Where::kFaults:
      return "faults.jsonl";
    case Where::kHistory:
      return "history.jsonl";
    case Where::kNetwork:
      return "network.jsonl";
    default:
      if (file == file_of(node::kClientHost)) return "nodes/client.jsonl";
      return fmt::format("nodes/n{}.jsonl", file - Where::kNodes);
  }
}

std::optional<std::uint32_t> file_from(std::string_view name) {
  for (const std::uint32_t file :
       {Where::kFaults, Where::kHistory, Where::kNetwork, file_of(node::kClientHost)}) {
    if (name == file_name(file)) return file;
  }
  constexpr std::string_view kFolder = "nodes/n";
  constexpr std::string_view kExtension = ".jsonl";
  if (!name.starts_with(kFolder) || !name.ends_with(kExtension)) return std::nullopt;
  name.remove_prefix(kFolder.size());
  name.remove_suffix(std::min(kExtension.size(), name.size()));
  const auto node = squall::parse_number<std::uint32_t>(name).value_or(0);
  return node > 0 ? std::optional(Where::kNodes + node) : std::nullopt;
}

}  // namespace evidence
