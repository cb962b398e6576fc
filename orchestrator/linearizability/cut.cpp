// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/cut.h"

#include <algorithm>
#include <utility>

namespace linearizability {

std::vector<Timestamp> find_cuts(const History& history, Timestamp before) {
  struct Scan {
    Timestamp last_return = kNoCut;
    Timestamp candidate = kNoCut;  // a cut, unless the next operation overlaps it
  };
  std::vector<Scan> scans(history.keys.size());
  std::vector<Timestamp> cuts(history.keys.size(), kNoCut);
  for (const Operation& operation : history.operations) {
    if (operation.call >= before) break;
    Scan& scan = scans[operation.key];
    const bool follows_all = operation.call > scan.last_return;
    if (follows_all && scan.candidate != kNoCut) cuts[operation.key] = scan.candidate;
    const bool overwrites = operation.outcome == Outcome::ok &&
                            (operation.kind == Kind::write || operation.kind == Kind::cas);
    scan.candidate = follows_all && overwrites ? operation.call : kNoCut;
    if (operation.ret != kNever) scan.last_return = std::max(scan.last_return, operation.ret);
  }
  return cuts;
}

std::vector<Operation> from_cuts(const std::vector<Operation>& operations,
                                 const std::vector<Timestamp>& cuts) {
  std::vector<Operation> rest;
  for (const Operation& operation : operations) {
    if (operation.call < cuts[operation.key]) continue;
    rest.push_back(operation);
    // The comparison of a compare-and-set belongs to the part before the cut.
    if (operation.call == cuts[operation.key]) rest.back().kind = Kind::write;
  }
  return rest;
}

void drop_unused_values(History& history) {
  StringPool used;
  for (Operation& operation : history.operations) {
    for (Value* value : {&operation.argument, &operation.expected, &operation.output})
      *value = used.intern(history.values.at(*value));
  }
  history.initial = used.intern(history.values.at(history.initial));
  history.values = std::move(used);
}

}  // namespace linearizability
