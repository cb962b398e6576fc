// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/linearizability/check.h"

#include <algorithm>
#include <numeric>
#include <span>
#include <stdexcept>

#include <fmt/format.h>

#include "orchestrator/linearizability/counter.h"
#include "orchestrator/linearizability/counterexample.h"
#include "orchestrator/linearizability/log_order.h"
#include "orchestrator/linearizability/prefix_search.h"

namespace linearizability {
namespace {

// The operations of each key, sorted by call.
class OperationsByKey {
 public:
  explicit OperationsByKey(const History& history)
      : starts_(history.keys.size() + 1), indexes_(history.operations.size()) {
    for (const Operation& operation : history.operations)
      ++starts_.at(operation.key + std::size_t{1});
    std::partial_sum(starts_.begin(), starts_.end(), starts_.begin());
    std::vector<OpIndex> next(starts_.begin(), starts_.end() - 1);
    for (std::size_t i = 0; i < history.operations.size(); ++i)
      indexes_[next[history.operations[i].key]++] = static_cast<OpIndex>(i);
  }
  std::span<const OpIndex> of(std::uint32_t key) const {
    return std::span(indexes_).subspan(starts_[key], starts_[key + 1] - starts_[key]);
  }
  std::uint32_t size() const { return static_cast<std::uint32_t>(starts_.size() - 1); }

 private:
  std::vector<OpIndex> starts_;
  std::vector<OpIndex> indexes_;
};

// Tier 3: verifies a linearization with code that is independent of the checker that found it.
void verify(const History& history, std::span<const OpIndex> operations,
            const CheckerResult& result, const KeyResult& of) {
  const auto flaw = verify_order(history, operations, result.order);
  if (!flaw) return;
  throw std::logic_error(fmt::format("key {}: {} returned an order that is not a linearization: {}",
                                     history.keys[of.key], name_of(of.tier), flaw->rule));
}

void add_counterexample(KeyResult& key_result, const History& history,
                        std::span<const OpIndex> operations, const CheckerResult& result) {
  Counterexample explanation = history.counts
                                   ? explain_counter(history, operations, result.end)
                                   : minimize_counterexample(history, operations, result);
  key_result.rule = std::move(explanation.rule);
  key_result.counterexample = std::move(explanation.operations);
}

// The clients received the versions of the values, so these are results like others.
void reject_versions(KeyResult& key_result) {
  key_result.verdict = Verdict::not_linearizable;
  key_result.tier = Tier::witness;
  key_result.rule = fmt::format("the versions that the clients received allow only one order: {}",
                                key_result.log_order_flaw->rule);
  key_result.counterexample = std::move(key_result.log_order_flaw->operations);
  std::sort(key_result.counterexample.begin(), key_result.counterexample.end());
  key_result.log_order_flaw.reset();
}

// Tiers 0 and 1. False if they cannot decide the key.
bool check_without_search(const History& history, std::span<const OpIndex> operations,
                          bool log_is_complete, KeyResult& key_result) {
  if (auto beyond = history.counts ? read_out_of_bounds(history, operations) : std::nullopt) {
    key_result.verdict = Verdict::not_linearizable;
    key_result.rule = std::move(beyond->rule);
    key_result.counterexample = std::move(beyond->operations);
    return true;
  }
  LogOrderResult log_order =
      check_log_order(history, operations, log_is_complete || history.versioned);
  if (log_order.verdict == LogOrderResult::Verdict::proven) {
    key_result.verdict = Verdict::linearizable;
    key_result.tier = Tier::witness;
    return true;
  }
  if (log_order.verdict == LogOrderResult::Verdict::refuted)
    key_result.log_order_flaw = std::move(log_order.flaw);

  CheckerResult result = check_zones(history, operations);
  key_result.tier = Tier::zones;
  key_result.verdict = result.verdict;
  if (history.versioned && key_result.log_order_flaw &&
      result.verdict != Verdict::not_linearizable) {
    reject_versions(key_result);
    return true;
  }
  if (result.verdict == Verdict::not_applicable) return false;
  if (result.verdict == Verdict::linearizable) verify(history, operations, result, key_result);
  if (result.verdict == Verdict::not_linearizable)
    add_counterexample(key_result, history, operations, result);
  return true;
}

// Tier 2 for all keys that are left, in turns. Every key gets the same budget before any key gets
// more. So an easy violation in one key is found before the search exhausts a hard key.
class RoundRobinSearch {
 public:
  RoundRobinSearch(const History& history, const CheckOptions& options)
      : history_(history), options_(options) {}

  void add(KeyResult& key_result, std::span<const OpIndex> operations) {
    key_result.tier = Tier::search;
    key_result.verdict = Verdict::unknown;
    pending_.push_back({&key_result, operations, Search(history_, operations),
                        PrefixSearch(history_, operations), 0});
    pending_.back().bytes = pending_.back().search.bytes();
    bytes_ += pending_.back().bytes;
  }

  void run(bool failure_found) {
    failure_found_ = failure_found;
    for (std::uint64_t round = kFirstRound; has_work();
         round = std::min(round, options_.configurations) * kGrowth) {
      for (std::size_t i = 0; i < pending_.size() && has_work(); ++i)
        search(i, std::min(round, options_.configurations));
      std::erase_if(pending_, [](const PendingKey& key) { return key.closed; });
    }
    for (const PendingKey& key : pending_) {
      key.key_result->rule =
          spent_ >= options_.configurations
              ? fmt::format("the search budget of {} configurations for all keys together is spent",
                            options_.configurations)
              : "the search stopped because another key is not linearizable";
    }
  }

 private:
  static constexpr std::uint64_t kFirstRound = 512;
  static constexpr std::uint64_t kGrowth = 8;
  // The search runs in slices; after each slice the memory budget is checked.
  static constexpr std::uint64_t kSlice = 65'536;
  // An easy search visits about as many configurations as there are operations. A key that exceeds
  // kPrefixThreshold configurations per operation is hard, so its prefixes are searched as well,
  // each with 1/kPrefixShare of the configurations that the whole key gets.
  static constexpr std::uint64_t kPrefixThreshold = 256;
  static constexpr std::uint64_t kPrefixShare = 16;

  struct PendingKey {
    KeyResult* key_result;
    std::span<const OpIndex> operations;
    Search search;
    PrefixSearch prefixes;
    std::uint64_t bytes;
    bool closed = false;
  };

  bool has_work() const {
    return !pending_.empty() && spent_ < options_.configurations &&
           (options_.every_key || !failure_found_);
  }

  void search(std::size_t which, std::uint64_t configurations) {
    PendingKey& key = pending_[which];
    if (configurations >= kPrefixThreshold * key.operations.size())
      search_prefixes(key, configurations / kPrefixShare);
    while (!key.closed && configurations > 0 && spent_ < options_.configurations) {
      const std::uint64_t slice =
          std::min({configurations, kSlice, options_.configurations - spent_});
      const CheckerResult& result = key.search.run(slice);
      configurations -= slice;
      spent_ += slice;
      bytes_ -= key.bytes;
      key.bytes = key.search.bytes();
      bytes_ += key.bytes;
      if (result.verdict == Verdict::unknown) {
        while (bytes_ > options_.bytes)
          abandon_largest();
      } else {
        conclude(key, result);
      }
    }
  }

  void search_prefixes(PendingKey& key, std::uint64_t configurations) {
    const std::uint64_t bytes = options_.bytes - std::min(options_.bytes, bytes_);
    const auto result = key.prefixes.run({configurations, bytes}, spent_);
    if (result) conclude(key, *result);
  }

  void conclude(PendingKey& key, const CheckerResult& result) {
    key.key_result->verdict = result.verdict;
    if (result.verdict == Verdict::linearizable) {
      verify(history_, key.operations, result, *key.key_result);
    } else {
      failure_found_ = true;
      add_counterexample(*key.key_result, history_, key.operations, result);
    }
    close(key);
  }

  void abandon_largest() {
    PendingKey& largest = *std::max_element(
        pending_.begin(), pending_.end(),
        [](const PendingKey& a, const PendingKey& b) { return a.bytes < b.bytes; });
    largest.key_result->rule =
        fmt::format("the memory budget of {} bytes for all keys together is spent", options_.bytes);
    close(largest);
  }

  void close(PendingKey& key) {
    key.search = Search(history_, {});
    bytes_ -= key.bytes;
    key.bytes = 0;
    key.closed = true;
  }

  const History& history_;
  const CheckOptions& options_;
  std::vector<PendingKey> pending_;
  std::uint64_t spent_ = 0;
  std::uint64_t bytes_ = 0;
  bool failure_found_ = false;
};

Verdict overall(const std::vector<KeyResult>& keys) {
  Verdict all = Verdict::linearizable;
  for (const KeyResult& key : keys) {
    if (key.verdict == Verdict::not_linearizable) return key.verdict;
    if (key.verdict != Verdict::linearizable) all = Verdict::unknown;
  }
  return all;
}

}  // namespace

const char* name_of(Tier tier) {
  switch (tier) {
    case Tier::witness:
      return "witness";
    case Tier::zones:
      return "zones";
    case Tier::search:
      return "search";
  }
  return "?";
}

HistoryResult check(const History& history, const CheckOptions& options) {
  const OperationsByKey by_key(history);
  HistoryResult result;
  std::vector<std::size_t> undecided;
  bool failure_found = false;
  for (std::uint32_t key = 0; key < by_key.size(); ++key) {
    const std::span<const OpIndex> operations = by_key.of(key);
    if (operations.empty()) continue;
    KeyResult& key_result = result.keys.emplace_back();
    key_result.key = key;
    key_result.operations = static_cast<std::uint32_t>(operations.size());
    if (!check_without_search(history, operations, options.log_is_complete, key_result))
      undecided.push_back(result.keys.size() - 1);
    failure_found = failure_found || key_result.verdict == Verdict::not_linearizable;
  }
  RoundRobinSearch search(history, options);
  for (const std::size_t i : undecided)
    search.add(result.keys[i], by_key.of(result.keys[i].key));
  search.run(failure_found);
  result.verdict = overall(result.keys);
  return result;
}

}  // namespace linearizability
