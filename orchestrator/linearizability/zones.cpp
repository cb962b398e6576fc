// SPDX-License-Identifier: Apache-2.0
// Tier 1: the zones of Gibbons and Korach (1997, section 4), over chains of values
// (value_chains.h).
//
// A cluster is one chain of values with all operations that produced or read them. In a
// linearization the operations of a cluster are adjacent: the key holds the values of a chain one
// after the other. Their order within the cluster is fixed, except that readers of one value may go
// in the order of their calls. A completed write that no operation observed is a cluster of its
// own. An operation of unknown outcome that no operation observed is left out. Each cluster begins
// by replacing the value before it, so only real time restricts the order of the clusters.
//
// Let f be the first return and s the last call of a cluster. Cluster X must precede cluster Y if
// f(X) < s(Y). The history is not linearizable if two clusters must precede each other.
// - A forward zone has f < s. The key holds the cluster's values from f to s, so no operation of
//   another cluster can take effect strictly between them.
// - A backward zone has s <= f. All its operations can take effect at one point between s and f.
//
// So the clusters can be ordered if no two forward zones overlap and no backward zone lies strictly
// inside a forward one. Each backward zone then has a point outside of all forward zones, and the
// order of these points and of the forward zones respects real time.
#include <algorithm>
#include <limits>

#include "orchestrator/linearizability/checker.h"
#include "orchestrator/linearizability/failed_cas_without_output.h"
#include "orchestrator/linearizability/unwritten_value.h"
#include "orchestrator/linearizability/value_chains.h"

namespace linearizability {
namespace {

constexpr Timestamp kBeforeAll = std::numeric_limits<Timestamp>::min();
constexpr std::uint32_t kNone = ValueChains::kNone;

struct Cluster {
  Timestamp first_return = kNever;
  Timestamp last_call = kBeforeAll;
  std::uint32_t returns = kNone;  // the operation that returns first
  std::uint32_t calls = kNone;
  std::uint32_t begin = 0;  // into steps_
  std::uint32_t end = 0;
  Timestamp point = kBeforeAll;  // where the cluster takes effect; the start of a forward zone

  bool is_forward() const { return first_return < last_call; }
};

class Zones {
 public:
  Zones(const History& history, std::span<const OpIndex> operations)
      : history_(history), operations_(operations), chains_(history, operations) {}

  CheckerResult check() {
    if (chains_.verdict == Verdict::not_linearizable) reject(chains_.rule, chains_.offending);
    if (chains_.verdict == Verdict::not_applicable) find_unwritten();
    if (chains_.verdict != Verdict::linearizable) return std::move(result_);
    result_.verdict = Verdict::linearizable;
    if (build_clusters() && order_clusters()) build_order();
    return std::move(result_);
  }

 private:
  const Operation& at(std::uint32_t i) const { return history_.operations[operations_[i]]; }
  void find_unwritten();
  bool build_clusters();
  bool add_chain(std::uint32_t first);
  bool add(Cluster& cluster, std::uint32_t operation, std::uint32_t state);
  bool order_clusters();
  void build_order();
  bool reject(const char* rule, std::vector<std::uint32_t> operations);
  bool reject_overlap(const Cluster& x, const Cluster& y);

  const History& history_;
  std::span<const OpIndex> operations_;
  ValueChains chains_;
  CheckerResult result_;
  std::vector<Step> steps_;  // the operations of all clusters, cluster by cluster
  std::vector<Cluster> clusters_;
};

bool Zones::reject(const char* rule, std::vector<std::uint32_t> operations) {
  std::sort(operations.begin(), operations.end());
  operations.erase(std::unique(operations.begin(), operations.end()), operations.end());
  result_.verdict = Verdict::not_linearizable;
  result_.rule = rule;
  for (const std::uint32_t i : operations)
    result_.operations.push_back(operations_[i]);
  return false;
}

// Even if values are not unique, a value that no operation wrote disproves the history.
void Zones::find_unwritten() {
  result_.verdict = Verdict::not_applicable;
  const auto index = find_unwritten_value(history_, operations_);
  if (!index) return;
  result_.verdict = Verdict::not_linearizable;
  result_.rule =
      "an operation observed a value that no successful or open operation wrote before it returned";
  result_.operations = {*index};
}

// Checks real time within the cluster: an operation may not follow one that was called after it had
// returned.
bool Zones::add(Cluster& cluster, std::uint32_t operation, std::uint32_t state) {
  const Operation& op = at(operation);
  if (op.ret < cluster.last_call) {
    return reject("an operation returned before the call of another one that must precede it",
                  {operation, cluster.calls});
  }
  steps_.push_back({operation, state});
  if (op.call > cluster.last_call) {
    cluster.last_call = op.call;
    cluster.calls = operation;
  }
  if (op.ret < cluster.first_return || cluster.returns == kNone) {
    cluster.first_return = op.ret;
    cluster.returns = operation;
  }
  return true;
}

bool Zones::add_chain(std::uint32_t first) {
  Cluster cluster;
  cluster.begin = static_cast<std::uint32_t>(steps_.size());
  for (std::uint32_t state = first; state != kNone; state = chains_.states[state].child) {
    const ValueChains::State& it = chains_.states[state];
    if (it.producer != kNone && !add(cluster, it.producer, state)) return false;
    for (std::uint32_t i = it.first_reader; i != kNone; i = chains_.next_reader[i]) {
      if (!add(cluster, i, state)) return false;
    }
  }
  cluster.end = static_cast<std::uint32_t>(steps_.size());
  // The key holds its initial value since before every call.
  if (chains_.states[first].origin == ValueChains::Origin::initial)
    cluster.first_return = kBeforeAll;
  clusters_.push_back(cluster);
  return true;
}

bool Zones::build_clusters() {
  steps_.reserve(operations_.size());
  for (std::uint32_t state = 0; state < chains_.states.size(); ++state) {
    const ValueChains::State& it = chains_.states[state];
    if (it.observer != kNone && it.starts_chain() && !add_chain(state)) return false;
  }
  for (std::uint32_t i = 0; i < operations_.size(); ++i) {
    const Operation& op = at(i);
    const bool blind = op.kind == Kind::write || op.kind == Kind::append;
    if (!blind || op.outcome != Outcome::ok || chains_.in_chain[i]) continue;
    const auto begin = static_cast<std::uint32_t>(steps_.size());
    steps_.push_back({i, kNone});
    clusters_.push_back({op.ret, op.call, i, i, begin, begin + 1, kBeforeAll});
  }
  return true;
}

bool Zones::reject_overlap(const Cluster& x, const Cluster& y) {
  std::vector<std::uint32_t> operations = {x.calls, y.returns, y.calls};
  if (x.first_return != kBeforeAll) operations.push_back(x.returns);
  return reject("of two values, each must have been current both before and after the other",
                operations);
}

bool Zones::order_clusters() {
  std::vector<std::uint32_t> forward;
  for (std::uint32_t i = 0; i < clusters_.size(); ++i) {
    if (clusters_[i].is_forward()) forward.push_back(i);
  }
  const auto by_begin = [this](std::uint32_t a, std::uint32_t b) {
    return clusters_[a].first_return < clusters_[b].first_return;
  };
  std::sort(forward.begin(), forward.end(), by_begin);
  for (std::size_t i = 1; i < forward.size(); ++i) {
    const Cluster& before = clusters_[forward[i - 1]];
    const Cluster& after = clusters_[forward[i]];
    if (after.first_return < before.last_call) return reject_overlap(before, after);
  }
  for (Cluster& cluster : clusters_) {
    cluster.point = cluster.is_forward() ? cluster.first_return : cluster.last_call;
    if (cluster.is_forward()) continue;
    // the first forward zone that does not begin before the cluster's earliest point
    const auto behind = std::partition_point(forward.begin(), forward.end(), [&](std::uint32_t i) {
      return clusters_[i].first_return < cluster.last_call;
    });
    if (behind == forward.begin()) continue;
    const Cluster& zone = clusters_[*(behind - 1)];
    if (zone.last_call > cluster.first_return) return reject_overlap(zone, cluster);
    cluster.point = std::max(cluster.point, zone.last_call);
  }
  return true;
}

// At equal points a backward zone comes first, because the forward zone only begins there.
void Zones::build_order() {
  std::sort(clusters_.begin(), clusters_.end(), [](const Cluster& a, const Cluster& b) {
    return a.point != b.point ? a.point < b.point : a.is_forward() < b.is_forward();
  });
  std::vector<Step> order;
  order.reserve(operations_.size());
  for (const Cluster& cluster : clusters_) {
    order.insert(order.end(), steps_.begin() + cluster.begin, steps_.begin() + cluster.end);
  }
  if (!insert_failed_cas(history_, operations_, chains_, order)) {
    result_.verdict = Verdict::not_applicable;
    return;
  }
  result_.order.reserve(order.size());
  for (const Step& step : order)
    result_.order.push_back(operations_[step.operation]);
}

}  // namespace

CheckerResult check_zones(const History& history, std::span<const OpIndex> operations) {
  CheckerResult none;
  none.verdict = Verdict::not_applicable;
  if (history.counts) return none;  // a sum does not show which operations led to it
  return Zones(history, operations).check();
}

}  // namespace linearizability
