// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/stored/run_comparison.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/numbers.h"

namespace engine {
namespace {

using evidence::Where;

// A line of a syscall trace begins with its time.
raft::Time time_of_line(std::string_view line) {
  constexpr std::string_view kKey = "\"mono_us\":";
  const std::size_t at = line.starts_with('{') ? line.find(kKey) : std::string_view::npos;
  line.remove_prefix(at == std::string_view::npos ? 0 : at + kKey.size());
  return raft::Time(squall::leading_number<std::int64_t>(line).value_or(INT64_MAX));
}

// A long line is cut around `differs_at`.
std::string excerpt_of(std::string_view line, std::size_t differs_at) {
  constexpr std::size_t kMaxBytes = 300;
  if (line.empty()) return "no such line";
  const std::size_t from = differs_at < kMaxBytes ? 0 : differs_at - kMaxBytes / 2;
  return (from > 0 ? "..." : "") + report::printable(line.substr(from, kMaxBytes)) +
         (line.size() > from + kMaxBytes ? "..." : "");
}

}  // namespace

std::string Divergence::text() const {
  const auto differs_at =
      static_cast<std::size_t>(std::ranges::mismatch(recorded, replayed).in1 - recorded.begin());
  return fmt::format("{}\n  recorded: {}\n  replayed: {}\n", place,
                     excerpt_of(recorded, differs_at), excerpt_of(replayed, differs_at));
}

LogComparison::LogComparison(const std::filesystem::path& recorded,
                             const std::filesystem::path& replay,
                             const std::vector<std::string>& names) {
  for (const std::string& name : names)
    logs_.push_back(
        {name, evidence::LineReader(recorded / name), evidence::LineReader(replay / name)});
}

std::optional<Divergence> LogComparison::compare(Log& log, raft::Time now) {
  const auto diverged = [&log](std::string_view replayed) {
    return Divergence{std::min(time_of_line(*log.expected), time_of_line(replayed)),
                      fmt::format("{}:{}", log.name, log.line), *log.expected,
                      std::string(replayed)};
  };
  for (;; ++log.line) {
    if (!log.expected) log.expected = log.recorded.next().value_or("");
    const std::optional<std::string_view> replayed = log.replayed.next();
    if (!replayed) break;
    // The first line of the faults describes squall and its command line.
    const bool may_differ = log.line == 1 && log.name == evidence::file_name(Where::kFaults);
    if (*replayed != *log.expected && !may_differ) return diverged(*replayed);
    log.expected.reset();
  }
  // The network logs some lines later than their time.
  const bool may_come =
      now != raft::Time::max() && log.name == evidence::file_name(Where::kNetwork);
  if (may_come || time_of_line(*log.expected) >= now) return std::nullopt;
  return diverged("");
}

std::optional<Divergence> LogComparison::compare(raft::Time now) {
  std::optional<Divergence> earliest;
  for (Log& log : logs_) {
    std::optional<Divergence> found = compare(log, now);
    if (found && (!earliest || found->at < earliest->at)) earliest = std::move(found);
  }
  return earliest;
}

std::vector<std::string> logs_of_run(unsigned nodes) {
  std::vector<std::string> names;
  for (raft::NodeId node{1}; node.value <= nodes; ++node)
    names.push_back(evidence::file_name(evidence::file_of(node)));
  for (const std::uint32_t file : {Where::kNetwork, Where::kHistory, Where::kFaults})
    names.push_back(evidence::file_name(file));
  return names;
}

RunComparison compare_runs(const std::filesystem::path& one, const std::filesystem::path& other,
                           unsigned nodes) {
  const auto first_in = [&](const std::vector<std::string>& names) {
    return LogComparison(one, other, names).compare();
  };
  std::vector<std::string> logs = logs_of_run(nodes);
  std::erase(logs, evidence::file_name(Where::kFaults));  // it may quote measured resources
  RunComparison twins{!first_in({evidence::file_name(Where::kHistory)}),
                      first_in(logs).value_or(Divergence{}).place};
  std::vector<std::string> traces;
  for (raft::NodeId node{1}; node.value <= nodes; ++node) {
    const std::filesystem::path name = evidence::RunFolder{}.node_syscalls(node);
    if (exists(one / name) && exists(other / name)) traces.push_back(name);
  }
  if (const auto call = first_in(traces)) {
    twins.first_differing_call =
        fmt::format("The first call that differs is at {}: `{}`, against `{}`.", call->place,
                    excerpt_of(call->recorded, 0), excerpt_of(call->replayed, 0));
  }
  return twins;
}

}  // namespace engine
