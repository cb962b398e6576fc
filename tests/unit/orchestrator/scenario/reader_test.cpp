// SPDX-License-Identifier: Apache-2.0
// Reads everything but the steps, and rejects invalid values. reader_steps_test.cpp tests the
// steps.
#include "orchestrator/scenario/reader.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/scenario/start_date.h"
#include "tests/unit/orchestrator/scenario/texts.h"

namespace scenario {
namespace {

using std::chrono::milliseconds;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::SizeIs;

std::vector<std::string> line_errors(std::string_view lines) {
  return errors_of(with_lines(lines));
}

TEST(Reader, fills_in_every_default) {
  const Scenario s = good("version: 1\nname: x\nsteps: [heal: all]\n");
  Scenario expected;
  expected.name = "x";
  expected.steps.push_back({HealStep{}, "", 0});
  EXPECT_EQ(s, expected);
  EXPECT_EQ(s.cluster.nodes, 3U);
  EXPECT_FALSE(s.workload.has_value());
  EXPECT_EQ(s.steps.front().line, 3);
}

TEST(Reader, a_threshold_of_outages_selects_a_class_a_queue_or_both) {
  const auto line = [](std::string_view selector) {
    return fmt::format(
        "workload: {{clients: 1}}\nthresholds: {{availability_gap: [max < 2s for {}]}}", selector);
  };
  const auto selected = [&](std::string_view selector) {
    const Scenario s = good(with_lines(line(selector)));
    const Threshold& threshold = s.thresholds.availability_gap.at(0);
    return std::vector{threshold.of, threshold.queue};
  };
  EXPECT_THAT(selected("writes"), ElementsAre("writes", ""));
  EXPECT_THAT(selected("q12"), ElementsAre("", "q12"));
  EXPECT_THAT(selected("fetches of q1"), ElementsAre("fetches", "q1"));
  EXPECT_THAT(selected("fetches  of  q1"), ElementsAre("fetches", "q1"));
  for (const char* wrong : {"", "q", "q1x", "fetching", "fetching of q1", "fetches of", "of q1",
                            "fetches q1", "fetches in q1", "q1 of q2", "fetches of writes"})
    EXPECT_THAT(line_errors(line(wrong)), SizeIs(1)) << wrong;
}

TEST(Reader, reads_the_top_level_keys) {
  const Scenario s = good(
      "version: 1\nname: \"a: b\"\ndescription: one, two\n  and three\ntags: [x, y]\n"
      "seed: 18446744073709551615\ntime_limit: 2m\ndeliver_stale: true\n"
      "finish: {converge: false, timeout: 3s}\nchecks: [no_crash, election_safety]\n"
      "steps: [sleep: 1s]\n");
  EXPECT_EQ(s.name, "a: b");
  EXPECT_EQ(s.description, "one, two and three");
  EXPECT_THAT(s.tags, ElementsAre("x", "y"));
  EXPECT_EQ(s.seed, 18446744073709551615U);
  EXPECT_EQ(s.time_limit, std::chrono::minutes(2));
  EXPECT_TRUE(s.deliver_stale);
  EXPECT_EQ(s.finish, (Finish{.converge = false, .timeout = milliseconds(3000)}));
  EXPECT_THAT(s.checks, ElementsAre("no_crash", "election_safety"));
}

TEST(Reader, knows_every_check) {
  for (const std::string& name : checks::check_names()) {
    EXPECT_THAT(good(with_lines(fmt::format("checks: [{}]", name))).checks, ElementsAre(name));
  }
  EXPECT_THAT(good(with_lines("checks: all")).checks, IsEmpty());
}

TEST(Reader, reads_the_cluster) {
  const ClusterSpec c =
      good(with_lines("cluster: {nodes: 101, profile: default, noop_on_election: false,\n"
                      "  election_timeout: {min: 1500us, max: 2s}, heartbeat_interval: 1ms,\n"
                      "  pre_vote: false, check_quorum: false, leader_stickiness: false,\n"
                      "  reads: log, snapshot_threshold: 7, trailing_entries: 0,\n"
                      "  snapshot_chunk_bytes: 1, max_append_entries: 2, max_append_bytes: 3,\n"
                      "  max_in_flight: 4, max_in_flight_bytes: 5, max_uncommitted_bytes: 6,\n"
                      "  max_sessions: 8}"))
          .cluster;
  EXPECT_EQ(c.nodes, 101U);
  EXPECT_EQ(c.profile, Profile::default_profile);
  EXPECT_EQ(c.max_sessions, 8U);
  NodeSettings expected{.raft = {}, .snapshot_threshold = 7};
  expected.raft.election_timeout_min = std::chrono::microseconds(1500);
  expected.raft.election_timeout_max = milliseconds(2000);
  expected.raft.heartbeat_interval = milliseconds(1);
  expected.raft.trailing_entries = 0;
  expected.raft.snapshot_chunk_bytes = 1;
  expected.raft.max_append_entries = 2;
  expected.raft.max_append_bytes = 3;
  expected.raft.max_in_flight = 4;
  expected.raft.max_in_flight_bytes = 5;
  expected.raft.max_uncommitted_bytes = 6;
  EXPECT_EQ(c.settings, expected);
}

TEST(Reader, profiles_match_those_of_the_raft_library) {
  const ClusterSpec usual = good(with_lines("cluster: {nodes: 3}")).cluster;
  EXPECT_EQ(usual.settings.raft, raft::default_profile({}));
  EXPECT_EQ(usual.settings.snapshot_threshold, 10'000U);
  const ClusterSpec paper = good(with_lines("cluster: {profile: figure2}")).cluster;
  EXPECT_EQ(paper.settings.raft, raft::Settings{});
  EXPECT_EQ(paper.settings.snapshot_threshold, 0U);
  EXPECT_EQ(paper.max_sessions, 0U);
}

TEST(Reader, reads_the_first_configuration) {
  const auto members = [](const char* words) {
    return first_configuration(good(with_lines(words)).cluster);
  };
  const raft::NodeId one{1}, two{2}, three{3}, four{4};
  EXPECT_EQ(members("cluster: {nodes: 2}"), (raft::Configuration{{one, two}, {}, {}}));
  EXPECT_EQ(members("cluster: {nodes: 4, voters: [n3, n1], learners: [n4]}"),
            (raft::Configuration{{one, three}, {}, {four}}));
  EXPECT_EQ(members("cluster: {nodes: 4, learners: [n4, n2]}"),
            (raft::Configuration{{one, three}, {}, {two, four}}));
}

TEST(Reader, rejects_impossible_first_configurations) {
  EXPECT_THAT(line_errors("cluster: {voters: [n1, n2], learners: [n2]}"),
              ElementsAre("3:29: a node is both voter and learner"));
  EXPECT_THAT(line_errors("cluster: {nodes: 1, learners: [n1]}"),
              ElementsAre("3:21: all nodes are learners: at least one must be a voter"));
  EXPECT_THAT(line_errors("cluster: {voters: []}"),
              ElementsAre("3:19: expected a list of nodes, found an empty list"));
  EXPECT_THAT(line_errors("cluster: {voters: n1}"),
              ElementsAre("3:19: expected a list of nodes, found 'n1'; write voters: [n1]"));
  EXPECT_THAT(line_errors("cluster: {voters: [n1, n1]}"),
              ElementsAre("3:24: node 'n1' is listed twice"));
  EXPECT_THAT(line_errors("cluster: {voters: [n4]}"),
              ElementsAre("3:20: no node 'n4': the cluster has n1 to n3"));
}

TEST(Reader, rejects_read_modes_without_their_requirements) {
  EXPECT_THAT(line_errors("cluster: {noop_on_election: false}"),
              ElementsAre(HasSubstr("3:11: reads: read_index needs noop_on_election")));
  EXPECT_THAT(line_errors("cluster: {profile: figure2, reads: read_index}"),
              ElementsAre(HasSubstr("3:29: reads: read_index needs noop_on_election")));
  EXPECT_THAT(line_errors("cluster: {leader_stickiness: false, reads: lease}"),
              ElementsAre(HasSubstr("3:37: reads: lease needs leader_stickiness")));
  EXPECT_THAT(line_errors("cluster: {max_clock_drift: 5}"),
              ElementsAre(HasSubstr("3:11: max_clock_drift has no effect without reads: lease")));
  EXPECT_THAT(line_errors("cluster: {reads: lease, max_clock_drift: 100}"),
              ElementsAre(HasSubstr("3:42: expected a number from 0 to 99")));
  EXPECT_THAT(line_errors("cluster: {reads: leases}"),
              ElementsAre(HasSubstr("3:18: expected one of log, read_index, lease, found "
                                    "'leases'; did you mean 'lease'?")));
  EXPECT_THAT(line_errors("cluster: {reads: lease, max_clock_drift: 5}"), IsEmpty());
}

TEST(Reader, reads_by_lease_need_matching_settings_on_all_nodes) {
  constexpr const char* kWhy = "reads: lease must be set on all nodes or on none";
  EXPECT_THAT(line_errors("cluster: {reads: lease, node_settings: {n2: {leader_stickiness: false,\n"
                          "  reads: log}}}"),
              ElementsAre(AllOf(HasSubstr("3:25: "), HasSubstr(kWhy))));
  EXPECT_THAT(
      line_errors("cluster: {reads: lease, node_settings: {n2: {election_timeout: 100ms}}}"),
      ElementsAre(HasSubstr(kWhy)));
  EXPECT_THAT(line_errors("cluster: {reads: lease, node_settings: {n2: {reads: log}}}"),
              ElementsAre(HasSubstr(kWhy)));
  EXPECT_THAT(line_errors("cluster: {node_settings: {n2: {reads: lease}}}"),
              ElementsAre(HasSubstr(kWhy)));
  EXPECT_THAT(
      line_errors("cluster: {reads: lease, node_settings: {n2: {election_timeout: 200ms}}}"),
      ElementsAre(HasSubstr(kWhy)));
  EXPECT_THAT(line_errors("cluster: {reads: lease, node_settings: {n2: {election_timeout:\n"
                          "  {min: 150ms, max: 400ms}}}}"),
              IsEmpty());
}

TEST(Reader, rejects_limits_of_zero_and_limits_above_the_frame_size) {
  for (const char* limit :
       {"max_append_entries", "max_append_bytes", "max_in_flight", "max_in_flight_bytes",
        "max_uncommitted_bytes", "snapshot_chunk_bytes"}) {
    EXPECT_THAT(line_errors(fmt::format("cluster: {{{}: 0}}", limit)),
                ElementsAre(HasSubstr("expected a number from 1 to ")))
        << limit;
  }
  EXPECT_THAT(line_errors("cluster: {max_append_bytes: 16777217}"), SizeIs(1));
  EXPECT_THAT(line_errors("cluster: {snapshot_chunk_bytes: 16777217}"), SizeIs(1));
}

TEST(Reader, keys_override_the_profile) {
  EXPECT_TRUE(good(with_lines("cluster: {nodes: 3}")).cluster.settings.raft.noop_on_election);
  EXPECT_FALSE(
      good(with_lines("cluster: {profile: figure2}")).cluster.settings.raft.noop_on_election);
  EXPECT_TRUE(good(with_lines("cluster: {noop_on_election: true, profile: figure2}"))
                  .cluster.settings.raft.noop_on_election);
}

TEST(Reader, node_settings_inherit_from_the_cluster) {
  const ClusterSpec c =
      good(with_lines("cluster: {node_settings: {n3: {election_timeout: 202ms}}, nodes: 3,\n"
                      "          heartbeat_interval: 40ms, profile: figure2}"))
          .cluster;
  ASSERT_THAT(c.node_settings, SizeIs(1));
  NodeSettings expected{.raft = {}, .snapshot_threshold = 0};
  expected.raft.election_timeout_min = milliseconds(202);
  expected.raft.election_timeout_max = milliseconds(202);
  expected.raft.heartbeat_interval = milliseconds(40);
  EXPECT_EQ(c.node_settings.at(raft::NodeId{3}), expected);
  EXPECT_EQ(settings_of(c, raft::NodeId{3}), expected);
  EXPECT_EQ(settings_of(c, raft::NodeId{1}), c.settings);
}

TEST(Reader, reads_the_workload) {
  const auto w =
      good(
          with_lines("workload: {clients: 2, rate: 12.5, keys: 3, mix: {put: 7},\n"
                     "  reads_from: any, value_size: 256, request_timeout: 1s, give_up_after: 1h}"))
          .workload;
  EXPECT_EQ(w, (WorkloadSpec{.clients = 2,
                             .rate = 12.5,
                             .keys = 3,
                             .mix = {.read = 0, .put = 7, .append = 0, .cas = 0},
                             .reads_from = WorkloadSpec::ReadsFrom::any,
                             .value_bytes = 256,
                             .request_timeout = milliseconds(1000),
                             .give_up_after = std::chrono::hours(1)}));
  EXPECT_EQ(good(with_lines("workload: {}")).workload, WorkloadSpec{});
  EXPECT_THAT(line_errors("workload: {reads_from: any}\ncluster: {profile: figure2}"),
              ElementsAre(HasSubstr("3:12: reads_from: any needs reads: read_index or lease on "
                                    "every node")));
  EXPECT_THAT(line_errors("workload: {reads_from: any}\n"
                          "cluster: {node_settings: {n2: {reads: log}}}"),
              SizeIs(1));
}

TEST(Reader, suggests_a_key_for_an_unknown_one) {
  EXPECT_THAT(line_errors("cluster: {nodes: 5, electon_timeout: 1s}"),
              ElementsAre("3:21: unknown key 'electon_timeout' in cluster; did you mean "
                          "'election_timeout'?"));
  EXPECT_THAT(line_errors("cluster: {servers: 5}"),
              ElementsAre("3:11: unknown key 'servers' in cluster; did you mean 'nodes'?"));
  EXPECT_THAT(line_errors("qwerty: 1"),
              ElementsAre(testing::StartsWith("3:1: unknown key 'qwerty' in the scenario; ")));
  EXPECT_THAT(line_errors("\"a\\nb\": 1"),
              ElementsAre(testing::StartsWith("3:1: unknown key 'a b' in the scenario; ")));
}

TEST(Reader, reports_missing_keys_unless_they_are_misspelled) {
  EXPECT_THAT(errors_of("name: x\nsteps: [sleep: 1s]\n"),
              ElementsAre("1:1: the scenario needs 'version': add 'version: 1'"));
  EXPECT_THAT(errors_of("version: 1\nnane: x\nstep: [sleep: 1s]\n"),
              ElementsAre("2:1: unknown key 'nane' in the scenario; did you mean 'name'?",
                          "3:1: unknown key 'step' in the scenario; did you mean 'steps'?"));
  EXPECT_THAT(errors_of("{}"), SizeIs(3));
}

TEST(Reader, rejects_values_of_the_wrong_type) {
  EXPECT_THAT(errors_of("- a\n"),
              ElementsAre("1:1: expected a map for the scenario, found a list"));
  EXPECT_THAT(errors_of("hello\n"),
              ElementsAre("1:1: expected a map for the scenario, found 'hello'"));
  EXPECT_THAT(errors_of("---\n"), ElementsAre(HasSubstr("found nothing")));
  EXPECT_THAT(
      line_errors("cluster: 5"),
      ElementsAre("3:10: expected a map for cluster, found '5'; for example, cluster: {nodes: 3}"));
  EXPECT_THAT(
      line_errors("cluster:"),
      ElementsAre(
          "3:1: expected a map for cluster, found nothing; for example, cluster: {nodes: 3}"));
  EXPECT_THAT(line_errors("tags: x"),
              ElementsAre("3:7: expected a list of texts, found 'x'; write tags: [x]"));
  EXPECT_THAT(line_errors("tags: []"),
              ElementsAre("3:7: expected a list of texts, found an empty list"));
  EXPECT_THAT(
      errors_of("version: 1\nname: x\nsteps: {sleep: 1s}\n"),
      ElementsAre("3:8: expected a list of steps, found a map; for example, steps: [{sleep: 1s}]"));
  EXPECT_THAT(errors_of("version: 1\nname: x\nsteps: []\n"),
              ElementsAre("3:8: expected a list of steps, found an empty list"));
  EXPECT_THAT(errors_of("version: 2\nname: x\nsteps: [sleep: 1s]\n"),
              ElementsAre("1:10: expected 1, found '2'"));
}

TEST(Reader, rejects_numbers_that_are_not_plain_decimals) {
  const auto error = [](std::string_view value) {
    const auto errors = line_errors(fmt::format("cluster: {{nodes: {}}}", value));
    return errors.size() == 1 ? errors.front() : fmt::format("{} errors", errors.size());
  };
  const std::string expected = "3:18: expected a number from 1 to 101, found ";
  EXPECT_EQ(error("010"), expected + "'010': write it without leading zeros");
  EXPECT_EQ(error("0x10"), expected + "'0x10': write it in decimal");
  EXPECT_EQ(error("1e1"), expected + "'1e1': write it without an exponent");
  EXPECT_EQ(error("1_0"), expected + "'1_0': write digits only");
  EXPECT_EQ(error("\"5\""), expected + "'5': remove the quotes");
  EXPECT_EQ(error("+5"), expected + "'+5'");
  EXPECT_EQ(error("-5"), expected + "'-5'");
  EXPECT_EQ(error("5.0"), expected + "'5.0'");
  EXPECT_EQ(error("five"), expected + "'five'");
  EXPECT_EQ(error("0"), expected + "'0'");
  EXPECT_EQ(error("102"), expected + "'102'");
  EXPECT_EQ(error("99999999999999999999999999"), expected + "'99999999999999999999999999'");
  EXPECT_EQ(error("[5]"), expected + "a list; for example, nodes: 3");
  EXPECT_EQ(error(""),
            "3:11: expected a number from 1 to 101, found nothing; for example, nodes: 3");
  EXPECT_THAT(line_errors("seed: 18446744073709551616"), SizeIs(1));
  EXPECT_THAT(line_errors("workload: {rate: 1000001}"), SizeIs(1));
  EXPECT_THAT(line_errors("workload: {rate: .5}"), SizeIs(1));
  EXPECT_THAT(line_errors("workload: {rate: 1.}"), SizeIs(1));
  EXPECT_THAT(line_errors("workload: {rate: nan}"), SizeIs(1));
  EXPECT_THAT(line_errors("workload: {rate: 00.5}"), SizeIs(1));
}

TEST(Reader, rejects_a_time_limit_below_the_sum_of_the_sleeps) {
  const std::string sleeps =
      "steps:\n  - sleep: 2s\n  - repeat: {times: 3, steps: [{sleep: 1s}, {sleep: 500ms}]}\n";
  const auto errors = [&](const std::string& lines) {
    return errors_of("version: 1\nname: n\n" + lines + sleeps);
  };
  EXPECT_THAT(
      errors("time_limit: 6s\n"),
      ElementsAre("3:1: the steps sleep for 6500ms in all, longer than the time_limit of 6s"));
  EXPECT_THAT(errors("time_limit: 7s\n"), IsEmpty());
  EXPECT_THAT(errors_of("version: 1\nname: n\nsteps:\n  - repeat: {times: 1000000, steps: "
                        "[{repeat: {times: 1000000, steps: [{sleep: 24h}]}}]}\n"),
              SizeIs(1));
}

TEST(Reader, reads_durations_with_fractions_and_several_units) {
  const auto read = [](const char* text) {
    return good(with_lines(fmt::format("time_limit: {}", text))).time_limit;
  };
  EXPECT_EQ(read("1m30s"), std::chrono::seconds(90));
  EXPECT_EQ(read("1.5s"), milliseconds(1500));
  EXPECT_EQ(read("1.1s"), milliseconds(1100));
  EXPECT_EQ(read("0.5h"), std::chrono::minutes(30));
  EXPECT_EQ(read("1h2m3.004005s"), std::chrono::microseconds(3'723'004'005));
  EXPECT_EQ(read("24h"), std::chrono::hours(24));
  EXPECT_EQ(read("'7s'"), milliseconds(7000));
}

TEST(Reader, explains_how_to_write_a_duration) {
  const auto error = [](std::string_view value) {
    const auto errors = line_errors(fmt::format("time_limit: {}", value));
    return errors.size() == 1 ? errors.front() : fmt::format("{} errors", errors.size());
  };
  EXPECT_EQ(error("250"), "3:13: a duration needs a unit: 250ms");
  EXPECT_EQ(error("0"), "3:13: a duration needs a unit: 0ms");
  EXPECT_EQ(error("5sec"), "3:13: unknown unit 'sec': a duration ends in us, ms, s, m or h");
  EXPECT_EQ(error("500 ms"), "3:13: expected a duration from 1s to 25h, found '500ms'");
  EXPECT_EQ(error("5 s"), "3:13: a duration has no spaces: write 5s");
  EXPECT_EQ(error("1 min"), "3:13: unknown unit 'min': a duration ends in us, ms, s, m or h");
  EXPECT_EQ(error("30s1m"), "3:13: '30s1m' must begin with its largest unit");
  EXPECT_EQ(error("2s2s"), "3:13: '2s2s' must begin with its largest unit");
  EXPECT_EQ(error("2.0000005s"), "3:13: '2.0000005s' is not a whole number of microseconds");
  EXPECT_EQ(error("5\u00a0s"),
            "3:13: unknown unit '\\u00a0s': a duration ends in us, ms, s, m or h");
  EXPECT_EQ(error("-5s"), "3:13: expected a duration such as 250ms, found '-5s'");
  EXPECT_EQ(error("soon"), "3:13: expected a duration such as 250ms, found 'soon'");
  EXPECT_EQ(error("05s"), "3:13: expected a duration such as 250ms, found '05s'");
  EXPECT_EQ(error("9999999999h"), "3:13: '9999999999h' is too long");
  EXPECT_EQ(error("26h"), "3:13: expected a duration from 1s to 25h, found '26h'");
  EXPECT_EQ(error("999ms"), "3:13: expected a duration from 1s to 25h, found '999ms'");
  EXPECT_EQ(error("{s: 1}"), "3:13: expected a duration from 1s to 25h, found a map");
}

TEST(Reader, names_a_key_that_lacks_the_space_after_its_colon) {
  const std::string hint = ": a space is missing after ";
  EXPECT_THAT(errors_of(with_steps("  - sleep:5s\n")), ElementsAre(HasSubstr(hint + "'sleep:'")));
  EXPECT_THAT(errors_of(with_steps("  - {fault:kill, target: n1}\n")),
              ElementsAre(HasSubstr(hint + "'fault:'")));
  EXPECT_THAT(line_errors("cluster: {nodes:5}"), ElementsAre(HasSubstr(hint + "'nodes:'")));
  EXPECT_THAT(line_errors("cluster:\n  nodes:5"), ElementsAre(HasSubstr(hint + "'nodes:'")));
  EXPECT_THAT(line_errors("time_limit:5s"),
              ElementsAre("3:1: a space is missing after 'time_limit:'"));
}

TEST(Reader, names_an_invisible_character_in_a_key) {
  EXPECT_THAT(line_errors("cluster: {no\u200bdes: 5}"),
              ElementsAre("3:11: the key 'nodes' contains an invisible character (U+200B): type "
                          "the key again"));
  EXPECT_THAT(line_errors("\u00a0seed: 5"), ElementsAre(HasSubstr("(U+00A0)")));
}

TEST(Reader, rejects_other_spellings_of_booleans) {
  for (const char* word : {"yes", "no", "on", "off", "True", "FALSE", "1", "'true'", "~", "[]"}) {
    EXPECT_THAT(line_errors(fmt::format("deliver_stale: {}", word)),
                ElementsAre(HasSubstr("expected true or false, found ")))
        << word;
  }
}

TEST(Reader, rejects_empty_and_overlong_texts) {
  EXPECT_THAT(line_errors("description: ''"),
              ElementsAre("3:14: expected a text of at most 2000 characters, found ''"));
  EXPECT_THAT(line_errors("description: [a]"), SizeIs(1));
  EXPECT_THAT(line_errors("description: " + std::string(2000, 'x')), IsEmpty());
  std::string accents;
  for (int i = 0; i < 2000; ++i)
    accents += "é";  // 4000 bytes
  EXPECT_THAT(line_errors("description: " + accents), IsEmpty());
  EXPECT_THAT(line_errors("description: " + std::string(2001, 'x')),
              ElementsAre("3:14: expected a text of at most 2000 characters, found 2001"));
}

TEST(Reader, rejects_unknown_words) {
  EXPECT_THAT(line_errors("cluster: {profile: figur2}"),
              ElementsAre("3:20: expected one of default, figure2, found 'figur2'; did you mean "
                          "'figure2'?"));
  EXPECT_THAT(line_errors("checks: [election_safty]"),
              ElementsAre(HasSubstr("found 'election_safty'; did you mean 'election_safety'?")));
  EXPECT_THAT(line_errors("checks: some"),
              ElementsAre("3:9: expected all, or a list of checks, found 'some'; for example, "
                          "checks: [linearizable]"));
  EXPECT_THAT(line_errors("checks: [no_crash, no_crash]"),
              ElementsAre("3:20: check 'no_crash' is listed twice"));
  EXPECT_THAT(line_errors("checks: []"), SizeIs(1));
}

TEST(Reader, rejects_contradictory_timeouts) {
  EXPECT_THAT(line_errors("cluster: {election_timeout: {min: 300ms, max: 150ms}}"),
              ElementsAre("3:30: election_timeout: min 300ms is greater than max 150ms"));
  EXPECT_THAT(line_errors("cluster: {election_timeout: {min: 300ms}}"),
              ElementsAre("3:29: election_timeout needs 'max'"));
  EXPECT_THAT(line_errors("cluster: {heartbeat_interval: 150ms}"),
              ElementsAre(HasSubstr("3:11: heartbeat_interval 150ms is not less than "
                                    "election_timeout 150ms")));
  EXPECT_THAT(line_errors("cluster: {election_timeout: 50ms}"),
              ElementsAre(HasSubstr("3:11: heartbeat_interval 50ms is not less than")));
  EXPECT_THAT(line_errors("cluster: {node_settings: {n2: {election_timeout: 10ms}}}"),
              ElementsAre(HasSubstr("3:32: heartbeat_interval 50ms is not less than")));
  EXPECT_THAT(line_errors("workload: {request_timeout: 5s, give_up_after: 4s}"),
              ElementsAre("3:33: give_up_after 4s is less than request_timeout 5s"));
  EXPECT_THAT(
      line_errors("workload: {mix: {read: 0}}"),
      ElementsAre("3:18: mix: at least one of read, put, append, cas must be greater than 0"));
}

TEST(Reader, rejects_settings_of_unknown_nodes) {
  EXPECT_THAT(line_errors("cluster: {nodes: 3, node_settings: {n4: {heartbeat_interval: 1ms}}}"),
              ElementsAre("3:37: no node 'n4': the cluster has n1 to n3"));
  EXPECT_THAT(line_errors("cluster: {node_settings: {server: {}}}"),
              ElementsAre("3:27: expected a node such as n1, found 'server'"));
  EXPECT_THAT(line_errors("cluster: {node_settings: {n1: {nodes: 1}}}"),
              ElementsAre(testing::StartsWith("3:32: unknown key 'nodes' in n1; the keys are ")));
}

TEST(Reader, reports_all_errors_by_position) {
  EXPECT_THAT(errors_of("version: 1\nname: x\nsteps:\n  - sleep: 5\n  - hael: all\n"
                        "cluster: {nodes: 0}\nseed: -1\nname: y\n"),
              ElementsAre(HasSubstr("4:12: a duration needs a unit"),
                          HasSubstr("5:5: unknown key 'hael' in a step; did you mean 'heal'?"),
                          HasSubstr("6:18: expected a number from 1 to 101"),
                          HasSubstr("7:7: expected a number"),
                          HasSubstr("8:1: key 'name' is a duplicate")));
}

TEST(Reader, reports_at_most_twenty_errors) {
  std::string steps;
  for (int i = 0; i < 30; ++i) {
    steps += "  - sleep: 5\n";
  }
  const auto errors = errors_of(with_steps(steps));
  ASSERT_THAT(errors, SizeIs(kMaxErrors));
  EXPECT_EQ(errors[18], "23:12: a duration needs a unit: 5ms");
  EXPECT_EQ(errors[19], "24:12: this and 10 more errors are not shown");
}

TEST(Reader, a_truncated_file_has_no_errors_about_missing_keys) {
  EXPECT_THAT(errors_of("version: 1\nname: \"x\nsteps:\n"),
              ElementsAre("2:7: the closing quote is missing on this line"));
}

TEST(Reader, names_the_file_in_errors) {
  const ReadResult result = read_scenario(std::filesystem::path("/nonexistent/x.yaml"));
  const auto* errors = std::get_if<Errors>(&result);
  ASSERT_NE(errors, nullptr);
  EXPECT_EQ(errors->front().text(),
            "/nonexistent/x.yaml:1:1: cannot read the file: No such file or directory");
}

TEST(StartDate, may_have_an_offset_from_utc) {
  EXPECT_EQ(date_text(parse_date("2026-03-01T01:00:00+02:30").value()), "2026-02-28T22:30:00Z");
  EXPECT_EQ(date_text(parse_date("2026-03-01T01:00:00-08:00").value()), "2026-03-01T09:00:00Z");
  EXPECT_FALSE(parse_date("2026-03-01T01:00:00+24:00"));
}

}  // namespace
}  // namespace scenario
