// SPDX-License-Identifier: Apache-2.0
// include, variables, --set and time_scale.
#include <fstream>
#include <sstream>

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

class Expand : public testing::Test {
 protected:
  std::filesystem::path write(const std::string& name, const std::string& text) {
    std::ofstream(folder_.path() / name) << text;
    return folder_.path() / name;
  }
  Scenario read(const std::string& text, const Overrides& overrides = {}) {
    return std::get<Scenario>(read_scenario(write("x.yaml", text), overrides));
  }
  std::string errors(const std::string& text, const Overrides& overrides = {}) {
    const ReadResult result = read_scenario(write("x.yaml", text), overrides);
    std::string all;
    for (const Error& error : std::get<Errors>(result))
      all += error.text().substr(folder_.path().string().size() + 1);
    return all;
  }

 private:
  cluster::TemporaryFolder folder_;
};

TEST_F(Expand, the_command_line_wins_over_the_file_and_the_file_over_its_include) {
  write("base.yml", "variables: {a: 1, b: 1, c: 1}\ncluster: {nodes: 7, max_sessions: $a}");
  const Scenario s =
      read(with_lines("include: base.yml\nvariables: {b: 2, c: 2}\ncluster: {nodes: $b}\nseed: $c"),
           {"c=3", "workload.keys=4"});
  EXPECT_EQ(s.cluster.max_sessions, 1U);
  EXPECT_EQ(s.cluster.nodes, 2U);
  EXPECT_EQ(s.seed, 3U);
  EXPECT_EQ(s.workload->keys, 4U);
}

TEST_F(Expand, included_steps_get_their_variables_and_the_line_of_the_include) {
  write("part.yml", "- {name: '$time', sleep: $time}");
  const Scenario s = read(with_steps("  - {include: part.yml, with: {time: 2s}}"));
  EXPECT_EQ(s.steps[0], good_step("serial: [{name: '$time', sleep: 2s}]"));
  EXPECT_EQ(all_steps(s.steps).back()->line, 5);
}

TEST_F(Expand, errors_name_their_own_file_once) {
  write("part.yml", "\n- sleep: 2");
  EXPECT_EQ(errors(with_steps("  - include: part.yml\n  - include: part.yml")),
            "part.yml:2:10: a duration needs a unit: 2ms");
  EXPECT_EQ(errors(with_lines("include: none.yml")),
            "x.yaml:3:10: cannot include 'none.yml': there is no such file");
  EXPECT_EQ(errors(with_lines("seed: $sede\nvariables: {seed: 1}")),
            "x.yaml:3:7: unknown variable '$sede'; did you mean 'seed'?");
  EXPECT_THAT(errors(with_lines(""), {"sed=1"}),
              testing::StartsWith("x.yaml --set sed:1:1: unknown key 'sed'"));
  EXPECT_THAT(errors(with_lines(""), {"seed"}), testing::HasSubstr("NAME=VALUE"));
}

TEST_F(Expand, cycles_and_explosions_end_with_an_error) {
  write("part.yml", "- include: ./part.yml");
  EXPECT_THAT(errors(with_steps("  - include: part.yml")), testing::HasSubstr("includes itself"));
  EXPECT_THAT(errors(with_lines("seed: $a\nvariables: {a: $a}")), testing::HasSubstr("too deeply"));
  std::string bomb = "tags: $v9\nvariables:\n  v0: " + std::string(10'000, 'x');
  for (int i = 0; i < 9; ++i)
    bomb += fmt::format("\n  v{1}: [$v{0}, $v{0}, $v{0}, $v{0}, $v{0}, $v{0}]", i, i + 1);
  EXPECT_THAT(errors(with_lines(bomb)), testing::HasSubstr("too large"));
}

TEST(TimeScale, stretches_a_fault_only_up_to_its_limit) {
  const Scenario s = good(with_steps("  - {fault: delay, latency: 30m}\ntime_scale: 4"));
  EXPECT_EQ(in_real_time(s).steps[0], good_step("{fault: delay, latency: 1h}"));
}

TEST(TimeScale, stretches_given_and_default_durations_and_lowers_rates) {
  const Scenario s =
      in_real_time(good(with_steps("  - sleep: 1s\ntime_scale: 4\nworkload: {}\n"
                                   "thresholds: {latency: [max < 1s], throughput: [rate > 8]}")));
  EXPECT_EQ(s.steps[0], good_step("sleep: 4s"));
  EXPECT_EQ(s.steps[0].line, 5);
  EXPECT_EQ(duration_text(s.cluster.settings.raft.heartbeat_interval), "200ms");
  EXPECT_EQ(s.workload->rate, 25);
  EXPECT_EQ(threshold_text(s.thresholds.latency[0]), "max < 4s");
  EXPECT_EQ(threshold_text(s.thresholds.throughput[0]), "rate > 2");
}

}  // namespace
}  // namespace scenario
