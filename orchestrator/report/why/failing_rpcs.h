// SPDX-License-Identifier: Apache-2.0
// Finds the RPCs of programs that kept failing when a run gave up waiting, or hit a livelock. It
// reads the `sent` lines, and recognizes a reply by its type: that of the request plus a suffix.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "orchestrator/evidence/events.h"

namespace report {

class FailingRpcs final : public evidence::Observer {
 public:
  void on_fault(const evidence::FaultEvent& event) override;
  void on_node(const evidence::NodeEvent& event) override;
  void on_network(const evidence::NetworkEvent& event) override;
  void on_caught_up() override;

  // Indented lines; empty if the evidence shows no such RPC.
  std::string text() const;

 private:
  // Messages in a row, with the text of the last one.
  struct Series {
    std::uint64_t count = 0;
    raft::Time first{};
    raft::Time last{};
    std::string body;

    void add(raft::Time at, const std::string& text);
  };
  struct Rpc {
    Series unanswered;          // the requests since the last reply
    Series refusals;            // the replies since the last one that was not a refusal
    std::uint64_t dropped = 0;  // by the network, on the link of the unanswered requests
  };
  using Key = std::tuple<std::string, std::string, std::string>;  // caller, callee, type
  struct Message {
    raft::Time at{};
    std::string src;
    std::string dst;
    std::optional<evidence::MessageSent> sent;  // nullopt: the network dropped a request
  };

  void on_sent(const Message& message);
  void on_dropped(const Message& message);
  bool ended_with_a_process(const Key& key, const Series& requests) const;
  std::string refused_text(const Key& key, const Rpc& rpc) const;
  std::string unanswered_text(const Key& key, const Rpc& rpc) const;

  std::vector<Message> unsorted_;  // the files are read one after the other
  std::map<Key, Rpc> rpcs_;
  std::set<std::string> answered_types_;
  std::map<std::pair<std::string, std::string>, raft::Time> last_sent_;  // by sender and receiver
  std::set<std::string> cut_logs_;           // nodes whose logs lack messages
  std::map<std::string, raft::Time> exits_;  // the last one of each node
  std::optional<raft::Time> end_;
};

}  // namespace report
