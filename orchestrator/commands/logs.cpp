// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/logs.h"

#include <algorithm>
#include <deque>
#include <system_error>

#include <fmt/format.h>
#include <poll.h>
#include <unistd.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/page.h"
#include "orchestrator/engine/run_folders.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/logs/export.h"
#include "orchestrator/report/logs/json_line.h"
#include "orchestrator/report/logs/layout.h"
#include "orchestrator/report/logs/merge.h"
#include "orchestrator/report/logs/why.h"
#include "orchestrator/report/logs/window.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"

namespace commands {
namespace {

namespace fs = std::filesystem;
using Choice = report::LogFilter::Choice;

constexpr std::size_t kContextFaults = 3;  // shown before the first chosen event

// An event is in its file at most so long after it happened: clients write in batches.
constexpr raft::Duration kLatestWrite{300'000};
constexpr int kLookEvery = 100;  // ms

int usage_error(const std::string& text) {
  fmt::print(stderr, "squall logs: {}\n", report::printable(text));
  return kUsage;
}

int report_damage(const report::Merge& merge) {
  for (const std::string& damage : merge.damage())
    fmt::print(stderr, "squall logs: stopped reading a log: {}\n", report::printable(damage));
  return kPass;
}

// Prints the chosen events of a run in the order of their times.
class Timeline {
 public:
  Timeline(const LogsOptions& options, report::LogRequest request, report::Merge& merge,
           const report::Layout& layout, Page& page)
      : options_(options),
        request_(std::move(request)),
        merge_(merge),
        layout_(layout),
        page_(page),
        window_(options.context, options.json ? "" : "      ...\n") {}

  // Prints the events until `until`. Returns false if no later one can be of interest.
  bool print_until(raft::Time until) {
    while (const auto event = merge_.next(until)) {
      const raft::Duration at = narrator_.since_start(*event);
      if (at > request_.to) return false;
      const bool centre = is_centre(*event, at);
      Choice choice = at < request_.from ? Choice::no : request_.filter.choose(*event, narrator_);
      if (centre) choice = Choice::yes;
      if (choice != Choice::no && !print(*event, choice, centre)) return false;
      narrator_.on_event(*event);
    }
    return true;
  }
  bool has_printed() const { return has_printed_; }

 private:
  bool is_centre(const report::LogEvent& event, raft::Duration at) {
    if (request_.line) return report::where_of(event) == *request_.line;
    if (!request_.event.empty()) {
      return report::name_of_event(event) == request_.event;
    }
    if (!request_.moment || at < *request_.moment) return false;
    request_.moment = raft::Duration::max();
    return true;
  }

  // Returns false once the reader has closed stdout.
  bool print(const report::LogEvent& event, Choice choice, bool centre) {
    const report::LogLine line = narrator_.describe(event);
    if (request_.pattern && !request_.pattern->matches(line.who + ' ' + line.text)) return true;
    std::string text = options_.json ? report::json_line(event, line, merge_.line())
                                     : layout_.text_of(event, line);
    if (request_.has_centre()) {
      text = window_.add(std::move(text), centre);
    } else if (choice == Choice::context) {
      context_.push_back(std::move(text));
      if (!has_printed_ && context_.size() > kContextFaults) context_.pop_front();
      return true;
    }
    for (const std::string& fault : context_)
      page_.print(fault);
    context_.clear();
    has_printed_ = has_printed_ || !text.empty();
    return page_.print(text);
  }

  const LogsOptions& options_;
  report::LogRequest request_;
  report::Merge& merge_;
  const report::Layout& layout_;
  Page& page_;
  report::Narrator narrator_;
  report::Window window_;
  std::deque<std::string> context_;  // faults that wait for a chosen event
  bool has_printed_ = false;
};

int explain(const fs::path& folder, const std::string& why, const report::Layout& layout,
            Page& page) {
  const auto question = report::read_question(why);
  if (!question) return usage_error(question.error());
  const auto answer = report::answer(folder, *question, layout);
  if (!answer) return usage_error(answer.error());
  page.print(*answer);
  return kPass;
}

void warn_if_capped(const report::LogEvent& event) {
  const auto* network = std::get_if<const evidence::NetworkEvent*>(&event);
  const auto* capped = network ? std::get_if<evidence::Capped>(&(*network)->detail) : nullptr;
  if (!capped) return;
  fmt::print(stderr,
             "squall logs: the export lacks some {} messages, because the proxy's log was full; "
             "'squall run --log-network all' logs them all\n",
             report::printable(capped->lines));
}

// Prints the events that the filter chooses in the format of another tool.
void write_export(report::Export& format, const report::LogRequest& request, report::Merge& merge,
                  Page& page) {
  report::Narrator narrator;
  const auto is_chosen = [&](const report::LogEvent& event) {
    warn_if_capped(event);
    return request.filter.choose(event, narrator) != Choice::no;
  };
  auto event = merge.next();
  for (; event && narrator.since_start(*event) < request.from; event = merge.next()) {
    if (is_chosen(*event)) format.add_earlier(*event, narrator.describe(*event));
    narrator.on_event(*event);
  }
  std::string out;
  raft::Duration last = std::max(request.from, raft::Duration{});
  format.begin(last, out);
  for (; event && narrator.since_start(*event) <= request.to; event = merge.next()) {
    last = narrator.since_start(*event);
    if (is_chosen(*event)) {
      format.add(*event, narrator.describe(*event), out);
      if (!page.print(out)) return;
      out.clear();
    }
    narrator.on_event(*event);
  }
  format.end(event ? std::max(request.to, last) : last, out);
  page.print(out);
}

bool has_result(const evidence::RunFolder& run) {
  std::error_code none;
  return fs::exists(run.result(), none);
}

// Prints the events of a running cluster as they happen, and returns when the run has its result.
void follow(const evidence::RunFolder& run, Timeline& timeline, report::Merge& merge, Page& page) {
  bool goes_on = true;
  bool ended = false;
  while (goes_on && !ended) {
    ended = has_result(run);  // before the last lines are read
    merge.look_again();
    goes_on =
        timeline.print_until(ended ? raft::Time::max() : proxy::monotonic_now() - kLatestWrite);
    page.flush();
    pollfd reader{STDOUT_FILENO, 0, 0};  // reports only that the reader has gone
    if (goes_on && !ended && ::poll(&reader, 1, kLookEvery) > 0) return;
  }
}

}  // namespace

int logs(const LogsOptions& options) {
  const fs::path folder = !options.run.empty() ? options.run
                          : options.follow     ? running_run("runs")
                                               : fs::path("runs/latest");
  if (folder.empty()) return usage_error("no run in runs/ is going on; name the folder of one");
  const evidence::RunFolder run{folder};
  if (std::error_code none; !fs::exists(run.faults_log(), none)) {
    return usage_error(
        fs::exists(folder, none)
            ? fmt::format("{} is not the folder of a run: it has no faults.jsonl", folder.string())
            : fmt::format("no such run: {}; 'squall ls runs' lists the runs", folder.string()));
  }
  const std::vector<raft::NodeId> all = run.logged_nodes();
  squall::Result<report::LogRequest> request = report::read_request(options.words, all);
  if (!request) return usage_error(request.error());

  Page page(options.no_color, options.color);
  report::Layout::Options how{.colour = page.colour(), .width = page.width()};
  if (options.columns) {
    for (const raft::NodeId node : all) {
      if (request->filter.nodes.empty() || request->filter.nodes.contains(node)) {
        how.columns.push_back(node);
      }
    }
  }
  const report::Layout layout(how);
  report::Merge merge(folder, {.nodes = all});
  // A run that is being followed may not have written a line yet.
  const bool may_grow = options.follow && merge.damage().empty() && !has_result(run);
  if (const std::string why = merge.why_unreadable(); !why.empty() && !may_grow) {
    return usage_error(fmt::format("cannot read {}: {}", folder.string(), why));
  }
  if (!options.why.empty()) return explain(folder, options.why, layout, page);
  if (const auto format = report::export_from(options.format)) {
    request->filter.messages = true;
    write_export(*format, *request, merge, page);
    return report_damage(merge);
  }
  if (!options.json) page.print(layout.heading());
  Timeline timeline(options, *std::move(request), merge, layout, page);
  if (options.follow) {
    follow(run, timeline, merge, page);
  } else {
    timeline.print_until(raft::Time::max());
  }
  if (!timeline.has_printed()) fmt::print(stderr, "squall logs: no event matches\n");
  return report_damage(merge);
}

}  // namespace commands
