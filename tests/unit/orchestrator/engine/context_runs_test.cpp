// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/context_runs.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace engine {
namespace {

using node::DiskCall;
using testing::ElementsAre;

void fire_step(SweepPoints& points, int number) {
  evidence::FaultEvent event;
  event.detail = evidence::StepFired{number, ""};
  points.on_fault(event);
}

void call_disk(SweepPoints& points, std::uint64_t node, DiskCall call, const std::string& file) {
  evidence::DiskEvent disk{{node}, {}};
  disk.report.effect = node::DiskEffect::called;
  disk.report.call = call;
  disk.report.file = file;
  evidence::FaultEvent event;
  event.detail = disk;
  points.on_fault(event);
}

std::vector<std::string> names_of_contexts(const SweepPoints& points) {
  std::vector<std::string> names;
  for (const DiskContext& context : points.contexts())
    names.push_back(name_with_power_loss("t", context.point));
  return names;
}

TEST(DiskContexts, calls_that_repeat_on_any_node_and_file_make_one_context) {
  SweepPoints points(/*steps=*/1);
  call_disk(points, 1, DiskCall::create, "before_the_steps");
  fire_step(points, 1);
  for (int round = 0; round < 100; ++round) {
    for (const std::uint64_t node : {1U, 2U})
      call_disk(points, node, DiskCall::sync, std::to_string(round) + ".log");
  }
  call_disk(points, 1, DiskCall::remove, "1.log");
  fire_step(points, 2);
  call_disk(points, 1, DiskCall::rename, "after_the_tour");
  EXPECT_THAT(names_of_contexts(points),
              ElementsAre("t, n1 before remove 1 of *.log", "t, n2 before sync 100 of *.log",
                          "t, n2 before sync 3 of *.log", "t, n2 before sync 2 of *.log",
                          "t, n2 before sync 1 of *.log"));
}

TEST(RunQueue, added_runs_get_every_third_place_and_then_the_rest) {
  RunQueue queue(5);
  ASSERT_TRUE(queue.at(0));
  EXPECT_EQ(queue.add(0, 0, {{"a", {}}, {"b", {}}, {"c", {}}}), 3U);
  std::string places;
  for (std::uint64_t task = 0; const auto run = queue.at(task); ++task)
    places += run->power_loss ? "+" : std::to_string(run->planned);
  EXPECT_EQ(places, "012+34++");
}

TEST(RunQueue, a_context_runs_once_for_each_variant) {
  RunQueue queue(1);
  EXPECT_FALSE(queue.at(1));
  EXPECT_EQ(queue.add(0, 0, {{"a", {}}}), 1U);
  EXPECT_EQ(queue.add(0, 0, {{"a", {}}, {"b", {}}}), 1U);
  EXPECT_EQ(queue.add(0, 1, {{"a", {}}}), 1U);
  EXPECT_TRUE(queue.at(3));
  EXPECT_FALSE(queue.at(4));
}

}  // namespace
}  // namespace engine
