// SPDX-License-Identifier: Apache-2.0
// The check disk_faults_took_effect, and the failures that the supervisor may have caused.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>

#include "tests/unit/orchestrator/checks/run_folder.h"

namespace checks {
namespace {

class DiskFaults : public testing::Test {
 protected:
  DiskFaults() {
    run_.fault("run_started", R"("scenario":"s","seed":1,"cluster":"processes","nodes":3)");
    run_.fault("node_started", R"("node":"n1","inc":1)");
  }

  void report(std::size_t node, const std::string& effect) {
    run_.fault("disk", fmt::format(R"("node":"n{}","effect":"{}","call":"any","file":".",)"
                                   R"("text":"disk is odd","inc":1)",
                                   node, effect));
  }

  // One effect for each target, from n1 on; empty for a node that has written.
  Verdict after_power_loss(const std::vector<std::string>& effects) {
    std::vector<std::string> targets;
    for (std::size_t node = 1; node <= effects.size(); ++node) {
      run_.fault("node_killed", fmt::format(R"("node":"n{}","inc":1,"how":"power_lost")", node));
      targets.push_back(fmt::format(R"("n{}")", node));
      if (!effects[node - 1].empty()) report(node, effects[node - 1]);
    }
    run_.fault("fault_started", fmt::format(R"("id":"p","fault":"power_loss","targets":[{}])",
                                            fmt::join(targets, ",")));
    return run_.check("disk_faults_took_effect").verdict;
  }

  Verdict after_crash(const std::string& reason) {
    run_.fault("node_exited", fmt::format(R"("node":"n1","inc":1,"expected":false,"exit_code":1,)"
                                          R"("signal":0,"reason":"{}")",
                                          reason));
    return run_.check("no_crash").verdict;
  }

  RunFolder run_;
};

TEST_F(DiskFaults, a_power_loss_needs_one_target_that_has_written) {
  EXPECT_EQ(after_power_loss({""}), Verdict::pass);
  EXPECT_EQ(after_power_loss({"unwritten", ""}), Verdict::pass);
  EXPECT_EQ(after_power_loss({"unwritten"}), Verdict::unknown);
}

TEST_F(DiskFaults, a_power_loss_that_has_removed_bytes_counts_as_an_effect) {
  run_.history("invoke c1/1 put k1", R"("value":"a")");
  run_.history("ok c1/1 put k1", R"("value":"","log_index":2,"term":1,"node":"n1")");
  for (std::size_t node = 1; node <= 3; ++node) {
    run_.fault("node_killed", fmt::format(R"("node":"n{}","inc":1,"how":"power_lost")", node));
    if (node == 1) report(node, "lost");
    report(node, node == 1 ? "unsynced" : "unwritten");
  }
  run_.fault("fault_started", R"("id":"p","fault":"power_loss","targets":["n1","n2","n3"])");
  EXPECT_TRUE(run_.judge().operations.effects.contains("power_loss"));
}

TEST_F(DiskFaults, idle_nodes_matter_if_they_must_hold_an_acknowledged_write) {
  EXPECT_EQ(after_power_loss({"idle", "idle", "idle"}), Verdict::pass);
  run_.history("invoke c1/1 put k1", R"("value":"a")");
  run_.history("ok c1/1 put k1", R"("value":"","log_index":2,"term":1,"node":"n1")");
  EXPECT_EQ(after_power_loss({"idle"}), Verdict::pass);
  EXPECT_EQ(after_power_loss({"idle", "unwritten"}), Verdict::unknown);
}

TEST_F(DiskFaults, a_failure_after_a_difference_from_linux_is_unknown) {
  report(1, "differed");
  EXPECT_EQ(after_crash("oops"), Verdict::unknown);
  EXPECT_THAT(run_.check("no_crash").message,
              testing::StartsWith("n1's disk is odd. That may explain"));
}

TEST_F(DiskFaults, a_refusal_that_the_node_has_outlived_excuses_nothing) {
  report(1, "refused");
  run_.pass(5000);
  EXPECT_EQ(after_crash("oops"), Verdict::fail);
}

TEST_F(DiskFaults, the_words_of_a_node_alone_do_not_blame_the_disk_of_the_machine) {
  EXPECT_EQ(after_crash("write wal: no space left on device"), Verdict::fail);
}

TEST_F(DiskFaults, an_injected_lack_of_room_is_not_blamed_on_the_machine) {
  run_.fault("fault_started", R"("id":"q","fault":"disk_error","targets":["n2"],)"
                              R"("calls":"write","errno":"EDQUOT")");
  EXPECT_EQ(after_crash("n2 says: disk quota exceeded"), Verdict::fail);
}

}  // namespace
}  // namespace checks
