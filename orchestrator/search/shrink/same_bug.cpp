// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/same_bug.h"

#include <algorithm>
#include <regex>
#include <set>
#include <sstream>

#include "orchestrator/engine/stuck_nodes.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/search/campaign/failure.h"

namespace search {
namespace {

using Marks = std::set<std::string>;

// "raft.go:158". The folder may be that of the run.
Marks source_lines_in(const std::string& text) {
  static const std::regex kSourceLine(R"(\w+\.[a-z]+:\d+)");
  return {std::sregex_token_iterator(text.begin(), text.end(), kSourceLine), {}};
}

bool is_same_crash(const std::string& one, const std::string& other) {
  return rule_words_of(one) == rule_words_of(other) &&
         source_lines_in(one) == source_lines_in(other);
}

std::vector<std::string> words_expected_in(const std::string& message) {
  return rule_words_of(message.substr(0, message.find(". Observed: ")));
}

// A line of source, or else the words. How many wait there does not matter.
void add_wait(Marks& waits, const std::string& line) {
  const Marks places = source_lines_in(line);
  const std::vector<std::string> words = rule_words_of(line);
  waits.insert(places.begin(), places.end());
  if (places.empty()) waits.insert(words.begin(), words.end());
}

// For each stuck node of the account: the lines below its heading, or the heading if it has none.
std::vector<Marks> stuck_places_in(const std::string& account) {
  std::vector<std::string> lines;
  std::istringstream text(account);
  for (std::string line; std::getline(text, line);)
    lines.push_back(line);
  std::vector<Marks> nodes;
  for (auto line = lines.begin(); line != lines.end(); ++line) {
    const std::size_t name_end = line->find(commands::kIsStuck);
    if (!line->starts_with("  n") || name_end != line->find(' ', 2)) continue;
    if (name_end == std::string::npos) continue;
    Marks& waits = nodes.emplace_back();
    for (auto wait = line + 1; wait != lines.end() && wait->starts_with("    "); ++wait)
      add_wait(waits, *wait);
    if (waits.empty()) add_wait(waits, *line);
  }
  return nodes;
}

// Which other threads queue up behind the one that is stuck depends on the scenario. So the places
// of one node need only include those of the other.
bool is_stuck_alike(const std::string& account, const std::string& other_account) {
  const std::vector<Marks> nodes = stuck_places_in(account);
  const std::vector<Marks> others = stuck_places_in(other_account);
  if (nodes.empty()) return others.empty();
  return std::ranges::any_of(nodes, [&others](const Marks& one) {
    return std::ranges::any_of(others, [&one](const Marks& other) {
      return std::ranges::includes(one, other) || std::ranges::includes(other, one);
    });
  });
}

}  // namespace

bool is_same_bug(const Trial& failure, const Trial& other) {
  if (!other.fails_with(failure.signatures.at(0))) return false;
  const std::string& check = failure.check;
  if (other.check != check) {
    // Its message is that of another check. The first run must have failed that one too.
    const bool needs_message = check == "no_crash" || check == "expectations";
    if (needs_message && !failure.fails_with(other.signatures.at(0))) return false;
  } else if (check == "no_crash") {
    return is_same_crash(failure.message, other.message);
  } else if (check == "expectations") {
    if (words_expected_in(failure.message) != words_expected_in(other.message)) return false;
  }
  const bool is_about_progress =
      check == "expectations" || check == "convergence" || check == "liveness";
  return !is_about_progress || is_stuck_alike(failure.account, other.account);
}

unsigned fewest_nodes_for(const scenario::Scenario& failing) {
  constexpr unsigned kFewestOfProgram = 3;
  const auto is_program = [](const scenario::NodeKind* kind) { return kind->speaks.is_program(); };
  return std::ranges::any_of(scenario::kinds_of(failing), is_program)
             ? std::min(failing.cluster.nodes, kFewestOfProgram)
             : 1;
}

}  // namespace search
