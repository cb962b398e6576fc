// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/write_conflicts.h"

#include <algorithm>
#include <cassert>
#include <map>
#include <utility>

namespace linearizability {
namespace {

constexpr std::uint32_t kNoWriter = ~0U;
constexpr std::uint64_t kConflictBudget = 500'000'000;  // edges followed: a few seconds

template <class Value>
void merge_into(std::vector<Value>& set, const std::vector<Value>& more) {
  set.append_range(more);
  std::ranges::sort(set);
  set.erase(std::unique(set.begin(), set.end()), set.end());
}

}  // namespace

WriteConflicts::WriteConflicts(std::uint32_t transactions)
    : earlier_(2 * std::size_t{transactions}), keys_(transactions) {
  for (std::uint32_t transaction = 0; transaction < transactions; ++transaction)
    order(begin_of(transaction), commit_of(transaction));
}

void WriteConflicts::add_writers(const std::vector<std::uint32_t>& transactions) {
  for (const std::uint32_t transaction : transactions)
    keys_.at(transaction).push_back(key_count_);
  ++key_count_;
}

// Returns false if the event begins a writer of a key while another is open.
bool WriteConflicts::open(Event event, std::vector<std::uint32_t>& open_writers,
                          Pair& overlap) const {
  const std::uint32_t transaction = event / 2;
  for (const std::uint32_t key : keys_[transaction]) {
    if (event == begin_of(transaction) && open_writers[key] != kNoWriter) {
      overlap = {open_writers[key], transaction};
      return false;
    }
    open_writers[key] = event == begin_of(transaction) ? transaction : kNoWriter;
  }
  return true;
}

// A depth-first search from the commits. It takes a transaction's own begin last, so that few
// writers overlap without need.
WriteConflicts::Attempt WriteConflicts::attempt() {
  enum class State : std::uint8_t { unseen, on_path, placed };
  std::vector<State> states(earlier_.size());
  std::vector<std::uint32_t> open_writers(key_count_, kNoWriter);
  std::vector<Event> path;
  std::vector<std::size_t> remaining;  // of the earlier events of each one on the path
  Attempt found;
  const auto enter = [&](Event event) {
    states[event] = State::on_path;
    path.push_back(event);
    remaining.push_back(earlier_[event].size());
  };
  for (std::uint32_t root = 0; root < keys_.size(); ++root, ++work_) {
    if (!keys_[root].empty() && states[commit_of(root)] == State::unseen) enter(commit_of(root));
    for (; !path.empty(); ++work_) {
      if (remaining.back() == 0) {
        found.overlaps = found.overlaps || !open(path.back(), open_writers, found.pair);
        states[path.back()] = State::placed;
        path.pop_back();
        remaining.pop_back();
        continue;
      }
      const Event earlier = earlier_[path.back()][--remaining.back()];
      if (states[earlier] == State::unseen) {
        enter(earlier);
      } else if (states[earlier] == State::on_path) {
        found.cycle = choices_on({std::ranges::find(path, earlier), path.end()});
        assert(!found.cycle.empty());
        return found;
      }
    }
  }
  return found;
}

// In `cycle`, each event comes after the next one. The result is sorted.
std::vector<std::size_t> WriteConflicts::choices_on(const std::vector<Event>& cycle) const {
  std::map<Event, Event> before;
  for (std::size_t i = 0; i < cycle.size(); ++i)
    before[cycle[i]] = cycle[(i + 1) % cycle.size()];
  std::vector<std::size_t> found;
  for (std::size_t depth = 0; depth < choices_.size(); ++depth) {
    const auto edge = before.find(begin_of(choices_[depth].second));
    if (edge != before.end() && edge->second == commit_of(choices_[depth].first))
      found.push_back(depth);
  }
  return found;
}

void WriteConflicts::push(Choice choice) {
  order(commit_of(choice.first), begin_of(choice.second));
  choices_.push_back(std::move(choice));
}

WriteConflicts::Choice WriteConflicts::pop() {
  Choice last = std::move(choices_.back());
  choices_.pop_back();
  earlier_[begin_of(last.second)].pop_back();
  return last;
}

// Orders one overlapping pair at a time. A cycle undoes the latest choice that has a part in it,
// and skips the unrelated ones after that (conflict-directed backjumping).
WriteConflicts::Outcome WriteConflicts::search() {
  while (work_ < kConflictBudget) {
    Attempt found = attempt();
    if (found.cycle.empty() && !found.overlaps) return {};
    if (found.cycle.empty()) {
      push({found.pair});
      continue;
    }
    std::vector<std::size_t> culprits = std::move(found.cycle);
    std::vector<std::uint32_t> involved;
    for (bool has_alternative = false; !has_alternative;) {
      if (culprits.empty()) return {.in_conflict = std::move(involved)};
      while (choices_.size() > culprits.back() + 1)
        pop();
      culprits.pop_back();
      const Choice last = pop();
      merge_into(involved, {last.first, last.second});
      merge_into(involved, last.involved);
      merge_into(culprits, last.refuted_by);
      has_alternative = !last.is_reversed;
      if (has_alternative) push({{last.second, last.first}, true, culprits, involved});
    }
  }
  return {.is_decided = false, .in_conflict = {}};
}

}  // namespace linearizability
