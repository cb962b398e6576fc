// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_glance.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/text/printable.h"

namespace search {
namespace {

constexpr std::size_t kGlanceWidth = report::kPageWidth - 2;

std::string glance_line(const std::string& text) {
  return "  " + report::shortened(report::printable(text), kGlanceWidth) + '\n';
}

// As many of the first items as fit on a line.
std::string glance_list(std::string_view label, std::vector<std::string> items) {
  if (items.empty()) return {};
  std::string text = fmt::format("{}{}", label, fmt::join(items, ", "));
  for (std::size_t more = 1; text.size() > kGlanceWidth && items.size() > 1; ++more) {
    items.pop_back();
    text = fmt::format("{}{}, {} more", label, fmt::join(items, ", "), more);
  }
  return glance_line(text);
}

std::vector<std::string> clusters_that_ran(const Campaign& campaign) {
  std::vector<std::string> items;
  items.reserve(campaign.clusters.size());
  for (const auto& [trait, seeds] : campaign.clusters)
    items.push_back(seeds == campaign.seeds
                        ? trait
                        : fmt::format("{} {}%", trait,
                                      std::max<std::uint64_t>(100 * seeds / campaign.seeds, 1)));
  return items;
}

// "1 h 30 min", "2 min 5 s" or "12 s".
std::string length_text(std::uint64_t milliseconds) {
  const std::uint64_t seconds = (milliseconds + 500) / 1000;
  if (seconds < 60) return fmt::format("{} s", seconds);
  if (seconds < 3600) return fmt::format("{} min {} s", seconds / 60, seconds % 60);
  return fmt::format("{} h {} min", seconds / 3600, seconds / 60 % 60);
}

std::string label_of_clusters(const Campaign& campaign) {
  const auto time = campaign.activity.find(kRunTime);
  if (time == campaign.activity.end()) return "cluster: ";
  return fmt::format(fmt::runtime(campaign.seeds == 1 ? "the cluster ran for {}: "
                                                      : "the clusters ran for {} in all: "),
                     length_text(time->second));
}

std::vector<std::string> work_done(Activity activity) {
  std::vector<std::string> items{evidence::count(activity["faults"], "fault"),
                                 evidence::count(activity["restarts"], "restart")};
  if (activity["terms"] > 0) items.push_back(evidence::count(activity["terms"], "election"));
  if (activity["test_runs"] > 0)
    items.push_back(evidence::count(activity["test_runs"], "test run"));
  if (activity["test_runs"] == 0 || activity["operations"] > 0)
    items.push_back(evidence::count(activity["operations"], "operation") + " checked");
  return items;
}

std::vector<std::string> never_tried(const Campaign& campaign) {
  std::vector<std::string> items;
  const auto missed = std::ranges::count_if(
      campaign.never_reached(), [](const std::string& point) { return point.starts_with("rule"); });
  // A kind that shows none may not report them.
  if (missed > 0 && std::cmp_less(missed, checks::kPointCount))
    items.push_back(fmt::format("{} of {} coverage points", missed, checks::kPointCount));
  for (const char* faults : {"restarts", "partitions"}) {
    if (!campaign.activity.contains(faults) || campaign.activity.at(faults) == 0)
      items.emplace_back(faults);
  }
  for (const auto& [event, count] : campaign.events) {
    if (count.times == 0) items.push_back(event);
  }
  for (const auto& [action, count] : campaign.recoveries.actions) {
    if (count.tried == 0) items.push_back(action);
  }
  return items;
}

// A pass then says nothing about maintenance, not even that its commands exist.
std::vector<std::string> with_untried_actions(std::vector<std::string> notes,
                                              const Recoveries& recoveries) {
  std::string names;
  for (const auto& [action, count] : recoveries.actions) {
    if (count.tried > 0) return notes;
    names += (names.empty() ? "" : ", ") + action;
  }
  if (!names.empty()) notes.push_back(fmt::format("no maintenance: {} never ran", names));
  return notes;
}

std::string first_notes(const std::vector<std::string>& notes) {
  constexpr std::size_t kMaxLines = 3;
  std::string whole;
  for (const std::string& note : notes)
    whole += report::indented(note, 2);
  if (report::lines_in(whole) <= kMaxLines) return whole;
  std::string cut;
  for (std::size_t i = 0; i < std::min(notes.size(), kMaxLines - 1); ++i)
    cut += glance_line(notes[i]);
  return cut + glance_line(fmt::format("--details prints {} in full",
                                       evidence::count(notes.size(), "note")));
}

}  // namespace

std::string glance_at(const Campaign& campaign, const std::vector<std::string>& notes) {
  if (campaign.seeds == 0) return {};
  const Recoveries& recoveries = campaign.recoveries;
  std::string text = glance_list(label_of_clusters(campaign), clusters_that_ran(campaign)) +
                     glance_list("", work_done(campaign.activity)) +
                     glance_list("took effect: ", recoveries.effects_by_fault()) +
                     glance_list("seconds to recover, median/worst: ", recoveries.times_by_fault());
  if (recoveries.longest.seconds > 0)
    text += glance_line(fmt::format("longest outage: {} (seed {})", recoveries.longest.text(),
                                    recoveries.longest_seed));
  for (const std::string& line : recoveries.restarts.lines())
    text += glance_line(line);
  return text + glance_list("never tried: ", never_tried(campaign)) +
         first_notes(with_untried_actions(notes, recoveries));
}

std::string verdict_lines(const Campaign& campaign, int exit_code) {
  if (exit_code == engine::kPass) return "PASS\n";
  std::string text;
  for (const Group& group : campaign.groups) {
    if (group.verdict != TrialVerdict::fail || group.is_known) continue;
    const std::string shrunk = group.folder + "/shrunk.yaml";
    std::error_code none;
    const bool is_shrunk = !group.folder.empty() && std::filesystem::exists(shrunk, none);
    text += fmt::format("FAIL {}{}\n", report::printable(group.check),
                        is_shrunk ? ": " + engine::shell_quoted_path(shrunk) : "");
  }
  if (!text.empty()) return text;
  return exit_code == engine::kFail ? "FAIL\n" : "UNKNOWN\n";
}

}  // namespace search
