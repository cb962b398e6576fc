// SPDX-License-Identifier: Apache-2.0
// Clerks are named clients that the steps of a scenario control. A clerk's operation may stay open
// while later steps run.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>

#include "orchestrator/run/clients/client.h"
#include "orchestrator/scenario/scenario.h"

namespace run {

struct Clerk {
  Client client;
  // Of its latest operation:
  std::optional<node::Accepted> accepted{};
  std::optional<evidence::Operation> end{};  // once it is over

  bool succeeded() const { return end && end->phase == evidence::Operation::Phase::ok; }
  bool has_read() const { return succeeded() && end->op == node::OpKind::get; }
  // "n2 answered 'ab' at index 4"
  std::string state() const;
};

class Clerks {
 public:
  explicit Clerks(const scenario::Scenario& scenario);

  // A clerk exists from its first use on.
  Clerk& named(const std::string& name);
  const Clerk* find(const std::string& name) const;

  // on_history(), on_accepted() and on_reply() ignore clients that are not clerks.
  void on_history(const evidence::Operation& event);
  void on_accepted(const node::Accepted& accepted);
  void on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                ClientOutput& out);
  void on_wake(raft::Time now, ClientOutput& out);
  std::optional<raft::Time> wake_at() const;
  void give_up(raft::Time now, ClientOutput& out);

  bool have_sessions() const { return settings_.sessions; }
  // If not, a write is never sent again under its old number.
  bool may_repeat_writes() const { return settings_.sessions || settings_.deduplicates; }
  const std::set<std::string>& written_keys() const { return written_keys_; }

 private:
  ClientSettings settings_;  // of the next new clerk
  std::map<std::string, Clerk> clerks_;
  std::set<std::string> written_keys_;
};

// The earlier of two times, if there is one.
inline std::optional<raft::Time> earlier(std::optional<raft::Time> a, std::optional<raft::Time> b) {
  return a && (!b || *a < *b) ? a : b;
}

// A value of the store in quotes; only its beginning if it is long.
std::string value_text(const std::string& value);

}  // namespace run
