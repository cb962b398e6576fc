// SPDX-License-Identifier: Apache-2.0
// The judge forgets the settled part of a long run (replay/horizon.h). This changes no verdict, and
// violations that concern the forgotten part are still found. The tests let it forget all but a few
// entries, so that seconds are a long run.
#include <map>

#include <gmock/gmock.h>

#include "orchestrator/engine/run_scenario.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/search/grammar/generator.h"
#include "tests/kit/seed.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"
#include "tests/unit/orchestrator/engine/bench.h"

namespace commands {
namespace {

constexpr std::size_t kFew = 64;  // entries and answers that are remembered

class Forgetting : public testing::Test {
 protected:
  std::filesystem::path run(const scenario::Scenario& scenario) {
    report::ConsoleLog silent({.prose = false, .colour = false, .json = false});
    const engine::FinishedRun finished = engine::run_scenario(
        scenario, {true, false, folder_.path(), engine::Keep::always, "again"}, silent);
    EXPECT_EQ(finished.error, "");
    return finished.folder;
  }
  cluster::TemporaryFolder folder_;
};

// Tier: all.
TEST_F(Forgetting, changes_no_verdict_on_random_scenarios) {
  unsigned horizons = 0;
  const std::uint64_t first = squall::seed_of_commit();
  for (std::uint64_t seed = first; seed < first + 45; ++seed) {
    const std::filesystem::path folder = run(search::generate_scenario(seed));
    Bench all;
    Bench few(kFew);
    evidence::RunReader(folder).read(all);
    evidence::RunReader(folder).read(few);
    EXPECT_EQ(all.horizons(), 0u);
    horizons += few.horizons();
    EXPECT_EQ(few.finish(), all.finish()) << "seed " << seed;
    std::filesystem::remove_all(folder);
  }
  EXPECT_GT(horizons, 100u);
}

// Passes the events of a run on, with a violation.
class Falsifier : public evidence::Observer {
 public:
  explicit Falsifier(Bench& bench) : bench_(bench) {}
  void on_node(const evidence::NodeEvent& event) override { bench_.on_node(event); }
  void on_operation(const evidence::Operation& event) override { bench_.on_operation(event); }
  void on_fault(const evidence::FaultEvent& event) override { bench_.on_fault(event); }
  void on_network(const evidence::NetworkEvent& event) override { bench_.on_network(event); }
  void on_caught_up() override { bench_.on_caught_up(); }

 protected:
  static constexpr raft::Time kLate{3'500'000};  // after the start of the run
  Bench& bench_;
};

// A late read gets the answer of the first one.
class StaleRead final : public Falsifier {
 public:
  using Falsifier::Falsifier;
  void on_operation(const evidence::Operation& event) override {
    const bool is_answer = event.phase == evidence::Operation::Phase::ok &&
                           event.op == node::OpKind::get && event.key == "k1" &&
                           !event.value.empty();
    if (is_answer && first_.client.empty()) first_ = event;
    evidence::Operation changed = event;
    if (is_answer && event.at > kLate && !std::exchange(done_, true)) {
      changed.value = first_.value;
      changed.log_index = first_.log_index;
    }
    bench_.on_operation(changed);
  }

 private:
  evidence::Operation first_;
  bool done_ = false;
};

// On all nodes, the first command takes effect again at a late index.
class OldCommand final : public Falsifier {
 public:
  using Falsifier::Falsifier;
  void on_node(const evidence::NodeEvent& event) override {
    evidence::NodeEvent changed = event;
    if (auto* applied = std::get_if<evidence::Applied>(&changed.detail)) {
      for (evidence::AppliedEntry& entry : applied->entries) {
        if (!entry.is_command()) continue;
        if (client_.empty()) {
          client_ = entry.client;
          request_ = entry.request;
        }
        if (late_ == raft::Index{} && event.at > kLate) late_ = entry.entry.index;
        if (entry.entry.index != late_) continue;
        entry.client = client_;
        entry.request = request_;
      }
    }
    bench_.on_node(changed);
  }

 private:
  std::string client_;  // of the first command
  std::uint64_t request_ = 0;
  raft::Index late_;
};

// The log of n3 differs from the others in its first entry. So all its digests differ.
class OtherLog final : public Falsifier {
 public:
  using Falsifier::Falsifier;
  void on_node(const evidence::NodeEvent& event) override {
    evidence::NodeEvent changed = event;
    if (event.node == raft::NodeId{3}) {
      if (auto* appended = std::get_if<evidence::EntriesAppended>(&changed.detail)) {
        for (evidence::LogEntry& entry : appended->entries)
          ++entry.digest;
      } else if (auto* applied = std::get_if<evidence::Applied>(&changed.detail)) {
        for (evidence::AppliedEntry& entry : applied->entries)
          ++entry.entry.digest;
      }
    }
    bench_.on_node(changed);
  }
};

// Reads go through the log or past it.
class Violation : public Forgetting, public testing::WithParamInterface<std::string> {
 protected:
  Violation() {
    const std::string text = fmt::format(R"(version: 1
name: long
seed: 7
cluster: {{nodes: 3, reads: {}, snapshot_threshold: 100}}
workload: {{clients: 4, rate: 500, keys: 2, mix: {{read: 50, put: 50}}}}
steps: [{{sleep: 4s}}]
)",
                                         GetParam());
    auto read = scenario::read_scenario(text, "long.yaml");
    run_ = run(std::get<scenario::Scenario>(read));
  }

  // The checks that fail if the evidence passes through this.
  template <class Observer>
  std::vector<std::string> failed() const {
    Bench bench(kFew);
    Observer observer(bench);
    evidence::RunReader(run_).read(observer);
    EXPECT_GT(bench.horizons(), 10u);
    std::vector<std::string> names;
    for (const auto& [name, verdict] : bench.finish())
      if (verdict.starts_with("fail")) names.push_back(name);
    return names;
  }

  std::filesystem::path run_;
};

TEST_P(Violation, is_not_found_in_a_healthy_run) {
  EXPECT_THAT(failed<Falsifier>(), testing::IsEmpty());
}

TEST_P(Violation, is_found_in_a_late_stale_read) {
  EXPECT_THAT(failed<StaleRead>(), testing::IsSupersetOf({"no_stale_read", "linearizable"}));
}

TEST_P(Violation, is_found_in_an_old_command_that_takes_effect_again) {
  EXPECT_THAT(failed<OldCommand>(), testing::Contains("exactly_once"));
}

TEST_P(Violation, is_found_in_a_log_that_has_differed_since_the_beginning) {
  EXPECT_THAT(failed<OtherLog>(), testing::IsSupersetOf({"log_matching", "state_machine_safety"}));
}

// Tier: default.
INSTANTIATE_TEST_SUITE_P(Reads, Violation, testing::Values("log", "read_index", "lease"),
                         [](const auto& reads) { return reads.param; });

}  // namespace
}  // namespace commands
