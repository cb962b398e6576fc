// SPDX-License-Identifier: Apache-2.0
// Registers of a kind that promises less than linearizability.
#include <map>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "orchestrator/checks/check.h"

namespace checks {
namespace {

class PromisedRun {
 public:
  using Phase = evidence::Operation::Phase;

  explicit PromisedRun(const node::Promises& promises, std::vector<std::string> offered = {}) {
    evidence::RunStarted started;
    started.nodes = 3;
    started.kind = "toy";
    started.offered = std::move(offered);
    started.terms.promises = promises;
    fault(started);
    checks_ =
        *make_checks({"linearizable", "no_stale_read", "acknowledged_writes_survive"}, replay_);
    for (NamedCheck& mandatory : make_mandatory_checks(replay_)) {
      if (mandatory.name == "only_written_values") checks_.push_back(std::move(mandatory));
    }
    fault(started);
  }

  PromisedRun& put(const std::string& value, Phase end = Phase::ok) {
    return call("c1", node::OpKind::put, value, end);
  }
  PromisedRun& get(const std::string& value, const std::string& client = "c2") {
    return call(client, node::OpKind::get, value, Phase::ok);
  }
  PromisedRun& append(const std::string& value) {
    return call("c1", node::OpKind::append, value, Phase::ok);
  }
  PromisedRun& swap(const std::string& from, const std::string& to) {
    expected_ = from;
    return call("c1", node::OpKind::cas, to, Phase::ok);
  }
  PromisedRun& converge() {
    fault(evidence::Converged{});
    return *this;
  }
  PromisedRun& on(const std::string& key) {
    key_ = key;
    return *this;
  }
  PromisedRun& partition() {
    fault(evidence::StepFired{});
    fault(evidence::FaultStarted{.id = "cut", .fault = "partition", .targets = {}});
    return *this;
  }
  PromisedRun& lead(std::uint64_t node) {
    evidence::NodeEvent event;
    event.node = raft::NodeId{node};
    event.role = raft::Role::leader;
    event.detail = evidence::RoleChanged{};
    feed(&evidence::Observer::on_node, event);
    return *this;
  }
  PromisedRun& end_n1(node::ProcessEnd how, bool loses_data = true) {
    fault(evidence::NodeKilled{raft::NodeId{1}, 1, how});
    if (how == node::ProcessEnd::power_lost && loses_data)
      fault(evidence::DiskEvent{raft::NodeId{1},
                                {node::DiskEffect::lost, node::DiskCall::write, "wal", "is gone"}});
    fault(evidence::NodeReady{raft::NodeId{1}, 2, 0});
    return *this;
  }

  // The names of the checks that fail, and then the amounts.
  std::vector<std::string> findings() {
    std::vector<std::string> found;
    for (NamedCheck& one : checks_) {
      const CheckResult result = one.check->finish(one.name, {});
      if (result.verdict == Verdict::fail) found.push_back(one.name);
      for (const Amount& amount : result.documented) {
        found.push_back(std::to_string(amount.count) + " of " + std::to_string(amount.of) + " " +
                        amount.what);
      }
    }
    return found;
  }

 private:
  template <class Event>
  void feed(void (evidence::Observer::*on_event)(const Event&), Event& event) {
    event.at = now_ += std::chrono::seconds(1);
    event.where.line = ++line_;
    (replay_.*on_event)(event);
    for (NamedCheck& one : checks_)
      (one.check.get()->*on_event)(event);
  }

  void fault(evidence::FaultEvent::Detail detail) {
    evidence::FaultEvent event;
    event.detail = std::move(detail);
    feed(&evidence::Observer::on_fault, event);
  }

  PromisedRun& call(const std::string& client, node::OpKind op, const std::string& value,
                    Phase end) {
    evidence::Operation event;
    event.client = client;
    event.request = ++requests_[client];
    event.op = op;
    event.key = key_;
    event.node = raft::NodeId{1};
    event.value = op == node::OpKind::get ? "" : value;
    event.expected = std::exchange(expected_, {});
    event.swapped = op == node::OpKind::cas;
    feed(&evidence::Observer::on_operation, event);
    event.phase = end;
    event.value = op == node::OpKind::get ? value : "";
    feed(&evidence::Observer::on_operation, event);
    return *this;
  }

  std::string key_ = "k1";
  std::string expected_;
  replay::Replay replay_;
  std::vector<NamedCheck> checks_;
  std::map<std::string, std::uint64_t> requests_;
  raft::Time now_{};
  std::uint32_t line_ = 0;
};

using testing::Contains;
using testing::ElementsAre;
constexpr node::Promises kStaleReads{.fresh_reads = false};
constexpr node::Promises kLateSync{.survives_power_loss = false};

TEST(Promises, a_stale_read_fails_unless_the_kind_documents_it) {
  EXPECT_THAT(PromisedRun({}).put("a").put("b").get("a").findings(),
              ElementsAre("linearizable", "no_stale_read"));
  EXPECT_THAT(PromisedRun(kStaleReads).put("a").put("b").get("a").get("b").findings(),
              ElementsAre("1 of 2 reads were stale"));
}

TEST(Promises, stale_reads_excuse_no_lost_write) {
  EXPECT_THAT(PromisedRun(kStaleReads)
                  .put("a")
                  .put("b")
                  .get("a", "final")
                  .get("a", "final")
                  .converge()
                  .findings(),
              Contains("acknowledged_writes_survive"));
}

TEST(Promises, only_the_last_of_the_final_reads_must_be_fresh) {
  PromisedRun run(kStaleReads);
  run.put("a").put("b").get("a", "final").get("b", "final").converge();
  EXPECT_THAT(run.findings(), ElementsAre());
}

TEST(Promises, a_stale_read_still_shows_a_state_that_existed) {
  const auto findings = [](const std::string& value) {
    return PromisedRun(kStaleReads).append("a").append("b").append("c").get(value).findings();
  };
  EXPECT_THAT(findings("ab"), ElementsAre("1 of 1 reads were stale"));
  EXPECT_THAT(findings("ac"), Contains("linearizable"));
  EXPECT_THAT(findings("??c"), Contains("only_written_values"));
}

TEST(Promises, weaknesses_together_hide_no_lost_append) {
  PromisedRun run({.fresh_reads = false, .writes_once = false});
  EXPECT_THAT(run.append("a").append("b").append("c").get("ac").findings(),
              Contains("linearizable"));
}

TEST(Promises, a_value_that_is_written_twice_hides_no_loss) {
  for (const char* last : {"a", ""}) {
    PromisedRun run(kStaleReads);
    run.put("a").put("a").get("", "final").get(last, "final").converge();
    EXPECT_EQ(run.findings(), std::vector<std::string>(*last == 0 ? 1 : 0, "linearizable"));
  }
}

TEST(Promises, a_cas_that_may_be_repeated_must_still_compare) {
  const auto findings = [](const std::string& from) {
    return PromisedRun({.writes_once = false}).put("a").put("b").swap(from, "c").findings();
  };
  EXPECT_THAT(findings("b"), ElementsAre());
  EXPECT_THAT(findings("a"), ElementsAre("linearizable"));
}

TEST(Promises, registers_are_judged_again_from_the_next_acknowledged_write) {
  const auto after_a_loss = [](auto go_on) {
    PromisedRun run(kLateSync);
    go_on(run.put("a").put("b").end_n1(node::ProcessEnd::power_lost).get("a").put("c"));
    return run.findings();
  };
  EXPECT_THAT(after_a_loss([](PromisedRun& run) { run.swap("c", "d").get("d"); }),
              ElementsAre("1 of 2 reads missed an acknowledged write"));
  EXPECT_THAT(after_a_loss([](PromisedRun& run) { run.get("a"); }),
              testing::IsSupersetOf({"linearizable", "no_stale_read"}));
  EXPECT_THAT(after_a_loss([](PromisedRun& run) { run.swap("a", "d"); }), Contains("linearizable"));
}

TEST(Promises, none_excuses_a_value_that_nobody_wrote) {
  EXPECT_THAT(PromisedRun(kStaleReads).put("a").get("x").findings(),
              Contains("only_written_values"));
  EXPECT_THAT(
      PromisedRun(kLateSync).put("a").end_n1(node::ProcessEnd::power_lost).get("x").findings(),
      Contains("only_written_values"));
}

TEST(Promises, a_loss_is_counted_after_the_fault_that_the_kind_names) {
  PromisedRun run(kLateSync);
  run.put("a").put("b").end_n1(node::ProcessEnd::power_lost).get("a").get("a", "final");
  EXPECT_THAT(run.findings(), ElementsAre("1 of 1 reads missed an acknowledged write",
                                          "1 of 1 final reads missed an acknowledged write"));
}

TEST(Promises, a_loss_fails_before_that_fault_and_after_another) {
  EXPECT_THAT(PromisedRun(kLateSync)
                  .put("a")
                  .put("b")
                  .get("a")
                  .end_n1(node::ProcessEnd::power_lost)
                  .findings(),
              testing::IsSupersetOf({"linearizable", "no_stale_read"}));
  EXPECT_THAT(
      PromisedRun(kLateSync).put("a").put("b").end_n1(node::ProcessEnd::killed).get("a").findings(),
      ElementsAre("linearizable", "no_stale_read"));
}

TEST(Promises, a_power_loss_that_has_taken_nothing_excuses_nothing) {
  PromisedRun run(kLateSync);
  run.put("a").put("b").end_n1(node::ProcessEnd::power_lost, /*loses_data=*/false).get("a");
  EXPECT_THAT(run.findings(), Contains("no_stale_read"));
}

TEST(Promises, a_write_that_was_read_after_a_loss_needs_another_loss) {
  const auto findings = [](node::ProcessEnd second) {
    PromisedRun run(kLateSync);
    run.put("a").put("b").put("c").end_n1(node::ProcessEnd::power_lost).get("b");
    return run.end_n1(second).get("a").findings();
  };
  EXPECT_THAT(findings(node::ProcessEnd::killed), Contains("no_stale_read"));
  EXPECT_THAT(findings(node::ProcessEnd::power_lost),
              ElementsAre("2 of 2 reads missed an acknowledged write"));
}

TEST(Promises, a_kill_excuses_a_kind_that_survives_no_failover) {
  PromisedRun run({.survives_failover = false});
  run.put("a").put("b").end_n1(node::ProcessEnd::killed).get("a");
  EXPECT_THAT(run.findings(), ElementsAre("1 of 1 reads missed an acknowledged write"));
}

TEST(Promises, a_fault_excuses_a_loss_only_if_a_failover_may_have_followed) {
  const auto run = [](std::vector<std::string> offered, std::uint64_t last_leader) {
    PromisedRun promised({.survives_failover = false}, std::move(offered));
    return promised.lead(1).put("a").put("b").partition().get("a").lead(last_leader).findings();
  };
  EXPECT_THAT(run({"leader"}, 1), ElementsAre("linearizable", "no_stale_read"));
  EXPECT_THAT(run({"leader"}, 2), ElementsAre("1 of 1 reads missed an acknowledged write"));
  EXPECT_THAT(run({}, 1), ElementsAre("1 of 1 reads missed an acknowledged write"));
}

TEST(Promises, the_finish_may_wait_for_its_probe_if_any_read_may_lag) {
  const auto findings = [](const node::Promises& promises) {
    return PromisedRun(promises).on("probe").put("a").get("", "final").get("a", "final").findings();
  };
  EXPECT_THAT(findings({.fresh_set_reads = false}), ElementsAre());
  EXPECT_THAT(findings({.isolation = node::Isolation::serializable}), ElementsAre());
  EXPECT_THAT(findings({}), Contains("no_stale_read"));
}

TEST(Promises, a_failed_write_may_show_only_if_writes_are_at_least_once) {
  const auto findings = [](const node::Promises& promises) {
    return PromisedRun(promises).put("a").put("b", PromisedRun::Phase::fail).get("b").findings();
  };
  EXPECT_THAT(findings(kStaleReads), Contains("only_written_values"));
  EXPECT_THAT(findings({.writes_once = false}),
              ElementsAre("1 of 2 writes took effect twice, or although they had failed"));
}

}  // namespace
}  // namespace checks
