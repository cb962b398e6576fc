// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/guided/guided_shrinker.h"

#include <algorithm>

#include "raft/assert.h"

namespace search {
namespace {

// The shares of the time after which the phases end.
constexpr double kIsolatedBy = 0.35;
constexpr double kAmplifiedBy = 0.55;
constexpr double kReducedBy = 0.8;
constexpr double kAmplifiedAgainBy = 0.92;

// An amplified scenario must leave time for several more runs.
constexpr double kMaxCostOfRun = 0.12;

constexpr unsigned kSmallFaults = 3;
constexpr std::size_t kSmallSteps = 10;

// A step that the failing run has not reached is never suspected.
Draft whole_draft(const scenario::Scenario& failing, const Tree& tree, Clues clues) {
  clues.steps.resize(failing.steps.size());
  return draft_of(failing, tree, clues);
}

// The most suspected motif gets a second place, and with it twice as many tries.
std::vector<std::vector<std::size_t>> choices_of_motifs(const std::vector<std::size_t>& ranked) {
  std::vector<std::vector<std::size_t>> choices;
  choices.reserve(ranked.size() + 2);
  for (const std::size_t motif : ranked)
    choices.push_back({motif});
  if (choices.empty()) choices.emplace_back();
  if (ranked.size() > 1) choices.insert(choices.begin() + 2, {ranked[0], ranked[1]});
  choices.insert(choices.begin(), choices.front());
  return choices;
}

}  // namespace

GuidedShrinker::GuidedShrinker(const scenario::Scenario& failing, const Tree& tree,
                               const Clues& clues, SlowRuns runs, OnBetter on_better)
    : failing_(failing),
      runs_(std::move(runs)),
      on_better_(std::move(on_better)),
      cut_(draft_of(failing, tree, clues)),
      needs_final_restart_(clues.needs_final_restart),
      best_{whole_draft(failing, tree, clues), failing, failing.seed},
      next_seed_(failing.seed + 1) {}

void GuidedShrinker::shrink() {
  if (!isolate_a_motif()) {
    cut_after_violation();
    measure(best_, 2);
    reduce_causes(kAmplifiedBy);
  }
  amplify({3, 4}, kAmplifiedBy);
  measure(best_, 2);
  reduce_causes(kReducedBy);
  amplify({7, 8}, kAmplifiedAgainBy);
  measure(best_, 2);
  polish();
}

void GuidedShrinker::shrink_without_amplifying() {
  cut_after_violation();
  measure(best_, 2);
  polish();
}

// The failing seed goes first, because it also decides how slow the links and disks are.
bool GuidedShrinker::isolate_a_motif() {
  constexpr unsigned kWaves = 6;
  std::vector<Candidate> candidates;
  std::vector<scenario::Scenario> tries;
  const auto choices = choices_of_motifs(cut_.motifs());
  for (unsigned wave = 0; wave < kWaves; ++wave) {
    for (std::size_t i = 0; i < choices.size(); ++i) {
      Draft alone = with_only(cut_, choices[i]);
      if (alone.steps.empty()) continue;
      // Otherwise only the last round counts, because the server may repair its files meanwhile.
      if (needs_final_restart_)
        alone.steps.push_back(
            {tree_from("{fault: kill, target: all, restart_after: 0ms, may_not_match: true}")});
      Draft draft = repeated(in_plain_form(alone), failing_);
      if (wave % 2 == 1) draft = with_more_load(draft, failing_, 3);
      std::optional<Candidate> candidate = candidate_of(std::move(draft));
      if (!candidate) continue;
      if (wave > 1 || i == 1) candidate->scenario.seed = next_seed_++;
      tries.push_back(candidate->scenario);
      candidates.push_back(*std::move(candidate));
    }
  }
  std::size_t place = 0;
  bool is_found = false;
  runs_.try_each(tries, [&](const TryResult& result) {
    Candidate& candidate = candidates[place++];
    is_found = result.fails;
    candidate.failing_seed = candidate.scenario.seed;
    candidate.cost = result.cost;
    if (is_found) adopt(candidate);
    return !is_found && runs_.time_used() < kIsolatedBy;
  });
  return is_found;
}

// The shorter scenario may need less of the disk model, which can change its run.
void GuidedShrinker::cut_after_violation() {
  std::optional<Candidate> cut = candidate_of(cut_);
  if (cut && cut->scenario.steps.size() < failing_.steps.size() && fails_at_all(*cut, 0))
    adopt(*std::move(cut));
}

void GuidedShrinker::amplify(Quota wanted, double until) {
  while (runs_.time_used() < until && !meets(best_, wanted)) {
    const unsigned growth = 3 * best_.cost < kMaxCostOfRun   ? 3
                            : 2 * best_.cost < kMaxCostOfRun ? 2
                                                             : 1;
    std::vector<Edit> edits = amplifying_edits(best_.draft, best_.scenario, growth);
    // A scenario that fails now and then needs only more chances.
    if (best_.failures > 0)
      std::stable_partition(edits.begin(), edits.end(), std::mem_fn(&Edit::adds_chances));
    const auto helps = [&](const Edit& edit) {
      return runs_.time_used() < until && amplified_by_.insert(edit.name).second &&
             try_amplifying_edit(edit);
    };
    if (std::ranges::none_of(edits, helps)) return;
  }
}

bool GuidedShrinker::try_amplifying_edit(const Edit& edit) {
  std::optional<Candidate> candidate = candidate_of(edit.draft);
  if (!candidate || candidate->scenario == best_.scenario) return false;
  bool is_better = false;
  if (edit.adds_chances()) {
    is_better = fails_at_all(*candidate, 1);
  } else if (meets(*candidate, {1, 2})) {
    measure(*candidate, 4);
    is_better = candidate->chance() > best_.chance();
  }
  if (is_better) adopt(*std::move(candidate));
  return is_better;
}

bool GuidedShrinker::reduce(const Edits& edits, Quota wanted, double until) {
  std::set<std::string> refused;
  const auto is_kept = [&](const Edit& edit) {
    if (runs_.time_used() >= until || refused.contains(edit.name)) return false;
    std::optional<Candidate> candidate = candidate_of(edit.draft);
    if (!candidate || candidate->scenario == best_.scenario) return false;
    const bool is_risky = edit.chances == Edit::Chances::fewer && is_small();
    if (is_risky && !best_.is_robust() && best_.draft.rounds > 1) return false;
    const Quota quota = is_risky ? Quota{10, 10} : wanted;
    if (!(best_.is_robust() ? meets(*candidate, quota) : fails_at_all(*candidate, 1))) {
      refused.insert(edit.name);
      return false;
    }
    adopt(*std::move(candidate));
    return true;
  };
  bool has_changed = false;
  while (std::ranges::any_of(edits(), is_kept))
    has_changed = true;
  return has_changed;
}

// A large scenario is worth the risk that fewer seeds fail.
bool GuidedShrinker::reduce_causes(double until) {
  const auto edits = [this] {
    std::vector<Edit> all = edits_of_causes(best_.draft, best_.scenario);
    if (is_small()) return all;
    all.push_back({"plain form", in_plain_form(best_.draft)});
    std::ranges::move(edits_of_other_steps(best_.draft), std::back_inserter(all));
    return all;
  };
  return reduce(edits, is_small() ? Quota{3, 4} : Quota{2, 3}, until);
}

// These edits only make the result easier to read, so they must not make it rarer.
void GuidedShrinker::polish() {
  const auto edits = [this] {
    std::vector<Edit> all = edits_of_settings(best_.draft, best_.scenario);
    std::ranges::move(edits_of_other_steps(best_.draft), std::back_inserter(all));
    return all;
  };
  constexpr double kNoLimit = 2;
  if (!is_small() || !best_.is_robust()) reduce_causes(kNoLimit);
  const Quota as_before{5, best_.failures == best_.runs ? 5U : 6U};
  while (reduce(edits, as_before, kNoLimit) && reduce_causes(kNoLimit)) {
  }
}

auto GuidedShrinker::candidate_of(Draft draft) const -> std::optional<Candidate> {
  tidy(draft);
  put(draft.settings, "seed", scalar(std::to_string(best_.scenario.seed)));
  // The limit of the failing run suits its steps, however often a loop has them.
  constexpr Duration kMaxTimeLimit = std::chrono::hours(24);
  const Duration limit = std::min(failing_.time_limit * ((draft.rounds + 3) / 4), kMaxTimeLimit);
  if (limit != failing_.time_limit || draft.settings.find("time_limit"))
    put(draft.settings, "time_limit", scalar(scenario::duration_text(limit)));
  std::optional<scenario::Scenario> valid = scenario_of(draft.tree());
  if (!valid || (runs_.is_unfair && runs_.is_unfair(*valid))) return std::nullopt;
  return Candidate{std::move(draft), *std::move(valid)};
}

bool GuidedShrinker::meets(Candidate& candidate, Quota quota) {
  const auto is_open = [&] {
    return candidate.failures < quota.failures &&
           candidate.runs - candidate.failures <= quota.runs - quota.failures;
  };
  if (is_open()) measure(candidate, quota.runs, is_open);
  return candidate.failures >= quota.failures;
}

void GuidedShrinker::measure(Candidate& candidate, unsigned runs,
                             const std::function<bool()>& wants_more) {
  std::vector<scenario::Scenario> tries;
  while (candidate.runs + tries.size() < runs)
    tries.emplace_back(candidate.scenario).seed = next_seed_++;
  auto next = tries.begin();
  runs_.try_each(tries, [&](const TryResult& result) {
    const std::uint64_t seed = next++->seed;
    ++candidate.runs;
    candidate.cost = std::max(candidate.cost, result.cost);
    if (result.fails) ++candidate.failures;
    if (result.fails && !candidate.failing_seed) candidate.failing_seed = seed;
    return !wants_more || wants_more();
  });
}

bool GuidedShrinker::fails_at_all(Candidate& candidate, unsigned other_seeds) {
  std::vector<scenario::Scenario> tries{candidate.scenario};
  while (tries.size() <= other_seeds)
    tries.emplace_back(candidate.scenario).seed = next_seed_++;
  auto next = tries.begin();
  runs_.try_each(tries, [&](const TryResult& result) {
    if (result.fails) candidate.failing_seed = next->seed;
    ++next;
    candidate.cost = std::max(candidate.cost, result.cost);
    return !result.fails;
  });
  return candidate.failing_seed.has_value();
}

void GuidedShrinker::adopt(Candidate candidate) {
  RAFT_ASSERT(candidate.failing_seed);
  best_ = std::move(candidate);
  best_.scenario.seed = best_.failing_seed.value_or(0);
  put(best_.draft.settings, "seed", scalar(std::to_string(best_.scenario.seed)));
  on_better_(best_.draft.tree());
}

bool GuidedShrinker::is_small() const {
  return fault_steps(best_.draft.tree()) <= kSmallFaults &&
         scenario::all_steps(best_.scenario.steps).size() <= kSmallSteps;
}

}  // namespace search
