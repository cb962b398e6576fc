// SPDX-License-Identifier: Apache-2.0
// A kind declares evidence, and checks rely on it. If a run does not deliver it, they have nothing
// to contradict, and a broken server would pass. The usual cause is a mistake in the kind's file.
//
// This check never fails a run. It makes it `unknown`, or has no result:
//
//   `wire`, and no message was decoded                   the port or the protocol is wrong
//   `wire`, and some bytes were not decoded              they may hold any violation
//   `wire` and durable writes, and no sync can be seen   the log is elsewhere
//   `status`, and no node ever said that it leads        the request or its field is wrong
//   `terms`, and no leader came with a term              the same
#include <fmt/format.h>

#include "orchestrator/catalog/shared_rules.h"
#include "orchestrator/checks/servers/from_servers.h"

namespace checks::from_servers {
namespace {

class DeclaredEvidence final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    const auto* expectation = std::get_if<evidence::Expectation>(&event.detail);
    has_formed_ = has_formed_ || (expectation != nullptr && expectation->ends_forming());
  }

  void on_node(const evidence::NodeEvent& event) override {
    has_term_ = has_term_ || std::holds_alternative<evidence::NamedLeader>(event.detail);
    const auto* totals = std::get_if<evidence::WireTotals>(&event.detail);
    if (totals == nullptr) return;
    if (why_undecoded_.empty()) why_undecoded_ = totals->problem;
    if (!totals->sees_syncs && !why_no_syncs_) why_no_syncs_ = totals->why_no_syncs;
  }

 private:
  Conclusion conclude(const Ending&) override {
    // The other checks say why a cluster never got so far.
    if (!has_formed_ && !run().incidents().first_step()) return {.applies = false};
    for (const std::string& gap : {lack_of_messages(), lack_of_syncs(), lack_of_status()}) {
      if (!gap.empty()) return cannot_tell(gap);
    }
    return {.applies = false};
  }

  bool has_peers() const {
    return run().offers(evidence::offer::kWire) && run().wire().first_voters().size() > 1;
  }

  std::string lack_of_messages() const {
    const replay::wire::Totals& totals = run().wire().totals();
    const bool is_mute = has_peers() && totals.messages == 0;
    if (!why_undecoded_.empty()) {
      return fmt::format(
          "{} between the nodes could not be decoded, so Raft's rules were not checked there: {}. "
          "`squall kinds --verify` tests the kind's `wire`",
          is_mute ? "the traffic" : "some traffic", why_undecoded_);
    }
    if (!is_mute) return {};
    return totals.decoded > 0
               ? "bytes passed the port of `wire`, but they held no Raft message. Is that the port "
                 "of the peers, and is their protocol the one that the kind names?"
               : "no Raft message passed the port of `wire`. Is that the port on which the server "
                 "listens to its peers?";
  }

  std::string lack_of_syncs() const {
    const auto needs_syncs = [this](const Rule& rule) {
      return status(rule).applies() && !status(rule).is_waived_by(RuleStatus::kind);
    };
    const bool owes_syncs = has_peers() && (needs_syncs(kEarlyAck) || needs_syncs(kVoteNotDurable));
    if (!owes_syncs || !why_no_syncs_) return {};
    return fmt::format(
        "the kind promises to survive a power loss, but no fsync could be checked{}{}",
        why_no_syncs_->empty() ? "" : ": ", *why_no_syncs_);
  }

  // A cluster that has served has had a leader.
  std::string lack_of_status() const {
    if (!has_formed_ || !run().incidents().reports_leader()) return {};
    if (run().incidents().elections().empty()) {
      return "the cluster served, but no node's `status` named that node as the leader. Is the "
             "request right, and the field that names the leader?";
    }
    const bool lacks_terms = run().offers(evidence::offer::kTerms) && !has_term_;
    return lacks_terms ? "the kind lists `terms` under `evidence`, but no `status` had a term" : "";
  }

  bool has_formed_ = false;
  bool has_term_ = false;
  std::string why_undecoded_;
  std::optional<std::string> why_no_syncs_;
};

}  // namespace

std::unique_ptr<Check> declared_evidence() {
  return std::make_unique<DeclaredEvidence>();
}

}  // namespace checks::from_servers
