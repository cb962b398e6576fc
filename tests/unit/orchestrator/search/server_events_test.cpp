// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/server_events.h"

#include <gmock/gmock.h>

#include "orchestrator/scenario/kinds/kinds.h"

namespace search::server_events_test {
namespace {

using enum node::WireType;

class ServerEventsTest : public testing::Test {
 protected:
  void log(bool is_sent, const node::WireMessage& message) {
    evidence::NodeEvent event;
    event.node = {2};
    event.detail = evidence::OnWire{is_sent, {1}, 0, 0, message};
    events_.on_node(event);
  }
  void receive_entries(std::uint64_t term, std::uint64_t after, std::uint64_t its_term) {
    log(false, {append_entries, term, after, its_term, 0, {}, {{term}, {term}}});
  }
  void acknowledge(std::uint64_t term, std::uint64_t index) {
    log(true, {.type = append_entries_reply, .term = term, .log_index = index, .success = true});
  }
  EventCount count(const char* name, const char* kind = "etcd") const {
    return events_.counts(std::get<scenario::NodeKind>(scenario::find_kind(kind))).at(name);
  }

  ServerEvents events_;
};

TEST_F(ServerEventsTest, a_log_is_truncated_only_by_a_conflicting_entry_that_it_accepts) {
  receive_entries(1, 0, 0);
  acknowledge(1, 2);
  receive_entries(2, 2, 1);
  acknowledge(2, 4);
  receive_entries(3, 3, 2);
  EXPECT_EQ(count("logs truncated").times, 0U);
  acknowledge(3, 5);
  acknowledge(3, 5);
  EXPECT_EQ(count("logs truncated").times, 1U);
}

TEST_F(ServerEventsTest, a_snapshot_without_its_acknowledgement_was_interrupted) {
  log(false, {install_snapshot, 1, 50, 1});
  log(false, {install_snapshot, 1, 60, 1});
  log(false, {install_snapshot, 1, 60, 1});
  acknowledge(1, 60);
  log(false, {install_snapshot, 1, 60, 1});
  acknowledge(1, 60);
  EXPECT_EQ(count("snapshots installed").times, 1U);
  EXPECT_EQ(count("snapshots interrupted").times, 1U);
}

TEST_F(ServerEventsTest, a_snapshot_may_be_acknowledged_with_later_entries) {
  log(false, {install_snapshot, 1, 50, 1});
  acknowledge(1, 52);
  EXPECT_EQ(count("snapshots installed").times, 1U);
}

TEST_F(ServerEventsTest, names_the_key_that_a_kind_lacks) {
  EXPECT_EQ(count("learners").missing, "");
  EXPECT_THAT(count("learners", "ovsdb").missing, testing::HasSubstr("serves"));
  EXPECT_THAT(count("snapshots installed", "dqlite").missing, testing::HasSubstr("`wire`"));
  EXPECT_TRUE(events_.counts(scenario::default_kind()).empty());
}

}  // namespace
}  // namespace search::server_events_test
