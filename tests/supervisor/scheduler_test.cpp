// SPDX-License-Identifier: Apache-2.0
// The two values that decide which thread runs, without any process.
#include "orchestrator/supervisor/serial/scheduler.h"

#include <set>

#include <gmock/gmock.h>

namespace supervisor {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::IsEmpty;

std::vector<ThreadId> order_with(std::uint64_t seed) {
  Scheduler scheduler(seed);
  for (ThreadId id = 1; id <= 3; ++id)
    scheduler.make_ready(id, 1, 0s);
  std::vector<ThreadId> order;
  while (const std::optional<ThreadId> next = scheduler.take_next(0s))
    order.push_back(*next);
  return order;
}

TEST(Scheduler, a_seed_gives_one_order_and_the_seeds_give_all) {
  std::set<std::vector<ThreadId>> orders;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    EXPECT_EQ(order_with(seed), order_with(seed));
    EXPECT_THAT(order_with(seed), testing::UnorderedElementsAre(1, 2, 3));
    orders.insert(order_with(seed));
  }
  EXPECT_EQ(orders.size(), 6U);
}

TEST(Scheduler, a_paused_program_keeps_its_ready_threads_for_later) {
  Scheduler scheduler(1);
  scheduler.make_ready(7, 1, 0s);
  scheduler.make_ready(8, 2, 0s);
  scheduler.make_ready(9, 2, 0s);
  scheduler.remove(9);
  scheduler.pause(1, true);
  EXPECT_EQ(scheduler.take_next(0s), 8);
  EXPECT_EQ(scheduler.take_next(0s), std::nullopt);
  EXPECT_EQ(scheduler.next_turn(), std::nullopt);
  for (int call = 0; call < 1000; ++call)
    EXPECT_FALSE(scheduler.preempts(0s));
  scheduler.pause(1, false);
  EXPECT_EQ(scheduler.take_next(0s), 7);
}

TEST(Scheduler, a_running_thread_sometimes_gives_way) {
  Scheduler scheduler(1);
  scheduler.make_ready(7, 1, 0s);
  std::set<bool> answers;
  for (int call = 0; call < 5000; ++call)
    answers.insert(scheduler.preempts(0s));
  EXPECT_THAT(answers, ElementsAre(false, true));
}

TEST(Scheduler, holds_a_thread_back_seldom_and_never_for_ever) {
  Scheduler scheduler(1);
  int holds = 0;
  Nanos longest{};
  for (Nanos now{}; now < 100s; now += 1ms) {
    scheduler.make_ready(1, 1, now);
    const Nanos turn = scheduler.next_turn().value();
    if (turn > now) {
      ++holds;
      EXPECT_EQ(scheduler.take_next(turn - 1ns), std::nullopt);
    }
    longest = std::max(longest, turn - now);
    ASSERT_EQ(scheduler.take_next(now = turn), 1);
  }
  EXPECT_THAT(holds, testing::AllOf(testing::Gt(30), testing::Lt(500)));
  EXPECT_GT(longest, Scheduler::kMaxHold / 2);
  EXPECT_LE(longest, Scheduler::kMaxHold);
}

TEST(Scheduler, skipping_calls_equals_asking_for_each) {
  for (std::uint64_t seed = 0; seed < 20; ++seed) {
    Scheduler asked(seed);
    asked.make_ready(7, 1, 0s);
    Scheduler skipping = asked;
    for (int turn = 0; turn < 20; ++turn) {
      std::uint64_t calls = 0;
      while (!asked.preempts(0s))
        ++calls;
      ASSERT_EQ(skipping.calls_before_preemption(0s, 1ms), calls);
      skipping.skip_calls(calls, 0s);
      ASSERT_TRUE(skipping.preempts(0s));
    }
  }
}

TEST(Scheduler, some_seeds_starve_a_thread_but_not_for_ever) {
  std::set<bool> is_starved;
  for (std::uint64_t seed = 0; seed < 100; ++seed) {
    Scheduler scheduler(seed);
    scheduler.make_ready(1, 1, 0s);
    Nanos now{};
    for (scheduler.make_ready(2, 1, now); scheduler.take_next(now) == 2; now += 250us)
      scheduler.make_ready(2, 1, now);
    EXPECT_LE(now, Scheduler::kMaxHold);
    is_starved.insert(now > 10ms);
  }
  EXPECT_THAT(is_starved, ElementsAre(false, true));
}

TEST(WaitQueue, a_jump_of_the_wall_clock_moves_only_the_waits_for_a_date) {
  WaitQueue queue;
  queue.add(1, {Deadline{10s}});
  queue.add(2, {Deadline{1020s, true}});
  queue.add(3, {});
  EXPECT_EQ(queue.next_deadline({0s, 1000s}), 10s);
  EXPECT_THAT(queue.expire({9s, 1000s}), IsEmpty());
  EXPECT_THAT(queue.expire({9s, 1011s}), ElementsAre(2));
  EXPECT_THAT(queue.expire({10s, 0s}), ElementsAre(1));
  EXPECT_EQ(queue.next_deadline({10s, 0s}), std::nullopt);
}

TEST(WaitQueue, a_wake_reaches_the_oldest_waiters_of_its_process_address_and_bits) {
  WaitQueue queue;
  queue.add(1, {.futex = Futex{6, 0x1000}});
  queue.add(2, {.futex = Futex{5, 0x2000}});
  queue.add(3, {.futex = Futex{5, 0x1000, 0b10}});
  for (const ThreadId id : {6, 5, 4})
    queue.add(id, {.futex = Futex{5, 0x1000}});
  EXPECT_THAT(queue.wake({5, 0x1000, 0b01}, 2), ElementsAre(6, 5));
  queue.remove(4);
  EXPECT_THAT(queue.wake({5, 0x1000}, 9), ElementsAre(3));
}

TEST(WaitQueue, a_shared_wake_misses_no_process_that_has_the_futex_elsewhere) {
  WaitQueue queue;
  queue.add(1, {.futex = Futex{Futex::kShared, 0x1010}});
  queue.add(2, {.futex = Futex{Futex::kShared, 0x7010}});
  queue.add(3, {.futex = Futex{Futex::kShared, 0x7020}});
  queue.add(4, {.futex = Futex{5, 0x7010}});
  EXPECT_THAT(queue.wake({Futex::kShared, 0x3010}, 1), ElementsAre(1, 2));
}

}  // namespace
}  // namespace supervisor
