// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/connectivity.h"

#include <gmock/gmock.h>

namespace engine::dead_ends_test {
namespace {

using enum node::LineType;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class DeadEndsTest : public testing::Test {
 protected:
  DeadEndsTest() { kind_.type = scenario::ServerKind{}; }

  void use(std::uint64_t node, node::LineType type, const std::string& where,
           std::uint64_t port = 0) {
    uses_[{node}].push_back({.type = type, .detail = where, .number = port});
  }
  void listen_on_ports_after(std::uint64_t port, const std::string& address = "127.0.0.1") {
    for (const std::uint64_t node : {1U, 2U, 3U})
      use(node, listens, address, port + node);
  }
  node::ServerSpec& spec() { return kind_.as_server().spec; }
  ConnectivityDiagnosis found() const { return connectivity_in(uses_, kind_, 3); }

 private:
  scenario::NodeKind kind_;
  NetworkUses uses_;
};

// Tier: default.
TEST_F(DeadEndsTest, peers_on_localhost_need_their_ports_and_loopback) {
  spec().processes.front().ready_port = 8001;
  listen_on_ports_after(8000);
  use(1, dialed, "127.0.0.1", 8002);
  EXPECT_THAT(found().lines, ElementsAre("ready: {port: [8001, 8002, 8003]}", "loopback: true"));
  EXPECT_THAT(found().text, HasSubstr("127.0.0.1:8002"));
}

// Tier: default.
TEST_F(DeadEndsTest, a_port_that_no_key_has_is_listed) {
  spec().layout = {.is_on_loopback = true, .ports = {node::Port::of_list({8001, 8002, 8003})}};
  listen_on_ports_after(8000);
  listen_on_ports_after(9000);
  use(1, dialed, "127.0.0.1", 8002);
  EXPECT_THAT(found().text, IsEmpty());
  use(2, dialed, "127.0.0.1", 9001);
  EXPECT_THAT(found().lines, ElementsAre("loopback: [[9001, 9002, 9003]]"));
}

// Tier: default.
TEST_F(DeadEndsTest, a_port_that_opens_later_is_none) {
  use(1, dialed, "10.77.0.2", 7000);
  use(2, listens, "0.0.0.0", 7000);
  EXPECT_THAT(found().text, IsEmpty());
}

// Tier: default.
TEST_F(DeadEndsTest, the_names_of_the_nodes_are_told_from_another) {
  for (const char* name : {"updates.example.org", "db-2.raft", "db-0.raft"})
    use(1, looked_up, name);
  EXPECT_THAT(found().lines, ElementsAre(R"(hosts: "db-{number}.raft")"));
  use(2, looked_up, "db-1.raft");
  EXPECT_THAT(found().lines, ElementsAre("hosts: [db-0.raft, db-1.raft, db-2.raft]"));
}

// Tier: default.
TEST_F(DeadEndsTest, an_address_outside_the_cluster_has_no_line) {
  use(1, dialed, "192.0.2.7", 7000);
  EXPECT_THAT(found().text, HasSubstr("192.0.2.7:7000"));
  EXPECT_THAT(found().lines, IsEmpty());
}

}  // namespace
}  // namespace engine::dead_ends_test
