// SPDX-License-Identifier: Apache-2.0
#include <csignal>

#include <gtest/gtest.h>

#include "orchestrator/search/campaign/trial.h"

namespace search {
namespace {

TEST(CrashOfSquall, is_a_failure_of_its_own_raft_which_runs_in_that_process) {
  TrialRequest request;
  request.options.simulate = true;
  const Trial trial = trial_without_result(request, {.signal = SIGABRT});
  EXPECT_EQ(trial.verdict, TrialVerdict::fail);
  EXPECT_EQ(trial.check, "no_crash");
}

TEST(CrashOfSquall, accuses_no_node_of_another_kind) {
  TrialRequest request;
  request.options.simulate = true;
  request.scenario.cluster.settings.kind = scenario::NodeKind{.source = "lab:solution"};
  for (const int signal : {SIGSEGV, SIGABRT})
    EXPECT_EQ(trial_without_result(request, {.signal = signal}).verdict,
              TrialVerdict::harness_error);
}

}  // namespace
}  // namespace search
