// SPDX-License-Identifier: Apache-2.0
// Steps, targets and nodes in a few words each, for the console and the evidence.
#pragma once

#include <string>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/scenario/scenario.h"

namespace run {

std::string describe(const std::vector<raft::NodeId>& nodes);    // "n1 n4"; "no node" if empty
std::string describe(const raft::Configuration& configuration);  // "voters n1 n2, learners n3"
std::string describe(const scenario::Target& target);            // as in the scenario: "leader+1"
std::string describe(const proxy::Selection& selection);         // "term 4, next 1"; no types
std::string describe(const proxy::Fault& fault);                 // "latency 80ms, jitter 40ms"
std::string describe(const node::MachineFault& fault);           // "rate 1.1, jump -2s"
std::string describe(const scenario::Condition& condition);      // "no connected node leads"

// The words in which a step is told. These are the scenario's own, which the evidence stores. A bug
// report overrides them for readers who do not know squall.
class Vocabulary {
 public:
  virtual ~Vocabulary() = default;

  virtual bool is_plain() const { return false; }
  virtual std::string nodes(const scenario::Target& target) const { return describe(target); }
  virtual std::string clause(const scenario::Condition& condition) const {
    return describe(condition);
  }
  // A value of a key, such as a shape of a partition.
  virtual std::string_view word(std::string_view own) const { return own; }
  virtual std::string client(const std::string& name) const { return name; }
  virtual std::string program(const scenario::SetStep& /*step*/) const { return {}; }
  virtual std::string work(const scenario::RunStep& step) const;

  template <class... Values>
  std::string say(std::string_view own, std::string_view plain, const Values&... values) const {
    return fmt::format(fmt::runtime(is_plain() ? plain : own), values...);
  }
};

std::string describe(const scenario::OperationStep& step, const Vocabulary& v = {});
// "cut it off: partition ..."
std::string describe(const scenario::Step& step, const Vocabulary& v = {});

// Whether the error's name would mislead: `not_leader` stands for each refusal of a foreign kind.
bool hides_reason(node::ClientError error, const scenario::Scenario& scenario);

}  // namespace run
