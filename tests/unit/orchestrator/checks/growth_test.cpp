// SPDX-License-Identifier: Apache-2.0
// What counts as growth.
#include "orchestrator/checks/growth.h"

#include <functional>

#include <gmock/gmock.h>

#include "raft/random.h"

namespace growth_test {
namespace {

using Sample = evidence::ResourceSample;
using Shape = std::function<void(Sample&, std::int64_t second)>;
constexpr std::int64_t kMega = 1'000'000;

evidence::ResourceSamples sampled(const Shape& shape, std::int64_t seconds = 100) {
  evidence::ResourceSamples samples;
  for (std::int64_t t = 0; t < seconds; ++t) {
    samples.push_back({.at_us = t * kMega, .node = 1, .incarnation = 1, .settled = 1});
    shape(samples.back(), t);
  }
  return samples;
}

std::string note_on(const Shape& shape, std::int64_t seconds = 100) {
  const auto found = checks::growth_in(sampled(shape, seconds));
  return found.empty() ? "" : found.front().text;
}

TEST(Growth, NamesASteadyLeakEvenUnderGarbage) {
  EXPECT_EQ(note_on([](Sample& s, auto t) { s.threads = t; }),
            "keeps growing: threads of n1, from 20 to 80 in 60 s");
  EXPECT_NE(note_on([](Sample& s, auto t) { s.memory = (t + t % 5 * 8) * kMega; }), "");
  EXPECT_NE(note_on([](Sample& s, auto t) { s.traffic = t * 5000; }), "");
}

TEST(Growth, NamesALeakThatARestartEnds) {
  EXPECT_NE(note_on([](Sample& s, auto t) {
              s.incarnation = 1 + t / 60;
              s.descriptors = t % 60;
            }),
            "");
}

// A fault begins every ten seconds, and the cluster has settled again after six.
void cycle(Sample& s, std::int64_t second) {
  s.faults = std::min<std::int64_t>(second / 10, 7);
  s.settled = second % 10 < 6 && second < 80 ? evidence::kUnmeasured : s.faults + 1;
}

TEST(Growth, NamesALeakWithEachFaultUnlessItIsGivenBack) {
  const auto leaks_until = [](std::int64_t end) {
    return note_on(
        [end](Sample& s, std::int64_t t) {
          cycle(s, t);
          s.descriptors = t < end ? 3 * s.faults : 0;
        },
        300);
  };
  EXPECT_THAT(leaks_until(300), testing::StartsWith("keeps growing: descriptors"));
  EXPECT_EQ(leaks_until(55), "");
}

TEST(Growth, ComparesOnlySettledSamples) {
  const auto note_if = [](bool is_settled) {
    return note_on([=](Sample& s, auto t) {
      s.settled = is_settled ? 1 : evidence::kUnmeasured;
      s.descriptors = t;
    });
  };
  EXPECT_NE(note_if(true), "");
  EXPECT_EQ(note_if(false), "");
}

TEST(Growth, ComparesOnlyClustersOfOneSize) {
  evidence::ResourceSamples samples;
  for (std::int64_t t = 0; t < 100; ++t) {
    const std::int64_t nodes = 1 + t / 20;
    for (std::int64_t node = 1; node <= nodes; ++node)
      samples.push_back(
          {.at_us = t * kMega, .node = node, .descriptors = 20 * nodes, .settled = nodes});
  }
  EXPECT_TRUE(checks::growth_in(samples).empty());
}

TEST(Growth, NamesALeakThatStartsHalfway) {
  EXPECT_NE(note_on([](Sample& s, auto t) { s.descriptors = t > 50 ? 2 * (t - 50) : 0; }), "");
}

TEST(Growth, IgnoresOnlyPoolsOfConnections) {
  EXPECT_EQ(
      note_on([](Sample& s, std::int64_t t) { s.descriptors = std::min<std::int64_t>(t, 24); }),
      "");
  EXPECT_EQ(note_on([](Sample& s, auto t) { s.descriptors = s.driver_descriptors = t; }), "");
  EXPECT_NE(note_on([](Sample& s, auto t) {
              s.driver_descriptors = t;
              s.descriptors = 2 * t;
            }),
            "");
}

TEST(Growth, IgnoresWarmUpGarbageAndPreallocation) {
  EXPECT_EQ(note_on([](Sample& s, auto t) { s.memory = 4000 * kMega * t / (t + 5); }), "");
  EXPECT_EQ(note_on([](Sample& s, auto t) { s.disk = (1 + t / 40) * 64 * kMega; }), "");
  for (std::int64_t period = 2; period < 100; ++period)
    EXPECT_EQ(note_on([=](Sample& s, auto t) { s.memory = t % period * 50 * kMega; }), "")
        << period;
}

TEST(Growth, IgnoresWhatTheLoadExplains) {
  EXPECT_EQ(note_on([](Sample& s, auto t) {
              s.operations = t * 10'000;
              s.disk = s.memory = s.operations * 500;
            }),
            "");
  EXPECT_EQ(note_on([](Sample& s, auto t) { s.disk = s.payload = t * 10 * kMega; }), "");
  EXPECT_EQ(note_on([](Sample& s, auto t) {
              s.operations = t * t;
              s.traffic = t * 5000;
            }),
            "");
}

TEST(Growth, IgnoresNoiseAndFewSamples) {
  raft::Random random(1);
  for (int run = 0; run < 200; ++run)
    EXPECT_EQ(
        note_on([&](Sample& s, auto) { s.threads = static_cast<int>(random.below(100)); }, 40), "");
  EXPECT_EQ(note_on([](Sample& s, auto t) { s.threads = t * 100; }, 9), "");
}

}  // namespace
}  // namespace growth_test
