// SPDX-License-Identifier: Apache-2.0
// The intervals without service.
#include "orchestrator/replay/service.h"

#include <gtest/gtest.h>

#include "node/protocol/requests.h"

namespace service_intervals {
namespace {

using namespace std::chrono_literals;
using node::ClientError, node::OpKind, replay::Service;
using Phase = evidence::Operation::Phase;
using Seconds = std::vector<std::pair<std::int64_t, std::int64_t>>;

class ServiceIntervals : public testing::Test {
 protected:
  ServiceIntervals() {
    evidence::RunStarted started;
    started.nodes = 3;
    fault(0, started);
  }

  static raft::Time at(int second) { return raft::Time{} + std::chrono::seconds(second); }

  template <class Detail>
  void fault(int second, const Detail& detail) {
    evidence::FaultEvent event;
    event.at = at(second);
    event.detail = detail;
    service_.on_fault(event);
  }
  // A request to n1.
  void ask(int from, int to, OpKind kind, std::optional<ClientError> error = {}) {
    evidence::Operation event;
    event.client = "c1";
    event.op = kind;
    event.node = {1};
    event.key = "q1";
    if (kind == OpKind::txn)
      event.value = node::text_of(kind, node::RequestFields{.txn = {{true, "k", "v"}}});
    event.at = at(from);
    service_.on_operation(event);
    event.at = at(to);
    event.phase = error ? Phase::fail : Phase::ok;
    event.error = error;
    service_.on_operation(event);
  }
  void administer(const std::string& queue, node::QueueChange change,
                  std::optional<Phase> outcome = Phase::ok) {
    evidence::Operation event;
    event.op = OpKind::administer;
    event.key = queue;
    event.value = node::text_of(event.op, node::RequestFields{.count = 2, .change = change});
    service_.on_operation(event);
    if (!outcome) return;
    event.phase = *outcome;
    event.value.clear();
    service_.on_operation(event);
  }
  void refuse_each_second(int from, int to, OpKind kind = OpKind::put,
                          ClientError error = ClientError::not_leader) {
    for (int second = from; second <= to; ++second)
      ask(second, second, kind, error);
  }
  Seconds outages(Service::Requests requests,
                  std::vector<raft::NodeId> blamed = {{1}, {2}, {3}}) const {
    Seconds found;
    for (const Service::Outage& one :
         service_.outages(requests, {{at(0), at(100)}, 2s, std::move(blamed)}))
      if (one.length() > 0s) found.emplace_back((one.from - at(0)) / 1s, (one.to - at(0)) / 1s);
    return found;
  }
  std::size_t excused(int from, int to) const {
    return service_.failures_of_resized_queues({at(from), at(to)});
  }

 private:
  Service service_;
};

TEST_F(ServiceIntervals, end_at_a_success_and_where_nobody_asks) {
  refuse_each_second(1, 5);
  ask(6, 6, OpKind::put);
  refuse_each_second(7, 9);
  refuse_each_second(30, 32);
  EXPECT_EQ(outages(Service::kWrites), (Seconds{{1, 5}, {7, 9}, {30, 32}}));
}

TEST_F(ServiceIntervals, of_writes_go_on_beside_a_read) {
  refuse_each_second(1, 5);
  ask(6, 6, OpKind::get);
  refuse_each_second(7, 9);
  EXPECT_EQ(outages(Service::kWrites), (Seconds{{1, 9}}));
  EXPECT_EQ(outages(Service::kReads), Seconds{});
}

TEST_F(ServiceIntervals, count_aborted_transactions_but_no_refused_cas) {
  refuse_each_second(1, 9, OpKind::cas, ClientError::mismatch);
  refuse_each_second(10, 19, OpKind::txn, ClientError::mismatch);
  EXPECT_EQ(outages(Service::kWrites), (Seconds{{10, 19}}));
}

TEST_F(ServiceIntervals, of_a_resized_queue_blame_only_the_whole_cluster) {
  administer("q1", node::QueueChange::purge);
  administer("q2", node::QueueChange::scale);
  refuse_each_second(1, 5, OpKind::publish);
  administer("q1", node::QueueChange::scale);
  refuse_each_second(11, 15, OpKind::publish);
  EXPECT_EQ(outages(Service::kWrites), (Seconds{{1, 5}, {11, 15}}));
  EXPECT_EQ(outages(Service::kWrites, {{1}, {2}}), (Seconds{{1, 5}}));

  // The majority still owes its answers to the probes.
  for (int second = 31; second <= 35; ++second)
    fault(second + 1, evidence::ServiceProbed{false, at(second), false});
  EXPECT_EQ(outages(Service::kWrites, {{1}, {2}}), (Seconds{{1, 5}, {31, 35}}));
}

TEST_F(ServiceIntervals, blame_a_majority_for_a_queue_that_has_its_first_size_for_certain) {
  int second = 0;
  const auto is_blamed_after = [&](node::QueueChange change, std::optional<Phase> outcome) {
    second += 10;
    const std::size_t before = outages(Service::kWrites, {{1}, {2}}).size();
    administer("q1", change, outcome);
    refuse_each_second(second, second + 1, OpKind::publish);
    const bool is_blamed = outages(Service::kWrites, {{1}, {2}}).size() > before;
    EXPECT_EQ(excused(second, second + 5), is_blamed ? 0U : 2U);
    return is_blamed;
  };
  EXPECT_TRUE(is_blamed_after(node::QueueChange::scale, Phase::fail));
  EXPECT_FALSE(is_blamed_after(node::QueueChange::remove_peer, Phase::ok));
  EXPECT_FALSE(is_blamed_after(node::QueueChange::scale, Phase::fail));
  EXPECT_FALSE(is_blamed_after(node::QueueChange::remove, Phase::fail));
  EXPECT_TRUE(is_blamed_after(node::QueueChange::remove, Phase::ok));
  EXPECT_FALSE(is_blamed_after(node::QueueChange::scale, std::nullopt));
  // A request without an answer may still resize the next queue of that name.
  EXPECT_FALSE(is_blamed_after(node::QueueChange::scale, Phase::info));
  EXPECT_FALSE(is_blamed_after(node::QueueChange::remove, Phase::ok));
}

TEST_F(ServiceIntervals, blame_a_majority_only_when_it_was_asked) {
  ask(1, 20, OpKind::put, ClientError::not_leader);
  EXPECT_EQ(outages(Service::kWrites, {{2}, {3}}), Seconds{});
  for (int second = 2; second < 15; ++second)
    fault(second + 1, evidence::ServiceProbed{false, at(second), false});
  EXPECT_EQ(outages(Service::kWrites, {{2}, {3}}), (Seconds{{2, 14}}));
}

}  // namespace
}  // namespace service_intervals
