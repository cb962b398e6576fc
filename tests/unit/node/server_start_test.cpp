// SPDX-License-Identifier: Apache-2.0
// The parts that start an unmodified server, and explain why it did not start.
#include <fstream>

#include <gmock/gmock.h>

#include "node/hosts/server/lifecycle/output_limit.h"
#include "node/hosts/server/lifecycle/output_tail.h"
#include "node/hosts/server/lifecycle/placeholders.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/packets/capture.h"
#include "tests/unit/node/temporary_folder.h"

namespace node {
namespace {

Placeholders placeholders_of_n2() {
  Placeholders values{{}, 5, {{1}, {2}, {4}}, "/s", "/c", "/{name}"};
  values.settings.raft.self = {2};
  values.settings.snapshot_threshold = 9;
  return values;
}

TEST(Placeholders, FillsSingleValuesOnce) {
  const Placeholders values = placeholders_of_n2();
  EXPECT_EQ(
      values.fill("{name} {number} {address} {first_address} {nodes} {state} {config} {here}"),
      "n2 2 10.77.0.2 10.77.0.1 5 /s /c /{name}");
  EXPECT_EQ(values.fill("{election_timeout_ms} {election_timeout_max_ms} {heartbeat_interval_ms} "
                        "{snapshot_threshold} {pre_vote}"),
            "150 300 50 9 false");
}

TEST(Placeholders, LeavesAShellsHostVariableAlone) {
  EXPECT_EQ(placeholders_of_n2().fill("{host} {first_host} ${host}"), "n2 n1 ${host}");
}

TEST(Placeholders, FillsLists) {
  const Placeholders values = placeholders_of_n2();
  EXPECT_EQ(values.fill("{members:{name}=http://{address}:2380} {name}"),
            "n1=http://10.77.0.1:2380,n2=http://10.77.0.2:2380,n4=http://10.77.0.4:2380 n2");
  EXPECT_EQ(values.fill(R"([{peers:{"id":{number}}}])"), R"([{"id":1},{"id":4}])");
  EXPECT_EQ(values.fill("{member_lines:{name}};{peer_lines:{name}}"), "n1\nn2\nn4;n1\nn4");
}

TEST(Placeholders, LeavesOtherBraces) {
  EXPECT_EQ(placeholders_of_n2().fill(R"(} {} ${HOME} {"a":{number}} {members} {peers:{name})"),
            R"(} {} ${HOME} {"a":2} {members} {peers:n2)");
}

TEST(Listeners, ReadsTheKernelsTables) {
  EXPECT_EQ(parse_listener("  sl  local_address rem_address   st"), std::nullopt);
  EXPECT_EQ(parse_listener(" 0: 0100007F:094B 0100007F:8000 01 0"), std::nullopt);
  EXPECT_EQ(parse_listener(" 0: 0100007F:094B 00000000:0000 0A 0"), (Listener{"127.0.0.1", 2379}));
  EXPECT_EQ(parse_listener(" 0: 0000000000000000FFFF000002004D0A:0050 0:0 0A 0"),
            (Listener{"10.77.0.2", 80}));
  EXPECT_EQ(parse_listener(" 0: 00000000000000000000000000000000:0050 0:0 0A 0"),
            (Listener{"[::]", 80}));
}

TEST(Listeners, TellsAWrongAddress) {
  const std::vector<Listener> all{
      {"127.0.0.1", 1}, {"127.0.0.1", 2}, {"10.77.0.2", 2}, {"[::]", 3}};
  EXPECT_EQ(state_of_port(all, 1), PortState::on_other_address);
  EXPECT_EQ(state_of_port(all, 2), PortState::open);
  EXPECT_EQ(state_of_port(all, 3), PortState::open);
  EXPECT_EQ(state_of_port(all, 4), PortState::closed);
  EXPECT_EQ(listeners_text(all), "it listens on 127.0.0.1:1, 127.0.0.1:2, 10.77.0.2:2, [::]:3");
}

TEST(OutputTail, FindsATextThatComesInParts) {
  OutputTail tail({"is ready", ""});
  tail.add("it is re");
  EXPECT_FALSE(tail.has_shown("is ready"));
  tail.add("ady\n");
  tail.add(std::string(3 << 20, 'x'));
  EXPECT_TRUE(tail.has_shown("is ready"));
  EXPECT_FALSE(tail.has_shown(""));
  EXPECT_LT(tail.last_lines().size(), 800U);
}

TEST(OutputTail, PutsTheLastLinesAndAHiddenCauseOnOneLine) {
  OutputTail tail;
  EXPECT_EQ(tail.last_lines(), "; it printed nothing");
  tail.add("a\nb\r\n\nc\nd\nno such flag\n");
  EXPECT_EQ(tail.last_lines(), "; its last lines: b | c | d | no such flag");
  tail.add(" 1\n 2\n 3\n 4\n");
  EXPECT_EQ(tail.last_lines(), "; its last lines: no such flag | ... |  1 |  2 |  3 |  4");
}

TEST(OutputTail, AddsTheFirstLineIfAUsageFollowsIt) {
  OutputTail tail;
  tail.add("no such flag\n");
  EXPECT_EQ(tail.first_and_last_lines(), "; its last lines: no such flag");
  tail.add("Usage:\na\nb\nc\n");
  EXPECT_EQ(tail.first_and_last_lines(),
            "; its first line: no such flag; its last lines: Usage: | a | b | c");
}

TEST(OutputTail, QuotesTheLinesAboveTheCauseAndNotItsStack) {
  OutputTail tail;
  EXPECT_EQ(tail.cause_in_context().words, "");
  tail.add("no quorum\n");
  EXPECT_EQ(tail.cause_in_context().words, "no quorum");
  tail.add("rolls back\npanic: lost\n\ngoroutine 1 [running]:\nmain.f()\n\t/db/f.go:3 +0x1\n");
  EXPECT_EQ(tail.cause_in_context().words + tail.cause_in_context().context,
            "panic: lost, at /db/f.go:3; before that: no quorum | rolls back");
  EXPECT_TRUE(tail.has_go_crash());
}

TEST(OutputLimit, KeepsTheBeginningAndTheEndAndMarksTheCutOnce) {
  OutputLimit limit(4, 3);
  EXPECT_EQ(limit.admit("ab"), "ab");
  EXPECT_EQ(limit.finish(), "\n");
  EXPECT_EQ(limit.admit("cdef"), "cd\nsquall: the output is too long, and is cut here\n");
  EXPECT_EQ(limit.admit("ghi"), "");
  EXPECT_EQ(limit.finish(), "squall: 2 bytes are missing; the end of the output follows\nghi\n");
  EXPECT_EQ(limit.finish(), "");
}

TEST(ServerFolder, RemembersTheStandingOutsideWork) {
  const TemporaryFolder state;
  const ServerFolder folder(state.path() + "/work");
  EXPECT_EQ(folder.membership(), MembershipState{});
  const MembershipState joined{MembershipState::Stage::joined, {{1}, {4}}};
  folder.store(joined);
  std::filesystem::create_directories(folder.work() / "a" / "b");
  folder.empty_work();
  EXPECT_TRUE(std::filesystem::is_empty(folder.work()));
  EXPECT_EQ(ServerFolder(state.path() + "/work").membership(), joined);
}

TEST(FindProgram, TakesTheFirstExecutableFile) {
  const TemporaryFolder folder;
  std::ofstream(folder.path() + "/sh") << "not executable";
  EXPECT_EQ(find_program("sh", folder.path() + ":/bin", "/"), "/bin/sh");
  EXPECT_EQ(find_program("./sh", "/bin", folder.path()), "");
}

TEST(Capture, ContinuesBehindTheLastWholePacket) {
  const TemporaryFolder folder;
  const std::string path = folder.path() + "/n1.pcap";
  const auto capture_one = [&path] {
    Capture capture(path);
    capture.add(std::chrono::seconds(1), "abcd");
    capture.flush();
  };
  constexpr std::uintmax_t kHeader = 24;
  constexpr std::uintmax_t kRecord = 20;
  for (std::uintmax_t size = 0; size <= kHeader + 2 * kRecord; ++size) {
    capture_one();
    capture_one();
    std::filesystem::resize_file(path, size);
    capture_one();
    const std::uintmax_t whole = size < kHeader ? 0 : (size - kHeader) / kRecord;
    EXPECT_EQ(std::filesystem::file_size(path), kHeader + (whole + 1) * kRecord) << size;
  }
}

}  // namespace
}  // namespace node
