// SPDX-License-Identifier: Apache-2.0
// Commands that a step hands to one node, once, like Start() in the 6.5840 lab. Each command comes
// from a client with no other operation, so neither retries nor sessions affect it.
#pragma once

#include <deque>
#include <map>
#include <set>
#include <string>

#include "orchestrator/run/clients/client_output.h"

namespace run {

struct Submission {
  raft::NodeId to;
  std::string key;
  std::optional<node::Accepted> accepted;  // a leader appended it to its log
  std::optional<raft::Index> applied_at;   // the log index at which it was applied
  std::optional<node::ClientError> error;
  bool is_given_up = false;  // the history has its outcome as unknown; steps still see a late reply

  bool is_open() const { return !applied_at && !error; }
  bool is_answered() const { return accepted || !is_open(); }
};

class Submissions {
 public:
  // Sends a put of a unique value to `to`. Returns the client's name, PREFIX.N. The value is padded
  // to `bytes`.
  std::string put(const std::string& prefix, raft::NodeId to, raft::Time now, ClientOutput& out,
                  std::size_t bytes = 0);
  const Submission& at(const std::string& client) const { return submissions_.at(client); }

  unsigned count() const { return last_; }
  const std::set<std::string>& written_keys() const { return written_keys_; }

  // Both ignore messages for other clients. A server's reply has no index, so the caller presumes
  // one, which stays out of the history.
  void on_accepted(const node::Accepted& accepted);
  void on_reply(raft::NodeId from, const node::ClientReply& reply, raft::Time now,
                ClientOutput& out, std::optional<raft::Index> presumed_index = {});
  // Ends as `info` the commands that have been open for a minute. A killed node never answers, and
  // the checks of a long run can forget nothing that came after an open request.
  void give_up_old(raft::Time now, ClientOutput& out);
  // Ends every open command as `info`, and forgets all.
  void give_up(raft::Time now, ClientOutput& out);

 private:
  void give_up(const std::string& client, raft::Time now, ClientOutput& out);

  std::deque<std::pair<raft::Time, std::string>> recent_;  // clients, by the time of their command
  std::map<std::string, Submission> submissions_;          // by client
  std::set<std::string> written_keys_;
  unsigned last_ = 0;
  raft::Index known_;  // the highest log index in any reply
};

}  // namespace run
