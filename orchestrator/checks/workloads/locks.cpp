// SPDX-License-Identifier: Apache-2.0
// The workload `locks`: leases that end early or never, and fencing tokens.
//
// A server starts a lease at some time between the call and its answer. So a lease surely lasts
// until its ttl has passed since the call, and it must end some time after the answer.
#include <algorithm>
#include <map>
#include <set>

#include <fmt/format.h>

#include "orchestrator/checks/workloads/findings.h"
#include "orchestrator/evidence/describe.h"

namespace checks::workloads {
namespace {

constexpr Rule kTokenGoesBack{
    "Token goes back: each grant of a lock has a higher token than all before it.",
    "grants with an old or repeated token"};
constexpr Rule kOutdatedToken{
    "Outdated token: a write is refused once its lock has been granted to another owner.",
    "fenced writes accepted with an outdated token"};
constexpr Rule kEndsEarly{
    "Lease ends early: a lock has one holder until it is released or its time is over.",
    "leases ended early"};
constexpr Rule kNeverEnds{
    "Lease never ends: a lock that nobody renews becomes free when its time is over.",
    "locks held long after their lease"};

// A server may look for ended leases by a timer of its own. That of etcd fires twice a second.
constexpr raft::Duration kExpiryTimer = std::chrono::milliseconds(500);
// Servers round times, so a lease may end early by this part of its ttl.
constexpr int kRoundingParts = 10;

struct Grant {
  const Call* acquire = nullptr;
  const Call* last_kept = nullptr;  // its last successful acquire or renew
  const Call* release = nullptr;    // the first one, whatever its outcome
  raft::Duration ttl{};
  std::vector<const Call*> uses{};  // renewals and fenced writes
  Tone tone = Tone::good;

  std::int64_t token() const { return acquire->reply.token; }
  raft::Time lasts_until() const { return last_kept->began.at + ttl; }
  // The lease cannot have been over when `call` had its answer.
  bool outlasts(const Call& call) const {
    return call.ended.at < lasts_until() - ttl / kRoundingParts &&
           (release == nullptr || call.precedes(*release));
  }
};

struct OneLock {
  std::vector<Grant> grants;       // in the order of their calls
  std::vector<Grant*> by_answer;   // the same, in the order of their answers
  std::vector<const Call*> calls;  // acquires and renewals, in the order of their outcomes
  raft::Duration longest_ttl{};
};

class LockDecision {
 public:
  explicit LockDecision(const Record& record) : record_(record) {}

  Findings decide() {
    collect();
    findings_.picture.title = "Locks and their holders, with tokens";
    findings_.picture.legend = {{Tone::good, "surely held; a fenced write or a renewal"},
                                {Tone::plain, "refused"},
                                {Tone::open, "outcome unknown"},
                                {Tone::documented, "as documented"},
                                {Tone::wrong, "violation"}};
    for (auto& [key, lock] : locks_) {
      judge_tokens(lock);
      judge_leases(lock);
      judge_end(key, lock);
      draw_holders(key, lock);
      draw_uses(key, lock);
    }
    findings_.weigh(record_, kTokenGoesBack, grants_, std::move(old_tokens_));
    findings_.weigh(record_, kOutdatedToken, fenced_writes_, std::move(outdated_));
    findings_.weigh(record_, kEndsEarly, grants_, std::move(early_));
    findings_.weigh(record_, kNeverEnds, locks_.size(), std::move(endless_));
    conclude();
    return std::move(findings_);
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
        lock.grants.push_back({&call, &call, nullptr, ttl});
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
                       call.key, grant.token(), call.name(), record_.clock(call.ended.at, 3));
  }

  // The first of `proof` is the wrong answer.
  Breach breach_of(std::string account, std::initializer_list<const Call*> proof) const {
    Breach breach{(*proof.begin())->ended.at, {}, std::move(account), {}};
    for (const Call* call : proof) {
      breach.seen = std::max(breach.seen, call->ended.at);
      if (std::ranges::count(breach.lines, call->ended.where()) == 0)
        breach.lines.push_back(call->ended.where());
    }
    breach.allow_after(record_.excuse_before(breach.seen));
    return breach;
  }

  // ---- Tokens ----

  void judge_tokens(OneLock& lock) {
    const std::vector<Grant*>& by_answer = lock.by_answer;
    std::map<std::int64_t, const Grant*> by_token;
    for (const Grant* grant : by_answer)
      by_token.try_emplace(grant->token(), grant);
    auto next = by_answer.begin();
    const Grant* highest = nullptr;  // of those that were answered
    for (Grant& grant : lock.grants) {
      for (; next != by_answer.end() && (*next)->acquire->precedes(*grant.acquire); ++next) {
        if (highest == nullptr || (*next)->token() > highest->token()) highest = *next;
      }
      const bool goes_back = highest != nullptr && highest->token() >= grant.token();
      const Grant& earlier = goes_back ? *highest : *by_token.at(grant.token());
      if (&earlier != &grant) {
        old_tokens_.push_back(
            breach_of(fmt::format("{}, and then {}", shown(earlier), shown(grant)),
                      {grant.acquire, earlier.acquire}));
        grant.tone = std::max(grant.tone, old_tokens_.back().tone());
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
    const auto since =
        std::ranges::lower_bound(by_answer, grant.acquire->began.line, {},
                                 [](const Grant* one) { return one->acquire->ended.line; });
    const auto later = std::find_if(since, by_answer.end(), is_later);
    for (const Call* write : grant.uses) {
      if (write->op != node::OpKind::fenced_write) continue;
      const bool is_outdated = later != by_answer.end() && (*later)->acquire->precedes(*write);
      tried_outdated_ += is_outdated && (write->ok() || write->refused) ? 1U : 0U;
      if (!is_outdated || !write->ok()) continue;
      outdated_.push_back(breach_of(
          fmt::format("{}, but {} accepted the write {} with the token {}, which began at {}",
                      shown(**later), node::node_name(write->node), write->name(), grant.token(),
                      record_.clock(write->began.at, 3)),
          {write, (*later)->acquire, grant.acquire}));
      wrong_calls_[write] = outdated_.back().tone();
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
      if (is_hastened(grant)) continue;
      const Call* proof = first_refusal(grant);
      std::string how =
          proof == nullptr ? ""
                           : fmt::format("{} refused its {} {} at {}", node::node_name(proof->node),
                                         evidence::words(node::name_of(proof->op)), proof->name(),
                                         record_.clock(proof->ended.at, 3));
      for (auto other = place + 1; other != by_answer.end(); ++other) {
        const Call& acquire = *(*other)->acquire;
        if (!grant.outlasts(acquire) || (proof && proof->ended.line < acquire.ended.line)) break;
        // Its answer may have been slow, and its lease over before this one began.
        if (!(*other)->outlasts(*grant.acquire)) continue;
        proof = &acquire;
        how = shown(**other);
      }
      if (proof == nullptr) continue;
      early_.push_back(
          breach_of(fmt::format("{}. The lease of {} ms from the call {} lasted until {}, but {}",
                                shown(grant), grant.ttl.count() / 1000, grant.last_kept->name(),
                                record_.clock(grant.lasts_until(), 3), how),
                    {proof, grant.acquire, grant.last_kept}));
      grant.tone = std::max(grant.tone, early_.back().tone());
      wrong_calls_[proof] = early_.back().tone();
    }
  }

  bool is_hastened(const Grant& grant) const {
    return std::ranges::any_of(record_.spells, [&](const Spell& spell) {
      return spell.hastens_time && spell.from <= grant.lasts_until() &&
             spell.to >= grant.acquire->began.at;
    });
  }

  const Call* first_refusal(const Grant& grant) const {
    // A repeated write may be refused although it took effect.
    const bool writes_once = record_.promises().writes_once;
    for (const Call* use : grant.uses) {
      const bool counts = use->refused && (writes_once || use->op == node::OpKind::renew);
      if (counts && grant.outlasts(*use)) return use;
    }
    return nullptr;
  }

  // ---- Leases that never end ----

  // A new leader may give each lease its whole time again, so only an undisturbed time counts. The
  // limit allows for one election that nobody noticed.
  void judge_end(const std::string& key, const OneLock& lock) {
    const raft::Duration limit = 2 * lock.longest_ttl + 4 * record_.election_timeout + kExpiryTimer;
    const std::vector<raft::Time> pauses =
        ends_of_pauses(std::max(lock.longest_ttl / 2, record_.election_timeout));
    const std::string earlier_doubt = doubt_;
    const Call* taken = nullptr;  // the last call that may have granted or renewed the lock
    for (const Call* call : lock.calls) {
      if (!call->failed()) taken = call;
      if (!call->refused || call->op != node::OpKind::acquire) continue;
      const auto pause = std::ranges::upper_bound(pauses, call->ended.at);
      const raft::Time since = std::max({record_.calm_since(call->ended.at), *(pause - 1),
                                         taken == nullptr ? raft::Time{} : taken->ended.at});
      if (call->began.at - since <= limit || is_taken_during(lock, *call)) continue;
      const std::string account = fmt::format(
          "{} was still refused to {} at {}. Nothing had granted or renewed it since {}, its lease "
          "was {} ms, and the cluster had answered without a disturbance since {}",
          key, call->name(), record_.clock(call->began.at, 3),
          record_.clock(taken == nullptr ? record_.excuses.start() : taken->ended.at, 3),
          lock.longest_ttl.count() / 1000, record_.clock(since, 3));
      const raft::Duration stalls = record_.allowance_for_stalls(since, call->began.at);
      const bool may_be_late = call->began.at - since <= limit + stalls;
      if (may_be_late || !record_.promises().writes_once) {
        doubt_ = fmt::format("{}. The reason may be that {}.", account,
                             may_be_late ? "the machine stalled" : "a refused acquire took effect");
        continue;
      }
      doubt_ = earlier_doubt;
      endless_.push_back(breach_of(account, {call, taken == nullptr ? call : taken}));
      wrong_calls_[call] = endless_.back().tone();
      endless_keys_.insert(key);
      return;
    }
  }

  // The answers that came after no answer had come for longer than `pause`, and the first one.
  std::vector<raft::Time> ends_of_pauses(raft::Duration pause) const {
    std::vector<raft::Time> ends;
    for (std::size_t i = 0; i < answers_.size(); ++i) {
      if (i == 0 || answers_[i] - answers_[i - 1] > pause) ends.push_back(answers_[i]);
    }
    return ends;
  }

  // By a call that was still under way when the refusal arrived.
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
    if (!changed_hands) findings_.unknown = "no lock was granted twice, so nothing was judged";
    for (const auto& [key, lock] : locks_) {
      const auto by_finish = [](const Call* call) { return call->is_final(); };
      const auto settles = [](const Call* call) { return call->is_final() && call->ok(); };
      if (std::ranges::none_of(lock.calls, by_finish) || std::ranges::any_of(lock.calls, settles) ||
          endless_keys_.contains(key)) {
        continue;
      }
      findings_.unknown = fmt::format(
          "the finish did not get {}, but the cluster did not answer undisturbed for long enough "
          "to tell whether its lease would end",
          key);
    }
    if (!doubt_.empty()) findings_.unknown = doubt_;
  }

  // ---- The picture ----

  void add_shape(std::size_t lane, const Call& call, raft::Time to, Tone tone, std::string label) {
    if (const auto wrong = wrong_calls_.find(&call); wrong != wrong_calls_.end())
      tone = std::max(tone, wrong->second);
    findings_.picture.shapes.push_back({lane, call.ended.at, std::max(call.ended.at, to), tone,
                                        call.ended.line, std::move(label)});
  }

  // A lock needs a second lane only if it had two holders.
  void draw_holders(const std::string& key, const OneLock& lock) {
    const std::vector<Grant*>& by_answer = lock.by_answer;
    std::vector<std::pair<std::size_t, raft::Time>> lanes;  // each with the end of its last bar
    for (const Grant* grant : by_answer) {
      const Call& call = *grant->acquire;
      auto lane =
          std::ranges::find_if(lanes, [&](const auto& one) { return one.second <= call.ended.at; });
      if (lane == lanes.end())
        lane = lanes.insert(lane, {findings_.picture.add_lane(key + " held"), {}});
      lane->second = grant->lasts_until();
      if (grant->release != nullptr)
        lane->second = std::min(lane->second, grant->release->began.at);
      add_shape(lane->first, call, lane->second, grant->tone,
                fmt::format("{}, token {}", call.client, grant->token()));
    }
  }

  void draw_uses(const std::string& key, const OneLock& lock) {
    const std::size_t lane = findings_.picture.add_lane(key + " uses");
    for (const Grant& grant : lock.grants) {
      for (const Call* use : grant.uses) {
        if (!use->ok() && !use->refused) continue;
        const std::string label =
            fmt::format("{} with token {}{}", use->op == node::OpKind::renew ? "renewal" : "write",
                        grant.token(), use->refused ? " refused" : "");
        add_shape(lane, *use, {}, use->ok() ? Tone::good : Tone::plain,
                  wrong_calls_.contains(use) ? label : "");
      }
    }
    for (const Call* call : lock.calls) {
      if (call->op != node::OpKind::acquire || call->ok()) continue;
      if (call->refused)
        add_shape(lane, *call, {}, Tone::plain, wrong_calls_.contains(call) ? "still held" : "");
      if (!call->failed()) add_shape(lane, *call, {}, Tone::open, "");
    }
  }

  const Record& record_;
  std::map<std::string, OneLock> locks_;
  std::vector<raft::Time> answers_;  // of all locks, sorted
  std::vector<Breach> old_tokens_, outdated_, early_, endless_;
  std::map<const Call*, Tone> wrong_calls_;
  std::set<std::string> endless_keys_;
  std::uint64_t grants_ = 0;
  std::uint64_t ran_out_ = 0;
  std::uint64_t fenced_writes_ = 0;
  std::uint64_t tried_outdated_ = 0;
  std::string doubt_;  // why a lease that did not end proves nothing
  Findings findings_;
};

}  // namespace

Findings decide_locks(const Record& record) {
  return LockDecision(record).decide();
}

}  // namespace checks::workloads
