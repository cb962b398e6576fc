// SPDX-License-Identifier: Apache-2.0
// Every node advances its commit index by the rules of Raft:
//   - A leader commits an entry when a quorum of the configuration that it uses has stored it. The
//     entry must be of the leader's own term: a later leader may still overwrite an older entry,
//     even if a majority has stored it (section 5.4.2, Figure 8).
//   - A follower advances its commit index no further than its leader's commit index, nor than the
//     last entry that it is known to share with the leader.
#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kBeyondLeader{"commit_safety.beyond_leader", Rule::safety, "Figure 2",
                         "a follower commits no more than its leader allows."};

constexpr const char* kQuorum =
    "Leaders (Figure 2, section 5.3, 5.4): if there exists an N such that N > commitIndex, a "
    "majority of matchIndex[i] >= N, and log[N].term == currentTerm: set commitIndex = N.";
constexpr const char* kOwnTerm =
    "Committing entries from previous terms (section 5.4.2): only log entries from the leader's "
    "current term are committed by counting replicas.";
constexpr const char* kFollowers =
    "AppendEntries (Figure 2): if leaderCommit > commitIndex, set commitIndex = min(leaderCommit, "
    "index of last new entry).";

class CommitSafety final : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override {
    const auto* advanced = std::get_if<evidence::CommitAdvanced>(&event.detail);
    if (!advanced) return;
    if (event.role == raft::Role::leader || !advanced->match.empty()) {
      by_leader(event, *advanced, run().node(event.node).configuration.in_log().latest());
    } else {
      ++by_followers_;
      if (run().offers(evidence::offer::kCauses)) by_follower(event, *advanced);
    }
  }

  Conclusion conclude(const Ending&) override {
    ledger().count({&kNoCommitQuorum, &kOldTermCommit}, by_leaders_);
    ledger().count(kBeyondLeader, by_followers_);
    if (by_leaders_ == 0) return cannot_tell(unknown_);
    return having_seen(fmt::format("{}, {} of them by leaders",
                                   evidence::count(by_leaders_ + by_followers_, "commit"),
                                   evidence::grouped(by_leaders_)),
                       unknown_);
  }

 private:
  void by_leader(const evidence::NodeEvent& event, const evidence::CommitAdvanced& advanced,
                 const replay::Placed* used) {
    if (advanced.log_term != event.term) {
      violated(
          {kOldTermCommit},
          fmt::format("{} {}, the leader of term {}, committed entry {} of term {} by counting "
                      "its replicas.",
                      kOwnTerm, node::node_name(event.node), event.term.value,
                      advanced.commit_index.value, advanced.log_term.value),
          {event.where});
    }
    if (!used) {
      unknown_ = fmt::format("no line shows which configuration {} used when it committed entry {}",
                             node::node_name(event.node), advanced.commit_index.value);
      return;
    }
    ++by_leaders_;
    std::vector<raft::NodeId> have;
    for (const evidence::CommitAdvanced::Match& match : advanced.match) {
      if (match.index >= advanced.commit_index) have.push_back(match.node);
    }
    if (evidence::is_quorum(used->configuration, have)) return;
    violated(
        {kNoCommitQuorum},
        fmt::format("{} {}, the leader of term {}, committed entry {}, but {} to have it. "
                    "That is no quorum of {}.",
                    kQuorum, node::node_name(event.node), event.term.value,
                    advanced.commit_index.value,
                    have.empty() ? "no node is known"
                                 : fmt::format("only {} {} known", evidence::names_of_nodes(have),
                                               have.size() == 1 ? "is" : "are"),
                    text_of(used->configuration)),
        {event.where, used->where});
  }

  void by_follower(const evidence::NodeEvent& event, const evidence::CommitAdvanced& advanced) {
    if (advanced.leader_limit && advanced.commit_index <= *advanced.leader_limit) return;
    violated({kBeyondLeader},
             fmt::format(
                 "{} {}, a follower in term {}, committed entry {}, but {}.", kFollowers,
                 node::node_name(event.node), event.term.value, advanced.commit_index.value,
                 advanced.leader_limit
                     ? fmt::format("its leader's message allowed it to commit only up to entry {}",
                                   advanced.leader_limit->value)
                     : "no message from a leader allowed this"),
             {event.where});
  }

  std::uint64_t by_leaders_ = 0;
  std::uint64_t by_followers_ = 0;
  std::string unknown_;
};

}  // namespace

std::unique_ptr<Check> commit_safety() {
  return std::make_unique<CommitSafety>();
}

}  // namespace checks
