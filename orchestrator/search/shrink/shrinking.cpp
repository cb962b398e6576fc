// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/shrinking.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/harness_error.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/project_paths.h"
#include "orchestrator/search/campaign/failover_time.h"
#include "orchestrator/search/shrink/guided/guided_shrinker.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/json.h"

namespace search {
namespace {

constexpr scenario::Duration kShrinkTime{90'000'000};
constexpr scenario::Duration kGuidedShrinkTime = std::chrono::minutes(5);

std::string size_of_scenario(const Shrinker& shrinker) {
  const scenario::Scenario& best = shrinker.best();
  // The result for a server is usually one loop.
  const std::size_t steps = scenario::has_scheduled_kind(best)
                                ? scenario::all_steps(best.steps).size()
                                : best.steps.size();
  return fmt::format("{}, {}, {}, {}", evidence::count(steps, "step"),
                     evidence::count(fault_steps(shrinker.tree()), "fault"),
                     evidence::count(best.cluster.nodes, "node"),
                     evidence::count(best.workload ? best.workload->clients : 0, "client"));
}

Clues clues_of(const InvestigationContext& inquiry, const scenario::Scenario& failing) {
  const checks::Result result = checks::judge(inquiry.folder());
  const auto failed = std::ranges::find(result.checks, inquiry.check(), &checks::CheckResult::name);
  Clues clues = read_clues(inquiry.folder(), failing,
                           failed != result.checks.end() ? *failed : checks::CheckResult{});
  if (inquiry.options().simulate) clues.random_offsets = inquiry.failure().random_offsets;
  return clues;
}

}  // namespace

bool needs_guided_shrinking(const Reruns& reruns, const scenario::Scenario& scenario) {
  return reruns.is_simulated() && scenario::has_scheduled_kind(scenario);
}

Shrinker Shrinking::shrink(const scenario::Scenario& failing) {
  Shrinker shrinker = shrinker_for(failing);
  const std::filesystem::path file = inquiry_.folder() / "shrunk.yaml";
  const std::string before = size_of_scenario(shrinker);
  const unsigned faults_before = fault_steps(shrinker.tree());
  const Rate& rate = final_runs_.rate;
  try {
    const bool complete = needs_guided_shrinking(reruns_, failing)
                              ? search_by_clues(failing, shrinker)
                              : search_with(shrinker);
    inquiry_.say(fmt::format(
        "Shrunk from {}\nto {}, in {} runs.{}", before, size_of_scenario(shrinker), inquiry_.runs(),
        complete ? "" : "\nThe time was up first: --shrink-for gives it more."));
    if (shrinker.best().seed != failing.seed)
      inquiry_.say(fmt::format("The result has seed {} in place of seed {}.", shrinker.best().seed,
                               failing.seed));
    run_result(shrinker.best());
    inquiry_.print(
        '\n' + report::printable_lines(save(file, shrinker, "other seeds", rate, final_runs_.own)) +
        '\n');
  } catch (...) {
    evidence::write_file(file,
                         commented_yaml(for_keeping(shrinker), "Shrinking was interrupted.", {}));
    inquiry_.say("The smallest scenario so far is " + file.string());
    throw;
  }
  const std::string path = engine::shell_quoted_path(file.string());
  inquiry_.print(
      fmt::format("shrunk: {} run {}{}\n", engine::program(),
                  engine::cluster_flags(reruns_.is_simulated(), inquiry_.options().encoded), path));
  // `confirm` reads the rate from the file.
  if (rate.runs > 0)
    inquiry_.print(fmt::format("after a fix: {} confirm {}\n", engine::program(), path));
  std::string json;
  proxy::JsonLine(json)
      .field("event", "shrunk")
      .field("file", file.string())
      .field("faults_before", faults_before)
      .field("faults", fault_steps(shrinker.tree()))
      .field("steps", shrinker.best().steps.size())
      .field("all_steps", scenario::all_steps(shrinker.best().steps).size())
      .field("trials", inquiry_.runs())
      .field("failed", rate.failed)
      .field("runs", rate.runs)
      .end_line();
  inquiry_.print_json(json);
  return shrinker;
}

scenario::Duration Shrinking::allowed_time() const {
  return inquiry_.options().shrink_for.value_or(kShrinkTime);
}

bool Shrinking::within(scenario::Duration time, const std::function<void()>& work) {
  deadline_ = proxy::monotonic_now() + time;
  bool is_complete = true;
  try {
    work();
  } catch (const ShrinkTimeIsUp&) {
    is_complete = false;
  }
  deadline_ = raft::Time::max();
  return is_complete;
}

// Among a project's regression tests, each needs a name of its own.
Tree Shrinking::for_keeping(const Shrinker& shrinker) const {
  Tree tree = shrinker.tree();
  scenario::name_project_by_placeholder(tree);
  put(tree, "name", scalar(fmt::format("{} at seed {}", inquiry_.check(), shrinker.best().seed)));
  return tree;
}

std::string Shrinking::save(const std::filesystem::path& file, const Shrinker& shrinker,
                            std::string_view seeds, const Rate& rate,
                            const std::optional<Trial>& run) const {
  const auto story = story_of(run);
  std::vector<std::string> comments;
  for (std::size_t step = 0; story && step < shrinker.best().steps.size(); ++step)
    comments.push_back(story->comment_on(step));
  if (story) comments.push_back(story->ending());
  std::string heading =
      fmt::format("Breaks the check {} at commit {}.", inquiry_.check(), inquiry_.options().commit);
  if (rate.runs > 0) heading += fmt::format("\nWith {} it {}.", seeds, rate_text(rate));
  if (checks::is_about(inquiry_.check(), checks::about::kSteps)) {
    heading +=
        "\nA correct cluster may fail this scenario too. Check that the remaining steps justify "
        "the expectation.";
  }
  std::string text = signature_comment(inquiry_.signature()) + rate_comment(rate) +
                     commented_yaml(for_keeping(shrinker), heading, comments);
  evidence::write_file(file, text);
  return text;
}

Shrinker Shrinking::shrinker_for(const scenario::Scenario& failing) const {
  const unsigned fewest = min_nodes_for(failing);
  Shrinker shrinker(failing,
                    [this, fewest, failing](const scenario::Scenario& candidate,
                                            unsigned seeds) -> std::optional<std::uint64_t> {
                      throw_if_time_is_up();
                      if (candidate.cluster.nodes < fewest ||
                          adds_a_cause(inquiry_.failure(), failing, candidate))
                        return std::nullopt;
                      try {
                        return reruns_.first_failing_seed(candidate, seeds);
                      } catch (const evidence::HarnessError&) {
                        return std::nullopt;  // a server may refuse a setting, or to run alone
                      }
                    });
  // Only the simulator can afford many seeds for each candidate.
  if (!engine::reproduces(failing, reruns_.is_simulated()) || !may_raise_frequency())
    return shrinker;
  shrinker.prefer_frequent_failures(
      [this](const scenario::Scenario& candidate, unsigned seeds, unsigned least) {
        throw_if_time_is_up();
        try {
          return reruns_.failing_seeds(candidate, seeds, least);
        } catch (const evidence::HarnessError&) {
          return std::vector<std::uint64_t>{};
        }
      });
  return shrinker;
}

bool Shrinking::search_with(Shrinker& shrinker) {
  inquiry_.begin(Stage::searching);
  // On processes, each run of a stretched scenario takes longer by its factor.
  constexpr unsigned kMaxFactor = 10;
  const unsigned factor = reruns_.is_simulated() ? 1 : shrinker.best().scaled_by.value_or(1);
  return within(inquiry_.options().shrink_for.value_or(kShrinkTime * std::min(factor, kMaxFactor)),
                [&] { shrinker.shrink(); });
}

bool Shrinking::search_by_clues(const scenario::Scenario& failing, Shrinker& shrinker) {
  inquiry_.limit_by_default(kGuidedShrinkTime);
  inquiry_.begin(Stage::guided_search);
  shrinker.omit_defaults();
  const Seconds time = inquiry_.time_left() + raft::Duration(1);
  const auto try_each = [&](const std::vector<scenario::Scenario>& scenarios,
                            const auto& wants_more) {
    reruns_.try_each(scenarios, [&](bool fails, double seconds) {
      return wants_more({fails, Seconds(seconds) / time});
    });
  };
  GuidedShrinker guided(failing, shrinker.tree(), clues_of(inquiry_, failing),
                        {try_each, [&] { return 1 - inquiry_.time_left() / time; },
                         [&](const scenario::Scenario& candidate) {
                           return adds_a_cause(inquiry_.failure(), failing, candidate);
                         }},
                        [&](const Tree& better) { shrinker.adopt(better); });
  try {
    may_raise_frequency() ? guided.shrink() : guided.shrink_without_amplifying();
  } catch (const ShrinkTimeIsUp&) {
    return false;
  }
  return true;
}

void Shrinking::run_result(const scenario::Scenario& shrunk) {
  if (needs_guided_shrinking(reruns_, shrunk)) {
    inquiry_.begin(Stage::guided_result);
    final_runs_ = reruns_.with_own_and_other_seeds(shrunk);
    return;
  }
  inquiry_.begin(Stage::measuring_result);
  final_runs_.rate = reruns_.with_other_seeds(shrunk);
  inquiry_.begin(Stage::commenting);
  final_runs_.own = reruns_.follow(shrunk);
}

void Shrinking::throw_if_time_is_up() const {
  if (proxy::monotonic_now() > deadline_) throw ShrinkTimeIsUp{};
}

}  // namespace search
