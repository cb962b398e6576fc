// SPDX-License-Identifier: Apache-2.0
// Outages, and what they prove about the nodes that owe service.
#include "orchestrator/replay/service.h"

#include <gtest/gtest.h>

#include "orchestrator/checks/liveness/judged_requests.h"
#include "orchestrator/workloads/workload.h"
#include "raft/random.h"

namespace service_intervals {
namespace {

using namespace std::chrono_literals;
using node::ClientError, node::OpKind, replay::kReads, replay::kWrites;
using Phase = evidence::Operation::Phase;
using Seconds = std::vector<std::pair<std::int64_t, std::int64_t>>;

raft::Time at(int second) {
  return raft::Time{} + std::chrono::seconds(second);
}

Seconds in_seconds(const std::vector<replay::Outage>& outages) {
  Seconds found;
  for (const replay::Outage& one : outages)
    found.emplace_back(one.from / 1s, one.to / 1s);
  return found;
}

replay::TimedRequest failure(int from, int to) {
  return {{at(from), at(to)}};
}
replay::TimedRequest success(int from, int to) {
  return {{at(from), at(to)}, true};
}

TEST(Outages, follow_the_example_of_the_header) {
  const std::vector<replay::Interval> rests{{at(28), at(40)}};
  const auto outages =
      replay::outages_of({success(0, 1), failure(3, 4), failure(6, 11), success(12, 16),
                          success(18, 19), failure(26, 28), failure(40, 42), success(45, 46)},
                         rests);
  EXPECT_EQ(in_seconds(outages),
            (Seconds{{0, 1}, {3, 16}, {18, 19}, {26, 28}, {40, 42}, {45, 46}}));
  EXPECT_EQ(outages.at(1).longest_pause, 2s);
}

TEST(Outages, of_a_stuck_request_end_once_a_later_one_succeeds) {
  EXPECT_EQ(in_seconds(replay::outages_of({failure(0, 9), success(3, 3), success(5, 5)}, {})),
            (Seconds{{0, 3}}));
  EXPECT_EQ(in_seconds(replay::outages_of({success(0, 2), failure(1, 9)}, {})),
            (Seconds{{0, 2}, {2, 9}}));
}

TEST(Outages, cover_each_wait_and_no_success) {
  raft::Random random(1);
  for (int draw = 0; draw < 500; ++draw) {
    std::vector<replay::TimedRequest> requests;
    for (int i = 0; i < 8; ++i) {
      const int from = static_cast<int>(random.below(40));
      requests.push_back(
          {{at(from), at(from + static_cast<int>(random.below(8)))}, random.below(2) == 0});
    }
    const auto outages = replay::outages_of(requests, {});
    const auto is_out_at = [&outages](raft::Time time) {
      return std::ranges::any_of(
          outages, [time](const auto& one) { return one.from < time && time < one.to; });
    };
    for (const replay::TimedRequest& request : requests) {
      ASSERT_FALSE(request.has_succeeded && is_out_at(request.to)) << draw;
      raft::Time until = request.to;
      for (const replay::TimedRequest& other : requests) {
        if (other.has_succeeded && other.from > request.from) until = std::min(until, other.to);
      }
      for (raft::Time time = request.from + 500ms; time < until; time += 1s)
        ASSERT_TRUE(is_out_at(time)) << draw;
    }
  }
}

TEST(Outages, may_fill_the_time_between_two_successes_if_a_client_was_stuck_in_it) {
  const auto unobserved = [](replay::Wait wait) {
    return in_seconds(replay::unobserved_outages(
        {{at(2), at(2)}, {at(12), at(12)}, {at(20), at(30)}}, {wait}, {at(0), at(40)}));
  };
  EXPECT_EQ(unobserved({{at(4), at(4)}, true}), (Seconds{{2, 12}}));
  EXPECT_EQ(unobserved({{at(4), at(10)}, false}), (Seconds{{2, 12}}));
  EXPECT_EQ(unobserved({{at(4), at(6)}, false}), (Seconds{{4, 6}}));
  EXPECT_EQ(unobserved({{at(11), at(22)}, true}), (Seconds{{2, 12}, {12, 20}}));
}

TEST(Outages, of_one_queue_are_not_excused_by_late_answers_of_another) {
  replay::Service service;
  service.on_fault({{}, at(1), {}, evidence::AnsweredLate{{1}, "c1", {}, "publishes of q2"}});
  EXPECT_EQ(service.late_answers({"publishes", "publish", false, "q2"}, {at(0), at(2)}).size(), 1U);
  EXPECT_EQ(service.late_answers({"publishes", "publish", false, "q1"}, {at(0), at(2)}).size(), 0U);
}

TEST(Outages, keep_a_long_wait_that_ends_right_after_a_quick_request) {
  replay::Service service;
  const auto record = [&service](const char* client, Phase phase, raft::Time time) {
    evidence::Operation event;
    event.client = client;
    event.op = OpKind::put;
    event.phase = phase;
    event.at = time;
    service.on_operation(event);
  };
  record("c1", Phase::invoke, at(1));
  record("c2", Phase::invoke, at(9));
  record("c2", Phase::ok, at(9) + 1ms);
  record("c1", Phase::ok, at(9) + 2ms);
  EXPECT_EQ(in_seconds(service.outages(kWrites, {at(0), at(10)}, 8s)), (Seconds{{1, 9}}));
}

class ServiceIntervals : public testing::Test {
 protected:
  void probe(int second, bool served) {
    service_.on_fault({{}, at(second + 1), {}, evidence::ServiceProbed{false, at(second), served}});
  }
  // A request to n1.
  void ask(int from, int to, OpKind kind, std::optional<ClientError> error = {},
           const std::string& key = "q1", unsigned attempts = 1) {
    evidence::Operation event;
    event.attempts = attempts;
    event.client = "c1";
    event.op = kind;
    event.node = {1};
    event.key = key;
    if (kind == OpKind::txn)
      event.value = node::text_of(kind, node::RequestFields{.txn = {{true, "k", "v"}}});
    event.at = at(from);
    service_.on_operation(event);
    event.at = at(to);
    event.phase = error ? Phase::fail : Phase::ok;
    event.error = error;
    service_.on_operation(event);
  }
  void refuse_each_second(int from, int to, OpKind kind = OpKind::put,
                          ClientError error = ClientError::not_leader) {
    for (int second = from; second <= to; ++second)
      ask(second, second, kind, error);
  }
  Seconds outages(const replay::RequestClass& of) const {
    return in_seconds(service_.outages(of, {at(0), at(100)}, 8s));
  }
  Seconds failed_writes(const std::vector<raft::NodeId>& nodes) const {
    const checks::Obligation owed{{at(0), at(100)}, nodes, nodes.size() == 3};
    return in_seconds(
        replay::outages_of(checks::judged_requests(service_.requests(kWrites, {owed.from, owed.to}),
                                                   {owed, 3, 2s, true}),
                           {}));
  }

 private:
  replay::Service service_{workloads::class_of};
};

TEST_F(ServiceIntervals, end_at_a_success_and_where_nobody_asks) {
  refuse_each_second(1, 5);
  ask(6, 6, OpKind::put);
  refuse_each_second(7, 9);
  refuse_each_second(30, 32);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 5}, {7, 9}, {30, 32}}));
}

TEST_F(ServiceIntervals, go_on_through_a_random_pause_but_through_no_rest) {
  refuse_each_second(1, 15);
  refuse_each_second(22, 30);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 30}}));
  for (const int second : {50, 70, 90})
    refuse_each_second(second, second + 1);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 30}, {50, 51}, {70, 71}, {90, 91}}));
}

TEST_F(ServiceIntervals, go_on_until_a_retry_succeeds) {
  refuse_each_second(1, 5);
  ask(8, 9, OpKind::put, {}, "x", 4);
  refuse_each_second(10, 12);
  ask(15, 16, OpKind::put);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 9}, {10, 12}, {15, 16}}));
}

TEST_F(ServiceIntervals, of_writes_go_on_beside_a_read) {
  refuse_each_second(1, 5);
  ask(6, 6, OpKind::get);
  refuse_each_second(7, 9);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 9}}));
  EXPECT_EQ(outages(kReads), Seconds{});
}

TEST_F(ServiceIntervals, count_aborted_transactions_but_no_refused_cas) {
  refuse_each_second(0, 0);
  refuse_each_second(1, 9, OpKind::cas, ClientError::mismatch);
  refuse_each_second(10, 19, OpKind::txn, ClientError::mismatch);
  EXPECT_EQ(outages(kWrites), (Seconds{{10, 19}}));
}

TEST_F(ServiceIntervals, of_one_queue_go_on_beside_all_else) {
  for (int second = 1; second <= 9; ++second) {
    ask(second, second, OpKind::publish, ClientError::not_leader);
    ask(second, second, OpKind::publish, {}, "q2");
    ask(second, second, OpKind::create_queue);
    ask(second, second, OpKind::fetch);
  }
  EXPECT_EQ(outages({"publishes", "publish", false, "q1"}), (Seconds{{1, 9}}));
  EXPECT_EQ(outages({"publishes", "publish", false, "q2"}), Seconds{});
  EXPECT_EQ(outages({"fetches", "fetch", true, "q1"}), Seconds{});
}

TEST_F(ServiceIntervals, are_proven_by_probes_but_never_ended) {
  refuse_each_second(1, 9);
  probe(4, true);
  for (int second = 20; second < 25; ++second)
    probe(second, false);
  probe(25, true);
  probe(30, false);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 9}, {20, 25}, {30, 31}}));
}

TEST_F(ServiceIntervals, blame_nodes_only_for_what_was_sent_to_them) {
  refuse_each_second(1, 9);
  ask(10, 30, OpKind::put, ClientError::not_leader);
  EXPECT_EQ(outages(kWrites), (Seconds{{1, 30}}));
  EXPECT_EQ(failed_writes({{1}, {2}}), (Seconds{{1, 10}}));
  EXPECT_EQ(failed_writes({{2}, {3}}), Seconds{});
}

}  // namespace
}  // namespace service_intervals
