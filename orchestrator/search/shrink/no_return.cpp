// SPDX-License-Identifier: Apache-2.0
// The point of no return: the one after which every continuation of a failing run fails.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/evidence/look_up.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/sentence.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/search/shrink/shrinking.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/json.h"
#include "proxy/wire/seconds.h"

namespace search {
namespace {

constexpr unsigned kFutures = 10;
constexpr unsigned kSlowFutures = 4;
constexpr const char* kNoTime = "\n--shrink-for leaves no time to find the point of no return.\n";

std::string futures_json(scenario::Duration at, std::size_t step, const Rate& rate) {
  std::string json;
  proxy::JsonLine(json)
      .field("event", "futures")
      .field("at_us", at.count())
      .field("step", step)
      .field("failed", rate.failed)
      .field("runs", rate.runs)
      .end_line();
  return json;
}

// A fork just before something that the scenario did.
struct ForkPoint {
  scenario::Duration at{};
  std::string event;
};

// The last one is the violation.
std::vector<ForkPoint> fork_points(const std::filesystem::path& folder,
                                   scenario::Duration violation) {
  std::vector<ForkPoint> points{{{}, "the cluster starts"}};
  const raft::Time start = evidence::start_of(folder);
  evidence::EventReader<evidence::FaultEvent> faults(folder, evidence::Where::kFaults);
  while (const evidence::FaultEvent* event = faults.next()) {
    const scenario::Duration before = event->at - start - scenario::Duration(1);
    const bool is_landmark = std::holds_alternative<evidence::FaultStarted>(event->detail) ||
                             std::holds_alternative<evidence::FaultEnded>(event->detail) ||
                             std::holds_alternative<evidence::NodeKilled>(event->detail);
    constexpr scenario::Duration kSameMoment{1000};
    if (is_landmark && before > points.back().at + kSameMoment && before < violation)
      points.push_back({before, report::printable(report::sentence(*event))});
  }
  points.push_back({violation, "the violation"});
  return points;
}

std::string point_text(const ForkPoint& point) {
  return fmt::format("{:.3f} s ({})", squall::in_seconds(point.at), point.event);
}

}  // namespace

// A loop gives the failure new chances, so a continuation must fail about as soon as the run did.
void bisect_no_return(const Reruns& simulated, const scenario::Scenario& scenario,
                      const Trial& run) {
  InvestigationContext& inquiry = simulated.inquiry();
  const auto story = story_of(run);
  const auto ended =
      std::chrono::duration_cast<scenario::Duration>(std::chrono::duration<double>(run.seconds));
  const scenario::Duration horizon = ended + scenario.cluster.settings.raft.election_timeout_max;
  const std::vector<ForkPoint> points = fork_points(run.folder, story->violation_time());
  std::size_t first = 0;  // some continuations from the points before it have escaped
  std::size_t certain = points.size();
  std::string table;
  while (first < certain) {
    const std::size_t middle = (first + certain) / 2;
    const ForkPoint& point = points[middle];
    const Rate rate = simulated.forked_until_one_escapes(scenario, point.at, horizon, kSlowFutures);
    if (rate.failed == rate.runs && rate.runs < kSlowFutures) break;
    rate.failed < rate.runs ? first = middle + 1 : certain = middle;
    table += report::shortened(
                 fmt::format("  {} of {} from {}", rate.failed, rate.runs, point_text(point)),
                 report::kPageWidth) +
             '\n';
    const auto& starts = story->step_times();
    const auto step = std::ranges::upper_bound(starts, point.at) - starts.begin();
    inquiry.print_json(futures_json(point.at, static_cast<std::size_t>(step), rate));
  }
  if (table.empty()) return inquiry.print(kNoTime);
  inquiry.print(
      fmt::format("\nsquall continued the run with other random numbers. Failures by {:.1f} s:\n{}",
                  squall::in_seconds(horizon), table));
  if (certain == 0)
    return inquiry.say("The point of no return is the start: it fails regardless of timing.");
  if (first == points.size())
    return inquiry.say("The violation was not certain even at its first wrong line.");
  const std::string after = first > 0 ? " after " + point_text(points[first - 1]) : "";
  const std::string before =
      certain < points.size() ? " before " + point_text(points[certain]) : "";
  inquiry.say(fmt::format("The point of no return is{}{}{}.{}", after,
                          first > 0 && !before.empty() ? " and" : "", before,
                          first < certain ? " --shrink-for gives the search more time." : ""));
}

void show_no_return(const Reruns& simulated, const scenario::Scenario& scenario) {
  const auto story = story_of(simulated.follow(scenario));
  InvestigationContext& inquiry = simulated.inquiry();
  if (inquiry.is_time_up()) return inquiry.print(kNoTime);
  if (!story) return;
  std::string table =
      fmt::format("\nsquall continued the run {} times from each moment. Failures:\n", kFutures);
  std::string certain;
  for (const scenario::Duration at : story->fork_times()) {
    const Rate rate = simulated.forked_at(scenario, at, kFutures);
    if (rate.runs < kFutures) return inquiry.print(kNoTime);
    const auto& starts = story->step_times();
    const auto step = static_cast<std::size_t>(std::upper_bound(starts.begin(), starts.end(), at) -
                                               starts.begin());
    const std::string place =
        step == 0 ? "the start"
                  : fmt::format("step {}: {}", step, run::describe(scenario.steps[step - 1]));
    const double seconds = squall::in_seconds(at);
    table += report::shortened(
                 fmt::format("{:8.3f} s {:3} {:.<{}}  {}", seconds, rate.failed,
                             std::string(rate.failed, '#'), kFutures, report::printable(place)),
                 report::kPageWidth) +
             '\n';
    if (certain.empty())
      certain = fmt::format("The point of no return is at {:.3f} s, {} {}.", seconds,
                            step == 0 ? "at" : "with", place);
    if (rate.failed < rate.runs) certain.clear();
    inquiry.print_json(futures_json(at, step, rate));
  }
  inquiry.print(table);
  inquiry.say(certain.empty() ? "The violation was not certain even at its first wrong line."
                              : certain);
}

}  // namespace search
