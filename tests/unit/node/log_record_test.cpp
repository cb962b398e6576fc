// SPDX-License-Identifier: Apache-2.0
#include "node/output/log_record.h"

#include <gtest/gtest.h>

#include "node/hosts/program/transcript.h"
#include "node/output/log_layouts.h"

namespace node {
namespace {

TEST(LogRecord, FindsTheLevelOfUsualFormats) {
  for (const char* line : {
           "2000-01-01 00:00:00.000000 W | rafthttp: lost the connection",
           "2000-01-01 00:00:00.000Z warning(replica): 0: slow",
           "raft2000/01/01 00:00:00 WARN: stepped down",
           "[7] 2000/01/01 00:00:00.000000 [WRN] Waiting for routing",
           "2000-01-01T00:00:00Z|00004|reconnect|WARN|connection dropped",
           "7:X 01 Jan 2000 00:00:00.000 # +sdown master",
           "WARN Learner - Exception when following the leader",
           "2000-01-01 00:00:00,000 [myid:1] - WARN  [main:Peer@1] - ERROR",
           "W0101 00:00:00.000000 7 main.go:1] slow",
           "2000-01-01T00:00:00.000Z\twarn\tslow",
           "WARNING:root:slow",
           R"({"level":40})",
           R"({"severity":"WARNING","msg":7})",
           "t=1 lvl=warn",
           R"({"t":{"$date":"2030-01-02T03:04:05.006Z"},"s":"W","c":"REPL","msg":"slow"})",
           "Jan 02 03:04:05.006  WARN raft: slow",
           "Jan  2 03:04:05 host db[71]: WARNING: slow",
           "2000-01-01 00:00:00,000 - raft - WARNING - slow",
           "[2000-01-01 00:00:00.000] [raft] [warning] slow",
           "[2000-01-01T00:00:00,000][WARN ][o.e.c.Coordinator] slow",
           "[2000-01-01T00:00:00Z WARN  raft::log] slow",
           "2000.01.01 00:00:00.000000 [ 71 ] {} <Warning> RaftInstance: slow",
           "2000-01-01 00:00:00.000 CEST [71] WARNING:  slow",
           "2000/01/01 00:00:00 level=warn slow",
           "3:04AM WRN slow",
       })
    EXPECT_EQ(read_log_record(line).level, LogLevel::warn) << line;
  EXPECT_EQ(read_log_record("fatal error: out of memory").level, LogLevel::error);
  EXPECT_EQ(read_log_record("7:M 01 Jan 2000 00:00:00.000 * ERROR").level, LogLevel::info);
}

TEST(LogRecord, EachLayoutReadsItsSample) {
  for (const LogLayout& layout : log_layouts()) {
    EXPECT_EQ(level_by_layout(layout, layout.sample), layout.level) << layout.name;
    EXPECT_EQ(read_log_record(layout.sample).level, layout.level) << layout.name;
  }
}

TEST(LogRecord, DropsOnlyColours) {
  EXPECT_EQ(without_colours("\x1b[1;31mERROR\x1b[m a\x1b[2J\x1b["), "ERROR a\x1b[2J\x1b[");
}

TEST(LogRecord, AStackTraceHasTheLevelOfTheLineBefore) {
  const std::vector<std::vector<std::string>> errors{
      {"ERROR failed", "a.b.Timeout: why", "\tat a.B.f(B.java:1)", "Caused by: a.C"},
      {"panic: no", "goroutine 1 [running]:", "main.(*A).f(0x1, 0x2)", "\t/a.go:1", "main.main()"},
      {"Traceback (most recent call last):", "  File \"a.py\", line 1", "KeyError: 1"},
      {"thread 'main' panicked at src/main.rs:2:5:", "no log"}};
  LogReader reader;
  for (const auto& lines : errors) {
    for (const std::string& line : lines)
      EXPECT_EQ(reader.read(line).level, LogLevel::error) << line;
    EXPECT_FALSE(reader.read("the server is up").level);
  }
  reader.read("INFO retrying");
  EXPECT_EQ(reader.read("java.io.IOException: closed").level, LogLevel::info);
}

TEST(LogRecord, LeavesProseAndBrokenLinesAlone) {
  const std::string deep = R"({"a":)" + std::string(20'000, '[') + std::string(20'000, ']') + '}';
  for (const char* line :
       {"", " ", "[", "error rate is 0", "12:00 no ERROR so far", "I am up", "E1234 is applied",
        "a=1", "set level=error a=1", R"(a=1 b="\)", R"({"level":"error")", deep.c_str()}) {
    const LogRecord record = read_log_record(line);
    EXPECT_FALSE(record.level || record.message || !record.fields.empty()) << line;
  }
}

TEST(LogRecord, KeepsMessageAndFields) {
  const LogRecord record = read_log_record(R"(msg="a \"b\"" e= x="\x00" url=a?b=c)");
  EXPECT_EQ(record.message, "a \"b\"");
  EXPECT_EQ(record.fields, R"({"e":"","msg":"a \"b\"","url":"a?b=c","x":"\\x00"})");
}

TEST(LogRecord, FieldsNeverLookLikeDamagedEvidence) {
  EXPECT_EQ(read_log_record(R"({"time":1,"time":{"time":2}})").fields, R"({ "time":{ "time":2}})");
  EXPECT_EQ(read_log_record("a=\xff b=1").fields, "{\"a\":\"\uFFFD\",\"b\":\"1\"}");
}

TEST(Transcript, AFloodOfOutputOrOfWarningsHidesNoError) {
  Transcript transcript;
  const std::string text(400, 'x');
  while (!transcript.is_full())
    ASSERT_TRUE(transcript.admit(text));
  EXPECT_FALSE(transcript.admit("INFO all is well"));
  int warnings = 0;
  while (transcript.admit("WARN " + text))
    ++warnings;
  EXPECT_GT(warnings, 1000);
  EXPECT_EQ(transcript.admit("ERROR it broke"), "ERROR it broke");
  EXPECT_EQ(transcript.admit("db: ERROR it broke"), "db: ERROR it broke");
}

TEST(Transcript, LongLinesDoNotEndItEarly) {
  Transcript transcript;
  const std::string line(60'000, 'x');
  EXPECT_EQ(transcript.lines_in(line + '\n'), std::vector{line});
  while (transcript.admit_whole(line) == line)
    ASSERT_TRUE(transcript.admit(line));
  EXPECT_FALSE(transcript.is_full());
}

}  // namespace
}  // namespace node
