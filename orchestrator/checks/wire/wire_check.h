// SPDX-License-Identifier: Apache-2.0
// The checks of Figure 2 for an unmodified server, from its messages and syncs. Each has the name
// and the rules of the check that it replaces. A rule is broken only if no state within the bounds
// of replay/wire/wire_state.h obeys it. A check that has judged nothing does not apply.
#pragma once

#include <functional>
#include <set>

#include "orchestrator/checks/check.h"

namespace checks::from_wire {

std::unique_ptr<Check> election_safety();
std::unique_ptr<Check> log_matching();
std::unique_ptr<Check> leader_completeness();
std::unique_ptr<Check> commit_safety();
std::unique_ptr<Check> configuration_changes();
std::unique_ptr<Check> acknowledged_when_durable();
std::unique_ptr<Check> conformance();

using node::WireType;
using replay::wire::Candidacy, replay::wire::Cluster, replay::wire::KnownLog, replay::wire::NodeSet;
using replay::wire::Position, replay::wire::Server, replay::wire::Share, replay::wire::Step;

// Reasons for the ledger.
inline constexpr std::string_view kUndecoded = "some traffic was not decoded";
inline constexpr std::string_view kFieldMissing = "the decoder omits a field that the rule needs";

// A line of evidence that a later violation may cite.
struct Cited {
  Cited() = default;
  explicit Cited(const Step& step)
      : node(step.event.node),
        incarnation(step.event.incarnation),
        at(step.event.at),
        where(step.event.where) {}

  raft::NodeId node;
  std::uint32_t incarnation = 0;
  raft::Time at{};
  evidence::Where where;
};

// A request that asks for a promise, with the state of the disk when it arrived.
struct Arrival : Cited {
  Arrival() = default;
  explicit Arrival(const Step& step)
      : Cited(step), syncs(step.server.syncs), written(step.wire.written) {}

  bool is_synced_by(const Step& promise) const { return promise.server.syncs != syncs; }
  // Whether a power loss at the promise leaves anything that the server has written since.
  bool is_durable_by(const Step& promise) const {
    const bool has_marks = written && promise.wire.durable;
    return is_synced_by(promise) && (!has_marks || promise.wire.durable > written);
  }

  std::uint64_t syncs = 0;
  std::optional<std::uint64_t> written;
};

// Drops the lowest keys of a map beyond so many.
template <class Map>
void keep_latest(Map& map, std::size_t count) {
  while (map.size() > count)
    map.erase(map.begin());
}

enum Scope : std::uint8_t {
  kOfCluster,
  kOfServer,
  kWhileRemembered,  // until the server may have forgotten its promises
};

// What a check knows of each cluster or group, or of each server in it.
template <Scope kScope, class State>
class Known {
 public:
  State& of(const Step& step) {
    auto& [age, state] =
        states_[{&step.cluster, kScope == kOfCluster ? raft::NodeId{} : step.event.node}];
    const std::pair now(step.cluster.serial, kScope == kWhileRemembered ? step.server.memory : 0);
    if (age != now) state = State();
    age = now;
    return state;
  }

 private:
  using Age = std::pair<std::uint64_t, std::uint64_t>;
  std::map<std::pair<const Cluster*, raft::NodeId>, std::pair<Age, State>> states_;
};

std::string entry_text(Position entry);  // "entry 41 of term 3"
std::string names_of(const NodeSet& nodes);
// A further sentence for a share of exactly half of the voters, or else nothing.
std::string_view remark_on_half(Share share);
// The leader of the step, and the followers whose acknowledgement of the index has reached it.
NodeSet holders_of(std::uint64_t index, const Step& step);

class WireCheck : public Check {
 public:
  void on_node(const evidence::NodeEvent& event) override;

 protected:
  using Lines = std::vector<evidence::Where>;
  // The files are read in any order, so what clears a server may come later. This is asked at the
  // end of the run.
  using IsCleared = std::function<bool()>;

  explicit WireCheck(std::vector<const Rule*> rules) : rules_(std::move(rules)) {}

  virtual void on_step(const Step& step) = 0;
  Conclusion conclude(const Ending& ending) override;

  const std::vector<const Rule*>& rules() const { return rules_; }
  // Counts a thing that was judged, for the summary of a pass.
  void judged(std::string_view noun) { ++judged_[noun]; }
  // `deed` follows the node's name.
  void broke(const Rule& rule, const Cited& message, const std::string& deed, Lines more = {});
  void broke_unless(IsCleared is_cleared, const Rule& rule, const Step& step,
                    const std::string& deed, Lines more = {});
  // The same, if the message contradicts an earlier one that other nodes may have forgotten.
  void contradicted(const Rule& rule, const Cited& message, const std::string& deed,
                    const Cited& earlier);
  // The server has made a promise that is not durable. If it has not synced since `learned`, the
  // report waits for its next sync.
  void broke_before_sync(const Rule& rule, const Step& step, const std::string& deed,
                         const Arrival& learned, bool may_sync_soon = false);
  // The leader of the step has acted with the support of these nodes, which are no quorum.
  void broke_without_quorum(const Rule& rule, const Step& step, const NodeSet& nodes,
                            const std::string& deed, Lines more = {},
                            const std::string& further_sentences = {}, IsCleared is_cleared = {});
  Share share_of(const NodeSet& nodes, const Step& step) const;
  // The share of the voters that has acknowledged an index.
  Share share_with(std::uint64_t index, const Step& step) const;
  // As judges(), for a rule that needs this share of the voters, or the server's fsyncs.
  bool judges_quorum(const Rule& rule, const Step& step, Share share);
  bool judges_syncs(const Rule& rule, const Step& step);
  std::string clock(raft::Time at) const { return run().incidents().clock(at, 4); }
  // As broke(), without a report. Nothing if this process has broken the rule before.
  std::optional<Violation> first_violation(Offence offence, const Cited& message,
                                           const std::string& deed, Lines more);

  void report_found();
  // As report(), unless the survey has found that the server breaks the rule routinely.
  void report_if_decided(Violation violation);

 private:
  struct Provisional {
    Violation violation;
    IsCleared is_cleared;
    const Cluster* with_half_of = nullptr;
  };

  void decide_provisional();
  void note_unseen_traffic();
  void date_forgetting(Violation& violation) const;

  const std::vector<const Rule*> rules_;
  std::vector<Violation> found_;  // and not yet reported
  std::map<std::string_view, std::uint64_t> judged_;
  std::set<std::tuple<std::string_view, std::string, raft::NodeId, std::uint32_t>> reported_;
  std::map<raft::NodeId, std::vector<Violation>> awaiting_sync_;
  std::map<std::pair<const Cluster*, std::string_view>, Violation> with_half_;
  std::vector<Provisional> provisional_;
  std::string question_;  // for the user; it makes the run unknown
};

}  // namespace checks::from_wire
