// SPDX-License-Identifier: Apache-2.0
// Faults of the name service. The run writes them into the address book (address_book.h), so they
// also hit a server that is still starting.
#pragma once

#include <array>
#include <cstdint>
#include <string_view>
#include <tuple>

#include "proxy/wire/parameters.h"

namespace node {

constexpr squall::FaultTraits of_names(std::string_view phrase, std::string_view example) {
  return {squall::ActsOn::names,
          squall::Lasts::until_healed,
          squall::NodeImpact::none,
          squall::FaultNeed::own_network,
          {phrase, example}};
}

enum class Lookups : std::uint8_t { work, fail, hang, stale };
constexpr std::array<std::string_view, 4> words_of(Lookups) {
  return {"work", "fail", "hang", "stale"};
}

// Hits the lookups that a node makes.
struct BrokenResolver {
  Lookups lookups = Lookups::work;

  static constexpr std::string_view kName = "resolver";
  static constexpr squall::FaultTraits kTraits =
      of_names("break the name lookups of {}",
               "target: all, lookups: {one_of: [fail, hang]}, with: $lasting");
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("lookups", &BrokenResolver::lookups, Lookups::fail, Lookups::stale));
  }
  friend bool operator==(const BrokenResolver&, const BrokenResolver&) = default;
};

enum class RecordState : std::uint8_t { current, stale, missing, missing_while_down };
constexpr std::array<std::string_view, 4> words_of(RecordState) {
  return {"current", "stale", "missing", "missing_while_down"};
}

// Hits the lookups of a node's name.
struct WrongRecord {
  RecordState record = RecordState::current;

  static constexpr std::string_view kName = "dns";
  static constexpr squall::FaultTraits kTraits =
      of_names("break the DNS record of {}", "target: all, record: missing, with: $lasting");
  static constexpr auto parameters() {
    return std::tuple(squall::required("record", &WrongRecord::record, RecordState::stale,
                                       RecordState::missing_while_down));
  }
  friend bool operator==(const WrongRecord&, const WrongRecord&) = default;
};

}  // namespace node
