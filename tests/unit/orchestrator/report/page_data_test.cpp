// SPDX-License-Identifier: Apache-2.0
// The data of the page, in the cases that short runs of a correct cluster do not reach.
#include "orchestrator/report/html/page_data.h"

#include <gmock/gmock.h>

namespace report::page_test {
namespace {

using testing::HasSubstr;
using testing::Not;

// Line `line` of n1, written after as many microseconds.
evidence::NodeEvent logged(std::uint32_t line, decltype(evidence::NodeEvent::detail) detail) {
  evidence::NodeEvent event;
  event.node = {1};
  event.where = {evidence::file_of(event.node), line};
  event.at = raft::Time{line};
  event.detail = std::move(detail);
  return event;
}

evidence::EntriesAppended appended(std::uint64_t index, std::uint64_t term) {
  return {{evidence::LogEntry{{index}, {term}, 0}}};
}

// A timeout, and then 999 appends, each because of a message.
std::string long_run(std::string_view result, std::optional<raft::Duration> focus = {}) {
  PageData data(result, {.most_details = 200, .focus = focus});
  evidence::NodeEvent event = logged(1, evidence::TimedOut{});
  data.add(&event);
  for (std::uint32_t line = 2; line <= 1000; ++line) {
    event = logged(line, appended(line, 1));
    event.cause = evidence::MessageCause{{2}, 1, line, evidence::AppendEntries{}};
    data.add(&event);
  }
  return data.json();
}

TEST(PageData, keeps_the_elections_and_the_end_of_a_long_run) {
  EXPECT_THAT(long_run(""), AllOf(HasSubstr("times out"), HasSubstr("entry 1000 "),
                                  Not(HasSubstr("entry 800 ")), HasSubstr("\"message\":[-1,0,1,")));
}

TEST(PageData, keeps_the_proof_and_the_details_around_the_first_wrong_step) {
  const std::string result = R"({"checks":[{"lines":[{"file":"nodes/n1.jsonl","line":500},)"
                             R"({"file":"nodes/n1.jsonl","line":7}]}]})";
  EXPECT_THAT(long_run(result),
              AllOf(HasSubstr("entry 7 "), Not(HasSubstr("entry 8 ")), HasSubstr("entry 480 "),
                    HasSubstr("entry 520 "), Not(HasSubstr("entry 1000 "))));
  EXPECT_THAT(
      long_run(result, raft::Duration{200}),
      AllOf(HasSubstr("entry 200 "), HasSubstr("entry 500 "), Not(HasSubstr("entry 501 "))));
}

TEST(NodePicture, shows_the_old_entries_if_a_crash_undoes_a_truncation) {
  NodePicture picture;
  picture.on_event(logged(1, appended(1, 1)));
  picture.on_event(logged(2, appended(2, 1)));
  const NodePicture::Terms before = picture.terms().back();
  picture.on_event(logged(3, evidence::LogTruncated{{2}, {2}}));
  picture.on_event(logged(4, appended(2, 3)));
  EXPECT_EQ(picture.terms().back().at({2}), raft::Term{3});
  evidence::Recovered recovered;
  recovered.last = {{2}, {1}, 0};
  picture.on_event(logged(5, recovered));
  EXPECT_EQ(picture.terms().back(), before);
}

TEST(NodePicture, times_each_write_from_its_own_decision) {
  NodePicture picture;
  picture.on_event(logged(10, appended(1, 1)));
  picture.on_event(logged(20, appended(2, 1)));
  EXPECT_EQ(picture.on_event(logged(50, evidence::Persisted{{}, {1}, 0, {}})), raft::Duration{40});
  EXPECT_EQ(picture.on_event(logged(90, evidence::Persisted{{}, {2}, 0, {}})), raft::Duration{70});
}

}  // namespace
}  // namespace report::page_test
