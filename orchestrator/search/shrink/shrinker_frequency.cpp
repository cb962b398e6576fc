// SPDX-License-Identifier: Apache-2.0
// The part of Shrinker that frees a scenario from its seed. It climbs: a change stays if clearly
// more seeds fail with it. No change adds a fault that the scenario did not have.
#include <set>
#include <utility>

#include "orchestrator/scenario/meaning.h"
#include "orchestrator/search/shrink/shrinker.h"

namespace search {
namespace {

Tree step_from(const std::string& text) {
  return scenario::parse_yaml(text, "").root;
}

bool is_node_name(const std::string& text) {
  return text.starts_with('n') && number_from(text.substr(1)).has_value();
}

}  // namespace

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
