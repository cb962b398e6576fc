// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/logs.h"

#include <system_error>

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/logs/export.h"
#include "orchestrator/report/logs/layout.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/logs/tail.h"
#include "orchestrator/report/logs/timeline.h"
#include "orchestrator/report/logs/why.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"

namespace commands {
namespace {

namespace fs = std::filesystem;

// An event is in its file at most so long after it happened: clients write in batches.
constexpr raft::Duration kLatestWrite{300'000};
constexpr int kLookEvery = 100;  // ms

int usage_error(const std::string& text) {
  report::print_error("squall logs: {}\n", report::printable(text));
  return engine::kUsage;
}

int report_damage(const report::Merge& merge) {
  for (const std::string& damage : merge.damage())
    report::print_error("squall logs: stopped reading a log: {}\n", report::printable(damage));
  return engine::kPass;
}

// A log may have been cut before `from`, in the part that the search has skipped.
void warn_of_omissions(const evidence::RunFolder& run, raft::Time from,
                       const report::Merge& merge) {
  report::Omissions omissions = merge.omissions();
  std::error_code none;
  const bool has_programs = fs::exists(run.provenance(), none);
  for (const raft::NodeId node : run.logged_hosts()) {
    if (!has_programs || from == raft::Time{}) break;
    evidence::each_event<evidence::NodeEvent>(run.root, evidence::file_of(node),
                                              [&](const evidence::NodeEvent& event) {
                                                omissions.add(event);
                                                return event.at < from;
                                              });
  }
  for (const std::string& sentence : omissions.sentences())
    report::print_error("squall logs: {}\n", sentence);
}

int explain(const fs::path& folder, const LogsOptions& options, replay::Interval within,
            const report::Layout& layout, engine::Page& page) {
  const auto question = report::read_question(options.why);
  if (!question) return usage_error(question.error());
  const auto answers = report::answer(folder, *question, within, layout);
  if (!answers) return usage_error(answers.error());
  for (const report::Answer& answer : *answers) {
    if (!options.json && &answer != &answers->front()) page.print("\n");
    page.print(options.json ? answer.json() : answer.text());
  }
  return engine::kPass;
}

void warn_of_cap(const evidence::Capped& capped) {
  report::print_error(
      "squall logs: the export lacks some {} messages, because the proxy did not log them; "
      "'squall run --log-network all' logs them all\n",
      report::printable(capped.lines));
}

// The time from which the logs must be read. The minute before the first printed event gives the
// narrator the state of the nodes. With a filter, the neighbours of an event may be much older.
raft::Time first_needed_time(const fs::path& folder, const report::LogRequest& request,
                             bool is_filtered) {
  constexpr raft::Duration kLookBack = std::chrono::minutes(1);
  constexpr raft::Duration kWorthSeeking = std::chrono::minutes(5);
  raft::Duration first = request.from;
  if (request.line) {
    const raft::Duration at = evidence::times_of(folder, {*request.line})[*request.line];
    first = is_filtered ? std::min(first, at) : at;
  } else if (request.moment) {
    first = is_filtered ? std::min(first, *request.moment) : *request.moment;
  }
  return first < kWorthSeeking ? raft::Time{} : evidence::start_of(folder) + first - kLookBack;
}

// If the last minute of a long run has enough lines for --tail, the hours before are not read.
raft::Duration start_of_tail(const evidence::RunFolder& run, const LogsOptions& options,
                             const report::Layout& layout) {
  if (!options.tail || !options.words.around.empty()) return {};
  report::LogRequest request = *report::read_request(options.words, run.logged_hosts());
  const raft::Duration length = evidence::end_of(run.root) - evidence::start_of(run.root);
  const raft::Duration start = std::min(request.to, length) - std::chrono::minutes(1);
  request.from = start;
  const raft::Time from = first_needed_time(run.root, request, true);
  if (from == raft::Time{}) return {};
  report::Merge merge(run.root, {.nodes = run.logged_hosts(), .from = from});
  // The first lines may be earlier faults, of which the timeline shows only a few.
  constexpr std::size_t kSpareLines = 4;
  std::size_t lines = 0;
  const auto needs_more = [&] {
    return lines < kSpareLines || lines - kSpareLines < *options.tail;
  };
  report::Timeline({options.context, false}, std::move(request), merge, layout,
                   [&](std::string_view) {
                     ++lines;
                     return needs_more();
                   })
      .print_until(raft::Time::max());
  return needs_more() ? raft::Duration{} : start;
}

bool is_line_of_wire(const fs::path& folder, evidence::Where line) {
  if (line.file <= evidence::Where::kNodes) return false;
  bool is_of_wire = false;
  const auto look = [&](const evidence::NodeEvent& event) {
    is_of_wire = event.where == line && event.is_of_wire();
    return event.where < line;
  };
  evidence::each_event<evidence::NodeEvent>(folder, line.file, look, line.line);
  return is_of_wire;
}

bool has_result(const evidence::RunFolder& run) {
  std::error_code none;
  return fs::exists(run.result(), none);
}

// Prints the events of a running cluster as they happen, and returns when the run has its result.
void follow(const evidence::RunFolder& run, report::Timeline& timeline, report::Merge& merge,
            report::Tail& tail, engine::Page& page) {
  bool goes_on = true;
  bool ended = false;
  while (goes_on && !ended) {
    ended = has_result(run);  // before the last lines are read
    merge.look_again();
    goes_on =
        timeline.print_until(ended ? raft::Time::max() : proxy::monotonic_now() - kLatestWrite);
    tail.release();
    page.flush();
    pollfd reader{STDOUT_FILENO, 0, 0};  // reports only that the reader has gone
    if (goes_on && !ended && ::poll(&reader, 1, kLookEvery) > 0) return;
  }
}

}  // namespace

int logs(const LogsOptions& options) {
  const fs::path folder = !options.run.empty() ? options.run
                          : options.follow     ? engine::running_run("runs")
                                               : engine::current_run("runs");
  if (folder.empty()) return usage_error("no run in runs/ is going on; name the folder of one");
  const evidence::RunFolder run{folder};
  if (std::error_code none; !fs::exists(run.faults_log(), none)) {
    return usage_error(
        fs::exists(folder, none)
            ? fmt::format("{} is not the folder of a run: it has no faults.jsonl", folder.string())
            : fmt::format("no such run: {}; 'squall ls runs' lists the runs", folder.string()));
  }
  const std::vector<raft::NodeId> all = run.logged_hosts();
  squall::Result<report::LogRequest> request = report::read_request(options.words, all);
  if (!request) return usage_error(request.error());
  if (request->line && is_line_of_wire(folder, *request->line)) request->filter.messages = true;

  engine::Page page(options.no_color, options.color);
  report::Layout::Options how{
      .colour = page.colour(), .width = page.width(), .wraps = page.has_width()};
  if (options.columns) {
    for (const raft::NodeId node : all) {
      if (request->filter.nodes.empty() || request->filter.nodes.contains(node)) {
        how.columns.push_back(node);
      }
    }
  }
  const report::Layout layout(how);
  const bool is_filtered = request->pattern || request->filter.is_sparse() ||
                           !options.words.level.empty() || !options.words.fields.empty();
  request->from = std::max(request->from, start_of_tail(run, options, layout));
  // An export has the spans that began before its first event.
  const raft::Time from = report::export_from(options.format)
                              ? raft::Time{}
                              : first_needed_time(folder, *request, is_filtered);
  report::Merge merge(folder, {.nodes = all, .from = from});
  // A run that is being followed may not have written a line yet.
  const bool may_grow = options.follow && merge.damage().empty() && !has_result(run);
  if (const std::string why = merge.why_unreadable(); !why.empty() && !may_grow) {
    return usage_error(fmt::format("cannot read {}: {}", folder.string(), why));
  }
  if (options.run.empty()) {
    engine::mask_on_console(folder);
    report::print_error("{} ({})\n", report::printable(folder.string()),
                        engine::is_live(folder) ? "still running" : "ended");
  }
  if (!options.why.empty())
    return explain(folder, options, {request->from, request->to}, layout, page);
  const auto print = [&page](std::string_view text) { return page.print(text); };
  if (const auto format = report::export_from(options.format)) {
    request->filter.messages = true;
    page.keep_whole();
    report::write_export(*format, *request, merge, engine::secrets_of_run(folder), print,
                         warn_of_cap);
    warn_of_omissions(run, from, merge);
    return report_damage(merge);
  }
  if (!options.json) page.print(layout.heading());
  report::Tail tail(options.tail, print);
  report::Timeline timeline({options.context, options.json}, *std::move(request), merge, layout,
                            [&tail](std::string_view text) { return tail.print(text); });
  if (options.follow) {
    follow(run, timeline, merge, tail, page);
  } else {
    timeline.print_until(raft::Time::max());
    tail.release();
  }
  if (!timeline.has_printed()) report::print_error("squall logs: no event matches\n");
  warn_of_omissions(run, is_filtered ? from : raft::Time{}, merge);
  return report_damage(merge);
}

}  // namespace commands
