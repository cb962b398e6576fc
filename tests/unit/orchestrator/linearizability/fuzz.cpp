// SPDX-License-Identifier: Apache-2.0
#include "tests/unit/orchestrator/linearizability/fuzz.h"

#include <algorithm>
#include <limits>
#include <set>
#include <stdexcept>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "orchestrator/linearizability/check.h"
#include "orchestrator/linearizability/checker.h"
#include "orchestrator/linearizability/counterexample.h"
#include "orchestrator/linearizability/log_order.h"
#include "orchestrator/linearizability/witness.h"
#include "tests/unit/orchestrator/linearizability/brute_force.h"
#include "tests/unit/orchestrator/linearizability/histories.h"
#include "tests/unit/orchestrator/linearizability/random_history.h"

namespace linearizability {
namespace {

using Disagreement = std::optional<std::string>;

// The operations of one key, and whether they are linearizable by definition.
class KeyCase {
 public:
  KeyCase(const History& history, std::uint32_t key) : history_(history) {
    for (std::size_t i = 0; i < history.operations.size(); ++i) {
      if (history.operations[i].key != key) continue;
      places_.push_back(static_cast<OpIndex>(i));
      operations_.push_back(history.operations[i]);
    }
    truth_ = brute_force(operations_, history);
  }

  bool truth() const { return truth_; }
  bool empty() const { return places_.empty(); }

  Disagreement zones() const {
    const CheckerResult result = check_zones(history_, places_);
    if (result.verdict == Verdict::not_applicable) return std::nullopt;
    if (auto wrong = judged("zones", result.verdict, result.order)) return wrong;
    if (truth_) return std::nullopt;
    if (result.rule.empty() || result.operations.empty()) return "zones: no rule is named";
    return convicts("explain zones", minimize_counterexample(history_, places_, result).operations);
  }

  Disagreement search() const {
    Search search(history_, places_);
    const CheckerResult* result = nullptr;
    for (int i = 0; i < 10'000; ++i) {
      result = &search.run(16);
      if (result->verdict != Verdict::unknown) break;
    }
    if (auto wrong = judged("search", result->verdict, result->order)) return wrong;
    if (truth_) return std::nullopt;
    if (auto wrong = ends_at(result->end)) return wrong;
    return convicts("explain", minimize_counterexample(history_, places_, *result).operations);
  }

  Disagreement claims(bool honest) const {
    const LogOrderResult claims = check_log_order(history_, places_, true);
    const bool proven = claims.verdict == LogOrderResult::Verdict::proven;
    if (proven && !truth_) return "claims: proven, and it is not linearizable";
    const LogOrderResult part = check_log_order(history_, places_, false);
    if ((part.verdict == LogOrderResult::Verdict::proven) != proven) return "claims: whole or not";
    if (claims.verdict == LogOrderResult::Verdict::incomplete) return std::nullopt;
    if (honest && !proven)
      return "claims: the order of a right log is refuted: " + claims.flaw.rule;
    if (proven == brute_force_by_index(operations_, history_) || twice_at_one_index()) {
      return std::nullopt;
    }
    return fmt::format("claims: {} by the claimed order", proven ? "proven" : "refuted");
  }

  Disagreement convicts(std::string_view checker, const std::vector<OpIndex>& core) const {
    // The explanation may also say that all that ended before one of its writes is overwritten.
    std::vector<Timestamp> known_before{0};
    for (const OpIndex shown : core) {
      const Operation& write = history_.operations[shown];
      if (write.completed() && write.mutates()) known_before.push_back(write.call);
    }
    constexpr std::size_t kLongCore = 5;
    if (places_.size() < kLongCore) known_before.resize(1);
    for (const Timestamp before : known_before) {
      std::vector<Operation> others_forgotten;
      for (std::size_t i = 0; i < places_.size(); ++i) {
        Operation operation = operations_[i];
        const bool is_shown = std::ranges::contains(core, places_[i]);
        const bool has_ended = operation.ret < before;
        // A cas that was refused before that write cannot take effect after it either.
        if (!is_shown && has_ended && !operation.mutates()) continue;
        if (!is_shown && !has_ended) {
          operation.outcome = Outcome::unknown;
          operation.ret = kNever;
        }
        others_forgotten.push_back(operation);
      }
      if (!core.empty() && !brute_force(others_forgotten, history_)) return std::nullopt;
    }
    return fmt::format("{}: its explanation of {} operations explains nothing", checker,
                       core.size());
  }

 private:
  Disagreement judged(std::string_view checker, Verdict verdict,
                      const std::vector<OpIndex>& order) const {
    if (verdict != (truth_ ? Verdict::linearizable : Verdict::not_linearizable)) {
      return fmt::format("{}: verdict {}, linearizable is {}", checker, static_cast<int>(verdict),
                         truth_);
    }
    if (!truth_) return std::nullopt;
    const auto flaw = verify_order(history_, places_, order);
    return flaw ? Disagreement(fmt::format("{}: its order: {}", checker, flaw->rule))
                : std::nullopt;
  }

  // Checks that the prefix at `end` is not linearizable, and that the next shorter one is.
  Disagreement ends_at(Timestamp end) const {
    Timestamp before = std::numeric_limits<Timestamp>::min();
    for (const Operation& operation : operations_) {
      if (operation.ret < end) before = std::max(before, operation.ret);
    }
    if (brute_force(prefix(end), history_)) return "search: its prefix is linearizable";
    if (!brute_force(prefix(before), history_)) return "search: a shorter prefix is not";
    return std::nullopt;
  }
  std::vector<Operation> prefix(Timestamp end) const {
    std::vector<Operation> told;
    for (Operation operation : operations_) {
      const bool refused = operation.outcome == Outcome::cas_failed ||
                           operation.outcome == Outcome::cas_failed_without_output;
      if (operation.call > end || (refused && operation.ret > end)) continue;
      if (operation.ret > end) {
        operation.outcome = Outcome::unknown;
        operation.ret = kNever;
      }
      told.push_back(operation);
    }
    return told;
  }

  bool twice_at_one_index() const {
    std::set<std::uint64_t> indexes;
    return std::any_of(operations_.begin(), operations_.end(), [&](const Operation& operation) {
      return operation.mutates() && operation.log_index != 0 &&
             !indexes.insert(operation.log_index).second;
    });
  }

  const History& history_;
  std::vector<OpIndex> places_;
  std::vector<Operation> operations_;
  bool truth_ = false;
};

Disagreement of_judge(const History& history, const std::vector<KeyCase>& keys) {
  HistoryResult judgement;
  CheckOptions options;
  options.every_key = true;
  try {
    judgement = check(history, options);
  } catch (const std::logic_error& error) {
    return error.what();
  }
  bool all = true;
  for (const KeyResult& key : judgement.keys) {
    const KeyCase& of_key = keys.at(key.key);
    all = all && of_key.truth();
    if ((key.verdict == Verdict::linearizable) != of_key.truth()) return "judge: a key's ruling";
    if (of_key.truth()) continue;
    if (key.rule.empty() || key.counterexample.empty()) return "judge: it does not say why";
    if (auto wrong = of_key.convicts("judge", key.counterexample)) return wrong;
  }
  const Verdict due = all ? Verdict::linearizable : Verdict::not_linearizable;
  return judgement.verdict == due ? std::nullopt : Disagreement("judge: the ruling");
}

// Removes every operation that is not needed to show the difference.
void shrink(History& history, bool honest) {
  for (std::size_t i = history.operations.size(); i-- > 0;) {
    const std::vector<Operation> before = history.operations;
    history.operations.erase(history.operations.begin() + static_cast<std::ptrdiff_t>(i));
    if (!disagreement(history, honest)) history.operations = before;
  }
}

void count(const History& history, Tally& tally) {
  const HistoryResult judgement = check(history);
  ++(judgement.verdict == Verdict::linearizable ? tally.linearizable : tally.not_linearizable);
  for (const KeyResult& key : judgement.keys) {
    ++(key.tier == Tier::witness ? tally.by_witness
       : key.tier == Tier::zones ? tally.by_zones
                                 : tally.by_search);
    if (key.log_order_flaw) ++tally.breaches;
  }
}

}  // namespace

std::optional<std::string> disagreement(const History& history, bool honest) {
  std::vector<KeyCase> keys;
  for (std::uint32_t key = 0; key < history.keys.size(); ++key) {
    const KeyCase& of_key = keys.emplace_back(history, key);
    if (of_key.empty()) continue;
    if (auto wrong = of_key.claims(honest)) return wrong;
    if (auto wrong = of_key.zones()) return wrong;
    if (auto wrong = of_key.search()) return wrong;
  }
  return of_judge(history, keys);
}

Tally fuzz(std::uint64_t first, std::uint64_t histories, unsigned most) {
  Tally tally;
  for (std::uint64_t seed = first; seed < first + histories; ++seed) {
    RandomHistory random = random_history(seed, most);
    if (!disagreement(random.history, random.honest)) {
      count(random.history, tally);
      continue;
    }
    // A history that lacks an operation is no longer honest.
    const bool honest = !disagreement(random.history, false);
    if (!honest) shrink(random.history, false);
    ADD_FAILURE() << "seed " << seed << ": " << *disagreement(random.history, honest) << "\n"
                  << to_text(random.history.operations, random.history.values);
    break;
  }
  return tally;
}

}  // namespace linearizability
