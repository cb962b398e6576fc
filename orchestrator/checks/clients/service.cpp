// SPDX-License-Identifier: Apache-2.0
// The faults hit a working cluster, and clients could have observed their damage. The other
// black-box checks have only the history to judge, and an empty history contradicts nothing.
//
// This check never fails a run. It makes it `unknown`, or has no result:
//
//   put x: ok, power loss, get x: ok                no result: a lost write would have shown
//   put x: ok, power loss, put x: ok, get x: ok     unknown: the second put hides a loss
//   power loss, put x: ok, get x: ok                unknown: there was nothing to lose
//   the last step pauses a node                     unknown: the pause had no time to act
//   no packet between the servers, and no client    unknown: they were never a cluster
#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

#include <fmt/format.h>

#include "node/protocol/requests.h"
#include "orchestrator/catalog/check_traits.h"
#include "orchestrator/checks/clients/from_clients.h"
#include "raft/assert.h"

namespace checks::from_clients {
namespace {

class ServiceMetFaults final : public Check {
 public:
  void on_fault(const evidence::FaultEvent& event) override {
    std::visit([&](const auto& detail) { note(detail, event.at); }, event.detail);
  }

  void on_operation(const evidence::Operation& event) override {
    using Phase = evidence::Operation::Phase;
    const bool is_read = node::is_of_register(event.op)
                             ? event.op == node::OpKind::get
                             : node::only_reads({event.op, {}, event.value, {}});
    if (event.phase == Phase::invoke && !first_invoked_) first_invoked_ = event.at;
    if (event.phase == Phase::invoke && !is_read && !first_attempt_) first_attempt_ = event.at;
    const bool is_ok = event.phase == Phase::ok;
    if (!is_ok && event.error != node::ClientError::mismatch) return;
    note_service(event.at);
    const bool is_cas = event.op == node::OpKind::cas;
    const bool returns_state = is_cas || shape_of(event.op).reply == node::Returns::deliveries ||
                               shape_of(event.op).reply == node::Returns::grant ||
                               (is_ok && shape_of(event.op).reply == node::Returns::steps);
    const Answer answer{.at = event.at,
                        .observes = is_read || returns_state,
                        .writes = is_ok && !is_read && (!is_cas || event.swapped),
                        .overwrites = event.op == node::OpKind::put};
    if (shape_of(event.op).reply == node::Returns::events) watched_.insert(event.key);
    if (answer.observes) last_observed_ = event.at;
    if (answer.writes && !first_written_) first_written_ = event.at;
    if (!run().offers(evidence::offer::kApplied)) answers_[event.key].push_back(answer);
  }

  // would_show() needs only a key's first write, and its first decisive answer after each loss.
  void settle(const replay::Horizon& /*horizon*/) override {
    for (auto& [key, answers] : answers_) {
      std::vector<Answer> kept;
      bool was_written = false;
      auto loss = power_losses_.begin();
      for (const Answer& answer : answers) {
        const bool decides =
            loss != power_losses_.end() && *loss < answer.at && is_decisive(key, answer);
        if (decides) loss = std::lower_bound(loss, power_losses_.end(), answer.at);
        if (decides || (answer.writes && !was_written)) kept.push_back(answer);
        was_written = was_written || answer.writes;
      }
      answers = std::move(kept);
    }
  }

 private:
  using Moment = std::optional<raft::Time>;
  struct Answer {
    raft::Time at{};
    bool observes = false;
    bool writes = false;
    bool overwrites = false;  // whatever the key held
  };

  void note(const evidence::RunStarted& started, raft::Time) {
    judges_history_ = !started.checks || has_check_about(*started.checks, about::kHistory) ||
                      !started.workload.empty();
  }
  void note(const evidence::Expectation& expectation, raft::Time) {
    if (finishing_ || !expectation.ends_forming()) return;
    has_formed_ = true;
    // Cluster formation has tested those of `while_starting`.
    power_losses_.clear();
    struck_at_a_call_ = false;
  }
  void note(const evidence::FaultStarted& fault, raft::Time at) {
    if (!first_fault_) first_fault_ = at;
    last_fault_ = at;
    const squall::FaultTraits traits = fault.traits();
    if (traits.lasts()) in_force_.insert(fault.id);
    // A pause in place of a kill may not match. Like that kill, it may last until the finish.
    const bool is_standby = fault.may_not_match && fault.fault == node::Pause::kName;
    if (traits.holds_up() && !traits.touches_disk() && !is_standby)
      holding_up_.emplace(fault.id, at);
  }
  void note(const evidence::FaultEnded& fault, raft::Time at) {
    if (finishing_) return;
    last_fault_ = at;
    in_force_.erase(fault.id);
    holding_up_.erase(fault.id);
  }
  void note(const evidence::NodeKilled& killed, raft::Time at) {
    if (killed.how == node::ProcessEnd::power_lost) power_losses_.push_back(at);
  }
  void note(const evidence::DiskEvent& disk, raft::Time) {
    if (disk.report.effect == node::DiskEffect::halted) struck_at_a_call_ = true;
  }
  void note(const evidence::AnsweredLate& late, raft::Time at) {
    if (late.client == evidence::ServiceProbed::kClient) return;
    note_service(at);
    answered_late_ = answered_late_ || late.may_be(evidence::AnsweredLate::Served::write);
  }
  void note(const evidence::Finishing& finishing, raft::Time at) {
    finishing_ = at;
    converges_ = finishing.converge;
  }
  void note(const evidence::TestEvent&, raft::Time) { has_tests_ = true; }
  template <class Other>
  void note(const Other&, raft::Time) {}

  void note_service(raft::Time at) { first_served_ = std::min(first_served_.value_or(at), at); }

  Conclusion conclude(const Ending&) override {
    // The other checks say why a run ended early.
    if (run().offers(evidence::offer::kApplied) || !finishing_) return {.applies = false};
    // The user's tests may be the only clients, and squall cannot see what those write and read.
    const bool has_own_clients = first_invoked_ && *first_invoked_ < *finishing_;
    if (!run().offers(evidence::offer::kRequests) || (has_tests_ && !has_own_clients))
      judges_history_ = false;
    for (const std::string& gap : {lack_of_cluster(), lack_of_service(), unseen_power_losses(),
                                   lack_of_writes(), fault_without_time()}) {
      if (!gap.empty()) return cannot_tell(gap);
    }
    return {.applies = false};
  }

  // Servers may share their data in another way, such as a file. Their clients then test that.
  std::string lack_of_cluster() const {
    const bool are_apart = run().offers(evidence::offer::kPackets) && run().lacks_peer_traffic();
    const bool served_while_forming = has_formed_ && run().offers(evidence::offer::kRequests);
    const bool had_clients = first_served_ || served_while_forming || has_tests_;
    if (!are_apart || had_clients) return {};
    return "the nodes never exchanged a packet and served no client, so they were no cluster. Each "
           "node has a loopback of its own: name its peers by `{address}`, or say `loopback: true`";
  }

  std::string lack_of_service() const {
    RAFT_ASSERT(finishing_);
    if (!first_invoked_ || *first_invoked_ >= *finishing_) return {};
    if (!first_served_ && !converges_) return "no operation succeeded, so nothing was checked";
    // A server has shown before the first step that it serves.
    if (!last_fault_ || has_formed_) return {};
    const raft::Time needed_by = in_force_.empty() ? *last_fault_ : *finishing_;
    if (first_served_ && *first_served_ <= needed_by) return {};
    // A scenario may inject faults during startup, before anybody can expect service.
    if (needed_by - *first_invoked_ < run().course().settings().longest_timeout) return {};
    return "no operation succeeded before the faults were over, so they met no working cluster";
  }

  std::string lack_of_writes() const {
    RAFT_ASSERT(finishing_);
    if (!judges_history_) return {};
    // The finish writes too, but after all faults.
    const bool was_written = answered_late_ || (first_written_ && *first_written_ <= *finishing_);
    const raft::Duration timeout = 2 * run().course().settings().longest_timeout;
    const bool had_time_to_write = first_attempt_ && *first_attempt_ + timeout < *finishing_;
    if (had_time_to_write && !was_written)
      return "no write was acknowledged before the final reads, so the reads had nothing to find";
    if (!first_written_ || !first_fault_ || last_observed_ >= first_fault_) return {};
    return "no read was answered after the first fault, so a lost write would not have shown";
  }

  std::string unseen_power_losses() const {
    if (!judges_history_ || power_losses_.empty() || struck_at_a_call_) return {};
    if (!first_written_ || *first_written_ > power_losses_.back())
      return "no write was acknowledged before a power loss, so none could be lost";
    for (const raft::Time loss : power_losses_) {
      const auto shows_it = [&](const auto& of_key) { return would_show(of_key.first, loss); };
      if (std::ranges::any_of(answers_, shows_it)) return {};
    }
    return "no read was answered after a power loss for a key that still had its write from "
           "before it, so a lost write would not have shown";
  }

  // After a loss, the answer either shows the key's value or hides it for good.
  bool is_decisive(const std::string& key, const Answer& answer) const {
    return answer.observes || (answer.overwrites && !watched_.contains(key));
  }

  bool would_show(const std::string& key, raft::Time loss) const {
    bool was_written = false;
    for (const Answer& answer : answers_.at(key)) {
      if (answer.at <= loss) {
        was_written = was_written || answer.writes;
      } else if (is_decisive(key, answer)) {
        return was_written && answer.observes;
      }
    }
    return false;
  }

  // A fault's step does not wait for its duration.
  std::string fault_without_time() const {
    for (const auto& [id, began] : holding_up_) {
      if (*finishing_ - began >= run().course().settings().heartbeat_interval) continue;
      return fmt::format(
          "the steps ended as soon as the fault '{}' had begun, so it tested nothing; add a "
          "`sleep` after it",
          id);
    }
    return {};
  }

  bool judges_history_ = true;
  std::set<std::string> watched_;  // keys on which a put hides no earlier write
  bool has_formed_ = false;
  bool has_tests_ = false;
  bool converges_ = true;
  bool struck_at_a_call_ = false;  // a power loss may then test an in-flight write
  bool answered_late_ = false;     // the history then lacks answers that the nodes gave
  Moment first_invoked_, first_served_, last_observed_;
  Moment first_attempt_, first_written_;  // of writes
  Moment first_fault_, last_fault_, finishing_;
  std::vector<raft::Time> power_losses_;
  std::map<std::string, std::vector<Answer>> answers_;  // by key
  std::set<std::string> in_force_;                      // at the end of the last step
  std::map<std::string, raft::Time> holding_up_;  // those of them that act on a process, since when
};

}  // namespace

std::unique_ptr<Check> service_met_faults() {
  return std::make_unique<ServiceMetFaults>();
}

}  // namespace checks::from_clients
