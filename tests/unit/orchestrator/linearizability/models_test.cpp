// SPDX-License-Identifier: Apache-2.0
// Counters, sets, unique ids and lists: examples, and comparisons with the definition on small
// random histories.
#include <algorithm>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include <gmock/gmock.h>

#include "orchestrator/history/models/list_append.h"
#include "orchestrator/history/models/set.h"
#include "orchestrator/linearizability/check.h"
#include "raft/random.h"
#include "tests/unit/orchestrator/linearizability/brute_force.h"
#include "tests/unit/orchestrator/linearizability/histories.h"
#include "tests/unit/orchestrator/linearizability/reading.h"

namespace linearizability {
namespace {

using testing::HasSubstr;
using testing::IsEmpty;

constexpr std::uint64_t kHistories = 30'000;

// Finds out by its definition whether operations have an order: tries all. An operation may come
// next if `fits(operation, state)` executes it on the state.
template <class Operation, class State>
class AllOrders {
 public:
  using Fits = std::function<bool(const Operation&, State&)>;
  AllOrders(const std::vector<Operation>& operations, bool real_time, Fits fits)
      : operations_(operations),
        real_time_(real_time),
        fits_(std::move(fits)),
        taken_(operations.size()) {}

  // True if there is an order of all completed operations, and any of the others that did not fail.
  bool exist(const State& state) {
    bool left = false;
    for (std::size_t i = 0; i < operations_.size(); ++i)
      left = left || (!taken_[i] && operations_[i].ret != kNever);
    if (!left) return true;
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      if (taken_[i] || operations_[i].failed || !may_be_next(operations_[i])) continue;
      State next = state;
      if (!fits_(operations_[i], next)) continue;
      taken_[i] = true;
      const bool found = exist(next);
      taken_[i] = false;
      if (found) return true;
    }
    return false;
  }

 private:
  bool may_be_next(const Operation& operation) const {
    for (std::size_t i = 0; i < operations_.size(); ++i) {
      if (real_time_ && !taken_[i] && operations_[i].ret < operation.call) return false;
    }
    return true;
  }

  const std::vector<Operation>& operations_;
  bool real_time_;
  Fits fits_;
  std::vector<bool> taken_;
};

// Random calls and returns, and the order in which the operations take effect.
struct Moment {
  Timestamp call = 0;
  Timestamp ret = 0;
  Timestamp point = 0;
};
std::vector<Moment> random_moments(raft::Random& random, std::size_t count) {
  std::vector<Moment> moments;
  for (std::size_t i = 0; i < count; ++i) {
    const auto call = static_cast<Timestamp>(random.between(0, 12));
    const auto ret = call + static_cast<Timestamp>(random.between(0, 6));
    moments.push_back({call, ret,
                       static_cast<Timestamp>(random.between(static_cast<std::uint64_t>(call),
                                                             static_cast<std::uint64_t>(ret)))});
  }
  std::sort(moments.begin(), moments.end(),
            [](const Moment& a, const Moment& b) { return a.call < b.call; });
  return moments;
}
std::vector<std::size_t> by_point(const std::vector<Moment>& moments) {
  std::vector<std::size_t> order(moments.size());
  for (std::size_t i = 0; i < order.size(); ++i)
    order[i] = i;
  std::stable_sort(order.begin(), order.end(), [&](std::size_t a, std::size_t b) {
    return moments[a].point < moments[b].point;
  });
  return order;
}

struct Truths {
  std::uint64_t good = 0;
  std::uint64_t bad = 0;
  void count(bool truth) { ++(truth ? good : bad); }
  void expect_enough() const {
    EXPECT_GT(good, kHistories / 20);
    EXPECT_GT(bad, kHistories / 20);
  }
};

History random_counter(raft::Random& random) {
  History history;
  history.verbatim = history.counts = true;
  history.keys = {"k"};
  history.clients = {"c"};
  history.initial = history.values.intern("2");
  const std::vector<Moment> moments = random_moments(random, random.between(2, 7));
  for (const Moment& moment : moments) {
    Operation& operation = history.operations.emplace_back();
    operation.call = moment.call;
    operation.ret = moment.ret;
    operation.outcome = Outcome::ok;
    operation.line = static_cast<std::uint32_t>(history.operations.size());
    if (random.between(0, 1) == 0) continue;
    operation.kind = Kind::append;
    const auto number = static_cast<int>(random.between(0, 4)) - 1;
    operation.argument = history.values.intern(std::to_string(number));
    if (random.between(0, 4) > 0) continue;
    operation.outcome = Outcome::unknown;
    operation.ret = kNever;
  }
  std::int64_t value = 2;
  for (const std::size_t i : by_point(moments)) {
    Operation& operation = history.operations[i];
    const std::int64_t wrong = random.between(0, 8) == 0 ? 1 : 0;
    if (operation.kind == Kind::read) {
      operation.output = history.values.intern(std::to_string(value + wrong));
    } else if (operation.completed() || random.between(0, 1) == 0) {
      value += std::stoll(std::string(history.values.at(operation.argument)));
    }
  }
  return history;
}

TEST(Counter, agrees_with_the_definition) {
  Truths truths;
  raft::Random random(1);
  for (std::uint64_t i = 0; i < kHistories; ++i) {
    const History history = random_counter(random);
    const bool truth = brute_force(history.operations, history);
    ASSERT_EQ(check(history).verdict, truth ? Verdict::linearizable : Verdict::not_linearizable)
        << to_text(history.operations, history.values);
    truths.count(truth);
  }
  truths.expect_enough();
}

TEST(Counter, is_read_from_a_file) {
  const std::string adds =
      "[0 :invoke :add 2]\n[1 :invoke :add -1]\n[0 :ok :add 2]\n[1 :info :add -1]\n";
  const auto verdict = [&](const std::string& value) {
    return check(read(adds + "[2 :invoke :read nil]\n[2 :ok :read " + value + "]", kAny).history)
        .verdict;
  };
  EXPECT_EQ(verdict("2"), Verdict::linearizable);
  EXPECT_EQ(verdict("1"), Verdict::linearizable);
  EXPECT_EQ(verdict("0"), Verdict::not_linearizable);
  EXPECT_EQ(error("[0 :invoke :add 1.5]", {.model = Model::counter}),
            "h:1: a counter holds whole numbers of 64 bits, not 1.5");
}

SetHistory random_set(raft::Random& random) {
  SetHistory history;
  history.keys = {"k"};
  history.elements = {"a", "b", "c", "d"};
  const std::vector<Moment> moments = random_moments(random, random.between(2, 7));
  for (const Moment& moment : moments) {
    SetOperation& operation = history.operations.emplace_back();
    operation.call = moment.call;
    operation.ret = moment.ret;
    operation.completed = true;
    operation.line = static_cast<std::uint32_t>(history.operations.size());
    operation.reads = random.between(0, 1) == 0;
    operation.element = static_cast<std::uint32_t>(random.between(0, 3));
    if (operation.reads || random.between(0, 3) > 0) continue;
    operation.completed = false;
    operation.ret = kNever;
    operation.failed = random.between(0, 2) == 0;
  }
  std::vector<std::uint32_t> state;
  for (const std::size_t i : by_point(moments)) {
    SetOperation& operation = history.operations[i];
    const bool wrong = random.between(0, 11) == 0;
    if (operation.reads) {
      operation.found = state;
      if (wrong && !state.empty()) operation.found.pop_back();
    } else if (!wrong && !operation.failed) {
      if (!std::binary_search(state.begin(), state.end(), operation.element))
        state.push_back(operation.element);
      std::sort(state.begin(), state.end());
    }
  }
  return history;
}

TEST(Sets, agree_with_the_definition) {
  using State = std::vector<std::uint32_t>;
  const auto fits = [](const SetOperation& operation, State& state) {
    if (operation.reads) return operation.found == state;
    if (!std::binary_search(state.begin(), state.end(), operation.element))
      state.push_back(operation.element);
    std::sort(state.begin(), state.end());
    return true;
  };
  Truths truths;
  raft::Random random(1);
  for (std::uint64_t i = 0; i < kHistories; ++i) {
    const SetHistory history = random_set(random);
    const bool truth = AllOrders<SetOperation, State>(history.operations, true, fits).exist({});
    const std::vector<Anomaly> found = check_sets(history);
    ASSERT_EQ(found.empty(), truth) << i << ": " << (truth ? found[0].account : "");
    truths.count(truth);
  }
  truths.expect_enough();
}

std::vector<Anomaly> anomalies(const std::string& text, const ReadOptions& options = kAny) {
  const ReadHistory history = read(text, options);
  EXPECT_TRUE(history.judgement.has_value());
  return history.judgement ? history.judgement->anomalies : std::vector<Anomaly>();
}

TEST(Sets, are_read_from_a_file) {
  const std::string adds =
      "{:process 0 :type :invoke :f :add :value 1}\n{:process 0 :type :ok :f :add :value 1}\n"
      "{:process 0 :type :invoke :f :add :value 2}\n{:process 0 :type :info :f :add :value 2}\n"
      "{:process 1 :type :invoke :f :read}\n";
  const auto found = [&](const std::string& value) {
    return anomalies(adds + "{:process 1 :type :ok :f :read :value " + value + "}");
  };
  EXPECT_THAT(found("#{1}"), IsEmpty());
  EXPECT_THAT(found("[2 1]"), IsEmpty());
  ASSERT_EQ(found("#{2}").size(), 1U);
  EXPECT_EQ(found("#{2}")[0].account,
            "line 1 added 1; the read of line 5 began later and lacks it");
  EXPECT_EQ(found("(1 3)")[0].name, "unexpected element");
  EXPECT_THAT(anomalies("[0 :invoke :add [7 1]]\n[0 :ok :add [7 1]]\n[0 :invoke :read [7 nil]]\n"
                        "[0 :ok :read [7 [1]]]\n[0 :invoke :read [8 nil]]\n[0 :ok :read [8 []]]\n"),
              IsEmpty());
}

TEST(UniqueIds, are_compared) {
  const std::string first = "[0 :invoke :generate nil]\n[0 :ok :generate 5]\n";
  EXPECT_THAT(anomalies(first), IsEmpty());
  EXPECT_EQ(anomalies(first + first).at(0).account, "lines 2 and 4 both returned 5");
}

using Lists = std::map<std::uint32_t, std::vector<std::uint32_t>>;

// Executes a transaction. False if a known result differs.
bool execute(const Transaction& transaction, Lists& lists) {
  for (const Transaction::Step& step : transaction.steps) {
    std::vector<std::uint32_t>& list = lists[step.key];
    if (step.appends) {
      list.push_back(step.element);
    } else if (transaction.completed() && step.list != list) {
      return false;
    }
  }
  return true;
}

// The store sometimes executes a transaction on an older state, or loses one.
Transactions random_transactions(raft::Random& random) {
  Transactions history;
  history.keys = {"x", "y"};
  const std::vector<Moment> moments = random_moments(random, random.between(2, 5));
  for (const Moment& moment : moments) {
    Transaction& transaction = history.transactions.emplace_back();
    transaction.call = moment.call;
    transaction.ret = moment.ret;
    transaction.line = static_cast<std::uint32_t>(history.transactions.size());
    for (std::uint64_t steps = random.between(1, 3); steps > 0; --steps) {
      Transaction::Step step;
      step.appends = random.between(0, 1) == 0;
      step.answered = !step.appends;
      step.key = static_cast<std::uint32_t>(random.between(0, 1));
      if (step.appends) {
        step.element = static_cast<std::uint32_t>(history.elements.size());
        history.elements.push_back(std::to_string(step.element));
      }
      transaction.steps.push_back(step);
    }
    if (random.between(0, 5) > 0) continue;
    transaction.ret = kNever;
    transaction.failed = random.between(0, 2) == 0;
  }
  Lists lists;
  Lists older;
  for (const std::size_t i : by_point(moments)) {
    Transaction& transaction = history.transactions[i];
    Lists seen = random.between(0, 5) == 0 ? older : lists;
    for (Transaction::Step& step : transaction.steps) {
      if (step.appends) {
        seen[step.key].push_back(step.element);
      } else {
        step.list = seen[step.key];
      }
    }
    const bool lost = transaction.failed ? random.between(0, 7) > 0 : random.between(0, 11) == 0;
    if (lost) continue;
    older = lists;
    for (const Transaction::Step& step : transaction.steps) {
      if (step.appends) lists[step.key].push_back(step.element);
    }
  }
  return history;
}

void expect_agreement(Consistency consistency) {
  const bool real_time = consistency == Consistency::strict_serializable;
  Truths truths;
  raft::Random random(1);
  for (std::uint64_t i = 0; i < kHistories; ++i) {
    const Transactions history = random_transactions(random);
    const bool truth =
        AllOrders<Transaction, Lists>(history.transactions, real_time, execute).exist({});
    const std::vector<Anomaly> found = check_transactions(history, consistency).anomalies;
    ASSERT_EQ(found.empty(), truth) << i << ": " << (truth ? found[0].account : "");
    truths.count(truth);
  }
  truths.expect_enough();
}

// Tier: default.
TEST(ListAppend, agrees_with_the_definition_of_strict_serializability) {
  expect_agreement(Consistency::strict_serializable);
}
// Tier: default.
TEST(ListAppend, agrees_with_the_definition_of_serializability) {
  expect_agreement(Consistency::serializable);
}

// The definition of Berenson et al.: each transaction reads the state after some earlier commit,
// and no other one commits an append to one of its keys in between.
bool has_snapshots(const std::vector<Transaction>& all, std::vector<bool>& taken,
                   std::vector<Lists>& states) {
  bool is_done = true;
  for (std::size_t i = 0; i < all.size(); ++i)
    is_done = is_done && (taken[i] || !all[i].completed());
  for (std::size_t i = 0; i < all.size() && !is_done; ++i) {
    Lists next = states.back();
    const auto fits = [&](Lists snapshot) {
      const auto conflicts = [&](const Transaction::Step& step) {
        return step.appends && snapshot[step.key] != next[step.key];
      };
      return std::ranges::none_of(all[i].steps, conflicts) && execute(all[i], snapshot);
    };
    if (taken[i] || all[i].failed || std::ranges::none_of(states, fits)) continue;
    for (const Transaction::Step& step : all[i].steps)
      if (step.appends) next[step.key].push_back(step.element);
    states.push_back(next);
    taken[i] = true;
    is_done = has_snapshots(all, taken, states);
    taken[i] = false;
    states.pop_back();
  }
  return is_done;
}

TEST(ListAppend, agrees_with_the_definition_of_snapshot_isolation) {
  std::uint64_t lost_updates = 0;
  raft::Random random(1);
  for (std::uint64_t i = 0; i < kHistories; ++i) {
    const Transactions history = random_transactions(random);
    std::vector<bool> taken(history.transactions.size());
    std::vector<Lists> states(1);
    const bool truth = has_snapshots(history.transactions, taken, states);
    const TransactionFindings found = check_transactions(history, Consistency::snapshot_isolation);
    ASSERT_EQ(found.anomalies.empty(), truth) << i;
    ASSERT_EQ(found.doubt, "");
    lost_updates += !truth && found.anomalies[0].name.starts_with("P4") ? 1U : 0U;
  }
  EXPECT_GT(lost_updates, 100U);
}

// Adya's PL-2: the committed transactions have an order in which each reads only what earlier ones
// have committed, followed by its own appends.
bool reads_committed(const Transaction& transaction, std::vector<Lists>& states) {
  Lists own;
  Lists next = states.back();
  for (const Transaction::Step& step : transaction.steps) {
    const auto fits = [&](Lists state) {
      state[step.key].insert(state[step.key].end(), own[step.key].begin(), own[step.key].end());
      return state[step.key] == step.list;
    };
    if (step.appends) {
      own[step.key].push_back(step.element);
      next[step.key].push_back(step.element);
    } else if (transaction.completed() && std::ranges::none_of(states, fits)) {
      return false;
    }
  }
  states.push_back(next);
  return true;
}

TEST(ListAppend, agrees_with_the_definition_of_read_committed) {
  raft::Random random(1);
  std::uint64_t violations = 0;
  for (std::uint64_t i = 0; i < kHistories; ++i) {
    const Transactions history = random_transactions(random);
    const bool truth =
        AllOrders<Transaction, std::vector<Lists>>(history.transactions, false, reads_committed)
            .exist({Lists{}});
    ASSERT_EQ(check_transactions(history, Consistency::read_committed).anomalies.empty(), truth)
        << i;
    violations += truth ? 0U : 1U;
  }
  EXPECT_GT(violations, 100U);
}

// Completed transactions, one after the other.
std::string serial(const std::vector<std::string>& transactions) {
  std::string text;
  for (const std::string& transaction : transactions) {
    for (const char* type : {"invoke", "ok"}) {
      text +=
          "{:process 0, :type :" + std::string(type) + ", :f :txn, :value [" + transaction + "]}\n";
    }
  }
  return text;
}

TEST(ListAppend, names_the_anomaly) {
  EXPECT_THAT(anomalies(serial({"[:append 9 2]", "[:append 8 1] [:r 9 [2]]"})), IsEmpty());
  const auto stale = anomalies(serial({"[:append 9 2]", "[:r 9 nil]"}));
  ASSERT_EQ(stale.size(), 1U);
  EXPECT_EQ(stale[0].name, "G-single in real time, a stale read");
  EXPECT_THAT(stale[0].account,
              HasSubstr("line 3 before line 1: it read key 9 without the other's 2"));
  EXPECT_THAT(anomalies(serial({"[:append 9 2]", "[:r 9 nil]"}),
                        {.consistency = Consistency::serializable}),
              IsEmpty());
  const auto skew = anomalies(serial({"[:r 8 []] [:append 9 1]", "[:r 9 []] [:append 8 1]"}));
  EXPECT_EQ(skew.at(0).name, "G2, an anti-dependency cycle");
  EXPECT_EQ(
      anomalies(serial({"[:r 8 []] [:append 8 1]", "[:r 8 []] [:append 8 2]", "[:r 8 [1 2]]"}))
          .at(0)
          .name,
      "G-single, a read skew or lost update");
  EXPECT_EQ(anomalies(serial({"[:append 8 1] [:append 8 2]", "[:r 8 [1]]"})).at(0).name,
            "G1b, an intermediate read");
  EXPECT_EQ(anomalies(serial({"[:r 8 [1]]"})).at(0).name, "unexpected element");
}

TEST(ListAppend, snapshot_isolation_forbids_concurrent_appends_that_nobody_reads) {
  const auto found = [](const std::vector<std::string>& transactions) {
    return anomalies(serial(transactions), {.consistency = Consistency::snapshot_isolation});
  };
  EXPECT_THAT(found({"[:r 8 []] [:append 8 1]", "[:r 8 []] [:append 8 2]"}).at(0).lines,
              testing::ElementsAre(1, 3));
  EXPECT_THAT(found({"[:r 8 []] [:append 8 1]", "[:append 8 2]"}), IsEmpty());
  EXPECT_THAT(found({"[:r 8 []] [:append 9 1]", "[:r 9 []] [:append 8 1]"}), IsEmpty());
  EXPECT_THAT(
      found({"[:r 8 []] [:append 9 1] [:append 7 1]", "[:r 9 []] [:append 8 1] [:append 7 2]"}),
      testing::SizeIs(1));
}

TEST(ListAppend, rejects_values_that_are_appended_twice) {
  EXPECT_THAT(error(serial({"[:append 9 2]", "[:append 9 2]"}), kAny),
              HasSubstr("h:3: the value is appended to the key a second time, after line 1"));
  EXPECT_THAT(error(serial({"[:w 9 2]"}), kAny), HasSubstr("not w"));
}

}  // namespace
}  // namespace linearizability
