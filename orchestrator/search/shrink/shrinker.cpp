// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/shrink/shrinker.h"

#include <algorithm>
#include <set>
#include <utility>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/thresholds.h"
#include "orchestrator/scenario/meaning.h"

namespace search {
namespace {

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

Tree step_from(const std::string& text) {
  return scenario::parse_yaml(text, "").root;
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
  const std::vector<Tree>& steps = entry(tree_, "steps").children;
  for (std::size_t place = 0; place < steps.size(); ++place) {
    if (steps[place].find("name") != nullptr) motifs_.push_back(place);
  }
  // The words of the large scenario would be wrong for the small one.
  drop(tree_, "description");
  drop(tree_, "tags");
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
    everywhere(&Shrinker::remove_defaults);  // it needs no run
    throw;
  }
  failures_ = 0;
}

// A soak names the first step of each motif. The steps before the first one await the cluster.
void Shrinker::keep_one_motif() {
  std::vector<std::size_t> bounds = std::exchange(motifs_, {});
  if (bounds.size() < 2) return;
  bounds.push_back(entry(tree_, "steps").children.size());
  for (std::size_t motif = 0; motif + 1 < bounds.size(); ++motif) {
    Tree candidate = tree_;
    std::vector<Tree>& steps = entry(candidate, "steps").children;
    const auto at = [&](std::size_t bound) {
      return steps.begin() + static_cast<std::ptrdiff_t>(bounds[bound]);
    };
    steps.erase(at(motif + 1), steps.end());
    steps.erase(at(0), at(motif));
    if (attempt(std::move(candidate), 2)) return;
  }
}

// The other steps stay, so the run is the same up to the first fault that is missing. The later
// faults go first, because those after the failure cannot matter.
void Shrinker::remove_faults(unsigned seeds) {
  std::vector<std::size_t> places;
  const std::vector<Tree>& steps = entry(tree_, "steps").children;
  for (std::size_t place = 0; place < steps.size(); ++place) {
    if (fault_steps(steps[place]) > 0) places.push_back(place);
  }
  for (std::size_t chunk = std::max<std::size_t>(places.size() / 3, 1); chunk > 0; chunk /= 2) {
    for (std::size_t end = places.size(); end > 0;) {
      const std::size_t count = std::min(chunk, end);
      end -= count;
      Tree candidate = tree_;
      std::vector<Tree>& left = entry(candidate, "steps").children;
      for (std::size_t i = end + count; i-- > end;)
        left.erase(left.begin() + static_cast<std::ptrdiff_t>(places[i]));
      if (!attempt(std::move(candidate), seeds)) continue;
      const auto first = places.begin() + static_cast<std::ptrdiff_t>(end);
      places.erase(first, first + static_cast<std::ptrdiff_t>(count));
      for (std::size_t later = end; later < places.size(); ++later)
        places[later] -= count;
    }
  }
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
  const auto thresholds = scenario::kind_of(best_.cluster.settings).thresholds;  // best_ changes
  for (const auto& [name, values] : thresholds) {
    const scenario::NodeKind& kind = scenario::kind_of(best_.cluster.settings);
    Tree candidate = tree_;
    entry(entry(candidate, "cluster"), "kind").text =
        scenario::source_without_threshold(kind, name);
    attempt(std::move(candidate), 2);
  }
}

void Shrinker::run_passes() {
  if (begins_with_faults_) {
    everywhere(&Shrinker::remove_defaults);  // it needs no run
    keep_one_motif();
    Tree idle = tree_;
    drop(idle, "workload");
    attempt(std::move(idle), 1);
    remove_faults(2);
  }
  remove_unused_settings();
  remove_thresholds();
  if (begins_with_faults_) remove_faults(4);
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

void Shrinker::remove_steps() {
  seeds_ = 1;
  while (everywhere(&Shrinker::remove_items)) {
  }
}

void Shrinker::add_time() {
  Tree longer = tree_;
  std::vector<Tree>& steps = entry(longer, "steps").children;
  const auto last = duration_from(text_at(steps.back(), "sleep"));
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
    const std::vector<std::uint64_t> failing = find_all_(*valid, sample_.seeds, failures_);
    if (failing.size() >= failures_) seed = failing.front();
  } else if (seeds > 0) {
    seed = find_(*valid, seeds);
  }
  if (seed) keep(std::move(candidate), *std::move(valid), *seed);
  return seed.has_value();
}

void Shrinker::keep(Tree candidate, scenario::Scenario valid, std::uint64_t seed) {
  if (begins_with_faults_ && valid != best_) earlier_.push_back(tree_);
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
  failures_ = static_cast<unsigned>(find_all_(best_, sample_.seeds, 0).size());
  await_a_leader();
  everywhere(&Shrinker::aim_by_role);
  tie_to_events({"vote_granted", "entries_appended", "commit_advanced", "log_truncated",
                 "config_changed", "snapshot_taken", "snapshot_installed"});
  for (int round = 0; round < 2 && everywhere(&Shrinker::raise_number); ++round) {
  }
  repeat_steps({"4", "16", "64"}, "{sleep: 300ms}");
  // A rare failure is not worth a whole sample for each later candidate.
  failures_ = failures_ < sample_.seeds / 4 ? 0 : std::min(failures_, sample_.often);
}

void Shrinker::raise_frequency_in_few_runs(FindFailures find_all) {
  find_all_ = std::move(find_all);
  sample_ = {.seeds = 6, .often = 5, .clear_gain = 2};
  try {
    failures_ = static_cast<unsigned>(find_all_(best_, sample_.seeds, 0).size());
    take_back_lucky_changes();
    everywhere(&Shrinker::aim_by_role);
    repeat_steps({"4"}, "{wait_for: {leader: stable, may_fail: true}}");
    tie_to_events({"disk_call", "printed"});
    everywhere(&Shrinker::raise_number);
  } catch (...) {
    failures_ = 0;
    throw;
  }
  failures_ = 0;
}

// One lucky seed may have removed a step that the other seeds need. This bisects the earlier
// scenarios for the last one that fails with most seeds, at the price of one fault at most.
void Shrinker::take_back_lucky_changes() {
  const unsigned most = sample_.seeds / 2 + 1;
  if (failures_ >= most) return;
  std::vector<Tree> earlier = std::exchange(earlier_, {});
  std::erase_if(earlier,
                [this](const Tree& one) { return fault_steps(one) > fault_steps(tree_) + 1; });
  for (std::size_t first = 0, end = earlier.size(); first < end;) {
    const std::size_t middle = (first + end) / 2;
    scenario::Scenario valid = scenario_of(earlier[middle]).value();
    const std::vector<std::uint64_t> failing = find_all_(valid, sample_.seeds, most);
    if (failing.size() < most) {
      end = middle;
      continue;
    }
    failures_ = static_cast<unsigned>(failing.size());
    keep(earlier[middle], std::move(valid), failing.front());
    first = middle + 1;
  }
}

bool Shrinker::keep_if_more_frequent(Tree candidate) {
  if (failures_ >= sample_.often) return false;
  std::optional<scenario::Scenario> valid = scenario_of(candidate);
  if (!valid) return false;
  const unsigned least = failures_ + sample_.clear_gain;
  const std::vector<std::uint64_t> failing = find_all_(*valid, sample_.seeds, least);
  if (failing.size() < least) return false;
  failures_ = static_cast<unsigned>(failing.size());
  keep(std::move(candidate), *std::move(valid), failing.front());
  return true;
}

// A sleep often stands for an election whose length the seed decides.
void Shrinker::await_a_leader() {
  const Tree wait = step_from("{wait_for: {leader: one, may_fail: true}}");
  for (std::size_t at = 0; at < entry(tree_, "steps").children.size(); ++at) {
    Tree candidate = tree_;
    std::vector<Tree>& steps = entry(candidate, "steps").children;
    steps.insert(steps.begin() + static_cast<std::ptrdiff_t>(at), wait);
    if (keep_if_more_frequent(std::move(candidate))) ++at;
  }
}

// A fault may have met its moment by luck. So it waits for an event, in place of the sleep before
// it, and perhaps strikes the node that logs the event.
void Shrinker::tie_to_events(std::initializer_list<const char*> events) {
  for (std::size_t at = entry(tree_, "steps").children.size(); at-- > 0;) {
    Tree untied = tree_;
    std::vector<Tree>& steps = entry(untied, "steps").children;
    if (!steps[at].find("fault") || steps[at].find("when")) continue;
    if (at > 0 && steps[at - 1].find("sleep"))
      steps.erase(steps.begin() + static_cast<std::ptrdiff_t>(--at));
    for (const char* event : events) {
      Tree candidate = untied;
      Tree& step = entry(candidate, "steps").children[at];
      put(step, "when",
          step_from(fmt::format("{{event: {{type: {}}}, timeout: 1s, may_fail: true}}", event)));
      keep_if_more_frequent(candidate);
      const char* aim = step.find("isolate") ? "isolate" : "target";
      if (!step.find(aim)) continue;
      put(entry(step, "when"), "as", scalar("actor"));
      put(step, aim, scalar("actor"));
      keep_if_more_frequent(std::move(candidate));
    }
  }
}

// Another seed has another leader, and draws other nodes.
bool Shrinker::aim_by_role(const Path& path) {
  static const std::set<std::string> kDrawn = {"one", "minority", "majority", "some"};
  const Tree aim = at_path(tree_, path);
  const bool is_one = aim.children.size() == 1 && is_node_name(aim.children.front().text);
  if (!scenario::is_aim_key(aim.key) ||
      !(is_one || is_node_name(aim.text) || kDrawn.contains(aim.text)))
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
  std::string& text = at_path(candidate, path).text;
  if (const auto duration = duration_from(amount.text); duration && duration->count() > 0) {
    text = scenario::duration_text(3 * *duration);
  } else if (const auto number = number_from(amount.text);
             number && (amount.key != "rate" || path.size() == 2)) {  // not that of a clock
    text = std::to_string(3 * *number);
  } else {
    return false;
  }
  return keep_if_more_frequent(std::move(candidate));
}

// A race that no step controls gets more chances.
void Shrinker::repeat_steps(std::initializer_list<const char*> rounds, const char* pause) {
  const Tree once = tree_;
  for (const char* times : rounds) {
    Tree loop = step_from(fmt::format("{{repeat: {{times: {}}}}}", times));
    Tree& body = entry(entry(loop, "repeat"), "steps") = *once.find("steps");
    for (const char* step : {"{heal: all}", "{restart: all}", pause})
      body.children.push_back(step_from(step));
    Tree candidate = once;
    entry(candidate, "steps").children.clear();
    if (body.children.front().find("while_starting")) {  // the nodes start only once
      entry(candidate, "steps").children.push_back(body.children.front());
      body.children.erase(body.children.begin());
    }
    entry(candidate, "steps").children.push_back(std::move(loop));
    keep_if_more_frequent(std::move(candidate));
  }
}

}  // namespace search
