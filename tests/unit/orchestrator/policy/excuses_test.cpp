// SPDX-License-Identifier: Apache-2.0
// Each excuse has a class of rules, a set of nodes and an end. For every rule, a violation outside
// any of the three must fail.
#include <functional>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/policy/policy.h"
#include "tests/unit/orchestrator/workloads/written_run.h"

namespace workloads {
namespace {

using node::DiskEffect;

// The cause always hits n2.
struct Claim {
  std::string id;
  std::function<bool(const Rule&)> covers;
  bool is_local = false;  // false: the harm spreads to the other nodes
  std::function<void(WrittenRun&)> cause;
  std::function<void(WrittenRun&)> end;
  node::Promises promises{};
};

auto permitting(unsigned excuse) {
  return [excuse](const Rule& rule) { return rule.permits(excuse); };
}
auto starting(const std::string& fault) {
  return [fault](WrittenRun& run) { run.begin_fault(fault); };
}
auto healing(const std::string& fault) {
  return [fault](WrittenRun& run) { run.heal(fault); };
}
auto reporting(DiskEffect effect) {
  return [effect](WrittenRun& run) { run.report_disk(2, effect, "log"); };
}
void wipe(WrittenRun& run) {
  run.end_process(2, node::ProcessEnd::wiped);
}
void just_wait(WrittenRun& /*run*/) {}

std::vector<Claim> claims() {
  const auto any = [](const Rule&) { return true; };
  const auto skew = [](WrittenRun& run) {
    node::SetClock fast;
    fast.skew = std::chrono::seconds(1);
    run.begin_fault("clock", fast);
  };
  const auto kill = [](WrittenRun& run) { run.end_process(2, node::ProcessEnd::killed); };
  const auto reply_unclearly = [](WrittenRun& run) {
    run.happen(evidence::RepliedUnclearly{
        {"write", "{}", "", node::UnclearReply::Doubt::may_be_success}, 1, run.now()});
  };
  return {
      {"unclear_reply", permitting(by::kUnclearReply), false, reply_unclearly, just_wait},
      {"power_loss",
       permitting(by::kLostWrite),
       false,
       &WrittenRun::power_loss,
       just_wait,
       {.survives_power_loss = false}},
      {"failover",
       permitting(by::kLostWrite),
       false,
       kill,
       just_wait,
       {.survives_failover = false}},
      {"explained_output", permitting(by::kListedFault), true, starting("slow"), healing("slow")},
      {"hindered", permitting(by::kSlowNode), false, starting("pause"), healing("pause")},
      {"fast_clock", permitting(by::kFastClock), false, skew, healing("clock")},
      {"disk_fault", permitting(by::kDiskFault), true, reporting(DiskEffect::damaged), wipe},
      {"damage", permitting(by::kOwnDamage), true, reporting(DiskEffect::damaged), wipe},
      {"damage", any, false, reporting(DiskEffect::torn), wipe},
      {"supervisor", any, false, reporting(DiskEffect::differed), wipe},
  };
}

// The violation has every fact that any excuse looks for.
std::string excuse_at(const WrittenRun& run, const Rule& rule, unsigned node, raft::Time seen) {
  replay::Replay replay;
  run.tell(replay);
  const raft::Time since = seen - std::chrono::milliseconds(200);
  Violation violation{.broken = {rule}, .account = {}, .seen = seen};
  violation.nodes.emplace_back().node = raft::NodeId{node};
  violation.missing = Write{since, raft::NodeId{node}};
  violation.late = violation.early = Timing{since, std::chrono::milliseconds(1)};
  violation.stopped_by = node::DiskExcuse::damage;
  violation.explained_by = {"slow"};
  return std::string(Policy(replay, {}).excuse_for(violation).value_or(Excuse{}).id);
}

TEST(Excuses, hold_only_for_their_rules_nodes_and_time) {
  for (const Claim& claim : claims()) {
    WrittenRun run("set", claim.promises);
    run.wait(60'000);
    const raft::Time before = run.now();
    run.wait(60'000);
    claim.cause(run);
    run.wait(100);
    const raft::Time during = run.now();
    run.wait(100);
    claim.end(run);
    run.wait(60'000);
    int excused = 0;
    for (const Rule* rule : all_rules()) {
      SCOPED_TRACE(claim.id + " for " + std::string(rule->id));
      const bool applies = excuse_at(run, *rule, 2, during) == claim.id;
      excused += applies ? 1 : 0;
      EXPECT_TRUE(!applies || claim.covers(*rule));
      EXPECT_TRUE(!claim.is_local || excuse_at(run, *rule, 1, during) != claim.id);
      EXPECT_EQ(excuse_at(run, *rule, 2, before), "");
      // The wipe that ends some causes is an excuse of its own.
      const std::string later = excuse_at(run, *rule, 2, run.now());
      EXPECT_TRUE(later.empty() || (later == "wipe" && rule->permits(by::kWipe))) << later;
    }
    EXPECT_GT(excused, 0) << claim.id;
  }
}

// These faults can have caused nothing that happens later.
std::vector<std::function<void(WrittenRun&)>> unrelated_faults() {
  const auto of_links = [](proxy::Fault effect) {
    return [effect](WrittenRun& run) {
      const proxy::Rule rule{"harmless", {}, effect};
      run.happen(evidence::FaultStarted{rule.id, "delay", {}, rule});
      run.wait(100);
      run.heal(rule.id);
    };
  };
  const auto long_ago = [](const std::function<void(WrittenRun&)>& fault) {
    return [fault](WrittenRun& run) {
      fault(run);
      run.wait(120'000);
    };
  };
  proxy::Delay short_delay;
  short_delay.latency = std::chrono::milliseconds(1);
  return {of_links(short_delay),
          of_links(proxy::Duplicate{}),
          long_ago(&WrittenRun::power_loss),
          long_ago([](WrittenRun& run) { run.end_process(2, node::ProcessEnd::killed); }),
          long_ago([](WrittenRun& run) { run.happen(evidence::Stalled{3'000'000}); }),
          long_ago([](WrittenRun& run) {
            run.begin_fault(std::string(evidence::FaultStarted::kRecovery));
            run.heal(std::string(evidence::FaultStarted::kRecovery));
          })};
}

TEST(Excuses, none_takes_an_unrelated_fault_for_the_cause_of_a_bug) {
  std::vector<node::Promises> kinds{{.fresh_reads = false, .fresh_set_reads = false},
                                    {.writes_once = false},
                                    {.events = node::Delivery::at_least_once},
                                    {.events = node::Delivery::at_most_once},
                                    {.departs_from = {std::string(kReadQuorum.id)}}};
  for (const Claim& claim : claims())
    if (!std::ranges::contains(kinds, claim.promises)) kinds.push_back(claim.promises);
  for (const node::Promises& promises : kinds) {
    for (const auto& fault : unrelated_faults()) {
      WrittenRun run("set", promises);
      run.wait(60'000);
      fault(run);
      run.wait(300);
      for (const Rule* rule : all_rules()) {
        const bool is_waived = status_of(*rule, {promises}).is_waived_by(RuleStatus::kind) ||
                               (!promises.writes_once && rule->permits(by::kUnseenWrite));
        if (is_waived) continue;
        EXPECT_EQ(excuse_at(run, *rule, 2, run.now()), "") << rule->id;
      }
    }
  }
}

TEST(Excuses, a_wipe_explains_nothing_once_the_servers_have_removed_the_node) {
  const auto excuse_after = [](bool is_removed, bool has_follower_heard) {
    const std::vector<raft::NodeId> all{{1}, {2}, {3}};
    const evidence::NamedMembers fewer{{{1}, {3}}, {}};
    WrittenRun run("set");
    run.elect(1);
    for (const unsigned node : {1U, 2U, 3U})
      run.name_members(node, evidence::NamedMembers{all, {}});
    if (is_removed) run.name_members(1, fewer);
    wipe(run);
    if (has_follower_heard) run.name_members(3, fewer);
    run.elect(3);
    return excuse_at(run, kUnmet, 1, run.now());
  };
  EXPECT_EQ(excuse_after(true, true), "");
  EXPECT_EQ(excuse_after(true, false), "wipe");
  EXPECT_EQ(excuse_after(false, false), "wipe");
}

TEST(Excuses, an_unmodelled_call_explains_no_lost_write) {
  WrittenRun run("set");
  run.happen(evidence::DiskEvent{raft::NodeId{2}, {DiskEffect::differed, {}, "", "rdtsc"}});
  for (const Rule* rule : all_rules()) {
    if (rule->rule_class != Rule::safety || !rule->permits(by::kLostWrite) ||
        rule->permits(by::kFastClock | by::kListedFault))
      continue;
    EXPECT_EQ(excuse_at(run, *rule, 2, run.now()), "") << rule->id;
  }
  EXPECT_EQ(excuse_at(run, kCrashed, 2, run.now()), "supervisor");
  EXPECT_EQ(excuse_at(run, kCrashed, 1, run.now()), "");
  EXPECT_EQ(excuse_at(run, kMemberBehind, 2, run.now()), "supervisor");
  EXPECT_EQ(excuse_at(run, kMemberBehind, 1, run.now()), "");
}

TEST(Excuses, a_kind_says_how_long_a_deposed_leader_may_lose_writes) {
  for (const int seconds : {5, 20}) {
    node::Promises promises{.survives_failover = false};
    promises.deposed_within = std::chrono::seconds(seconds);
    WrittenRun run("set", promises);
    run.elect(1);
    run.wait(5'000);
    run.elect(2);
    run.wait(15'000);
    EXPECT_EQ(excuse_at(run, *find_rule("set.lost_write"), 1, run.now()),
              seconds == 20 ? "failover" : "");
  }
}

}  // namespace
}  // namespace workloads
