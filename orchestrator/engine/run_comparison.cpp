// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/run_comparison.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/run_folder.h"

namespace commands {
namespace {

struct DifferingLine {
  std::int64_t mono_us = 0;
  std::uint64_t number = 0;
  std::string one;
  std::string other;
};

std::optional<DifferingLine> first_differing_line(const std::filesystem::path& one,
                                                  const std::filesystem::path& other) {
  evidence::LineReader first(one);
  evidence::LineReader second(other);
  for (std::uint64_t number = 1;; ++number) {
    const std::optional<std::string_view> line = first.next();
    const std::optional<std::string_view> twin = second.next();
    if (line != twin)
      return {{std::min(time_of_line(line), time_of_line(twin)), number,
               std::string(line.value_or("nothing")), std::string(twin.value_or("nothing"))}};
    if (!line) return std::nullopt;
  }
}

std::string first_differing_call(const evidence::RunFolder& one, const evidence::RunFolder& other,
                                 unsigned nodes) {
  std::string sentence;
  std::int64_t earliest = INT64_MAX;
  for (raft::NodeId node{1}; node.value <= nodes; ++node) {
    if (!exists(one.node_syscalls(node)) || !exists(other.node_syscalls(node))) continue;
    const auto line = first_differing_line(one.node_syscalls(node), other.node_syscalls(node));
    if (!line || line->mono_us >= earliest) continue;
    earliest = line->mono_us;
    sentence = fmt::format("The first call that differs is at nodes/{}:{}: `{}`, against `{}`.",
                           one.node_syscalls(node).filename().string(), line->number, line->one,
                           line->other);
  }
  return sentence;
}

}  // namespace

// A line of a syscall trace begins with its time.
std::int64_t time_of_line(std::optional<std::string_view> line) {
  constexpr std::string_view kKey = "\"mono_us\":";
  std::int64_t time = INT64_MAX;
  if (!line) return time;
  const std::size_t at = line->starts_with('{') ? line->find(kKey) : std::string_view::npos;
  std::from_chars(line->data() + (at == std::string_view::npos ? 0 : at + kKey.size()),
                  line->data() + line->size(), time);
  return time;
}

RunComparison compare_runs(const std::filesystem::path& one, const std::filesystem::path& other,
                           unsigned nodes) {
  std::vector<std::string> logs;
  for (unsigned node = 1; node <= nodes; ++node)
    logs.push_back(fmt::format("nodes/n{}.jsonl", node));
  logs.insert(logs.end(), {"network.jsonl", "history.jsonl"});
  RunComparison twins{.first_differing_call = first_differing_call({one}, {other}, nodes)};
  std::int64_t earliest = 0;
  for (const std::string& log : logs) {
    const std::optional<DifferingLine> line = first_differing_line(one / log, other / log);
    if (!line) continue;
    if (log == logs.back()) twins.have_same_history = false;
    if (!twins.first_difference.empty() && line->mono_us >= earliest) continue;
    earliest = line->mono_us;
    twins.first_difference = fmt::format("{}:{}", log, line->number);
  }
  return twins;
}

}  // namespace commands
