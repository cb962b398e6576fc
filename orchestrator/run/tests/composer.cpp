// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/tests/composer.h"

#include <algorithm>
#include <utility>

#include "raft/assert.h"

namespace run {

using scenario::TestRole;

Composer::Composer(const std::vector<scenario::TestCommand>& commands, std::uint64_t seed)
    : random_(raft::mix(~seed)), max_parallel_(random_.between(2, 4)) {
  for (const scenario::TestCommand& command : commands)
    roles_.push_back(command.role());
  std::vector<Turn> all;
  for (const Commands& members : scenario::templates_among(commands)) {
    std::vector<Commands> firsts;
    for (const std::size_t first : with_role(members, TestRole::first))
      firsts.push_back({first});
    if (firsts.empty()) firsts.emplace_back();
    for (const Commands& drivers : choices_of_drivers(members)) {
      for (const Commands& first : firsts)
        all.push_back({members, first, drivers});
    }
  }
  RAFT_ASSERT(!all.empty());
  turns_ = all.size();
  turn_ = all[seed % turns_];
}

void Composer::begin_first() {
  RAFT_ASSERT(is_idle());
  add_lane(turn_.first, false);
}

void Composer::begin_drivers() {
  RAFT_ASSERT(is_idle());
  add_lane(with_role(turn_.members, TestRole::plain), false);
  add_lane(turn_.drivers, with_role(turn_.drivers, TestRole::singleton_driver).empty());
  for (const std::size_t command : with_role(turn_.members, TestRole::anytime))
    add_lane({command}, true);
}

// `finally_` expects the state that the drivers have left, which an `eventually_` may change.
void Composer::begin_last() {
  RAFT_ASSERT(is_idle());
  Commands last = with_role(turn_.members, TestRole::finally);
  std::ranges::copy(with_role(turn_.members, TestRole::eventually), std::back_inserter(last));
  add_lane(last, false);
}

void Composer::wind_down() {
  for (Lane& lane : lanes_) {
    if (lane.repeated.empty()) continue;
    lane.upcoming.assign(lane.repeated.begin(), lane.repeated.end());
    lane.repeated.clear();
  }
}

std::optional<std::size_t> Composer::start_next(raft::Time now) {
  for (Lane& lane : lanes_) {
    if (now < lane.ready_at || !has_room(lane)) continue;
    const std::size_t command = lane.upcoming.front();
    lane.upcoming.pop_front();
    lane.running.insert(command);
    lane.ready_at = now + draw_pause();
    refill(lane);
    return command;
  }
  return std::nullopt;
}

void Composer::on_ended(std::size_t command) {
  const auto runs_it = [command](const Lane& lane) { return lane.running.contains(command); };
  const auto lane = std::ranges::find_if(lanes_, runs_it);
  RAFT_ASSERT(lane != lanes_.end());
  lane->running.erase(lane->running.find(command));
}

bool Composer::is_idle() const {
  return std::ranges::all_of(
      lanes_, [](const Lane& lane) { return lane.upcoming.empty() && lane.running.empty(); });
}

std::optional<raft::Time> Composer::wake_at() const {
  std::optional<raft::Time> next;
  for (const Lane& lane : lanes_) {
    if (has_room(lane)) next = std::min(next.value_or(lane.ready_at), lane.ready_at);
  }
  return next;
}

Composer::Commands Composer::with_role(Commands commands, TestRole role) const {
  std::erase_if(commands, [&](std::size_t command) { return roles_[command] != role; });
  return commands;
}

std::vector<Composer::Commands> Composer::choices_of_drivers(const Commands& members) const {
  std::vector<Commands> choices;
  for (const std::size_t singleton : with_role(members, TestRole::singleton_driver))
    choices.push_back({singleton});
  Commands others = with_role(members, TestRole::parallel_driver);
  std::ranges::copy(with_role(members, TestRole::serial_driver), std::back_inserter(others));
  if (!others.empty() || choices.empty()) choices.push_back(std::move(others));
  return choices;
}

void Composer::add_lane(const Commands& commands, bool repeats) {
  Lane& lane = lanes_.emplace_back();
  if (repeats) {
    lane.repeated = commands;
    refill(lane);
  } else {
    lane.upcoming.assign(commands.begin(), commands.end());
  }
}

void Composer::refill(Lane& lane) {
  if (!lane.upcoming.empty()) return;
  for (const std::size_t command : lane.repeated) {
    const auto place = static_cast<std::ptrdiff_t>(random_.below(lane.upcoming.size() + 1));
    lane.upcoming.insert(lane.upcoming.begin() + place, command);
  }
}

bool Composer::has_room(const Lane& lane) const {
  if (lane.upcoming.empty()) return false;
  if (lane.running.empty()) return true;
  return roles_[lane.upcoming.front()] == TestRole::parallel_driver &&
         roles_[*lane.running.begin()] == TestRole::parallel_driver &&
         lane.running.size() < max_parallel_;
}

// A command takes almost no virtual time to start, but much CPU time.
raft::Duration Composer::draw_pause() {
  return std::chrono::milliseconds(random_.between(100, 600));
}

}  // namespace run
