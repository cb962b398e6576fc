// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/investigation.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/run_again.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/report/result.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/run/steps/describe.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/campaign/failure.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"
#include "orchestrator/search/shrink/shrinker.h"
#include "orchestrator/search/shrink/story.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/json.h"

namespace commands {
namespace {

constexpr scenario::Duration kShrinkTime{90'000'000};
constexpr unsigned kFutures = 10;
constexpr std::size_t kMostNamedMessages = 60;

struct ShrinkTimeIsUp {};
struct ShrinkInterrupted {
  int signal = 0;
};

std::string size_of_scenario(const search::Shrinker& shrinker) {
  const scenario::Scenario& best = shrinker.best();
  return fmt::format("{}, {}, {}, {}", evidence::count(best.steps.size(), "step"),
                     evidence::count(search::fault_steps(shrinker.tree()), "fault"),
                     evidence::count(best.cluster.nodes, "node"),
                     evidence::count(best.workload ? best.workload->clients : 0, "client"));
}

std::string quoted_words(const std::vector<std::string>& command) {
  std::string text;
  for (const std::string& word : command)
    text += ' ' + shell_quoted(word);
  return text;
}

// The file may come from a stranger, so the user sees what it executes before that happens.
void announce_kinds(const scenario::Scenario& scenario, report::ConsoleLog& console) {
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    if (*kind == scenario::default_kind() || kind->library == "builtin") continue;
    std::string text = fmt::format("The kind {} ", shell_quoted(kind->source));
    text += kind->library.empty() ? "executes:" : "loads: " + shell_quoted(kind->library);
    text += quoted_words(kind->command);
    for (const auto* commands : {&kind->server.setup, &kind->server.setup_of_first}) {
      for (const std::vector<std::string>& command : *commands)
        text += "\n  and" + quoted_words(command);
    }
    for (const auto* command : {&kind->server.driver, &kind->server.join, &kind->build})
      text += command->empty() ? "" : "\n  and" + quoted_words(*command);
    console.prose(text + '\n');
  }
  report::standard_output().flush();
  report::standard_error().flush();
}

class Investigation {
 public:
  Investigation(const search::Trial& failure, const SearchOptions& options,
                report::ConsoleLog& console)
      : failure_(failure),
        options_(options),
        console_(console),
        found_simulated_(options.simulate) {
    options_.out = folder_ / "trials";
    options_.keep = Keep::never;
  }
  ~Investigation() {
    status_.erase();
    std::error_code ignored;
    std::filesystem::remove_all(options_.out, ignored);
  }

  void run(scenario::Scenario scenario) {
    seed_ = scenario.seed;
    console_.prose("\n");
    if (options_.simulate && !reproduces(scenario, true)) {
      constexpr unsigned kRepeats = 4;
      say(fmt::format("With its own seed it {}.",
                      search::rate_text(count_failures(scenario, kRepeats,
                                                       [](std::uint64_t, TrialRequest&) {}))));
    }
    say(fmt::format("With other seeds the scenario of seed {} {}.", scenario.seed,
                    search::rate_text(measure(scenario))));
    if (!options_.simulate) prefer_the_simulator(scenario);
    search::Shrinker shrinker(scenario,
                              [this](const scenario::Scenario& candidate, unsigned seeds) {
                                if (proxy::monotonic_now() > deadline_) throw ShrinkTimeIsUp{};
                                return find_failure(candidate, seeds);
                              });
    // Only the simulator can afford many seeds for each candidate. And a scenario that is made to
    // miss an expectation more often may just have become unfair.
    if (reproduces(scenario, options_.simulate) && failure_.check != "expectations") {
      shrinker.prefer_frequent_failures(
          [this](const scenario::Scenario& candidate, unsigned seeds, unsigned least) {
            if (proxy::monotonic_now() > deadline_) throw ShrinkTimeIsUp{};
            return failing_seeds(candidate, seeds, least);
          });
    }
    shrink_and_save(shrinker);
    console_.prose(caveats_text(shrinker.best()));
    if (!options_.simulate) return;
    // A running program takes no new seed, so its run cannot be forked.
    if (const auto story = reproduces(scenario, true) ? follow(shrinker.best()) : nullptr)
      show_no_return(shrinker.best(), *story);
    if (options_.confirm > 0) replay_on_processes(shrinker);
  }

 private:
  using Change = std::function<void(std::uint64_t place, TrialRequest&)>;

  void say(const std::string& text) {
    status_.erase();
    console_.prose(report::indented(text, 0));
  }

  // Runs the scenario so many times, each with its own change, until `wants_more` returns false.
  void repeat(const scenario::Scenario& scenario, unsigned times, const Change& change,
              const std::function<bool(const search::Trial&)>& wants_more) {
    TrialSeries series{.jobs = jobs_for_search(options_.jobs, options_.simulate)};
    series.request = [&](std::uint64_t place) -> std::optional<TrialRequest> {
      if (place == times) return std::nullopt;
      TrialRequest request{scenario, run_options(options_, "")};
      request.options.needs_account = false;
      change(place, request);
      return request;
    };
    series.report = [&](std::uint64_t, const search::Trial& trial) {
      if (trial.verdict == search::TrialVerdict::harness_error)
        throw evidence::HarnessError(trial.reason);
      ++runs_;
      if (status_.is_due()) {
        status_.show({fmt::format("shrinking: {} runs, trying {}", runs_,
                                  evidence::count(scenario.steps.size(), "step"))});
      }
      return wants_more(trial);
    };
    if (const int signal = run_trials(series)) throw ShrinkInterrupted{signal};
  }

  search::Rate count_failures(const scenario::Scenario& scenario, unsigned times,
                              const Change& change) {
    search::Rate rate{0, times, options_.simulate};
    repeat(scenario, times, change, [&](const search::Trial& trial) {
      if (trial.fails_with(signature_)) ++rate.failed;
      return true;
    });
    return rate;
  }

  // The scenario was chosen because it fails with its own seed and the next ones, so these do not
  // count.
  search::Rate measure(const scenario::Scenario& scenario) {
    constexpr std::uint64_t kFarAway = 100'000;
    return count_failures(scenario, options_.simulate ? kSimulatedSample : kRealSample,
                          [](std::uint64_t place, TrialRequest& request) {
                            request.scenario.seed += kFarAway + place;
                          });
  }

  std::optional<std::uint64_t> find_failure(const scenario::Scenario& scenario, unsigned seeds) {
    std::uint64_t passed = 0;
    repeat(
        scenario, seeds,
        [](std::uint64_t place, TrialRequest& request) { request.scenario.seed += place; },
        [&](const search::Trial& trial) {
          return !trial.fails_with(signature_) && ++passed < seeds;
        });
    return passed < seeds ? std::optional(scenario.seed + passed) : std::nullopt;
  }

  std::vector<std::uint64_t> failing_seeds(const scenario::Scenario& scenario, unsigned seeds,
                                           unsigned least) {
    std::vector<std::uint64_t> failing;
    std::uint64_t done = 0;
    repeat(
        scenario, seeds,
        [](std::uint64_t place, TrialRequest& request) { request.scenario.seed += place; },
        [&](const search::Trial& trial) {
          if (trial.fails_with(signature_)) failing.push_back(scenario.seed + done);
          return failing.size() + (seeds - ++done) >= least;
        });
    return failing;
  }

  void prefer_the_simulator(scenario::Scenario& scenario) {
    options_.simulate = true;
    std::optional<std::uint64_t> seed;
    try {
      seed = find_failure(scenario, kSimulatedSample);
    } catch (const evidence::HarnessError&) {  // these nodes run only as processes
    }
    options_.simulate = seed.has_value();
    scenario.seed = seed.value_or(scenario.seed);
    say(seed ? "It fails in the simulator too, so squall shrinks it there."
             : "No simulated run fails alike, so squall shrinks it on processes.");
  }

  // On processes, each run of a stretched scenario takes longer by its factor.
  scenario::Duration time_for(const scenario::Scenario& scenario) const {
    constexpr unsigned kMostFactor = 10;
    const unsigned factor = options_.simulate ? 1 : scenario.scaled_by.value_or(1);
    return options_.shrink_for.value_or(kShrinkTime * std::min(factor, kMostFactor));
  }

  // Returns false if the time was up first.
  bool within(scenario::Duration time, const std::function<void()>& work) {
    deadline_ = proxy::monotonic_now() + time;
    try {
      work();
      return true;
    } catch (const ShrinkTimeIsUp&) {
      return false;
    }
  }

  void shrink_and_save(search::Shrinker& shrinker) {
    const std::filesystem::path file = folder_ / "shrunk.yaml";
    const std::string before = size_of_scenario(shrinker);
    const unsigned faults_before = search::fault_steps(shrinker.tree());
    search::Rate rate;
    try {
      const bool complete = within(time_for(shrinker.best()), [&] { shrinker.shrink(); });
      say(fmt::format("Shrunk from {}\nto {}, in {} runs.{}", before, size_of_scenario(shrinker),
                      runs_,
                      complete ? "" : "\nThe time was up first: --shrink-for gives it more."));
      rate = measure(shrinker.best());
      console_.prose('\n' + report::printable_lines(save(file, shrinker, rate)) + '\n');
    } catch (const ShrinkInterrupted&) {
      evidence::write_file(
          file, search::commented_yaml(shrinker.tree(), "Shrinking was interrupted.", {}));
      say("The smallest scenario so far is " + file.string());
      throw;
    }
    console_.prose(fmt::format("shrunk: {0} run {1}{2}\nafter a fix: {0} confirm {2}\n", program(),
                               cluster_flags(options_.simulate, options_.encoded),
                               shell_quoted_path(file.string())));
    std::string json;
    proxy::JsonLine(json)
        .field("event", "shrunk")
        .field("file", file.string())
        .field("faults_before", faults_before)
        .field("faults", search::fault_steps(shrinker.tree()))
        .field("steps", shrinker.best().steps.size())
        .field("trials", runs_)
        .field("failed", rate.failed)
        .field("runs", rate.runs)
        .end_line();
    console_.json(json);
  }

  // Null if the run passes this time, or crashes before it has written its evidence.
  std::unique_ptr<search::Story> follow(const scenario::Scenario& scenario) {
    std::unique_ptr<search::Story> story;
    repeat(
        search::with_numbered_steps(scenario), 1,
        [](std::uint64_t, TrialRequest& request) { request.options.keep = Keep::always; },
        [&](const search::Trial& trial) {
          if (!trial.fails_with(signature_) || trial.seconds == 0) return false;
          story = std::make_unique<search::Story>(trial.where);
          evidence::RunReader(trial.folder).read(*story);
          return false;
        });
    return story;
  }

  std::string save(const std::filesystem::path& file, const search::Shrinker& shrinker,
                   const search::Rate& rate) {
    const auto story = follow(shrinker.best());
    std::vector<std::string> comments;
    for (std::size_t step = 0; story && step < shrinker.best().steps.size(); ++step)
      comments.push_back(story->comment_on(step));
    std::string heading = fmt::format(
        "Breaks the check {} at commit {}.\nWith {} it {}.", failure_.check, options_.commit,
        rate.simulated == options_.simulate ? "other seeds" : "its seed", search::rate_text(rate));
    if (failure_.check == "expectations") {
      heading +=
          "\nA correct cluster may fail this scenario too. Check that the remaining steps justify "
          "the expectation.";
    }
    std::string text = search::commented_yaml(shrinker.tree(), heading, comments);
    evidence::write_file(file, text);
    status_.erase();
    return text;
  }

  void show_no_return(const scenario::Scenario& scenario, const search::Story& story) {
    std::string table =
        fmt::format("\nsquall continued the run {} times from each moment. Failures:\n", kFutures);
    std::string certain;
    for (const scenario::Duration at : story.fork_times()) {
      const search::Rate rate =
          count_failures(scenario, kFutures, [at](std::uint64_t place, TrialRequest& request) {
            request.options.fork = run::Fork{at, raft::mix(request.scenario.seed + place)};
          });
      const auto& starts = story.step_times();
      const auto step = static_cast<std::size_t>(
          std::upper_bound(starts.begin(), starts.end(), at) - starts.begin());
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
      std::string json;
      proxy::JsonLine(json)
          .field("event", "futures")
          .field("at_us", at.count())
          .field("step", step)
          .field("failed", rate.failed)
          .field("runs", rate.runs)
          .end_line();
      console_.json(json);
    }
    status_.erase();
    console_.prose(table);
    say(certain.empty() ? "The violation was not certain even at its first wrong line." : certain);
  }

  // Replaces faults of messages by steps that name each message, and keeps those that matter.
  void name_messages(search::Shrinker& shrinker) {
    const scenario::Scenario before = shrinker.best();
    for (std::size_t step = before.steps.size(); step-- > 0;) {
      const search::Tree original = shrinker.tree().find("steps")->children[step];
      const auto story = original.find("fault") ? follow(shrinker.best()) : nullptr;
      for (const bool exact : {true, false}) {
        if (!story) break;
        std::vector<search::Tree> named = story->named_messages(step, exact);
        if (named.empty() || named.size() > kMostNamedMessages) continue;
        if (original.find("when")) search::put(named.front(), "when", *original.find("when"));
        search::Tree candidate = shrinker.tree();
        std::vector<search::Tree>& steps = search::entry(candidate, "steps").children;
        steps.insert(steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(step)), named.begin(),
                     named.end());
        if (shrinker.attempt(std::move(candidate), 8)) break;
      }
    }
    if (shrinker.best() != before) shrinker.remove_steps();
  }

  search::Rate count_on_processes(const scenario::Scenario& scenario) {
    options_.simulate = false;
    const search::Rate rate =
        count_failures(scenario, options_.confirm, [](std::uint64_t, TrialRequest&) {});
    options_.simulate = true;
    return rate;
  }

  void replay_on_processes(search::Shrinker& unnamed) {
    search::Shrinker shrinker = unnamed;
    within(options_.shrink_for.value_or(kShrinkTime) / 4, [&] { name_messages(shrinker); });
    deadline_ = raft::Time::max();
    shrinker.add_time();
    unnamed.add_time();
    search::Rate rate = count_on_processes(shrinker.best());
    // The names fit only if the same nodes win the elections.
    if (rate.failed == 0 && shrinker.best() != unnamed.best()) {
      const search::Rate other = count_on_processes(unnamed.best());
      if (other.failed > rate.failed) std::tie(shrinker, rate) = std::pair(unnamed, other);
    }
    const std::filesystem::path file = folder_ / "replay.yaml";
    save(file, shrinker, rate);
    console_.prose(fmt::format("\nThe replay {}.\nreplay: {} run {}\n", search::rate_text(rate),
                               program(), shell_quoted_path(file.string())));
    std::string json;
    proxy::JsonLine(json)
        .field("event", "confirmed")
        .field("seed", seed_)
        .field("file", file.string())
        .field("confirmed", rate.failed)
        .field("runs", rate.runs)
        .end_line();
    console_.json(json);
    if (!found_simulated_ || !report::read_result(folder_)) return;
    checks::Result result = checks::judge(folder_);
    result.confirmation = {static_cast<unsigned>(rate.failed), options_.confirm};
    report::write_result(folder_, result);
  }

  const search::Trial& failure_;
  const std::string signature_ = failure_.signatures.at(0);
  const std::filesystem::path folder_ = failure_.folder;
  SearchOptions options_;  // of the next trials
  report::ConsoleLog& console_;
  const bool found_simulated_;
  cluster::Interrupts interrupts_;  // between two series of trials, too
  StatusLines status_{options_.json};
  raft::Time deadline_{};
  std::uint64_t runs_ = 0;
  std::uint64_t seed_ = 0;  // of the run that failed
};

}  // namespace

ScenarioRunOptions run_options(const SearchOptions& options, std::string run_again) {
  return {.simulate = options.simulate,
          .encoded = options.encoded,
          .out = options.out,
          .keep = options.keep,
          .run_again = std::move(run_again),
          .commit = options.commit};
}

std::string run_command(const SearchOptions& options, const std::filesystem::path& file,
                        std::uint64_t seed) {
  return fmt::format("{} run {}--seed {} {}", program(),
                     cluster_flags(options.simulate, options.encoded), seed,
                     shell_quoted_path(file.string()));
}

std::optional<scenario::Scenario> read_or_explain(const std::filesystem::path& file,
                                                  report::ConsoleLog& console) {
  const scenario::ReadResult read = scenario::read_scenario(file);
  if (const auto* valid = std::get_if<scenario::Scenario>(&read)) {
    announce_kinds(*valid, console);
    return *valid;
  }
  for (const scenario::Error& error : std::get<scenario::Errors>(read))
    console.warn(error.text());
  return std::nullopt;
}

int investigate(const scenario::Scenario& scenario, const search::Trial& failure,
                const SearchOptions& options, report::ConsoleLog& console) {
  try {
    Investigation(failure, options, console).run(scenario);
  } catch (const ShrinkInterrupted& interrupted) {
    return interrupted.signal;
  } catch (const std::exception& error) {  // the failure has its verdict already
    console.warn(fmt::format("warning: shrinking ended early: {}", error.what()));
  }
  return 0;
}

}  // namespace commands
