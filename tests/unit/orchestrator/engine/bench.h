// SPDX-License-Identifier: Apache-2.0
// Judges events that a test may reorder or change on their way from the files.
#pragma once

#include <map>
#include <string>

#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/check.h"

namespace commands {

class Bench final : public evidence::Observer {
 public:
  explicit Bench(std::size_t remembered = replay::kRemembered) : replay_(remembered) {}

  void on_node(const evidence::NodeEvent& event) override { feed(&Observer::on_node, event); }
  void on_operation(const evidence::Operation& event) override {
    feed(&Observer::on_operation, event);
  }
  void on_fault(const evidence::FaultEvent& event) override { feed(&Observer::on_fault, event); }
  void on_network(const evidence::NetworkEvent& event) override {
    feed(&Observer::on_network, event);
  }
  void on_caught_up() override {
    const auto horizon = replay_.next_horizon();
    if (!horizon) return;
    ++horizons_;
    for (checks::NamedCheck& c : checks_)
      c.check->settle(*horizon);
    replay_.forget(*horizon);
  }

  // How often something was forgotten.
  unsigned horizons() const { return horizons_; }
  // By check: "pass", or another verdict and its reason.
  std::map<std::string, std::string> finish() {
    std::map<std::string, std::string> verdicts;
    for (checks::NamedCheck& c : checks_) {
      const checks::CheckResult result = c.check->finish(c.name, {});
      verdicts[c.name] = checks::name_of(result.verdict);
      if (result.verdict != checks::Verdict::pass) verdicts[c.name] += ": " + result.message;
    }
    return verdicts;
  }

 private:
  template <class Event>
  void feed(void (Observer::*on_event)(const Event&), const Event& event) {
    (replay_.*on_event)(event);
    for (checks::NamedCheck& c : checks_)
      (c.check.get()->*on_event)(event);
  }
  replay::Replay replay_;
  std::vector<checks::NamedCheck> checks_ = *checks::make_checks(checks::check_names(), replay_);
  unsigned horizons_ = 0;
};

}  // namespace commands
