// SPDX-License-Identifier: Apache-2.0
// Counts the replies that a described client could not interpret, and settles the cases that
// need the whole run. A bare text such as "c1.7" is a read's value if some client has written it,
// and "ERR no leader" is none. A reply that resembles a success may hide a violation if that
// success would be wrong.
#pragma once

#include <map>
#include <unordered_set>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/run_events.h"
#include "orchestrator/run/clients/possible_values.h"

namespace run {

class UnclearReplies {
 public:
  using Lines = std::vector<evidence::RepliedUnclearly>;

  // If reads may be stale, no old value is wrong.
  explicit UnclearReplies(bool has_fresh_reads = true) {
    if (has_fresh_reads) possible_values_.emplace();
  }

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

  void count(node::UnclearReply reply, raft::Time now);

  std::optional<PossibleValues> possible_values_;
  bool values_may_be_bare_ = true;  // otherwise none needs to be kept
  bool has_seen_bare_value_ = false;
  std::unordered_set<std::size_t> written_;  // hashes of the values
  std::map<std::tuple<node::UnclearReply::Doubt, std::string, std::string>, Tally> tallies_;
};

}  // namespace run
