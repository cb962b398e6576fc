// SPDX-License-Identifier: Apache-2.0
// The logs of leaders agree with each other, as far as their messages show them.
//
// Log Matching: an index and a term name one entry, with one predecessor. Leader Completeness: a
// leader has every entry that an earlier one has committed. After n1 has sent "x" as entry 5 of
// term 2, and announced its commit:
//
//   a leader sends "y" as entry 5 of term 2              logs_differ
//   the leader of term 3 sends an entry 5 of term 3      missing_entry
//   the leader of term 3 sends only entries from 9 on    pass: nothing shows that it lacks entry 5
//
// Without the commit, the second line would pass too.
#include <fmt/format.h>

#include "orchestrator/checks/wire/wire_check.h"
#include "raft/assert.h"

namespace checks::from_wire {
namespace {

// Each founder may write the first entry itself, and list the same members in its own order.
std::string content_of(Position at, const node::WireEntry& entry) {
  const bool lists_members =
      entry.change == node::WireChange::set || entry.change == node::WireChange::unknown;
  if (at.index > 1 || !lists_members) return entry.digest;
  return names_of({entry.nodes.begin(), entry.nodes.end()});
}

class EqualEntries final : public WireCheck {
 public:
  EqualEntries() : WireCheck({&kLogsDiffer}) {}

 private:
  static constexpr std::size_t kKeptEntries = 20'000;
  static constexpr std::size_t kKeptEntriesOfGroup = 2'000;
  struct FirstCopy : Cited {
    std::string digest;
    std::uint64_t previous_term = 0;  // 0: unknown
  };

  void on_step(const Step& step) override {
    if (step.leading == nullptr) return;
    if (step.message.type == WireType::append_entries && !step.message.log_index)
      return suspend(kLogsDiffer, step.event.at, kFieldMissing);
    auto& copies = copies_.of(step);
    std::uint64_t previous_term = step.message.log_term.value_or(0);
    replay::wire::for_each_entry(step.message, [&](Position at, const node::WireEntry& entry) {
      const FirstCopy copy{Cited(step), content_of(at, entry),
                           std::exchange(previous_term, at.term)};
      if (entry.digest.empty()) return suspend(kLogsDiffer, copy.at, kFieldMissing);
      const auto [found, is_first] = copies.try_emplace(at, copy);
      if (is_first) return;
      judged("entry comparison");
      ledger().count(kLogsDiffer);
      const FirstCopy& first = found->second;
      const bool has_other_prefix = copy.previous_term != 0 && first.previous_term != 0 &&
                                    copy.previous_term != first.previous_term;
      if (copy.digest == first.digest && !has_other_prefix) return;
      contradicted(kLogsDiffer, copy,
                   fmt::format("sent {} at {} with another {} than {} did at {}", entry_text(at),
                               clock(copy.at), has_other_prefix ? "predecessor" : "content",
                               node::node_name(first.node), clock(first.at)),
                   first);
    });
    keep_latest(copies, step.message.group.empty() ? kKeptEntries : kKeptEntriesOfGroup);
  }

  Known<kOfCluster, std::map<Position, FirstCopy>> copies_;
};

// The files are read in any order, so news of either leader of a pair makes it compare them.
class CompleteLeaders final : public WireCheck {
 public:
  CompleteLeaders() : WireCheck({&kMissingEntry}) {}

 private:
  static constexpr std::size_t kKeptTerms = 32;
  struct Leader {
    KnownLog log;
    Cited showed;  // its latest message with entries of earlier terms
    Position committed;
    Cited announced;
  };

  void on_step(const Step& step) override {
    if (step.leading == nullptr) return;
    const node::WireMessage& message = step.message;
    if (message.type == WireType::append_entries && (!message.commit_index || !message.log_index))
      suspend(kMissingEntry, step.event.at, kFieldMissing);
    auto& leaders = leaders_.of(step);
    const auto own = leaders.try_emplace(message.term).first;
    Leader& leader = own->second;
    if (step.takes_office || message.log_term.value_or(message.term) < message.term) {
      const bool was_unknown = leader.log.last_up_to(UINT64_MAX) == Position{};
      leader.log = step.leading->log;
      leader.showed = Cited(step);
      bool has_compared = false;
      for (auto earlier = leaders.begin(); earlier != own; ++earlier)
        has_compared = compare(*earlier, *own) || has_compared;
      if (was_unknown && has_compared) {
        ledger().count(kMissingEntry);
        judged("new leader");
      }
    }
    if (const Position committed = step.leading->log.last_up_to(step.leading->commit_index);
        committed > leader.committed) {
      leader.committed = committed;
      leader.announced = Cited(step);
      for (auto later = std::next(own); later != leaders.end(); ++later)
        compare(*own, *later);
    }
    keep_latest(leaders, kKeptTerms);
  }

  using OfTerm = std::pair<const std::uint64_t, Leader>;
  // Returns false if too little is known of the two.
  bool compare(const OfTerm& earlier, const OfTerm& later) {
    RAFT_ASSERT(earlier.first < later.first);
    const Leader& old = earlier.second;
    if (old.committed == Position{} || later.second.log.last_up_to(UINT64_MAX) == Position{})
      return false;
    if (const auto other = later.second.log.conflict_with(old.committed)) {
      contradicted(
          kMissingEntry, later.second.showed,
          fmt::format("led term {} without {}, which {} had committed in term {}. Index {} of "
                      "its log is of term {}",
                      later.first, entry_text(old.committed), node::node_name(old.announced.node),
                      earlier.first, other->index, other->term),
          old.announced);
    }
    return true;
  }

  Known<kOfCluster, std::map<std::uint64_t, Leader>> leaders_;
};

}  // namespace

std::unique_ptr<Check> log_matching() {
  return std::make_unique<EqualEntries>();
}

std::unique_ptr<Check> leader_completeness() {
  return std::make_unique<CompleteLeaders>();
}

}  // namespace checks::from_wire
