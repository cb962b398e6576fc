// SPDX-License-Identifier: Apache-2.0
// The rules for the revisions in etcd's answers that need no search.
#include <algorithm>
#include <map>

#include <fmt/format.h>

#include "orchestrator/history/models/etcd_replay.h"
#include "orchestrator/text/printable.h"

namespace linearizability::etcd {
namespace {

// Of some requests, the one with the highest revision among those whose time is before a given one.
class HighestBefore {
 public:
  void add(Timestamp time, Revision revision, const Request& request) {
    items_.push_back({time, revision, &request});
  }
  void sort() {
    std::stable_sort(items_.begin(), items_.end(),
                     [](const Item& a, const Item& b) { return a.time < b.time; });
    for (std::size_t i = 1; i < items_.size(); ++i) {
      if (items_[i].revision >= items_[i - 1].revision) continue;
      items_[i].revision = items_[i - 1].revision;
      items_[i].request = items_[i - 1].request;
    }
  }
  const Request* before(Timestamp time) const {
    const auto end = std::partition_point(items_.begin(), items_.end(),
                                          [time](const Item& item) { return item.time < time; });
    return end == items_.begin() ? nullptr : std::prev(end)->request;
  }

 private:
  struct Item {
    Timestamp time = 0;
    Revision revision = 0;
    const Request* request = nullptr;
  };
  std::vector<Item> items_;
};

class RevisionRules {
 public:
  explicit RevisionRules(const Report& report) : report_(report) {
    for (const Request& request : report.requests) {
      if (request.revision != 0) seen_.add(request.ret, request.revision, request);
      if (request.type == Request::Type::grant) ++grants_[request.lease];
      if (request.type == Request::Type::revoke && request.revision != 0 && request.lease != 0)
        revoked_.emplace(request.lease, &request);
      if (request.type != Request::Type::compact || request.refusal != Request::Refusal::none)
        continue;
      // One that is called at the time of a return is concurrent with it.
      tried_.add(request.call - (request.call > 0 ? 1 : 0), request.asked, request);
      if (request.answered) compacted_.add(request.ret, request.asked, request);
    }
    seen_.sort();
    tried_.sort();
    compacted_.sort();
  }

  std::optional<Anomaly> check(const Request& request) {
    if (request.type == Request::Type::compact) return check_compaction(request);
    if (request.revision == 0) return check_refusal("wrong answer to a read", request);
    const bool writes = request.writes();
    const Request* seen = seen_.before(request.call);
    if (seen && seen->revision > request.revision - (writes ? 1 : 0)) {
      return between("stale revision", request,
                     fmt::format("{} revision {}, but was called after the store had reached {} in",
                                 writes ? "made" : "saw", request.revision, seen->revision),
                     *seen);
    }
    if (writes) return check_write(request);
    if (request.asked > request.revision) {
      return alone("read of a future revision", request,
                   fmt::format("read revision {} at revision {}", request.asked, request.revision));
    }
    const Request* compacted = compacted_.before(request.call);
    if (request.asked == 0 || !compacted || request.asked >= compacted->asked) return std::nullopt;
    return between("read of a compacted revision", request,
                   fmt::format("read revision {} after the compaction in", request.asked),
                   *compacted);
  }

 private:
  std::optional<Anomaly> check_write(const Request& request) {
    if (request.revision == 1)
      return alone("stale revision", request, "made revision 1, which is that of the empty store");
    const Request* first = writers_.emplace(request.revision, &request).first->second;
    if (first != &request) {
      return between("revision made twice", request,
                     fmt::format("made revision {}, and so did", request.revision), *first);
    }
    for (const Step& step : request.steps()) {
      const auto revoked = revoked_.find(step.lease);
      if (revoked == revoked_.end() || grants_[step.lease] > 1) continue;
      if (revoked->second->revision >= request.revision) continue;
      return between("put with a revoked lease", request, "used the lease that was revoked in",
                     *revoked->second);
    }
    return std::nullopt;
  }

  std::optional<Anomaly> check_compaction(const Request& request) const {
    constexpr const char* kName = "wrong answer to a compaction";
    const Request* compacted = compacted_.before(request.call);
    if (request.answered && compacted && request.asked <= compacted->asked) {
      return between(kName, request,
                     fmt::format("compacted revision {} after the compaction in", request.asked),
                     *compacted);
    }
    return check_refusal(kName, request);
  }

  std::optional<Anomaly> check_refusal(const char* name, const Request& request) const {
    const Request* seen = seen_.before(request.call);
    if (request.refusal == Request::Refusal::future && seen && request.asked <= seen->revision) {
      return between(name, request,
                     fmt::format("says that revision {} is in the future, but the store had "
                                 "reached {} in",
                                 request.asked, seen->revision),
                     *seen);
    }
    if (request.refusal != Request::Refusal::compacted || request.asked < 0) return std::nullopt;
    const Request* tried = tried_.before(request.ret);
    if (tried && tried->asked >= request.asked) return std::nullopt;
    return alone(name, request,
                 fmt::format("says that revision {} is compacted, but no request had asked for it",
                             request.asked));
  }

  Anomaly alone(const char* name, const Request& request, std::string_view text) const {
    return {name, fmt::format("{} {}", report_.place_of(request), text), {request.line}};
  }
  Anomaly between(const char* name, const Request& request, std::string_view text,
                  const Request& other) const {
    return {name,
            fmt::format("{} {} {}", report_.place_of(request), text, report_.place_of(other)),
            {request.line, other.line}};
  }

  const Report& report_;
  HighestBefore seen_;       // by return
  HighestBefore compacted_;  // by return
  HighestBefore tried_;      // compactions that may have succeeded, by call
  std::map<Revision, const Request*> writers_;
  std::map<std::int64_t, const Request*> revoked_;  // by lease
  std::map<std::int64_t, int> grants_;              // by lease
};

// Compares the reads of each key with the puts that answers show, whatever else happened.
class PutRules {
 public:
  explicit PutRules(const Report& report) : report_(report) {
    for (const Request& request : report.requests) {
      if (request.revision == 0 || !request.writes()) continue;
      writers_.emplace(request.revision, &request);
      for (const Step& step : request.steps()) {
        if (step.type != Step::Type::put && step.deleted == 0) continue;
        changes_[step.key][request.revision] = {&request, step.value, 0};
      }
    }
  }

  // The first pass learns the puts that reads show. The second finds reads that miss one.
  std::optional<Anomaly> check() {
    for (const bool first_pass : {true, false}) {
      for (const Request& request : report_.requests) {
        if (request.revision == 0 || request.writes()) continue;
        if (auto anomaly = check(request, first_pass)) return anomaly;
      }
    }
    return std::nullopt;
  }

 private:
  struct Change {
    const Request* shown_by = nullptr;
    std::optional<std::string_view> value;  // empty after a deletion
    std::int64_t version = 0;
  };

  std::optional<Anomaly> check(const Request& request, bool first_pass) {
    for (const Step& step : request.steps()) {
      for (const Found& found : step.found) {
        if (found.modified == 0) continue;
        const Request* other = first_pass ? learn(request, found) : missed(request, found);
        if (!other) continue;
        return Anomaly{"wrong answer",
                       fmt::format("{} read key {} as revision {} put it, which contradicts {}",
                                   report_.place_of(request), report::brief(found.key),
                                   found.modified, report_.place_of(*other)),
                       {request.line, other->line}};
      }
    }
    return std::nullopt;
  }

  // These two return the request that contradicts the read, or null.
  const Request* learn(const Request& request, const Found& found) {
    const auto [at, is_new] = changes_[found.key].try_emplace(
        found.modified, Change{&request, found.value, found.version});
    const auto writer = writers_.find(found.modified);
    if (is_new) return writer == writers_.end() ? nullptr : writer->second;
    Change& known = at->second;
    if (!known.value) known.value = found.value;
    if (known.version == 0) known.version = found.version;
    const bool agrees = (!found.value || found.value == known.value) &&
                        (found.version == 0 || found.version == known.version);
    return agrees ? nullptr : known.shown_by;
  }
  const Request* missed(const Request& request, const Found& found) {
    const std::map<Revision, Change>& changes = changes_[found.key];
    const auto next = changes.upper_bound(found.modified);
    const Revision state = request.asked != 0 ? request.asked : request.revision;
    return next != changes.end() && next->first <= state ? next->second.shown_by : nullptr;
  }

  const Report& report_;
  std::map<Revision, const Request*> writers_;
  std::map<std::string_view, std::map<Revision, Change>> changes_;
};

}  // namespace

std::optional<Anomaly> check_revisions(const Report& report) {
  RevisionRules rules(report);
  for (const Request& request : report.requests) {
    if (auto anomaly = rules.check(request)) return anomaly;
  }
  return PutRules(report).check();
}

}  // namespace linearizability::etcd
