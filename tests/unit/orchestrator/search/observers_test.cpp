// SPDX-License-Identifier: Apache-2.0
// Coverage, stories, forks and the generator's limit, on simulated runs.
#include <gtest/gtest.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/scenario/writer.h"
#include "orchestrator/search/campaign/coverage.h"
#include "orchestrator/search/grammar/generator.h"
#include "orchestrator/search/shrink/story.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace search {
namespace {

void observe(const scenario::Scenario& scenario, evidence::Observer& observer,
             std::optional<run::Fork> fork = {}) {
  const cluster::TemporaryFolder folder;
  report::ConsoleLog silent({.prose = false});
  const engine::FinishedRun run = engine::run_scenario(scenario,
                                                       {.simulate = true,
                                                        .out = folder.path(),
                                                        .run_again = "",
                                                        .observer = &observer,
                                                        .fork = fork},
                                                       silent);
  EXPECT_EQ(run.exit_code, engine::kPass) << run.error << run.reason.line;
}

scenario::Scenario after_an_election(const std::string& steps) {
  const std::string start =
      "version: 1\nname: x\nworkload: {rate: 20}\nsteps: [{wait_for: {leader: stable}}, ";
  return scenario_of(scenario::parse_yaml(start + steps + "]", "").root).value();
}

TEST(Coverage, tells_links_between_servers_apart_by_their_traffic) {
  Coverage coverage;
  for (const proxy::Count sent : {proxy::Count{300, 30'000}, {400, 44'000}, {300, 300'000}, {}}) {
    evidence::NetworkEvent event;
    event.detail.emplace<evidence::LinkTotal>().outcomes.sent = sent;
    coverage.on_network(event);
  }
  EXPECT_EQ(coverage.points(), (std::set<std::string>{"packets: up to 512 of up to 128 bytes",
                                                      "packets: up to 512 of up to 1024 bytes"}));
}

TEST(Coverage, has_the_points_of_a_fault_only_with_that_fault) {
  Coverage calm;
  Coverage rough;
  observe(after_an_election("{sleep: 1s}"), calm);
  observe(after_an_election(
              "{fault: partition, isolate: leader}, {sleep: 1s}, {fault: kill, target: leader}"),
          rough);
  for (const char* point : {"transition: role_changed quorum_silent",
                            "situation: role_changed quorum_silent, leader, during partition",
                            "crash: as leader", "network: dropped by partition"}) {
    EXPECT_TRUE(rough.points().contains(point)) << point;
    EXPECT_FALSE(calm.points().contains(point)) << point;
  }
  EXPECT_TRUE(calm.points().contains("messages: pre_vote, then request_vote"));
  EXPECT_EQ(calm.activity()["terms"], 1U);
  for (const char* once : {"kills", "restarts", "partitions"})
    EXPECT_EQ(rough.activity()[once], 1U) << once;
}

TEST(Story, names_the_messages_that_a_fault_affected) {
  Story story("");
  observe(
      with_numbered_steps(after_an_election("{transfer: n1}, {fault: loss, percent: 100, src: n1, "
                                            "dst: n2, messages: [append_entries], after: 2, "
                                            "every: 3, count: 2}, {sleep: 1s}")),
      story);
  const auto places = [&](bool exact) {
    std::string text;
    for (const Tree& step : story.named_messages(2, exact))
      text += fmt::format("{} {}+{};", text_at(step, "dst"), text_at(step, "after"),
                          text_at(step, "count"));
    return text;
  };
  EXPECT_EQ(places(true), "n2 2+1;n2 5+1;");
  EXPECT_EQ(places(false), "n2 2+4;");
  EXPECT_NE(story.comment_on(0).find("wins term 1"), std::string::npos) << story.comment_on(0);
}

TEST(Story, names_each_fault_of_a_busy_step) {
  Story story("");
  observe(with_numbered_steps(after_an_election(R"({repeat: {times: 3, steps: [
      {fault: partition, isolate: leader, duration: 500ms}, {sleep: 600ms},
      {fault: power_loss, target: all, restart_after: 0ms}, {sleep: 600ms},
      {fault: delay, dst: n2, latency: 5ms, duration: 500ms},
      {fault: pause, target: leader, duration: 500ms}, {sleep: 600ms}]}})")),
          story);
  for (const char* words : {"partition fault hits n", "power_loss fault hits n1 n2 n3, 3 times",
                            "delay fault hits messages to n2", "pause fault hits n"})
    EXPECT_NE(story.comment_on(1).find(words), std::string::npos) << story.comment_on(1);
}

TEST(Story, tells_damage_at_the_step_that_does_it) {
  Story story("");
  observe(with_numbered_steps(after_an_election(
              "{sleep: 1s}, {fault: corrupt_file, target: n2, damage: flip_bit}, {sleep: 1ms}")),
          story);
  EXPECT_EQ(story.comment_on(1).find("flipped"), std::string::npos) << story.comment_on(1);
  EXPECT_NE(story.comment_on(2).find("flipped"), std::string::npos) << story.comment_on(2);
}

TEST(Story, ends_the_file_with_the_violated_operation) {
  Story story("history.jsonl:4", "A server's text:\r\nsteps: \x01");
  scenario::Scenario scenario = after_an_election("{put: {key: x, value: a}}, {get: {key: x}}");
  scenario.workload.reset();
  observe(with_numbered_steps(scenario), story);
  const std::string file = commented_yaml(tree_of(scenario), "", {"", "", "", story.ending()});
  EXPECT_TRUE(file.ends_with("answers clerk/2, a get of x, with \"a\".\n")) << file;
  EXPECT_TRUE(scenario_of(scenario::parse_yaml(file, "").root) == scenario);
}

TEST(Fork, changes_the_future_and_not_the_past) {
  struct Times : evidence::Observer {
    void on_node(const evidence::NodeEvent& event) override {
      (event.at.count() < 700'000 ? past : future).insert(event.at.count());
    }
    std::set<std::int64_t> past, future;
  } plain, forked;
  const scenario::Scenario lossy = after_an_election("{fault: loss, percent: 20}, {sleep: 1s}");
  observe(lossy, plain);
  observe(lossy, forked, run::Fork{Duration(700'000), 99});
  EXPECT_GT(plain.past.size(), 20U);
  EXPECT_TRUE(plain.past == forked.past);
  EXPECT_FALSE(plain.future == forked.future);
}

TEST(Fork, changes_who_wins_the_next_election) {
  struct Winners : evidence::Observer {
    void on_node(const evidence::NodeEvent& event) override {
      if (event.role == raft::Role::leader && event.term.value > 1) nodes.insert(event.node);
    }
    std::set<raft::NodeId> nodes;
  } winners;
  scenario::Scenario idle =
      after_an_election("{sleep: 1s}, {fault: kill, target: leader}, {sleep: 1s}");
  idle.workload.reset();
  for (std::uint64_t seed = 1; seed <= 10; ++seed)
    observe(idle, winners, run::Fork{Duration(500'000), seed});
  EXPECT_EQ(winners.nodes.size(), 2U);
}

// Tier: all.
TEST(Generator, takes_down_a_majority_only_if_asked) {
  struct Down : evidence::Observer {
    void on_fault(const evidence::FaultEvent& event) override {
      if (const auto* killed = std::get_if<evidence::NodeKilled>(&event.detail))
        nodes.insert(killed->node);
      if (const auto* ready = std::get_if<evidence::NodeReady>(&event.detail))
        nodes.erase(ready->node);
      most = std::max(most, nodes.size());
    }
    std::set<raft::NodeId> nodes;
    std::size_t most = 0;
  };
  Grammar grammar = default_grammar();
  for (const bool asked : {false, true}) {
    grammar.majority_may_be_down = asked;
    Down down;
    for (std::uint64_t seed = 1; seed <= 10; ++seed)
      observe(generate(grammar, {seed}, {.faults = {"kill"}, .nodes = {3}, .rate = 5}), down);
    EXPECT_EQ(down.most, asked ? 3U : 1U);
  }
}

}  // namespace
}  // namespace search
