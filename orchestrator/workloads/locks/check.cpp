// SPDX-License-Identifier: Apache-2.0
// The workload `locks`: leases that expire early or never, and fencing tokens.
//
// A server starts a lease at some time between the call and its answer. So a lease is guaranteed to
// last until its TTL has passed since the call, and it must end some time after the answer.
//
// After c1 has asked at 0 s for a lock with a TTL of 10 s, and has got it with token 7:
//
//   c2 gets it at 5 s                                   lease_ends_early
//   c1 sends a release at 4 s, c2 gets it at 5 s        pass, even if the release timed out
//   c2 gets it at 11 s with token 7                     token_goes_back
//   c2 gets token 8, then a write with token 7 succeeds outdated_token
#include <algorithm>
#include <iterator>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/catalog/rule_status.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/workloads/analysis.h"
#include "orchestrator/workloads/locks/grants.h"
#include "orchestrator/workloads/shipped.h"
#include "raft/assert.h"

namespace workloads {
namespace {

const Rule kTokenGoesBack{"locks.token_goes_back", Rule::safety, "Fencing",
                          "each grant of a lock has a higher token than all before it.",
                          by::kAnyLoss};
const Rule kOutdatedToken{"locks.outdated_token", Rule::safety, "Fencing",
                          "a write is refused once its lock has been granted to another owner.",
                          by::kAnyLoss};
const Rule kLeaseEndsEarly{"locks.lease_ends_early", Rule::safety, "Leases",
                           "a lock has one holder until it is released or its time is over.",
                           by::kAnyLoss | by::kFastClock};
const Rule kLeaseNeverEnds{"locks.lease_never_ends", Rule::timing, "Leases",
                           "a lock that nobody renews becomes free when its time is over.",
                           by::kWipe | by::kUnseenWrite};
// If a refused acquire may take effect, it may hold the lock.
const Rule kReleaseIgnored{"locks.release_ignored",
                           Rule::timing,
                           "Leases",
                           "a lock is free once its holder has released it.",
                           by::kAnyLoss,
                           checks::on::kWritesOnce};

constexpr Metric kOldTokens{&kTokenGoesBack, "Token goes back",
                            "grants with an old or repeated token"};
constexpr Metric kOutdatedWrites{&kOutdatedToken, "Outdated token",
                                 "fenced writes accepted with an outdated token"};
constexpr Metric kEndsEarly{&kLeaseEndsEarly, "Lease ends early", "leases ended early"};
constexpr Metric kNeverEnds{&kLeaseNeverEnds, "Lease never ends",
                            "locks held long after their lease"};
constexpr Metric kIgnoredReleases{&kReleaseIgnored, "Release ignored",
                                  "releases without an effect"};

class LockDecision {
 public:
  LockDecision(const Record& record, const Model& model) : record_(record), model_(model) {}

  Analysis decide() {
    collect();
    for (auto& [key, lock] : locks_) {
      RAFT_ASSERT(lock.by_answer.size() == lock.grants.size());
      judge_tokens(lock);
      judge_leases(lock);
      judge_end(lock);
      judge_releases(lock);
    }
    analysis_.picture = picture_of_locks(locks_, wrong_calls_);
    findings_.tallies = {{kOldTokens, grants_},
                         {kOutdatedWrites, fenced_writes_},
                         {kEndsEarly, grants_},
                         {kNeverEnds, locks_.size()},
                         {kIgnoredReleases, releases_}};
    conclude();
    return std::move(analysis_);
  }

 private:
  void collect() {
    std::map<std::pair<std::string, std::string>, std::size_t> grant_of;  // by key and owner
    for (const Call& call : record_.calls) {
      const bool extends = call.op == node::OpKind::acquire || call.op == node::OpKind::renew;
      if (!extends && call.op != node::OpKind::release && call.op != node::OpKind::fenced_write)
        continue;
      if (call.ok() || call.refused) answers_.push_back(call.ended.at);
      OneLock& lock = locks_[call.key];
      const raft::Duration ttl =
          std::chrono::milliseconds(call.reply.ttl_ms.value_or(call.asked.ttl_ms));
      lock.longest_ttl = std::max(lock.longest_ttl, ttl);
      if (extends) lock.calls.push_back(&call);
      const auto grant = grant_of.find({call.key, call.asked.owner});
      if (call.op != node::OpKind::acquire) {
        if (grant != grant_of.end()) note_use(lock.grants[grant->second], call, ttl);
      } else if (call.ok()) {
        grant_of[{call.key, call.asked.owner}] = lock.grants.size();
        lock.grants.push_back({.acquire = &call, .last_kept = &call, .ttl = ttl});
        ++grants_;
      }
    }
    std::ranges::sort(answers_);
    for (auto& [key, lock] : locks_) {
      std::ranges::sort(lock.calls, {}, [](const Call* call) { return call->ended.line; });
      for (Grant& grant : lock.grants)
        lock.by_answer.push_back(&grant);
      std::ranges::sort(lock.by_answer, {},
                        [](const Grant* one) { return one->acquire->ended.line; });
    }
  }

  void note_use(Grant& grant, const Call& call, raft::Duration ttl) {
    if (call.op == node::OpKind::release) {
      if (grant.release == nullptr) grant.release = &call;
      return;
    }
    grant.uses.push_back(&call);
    if (call.op == node::OpKind::fenced_write) {
      fenced_writes_ += call.ok() || call.refused ? 1U : 0U;
      return;
    }
    if (!call.failed()) grant.ttl = std::min(grant.ttl, ttl);
    if (call.ok()) grant.last_kept = &call;
  }

  // "l1 with the token 17 to c1/5 at 4.120 s"
  std::string shown(const Grant& grant) const {
    const Call& call = *grant.acquire;
    return fmt::format("{} granted {} with the token {} to {} at {}", node::node_name(call.node),
                       evidence::in_quotes(call.key), grant.token(), call.name(),
                       record_.clock(call.ended.at));
  }

  // The first of `proof` is the wrong answer.
  Violation& add_violation(const Metric& metric, std::string account,
                           std::initializer_list<const Call*> proof) {
    Violation& violation = analysis_.add(metric, std::move(account), proof);
    for (const Call* call : proof)
      violation.subject_at = std::min(violation.subject_at, call->ended.at);
    wrong_calls_[*proof.begin()].push_back(analysis_.latest());
    return violation;
  }

  // ---- Tokens ----

  // Of the grants that contradict a later one, the latest is cited. An old one may have been lost.
  void judge_tokens(OneLock& lock) {
    const std::vector<Grant*>& by_answer = lock.by_answer;
    std::map<std::int64_t, const Grant*> by_token;  // the latest one so far
    std::vector<const Grant*> peaks;  // of those answered: each has a higher token than all later
    auto next = by_answer.begin();
    for (Grant& grant : lock.grants) {
      for (; next != by_answer.end() && (*next)->acquire->precedes(*grant.acquire); ++next) {
        while (!peaks.empty() && peaks.back()->token() <= (*next)->token())
          peaks.pop_back();
        peaks.push_back(*next);
      }
      const auto lower = std::ranges::partition_point(
          peaks, [&grant](const Grant* peak) { return peak->token() >= grant.token(); });
      const Grant* earlier = std::exchange(by_token[grant.token()], &grant);
      if (lower != peaks.begin() && (earlier == nullptr || earlier < *(lower - 1)))
        earlier = *(lower - 1);
      if (earlier != nullptr) {
        Violation& violation =
            add_violation(kOldTokens, fmt::format("{}, and then {}", shown(*earlier), shown(grant)),
                          {grant.acquire, earlier->acquire});
        violation.seen = std::max(violation.seen, earlier->acquire->ended.at);
        violation.missing = earlier->acquire->as_write();
      }
      judge_fenced_writes(grant, by_answer);
    }
  }

  void judge_fenced_writes(const Grant& grant, const std::vector<Grant*>& by_answer) {
    // Of two grants at the same time, the tokens tell which was the later one.
    const auto is_later = [&](const Grant* other) {
      return grant.acquire->precedes(*other->acquire) ||
             (other->token() > grant.token() && !other->acquire->precedes(*grant.acquire));
    };
    const auto answered_from = [&by_answer](const Call& call) {
      return std::make_reverse_iterator(
          std::ranges::lower_bound(by_answer, call.began.line, {},
                                   [](const Grant* one) { return one->acquire->ended.line; }));
    };
    for (const Call* write : grant.uses) {
      if (write->op != node::OpKind::fenced_write) continue;
      const auto none = answered_from(*grant.acquire);
      const auto found = std::find_if(answered_from(*write), none, is_later);
      if (found == none) continue;
      tried_outdated_ += write->ok() || write->refused ? 1U : 0U;
      if (!write->ok()) continue;
      const Grant& later = **found;
      const std::string account =
          fmt::format("{}, but {} accepted the write {} with the token {}, which began at {}",
                      shown(later), node::node_name(write->node), write->name(), grant.token(),
                      record_.clock(write->began.at));
      // A server that has forgotten the old grant may give its token to a new owner.
      const Grant& forgotten = later.token() <= grant.token() ? grant : later;
      add_violation(kOutdatedWrites, account, {write, later.acquire, grant.acquire}).missing =
          forgotten.acquire->as_write();
    }
  }

  // ---- Leases that end early ----

  void judge_leases(OneLock& lock) {
    const std::vector<Grant*>& by_answer = lock.by_answer;
    for (auto place = by_answer.begin(); place != by_answer.end(); ++place) {
      Grant& grant = **place;
      const bool is_left =
          grant.release == nullptr || grant.release->began.at > grant.lasts_until();
      if (is_left && place + 1 != by_answer.end()) ++ran_out_;
      const Call* proof = first_refusal(grant);
      std::string how =
          proof == nullptr ? ""
                           : fmt::format("{} refused its {} {} at {}", node::node_name(proof->node),
                                         evidence::words(node::name_of(proof->op)), proof->name(),
                                         record_.clock(proof->ended.at));
      const Grant* rival = nullptr;
      for (auto other = place + 1; other != by_answer.end(); ++other) {
        const Call& acquire = *(*other)->acquire;
        const bool has_earlier_proof = proof != nullptr && proof->ended.line < acquire.ended.line;
        if (has_earlier_proof || !grant.outlasts(acquire)) break;
        // Its answer may have been slow, and its lease over before this one began.
        if (!(*other)->outlasts(*grant.acquire)) continue;
        proof = &acquire;
        rival = *other;
        how = shown(**other);
      }
      if (proof != nullptr) report_early_end(grant, *proof, rival, how);
    }
  }

  // `proof` is the grant to `rival`, or a refusal if that is null.
  void report_early_end(Grant& grant, const Call& proof, const Grant* rival,
                        const std::string& how) {
    const Call& kept = *grant.last_kept;
    Violation& violation = add_violation(
        kEndsEarly,
        fmt::format("{}. The lease of {} ms from the call {} lasted until {}, but {}", shown(grant),
                    grant.ttl.count() / 1000, kept.name(), record_.clock(grant.lasts_until()), how),
        {&proof, grant.acquire, &kept});
    grant.violations.push_back(analysis_.latest());
    violation.early = {kept.began.at, grant.surely_until() - proof.ended.at};
    violation.missing = (proof.precedes(kept) ? *grant.acquire : kept).as_write();
    if (rival == nullptr) return;
    // A renewal that still succeeds shows that the rival's grant is gone, not this one.
    violation.missing = std::min(kept.as_write(), proof.as_write());
    if (grant.acquire->precedes(proof)) return;
    // The rival may have been the first, and then its lease is the one that ended early.
    violation.early = {
        std::min(kept.began.at, proof.began.at),
        std::min(violation.early->margin, rival->surely_until() - grant.acquire->ended.at)};
  }

  const Call* first_refusal(const Grant& grant) const {
    // A repeated write may be refused although it took effect.
    const bool writes_once = model_.writes_once;
    for (const Call* use : grant.uses) {
      const bool counts = use->refused && (writes_once || use->op == node::OpKind::renew);
      if (counts && grant.outlasts(*use)) return use;
    }
    return nullptr;
  }

  // ---- Locks that stay held ----

  // A new leader may reset each lease to its full TTL, so only an undisturbed time counts. The
  // limit allows for one election that nobody noticed.
  raft::Duration limit_of(const OneLock& lock) const {
    return 2 * lock.longest_ttl + 4 * record_.incidents.election_timeout() +
           record_.incidents.promises().expiry_timer;
  }
  raft::Time undisturbed_since(const Call& answer, const std::vector<raft::Time>& pauses) const {
    RAFT_ASSERT(!pauses.empty() && pauses.front() <= answer.ended.at);
    return std::max(record_.incidents.stable_since(answer.ended.at),
                    *(std::ranges::upper_bound(pauses, answer.ended.at) - 1));
  }
  static bool is_refused_acquire(const Call& call) {
    return call.refused && call.op == node::OpKind::acquire;
  }

  // Cites the longest wait, which a stall is least likely to explain.
  void judge_end(const OneLock& lock) {
    struct Wait {
      const Call* refusal = nullptr;
      const Call* taken = nullptr;  // the last call that may have granted or renewed the lock
      raft::Duration length{};
    };
    const std::vector<raft::Time> pauses = ends_of_pauses(lock);
    Wait longest{.length = limit_of(lock)};
    const Call* taken = nullptr;
    for (const Call* call : lock.calls) {
      if (!call->failed()) taken = call;
      if (!is_refused_acquire(*call)) continue;
      const raft::Time taken_at = taken == nullptr ? raft::Time{} : taken->ended.at;
      if (call->began.at - taken_at <= longest.length) continue;
      const raft::Duration length =
          call->began.at - std::max(undisturbed_since(*call, pauses), taken_at);
      if (length > longest.length && !is_taken_during(lock, *call)) longest = {call, taken, length};
    }
    if (longest.refusal == nullptr) return;
    const Call& refusal = *longest.refusal;
    const raft::Time since = refusal.began.at - longest.length;
    const std::string account = fmt::format(
        "{} was still refused to {} at {}. Nothing had granted or renewed it since {}, its lease "
        "was {} ms, and the cluster had answered without a disturbance since {}",
        evidence::in_quotes(refusal.key), refusal.name(), record_.clock(refusal.began.at),
        record_.clock(longest.taken ? longest.taken->ended.at : record_.incidents.start()),
        lock.longest_ttl.count() / 1000, record_.clock(since));
    add_violation(kNeverEnds, account, {&refusal, longest.taken ? longest.taken : &refusal}).late =
        Timing{since, longest.length - limit_of(lock)};
    endless_keys_.insert(refusal.key);
  }

  // A recipe may block a lock for a moment while it refuses it. So a release counts as ignored only
  // if the lock is still refused half a lease later, and nobody else can have taken it.
  void judge_releases(const OneLock& lock) {
    if (!status_of(kReleaseIgnored, record_.incidents.terms()).applies()) return;
    const std::vector<raft::Time> pauses = ends_of_pauses(lock);
    auto granted = lock.by_answer.begin();
    const Grant* holder = nullptr;
    std::optional<raft::Time> unanswered;  // the end of the last such acquire
    for (const Call* call : lock.calls) {
      if (call->op != node::OpKind::acquire) continue;
      if (call->ok()) {
        RAFT_ASSERT(granted != lock.by_answer.end());
        holder = *granted++;
        if (holder->release == nullptr || !holder->release->ok()) holder = nullptr;
        releases_ += holder != nullptr ? 1U : 0U;
      } else if (!call->failed()) {
        unanswered = call->ended.at;
      }
      if (holder == nullptr || !is_refused_acquire(*call)) continue;
      const Call& release = *holder->release;
      const raft::Duration excess = call->began.at - release.ended.at - holder->ttl / 2;
      if (excess <= raft::Duration{}) continue;
      const raft::Time calm = undisturbed_since(*call, pauses);
      const bool may_be_taken =
          unanswered && release.began.at - std::max(calm, *unanswered) <= limit_of(lock);
      const bool was_disturbed = calm > holder->acquire->began.at;
      if (was_disturbed || may_be_taken || is_taken_during(lock, *call) ||
          has_rival(lock, *holder)) {
        continue;
      }
      Violation& violation = add_violation(
          kIgnoredReleases,
          fmt::format(
              "{}, and confirmed its release {} at {}. But the lock was still refused to {} "
              "at {}, and nobody else can have held it",
              shown(*holder), release.name(), record_.clock(release.ended.at), call->name(),
              record_.clock(call->began.at)),
          {call, &release, holder->acquire});
      violation.late = Timing{release.ended.at, excess};
      violation.missing = release.as_write();
      holder = nullptr;
    }
  }

  // Another grant whose call overlaps this one's may be the later of the two.
  static bool has_rival(const OneLock& lock, const Grant& grant) {
    return std::ranges::any_of(lock.grants, [&grant](const Grant& other) {
      return &other != &grant && !other.acquire->precedes(*grant.acquire) &&
             !grant.acquire->precedes(*other.acquire);
    });
  }

  // The answers that came after no answer had come for long, and the first one.
  std::vector<raft::Time> ends_of_pauses(const OneLock& lock) const {
    const auto pause = std::max(lock.longest_ttl / 2, record_.incidents.election_timeout());
    std::vector<raft::Time> ends;
    for (std::size_t i = 0; i < answers_.size(); ++i) {
      if (i == 0 || answers_[i] - answers_[i - 1] > pause) ends.push_back(answers_[i]);
    }
    return ends;
  }

  // By a call that was still in flight when the refusal arrived.
  static bool is_taken_during(const OneLock& lock, const Call& refusal) {
    return std::ranges::any_of(lock.calls, [&](const Call* call) {
      const bool is_open = call->ended.line == call->began.line;
      return !call->failed() && call->began.line < refusal.ended.line &&
             (is_open || call->ended.line > refusal.ended.line);
    });
  }

  void conclude() {
    findings_.saw = fmt::format(
        "{} of {}, {} that ran out, and {} of which {} had an outdated token",
        evidence::count(grants_, "grant"), evidence::count(locks_.size(), "lock"),
        evidence::count(ran_out_, "lease"), evidence::count(fenced_writes_, "fenced write"),
        evidence::grouped(tried_outdated_));
    const bool changed_hands =
        std::ranges::any_of(locks_, [](const auto& one) { return one.second.grants.size() > 1; });
    if (!changed_hands) findings_.unknown = "no lock was granted twice, so nothing was checked";
    for (const auto& [key, lock] : locks_) {
      const auto by_finish = [](const Call* call) { return call->is_final(); };
      const auto succeeds = [](const Call* call) { return call->is_final() && call->ok(); };
      const bool finish_failed =
          std::ranges::any_of(lock.calls, by_finish) && std::ranges::none_of(lock.calls, succeeds);
      if (!finish_failed || endless_keys_.contains(key)) continue;
      findings_.unknown = fmt::format(
          "the finish did not get {}, but the cluster did not answer undisturbed for long enough "
          "to tell whether its lease would end",
          evidence::in_quotes(key));
    }
  }

  const Record& record_;
  const Model& model_;
  std::map<std::string, OneLock> locks_;
  std::vector<raft::Time> answers_;  // of all locks, sorted
  WrongCalls wrong_calls_;
  std::set<std::string> endless_keys_;
  std::uint64_t grants_ = 0;
  std::uint64_t ran_out_ = 0;
  std::uint64_t fenced_writes_ = 0;
  std::uint64_t tried_outdated_ = 0;
  std::uint64_t releases_ = 0;
  Analysis analysis_;
  Findings& findings_ = analysis_.findings;
};

}  // namespace

Analysis decide_locks(const Record& record, const Model& model) {
  return LockDecision(record, model).decide();
}

}  // namespace workloads
