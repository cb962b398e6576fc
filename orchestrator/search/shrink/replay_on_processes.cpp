// SPDX-License-Identifier: Apache-2.0
// Repeats a failure that was shrunk in the simulator on real processes.
#include <fmt/format.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/report/result.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/shrink/shrinking.h"
#include "proxy/wire/json.h"

namespace search {
namespace {

constexpr std::size_t kMaxNamedMessages = 60;

// Replaces message faults with steps that name each message, and keeps those that matter.
void name_messages(const Reruns& simulated, Shrinker& shrinker) {
  const scenario::Scenario before = shrinker.best();
  for (std::size_t step = before.steps.size(); step-- > 0;) {
    const Tree original = shrinker.tree().find("steps")->children[step];
    const auto story =
        original.find("fault") ? story_of(simulated.follow(shrinker.best())) : nullptr;
    for (const bool exact : {true, false}) {
      if (!story) break;
      std::vector<Tree> named = story->named_messages(step, exact);
      if (named.empty() || named.size() > kMaxNamedMessages) continue;
      if (original.find("when")) put(named.front(), "when", *original.find("when"));
      Tree candidate = shrinker.tree();
      std::vector<Tree>& steps = entry(candidate, "steps").children;
      steps.insert(steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(step)), named.begin(),
                   named.end());
      if (shrinker.attempt(std::move(candidate), 8)) break;
    }
  }
  if (shrinker.best() != before) shrinker.remove_steps();
}

void add_to_result(const InvestigationContext& inquiry, const Rate& rate) {
  if (!inquiry.options().simulate || !report::read_result(inquiry.folder())) return;
  checks::Result result = checks::judge(inquiry.folder());
  result.confirmation = {static_cast<unsigned>(rate.failed), static_cast<unsigned>(rate.runs)};
  report::write_result(inquiry.folder(), result);
}

}  // namespace

Rate replay_on_processes(const Reruns& simulated, Shrinking& shrinking, Shrinker shrunk,
                         std::uint64_t seed) {
  InvestigationContext& inquiry = simulated.inquiry();
  Shrinker named = shrunk;
  const bool are_runs_cheap = !scenario::has_scheduled_kind(shrunk.best());
  if (are_runs_cheap)
    shrinking.within(shrinking.allowed_time() / 4, [&] { name_messages(simulated, named); });
  inquiry.begin(Stage::replaying);
  if (are_runs_cheap) {
    shrinking.within(shrinking.allowed_time(), [&] {
      named.add_time();
      shrunk.add_time();
    });
  }
  const Reruns processes = Reruns::on_processes(inquiry);
  const Shrinker* best = &named;
  Rate rate = processes.with_own_seed(named.best(), inquiry.options().confirm);
  if (rate.runs == 0) {
    inquiry.print("\n--shrink-for leaves no time for a replay on real processes.\n");
    return rate;
  }
  // The names fit only if the same nodes win the elections.
  if (rate.failed == 0 && named.best() != shrunk.best()) {
    const Rate other = processes.with_own_seed(shrunk.best(), inquiry.options().confirm);
    if (other.failed > 0) {
      best = &shrunk;
      rate = other;
    }
  }
  const std::filesystem::path file = inquiry.folder() / "replay.yaml";
  shrinking.save(file, *best, "its seed", rate,
                 are_runs_cheap ? simulated.follow(best->best()) : shrinking.final_runs().own);
  inquiry.print(fmt::format("\nThe replay {}.\nreplay: {} run {}\n", rate_text(rate),
                            engine::program(), engine::shell_quoted_path(file.string())));
  std::string json;
  proxy::JsonLine(json)
      .field("event", "confirmed")
      .field("seed", seed)
      .field("file", file.string())
      .field("confirmed", rate.failed)
      .field("runs", rate.runs)
      .end_line();
  inquiry.print_json(json);
  add_to_result(inquiry, rate);
  return rate;
}

}  // namespace search
