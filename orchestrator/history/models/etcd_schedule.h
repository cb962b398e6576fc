// SPDX-License-Identifier: Apache-2.0
// The requests of an etcd report in the order of their revisions. A revision that no answer claims
// is a gap: a request without an answer made it, or a lease expiry.
#pragma once

#include <map>
#include <set>
#include <string_view>
#include <vector>

#include "orchestrator/history/formats/etcd_requests.h"

namespace linearizability::etcd {

// One way in which a gap may have been made. Without a group and a lease, it was made before the
// report began.
struct Filler {
  static constexpr std::size_t kNoGroup = ~std::size_t{0};
  std::size_t group = kNoGroup;  // the next request of this group
  bool failed = false;           // with this outcome of its conditions
  std::int64_t lease = 0;        // or the expiry of this lease
};

struct Gap {
  Revision revision = 0;
  const Request* witness = nullptr;  // the first to return with this revision or a later one
  std::vector<Filler> fillers;       // those that no single read rules out
};

struct Schedule {
  // Precondition: check_revisions() finds nothing. Lists fillers until `budget` is spent.
  Schedule(const Report& report, std::uint64_t budget);

  Revision first = 1;  // the store is empty at this revision
  Revision last = 1;
  std::map<Revision, const Request*> writers;
  std::multimap<Revision, const Request*> readers;  // by the revision whose keys they saw
  std::vector<Gap> gaps;                            // ends at the first without a filler
  // Requests without an answer that no read can tell apart. Each group is sorted by call.
  std::vector<std::vector<const Request*>> groups;
  std::map<std::int64_t, std::set<std::string_view>> leased;  // the keys that a lease ever had
  // By key and by the revision at which a request that changes nothing saw it.
  std::map<std::string_view, std::map<Revision, const Found*>> seen;
  std::uint64_t work = 0;
  bool complete = true;  // the budget sufficed
};

}  // namespace linearizability::etcd
