// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/failure_causes.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/evidence/describe.h"

namespace engine {
namespace {

using Companions = std::vector<FailureCause::Companion>;

// Without duplicates, that of the cause first.
std::vector<std::string> signatures_of(const RunRecord& run) {
  std::vector<std::string> signatures;
  for (checks::BrokenRule broken : run.broken) {
    // The detail is the text of a step, which tells scenarios apart and not causes.
    if (broken.rule == checks::kUnmet.id) broken.detail.clear();
    if (!std::ranges::contains(signatures, signature_of(broken)))
      signatures.push_back(signature_of(broken));
  }
  if (!run.proof.clue.empty() && run.broken.front().rule == checks::kUnmet.id)
    signatures.front() += " (" + run.proof.clue + ')';
  return signatures;
}

bool is_of_liveness(const RunRecord& run) {
  const checks::Rule* rule = checks::find_rule(run.broken.front().rule);
  return !run.proof.clue.empty() || (rule != nullptr && rule->rule_class == checks::Rule::timing);
}

void count_in(Companions& all, const std::string& text) {
  const auto same = std::ranges::find(all, text, &FailureCause::Companion::text);
  ++(same == all.end() ? all.emplace_back(FailureCause::Companion{text}) : *same).runs;
  std::ranges::stable_sort(all, std::greater(), &FailureCause::Companion::runs);
}

}  // namespace

std::vector<FailureCause> causes_among(const RunRecords& runs) {
  std::vector<const RunRecord*> failed;
  for (const RunRecord& run : runs)
    if (!run.broken.empty()) failed.push_back(&run);
  std::ranges::stable_sort(failed, {}, [](const RunRecord* run) {
    return std::tuple(run->broken.size(), run->figures.steps, run->figures.numbers.seconds);
  });
  std::vector<FailureCause> causes;
  for (const RunRecord* run : failed) {
    const std::vector<std::string> signatures = signatures_of(*run);
    auto cause = std::ranges::find_if(causes, [&](const FailureCause& one) {
      const std::string& clue = run->proof.clue;
      // Two checks of one wrong answer may see it in either order.
      const bool has_same_rules =
          one.signature == signatures.front() ||
          std::ranges::is_permutation(signatures_of(one.example), signatures);
      const bool is_alike = one.example.proof.clue == clue && (!clue.empty() || has_same_rules);
      return is_alike && one.is_known() == run->figures.is_known;
    });
    if (cause == causes.end()) cause = causes.insert(cause, {signatures.front(), *run});
    ++cause->count;
    if (!std::ranges::binary_search(cause->paths, run->path))
      cause->paths.insert(std::ranges::lower_bound(cause->paths, run->path), run->path);
    for (const std::string& signature : signatures)
      if (signature != cause->signature) count_in(cause->consequences, signature);
    for (const std::string& exception : run->exceptions)
      count_in(cause->exceptions, exception);
  }
  std::ranges::stable_sort(causes, std::greater(), [](const FailureCause& cause) {
    return std::tuple(!cause.is_known(), !is_of_liveness(cause.example), cause.count);
  });
  return causes;
}

std::string text_of(const FailureCause::Companion& companion) {
  return fmt::format("{} in {}", companion.text, evidence::count(companion.runs, "run"));
}

}  // namespace engine
