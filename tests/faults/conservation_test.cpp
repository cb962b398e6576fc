// SPDX-License-Identifier: Apache-2.0
// The check `conservation` on the lines of a real run, and on each wrong variant of them.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/checks/checks.h"
#include "tests/faults/simulation.h"

namespace faults {
namespace {

using Lines = std::vector<evidence::NetworkEvent>;
using Fate = evidence::MessageEvent::Fate;

class Conservation : public testing::Test {
 protected:
  static bool holds(const Lines& lines) {
    const replay::Replay run;
    const auto check = checks::conservation();
    check->attach(run);
    for (const evidence::NetworkEvent& line : lines)
      check->on_network(line);
    return check->finish("conservation", {}).verdict == checks::Verdict::pass;
  }
  static Lines::iterator first(Lines& lines, Fate fate) {
    const auto found = std::ranges::find_if(lines, [fate](const evidence::NetworkEvent& line) {
      const auto* message = std::get_if<evidence::MessageEvent>(&line.detail);
      return message && message->fate == fate;
    });
    if (found == lines.end()) throw std::logic_error("the run has no such line");
    return found;
  }

  Lines lines_ = Simulation(R"(steps:
  - agree: {nodes: 3}
  - {fault: duplicate, percent: 30}
  - {fault: delay, latency: 3ms, every: 2}
  - {fault: corrupt, percent: 10}
  - {fault: loss, percent: 10}
  - {fault: hold, every: 9}
  - agree: {nodes: 3, times: 10}
  - {fault: kill, target: n1}
)")
                     .network;
};

TEST_F(Conservation, finds_each_missing_and_each_repeated_line) {
  ASSERT_TRUE(holds(lines_));
  for (std::ptrdiff_t i = 0; i < std::ssize(lines_); ++i) {
    const evidence::NetworkEvent& line = lines_.begin()[i];
    if (!std::holds_alternative<evidence::MessageEvent>(line.detail)) continue;
    Lines changed = lines_;
    changed.insert(changed.begin() + i, line);
    EXPECT_FALSE(holds(changed)) << "twice: " << line.name << " " << i;
    changed.erase(changed.begin() + i, changed.begin() + i + 2);
    EXPECT_FALSE(holds(changed)) << "without: " << line.name << " " << i;
  }
}

TEST_F(Conservation, requires_the_rule_of_each_affected_message) {
  for (const Fate fate :
       {Fate::delayed, Fate::held, Fate::duplicated, Fate::corrupted, Fate::dropped}) {
    Lines changed = lines_;
    std::get<evidence::MessageEvent>(first(changed, fate)->detail).rule.clear();
    EXPECT_FALSE(holds(changed));
  }
}

TEST_F(Conservation, recounts_the_drops_of_a_capped_log) {
  first(lines_, Fate::forwarded)->detail = evidence::Capped{"forwarded"};
  std::erase_if(lines_, [](const auto& line) {
    const auto* message = std::get_if<evidence::MessageEvent>(&line.detail);
    return message && message->fate == Fate::forwarded;
  });
  EXPECT_TRUE(holds(lines_));
  lines_.erase(first(lines_, Fate::dropped));
  EXPECT_FALSE(holds(lines_));
}

// Tier: default.
TEST(LogNetwork, all_lifts_the_cap) {
  const std::string keys = "cluster: {nodes: 9, heartbeat_interval: 1ms}\nsteps: [sleep: 7s]\n";
  const auto caps = [](const Simulation& run) {
    EXPECT_EQ(run.problems(), "");
    return std::ranges::count(run.network, "capped", &evidence::NetworkEvent::name);
  };
  EXPECT_EQ(caps(Simulation(keys)), 1);
  EXPECT_EQ(caps(Simulation(keys + "log_network: all\n")), 0);
}

}  // namespace
}  // namespace faults
