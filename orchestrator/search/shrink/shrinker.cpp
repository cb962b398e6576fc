// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/shrinker.h"

#include <algorithm>
#include <set>
#include <utility>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/meaning.h"
#include "orchestrator/search/shrink/edits.h"

namespace search {
namespace {

// The seeds that judge how often a scenario fails.
constexpr unsigned kSampleSeeds = 24;
constexpr unsigned kOften = 17;  // so many failures are enough
constexpr unsigned kClearGain = 3;

bool is_criterion(const Tree& tree) {
  return scenario::has_role(tree.key, squall::KeyRole::criterion);
}

bool is_amount(const Tree& tree) {
  return scenario::is_amount_key(tree.key);
}

const Tree* body_of(const Tree& step) {
  if (const Tree* loop = step.find("repeat")) return loop->find("steps");
  const Tree* block = step.find("serial") ? step.find("serial") : step.find("parallel");
  return block && is_list(*block) ? block : nullptr;
}

// Without a workload such a loop always times out, even on a correct system.
bool awaits_the_workload(const Tree& step) {
  const Tree* loop = step.find("repeat");
  const Tree* until = loop ? loop->find("until") : nullptr;
  return until && until->find("acknowledged") &&
         std::ranges::all_of(body_of(step)->children,
                             [](const Tree& inner) { return inner.find("sleep") != nullptr; });
}

// 473 becomes 400.
std::uint64_t first_digit_only(std::uint64_t number) {
  return number < 10 ? number : 10 * first_digit_only(number / 10);
}

// The simplest first.
std::vector<std::string> simpler_values(const Tree& amount) {
  // On processes a step takes a millisecond or more. A shorter latency leaves it no time to meet a
  // message in flight.
  constexpr std::uint64_t kLeastLatency = 10'000;
  const auto number = number_from(amount.text);
  const std::uint64_t value = number.value_or(
      static_cast<std::uint64_t>(duration_from(amount.text).value_or(Duration{}).count()));
  const std::uint64_t least = number ? 1 : amount.key == "latency" ? kLeastLatency : 1000;
  if (amount.key == "percent")
    return value < 100 ? std::vector<std::string>{"100"} : std::vector<std::string>{};
  if (amount.key == "latency" && value < least) return {scenario::duration_text(Duration(least))};
  std::vector<std::string> texts;
  for (const std::uint64_t smaller : std::set{least, first_digit_only(value / 2),
                                              value < 10 ? value - 1 : first_digit_only(value)}) {
    if (smaller < least || smaller >= value) continue;
    texts.push_back(number ? std::to_string(smaller) : scenario::duration_text(Duration(smaller)));
  }
  return texts;
}

bool is_node_name(const std::string& text) {
  return text.starts_with('n') && number_from(text.substr(1)).has_value();
}

}  // namespace

Tree& Shrinker::at_path(Tree& root, const Path& path) {
  Tree* tree = &root;
  for (const std::size_t index : path)
    tree = &tree->children[index];
  return *tree;
}

Shrinker::Shrinker(const scenario::Scenario& failing, FindFailure find)
    : tree_(tree_of(failing)), find_(std::move(find)) {
  // The words of the large scenario would be wrong for the small one.
  drop(tree_, "description");
  drop(tree_, "tags");
  drop(tree_, "points");
  walk(entry(tree_, "steps"), [](Tree& tree) {
    drop(tree, "name");
    if (text_at(tree, "id").starts_with("fault-")) drop(tree, "id");  // it depends on the position
  });
  best_ = scenario_of(tree_).value();
}

void Shrinker::shrink() {
  try {
    run_passes();
  } catch (...) {
    failures_ = 0;
    omit_defaults();
    throw;
  }
  failures_ = 0;
}

// The election timeout stays even if the kind ignores it, because it sets the checks' patience.
void Shrinker::remove_unused_settings() {
  Tree candidate = tree_;
  for (const std::string& key : scenario::ignored_settings(best_)) {
    if (key != "election_timeout") drop(entry(candidate, "cluster"), key);
  }
  attempt(std::move(candidate), 1);
}

void Shrinker::remove_thresholds() {
  const auto thresholds =
      scenario::kind_of(best_.cluster.settings).server().thresholds;  // best_ changes
  for (const auto& [name, values] : thresholds) {
    const scenario::NodeKind& kind = scenario::kind_of(best_.cluster.settings);
    Tree candidate = tree_;
    drop_thresholds(candidate, kind, {name});
    attempt(std::move(candidate), 2);
  }
}

void Shrinker::run_passes() {
  remove_unused_settings();
  remove_thresholds();
  for (const unsigned seeds : {1U, 3U, 8U}) {
    for (bool changed = true; changed;) {
      seeds_ = seeds;
      changed = everywhere(&Shrinker::remove_items);
      changed |= everywhere(&Shrinker::unroll);
      if (!changed && seeds > 3) break;
      everywhere(&Shrinker::remove_defaults);
      seeds_ = std::min(seeds, 2U);  // a setting less is worth fewer runs than a step less
      changed |= everywhere(&Shrinker::remove_keys);
    }
  }
  if (find_all_) {
    raise_frequency();
    everywhere(&Shrinker::remove_items);
  }
  // Last, because a scenario whose times barely suffice fails with few seeds.
  for (seeds_ = 1; everywhere(&Shrinker::lower_number);) {
    everywhere(&Shrinker::remove_items);
    everywhere(&Shrinker::unroll);
    everywhere(&Shrinker::remove_keys);
  }
  everywhere(&Shrinker::remove_defaults);
}

void Shrinker::omit_defaults() {
  everywhere(&Shrinker::remove_defaults);
}

void Shrinker::adopt(Tree failing) {
  best_ = scenario_of(failing).value();
  tree_ = std::move(failing);
}

void Shrinker::remove_steps() {
  seeds_ = 1;
  while (everywhere(&Shrinker::remove_items)) {
  }
}

void Shrinker::add_time() {
  Tree longer = tree_;
  std::vector<Tree>& steps = entry(longer, "steps").children;
  const auto last = steps.empty() ? std::nullopt : duration_from(text_at(steps.back(), "sleep"));
  if (!last) steps.push_back({.kind = Tree::Kind::map});
  put(steps.back(), "sleep",
      scalar(scenario::duration_text(last.value_or(Duration{}) + std::chrono::seconds(1))));
  attempt(std::move(longer), 1);
}

bool Shrinker::attempt(Tree candidate, unsigned seeds) {
  if (tree_.find("workload") && !candidate.find("workload"))
    std::erase_if(entry(candidate, "steps").children, awaits_the_workload);
  std::optional<scenario::Scenario> valid = scenario_of(candidate);
  if (!valid) return false;
  std::optional<std::uint64_t> seed;
  if (*valid == best_) {
    seed = best_.seed;
  } else if (seeds > 0 && failures_ > 0) {
    const std::vector<std::uint64_t> failing = find_all_(*valid, kSampleSeeds, failures_);
    if (failing.size() >= failures_) seed = failing.front();
  } else if (seeds > 0) {
    seed = find_(*valid, seeds);
  }
  if (seed) keep(std::move(candidate), *std::move(valid), *seed);
  return seed.has_value();
}

void Shrinker::keep(Tree candidate, scenario::Scenario valid, std::uint64_t seed) {
  tree_ = std::move(candidate);
  put(tree_, "seed", scalar(std::to_string(seed)));
  best_ = std::move(valid);
  best_.seed = seed;
}

// A pass changes only the tree at its path and below. The steps come late in a scenario and matter
// most, so the order is from the last child to the first.
bool Shrinker::everywhere(Pass pass, Path path) {
  if (pass != &Shrinker::remove_defaults && is_criterion(at_path(tree_, path))) return false;
  bool changed = (this->*pass)(path);
  const std::size_t children = at_path(tree_, path).children.size();
  for (path.push_back(children); path.back()-- > 0;)
    changed |= everywhere(pass, path);
  return changed;
}

Tree Shrinker::without(const Path& path, std::size_t first, std::size_t count) const {
  Tree candidate = tree_;
  std::vector<Tree>& children = at_path(candidate, path).children;
  const auto begin = children.begin() + static_cast<std::ptrdiff_t>(first);
  children.erase(begin, begin + static_cast<std::ptrdiff_t>(count));
  return candidate;
}

bool Shrinker::remove_defaults(const Path& path) {
  if (!is_map(at_path(tree_, path))) return false;
  for (std::size_t i = at_path(tree_, path).children.size(); i-- > 0;) {
    const std::string& key = at_path(tree_, path).children[i].key;
    const bool lowered_later =
        key == "clients" || key == "keys" || key == "nodes" || key == "cluster";
    if (key != "seed" && !lowered_later) attempt(without(path, i, 1), 0);
  }
  return false;
}

bool Shrinker::remove_items(const Path& path) {
  if (!is_list(at_path(tree_, path))) return false;
  const auto size = [&] { return at_path(tree_, path).children.size(); };
  const std::size_t before = size();
  for (std::size_t chunk = (before + 1) / 2; chunk > 0; chunk /= 2) {
    for (std::size_t end = size(); end > 0;) {
      const std::size_t count = std::min(chunk, end);
      end -= count;
      attempt(without(path, end, count), seeds_);
    }
  }
  return size() < before;
}

// Replaces a loop by one round of its steps, and a block by its steps in order.
bool Shrinker::unroll(const Path& path) {
  bool changed = false;
  for (std::size_t i = at_path(tree_, path).children.size(); i-- > 0;) {
    const Tree* inner = body_of(at_path(tree_, path).children[i]);
    if (!inner) continue;
    const std::vector<Tree>& body = inner->children;
    Tree candidate = without(path, i, 1);
    std::vector<Tree>& steps = at_path(candidate, path).children;
    steps.insert(steps.begin() + static_cast<std::ptrdiff_t>(i), body.begin(), body.end());
    changed |= attempt(std::move(candidate), seeds_);
  }
  return changed;
}

bool Shrinker::remove_keys(const Path& path) {
  if (!is_map(at_path(tree_, path))) return false;
  bool changed = false;
  for (std::size_t i = at_path(tree_, path).children.size(); i-- > 0;) {
    const Tree& value = at_path(tree_, path).children[i];
    // The default of an amount in these two maps may be larger than its value.
    const std::string& map = at_path(tree_, path).key;
    const bool may_grow =
        (map == "cluster" || map == "workload") && is_amount(value) && value.key != "value_size";
    if (is_criterion(value) || value.key == "cluster" || may_grow) continue;
    changed |= attempt(without(path, i, 1), seeds_);
  }
  return changed;
}

bool Shrinker::lower_number(const Path& path) {
  if (!is_amount(at_path(tree_, path))) return false;
  for (const std::string& text : simpler_values(at_path(tree_, path))) {
    Tree candidate = tree_;
    at_path(candidate, path).text = text;
    if (!attempt(std::move(candidate), seeds_)) continue;
    lower_number(path);
    return true;
  }
  return false;
}

void Shrinker::raise_frequency() {
  failures_ = static_cast<unsigned>(find_all_(best_, kSampleSeeds, 0).size());
  await_a_leader();
  everywhere(&Shrinker::aim_by_role);
  tie_to_events();
  for (int round = 0; round < 2 && everywhere(&Shrinker::raise_number); ++round) {
  }
  repeat_steps();
  // A rare failure is not worth a whole sample for each later candidate.
  failures_ = failures_ < kSampleSeeds / 4 ? 0 : std::min(failures_, kOften);
}

bool Shrinker::keep_if_more_frequent(Tree candidate) {
  if (failures_ >= kOften) return false;
  std::optional<scenario::Scenario> valid = scenario_of(candidate);
  if (!valid) return false;
  const unsigned least = failures_ + kClearGain;
  const std::vector<std::uint64_t> failing = find_all_(*valid, kSampleSeeds, least);
  if (failing.size() < least) return false;
  failures_ = static_cast<unsigned>(failing.size());
  keep(std::move(candidate), *std::move(valid), failing.front());
  return true;
}

// A sleep often stands for an election whose length the seed decides.
void Shrinker::await_a_leader() {
  const Tree wait = tree_from("{wait_for: {leader: one, may_fail: true}}");
  for (std::size_t at = 0; at < entry(tree_, "steps").children.size(); ++at) {
    Tree candidate = tree_;
    std::vector<Tree>& steps = entry(candidate, "steps").children;
    steps.insert(steps.begin() + static_cast<std::ptrdiff_t>(at), wait);
    if (keep_if_more_frequent(std::move(candidate))) ++at;
  }
}

// The event replaces the sleep before the fault.
void Shrinker::tie_to_events() {
  for (std::size_t at = entry(tree_, "steps").children.size(); at-- > 0;) {
    Tree untied = tree_;
    std::vector<Tree>& steps = entry(untied, "steps").children;
    if (!steps[at].find("fault") || steps[at].find("when")) continue;
    if (at > 0 && steps[at - 1].find("sleep"))
      steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(--at));
    for (const char* event :
         {"vote_granted", "entries_appended", "commit_advanced", "log_truncated", "config_changed",
          "snapshot_taken", "snapshot_installed"}) {
      Tree candidate = untied;
      Tree& step = entry(candidate, "steps").children[at];
      tie_to_event(step, event);
      keep_if_more_frequent(candidate);
      if (!step.find(aim_key_of(step))) continue;
      tie_to_event(step, event, "actor");
      keep_if_more_frequent(std::move(candidate));
    }
  }
}

// Another seed has another leader, and draws other nodes.
bool Shrinker::aim_by_role(const Path& path) {
  const Tree aim = at_path(tree_, path);
  const bool is_one = aim.children.size() == 1 && is_node_name(aim.children.front().text);
  if (!scenario::is_aim_key(aim.key) || !(is_one || is_node_name(aim.text) || is_drawn_aim(aim)))
    return false;
  bool changed = false;
  for (const char* role : {"leader", "follower", "followers", "all"}) {
    Tree candidate = tree_;
    put(at_path(candidate, {path.begin(), path.end() - 1}), aim.key, scalar(role));
    changed |= keep_if_more_frequent(std::move(candidate));
  }
  return changed;
}

bool Shrinker::raise_number(const Path& path) {
  const Tree amount = at_path(tree_, path);
  if (!scenario::has_role(amount.key, squall::KeyRole::pressure)) return false;
  Tree candidate = tree_;
  if (Tree& raised = at_path(candidate, path); !lengthen(raised, 3)) {
    const auto number = number_from(amount.text);
    if (!number || (amount.key == "rate" && path.size() != 2)) return false;  // that of a clock
    raised.text = std::to_string(3 * *number);
  }
  return keep_if_more_frequent(std::move(candidate));
}

void Shrinker::repeat_steps() {
  Tree candidate = tree_;
  std::vector<Tree> round = entry(candidate, "steps").children;
  for (const char* step : {"{heal: all}", "{restart: all}", "{sleep: 300ms}"})
    round.push_back(tree_from(step));
  for (const unsigned rounds : {4U, 16U, 64U}) {
    put(candidate, "steps", in_loop(round, rounds));
    keep_if_more_frequent(candidate);
  }
}

}  // namespace search
