// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/debugging/divergence.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/engine/run_comparison.h"
#include "orchestrator/text/printable.h"

namespace debug {
namespace {

using evidence::Where;

raft::Time time_of(std::string_view line) {
  return line.empty() ? raft::Time::max() : raft::Time(commands::time_of_line(line));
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
  return fmt::format("{}:{}\n  recorded: {}\n  replayed: {}\n", evidence::file_name(where.file),
                     where.line, excerpt_of(recorded, differs_at),
                     excerpt_of(replayed, differs_at));
}

LogComparison::LogComparison(const std::filesystem::path& recorded,
                             const std::filesystem::path& replay, unsigned nodes) {
  for (std::uint32_t file = Where::kFaults; file <= Where::kNodes + nodes; ++file) {
    if (file == Where::kNodes) continue;
    const std::string name = evidence::file_name(file);
    logs_.push_back(
        {{file, 1}, evidence::LineReader(recorded / name), evidence::LineReader(replay / name)});
  }
}

std::optional<Divergence> LogComparison::compare(Log& log, raft::Time now) {
  for (;; ++log.next.line) {
    if (!log.expected) log.expected = log.recorded.next().value_or("");
    const std::optional<std::string_view> replayed = log.replayed.next();
    if (!replayed) break;
    // The first line of the faults describes squall and its command line.
    if (*replayed != *log.expected && log.next != Where{Where::kFaults, 1}) {
      return Divergence{std::min(time_of(*log.expected), time_of(*replayed)), log.next,
                        *log.expected, std::string(*replayed)};
    }
    log.expected.reset();
  }
  // The network logs some lines later than their time.
  if (log.next.file == Where::kNetwork || time_of(*log.expected) >= now) return std::nullopt;
  return Divergence{time_of(*log.expected), log.next, *log.expected};
}

std::optional<Divergence> LogComparison::compare(raft::Time now) {
  std::optional<Divergence> earliest;
  for (Log& log : logs_) {
    std::optional<Divergence> found = compare(log, now);
    if (found && (!earliest || found->at < earliest->at)) earliest = std::move(found);
  }
  return earliest;
}

}  // namespace debug
