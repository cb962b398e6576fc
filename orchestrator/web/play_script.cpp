// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/web/play_script.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/late_steps.h"
#include "orchestrator/scenario/reader.h"

namespace web {
PlayScript::PlayScript(const PlayOptions& options)
    : text_(fmt::format("version: 1\nname: play\nseed: {}\ncluster: {{nodes: {}}}\n", options.seed,
                        options.nodes)) {
  if (options.rate > 0) {
    text_ += fmt::format("workload: {{clients: 3, rate: {}, keys: 2}}\n", options.rate);
  }
  text_ += "time_limit: 24h\nsteps:\n  - sleep: 1ms\n";  // a scenario needs a step
}

squall::Result<scenario::Scenario> PlayScript::read() const {
  scenario::ReadResult result = scenario::read_scenario(text_, "play");
  if (const auto* errors = std::get_if<scenario::Errors>(&result)) {
    return squall::Error{errors->front().message};
  }
  return std::get<scenario::Scenario>(std::move(result));
}

squall::Result<PlayScript::ReadStep> PlayScript::add(const std::string& typed) {
  if (std::ranges::any_of(typed, [](unsigned char c) { return c < ' '; }))
    return squall::Error{"write the step on one line: {fault: kill, target: leader}"};
  PlayScript longer = *this;
  const std::string line = "  - " + typed + '\n';
  longer.text_ += line;
  squall::Result<scenario::Scenario> whole = longer.read();
  if (!whole) return squall::Error{whole.error()};
  scenario::Step step = std::move(whole->steps.back());
  whole->steps.pop_back();
  if (std::string why = run::why_too_late(*whole, {step}); !why.empty())
    return squall::Error{std::move(why)};
  // A fault that meets nobody, such as a second kill of n1, must not end the run.
  const bool is_fault = std::holds_alternative<scenario::FaultStep>(step.action);
  if (is_fault && typed.ends_with('}') && !typed.contains("may_not_match")) {
    if (auto lenient = add(typed.substr(0, typed.size() - 1) + ", may_not_match: true}"))
      return ReadStep{typed, lenient->line, lenient->step};
  }
  *this = std::move(longer);
  return ReadStep{typed, line, std::move(step)};
}

void PlayScript::add_pause(raft::Duration pause) {
  constexpr raft::Duration kLongest = std::chrono::hours(1);  // of one sleep
  for (; pause.count() > 0; pause -= kLongest) {
    const auto us = std::clamp(pause, kShortestPause, kLongest).count();
    text_ += fmt::format("  - sleep: {}.{:06}s\n", us / 1'000'000, us % 1'000'000);
  }
}

}  // namespace web
