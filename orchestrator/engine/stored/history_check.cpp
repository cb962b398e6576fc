// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/stored/history_check.h"

#include <algorithm>
#include <chrono>
#include <new>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/stored/own_history.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/evidence/log_bytes.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/linearizability/earlier_value.h"
#include "orchestrator/text/printable.h"
#include "orchestrator/workloads/workload.h"
#include "proxy/edge/log_file.h"
#include "proxy/wire/log_line.h"

namespace engine {
namespace {

using linearizability::ReadHistory;

// Runs `act` and returns the elapsed time.
template <class Act>
std::chrono::microseconds timed(Act&& act) {
  const auto began = std::chrono::steady_clock::now();
  act();
  return std::chrono::duration_cast<std::chrono::microseconds>(std::chrono::steady_clock::now() -
                                                               began);
}

// The history of a long run consists of parts, most of them compressed.
squall::Result<std::vector<linearizability::HistoryFile>> open_parts(
    const std::filesystem::path& log, std::uint64_t most) {
  std::vector<linearizability::HistoryFile> files{{log.string(), {}}};
  std::string& text = files.front().text;
  evidence::LogBytes bytes(log);
  std::string block(std::size_t{1} << 17, '\0');
  while (const std::size_t count = bytes.read(block.data(), block.size())) {
    if (text.size() + count > most) return linearizability::too_large(log.string(), most);
    text.append(block, 0, count);
  }
  if (!bytes.problem().empty()) return squall::Error{bytes.problem()};
  text.resize(text.rfind('\n') + 1);  // the run may still write its last line
  return files;
}

// A warning if the text has the numbered lines that squall writes, and one is missing or changed.
std::optional<std::string> damage_in(std::string_view text) {
  std::uint64_t expected = 1;
  for (std::size_t end; (end = text.find('\n')) != text.npos;
       text.remove_prefix(end + 1), ++expected) {
    const std::string_view line = text.substr(0, end);
    if (expected == 1 && !proxy::number_at_end(line)) break;
    const auto number = proxy::number_of_log_line(line);
    if (number && *number == expected) continue;
    return fmt::format(
        "Line {} is not the one that squall wrote there. The verdict is about this file, not about "
        "the run.",
        expected);
  }
  return std::nullopt;
}

// A doubt if the run has written more lines than its history has.
std::optional<std::string> lines_missing(const std::filesystem::path& run, std::string_view text) {
  const auto present = static_cast<std::uint64_t>(std::ranges::count(text, '\n'));
  evidence::EventReader<evidence::FaultEvent> faults(run, evidence::Where::kFaults);
  while (const evidence::FaultEvent* event = faults.next()) {
    const auto* closed = std::get_if<evidence::LogsClosed>(&event->detail);
    if (closed == nullptr) continue;
    const auto written = closed->lines.find(evidence::file_name(evidence::Where::kHistory));
    if (written != closed->lines.end() && written->second > present)
      return fmt::format("the run wrote {} lines of history, but {} remain", written->second,
                         present);
  }
  return std::nullopt;
}

squall::Result<ReadHistory> read_history_at(const std::filesystem::path& path,
                                            const HistoryCheck& options) {
  const std::uint64_t most = std::max(linearizability::kMostHistoryBytes, options.check.bytes / 2);
  if (const auto readable = evidence::format_of(path).readable(); !readable) {
    return squall::Error{fmt::format("{}: {}", path.string(), readable.error())};
  }
  // With these options the user asks about a model, whatever the kind promises.
  if (const auto run = workload_run_at(path);
      run && !options.read.model && !options.read.initial &&
      !(options.read.consistency && workloads::named(run->workload) != nullptr &&
        workloads::named(run->workload)->has_isolation_levels)) {
    return judged_by_its_check(*run);
  }
  std::error_code none;
  const auto log =
      std::filesystem::is_directory(path, none) ? evidence::RunFolder{path}.history_log() : path;
  auto files = proxy::is_log_part_finished(log.string(), 1)
                   ? open_parts(log, most)
                   : linearizability::open_history(path, most);
  if (!files) return squall::Error{files.error()};
  linearizability::ReadOptions meaning = options.read;
  // A step of the replay takes about as long as five configurations of the search.
  meaning.replay_budget = options.check.configurations / 5;
  auto& [name, text] = files->front();
  const auto damage = damage_in(text);
  const auto missing = log != path ? lines_missing(path, text) : std::nullopt;
  const auto left_out = rewrite_for_models(text);
  if (!left_out) return squall::Error{fmt::format("{}:{}", name, left_out.error())};
  auto history = linearizability::read_history(*files, meaning);
  if (history && damage) history->notes.push_back(*damage);
  if (history && !left_out->empty()) history->doubts.push_back(*left_out);
  if (history && missing) history->doubts.push_back(*missing);
  return history;
}

// Suggests an initial value if the first reads saw one that nobody had written. The history is
// judged once more with it, and then as before.
std::string initial_hint(ReadHistory& read, const linearizability::HistoryResult& checked,
                         const linearizability::CheckOptions& options) {
  linearizability::History& history = read.history;
  const auto earlier = linearizability::earlier_value(history, checked);
  if (!earlier) return {};
  const linearizability::Value value = earlier->value;
  const linearizability::Value before = std::exchange(history.initial, value);
  const auto verdict = linearizability::check(history, options).verdict;
  history.initial = before;
  const bool helps = verdict == linearizability::Verdict::linearizable;
  const bool may_help = verdict == linearizability::Verdict::unknown && !earlier->may_be_written;
  if (!helps && !may_help) return {};
  const std::string text(value == linearizability::kNil ? "nil" : history.values.at(value));
  return fmt::format(
      "The first reads returned {}, which no earlier write explains. If that was the value before "
      "the "
      "history began, add --initial {}; the history is then {}.",
      report::brief(text), shell_quoted(text), helps ? "linearizable" : "undecided");
}

}  // namespace

CheckedHistory check_history_at(const std::filesystem::path& path,
                                const HistoryCheck& options) try {
  std::optional<squall::Result<ReadHistory>> read_result;
  const auto reading = timed([&] { read_result = read_history_at(path, options); });
  if (!*read_result) return {{}, {.file = path.string(), .error = read_result->error()}};
  ReadHistory& history = **read_result;
  linearizability::HistoryResult checked;
  const auto checking = timed([&] {
    if (!history.judgement) checked = linearizability::check(history.history, options.check);
  });
  std::string hint;
  if (!options.read.initial && !history.anomaly)
    hint = initial_hint(history, checked, options.check);
  const report::HistoryResult result{.file = path.string(),
                                     .read = history,
                                     .checked = checked,
                                     .hint = hint,
                                     .reading = reading,
                                     .checking = checking};
  return {
      options.json ? report::history_json(result) : report::history_text(result, options.colour),
      report::history_row(result)};
} catch (const std::bad_alloc&) {
  const std::string error = fmt::format(
      "{}: the history and its search do not fit into the memory of this process; give it more, "
      "or lower --memory",
      path.string());
  return {{}, {.file = path.string(), .error = error}};
}

}  // namespace engine
