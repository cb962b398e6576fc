// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/failure_causes.h"

#include <algorithm>
#include <functional>
#include <tuple>

#include <fmt/format.h>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/policy/shared_rules.h"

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
  if (!run.proof.clue.empty()) signatures.front() += " (" + run.proof.clue + ')';
  return signatures;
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
      return one.signature == signatures.front() && one.is_known() == run->figures.is_known;
    });
    if (cause == causes.end()) cause = causes.insert(cause, {signatures.front(), *run});
    ++cause->count;
    if (!std::ranges::binary_search(cause->paths, run->path))
      cause->paths.insert(std::ranges::lower_bound(cause->paths, run->path), run->path);
    for (std::size_t i = 1; i < signatures.size(); ++i)
      count_in(cause->consequences, signatures[i]);
    for (const std::string& exception : run->exceptions)
      count_in(cause->exceptions, exception);
  }
  std::ranges::stable_sort(causes, std::greater(), [](const FailureCause& cause) {
    return std::pair(!cause.is_known(), cause.count);
  });
  return causes;
}

std::string text_of(const FailureCause::Companion& companion) {
  return fmt::format("{} in {}", companion.text, evidence::count(companion.runs, "run"));
}

}  // namespace engine
