// SPDX-License-Identifier: Apache-2.0
#include "node/output/crash.h"

#include <gtest/gtest.h>

#include "node/output/log_record.h"

namespace node {
namespace {

std::string cause_of_crash(std::string_view tail) {
  return read_crash(tail).cause;
}

std::string place_of_crash(std::string_view tail) {
  return read_crash(tail).place;
}

TEST(CrashCause, is_the_last_line_if_there_is_no_stack) {
  EXPECT_EQ(cause_of_crash("starting\nout of luck\r\n\n"), "out of luck");
  EXPECT_EQ(cause_of_crash("  indented\n"), "  indented");
  EXPECT_EQ(cause_of_crash(" \n"), "");
  EXPECT_EQ(cause_of_crash("c1/2: a\t{\"squall\":\"trace\"}\nc1/2: b\t{\"squall\":\"trace\"}\n"),
            "c1/2: b");
}

// Shortened from the output of OpenJDK 17, Node.js 20, Python 3.11 and Zig.
TEST(CrashCause, is_found_in_the_report_of_each_runtime) {
  const std::array<std::string, 3> samples[] = {
      {"# A fatal error has been detected by the Java Runtime Environment:\n#\n#  SIGSEGV (0xb) at "
       "pc=0x7f3, pid=1\n# JRE version: 17\n# V  [libjvm.so+0xed2f94]  Unsafe_PutLong+0x124\n#\n",
       "SIGSEGV in Unsafe_PutLong+0x124", ""},
      {"FATAL ERROR: Reached heap limit\n----- Native stack trace -----\n\n 9: 0x15 [node]\n10: "
       "0x19  [node]\n",
       "FATAL ERROR: Reached heap limit", ""},
      {"AssertionError [ERR_ASSERTION]: Expected:\n\n1 !== 2\n\n    at f (/a.js:1:19) "
       "{\n}\n\nNode.js v20.20.2\n",
       "AssertionError [ERR_ASSERTION]: Expected:", "/a.js:1:19"},
      {"Fatal Python error: Aborted\n\nCurrent thread 0x7f (most recent call first):\n  <no Python "
       "frame>\n",
       "Fatal Python error: Aborted", ""},
      {"  + Exception Group Traceback (most recent call last):\n  | ExceptionGroup: errors\n  "
       "+-+---------------- 1 ----------------\n    | Traceback (most recent call last):\n    |   "
       "File \"/a.py\", line 5, in apply\n    | KeyError: 7\n    "
       "+------------------------------------\n",
       "KeyError: 7", "/a.py:5"},
      {"Error: cannot replay\n\nCaused by:\n    0: damaged\n    1: checksum\n",
       "Error: cannot replay", ""},
      {"thread 7 panic: reached unreachable code\n/zig/std/debug.zig:559:14: 0x10 in assert "
       "(std.zig)\n    unreachable;\n    ^\n/a.zig:1:83: 0x11 in main (a.zig)\n",
       "panic: reached unreachable code", "/a.zig:1"},
      {"log.c:88: DB_ASSERT(a <= b) failed\ncounter:0\n", "log.c:88: DB_ASSERT(a <= b) failed",
       ""}};
  for (const auto& [report, cause, place] : samples) {
    EXPECT_EQ(cause_of_crash("INFO up\n" + report), cause);
    EXPECT_EQ(place_of_crash("INFO up\n" + report), place) << cause;
    EXPECT_EQ(read_log_record(report.substr(0, report.find('\n'))).level, LogLevel::error) << cause;
    EXPECT_EQ(cause_of_crash(report + "INFO goes on\ndouble free\n"), "double free");
  }
}

TEST(CrashCause, is_no_routine_line) {
  EXPECT_EQ(
      cause_of_crash("\x1b[31mERROR\x1b[0m bad snapshot\nWARN closing\nINFO shutdown complete\n"),
      "ERROR bad snapshot");
  EXPECT_EQ(cause_of_crash("ERROR bad snapshot\nbye\n"), "ERROR bad snapshot");
  EXPECT_EQ(cause_of_crash("ERROR lost a peer\ndouble free\n"), "double free");
  EXPECT_EQ(cause_of_crash("INFO HealthCheck failed: n2\nFATAL bad wal\n"), "FATAL bad wal");
  EXPECT_EQ(cause_of_crash("ERROR died\na.Full: x\n\tat A.f(A.java:1)\nINFO closed\n"),
            "a.Full: x");
  EXPECT_EQ(cause_of_crash("INFO up\nINFO shutdown complete\n"), "");
}

TEST(CrashCause, is_not_the_end_of_a_dump) {
  const std::string dump =
      "\n--- begin dump ---\n  -1> tick\n  0> tick\n  log_file\n--- end dump ---\n";
  for (const std::string cause :
       {"a.cc: 2: FAILED ceph_assert(a == b)", "*** Caught signal (Bus error) **"})
    EXPECT_EQ(cause_of_crash(cause + dump), cause);
}

TEST(CrashCause, is_no_exception_that_the_program_survived) {
  EXPECT_EQ(cause_of_crash("panic: recovered\n\tmain.go:1\ngoing on\ncannot open wal\n"),
            "cannot open wal");
}

TEST(CrashCause, of_go_is_the_panic) {
  EXPECT_EQ(cause_of_crash("log\npanic: runtime error: nil\n[signal SIGSEGV: code=0x1]\n\n"
                           "goroutine 1 [running]:\nmain.(*Raft).apply(0xc0, {0x1})\n"
                           "\t/src/raft.go:9 +0x1\ncreated by main.main\n\t/src/main.go:3 +0x2\n"
                           "exit status 2\n"),
            "panic: runtime error: nil");
  EXPECT_EQ(cause_of_crash("fatal error: concurrent map writes\nsecond line\n\ngoroutine 7:\n"
                           "main.f()\n\tmain.go:1\nrax    0x0\n"),
            "fatal error: concurrent map writes");
}

TEST(CrashCause, of_python_ruby_and_javascript_is_the_exception) {
  EXPECT_EQ(cause_of_crash("Traceback (most recent call last):\n  File \"n.py\", line 1\n"
                           "    m[\"term\"]\nKeyError: 'term'\n"),
            "KeyError: 'term'");
  EXPECT_EQ(cause_of_crash("n.rb:1:in `f': no log (RuntimeError)\n\tfrom n.rb:2:in `<main>'\n"),
            "n.rb:1:in `f': no log (RuntimeError)");
  EXPECT_EQ(cause_of_crash("n.js:1\nthrow e\n^\n\nError: no log\n    at f (n.js:1:7) {\n"
                           "  code: 1\n}\n\nNode.js v20.1.0\n"),
            "Error: no log");
}

TEST(CrashCause, of_java_has_the_outer_and_the_innermost_exception) {
  EXPECT_EQ(cause_of_crash("Exception in thread \"main\" a.Outer: x\n\tat A.f(A.java:1)\n"
                           "Caused by: a.Middle\n\tat A.g(A.java:2)\nCaused by: a.Inner: y\n"
                           "\t... 3 more\n"),
            "Exception in thread \"main\" a.Outer: x; Caused by: a.Inner: y");
}

TEST(CrashCause, of_rust_and_cpp_joins_two_lines) {
  EXPECT_EQ(cause_of_crash("thread 'main' panicked at src/main.rs:2:5:\nno log\n"
                           "note: run with `RUST_BACKTRACE=1`\n"),
            "thread 'main' panicked at src/main.rs:2:5: no log");
  EXPECT_EQ(cause_of_crash("terminate called after throwing an instance of 'E'\n  what():  x\n"),
            "terminate called after throwing an instance of 'E'; what():  x");
  EXPECT_EQ(cause_of_crash("SUMMARY: AddressSanitizer: heap-use-after-free a.c:3\nShadow bytes\n"
                           "==1==ABORTING\n"),
            "SUMMARY: AddressSanitizer: heap-use-after-free a.c:3");
}

}  // namespace
}  // namespace node
