// SPDX-License-Identifier: Apache-2.0
// A server's role follows from what it sends.
#include "orchestrator/run/wire_view.h"

#include <gtest/gtest.h>

namespace run {
namespace {

class RoleOnWire : public testing::Test {
 protected:
  using enum node::WireType;

  void note(bool is_sent, node::WireType type, std::uint64_t term, int ms = 0) {
    const node::WireSeen seen{{2}, is_sent, static_cast<std::uint8_t>(type), false, {term}, {},
                              {},  {}};
    view_.on_message({1}, seen, std::chrono::milliseconds(ms));
  }
  void sends(node::WireType type, std::uint64_t term, int ms = 0) { note(true, type, term, ms); }
  void gets(node::WireType type, std::uint64_t term, int ms = 0) { note(false, type, term, ms); }
  std::pair<raft::Role, std::uint64_t> state_at(int ms) {
    view_.look_at_silence({1}, std::chrono::milliseconds(ms), kSilenceOfDeposed);
    node::Status status;
    status.node = {1};
    status = view_.completed(status);
    return {status.role, status.term.value};
  }
  static std::pair<raft::Role, std::uint64_t> leads(std::uint64_t term) {
    return {raft::Role::leader, term};
  }
  static std::pair<raft::Role, std::uint64_t> follows(std::uint64_t term) {
    return {raft::Role::follower, term};
  }

 private:
  WireView view_{false};
};

TEST_F(RoleOnWire, a_leader_keeps_its_role_while_it_goes_on_sending) {
  sends(heartbeat, 2);
  EXPECT_EQ(state_at(1000), leads(2));
  gets(heartbeat_reply, 5, 1000);
  EXPECT_EQ(state_at(1100), leads(2));
  sends(heartbeat, 2, 1100);
  EXPECT_EQ(state_at(1200), leads(2));
  EXPECT_EQ(state_at(1300), follows(5));
  sends(heartbeat, 2, 1400);
  EXPECT_EQ(state_at(1400), leads(2));
}

TEST_F(RoleOnWire, a_term_that_it_has_stated_is_final) {
  sends(heartbeat, 2);
  gets(heartbeat, 3);
  sends(heartbeat_reply, 3);
  EXPECT_EQ(state_at(0), follows(3));
  sends(heartbeat, 2);
  EXPECT_EQ(state_at(0), follows(3));
}

TEST_F(RoleOnWire, a_candidate_may_win_after_a_denial_that_it_has_not_read) {
  sends(request_vote, 2);
  gets(request_vote_reply, 4);
  sends(heartbeat, 2);
  EXPECT_EQ(state_at(0), leads(2));
}

}  // namespace
}  // namespace run
