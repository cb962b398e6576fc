// SPDX-License-Identifier: Apache-2.0
#include <algorithm>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/decode.h"

namespace evidence {
namespace {

// A node is asked to report events after it has started, and is not asked any more when it stops.
// The messages of a program, and what a server reports about itself, cannot be watched.
TEST(WatchedEvents, are_those_that_the_reader_knows) {
  std::vector<std::string_view> names = names_of_node_events();
  std::erase_if(names, [](std::string_view name) {
    return name == "started" || name == "recovered" || name == "stopped" || name == "sent" ||
           name == "replica" || name == "named_leader" || name == "forbidden" ||
           name == "named_members" || name == "noticed" || name == "wire_message" ||
           name == "log_synced" || name == "wire_totals";
  });
  EXPECT_THAT(node::logged_events(), testing::UnorderedElementsAreArray(names));
}

}  // namespace
}  // namespace evidence
