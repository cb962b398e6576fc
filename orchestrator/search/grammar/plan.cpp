// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/grammar/plan.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/search/grammar/draw.h"

namespace search {
namespace {

constexpr std::size_t kMostMotifs = 1000;

void vary(Plan& plan, raft::Random& random) {
  std::vector<std::uint64_t>& motifs = plan.motifs;
  const auto any = [&] {
    return motifs.begin() + static_cast<std::ptrdiff_t>(random.below(motifs.size()));
  };
  const std::uint64_t fresh = random.next();
  const auto one = any();
  const auto other = any();
  switch (random.below(6)) {
    case 0:
      motifs.insert(one, fresh);
      break;
    case 1:
      motifs.insert(one, std::uint64_t{*other});
      break;
    case 2:
      std::iter_swap(one, other);
      break;
    case 3:
      plan.frame = fresh;
      break;
    case 4:
      if (motifs.size() > 1) motifs.erase(one);
      break;
    default:
      *one = fresh;
  }
}

}  // namespace

Plan plan_of(const Grammar& grammar, const Lineage& lineage) {
  raft::Random random(raft::mix(lineage.front()));
  Plan plan{random.next(), {}, lineage.front() - 1};
  Drawer drawer(grammar.rules, plan.frame);
  drawer.let(grammar.let);
  const std::uint64_t count =
      number_from(drawer.with_seed(random.next()).draw(grammar.count).text).value_or(0);
  if (count < 1 || count > kMostMotifs) {
    throw GrammarError(grammar.count.at, fmt::format("expected 1 to {} motifs", kMostMotifs));
  }
  while (plan.motifs.size() < count)
    plan.motifs.push_back(random.next());
  for (std::size_t i = 1; i < lineage.size(); ++i) {
    random = raft::Random(raft::mix(lineage[i]));
    for (std::uint64_t changes = random.between(1, 3); changes > 0; --changes)
      vary(plan, random);
  }
  return plan;
}

}  // namespace search
