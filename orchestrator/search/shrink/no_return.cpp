// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/no_return.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/report/wrap.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/json.h"

namespace commands {
namespace {

constexpr unsigned kFutures = 10;

std::string futures_json(scenario::Duration at, std::size_t step, const search::Rate& rate) {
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

}  // namespace

void show_no_return(const Reruns& simulated, const scenario::Scenario& scenario) {
  const auto story = simulated.follow(scenario);
  InvestigationContext& inquiry = simulated.inquiry();
  constexpr const char* kNoTime =
      "\n--shrink-for leaves no time to find the moment of no return.\n";
  if (inquiry.is_time_up()) return inquiry.print(kNoTime);
  if (!story) return;
  std::string table =
      fmt::format("\nsquall continued the run {} times from each moment. Failures:\n", kFutures);
  std::string certain;
  for (const scenario::Duration at : story->fork_times()) {
    const search::Rate rate = simulated.forked_at(scenario, at, kFutures);
    if (rate.runs < kFutures) return inquiry.print(kNoTime);
    const auto& starts = story->step_times();
    const auto step = static_cast<std::size_t>(std::upper_bound(starts.begin(), starts.end(), at) -
                                               starts.begin());
    const std::string place =
        step == 0 ? "the start"
                  : fmt::format("step {}: {}", step, run::describe(scenario.steps[step - 1]));
    const double seconds = std::chrono::duration<double>(at).count();
    table += report::shortened(
                 fmt::format("{:8.3f} s {:3} {:.<{}}  {}", seconds, rate.failed,
                             std::string(rate.failed, '#'), kFutures, report::printable(place)),
                 report::kPageWidth) +
             '\n';
    if (certain.empty())
      certain = fmt::format("The moment of no return is at {:.3f} s, {} {}.", seconds,
                            step == 0 ? "at" : "with", place);
    if (rate.failed < rate.runs) certain.clear();
    inquiry.print_json(futures_json(at, step, rate));
  }
  inquiry.print(table);
  inquiry.say(certain.empty() ? "The violation was not certain even at its first wrong line."
                              : certain);
}

}  // namespace commands
