// SPDX-License-Identifier: Apache-2.0
#include "node/output/crash_identity.h"

#include <csignal>

#include <gtest/gtest.h>

#include "node/output/crash.h"

namespace node {
namespace {

std::string identity_of_output(const std::string& output, int signal = 0) {
  const auto [cause, place] = read_crash(output);
  return identity_of_crash(cause + (place.empty() ? "" : ", at " + place), 2, signal);
}

TEST(CrashIdentity, of_go_has_the_first_frame_below_the_logger) {
  EXPECT_EQ(
      identity_of_output("panic: runtime error: index out of range [-1] with length 3\n\n"
                         "goroutine 7 [running]:\nmain.f(0xc0)\n\t/home/a/raft.go:12 +0x1d\n"),
      "panic: runtime error: index out of range [N] with length N, at raft.go:12");
  EXPECT_EQ(identity_of_output(
                "panic: 8e9e05c5 lost\n\ngoroutine 7 [running]:\n"
                "go.uber.org/zap.(*Logger).Panic(0x1)\n\tgo.uber.org/zap/logger.go:2 +0x1\n"
                "a.org/raft.(*log).commit(0x1)\n\ta.org/raft@v3.1/log.go:237 +0x1\n"),
            "panic: N lost, at log.go:237");
}

TEST(CrashIdentity, is_the_assertion_although_a_report_follows_it) {
  EXPECT_EQ(
      identity_of_output("7:M 01 Jan 2000 00:00:01.5 # ==> db.c:190 'de != NULL' is not true\n"
                         "\n=== REDIS BUG REPORT END ===\n\n       Please report it\n",
                         SIGABRT),
      "N:M N # ==> db.c:190 'de != NULL' is not true");
  EXPECT_EQ(identity_of_output("app: src/log.c:12: f: Assertion `a' failed.\nSIGABRT: abort\n"
                               "PC=0x7f m=0\n\ngoroutine 0 [idle]:\n"),
            "app: log.c:12: f: Assertion `a' failed.");
}

TEST(CrashIdentity, equals_the_line_that_a_user_pastes) {
  const std::string line = "thread 'main' panicked at src/a.rs:3:5:";
  EXPECT_EQ(identity_of_output(line + "\nboom\n"), without_values(line) + " boom");
}

TEST(CrashIdentity, of_c_and_rust_has_the_place_that_they_print) {
  EXPECT_EQ(identity_of_output("db: ../src/log.c:88: append: Assertion `n > 0' failed.\n", SIGABRT),
            "db: log.c:88: append: Assertion `n > N' failed.");
  EXPECT_EQ(
      identity_of_output("SUMMARY: AddressSanitizer: SEGV /b/x/log.cc:3:9 in f\n==71==ABORTING\n"),
      "SUMMARY: AddressSanitizer: SEGV log.cc:3 in f");
  EXPECT_EQ(identity_of_output("thread 'worker' (17) panicked at src/main.rs:2:5:\nno log of n3\n"),
            "panicked at main.rs:2: no log of N");
}

TEST(CrashIdentity, of_python_and_java_has_the_innermost_own_frame) {
  EXPECT_EQ(identity_of_output(
                "Traceback (most recent call last):\n  File \"/a/n.py\", line 9, in <module>\n"
                "    f()\n  File \"/a/n.py\", line 4, in f\n    q.pop()\n"
                "  File \"/usr/lib/python3/queue.py\", line 1, in pop\nKeyError: 17\n"),
            "KeyError: N, at n.py:4");
  EXPECT_EQ(
      identity_of_output("Exception in thread \"pool-a\" a.Outer: x\n\tat A.f(A.java:1)\n"
                         "Caused by: a.Inner: 5\n\tat java.base/java.util.List.get(List.java:7)\n"
                         "\tat B.g(B.java:2)\n\tat B.h(B.java:3)\n"),
      "a.Outer: x; Caused by: a.Inner: N, at B.java:2");
}

TEST(CrashIdentity, of_java_is_the_exception_although_a_line_on_the_exit_follows_it) {
  EXPECT_EQ(identity_of_output("a.Outer: cannot run\n\tat A.f(A.java:1)\n"
                               "Caused by: a.Inner: no snapshot\n\tat B.g(B.java:2)\n\t... 4 more\n"
                               "ERROR ServiceUtils - Exiting JVM with code 1\n"),
            "a.Outer: cannot run; Caused by: a.Inner: no snapshot, at B.java:2");
}

TEST(CrashIdentity, of_java_is_the_same_at_each_log_level) {
  const auto with = [](const std::string& lines) {
    return identity_of_output("a.Outer: cannot run\n\tat A.f(A.java:1)\n" + lines +
                              "ERROR ServiceUtils - Exiting JVM with code 1\n");
  };
  EXPECT_EQ(with("INFO Audit - disabled\n12:00 [main] DEBUG Peer - closed\n"), with(""));
  EXPECT_NE(with("ERROR Peer - another problem\n"), with(""));
}

TEST(CrashIdentity, of_a_bare_end_is_not_the_last_line_of_the_log) {
  EXPECT_EQ(identity_of_output("became follower\n", SIGSEGV), "signal 11");
  EXPECT_EQ(identity_of_output(""), "exit code 2");
}

TEST(CrashIdentity, lacks_nodes_addresses_times_and_folders) {
  const std::string one = without_values(
      "Mon Dec 28 07:41:02.5 n1 and n2 at 10.0.0.1:80 lack [1 2 3] in /tmp/a/nodes/n1/wal after "
      "1.5µs");
  EXPECT_EQ(one,
            without_values("2000/01/01T00:00:00Z n5 at 0x7f lack [9] in runs/7-1/n5/wal after 2s"));
  EXPECT_EQ(one, "N at N lack [N] in wal after N");
  EXPECT_EQ(without_values(one), one);
  EXPECT_EQ(without_values("No I/O and/or NULL"), "No I/O and/or NULL");
}

}  // namespace
}  // namespace node
