// SPDX-License-Identifier: Apache-2.0
// The traits of faults. Each fault states them once, as `kTraits` beside its name. The scenario
// reader, the generator, the replay, the checks, the logs and the page ask the traits, and keep no
// list of names.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string_view>
#include <variant>

namespace squall {

enum class ActsOn : std::uint8_t { messages, connections, process, disk, names };

enum class Lasts : std::uint8_t {
  no_time,
  until_healed,  // also for the next process of its node
  until_exit,    // of the process, or until it is healed
};

// The effect of a fault on a node that it is aimed at.
enum class NodeImpact : std::uint8_t {
  none,
  wrong_clock,
  frozen_timers,
  slowed,
  stopped,
  may_end,  // a correct node may exit because of it
  ended,
  ended_in_turn,  // one node is down at a time
};

// The capability that a kind of node needs for the fault to test it fairly.
enum class FaultNeed : std::uint8_t {
  nothing,
  own_network,
  persistence,
  own_disk,  // and persistence
  time_from_squall,
  clock_from_squall,  // by its calls, or through its supervisor
  duplicate_detection,
};

struct FaultWords {
  // For a reader who does not know squall. A fault with a target has {} in its place.
  std::string_view phrase;
  // Its keys in `soak --faults`, as a template of a grammar: search/grammar/named_faults.cpp has
  // the rules. The times suit an election timeout of 300 ms.
  std::string_view example;
  friend bool operator==(const FaultWords&, const FaultWords&) = default;
};

struct FaultTraits {
  // No trait has a default, so a fault that omits one does not compile.
  constexpr FaultTraits(ActsOn place, Lasts time, NodeImpact effect, FaultNeed requirement,
                        FaultWords its_words)
      : acts_on(place), span(time), impact(effect), need(requirement), words(its_words) {}

  constexpr bool lasts() const { return span != Lasts::no_time; }
  constexpr bool touches_disk() const { return acts_on == ActsOn::disk; }
  constexpr bool needs(FaultNeed one) const {
    return need == one || (need == FaultNeed::own_disk && one == FaultNeed::persistence);
  }
  constexpr bool may_end_process() const {
    return impact == NodeImpact::may_end || impact == NodeImpact::ended ||
           impact == NodeImpact::ended_in_turn;
  }
  // The node's lateness is then no sign of a busy machine.
  constexpr bool makes_late() const {
    return impact == NodeImpact::slowed || impact == NodeImpact::stopped;
  }
  constexpr bool upsets_timers() const {
    return impact == NodeImpact::wrong_clock || impact == NodeImpact::frozen_timers;
  }
  // The node is up, but may send nothing when it should.
  constexpr bool holds_up() const { return makes_late() || upsets_timers(); }

  ActsOn acts_on;
  Lasts span;
  NodeImpact impact;
  FaultNeed need;
  FaultWords words;
};

// The traits of most faults of the network.
constexpr FaultTraits of_messages(std::string_view phrase, std::string_view example) {
  return {ActsOn::messages,
          Lasts::until_healed,
          NodeImpact::none,
          FaultNeed::nothing,
          {phrase, example}};
}

template <class... Faults>
FaultTraits traits_of(const std::variant<Faults...>& fault) {
  constexpr FaultTraits kAll[] = {Faults::kTraits...};
  return kAll[fault.index()];
}

template <class... Faults>
constexpr std::array<std::string_view, sizeof...(Faults)> names_among(
    const std::variant<Faults...>& /*faults*/) {
  return {Faults::kName...};
}

// Of the alternative with this name. The value of the variant does not matter.
template <class... Faults>
std::optional<FaultTraits> traits_among(const std::variant<Faults...>& /*faults*/,
                                        std::string_view name) {
  std::optional<FaultTraits> found;
  ((found = Faults::kName == name ? Faults::kTraits : found), ...);
  return found;
}

}  // namespace squall
