// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/counter.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include <fmt/format.h>

namespace linearizability {
namespace {

constexpr std::size_t kAddsShown = 4;
constexpr std::size_t kReadsShown = 2;

std::int64_t amount_of(const History& history, Value value) {
  return static_cast<std::int64_t>(number_in(history.values.at(value)));
}

// The sums of the positive and of the negative adds up to a time.
class RunningSums {
 public:
  struct Sums {
    Timestamp time = 0;
    std::int64_t up = 0;
    std::int64_t down = 0;
  };

  void add(Timestamp time, std::int64_t amount) {
    sums_.push_back({time, std::max<std::int64_t>(amount, 0), std::min<std::int64_t>(amount, 0)});
  }
  void accumulate() {
    std::sort(sums_.begin(), sums_.end(),
              [](const Sums& a, const Sums& b) { return a.time < b.time; });
    for (std::size_t i = 1; i < sums_.size(); ++i) {
      sums_[i].up += sums_[i - 1].up;
      sums_[i].down += sums_[i - 1].down;
    }
  }
  Sums before(Timestamp time) const {
    const auto end = std::partition_point(sums_.begin(), sums_.end(),
                                          [time](const Sums& it) { return it.time < time; });
    return end == sums_.begin() ? Sums{} : *std::prev(end);
  }

 private:
  std::vector<Sums> sums_;
};

// The operation, and the adds and reads that were called last before it returned.
std::vector<OpIndex> with_neighbours(const History& history, std::span<const OpIndex> operations,
                                     OpIndex wrong, std::size_t reads) {
  std::vector<OpIndex> shown = {wrong};
  std::size_t adds = kAddsShown;
  const Timestamp end = history.operations[wrong].ret;
  for (const auto index : operations | std::views::reverse) {
    const Operation& operation = history.operations[index];
    std::size_t& left = operation.mutates() ? adds : reads;
    if (index == wrong || left == 0 || (operation.mutates() ? operation.call : operation.ret) > end)
      continue;
    shown.push_back(index);
    --left;
  }
  std::sort(shown.begin(), shown.end());
  return shown;
}

}  // namespace

std::optional<Counterexample> read_out_of_bounds(const History& history,
                                                 std::span<const OpIndex> operations) {
  const std::int64_t initial = amount_of(history, history.initial);
  RunningSums called;
  RunningSums returned;
  std::int64_t highest = initial;
  std::int64_t lowest = initial;
  RunningSums::Sums all;
  for (const OpIndex index : operations) {
    const Operation& add = history.operations[index];
    if (!add.mutates()) continue;
    const std::int64_t amount = amount_of(history, add.argument);
    std::int64_t& sum = amount > 0 ? all.up : all.down;
    std::int64_t& bound = amount > 0 ? highest : lowest;
    // A counter that wraps around has no bounds.
    if (__builtin_add_overflow(sum, amount, &sum) || __builtin_add_overflow(bound, amount, &bound))
      return std::nullopt;
    called.add(add.call, amount);
    returned.add(add.ret, amount);
  }
  called.accumulate();
  returned.accumulate();
  for (const OpIndex index : operations) {
    const Operation& read = history.operations[index];
    if (read.kind != Kind::read || !read.completed()) continue;
    const RunningSums::Sums certain = returned.before(read.call);
    const RunningSums::Sums possible = called.before(read.ret + 1);
    const std::int64_t least = initial + certain.up + possible.down;
    const std::int64_t most = initial + possible.up + certain.down;
    const std::int64_t value = amount_of(history, read.output);
    if (value >= least && value <= most) continue;
    return Counterexample{
        fmt::format(
            "the read of line {} returned {}, but by all adds up to then the counter was "
            "{}; only the last adds are shown",
            read.line, value,
            least == most ? std::to_string(least) : fmt::format("between {} and {}", least, most)),
        with_neighbours(history, operations, index, 0)};
  }
  return std::nullopt;
}

Counterexample explain_counter(const History& history, std::span<const OpIndex> operations,
                               Timestamp end) {
  OpIndex last = operations.front();
  for (const OpIndex index : operations) {
    const Operation& operation = history.operations[index];
    const bool reads = history.operations[last].kind == Kind::read;
    if (operation.ret == end && (!reads || history.operations[last].ret != end)) last = index;
  }
  return {fmt::format("no order explains the results up to that of line {}; only the last "
                      "operations are shown",
                      history.operations[last].line),
          with_neighbours(history, operations, last, kReadsShown)};
}

}  // namespace linearizability
