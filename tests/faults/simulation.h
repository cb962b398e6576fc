// SPDX-License-Identifier: Apache-2.0
// One simulated run, with its verdict and its evidence.
#pragma once

#include <functional>
#include <stdexcept>
#include <string>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "orchestrator/cluster/simulated_cluster.h"
#include "orchestrator/evidence/reader.h"
#include "orchestrator/run/runner.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/writer.h"
#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace faults {

inline scenario::Scenario valid(const scenario::ReadResult& read) {
  const auto* errors = std::get_if<scenario::Errors>(&read);
  if (errors) throw std::runtime_error(errors->front().text());
  return std::get<scenario::Scenario>(read);
}

class Simulation final : evidence::Observer, run::RunObserver {
 public:
  // Chooses faults of the network by their ids. They match their messages, but let them pass.
  using Disarmed = std::function<bool(const std::string&)>;

  explicit Simulation(const std::string& keys)
      : Simulation(valid(scenario::read_scenario("version: 1\nname: test\n" + keys, "test.yaml"))) {
  }
  explicit Simulation(const scenario::Scenario& scenario, const Disarmed& disarmed = {}) {
    const cluster::TemporaryFolder folder;
    const evidence::RunFolder files{folder.path()};
    evidence::write_file(files.scenario(), scenario::write_scenario(scenario));
    Cluster nodes_and_network(scenario, files);
    nodes_and_network.disarmed = disarmed;
    run::Runner(scenario, nodes_and_network, folder.path(), {"simulated", "", ""}, *this).run();
    result = checks::judge(folder.path(), checks::Depth::files);
    evidence::RunReader(folder.path()).read(*this);
  }

  // A line for each check that failed or is unknown: "fail log_matching: ...".
  std::string problems() const {
    std::string text;
    for (const checks::CheckResult& check : result.checks) {
      if (check.verdict != checks::Verdict::fail && check.verdict != checks::Verdict::unknown)
        continue;
      text += name_of(check.verdict) + (" " + check.name) + ": " + check.message + "\n";
    }
    return text;
  }

  checks::Result result;
  std::vector<evidence::FaultEvent> faults;
  std::vector<evidence::NetworkEvent> network;
  std::vector<evidence::NodeEvent> nodes;

 private:
  struct Cluster final : cluster::SimulatedCluster {
    using SimulatedCluster::SimulatedCluster;
    void command(const proxy::Command& asked) override {
      proxy::Command given = asked;
      auto* add = std::get_if<proxy::AddRule>(std::get_if<proxy::Change>(&given.request));
      if (add && disarmed && disarmed(add->rule.id)) add->rule.fault = proxy::Loss{0};
      SimulatedCluster::command(given);
    }
    Disarmed disarmed;
  };

  void on_fault(const evidence::FaultEvent& event) override { faults.push_back(event); }
  void on_network(const evidence::NetworkEvent& event) override { network.push_back(event); }
  void on_node(const evidence::NodeEvent& event) override { nodes.push_back(event); }
  void on_event(const run::RunEvent&, raft::Duration, raft::Duration, raft::Time) override {}
  void on_progress(const run::Counts&, raft::Duration) override {}
  bool violation_found() override { return false; }
};

}  // namespace faults
