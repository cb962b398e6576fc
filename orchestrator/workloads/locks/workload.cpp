// SPDX-License-Identifier: Apache-2.0
// Clients compete for locks with leases. A holder writes with its token, renews, and releases. Now
// and then it walks away, as a process that crashes or stalls does: its lease must then expire in
// time. Later it comes back with its old token, which the server must refuse once the lock has
// another holder. Its late release must not free that holder's lock either.
//
// Example: c1 acquires with token 4 and stalls. c2 acquires with token 5. c1 writes with token 4.
#include "orchestrator/workloads/workload.h"

#include <deque>
#include <map>
#include <set>
#include <utility>

#include "orchestrator/workloads/shipped.h"

namespace workloads {
namespace {

class LockGenerator final : public OperationGenerator {
 public:
  LockGenerator(const WorkloadSpec& spec, unsigned /*nodes*/)
      : keys_(spec.keys),
        ttl_ms_(std::chrono::ceil<std::chrono::milliseconds>(spec.ttl).count()),
        clients_(spec.clients) {}

  Call next(std::size_t client, const std::string& id, raft::Random& random) override {
    Contender& contender = clients_[client];
    if (contender.held) {
      const std::uint64_t percent = random.below(100);
      if (percent < 40 && serves(node::OpKind::fenced_write))
        return {with_grant(node::OpKind::fenced_write, *contender.held, id)};
      if (percent < 50 && serves(node::OpKind::renew))
        return {with_grant(node::OpKind::renew, *contender.held, id)};
      contender.former = std::exchange(contender.held, std::nullopt);
      contender.may_renew_former = percent >= 92 && may_walk_away_from(contender.former->key);
      contender.has_released = !contender.may_renew_former;
      if (contender.has_released) return {with_grant(node::OpKind::release, *contender.former, id)};
    }
    if (contender.former) {
      const std::uint64_t percent = random.below(100);
      if (percent < 20 && serves(node::OpKind::fenced_write))
        return {with_grant(node::OpKind::fenced_write, *contender.former, id)};
      if (percent >= 20 && percent < 30 && may_release_late(contender)) {
        contender.has_released = true;
        return {with_grant(node::OpKind::release, *contender.former, id)};
      }
      // Once at most: more renewals would keep the lease from ever expiring.
      if (percent >= 96 && contender.may_renew_former) {
        contender.may_renew_former = false;
        if (serves(node::OpKind::renew))
          return {with_grant(node::OpKind::renew, *contender.former, id)};
      }
    }
    const std::string key = "l" + std::to_string(random.between(1, keys_));
    if (asked_for_.insert(key).second) not_shown_free_.push_back(key);
    return {acquisition(key, id)};
  }

  void on_end(std::size_t client, const node::Operation& operation,
              const evidence::Operation& end) override {
    if (end.error == node::ClientError::malformed) unsupported_.insert(operation.kind);
    Contender& contender = client == kFinalClient ? final_ : clients_[client];
    if (operation.kind == node::OpKind::acquire) {
      if (end.phase == evidence::Operation::Phase::ok) {
        contender.held = grant_of(operation, end);
        last_owners_[operation.key] = contender.held->owner;
      }
    } else if (contender.held && end.error == node::ClientError::mismatch) {
      contender.former = std::exchange(contender.held, std::nullopt);
      contender.may_renew_former = false;
      contender.has_released = false;
    }
  }

  std::optional<raft::Duration> final_timer() const override {
    return std::chrono::milliseconds(ttl_ms_);
  }

  // Each lock must become free once all clients have left.
  std::optional<node::Operation> next_final(const std::string& id) override {
    if (const std::optional<Grant> grant = final_.held) {
      final_.held.reset();
      std::erase(not_shown_free_, grant->key);
      return with_grant(node::OpKind::release, *grant, id);
    }
    if (not_shown_free_.empty()) return std::nullopt;
    not_shown_free_.push_back(not_shown_free_.front());
    not_shown_free_.pop_front();
    return acquisition(not_shown_free_.back(), id);
  }

 private:
  struct Grant {
    std::string key;
    std::string owner;
    std::int64_t token = 0;
    std::string lease;
  };
  struct Contender {
    std::optional<Grant> held;
    std::optional<Grant> former;
    bool may_renew_former = false;  // it was left without a release
    bool has_released = false;
  };

  // Not before the lock has changed hands, since its lease is meant to run out.
  bool may_release_late(const Contender& contender) const {
    return !contender.has_released &&
           last_owners_.at(contender.former->key) != contender.former->owner;
  }

  // A lock that waits for a lease to expire is seldom granted, so one lock always stays busy.
  bool may_walk_away_from(const std::string& key) const { return keys_ == 1 || key != "l1"; }
  bool serves(node::OpKind kind) const { return !unsupported_.contains(kind); }

  node::Operation acquisition(const std::string& key, const std::string& id) const {
    return operation_with(node::OpKind::acquire, key, {.owner = id, .ttl_ms = ttl_ms_});
  }

  node::Operation with_grant(node::OpKind kind, const Grant& grant, const std::string& id) const {
    return operation_with(kind, grant.key,
                          {.owner = grant.owner,
                           .ttl_ms = ttl_ms_,
                           .token = grant.token,
                           .lease = grant.lease,
                           .value = id});
  }

  static Grant grant_of(const node::Operation& acquire, const evidence::Operation& end) {
    node::ReplyFields reply = reply_of(end);
    return {acquire.key, node::request_fields(acquire.kind, acquire.value)->owner, reply.token,
            std::move(reply.lease)};
  }

  std::uint64_t keys_;
  std::int64_t ttl_ms_;
  std::vector<Contender> clients_;
  Contender final_;
  std::set<node::OpKind> unsupported_;
  std::map<std::string, std::string> last_owners_;  // by key
  std::set<std::string> asked_for_;
  std::deque<std::string> not_shown_free_;
};

}  // namespace

const Implementation kLocks{"locks", make<LockGenerator>, decide_locks};

}  // namespace workloads
