// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "orchestrator/evidence/decode.h"
#include "orchestrator/evidence/run_lines.h"

namespace evidence {
namespace {

using Phase = Operation::Phase;

Operation event(Phase phase, node::OpKind op) {
  Operation event;
  event.at = raft::Time(1'500'000);
  event.phase = phase;
  event.client = "c3";
  event.request = 17;
  event.op = op;
  event.key = "k1";
  event.value = phase == Phase::invoke ? "c3.17" : "c1.2";
  event.expected = "c1.2";
  event.swapped = true;
  event.log_index = {{9}};
  event.term = {4};
  event.node = {2};
  return event;
}

std::string written(const Operation& event) {
  std::string out;
  append_line(out, event, raft::Duration(946'684'800'000'000));
  return out;
}

// Without the fields that all lines begin with. Also reads the line, and expects that the event it
// yields gives the same line again.
std::string line(const Operation& event) {
  const std::string text = written(event);
  json::JsonRecord record;
  EXPECT_TRUE(record.parse(std::string_view(text).substr(0, text.size() - 1)));
  Operation read;
  const squall::Result<void> decoded = decode(record, read);
  EXPECT_TRUE(decoded) << text << decoded.error();
  EXPECT_EQ(written(read), text);
  const std::string start = R"({"time":"2000-01-01T00:00:01.500000Z","mono_us":1500000,)";
  EXPECT_TRUE(text.starts_with(start) && text.ends_with("}\n"));
  return text.substr(start.size(), text.size() - start.size() - 2);
}

TEST(HistoryLines, have_the_request_of_an_invocation) {
  EXPECT_EQ(line(event(Phase::invoke, node::OpKind::cas)),
            R"("event":"invoke","client":"c3","request":17,"op":"cas","key":"k1",)"
            R"("value":"c3.17","expected":"c1.2","node":"n2")");
  EXPECT_EQ(line(event(Phase::invoke, node::OpKind::get)),
            R"("event":"invoke","client":"c3","request":17,"op":"get","key":"k1","node":"n2")");
  Operation put = event(Phase::invoke, node::OpKind::put);
  put.since = {{8}};
  EXPECT_EQ(line(put), R"("event":"invoke","client":"c3","request":17,"op":"put","key":"k1",)"
                       R"("value":"c3.17","node":"n2","since":8)");
}

TEST(HistoryLines, have_the_answer_of_a_successful_operation) {
  EXPECT_EQ(line(event(Phase::ok, node::OpKind::cas)),
            R"("event":"ok","client":"c3","request":17,"op":"cas","key":"k1",)"
            R"("swapped":true,"value":"c1.2","log_index":9,"term":4,"node":"n2")");
  EXPECT_EQ(line(event(Phase::ok, node::OpKind::append)),
            R"("event":"ok","client":"c3","request":17,"op":"append","key":"k1",)"
            R"("log_index":9,"term":4,"node":"n2")");
}

TEST(HistoryLines, have_the_last_error_of_an_operation_without_an_answer) {
  Operation end = event(Phase::info, node::OpKind::put);
  EXPECT_EQ(line(end),
            R"("event":"info","client":"c3","request":17,"op":"put","key":"k1","node":"n2")");
  end.error = node::ClientError::truncated;
  EXPECT_EQ(line(end), R"("event":"info","client":"c3","request":17,"op":"put","key":"k1",)"
                       R"("node":"n2","error":"truncated")");
  end = event(Phase::fail, node::OpKind::get);
  end.error = node::ClientError::not_leader;
  EXPECT_EQ(line(end), R"("event":"fail","client":"c3","request":17,"op":"get","key":"k1",)"
                       R"("node":"n2","error":"not_leader")");
}

}  // namespace
}  // namespace evidence
