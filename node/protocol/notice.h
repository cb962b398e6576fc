// SPDX-License-Identifier: Apache-2.0
// The facts about a server that only its host can see.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace node {

enum class Notice : std::uint8_t {
  stuck_starting,
  ready_at_last,
  emptied_disk,
  awaits_assertions,
  first_assertion,
  unreadable_assertion,
  exited_by_design,
  has_no_port,
  met_broken_resolver,
  met_wrong_record,
  waits_to_join
};
constexpr std::array<std::string_view, 11> words_of(Notice) {
  return {"stuck_starting",      "ready_at_last",        "emptied_disk",     "awaits_assertions",
          "first_assertion",     "unreadable_assertion", "exited_by_design", "has_no_port",
          "met_broken_resolver", "met_wrong_record",     "waits_to_join"};
}
constexpr const char* sentence_of(Notice notice) {
  constexpr std::array kSentences{"is not ready in time after a restart",
                                  "is ready at last",
                                  "empties its disk to join the cluster",
                                  "may write assertions",
                                  "writes its first assertion",
                                  "writes an assertion that is no JSON",
                                  "exits as its kind allows, and starts again",
                                  "listens on no TCP port",
                                  "looks up a name through its broken resolver",
                                  "looks up a name whose record is stale or missing",
                                  "has no server until it is added to the cluster"};
  return kSentences.at(static_cast<std::size_t>(notice));
}

}  // namespace node
