// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/investigation.h"

#include <fmt/format.h>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/shrink/shrinking.h"
#include "orchestrator/search/shrink/single_versions.h"
#include "orchestrator/search/shrink/tracker/tracker_report.h"

namespace search {
namespace {

// Returns whether the run reproduces.
bool show_repetition(const Reruns& simulated, const scenario::Scenario& scenario) {
  const std::optional<Repetition> second = simulated.compare_with_failure(scenario);
  if (!second) return false;
  const bool is_equal = second->twins.have_same_history;
  if (!is_equal) {
    simulated.inquiry().say(fmt::format("It does not reproduce: a second run differs at {}.",
                                        second->twins.first_difference));
    if (const std::string call = simulated.find_differing_call(scenario); !call.empty())
      simulated.inquiry().say(call);
  } else if (!second->fails_alike) {
    simulated.inquiry().say(
        "It does not reproduce: a second run had the same history, but not this failure.");
  } else {
    simulated.inquiry().say(
        "It reproduces: a second run had the same history, to the byte, and broke the same rule.");
  }
  return is_equal && second->fails_alike;
}

// Returns whether a seed has been seen to repeat its run, or is sure to.
bool show_how_often_it_fails(const Reruns& reruns, const scenario::Scenario& scenario) {
  InvestigationContext& inquiry = reruns.inquiry();
  // The time of slow runs is better spent on smaller scenarios. Their one repetition counts as part
  // of the search: it may outlast the share of measuring, and the later stages depend on it.
  if (needs_guided_shrinking(reruns, scenario)) {
    inquiry.begin(Stage::guided_search);
    return show_repetition(reruns, scenario);
  }
  if (reruns.is_simulated() && !engine::reproduces(scenario, true)) {
    constexpr unsigned kRepeats = 4;
    if (const Rate own = reruns.with_own_seed(scenario, kRepeats); own.runs > 0)
      inquiry.say(fmt::format("With its own seed it {}.", rate_text(own)));
  }
  const Rate rate = reruns.with_other_seeds(scenario);
  inquiry.say(rate.runs == 0 ? "--shrink-for leaves no time to try other seeds."
                             : fmt::format("With other seeds the scenario of seed {} {}.",
                                           scenario.seed, rate_text(rate)));
  return engine::reproduces(scenario, reruns.is_simulated());
}

// The simulator, if the scenario fails there. The scenario then gets a seed with which it does.
Reruns fastest_failing_cluster(const Reruns& found_on, scenario::Scenario& scenario) {
  if (found_on.is_simulated()) return found_on;
  InvestigationContext& inquiry = found_on.inquiry();
  const Reruns simulated = Reruns::simulated(inquiry);
  std::optional<std::uint64_t> seed;
  try {
    seed = simulated.first_failing_seed(scenario, sample_size(scenario, true));
  } catch (const evidence::HarnessError&) {  // these nodes run only as processes
  } catch (const ShrinkTimeIsUp&) {
    inquiry.say(
        "No simulated run has failed alike in time, so squall shrinks it on real processes.");
    return found_on;
  }
  scenario.seed = seed.value_or(scenario.seed);
  inquiry.say(seed ? "It fails in the simulator too, so squall shrinks it there."
                   : "No simulated run fails alike, so squall shrinks it on real processes.");
  return seed ? simulated : found_on;
}

void take_the_steps(InvestigationContext& inquiry, scenario::Scenario scenario) {
  const std::uint64_t seed = scenario.seed;
  const Reruns found_on =
      inquiry.options().simulate ? Reruns::simulated(inquiry) : Reruns::on_processes(inquiry);
  inquiry.print("\n");
  inquiry.begin(Stage::measuring);
  const bool repeats = show_how_often_it_fails(found_on, scenario);
  inquiry.begin(Stage::choosing_cluster);
  const Reruns reruns = fastest_failing_cluster(found_on, scenario);
  Shrinking shrinking(reruns);
  const Shrinker shrunk = shrinking.shrink(scenario);
  inquiry.print(engine::caveats_text(shrunk.best()));
  const FinalRuns& runs = shrinking.final_runs();
  TrackerReport for_tracker(inquiry, shrunk, runs);
  for_tracker.write();
  for_tracker.add_single_versions(show_single_versions(reruns, scenario, shrunk.best()));
  if (!reruns.is_simulated()) return;
  // A program in lockstep takes no new seed.
  if (engine::reproduces(scenario, true)) {
    inquiry.begin(Stage::no_return);
    show_no_return(reruns, shrunk.best());
  } else if (needs_guided_shrinking(reruns, scenario) && runs.own &&
             (repeats || !found_on.is_simulated())) {
    inquiry.begin(Stage::guided_no_return);
    bisect_no_return(reruns, shrunk.best(), *runs.own);
  }
  if (inquiry.options().confirm > 0)
    for_tracker.add_real_time(replay_on_processes(reruns, shrinking, shrunk, seed));
}

}  // namespace

int investigate(const scenario::Scenario& scenario, const Trial& failure,
                const SearchOptions& options, report::ConsoleLog& console) {
  if (scenario::is_led_by_tests(scenario)) {
    console.prose("Nothing to shrink: the tests take all the steps.\n");
    return 0;
  }
  try {
    InvestigationContext inquiry(failure, options, console);
    take_the_steps(inquiry, scenario);
  } catch (const ShrinkInterrupted& interrupted) {
    return interrupted.signal;
  } catch (const std::exception& error) {  // the failure has its verdict already
    console.warn(fmt::format("warning: shrinking ended early: {}", error.what()));
  }
  return 0;
}

}  // namespace search
