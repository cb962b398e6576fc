// SPDX-License-Identifier: Apache-2.0
// An acknowledged command is in the committed log at the index that the client was given, and at
// the end of the run every member has applied it, or has a snapshot that covers it: "committed
// entries are durable" (section 5.3).
//
// A read may be in the log, too. A read that is not must have been served by a node from the state
// after the index that the client was given.
#include <algorithm>
#include <compare>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/checks.h"
#include "orchestrator/evidence/describe.h"

namespace checks {
namespace {

const Rule kAckNotInLog{"acknowledged_writes_survive.not_in_log", Rule::safety, "Section 5.3",
                        "the log has each operation where a node acknowledged it."};
const Rule kMissingAtEnd{"acknowledged_writes_survive.missing_at_end", Rule::safety, "Section 5.3",
                         "in the end every node has every acknowledged operation."};

constexpr const char* kRule =
    "Acknowledged writes survive (section 5.3): Raft guarantees that committed entries are durable "
    "and will eventually be executed by all of the available state machines.";

class AcknowledgedWritesSurvive final : public Check {
 public:
  void on_operation(const evidence::Operation& operation) override {
    if (operation.phase != evidence::Operation::Phase::ok || !operation.log_index) return;
    Acknowledgement ack{operation.client, operation.request, operation.node, operation.where};
    if (*operation.log_index == raft::Index{}) {
      return violated({kAckNotInLog},
                      fmt::format("{} {} acknowledged {} at index 0, which has no entry.", kRule,
                                  evidence::name_of_node(ack.node),
                                  evidence::request_name(ack.client, ack.request)),
                      {ack.where});
    }
    ack.is_read = operation.op == node::OpKind::get;
    if (*operation.log_index <= run().committed().last_index())
      check_entry(*operation.log_index, ack);
    acknowledged_.emplace(*operation.log_index, std::move(ack));
    ++operations_;
  }

  void on_node(const evidence::NodeEvent& event) override {
    Server& server = servers_[event.node];
    if (std::holds_alternative<evidence::Started>(event.detail)) {
      server = {};
    } else if (const auto* recovered = std::get_if<evidence::Recovered>(&event.detail)) {
      server = {recovered->snapshot.index, recovered->snapshot.digest, event.where};
    } else if (const auto* restored = std::get_if<evidence::Restored>(&event.detail)) {
      server = {restored->log_index, restored->digest, event.where};
    } else if (const auto* read = std::get_if<evidence::ReadServed>(&event.detail)) {
      const Read served{read->client, read->request, read->log_index};
      if (unserved_.erase(served) == 0) served_.insert(served);
    }
    const auto* applied = std::get_if<evidence::Applied>(&event.detail);
    if (!applied) return;
    server = {applied->entries.back().entry.index, applied->entries.back().entry.digest,
              event.where};
    const raft::Index committed = run().committed().last_index();
    if (committed == checked_) return;
    const auto end = acknowledged_.upper_bound(committed);
    for (auto ack = acknowledged_.upper_bound(checked_); ack != end; ++ack)
      check_entry(ack->first, ack->second);
    checked_ = committed;
  }

  // The last acknowledged operation before the horizon is at its index. It stays: at the end, a
  // member may lack it.
  void settle(const replay::Horizon& horizon) override {
    acknowledged_.erase(acknowledged_.begin(), acknowledged_.lower_bound(horizon.index));
    std::erase_if(served_, [&](const Read& read) { return read.index < horizon.index; });
  }

  Conclusion conclude(const Ending& ending) override {
    if (ending.whole) check_all_applied();
    if (ending.whole) check_reads();
    const bool everywhere = run().end().converged().has_value();
    if (everywhere && ending.whole) check_members();
    Conclusion conclusion;
    ledger().count(kAckNotInLog, operations_);
    ledger().count(kMissingAtEnd, everywhere ? operations_ : 0);
    if (operations_ == 0) return conclusion;
    conclusion.saw = fmt::format(
        "{}, {}", evidence::count(operations_, "operation"),
        everywhere
            ? fmt::format("all on {}", evidence::count(run().remaining_members().size(), "node"))
            : "all committed");
    if (!ending.whole) {
      conclusion.unknown =
          "the evidence is incomplete: the line that applies a write may be missing";
    } else if (!everywhere && !run().end().convergence_not_wanted()) {
      conclusion.unknown =
          "the nodes did not converge before the run ended, so some may lack a write";
    }
    return conclusion;
  }

 private:
  struct Acknowledgement {
    std::string client;
    std::uint64_t request = 0;
    raft::NodeId node;
    evidence::Where where;
    bool is_read = false;
  };
  struct Read {
    std::string client;
    std::uint64_t request = 0;
    raft::Index index;  // of the state that it saw
    friend auto operator<=>(const Read&, const Read&) = default;
  };
  struct Server {  // the current incarnation
    raft::Index applied;
    std::uint64_t digest = 0;
    evidence::Where where;
  };

  static bool is_request(const replay::CommittedSequence::Entry& entry,
                         const Acknowledgement& ack) {
    return entry.client == ack.client && entry.request == ack.request;
  }
  // A retry may be in the log more than once. The client may get the index of a duplicate, with the
  // result of the attempt that took effect.
  static bool is_acknowledged_by(const replay::CommittedSequence::Entry& entry,
                                 const Acknowledgement& ack) {
    const bool has_result =
        entry.effect == evidence::Effect::effective || entry.effect == evidence::Effect::duplicate;
    return is_request(entry, ack) && has_result;
  }

  // The entry at `index` is committed. Only an answer that is wrong for other checks, too, concerns
  // a forgotten one.
  void check_entry(raft::Index index, const Acknowledgement& ack) {
    const replay::CommittedSequence::Entry* found = run().committed().find(index);
    if (!found || is_acknowledged_by(*found, ack)) return;
    const replay::CommittedSequence::Entry& entry = *found;
    if (ack.is_read) {
      const Read read{ack.client, ack.request, index};
      if (served_.erase(read) == 0) unserved_.emplace(read, ack);
      return;
    }
    violated({kAckNotInLog},
             fmt::format("{} {} acknowledged {} at index {}, but {} applied {} there.", kRule,
                         evidence::name_of_node(ack.node),
                         evidence::request_name(ack.client, ack.request), index.value,
                         evidence::name_of_node(entry.node),
                         entry.is_command() ? evidence::request_name(entry.client, entry.request) +
                                                  (is_request(entry, ack) ? " without effect" : "")
                                            : "an entry that is no command"),
             {ack.where, entry.where});
  }

  // Reports the read that was acknowledged first.
  void check_reads() {
    const auto first = std::min_element(
        unserved_.begin(), unserved_.end(),
        [](const auto& a, const auto& b) { return a.second.where.line < b.second.where.line; });
    if (first == unserved_.end()) return;
    const auto& [read, ack] = *first;
    const replay::CommittedSequence::Entry* entry = run().committed().find(read.index);
    violated(
        {kAckNotInLog},
        fmt::format("{} {} acknowledged the read {} at index {}, but the entry there is another "
                    "one, and no node served the read from the state after it.",
                    kRule, evidence::name_of_node(ack.node),
                    evidence::request_name(ack.client, ack.request), read.index.value),
        {ack.where, entry ? entry->where : evidence::Where{}});
  }

  void check_all_applied() {
    const auto ack = acknowledged_.upper_bound(run().committed().last_index());
    if (ack == acknowledged_.end()) return;
    violated({kAckNotInLog},
             fmt::format("{} {} acknowledged {} at index {}, but no node ever applied that entry. "
                         "The last entry that any node applied is {}.",
                         kRule, evidence::name_of_node(ack->second.node),
                         evidence::request_name(ack->second.client, ack->second.request),
                         ack->first.value, run().committed().last_index().value),
             {ack->second.where});
  }

  // When the run ended, each member has applied all acknowledged entries.
  void check_members() {
    for (const raft::NodeId node : run().remaining_members()) {
      const Server& server = servers_[node];
      const auto ack = acknowledged_.upper_bound(server.applied);
      if (ack != acknowledged_.end()) {
        violated({kMissingAtEnd},
                 fmt::format("{} {} acknowledged {} at index {}, but at the end of the run {} has "
                             "applied only the entries up to {}.",
                             kRule, evidence::name_of_node(ack->second.node),
                             evidence::request_name(ack->second.client, ack->second.request),
                             ack->first.value, node::node_name(node), server.applied.value),
                 {ack->second.where, server.where, run().end().where()});
        continue;
      }
      const replay::CommittedSequence::Entry* entry = run().committed().find(server.applied);
      if (!entry || entry->digest == server.digest) continue;
      violated({kMissingAtEnd},
               fmt::format("{} At the end of the run {} and {} have applied different entries up "
                           "to {}, so one of them lacks an acknowledged operation.",
                           kRule, node::node_name(node), evidence::name_of_node(entry->node),
                           server.applied.value),
               {server.where, entry->where});
    }
  }

  raft::Index checked_;           // the committed entries up to here are compared
  std::uint64_t operations_ = 0;  // acknowledged
  std::multimap<raft::Index, Acknowledgement> acknowledged_;  // by the index given to the client
  // Reads outside the log, of which only the client's line or only the node's line was read.
  std::map<Read, Acknowledgement> unserved_;
  std::set<Read> served_;
  replay::ByNode<Server> servers_;
};

}  // namespace

std::unique_ptr<Check> acknowledged_writes_survive() {
  return std::make_unique<AcknowledgedWritesSurvive>();
}

}  // namespace checks
