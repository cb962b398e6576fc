// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/log_record.h"

#include <gtest/gtest.h>

#include "node/hosts/program/transcript.h"

namespace node {
namespace {

TEST(LogRecord, FindsTheLevelOfUsualFormats) {
  for (const char* line : {
           "2000-01-01 00:00:00.000000 W | rafthttp: lost the connection",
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
       })
    EXPECT_EQ(read_log_record(line).level, LogLevel::warn) << line;
  EXPECT_EQ(read_log_record("fatal error: out of memory").level, LogLevel::error);
  EXPECT_EQ(read_log_record("7:M 01 Jan 2000 00:00:00.000 * ERROR").level, LogLevel::info);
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
