// SPDX-License-Identifier: Apache-2.0
// Follows one run of a shrunk scenario, to explain its steps and to name the messages that its
// random faults affected.
#pragma once

#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include "orchestrator/evidence/events.h"
#include "orchestrator/search/grammar/tree.h"

namespace search {

// Names the top-level steps "#0", "#1" and so on. Story finds them by these names.
// Names do not change a run.
scenario::Scenario with_numbered_steps(scenario::Scenario scenario);

class Story : public evidence::Observer {
 public:
  // `violation` is the first wrong line, "nodes/n2.jsonl:15", or empty if there is none.
  // `finding` is the message of the check.
  explicit Story(const std::string& violation, std::string finding = {});

  void on_node(const evidence::NodeEvent& event) override;
  void on_operation(const evidence::Operation& operation) override;
  void on_fault(const evidence::FaultEvent& event) override;
  void on_network(const evidence::NetworkEvent& event) override;

  // Times count from the start of the run. Steps after the end of the run have none.
  const std::vector<Duration>& step_times() const { return step_times_; }
  // The end of the run if no line shows the violation.
  Duration violation_time() const { return violation_time_.value_or(end_); }
  // Good moments to fork the run: its start, just before each of the last steps, the violation, and
  // the middle of the longest gaps. Ascending.
  std::vector<Duration> fork_times() const;
  // The events from the start of this step to that of the next, as sentences. Each fault is
  // among them, however many other events there are.
  std::string comment_on(std::size_t step) const;
  // The violation, and last the operation or event that shows it.
  std::string ending() const;

  // Returns deterministic steps that affect the same messages as this step's fault. Each
  // names a link, a type, and places in the order of these messages. If `exact` is false, one step
  // covers all messages of a link and type from the first affected one to the last.
  std::vector<Tree> named_messages(std::size_t step, bool exact) const;

 private:
  using Fate = evidence::MessageEvent::Fate;
  struct Message {
    Duration sent{};
    Duration delivered{};                                    // 0: never
    std::map<std::string, std::pair<Fate, Duration>> fates;  // by fault, with the latency
  };
  struct Strike {  // a fault that began, once or in each round of a loop
    std::string id;
    std::string name;
    Duration at{};                 // the first time
    std::vector<std::string> hit;  // without repetitions
    unsigned times = 0;
  };
  using Stream = std::tuple<std::string, std::string, std::string>;  // sender, receiver, type
  using MessageId = std::pair<std::uint32_t, std::uint64_t>;         // incarnation, number

  void note_line(evidence::Where where, raft::Time at);
  void note(raft::Time at, std::string sentence);
  void note_disk(raft::Time at, const evidence::DiskEvent& disk);
  void note_strike(const evidence::FaultStarted& fault);
  std::multimap<Duration, std::string> consequences_of(std::size_t step) const;

  evidence::Where violation_;
  std::string finding_;
  std::map<std::size_t, std::vector<Strike>> strikes_;                 // by step
  std::map<std::size_t, std::vector<std::string>> immediate_effects_;  // on disks, by step
  std::string violated_;  // the operation or event of that line, in words
  std::optional<Duration> violation_time_;
  raft::Time began_{};
  Duration end_{};
  std::vector<Duration> step_times_;
  std::multimap<Duration, std::string> sentences_;
  std::map<std::size_t, std::string> outcomes_;     // by step
  std::map<std::string, std::string> fault_names_;  // by id
  std::map<std::size_t, std::string> fault_of_step_;
  std::map<std::string, Duration> rule_times_;
  std::map<Stream, std::map<MessageId, Message>> messages_;
};

// The scenario as a file: `heading` as a comment at the top, and `comments[i]` above step i. One
// more comment follows the last step.
std::string commented_yaml(const Tree& scenario, const std::string& heading,
                           const std::vector<std::string>& comments);

}  // namespace search
