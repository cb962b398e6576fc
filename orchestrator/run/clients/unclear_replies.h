// SPDX-License-Identifier: Apache-2.0
// Counts the replies that a described client could not interpret, and settles the one case that
// needs the whole run: a read whose reply is a bare text. "c1.7" is a value if some client has
// written it, and "ERR no leader" is none.
#pragma once

#include <map>
#include <unordered_set>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/run_events.h"

namespace run {

class UnclearReplies {
 public:
  using Lines = std::vector<evidence::RepliedUnclearly>;

  void on_request(const node::ClientRequest& request);
  // Returns the reply as the clients must see it.
  node::ClientReply settled(node::ClientReply reply, raft::Time now);
  // Whether a read has had a reply that may say that its key is missing.
  bool has_doubtful_read() const;
  // The lines to record now. `is_end` asks for all that have new counts.
  Lines take_lines(raft::Time now, bool is_end);

 private:
  struct Tally {
    evidence::RepliedUnclearly line;
    std::uint64_t recorded = 0;
    raft::Time due_at{};
  };

  void count(const node::UnclearReply& reply, raft::Time now);

  bool values_may_be_bare_ = true;  // otherwise none needs to be kept
  bool has_seen_bare_value_ = false;
  std::unordered_set<std::size_t> written_;  // hashes of the values
  std::map<std::tuple<node::UnclearReply::Doubt, std::string, std::string>, Tally> tallies_;
};

}  // namespace run
