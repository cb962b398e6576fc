// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/counterexample.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <optional>
#include <set>

#include <fmt/format.h>

namespace linearizability {
namespace {

constexpr std::size_t kMostWriters = 8;  // operations of unknown outcome to show

// The search budget for one candidate. Nearly all candidates need less. Giving up on one leaves one
// more operation in the counterexample.
constexpr std::uint64_t kPerCheck = 4'096;
constexpr std::uint64_t kPerOperation = 8;

Operation without_result(Operation operation) {
  operation.outcome = Outcome::unknown;
  operation.ret = kNever;
  return operation;
}

// Checks smaller and smaller variants of one key's history.
class Reducer {
 public:
  Reducer(const History& history, std::span<const OpIndex> operations, std::uint64_t effort)
      : effort_(effort) {
    for (const OpIndex index : operations) {
      Operation operation = history.operations[index];
      for (Value* value : {&operation.argument, &operation.expected, &operation.output})
        *value = candidate_.values.intern(history.values.at(*value));
      operation.key = 0;
      whole_.push_back(operation);
    }
    candidate_.initial = candidate_.values.intern(history.values.at(history.initial));
    candidate_.keys.emplace_back();
    candidate_.clients = history.clients;
  }

  const std::vector<Operation>& whole() const { return whole_; }
  const StringPool& values() const { return candidate_.values; }
  bool spent() const { return effort_ == 0; }

  // True if the operations are certainly not linearizable. False also if the budget does not
  // suffice.
  bool fails(const std::vector<Operation>& operations) {
    if (spent()) return false;
    const std::vector<OpIndex> indexes = set(operations);
    spend(indexes.size());
    const Verdict zones = check_zones(candidate_, indexes).verdict;
    if (zones != Verdict::not_applicable) return zones == Verdict::not_linearizable;
    return search_fails(indexes);
  }

  // The rule that zones find violated, or an empty string if zones do not apply.
  std::string rule(const std::vector<Operation>& operations) {
    return check_zones(candidate_, set(operations)).rule;
  }

 private:
  std::vector<OpIndex> set(const std::vector<Operation>& operations) {
    candidate_.operations.clear();
    for (const Operation& operation : operations) {
      if (operation.completed() || operation.mutates()) candidate_.operations.push_back(operation);
    }
    std::vector<OpIndex> indexes(candidate_.operations.size());
    std::iota(indexes.begin(), indexes.end(), OpIndex{0});
    return indexes;
  }

  bool search_fails(const std::vector<OpIndex>& indexes) {
    Search search(candidate_, indexes);
    Verdict verdict = Verdict::unknown;
    std::uint64_t step = 512;
    const std::uint64_t most = kPerCheck + kPerOperation * indexes.size();
    for (std::uint64_t done = 0; verdict == Verdict::unknown && done < most && !spent();
         done += step, step *= 2) {
      verdict = search.run(step).verdict;
      spend(step);
    }
    return verdict == Verdict::not_linearizable;
  }
  void spend(std::uint64_t work) { effort_ -= std::min(effort_, work); }

  std::vector<Operation> whole_;
  History candidate_;
  std::uint64_t effort_;
};

// The operations called up to `end`. Those that return later have no result.
std::vector<Operation> prefix(const std::vector<Operation>& operations, Timestamp end) {
  std::vector<Operation> cut;
  cut.reserve(operations.size());
  for (const Operation& operation : operations)
    cut.push_back(operation.ret <= end ? operation : without_result(operation));
  std::erase_if(cut, [end](const Operation& operation) { return operation.call > end; });
  return cut;
}

// In the search, a failed cas that returns after the prefix is known to write nothing. If the
// counterexample depends on that, the prefix must extend to the return of the cas.
std::vector<Operation> failing_prefix(Reducer& reducer, Timestamp end) {
  Timestamp last_return = end;
  for (const Operation& operation : reducer.whole()) {
    if (operation.completed() && !operation.mutates() && operation.kind == Kind::cas &&
        operation.call <= end) {
      last_return = std::max(last_return, operation.ret);
    }
  }
  std::vector<Operation> shortest = prefix(reducer.whole(), end);
  if (last_return == end || reducer.fails(shortest)) return shortest;
  return prefix(reducer.whole(), last_return);
}

std::vector<Timestamp> returns(const std::vector<Operation>& operations) {
  std::vector<Timestamp> returns;
  for (const Operation& operation : operations) {
    if (operation.completed()) returns.push_back(operation.ret);
  }
  std::sort(returns.begin(), returns.end());
  return returns;
}

std::vector<Operation> shortest_failing_prefix(Reducer& reducer) {
  const std::vector<Timestamp> ends = returns(reducer.whole());
  const auto shortest = std::partition_point(ends.begin(), ends.end(), [&](Timestamp end) {
    return !reducer.fails(prefix(reducer.whole(), end));
  });
  return shortest == ends.end() ? reducer.whole() : prefix(reducer.whole(), *shortest);
}

// `named` marks the operations that zones reported. Often these and a few others that returned late
// are already a counterexample.
std::vector<Operation> reduce_to_named(Reducer& reducer, const std::vector<bool>& named) {
  const auto without_others = [&](std::vector<Operation> operations, Timestamp since) {
    for (std::size_t i = 0; i < operations.size(); ++i) {
      if (!named[i] && operations[i].ret < since) operations[i] = without_result(operations[i]);
    }
    return operations;
  };
  Timestamp last = std::numeric_limits<Timestamp>::min();
  for (std::size_t i = 0; i < named.size(); ++i) {
    if (named[i]) last = std::max(last, reducer.whole()[i].ret);
  }
  std::vector<Operation> few = without_others(prefix(reducer.whole(), last), kNever);
  if (reducer.fails(few)) return few;
  std::vector<Operation> shortest = shortest_failing_prefix(reducer);
  const std::vector<Timestamp> ends = returns(shortest);
  for (std::size_t latest = 1; latest < ends.size(); latest *= 2) {
    few = without_others(shortest, ends[ends.size() - latest]);
    if (reducer.fails(few)) return few;
  }
  return shortest;
}

// Tries to drop the results of half of the operations, then a quarter, and so on down to single
// ones. One pass suffices: a result that is needed while more results are known is still needed
// with fewer.
void drop_results(Reducer& reducer, std::vector<Operation>& operations, bool of_mutations,
                  const Operation* needed = nullptr) {
  const auto candidate = [&](const Operation& operation) {
    const bool is_needed =
        needed != nullptr && operation.call == needed->call && operation.ret == needed->ret;
    return operation.completed() && operation.mutates() == of_mutations && !is_needed;
  };
  const auto known =
      static_cast<std::size_t>(std::count_if(operations.begin(), operations.end(), candidate));
  for (std::size_t size = (known + 1) / 2; size > 0; size = size == 1 ? 0 : (size + 1) / 2) {
    for (std::size_t from = 0; from < operations.size() && !reducer.spent();) {
      std::vector<Operation> fewer = operations;
      std::size_t dropped = 0;
      for (; from < fewer.size() && dropped < size; ++from) {
        if (!candidate(fewer[from])) continue;
        fewer[from] = without_result(fewer[from]);
        ++dropped;
      }
      if (dropped > 0 && reducer.fails(fewer)) operations = std::move(fewer);
    }
  }
}

// The values that the completed operations have observed.
std::set<Value> seen_by(const std::vector<Operation>& operations) {
  std::set<Value> seen;
  for (const Operation& operation : operations)
    if (operation.completed()) seen.insert({operation.output, operation.expected});
  return seen;
}

// True if the mutation may have written one of these values, or a part of one.
bool may_have_produced(const Operation& mutation, const std::set<Value>& seen,
                       const StringPool& values) {
  if (seen.contains(mutation.argument)) return true;
  if (mutation.kind != Kind::append || mutation.argument == kNil) return false;
  return std::ranges::any_of(seen, [&](Value one) {
    return values.at(one).find(values.at(mutation.argument)) != std::string_view::npos;
  });
}

Counterexample explain(const Reducer& reducer, const std::vector<Operation>& kept,
                       std::span<const OpIndex> operations) {
  const std::set<Value> seen = seen_by(kept);
  Counterexample counterexample;
  std::size_t completed = 0;
  std::size_t others = 0;
  std::size_t writers = 0;
  for (std::size_t i = 0; i < kept.size(); ++i) {
    const Operation& operation = kept[i];
    if (operation.completed()) {
      ++completed;
    } else if (!operation.mutates()) {
      continue;
    } else {
      if (writers == kMostWriters || !may_have_produced(operation, seen, reducer.values())) {
        ++others;
        continue;
      }
      ++writers;
    }
    counterexample.operations.push_back(operations[i]);
  }
  counterexample.rule = completed == 1
                            ? "no order explains this result"
                            : fmt::format("no order explains these {} results together", completed);
  if (others > 0) {
    counterexample.rule += fmt::format(", whether or not {} other {} took effect", others,
                                       others == 1 ? "mutation" : "mutations");
  }
  if (reducer.spent()) counterexample.rule += "; a smaller counterexample may exist";
  return counterexample;
}

// What can be seen after `write` does not depend on the operations that had ended before it began.
// They become reads without a result, so that the others keep their places. One that overlaps the
// write may have observed them, so its result is dropped.
std::vector<Operation> starting_at(std::vector<Operation> operations, std::size_t write) {
  const Operation first = operations[write];
  for (Operation& operation : operations) {
    const bool observes = operation.kind == Kind::read || operation.kind == Kind::cas;
    const bool is_earlier = operation.completed() && operation.ret < first.call;
    if (!is_earlier && (!observes || operation.call > first.ret)) continue;
    if (is_earlier) operation.kind = Kind::read;
    operation = without_result(operation);
  }
  operations[write] = first;
  operations[write].kind = Kind::write;
  operations[write].expected = kNil;
  return operations;
}

// With few distinct values, each earlier write of a stale value would have to be shown with its
// result, since it might otherwise take effect late. So this looks for a write that overwrites them
// all, and says so in a sentence. Nothing if no late write will do.
std::optional<Counterexample> after_an_overwrite(Reducer reducer,
                                                 const std::vector<Operation>& failing,
                                                 std::span<const OpIndex> places) {
  constexpr std::size_t kMostTries = 64;
  std::size_t tries = 0;
  for (std::size_t write = failing.size(); write-- > 0 && tries < kMostTries;) {
    const Operation& first = failing[write];
    if (first.outcome != Outcome::ok || !first.mutates() || first.kind == Kind::append) continue;
    ++tries;
    std::vector<Operation> kept = starting_at(failing, write);
    if (!reducer.fails(kept)) continue;
    drop_results(reducer, kept, false);
    drop_results(reducer, kept, true, &first);
    Counterexample found = explain(reducer, kept, places);
    const std::set<Value> seen = seen_by(kept);
    const auto is_overwritten = [&](const Operation& one) {
      return one.mutates() && one.ret < first.call && seen.contains(one.argument);
    };
    const auto last = std::ranges::find_last_if(failing, is_overwritten).begin();
    if (last != failing.end()) {
      found.operations.push_back(places[static_cast<std::size_t>(last - failing.begin())]);
      std::ranges::sort(found.operations);
    }
    found.rule = fmt::format("{}; after the write of line {}, all values from before it are stale",
                             found.rule, first.line);
    return found;
  }
  return std::nullopt;
}

}  // namespace

Counterexample minimize_counterexample(const History& history, std::span<const OpIndex> operations,
                                       const CheckerResult& result, std::uint64_t effort) {
  Reducer reducer(history, operations, effort);
  std::vector<Operation> kept;
  if (result.end != kNever) {
    kept = failing_prefix(reducer, result.end);
  } else {
    const std::set<OpIndex> reported(result.operations.begin(), result.operations.end());
    std::vector<bool> named;
    for (const OpIndex index : operations)
      named.push_back(reported.contains(index));
    kept = reduce_to_named(reducer, named);
  }
  const std::vector<Operation> failing = kept;
  drop_results(reducer, kept, false);
  drop_results(reducer, kept, true);

  Counterexample plain = explain(reducer, kept, operations);
  if (const std::string rule = reducer.rule(kept); !rule.empty()) plain.rule.insert(0, rule + ": ");
  constexpr std::ptrdiff_t kEasyToRead = 4;
  if (std::ranges::count_if(kept, &Operation::completed) <= kEasyToRead) return plain;
  std::optional<Counterexample> shorter =
      after_an_overwrite(Reducer(history, operations, effort), failing, operations);
  return shorter && shorter->operations.size() < plain.operations.size() ? *std::move(shorter)
                                                                         : plain;
}

}  // namespace linearizability
