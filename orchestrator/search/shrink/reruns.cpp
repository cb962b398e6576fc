// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/reruns.h"

#include <utility>

#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/campaign/trials.h"

namespace search {
namespace {

void take_next_seed(std::uint64_t place, TrialRequest& request) {
  request.scenario.seed += place;
}

void take_distant_seed(std::uint64_t place, TrialRequest& request) {
  constexpr std::uint64_t kFarAway = 100'000;
  take_next_seed(kFarAway + place, request);
}

// Two runs are compared to their ends.
void keep_whole_run(std::uint64_t /*place*/, TrialRequest& request) {
  request.options.keep = engine::Keep::always;
  request.options.stops_at.reset();
}

void keep_numbered_run(std::uint64_t /*place*/, TrialRequest& request) {
  request.scenario = with_numbered_steps(request.scenario);
  request.options.keep = engine::Keep::always;
}

}  // namespace

std::unique_ptr<Story> story_of(const std::optional<Trial>& run) {
  if (!run) return nullptr;
  // A drawing after the first line would not survive in a comment.
  auto story = std::make_unique<Story>(run->where, run->message.substr(0, run->message.find('\n')));
  evidence::RunReader(run->folder).read(*story);
  return story;
}

Rate Reruns::with_own_seed(const scenario::Scenario& scenario, unsigned times) const {
  return count_failures(scenario, times, [](std::uint64_t, TrialRequest&) {});
}

Rate Reruns::with_other_seeds(const scenario::Scenario& scenario) const {
  return count_failures(scenario, sample_size(scenario, is_simulated_), take_distant_seed);
}

FinalRuns Reruns::with_own_and_other_seeds(const scenario::Scenario& scenario) const {
  FinalRuns runs{{0, 0, is_simulated_}};
  const auto change = [](std::uint64_t place, TrialRequest& request) {
    place == 0 ? keep_numbered_run(place, request) : take_distant_seed(place - 1, request);
  };
  bool is_own = true;
  const auto count = [&](const Trial& trial) {
    const bool fails = inquiry_.fails_alike(trial);
    if (std::exchange(is_own, false)) {
      if (fails) runs.own = trial;
    } else {
      ++runs.rate.runs;
      if (fails) ++runs.rate.failed;
    }
    return true;
  };
  repeat(scenario, 1 + sample_size(scenario, is_simulated_), change, count,
         HarnessErrors::reported);
  return runs;
}

void Reruns::try_each(const std::vector<scenario::Scenario>& scenarios,
                      const std::function<bool(bool, double)>& wants_more) const {
  if (scenarios.empty()) return;
  const bool had_time = repeat(
      scenarios.front(), static_cast<unsigned>(scenarios.size()),
      [&](std::uint64_t place, TrialRequest& request) { request.scenario = scenarios[place]; },
      [&](const Trial& trial) {
        return wants_more(inquiry_.fails_alike(trial), trial.wall_seconds);
      },
      HarnessErrors::reported);
  if (!had_time) throw ShrinkTimeIsUp{};
}

Rate Reruns::forked_until_one_escapes(const scenario::Scenario& scenario, scenario::Duration at,
                                      scenario::Duration horizon, unsigned times) const {
  engine::RunProgress progress;  // each worker has its own copy
  const auto change = [&](std::uint64_t place, TrialRequest& request) {
    request.options.fork = run::Fork{at, raft::mix(request.scenario.seed + place)};
    request.options.progress = &progress;
    request.options.is_unwanted = [&] {
      return inquiry_.is_time_up() || std::chrono::duration<double>(progress.seconds) > horizon;
    };
  };
  Rate rate;
  repeat(scenario, times, change, [&](const Trial& trial) {
    ++rate.runs;
    if (inquiry_.fails_alike(trial)) ++rate.failed;
    return rate.failed == rate.runs;
  });
  return rate;
}

Rate Reruns::forked_at(const scenario::Scenario& scenario, scenario::Duration at,
                       unsigned times) const {
  return count_failures(scenario, times, [at](std::uint64_t place, TrialRequest& request) {
    request.options.fork = run::Fork{at, raft::mix(request.scenario.seed + place)};
  });
}

std::optional<std::uint64_t> Reruns::first_failing_seed(const scenario::Scenario& scenario,
                                                        unsigned seeds) const {
  std::uint64_t passed = 0;
  const bool had_time = repeat(scenario, seeds, take_next_seed, [&](const Trial& trial) {
    return !inquiry_.fails_alike(trial) && ++passed < seeds;
  });
  if (!had_time) throw ShrinkTimeIsUp{};
  return passed < seeds ? std::optional(scenario.seed + passed) : std::nullopt;
}

std::vector<std::uint64_t> Reruns::failing_seeds(const scenario::Scenario& scenario, unsigned seeds,
                                                 unsigned least) const {
  std::vector<std::uint64_t> failing;
  std::uint64_t done = 0;
  const bool had_time = repeat(scenario, seeds, take_next_seed, [&](const Trial& trial) {
    if (inquiry_.fails_alike(trial)) failing.push_back(scenario.seed + done);
    return failing.size() + (seeds - ++done) >= least;
  });
  if (!had_time) throw ShrinkTimeIsUp{};
  return failing;
}

std::optional<Repetition> Reruns::compare_with_failure(const scenario::Scenario& scenario) const {
  std::optional<Repetition> second;
  repeat(scenario, 1, keep_whole_run, [&](const Trial& trial) {
    second = {inquiry_.fails_alike(trial),
              engine::compare_runs(inquiry_.folder(), trial.folder, scenario.cluster.nodes)};
    return false;
  });
  return second;
}

std::string Reruns::find_differing_call(scenario::Scenario scenario) const {
  constexpr unsigned kMaxRuns = 4;
  scenario.log_syscalls = true;
  std::filesystem::path first;
  std::string sentence;
  repeat(scenario, kMaxRuns, keep_whole_run, [&](const Trial& trial) {
    if (first.empty()) first = trial.folder;
    sentence =
        engine::compare_runs(first, trial.folder, scenario.cluster.nodes).first_differing_call;
    return sentence.empty();
  });
  return sentence;
}

std::optional<Trial> Reruns::follow(const scenario::Scenario& scenario) const {
  std::optional<Trial> run;
  repeat(scenario, 1, keep_numbered_run, [&](const Trial& trial) {
    if (inquiry_.fails_alike(trial) && trial.seconds > 0) run = trial;
    return false;
  });
  return run;
}

bool Reruns::repeat(const scenario::Scenario& scenario, unsigned times, const Change& change,
                    const std::function<bool(const Trial&)>& wants_more,
                    HarnessErrors errors) const {
  bool has_time = !inquiry_.is_time_up();
  if (!has_time) return false;
  engine::ScenarioRunOptions options = run_options(inquiry_.options(), "");
  options.simulate = is_simulated_;
  options.out = inquiry_.folder_of_runs();
  options.keep = engine::Keep::never;
  options.needs_account = false;
  if (scenario::has_scheduled_kind(scenario)) options.stops_at = inquiry_.failure().broken.at(0);
  if (inquiry_.has_limit()) options.is_unwanted = [this] { return inquiry_.is_time_up(); };
  TrialSeries series{.jobs = jobs_for_search(inquiry_.options().jobs, is_simulated_)};
  series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
    if (place == times) return std::nullopt;
    TrialRequest request{scenario, options};
    change(place, request);
    return request;
  };
  series.report = [&](std::uint64_t, const Trial& trial) {
    if (trial.verdict == TrialVerdict::harness_error && errors == HarnessErrors::thrown)
      throw evidence::HarnessError(trial.reason);
    has_time = !inquiry_.is_time_up();
    if (!has_time) return false;  // the run may have been stopped, so its verdict says nothing
    inquiry_.count_run(scenario);
    return wants_more(trial);
  };
  if (const int signal = run_trials(series)) throw ShrinkInterrupted{signal};
  return has_time;
}

Rate Reruns::count_failures(const scenario::Scenario& scenario, unsigned times,
                            const Change& change) const {
  Rate rate{0, 0, is_simulated_};
  repeat(scenario, times, change, [&](const Trial& trial) {
    ++rate.runs;
    if (inquiry_.fails_alike(trial)) ++rate.failed;
    return true;
  });
  return rate;
}

}  // namespace search
