// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/soak.h"

#include <algorithm>

#include "orchestrator/search/campaign/soak_grammar.h"
#include "orchestrator/search/grammar/tree.h"

namespace commands {

int soak(const search::SoakOptions& options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  try {
    return search::run_soak(
        options, search::soak_grammar(options.grammar, options.limits, options.overrides), console);
  } catch (const search::GrammarError& error) {
    console.warn(error.text(search::grammar_source(options)));
    return engine::kUsage;
  }
}

bool parse_seeds(const std::string& text, search::SoakOptions& options) {
  const std::size_t dots = text.find("..");
  const auto first = search::number_from(text.substr(0, dots));
  if (dots == text.npos) return (options.seeds = first) > 0U;
  const auto last = search::number_from(text.substr(dots + 2));
  if (!first || !last || *first > *last) return false;
  options.seed = *first;
  options.seeds = std::max(*last - *first, *last - *first + 1);  // all 2^64 seeds are one too many
  return true;
}

bool parse_shard(const std::string& text, search::SoakOptions& options) {
  search::Shard& shard = options.shard;
  const std::size_t slash = text.find('/');
  if (slash == text.npos) return false;
  shard = {search::number_from(text.substr(0, slash)).value_or(0),
           search::number_from(text.substr(slash + 1)).value_or(0)};
  return shard.index >= 1 && shard.index <= shard.count && shard.count <= search::Shard::kMost;
}

}  // namespace commands
