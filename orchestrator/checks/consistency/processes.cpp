// SPDX-License-Identifier: Apache-2.0
// The orchestrator, the proxy and the node agree on the life of each process. All three read the
// same clock, so a node can't write before it was started or after its exit was seen.
#include <csignal>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/checks/consistency/comparison.h"

namespace checks {
namespace {

class ProcessComparison final : public Comparison {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    std::visit([&](const auto& detail) { on_event(event, detail); }, event.detail);
  }
  void on_network(const evidence::NetworkEvent& event) override {
    const auto* up = std::get_if<evidence::NodeUp>(&event.detail);
    if (up && up->node != raft::NodeId{}) once(&Life::admitted, *up, event);
  }
  void on_node(const evidence::NodeEvent& event) override {
    Life*& life = current_[event.node];
    if (const auto* started = std::get_if<evidence::Started>(&event.detail)) {
      life = &once(&Life::first_line, event, event);
      life->own_pid = started->pid;
    } else if (std::holds_alternative<evidence::Recovered>(event.detail)) {
      once(&Life::recovered, event, event);
    } else if (std::holds_alternative<evidence::Stopped>(event.detail)) {
      once(&Life::stopped, event, event);
    }
    if (life) life->last_line = {event.at, event.where};
  }

 private:
  struct Line {
    raft::Time at{};
    evidence::Where where;
    explicit operator bool() const { return where.line != 0; }
  };
  struct Life {
    evidence::Where named;                           // the first line about it
    Line started, ready, killed, exited;             // in faults.jsonl
    Line admitted;                                   // in network.jsonl
    Line first_line, recovered, stopped, last_line;  // in its own log
    std::int64_t pid = 0;
    std::int64_t own_pid = 0;
  };

  template <class Process, class Event>
  Life& once(Line Life::*line, const Process& process, const Event& event) {
    Life& life = lives_[{process.node, process.incarnation}];
    if (life.*line)
      contradiction(event.where, fmt::format("this process has {} twice", event.name));
    life.*line = {event.at, event.where};
    if (life.named.line == 0) life.named = event.where;
    return life;
  }

  void on_event(const evidence::FaultEvent& event, const evidence::RunStarted& run) {
    run_ = run;
    run_line_ = event.where;
  }
  void on_event(const evidence::FaultEvent& event, const evidence::NodeStarted& started) {
    once(&Life::started, started, event);
    if (started.incarnation == 1) {
      ++nodes_;
      return;
    }
    const auto before = lives_.find({started.node, started.incarnation - 1});
    if (before == lives_.end() || !before->second.exited) {
      contradiction(event.where, "the node's previous incarnation has not exited");
    }
  }
  void on_event(const evidence::FaultEvent& event, const evidence::NodeReady& ready) {
    once(&Life::ready, ready, event).pid = ready.pid;
  }
  void on_event(const evidence::FaultEvent& event, const evidence::NodeKilled& killed) {
    Life& life = lives_[{killed.node, killed.incarnation}];
    if (!life.started) contradiction(event.where, "this process was not started");
    life.killed = {event.at, event.where};
  }
  void on_event(const evidence::FaultEvent& event, const evidence::NodeExited& exited) {
    const Life& life = once(&Life::exited, exited, event);
    if (!ended_ && exited.expected && exited.signal == SIGKILL && !life.killed) {
      contradiction(event.where, "the exit is expected, but no node_killed line precedes it");
    }
  }
  void on_event(const evidence::FaultEvent&, const evidence::Converged&) { converged_ = true; }
  void on_event(const evidence::FaultEvent&, const evidence::RunEnded&) { ended_ = true; }
  template <class Other>
  void on_event(const evidence::FaultEvent&, const Other&) {}

  void conclude() override {
    if (nodes_ != run_.nodes) {
      contradiction(run_line_, fmt::format("nodes is {}, but {} were started", run_.nodes, nodes_));
    }
    for (const auto& [process, life] : lives_) {
      const char* wrong = compare(life);
      if (!wrong && run_.is_squall_node()) wrong = compare_with_log(life);
      if (!wrong) continue;
      contradiction(life.named, fmt::format("{} (incarnation {}) {}",
                                            node::node_name(process.first), process.second, wrong));
    }
  }

  static const char* compare(const Life& life) {
    if (!life.started) return "has no node_started line";
    if (!life.exited) return "has no node_exited line";
    if (life.ready && !life.admitted) return "has no node_up line in network.jsonl";
    return nullptr;
  }

  const char* compare_with_log(const Life& life) const {
    if (!life.first_line) return nullptr;
    if (life.first_line.at < life.started.at) return "writes its log before its start";
    if (life.last_line.at > life.exited.at) return "writes its log after its exit";
    if (!life.ready)
      return converged_ && life.stopped && !life.killed ? "has no node_ready line" : nullptr;
    if (!life.recovered) return "has no recovered line";
    if (life.ready.at < life.first_line.at) return "is ready before its log begins";
    return life.pid == life.own_pid ? nullptr : "has another pid in its own log";
  }

  evidence::RunStarted run_;
  evidence::Where run_line_;
  unsigned nodes_ = 0;
  bool converged_ = false;
  bool ended_ = false;
  std::map<std::pair<raft::NodeId, std::uint32_t>, Life> lives_;
  replay::ByNode<Life*> current_;
};

}  // namespace

std::unique_ptr<Comparison> compare_processes() {
  return std::make_unique<ProcessComparison>();
}

}  // namespace checks
