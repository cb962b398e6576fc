// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/etcd_replay.h"

#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/history/models/etcd_schedule.h"
#include "orchestrator/history/models/etcd_store.h"

namespace linearizability::etcd {
namespace {

// Numbers of gaps. While they keep their fillers, the replay fails.
using Culprits = std::set<std::size_t>;

class Replay {
 public:
  Replay(const Report& report, std::uint64_t budget)
      : report_(report),
        budget_(budget),
        schedule_(report, budget),
        users_(schedule_.groups.size()),
        spent_(schedule_.work) {
    for (const auto& [lease, keys] : schedule_.leased)
      leased_.insert(keys.begin(), keys.end());
    for (std::size_t gap = 0; gap < schedule_.gaps.size(); ++gap) {
      if (schedule_.gaps[gap].fillers.size() > 1) note_changes(gap);
    }
  }

  ReplayResult run() {
    if (!schedule_.complete) return undecided();
    for (const Gap& gap : schedule_.gaps) {
      if (gap.fillers.empty()) return {unfilled(gap)};
    }
    std::optional<Culprits> culprits = advance(schedule_.first);
    while (culprits || choices_.size() < schedule_.gaps.size()) {
      if (culprits && culprits->empty()) return {std::move(anomaly_)};
      if (spent_ > budget_) return undecided();
      if (culprits) {
        jump_back(*culprits);
      } else {
        choices_.push_back({store_.mark()});
      }
      const std::uint64_t before = store_.work();
      const bool repeats = schedule_.gaps[choices_.size() - 1].revision <= reached_;
      culprits = fill_next();
      if (repeats) spent_ += store_.work() - before;
    }
    return {};
  }

 private:
  struct Choice {
    std::size_t mark = 0;                  // of the store before the gap
    std::size_t next = 0;                  // the filler to try
    std::size_t group = Filler::kNoGroup;  // of the present filler
    Culprits culprits{};                   // of the fillers that failed
  };

  const std::vector<Step>& steps_of(const Filler& filler, std::size_t member) const {
    return schedule_.groups[filler.group][member]->branches.at(filler.failed ? 1 : 0);
  }

  void note_changes(std::size_t gap) {
    const auto note = [&](std::string_view key) {
      std::vector<std::size_t>& gaps = changed_by_[key];
      if (gaps.empty() || gaps.back() != gap) gaps.push_back(gap);
    };
    for (const Filler& filler : schedule_.gaps[gap].fillers) {
      if (filler.lease != 0) {
        for (const std::string_view key : schedule_.leased.at(filler.lease))
          note(key);
      }
      if (filler.group == Filler::kNoGroup) continue;
      for (const Step& step : steps_of(filler, 0)) {
        if (step.type != Step::Type::range) note(step.key);
      }
    }
  }

  // Executes the answered requests from a revision that is made up to the next gap.
  std::optional<Culprits> advance(Revision revision) {
    auto reader = revision == schedule_.first ? schedule_.readers.begin()
                                              : schedule_.readers.lower_bound(revision);
    for (;;) {
      reached_ = std::max(reached_, revision);
      for (; reader != schedule_.readers.end() && reader->first <= revision; ++reader) {
        if (auto culprits = execute(*reader->second, revision)) return culprits;
      }
      if (revision == schedule_.last) return std::nullopt;
      const auto writer = schedule_.writers.find(++revision);
      if (writer == schedule_.writers.end()) return std::nullopt;
      if (auto culprits = execute(*writer->second, revision)) return culprits;
    }
  }

  std::optional<Culprits> execute(const Request& request, Revision revision) {
    if (!request.answered) {
      store_.apply(request.steps(), revision);
      return std::nullopt;
    }
    const std::optional<Mismatch> mismatch = store_.execute(request, revision);
    if (!mismatch) return std::nullopt;
    Culprits culprits;
    for (const std::string_view key : mismatch->keys)
      blame(key, revision, culprits);
    if (const Step* range = mismatch->range) {
      auto at = changed_by_.lower_bound(range->key);
      for (; at != changed_by_.end() && range->covers(at->first); ++at)
        blame(at->first, revision, culprits);
    }
    if (revision > failed_at_ || culprits.empty()) {
      failed_at_ = revision;
      anomaly_ = Anomaly{
          "wrong answer",
          fmt::format("at revision {}, {} {}{}", revision, report_.place_of(request),
                      mismatch->text,
                      culprits.empty() ? "" : "; no other choice of unanswered requests fits"),
          {request.line}};
    }
    return culprits;
  }

  // Adds the gaps that decide the state of the key: those since a read showed all of it. No read
  // shows a lease.
  void blame(std::string_view key, Revision revision, Culprits& culprits) {
    ++spent_;
    const auto gaps = changed_by_.find(key);
    if (gaps == changed_by_.end()) return;
    Revision known = 0;
    const auto reads = schedule_.seen.find(key);
    if (reads != schedule_.seen.end() && !leased_.contains(key)) {
      const auto later = reads->second.lower_bound(revision);
      if (later != reads->second.begin() && std::prev(later)->second->value)
        known = std::prev(later)->first;
    }
    auto gap = std::lower_bound(gaps->second.begin(), gaps->second.end(), choices_.size());
    for (; gap != gaps->second.begin() && schedule_.gaps[*std::prev(gap)].revision > known; --gap) {
      culprits.insert(*std::prev(gap));
      ++spent_;
    }
  }

  void jump_back(const Culprits& culprits) {
    for (;; choices_.pop_back()) {
      Choice& choice = choices_.back();
      if (choice.group != Filler::kNoGroup) users_[choice.group].pop_back();
      choice.group = Filler::kNoGroup;
      if (choices_.size() - 1 == *culprits.rbegin()) break;
    }
    choices_.back().culprits.insert(culprits.begin(), culprits.end());
    spent_ += culprits.size();
  }

  // Tries the next filler of the latest gap, and goes on to the gap after it.
  std::optional<Culprits> fill_next() {
    const std::size_t number = choices_.size() - 1;
    const Gap& gap = schedule_.gaps[number];
    Choice& choice = choices_.back();
    store_.undo_to(choice.mark);
    while (choice.next < gap.fillers.size()) {
      ++spent_;
      const Filler& filler = gap.fillers[choice.next++];
      if (!fill(gap, filler, choice.culprits)) continue;
      choice.group = filler.group;
      if (filler.group != Filler::kNoGroup) users_[filler.group].push_back(number);
      return advance(gap.revision);
    }
    if (gap.revision > failed_at_) {
      failed_at_ = gap.revision;
      anomaly_ = unfilled(gap);
    }
    Culprits culprits = std::move(choice.culprits);
    culprits.erase(number);
    choices_.pop_back();
    return culprits;
  }

  // False if the filler cannot make the revision now. The store is then unchanged.
  bool fill(const Gap& gap, const Filler& filler, Culprits& culprits) {
    if (filler.group == Filler::kNoGroup) {
      if (filler.lease == 0 || store_.expire(filler.lease)) return true;
      for (const std::string_view key : schedule_.leased.at(filler.lease))
        blame(key, gap.revision, culprits);
      return false;
    }
    const std::vector<const Request*>& group = schedule_.groups[filler.group];
    const std::vector<std::size_t>& users = users_[filler.group];
    if (users.size() == group.size() || group[users.size()]->call > gap.witness->ret) {
      culprits.insert(users.begin(), users.end());
      return false;
    }
    const std::vector<Condition>& conditions = group[users.size()]->conditions;
    if ((store_.first_false(conditions) != nullptr) != filler.failed) {
      for (const Condition& condition : conditions)
        blame(condition.key, gap.revision, culprits);
      return false;
    }
    const std::vector<Step>& steps = steps_of(filler, users.size());
    if (store_.apply(steps, gap.revision)) return true;
    for (const Step& step : steps)
      blame(step.key, gap.revision, culprits);
    return false;
  }

  Anomaly unfilled(const Gap& gap) const {
    return {"unexplained revision",
            fmt::format("{} shows that the store reached revision {}, but no request can have "
                        "made that revision as the answers show it",
                        report_.place_of(*gap.witness), gap.revision),
            {gap.witness->line}};
  }

  ReplayResult undecided() const {
    return {.doubt = fmt::format("the search for the unanswered requests that took effect has "
                                 "spent its budget of {} steps",
                                 budget_)};
  }

  const Report& report_;
  std::uint64_t budget_;
  Schedule schedule_;
  Store store_;
  std::vector<Choice> choices_;                  // by gap, up to the present one
  std::vector<std::vector<std::size_t>> users_;  // by group: the gaps that its requests fill
  std::map<std::string_view, std::vector<std::size_t>> changed_by_;  // gaps that have a choice
  std::set<std::string_view> leased_;
  std::uint64_t spent_;
  Revision reached_ = 0;
  Revision failed_at_ = 0;  // of anomaly_
  std::optional<Anomaly> anomaly_;
};

}  // namespace

ReplayResult replay(const Report& report, std::uint64_t budget) {
  if (auto anomaly = check_revisions(report)) return {std::move(anomaly)};
  for (const Request& request : report.requests) {
    if (!request.answered || request.type != Request::Type::transaction || request.revision != 0)
      continue;
    return {.doubt = fmt::format("the answer in {} has no Revision, so only the values of single "
                                 "keys are checked",
                                 report.place_of(request))};
  }
  return Replay(report, budget).run();
}

}  // namespace linearizability::etcd
