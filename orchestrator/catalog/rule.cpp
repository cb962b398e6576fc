// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/rule.h"

#include <algorithm>

#include <fmt/format.h>

#include "raft/assert.h"

namespace checks {
namespace {

// It is complete before main() starts.
std::vector<const Rule*>& registered_rules() {
  static std::vector<const Rule*> rules;
  return rules;
}

}  // namespace

Rule::Rule(const char* its_id, Class its_class, const char* its_source, const char* its_statement,
           unsigned its_excuses, unsigned its_reliances) noexcept
    : id(its_id),
      rule_class(its_class),
      source(its_source),
      statement(its_statement),
      excuses(its_excuses),
      relies_on(its_reliances) {
  RAFT_ASSERT(check() != id && find_rule(id) == nullptr);
  std::vector<const Rule*>& rules = registered_rules();
  rules.insert(std::ranges::upper_bound(rules, id, {}, &Rule::id), this);
}

std::string Rule::with_source() const {
  return fmt::format("{}: {}", source, statement);
}

const std::vector<const Rule*>& all_rules() {
  return registered_rules();
}

const Rule* find_rule(std::string_view id) {
  const auto found = std::ranges::find(all_rules(), id, &Rule::id);
  return found == all_rules().end() ? nullptr : *found;
}

}  // namespace checks
