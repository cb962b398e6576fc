// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/etcd_schedule.h"

#include <algorithm>
#include <limits>
#include <ranges>
#include <utility>

#include <fmt/format.h>

namespace linearizability::etcd {
namespace {

bool is_change(const Step& step) {
  return step.type != Step::Type::range;
}

class Scheduler {
 public:
  Scheduler(const Report& report, Schedule& schedule) : report_(report), schedule_(schedule) {}

  void run(std::uint64_t budget) {
    for (const Request& request : report_.requests)
      add(request);
    if (base_ == kNoRevision) base_ = 1;
    schedule_.first = std::max<Revision>(base_ - static_cast<Revision>(unanswered_.size()), 1);
    schedule_.last = std::max(schedule_.last, schedule_.first);
    group_unanswered();
    find_absences();
    find_witnesses();
    for (Revision revision = schedule_.first; revision < schedule_.last;) {
      if (schedule_.writers.contains(++revision)) continue;
      if (schedule_.work > budget) {
        schedule_.complete = false;
        return;
      }
      schedule_.gaps.push_back(gap_at(revision));
      if (schedule_.gaps.back().fillers.empty()) break;
      if (revision > base_ && --supply_ < 0) {  // more gaps than requests and leases can fill
        schedule_.gaps.back().fillers.clear();
        break;
      }
    }
    reserve_forced_fillers();
  }

 private:
  static constexpr Revision kNoRevision = std::numeric_limits<Revision>::max();

  void add(const Request& request) {
    bool may_change = false;
    for (const std::vector<Step>& branch : request.branches) {
      for (const Step& step : branch) {
        may_change = may_change || is_change(step);
        if (step.type == Step::Type::erase || step.lease != 0) deletable_.insert(step.key);
        if (step.lease == 0) continue;
        schedule_.leased[step.lease].insert(step.key);
        ++supply_;
      }
    }
    if (request.revision == 0) {
      if (!request.answered && may_change) unanswered_.push_back(&request);
      return;
    }
    schedule_.last = std::max(schedule_.last, request.revision);
    const Request*& witness = witnesses_[request.revision];
    if (!witness || request.ret < witness->ret) witness = &request;
    if (request.type == Request::Type::compact) return;
    const bool writes = request.writes();
    const Revision state = request.asked != 0 ? request.asked : request.revision;
    base_ = std::min(base_, request.revision - (writes ? 1 : 0));
    if (writes) {
      schedule_.writers.emplace(state, &request);
    } else {
      schedule_.readers.emplace(state, &request);
    }
    for (const Step& step : request.steps()) {
      if (step.type == Step::Type::put || step.deleted != 0) changes_[step.key].insert(state);
      for (const Found& found : step.found) {
        if (found.value) returned_.emplace(found.key, *found.value);
        if (found.modified == 0) continue;
        changes_[found.key].insert(found.modified);
        const Found*& put = puts_[found.modified][found.key];
        if (!put || !put->value) put = &found;
        if (!writes) schedule_.seen[found.key].emplace(state, &found);
      }
    }
  }

  // All that an answer can show of a request.
  std::string signature_of(const Request& request) const {
    std::string text;
    for (const Condition& it : request.conditions)
      text += fmt::format("{}:{} {} {},", it.key.size(), it.key, it.revision, it.version);
    for (const std::vector<Step>& branch : request.branches) {
      text += '|';
      for (const Step& step : branch) {
        if (!is_change(step)) continue;
        const std::string_view value = returned_.contains({step.key, step.value}) ? step.value : "";
        text += fmt::format("{} {}:{} {}:{} {},", step.type == Step::Type::put, step.key.size(),
                            step.key, value.size(), value, step.lease);
      }
    }
    return text;
  }

  void group_unanswered() {
    std::stable_sort(unanswered_.begin(), unanswered_.end(),
                     [](const Request* a, const Request* b) { return a->call < b->call; });
    std::map<std::string, std::size_t> groups;
    for (const Request* request : unanswered_) {
      const auto [at, is_new] = groups.try_emplace(signature_of(*request), groups.size());
      if (is_new) schedule_.groups.emplace_back();
      schedule_.groups[at->second].push_back(request);
      ++supply_;
    }
  }

  // A key that nothing deletes was not put before a read that lacks it.
  void find_absences() {
    for (const Request* request : unanswered_) {
      for (const Step& step : request->branches[0]) {
        if (is_change(step) && !deletable_.contains(step.key)) absent_until_.emplace(step.key, 0);
      }
    }
    for (const auto& [state, request] : schedule_.readers) {
      for (const Step& step : request->steps()) {
        if (!is_change(step)) note_absences(step, state);
      }
    }
  }

  void note_absences(const Step& read, Revision state) {
    const bool is_cut = read.limit != 0 && std::ssize(read.found) >= read.limit;
    auto found = read.found.begin();
    auto at = absent_until_.lower_bound(read.key);
    for (; at != absent_until_.end() && read.covers(at->first); ++at) {
      while (found != read.found.end() && found->key < at->first)
        ++found;
      if (found == read.found.end() && is_cut) return;
      if (found == read.found.end() || found->key != at->first) at->second = state;
    }
  }

  void find_witnesses() {
    const Request* earliest = nullptr;
    for (auto& at : witnesses_ | std::views::reverse) {
      if (earliest && earliest->ret < at.second->ret) at.second = earliest;
      earliest = at.second;
    }
  }

  Gap gap_at(Revision revision) {
    Gap gap{revision, witnesses_.lower_bound(revision)->second, {}};
    const bool is_seen = puts_.contains(revision);
    if (revision <= base_ && !is_seen) gap.fillers.emplace_back();
    for (std::size_t group = 0; group < schedule_.groups.size(); ++group) {
      const Request& request = *schedule_.groups[group].front();
      if (request.call > gap.witness->ret) break;
      ++schedule_.work;
      const auto is_false = [&](const Condition& it) { return !may_hold(it, revision); };
      if (may_make(request.branches[0], revision) &&
          std::none_of(request.conditions.begin(), request.conditions.end(), is_false))
        gap.fillers.push_back({group, false, 0});
      if (!request.conditions.empty() && may_make(request.branches[1], revision))
        gap.fillers.push_back({group, true, 0});
    }
    if (is_seen) return gap;
    for (const auto& [lease, keys] : schedule_.leased)
      gap.fillers.push_back({Filler::kNoGroup, false, lease});
    schedule_.work += schedule_.leased.size();
    return gap;
  }

  // False if the key's last change before the revision is known to be another one than expected.
  bool may_hold(const Condition& condition, Revision revision) const {
    if (condition.version > 0 || condition.revision == 0) return true;
    if (condition.revision >= revision) return false;
    const auto changes = changes_.find(condition.key);
    if (changes == changes_.end()) return true;
    const auto next = changes->second.upper_bound(condition.revision);
    return next == changes->second.end() || *next >= revision;
  }

  // The steps must put what reads saw of this revision, and must leave alone every key whose next
  // read found it unchanged since an earlier one.
  bool may_make(const std::vector<Step>& steps, Revision revision) const {
    if (const auto puts = puts_.find(revision); puts != puts_.end()) {
      for (const auto& put : puts->second) {
        const auto makes = [&](const Step& step) {
          return step.type == Step::Type::put && step.key == put.first &&
                 put.second->value.value_or(step.value) == step.value;
        };
        if (std::none_of(steps.begin(), steps.end(), makes)) return false;
      }
    }
    for (const Step& step : steps) {
      const auto absent = absent_until_.find(step.key);
      if (is_change(step) && absent != absent_until_.end() && absent->second >= revision)
        return false;
      const auto reads = schedule_.seen.find(step.key);
      if (!is_change(step) || reads == schedule_.seen.end()) continue;
      const auto next = reads->second.lower_bound(revision);
      if (next != reads->second.end() && next->second->modified < revision) return false;
    }
    return std::any_of(steps.begin(), steps.end(), is_change);
  }

  // A request that alone can fill one gap fills no other.
  void reserve_forced_fillers() {
    std::set<std::size_t> reserved;
    for (const Gap& gap : schedule_.gaps) {
      if (gap.fillers.size() != 1) continue;
      const std::size_t group = gap.fillers.front().group;
      if (group != Filler::kNoGroup && schedule_.groups[group].size() == 1) reserved.insert(group);
    }
    for (Gap& gap : schedule_.gaps) {
      if (gap.fillers.size() == 1) continue;
      std::erase_if(gap.fillers, [&](const Filler& it) { return reserved.contains(it.group); });
    }
  }

  const Report& report_;
  Schedule& schedule_;
  Revision base_ = kNoRevision;  // the earliest that an answered request found
  std::int64_t supply_ = 0;      // at most this many gaps can be filled
  std::vector<const Request*> unanswered_;
  std::map<Revision, const Request*> witnesses_;
  std::map<std::string_view, std::set<Revision>> changes_;  // that an answer shows
  std::set<std::string_view> deletable_;
  std::map<std::string_view, Revision> absent_until_;
  std::map<Revision, std::map<std::string_view, const Found*>> puts_;  // as reads saw them
  std::set<std::pair<std::string_view, std::string_view>> returned_;   // keys and values
};

}  // namespace

Schedule::Schedule(const Report& report, std::uint64_t budget) {
  Scheduler(report, *this).run(budget);
}

}  // namespace linearizability::etcd
