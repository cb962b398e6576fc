// SPDX-License-Identifier: Apache-2.0
#include <map>
#include <set>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/workloads/workload.h"

namespace workloads {
namespace {

class UsageTest : public testing::Test {
 protected:
  using Type = WorkloadSpec::Type;
  using Phase = evidence::Operation::Phase;

  void begin(Type type, unsigned keys) {
    usage_ = implementation_of(*of_type(type))
                 .generator({.keys = keys, .mix = {50, 50, 0, 0}, .type = type}, 3);
  }
  OperationGenerator::Call next(std::size_t client) {
    return usage_->next(client, "c." + std::to_string(++calls_), random_);
  }
  void end(std::size_t client, const node::Operation& operation, Phase phase,
           const node::ReplyFields& reply = {}, std::optional<node::ClientError> error = {}) {
    evidence::Operation event;
    event.phase = phase;
    event.op = operation.kind;
    event.error = error;
    if (!node::is_of_register(operation.kind)) event.value = node::text_of(operation.kind, reply);
    usage_->on_end(client, operation, event);
  }
  static node::RequestFields fields(const node::Operation& operation) {
    return *node::request_fields(operation.kind, operation.value);
  }

  std::unique_ptr<OperationGenerator> usage_;
  raft::Random random_{1};
  unsigned calls_ = 0;
};

TEST_F(UsageTest, sets_stay_small_and_all_are_read_at_the_end) {
  begin(type_named("set"), 2);
  std::map<std::string, unsigned> adds;
  for (int i = 0; i < 2000; ++i) {
    const node::Operation operation = next(0).operation;
    if (operation.kind == node::OpKind::add) ++adds[operation.key];
  }
  EXPECT_GT(adds.size(), 2U);
  EXPECT_THAT(adds, testing::Each(testing::Pair(testing::_, testing::Le(250U))));
  for (const node::Operation& read : usage_->reads_of_all())
    EXPECT_EQ(adds.erase(read.key), 1U);
  EXPECT_TRUE(adds.empty());
}

TEST_F(UsageTest, transactions_append_unique_elements_and_all_lists_are_read_at_the_end) {
  begin(type_named("transactions"), 3);
  std::set<std::string> elements;
  std::set<std::string> unread;
  for (int i = 0; i < 300; ++i) {
    for (const node::TxnStep& step : fields(next(0).operation).txn) {
      if (!step.appends) continue;
      EXPECT_TRUE(elements.insert(step.element).second);
      unread.insert(step.key);
    }
  }
  EXPECT_GT(unread.size(), 3U);
  for (const node::Operation& read : usage_->reads_of_all()) {
    EXPECT_TRUE(node::only_reads(read));
    for (const node::TxnStep& step : fields(read).txn)
      unread.erase(step.key);
  }
  EXPECT_THAT(unread, testing::IsEmpty());
}

TEST_F(UsageTest, holders_walk_away_and_come_back_with_old_tokens) {
  begin(type_named("locks"), 1);
  std::int64_t token = 0;
  std::set<std::int64_t> released;
  unsigned outdated_writes = 0;
  for (int i = 0; i < 1000; ++i) {
    const node::Operation operation = next(0).operation;
    const std::int64_t used = fields(operation).token;
    if (operation.kind == node::OpKind::acquire) ++token;
    if (operation.kind == node::OpKind::release) released.insert(used);
    if (operation.kind == node::OpKind::fenced_write && released.contains(used)) ++outdated_writes;
    end(0, operation, Phase::ok, {.token = token});
  }
  EXPECT_GT(outdated_writes, 10U);
  EXPECT_LT(static_cast<std::int64_t>(released.size()), token - 10);
  EXPECT_GT(static_cast<std::int64_t>(released.size()), token / 2);
}

TEST_F(UsageTest, a_request_that_the_driver_lacks_is_sent_once) {
  begin(type_named("locks"), 1);
  unsigned renewals = 0;
  for (int i = 0; i < 500; ++i) {
    const node::Operation operation = next(0).operation;
    if (operation.kind != node::OpKind::renew) {
      end(0, operation, Phase::ok);
      continue;
    }
    ++renewals;
    end(0, operation, Phase::fail, {}, node::ClientError::malformed);
  }
  EXPECT_EQ(renewals, 1U);
}

TEST_F(UsageTest, the_finish_asks_for_a_lock_until_it_is_free) {
  begin(type_named("locks"), 1);
  next(0);
  const node::Operation refused = usage_->next_final("final.1").value();
  end(OperationGenerator::kFinalClient, refused, Phase::fail, {}, node::ClientError::mismatch);
  const node::Operation granted = usage_->next_final("final.2").value();
  EXPECT_EQ(granted.kind, node::OpKind::acquire);
  end(OperationGenerator::kFinalClient, granted, Phase::ok, {.token = 7, .lease = "x"});
  const node::Operation release = usage_->next_final("final.3").value();
  EXPECT_EQ(release.kind, node::OpKind::release);
  EXPECT_EQ(fields(release).token, 7);
  EXPECT_EQ(fields(release).lease, "x");
  EXPECT_FALSE(usage_->next_final("final.4"));
}

TEST_F(UsageTest, a_watcher_goes_on_after_its_last_event_with_a_new_stream) {
  begin(type_named("watch"), 1);
  const OperationGenerator::Call first = next(1);
  EXPECT_NE(first.pinned_to, raft::NodeId{});
  end(1, first.operation, Phase::ok, {.events = {{5, "a"}}});
  const OperationGenerator::Call second = next(1);
  end(1, second.operation, Phase::info);
  const node::RequestFields third = fields(next(1).operation);
  EXPECT_EQ(third.after, 5);
  EXPECT_GT(third.stream, fields(second.operation).stream);
}

TEST_F(UsageTest, a_watcher_stays_with_a_silent_stream) {
  begin(type_named("watch"), 1);
  for (int i = 0; i < 300; ++i) {
    const node::Operation operation = next(1).operation;
    ASSERT_EQ(fields(operation).stream, 1);
    end(1, operation, Phase::ok);
  }
}

TEST_F(UsageTest, a_watcher_waits_for_the_acknowledged_write_of_the_finish) {
  begin(type_named("watch"), 1);
  end(OperationGenerator::kFinalClient, usage_->next_final("final.1").value(), Phase::info);
  end(1, next(1).operation, Phase::ok, {.events = {{5, "final.1"}}});
  const node::Operation last = usage_->next_final("final.2").value();
  end(3, next(3).operation, Phase::ok, {.events = {{6, "final.2"}}});
  end(OperationGenerator::kFinalClient, last, Phase::ok);
  EXPECT_FALSE(usage_->next_final("final.3"));
  EXPECT_TRUE(usage_->waits_at_finish(1));
  EXPECT_FALSE(usage_->waits_at_finish(3));
  EXPECT_FALSE(usage_->waits_at_finish(0));
}

}  // namespace
}  // namespace workloads
