// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/list_append.h"

#include <algorithm>
#include <map>
#include <optional>
#include <unordered_map>
#include <unordered_set>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/history/models/write_conflicts.h"
#include "orchestrator/linearizability/flat_map.h"
#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

constexpr std::uint32_t kUnread = ~0U;

// The read of a list as other transactions left it: without the reader's own appends.
struct Read {
  std::uint32_t transaction = 0;
  std::vector<std::uint32_t> list;
};

struct Append {
  std::uint32_t transaction = kUnread;
  bool last = true;  // the transaction's last append to the key
};

constexpr unsigned kByWrites = kWriteWrite | kWriteRead;
constexpr unsigned kByResults = kByWrites | kReadWrite;

struct CycleKind {
  const char* name;
  unsigned first;  // as in Dependencies::find_cycle(); 0: find_nonadjacent_cycle() finds it
  unsigned others;
  Consistency weakest = Consistency::strict_serializable;  // of the levels that forbid it
};
// From the worst to the mildest. The names are Adya's, and Elle's for the others.
constexpr CycleKind kCycleKinds[] = {
    {"G0, a write cycle", kWriteWrite, kWriteWrite, Consistency::read_committed},
    {"G1c, circular information flow", kByWrites, kByWrites, Consistency::read_committed},
    {"G-single, a read skew or lost update", kReadWrite, kByWrites,
     Consistency::snapshot_isolation},
    {"G-nonadjacent, reads that no snapshots explain", 0, 0, Consistency::snapshot_isolation},
    {"G2, an anti-dependency cycle", kByResults, kByResults, Consistency::serializable},
    {"G0 in real time", kWriteWrite, kWriteWrite | kRealTime},
    {"G1c in real time", kByWrites, kByWrites | kRealTime},
    {"G-single in real time, a stale read", kReadWrite, kByWrites | kRealTime},
    {"G2 in real time", kByResults | kRealTime, kByResults | kRealTime},
};

class ListChecker {
 public:
  // `measures`: it also finds the cycles that the level allows.
  ListChecker(const Transactions& history, Consistency consistency, bool measures)
      : history_(history),
        consistency_(consistency),
        measures_(measures),
        reads_(history.keys.size()),
        longest_(history.keys.size()),
        happened_(history.transactions.size()) {}

  TransactionFindings check() {
    collect_appends();
    for (std::uint32_t i = 0; i < history_.transactions.size(); ++i) {
      happened_[i] = history_.transactions[i].completed();
      if (happened_[i]) collect_reads(i);
    }
    for (std::uint32_t key = 0; key < reads_.size(); ++key)
      order_versions(key);
    for (std::uint32_t i = 0; i < history_.transactions.size(); ++i) {
      if (happened_[i]) check_own_order(i);
    }
    if (anomalies_.empty()) find_cycle();
    if (anomalies_.empty() && consistency_ == Consistency::snapshot_isolation)
      find_write_conflict();
    for (auto& [name, anomaly] : anomalies_)
      found_.anomalies.push_back(std::move(anomaly));
    return std::move(found_);
  }

 private:
  const Transaction& at(std::uint32_t transaction) const {
    return history_.transactions[transaction];
  }
  std::uint32_t line(std::uint32_t transaction) const { return at(transaction).line; }
  std::string who(std::uint32_t transaction) const {
    const std::string& name = at(transaction).name;
    return name.empty() ? fmt::format("line {}", line(transaction)) : name;
  }
  std::string the_transaction(std::uint32_t transaction) const {
    return (at(transaction).name.empty() ? "the transaction of " : "the transaction ") +
           who(transaction);
  }
  std::string shown_element(std::uint32_t element) const {
    return report::brief(history_.elements[element]);
  }
  std::string shown_key(std::uint32_t key) const { return report::brief(history_.keys[key]); }

  // Keeps the first anomaly of each kind.
  void report_anomaly(const char* name, std::string account, std::vector<std::uint32_t> lines) {
    found_.involved.insert(lines.begin(), lines.end());
    anomalies_.try_emplace(name, Anomaly{name, std::move(account), std::move(lines)});
  }

  void collect_appends() {
    for (std::uint32_t i = 0; i < history_.transactions.size(); ++i) {
      std::unordered_map<std::uint32_t, Append*> last;  // by key
      for (const Transaction::Step& step : at(i).steps) {
        if (!step.appends) continue;
        Append& append = appends_[pair_of(step.key, step.element)];
        append.transaction = i;
        if (const auto [before, first] = last.try_emplace(step.key, &append); !first) {
          before->second->last = false;
          before->second = &append;
        }
      }
    }
  }

  // Within a transaction each read must return the list before it and the appends since.
  void collect_reads(std::uint32_t transaction) {
    struct Known {
      bool whole = false;  // `list` is the whole list, not only its end
      std::vector<std::uint32_t> list{};
    };
    std::unordered_map<std::uint32_t, Known> known;  // by key
    for (const Transaction::Step& step : at(transaction).steps) {
      Known& before = known[step.key];
      if (step.appends) {
        before.list.push_back(step.element);
        continue;
      }
      if (!step.answered) continue;
      const std::size_t size = before.list.size();
      const bool fits = (before.whole ? step.list.size() == size : step.list.size() >= size) &&
                        std::equal(before.list.rbegin(), before.list.rend(), step.list.rbegin());
      if (!fits) {
        report_anomaly(
            "internal inconsistency",
            fmt::format("{} reads key {} and does not see its own earlier reads or appends",
                        the_transaction(transaction), shown_key(step.key)),
            {line(transaction)});
        return;
      }
      if (!before.whole) {
        reads_[step.key].push_back(
            {transaction,
             {step.list.begin(), step.list.end() - static_cast<std::ptrdiff_t>(size)}});
      }
      // At read committed, each read may see other transactions.
      if (consistency_ != Consistency::read_committed) before = {true, step.list};
    }
  }

  // Every read must return a prefix of the longest list. Its elements need to have been appended.
  // A measurement goes on after an anomaly, because the caller may excuse that one.
  void order_versions(std::uint32_t key) {
    std::vector<Read>& reads = reads_[key];
    std::stable_sort(reads.begin(), reads.end(),
                     [](const Read& a, const Read& b) { return a.list.size() < b.list.size(); });
    bool has_order = true;
    for (std::size_t i = 0; i < reads.size(); ++i) {
      const std::vector<std::uint32_t>& list = reads[i].list;
      std::size_t known = i == 0 ? 0 : reads[i - 1].list.size();
      if (i > 0 && !std::equal(list.begin(), list.begin() + static_cast<std::ptrdiff_t>(known),
                               reads[i - 1].list.begin())) {
        incompatible_orders(key, reads[i - 1], reads[i]);
        if (!measures_) return;
        check_copies(key, reads[i - 1]);
        has_order = false;
        known = 0;
      }
      bool is_written = true;
      for (std::size_t version = known; version < list.size(); ++version) {
        is_written = check_element(key, reads[i], list[version]) && is_written;
        if (!is_written && !measures_) return;
      }
      has_order = has_order && is_written;
      check_last_element(key, reads[i]);
    }
    if (reads.empty()) return;
    check_copies(key, reads.back());
    if (!has_order) return;
    longest_[key] = reads.back().list;
    for (std::uint32_t version = 0; version < longest_[key].size(); ++version)
      version_.try_emplace(pair_of(key, longest_[key][version]), version);
  }

  void check_copies(std::uint32_t key, const Read& read) {
    std::unordered_set<std::uint32_t> seen;
    for (const std::uint32_t element : read.list) {
      if (seen.insert(element).second) continue;
      report_anomaly("duplicate element",
                     fmt::format("{} read {} twice in key {}", who(read.transaction),
                                 shown_element(element), shown_key(key)),
                     {line(read.transaction)});
    }
  }

  // The elements of one transaction must be in the order of its appends.
  void check_own_order(std::uint32_t transaction) {
    std::unordered_map<std::uint32_t, std::uint32_t> last;  // by key, the version or kUnread
    for (const Transaction::Step& step : at(transaction).steps) {
      if (!step.appends) continue;
      const auto seen = version_.find(pair_of(step.key, step.element));
      const std::uint32_t version = seen == version_.end() ? kUnread : seen->second;
      const auto [before, first] = last.try_emplace(step.key, version);
      if (!first && version < before->second) {
        report_anomaly(
            "reordered appends",
            fmt::format("key {} has {} without the transaction's earlier append before it, "
                        "which {} made",
                        shown_key(step.key), shown_element(step.element), who(transaction)),
            {line(transaction)});
      }
      before->second = version;
    }
  }

  void incompatible_orders(std::uint32_t key, const Read& a, const Read& b) {
    const auto [in_a, in_b] = std::mismatch(a.list.begin(), a.list.end(), b.list.begin());
    report_anomaly("incompatible orders",
                   fmt::format("key {} has {} in {}, but {} in {}, after the same {} elements",
                               shown_key(key), shown_element(*in_a), who(a.transaction),
                               shown_element(*in_b), who(b.transaction), in_a - a.list.begin()),
                   {line(a.transaction), line(b.transaction)});
  }

  bool check_element(std::uint32_t key, const Read& read, std::uint32_t seen) {
    const auto append = appends_.find(pair_of(key, seen));
    const std::uint32_t reader = line(read.transaction);
    if (append == appends_.end()) {
      report_anomaly("unexpected element",
                     fmt::format("{} read {} in key {}, which no transaction appended",
                                 who(read.transaction), shown_element(seen), shown_key(key)),
                     {reader});
      return false;
    }
    const std::uint32_t writer = append->second.transaction;
    happened_[writer] = true;
    if (writer == read.transaction) {
      report_anomaly("internal inconsistency",
                     fmt::format("{} read {} in key {} before it appended it", who(writer),
                                 shown_element(seen), shown_key(key)),
                     {reader});
      return false;
    }
    if (at(writer).failed) {
      report_anomaly(
          "G1a, an aborted read",
          fmt::format("{} read {} in key {}, but {} that appended it failed", who(read.transaction),
                      shown_element(seen), shown_key(key), the_transaction(writer)),
          {reader, line(writer)});
      return false;
    }
    return true;
  }

  void check_last_element(std::uint32_t key, const Read& read) {
    if (read.list.empty()) return;
    const auto found = appends_.find(pair_of(key, read.list.back()));
    if (found == appends_.end()) return;
    const Append& append = found->second;
    if (append.last || append.transaction == read.transaction) return;
    report_anomaly("G1b, an intermediate read",
                   fmt::format("{} read key {} between two appends of {}", who(read.transaction),
                               shown_key(key), the_transaction(append.transaction)),
                   {line(read.transaction), line(append.transaction)});
  }

  std::uint32_t writer(std::uint32_t key, std::size_t version) const {
    return appends_.at(pair_of(key, longest_[key][version])).transaction;
  }

  // Appends that no read returned come after the longest list, in any order.
  void add_dependencies(std::uint32_t key, Dependencies& dependencies) {
    const std::size_t versions = longest_[key].size();
    const std::uint32_t unseen = dependencies.add_hub();
    for (std::size_t version = 1; version < versions; ++version)
      dependencies.add(writer(key, version - 1), writer(key, version), kWriteWrite);
    if (versions > 0) dependencies.add(writer(key, versions - 1), unseen, kWriteWrite);
    for (const Read& read : reads_[key]) {
      const std::size_t size = read.list.size();
      if (size > 0) dependencies.add(writer(key, size - 1), read.transaction, kWriteRead);
      dependencies.add(read.transaction, size < versions ? writer(key, size) : unseen, kReadWrite);
    }
    hubs_.push_back(unseen);
  }

  void add_unseen_appends(Dependencies& dependencies) {
    for (const auto& [element, append] : appends_) {
      if (!happened_[append.transaction] || version_.contains(element)) continue;
      dependencies.leave_hub(hubs_[element >> 32], append.transaction);
    }
  }

  void find_cycle() {
    Dependencies dependencies(static_cast<std::uint32_t>(history_.transactions.size()));
    for (std::uint32_t key = 0; key < longest_.size(); ++key)
      add_dependencies(key, dependencies);
    add_unseen_appends(dependencies);
    if (measures_ || consistency_ == Consistency::strict_serializable) {
      std::vector<Dependencies::Interval> intervals;
      for (std::uint32_t i = 0; i < history_.transactions.size(); ++i) {
        if (happened_[i]) intervals.push_back({i, at(i).call, at(i).ret});
      }
      dependencies.add_real_time(std::move(intervals));
    }
    const std::vector<std::uint32_t> in_cycles = dependencies.in_cycles();
    if (in_cycles.empty()) return;
    for (const std::uint32_t transaction : in_cycles)
      found_.involved.insert(line(transaction));
    for (const CycleKind& kind : kCycleKinds) {
      // At the other levels such a cycle counts as G2.
      const bool is_nonadjacent = kind.first == 0;
      if (is_nonadjacent && consistency_ != Consistency::snapshot_isolation) continue;
      found_.cycle = is_nonadjacent ? dependencies.find_nonadjacent_cycle()
                                    : dependencies.find_cycle(kind.first, kind.others);
      if (found_.cycle.empty()) continue;
      found_.cycle_name = kind.name;
      if (consistency_ <= kind.weakest) report_cycle(kind.name, found_.cycle);
      return;
    }
  }

  // By key, the transactions with an append that no read returned.
  std::map<std::uint32_t, std::vector<std::uint32_t>> unseen_writers() const {
    std::map<std::uint32_t, std::vector<std::uint32_t>> all;
    for (std::uint32_t i = 0; i < history_.transactions.size(); ++i) {
      for (const Transaction::Step& step : at(i).steps) {
        if (!happened_[i] || !step.appends || version_.contains(pair_of(step.key, step.element)))
          continue;
        if (all[step.key].empty() || all[step.key].back() != i) all[step.key].push_back(i);
      }
    }
    return all;
  }

  // The same orders as add_dependencies() gives, between begins and commits. `unseen` is a point
  // that stands for the appends that no read returned.
  void add_snapshots(std::uint32_t key, std::uint32_t unseen, WriteConflicts& events) const {
    constexpr auto begin_of = WriteConflicts::begin_of;
    constexpr auto commit_of = WriteConflicts::commit_of;
    const std::size_t versions = longest_[key].size();
    const auto writer_of = [&](std::size_t version) {
      return version < versions ? writer(key, version) : unseen;
    };
    for (std::size_t version = 1; version <= versions; ++version) {
      if (writer_of(version - 1) != writer_of(version))
        events.order(commit_of(writer_of(version - 1)), begin_of(writer_of(version)));
    }
    for (const Read& read : reads_[key]) {
      const std::size_t size = read.list.size();
      if (size > 0) events.order(commit_of(writer_of(size - 1)), begin_of(read.transaction));
      events.order(begin_of(read.transaction), commit_of(writer_of(size)));
    }
  }

  // The stronger levels need no search: any order of the transactions orders their appends too.
  void find_write_conflict() {
    const auto writers = unseen_writers();
    if (std::ranges::none_of(writers, [](const auto& one) { return one.second.size() > 1; }))
      return;
    const auto transactions = static_cast<std::uint32_t>(history_.transactions.size());
    const auto keys = static_cast<std::uint32_t>(longest_.size());
    WriteConflicts events(transactions + keys);
    for (std::uint32_t key = 0; key < keys; ++key)
      add_snapshots(key, transactions + key, events);
    for (const auto& [key, of_key] : writers) {
      for (const std::uint32_t one : of_key) {
        events.order(WriteConflicts::begin_of(transactions + key), WriteConflicts::begin_of(one));
        events.order(WriteConflicts::commit_of(transactions + key), WriteConflicts::commit_of(one));
      }
      if (of_key.size() > 1) events.add_writers(of_key);
    }
    const WriteConflicts::Outcome outcome = events.search();
    if (!outcome.is_decided)
      found_.doubt = "the search for an order of the appends that no read returned ran out of time";
    if (outcome.in_conflict.empty()) return;
    std::vector<std::string> names;
    std::vector<std::uint32_t> lines;
    for (const std::uint32_t transaction : outcome.in_conflict) {
      names.push_back(who(transaction));
      lines.push_back(line(transaction));
    }
    found_.cycle.clear();  // the level allows that one
    report_anomaly(
        "P4, a lost update",
        fmt::format("of two transactions that append to one key, one must see the other. "
                    "The reads allow no such order for {}",
                    fmt::join(names, ", ")),
        std::move(lines));
  }

  void report_cycle(const char* name, const std::vector<Dependencies::Step>& cycle) {
    std::string account = "each of these transactions must come before the next one:";
    std::vector<std::uint32_t> lines;
    for (std::size_t i = 0; i < cycle.size(); ++i) {
      const std::uint32_t from = cycle[i].transaction;
      const std::uint32_t to = cycle[(i + 1) % cycle.size()].transaction;
      account +=
          fmt::format("\n{} before {}: {}", who(from), who(to), reason(from, to, cycle[i].to_next));
      lines.push_back(line(from));
    }
    report_anomaly(name, std::move(account), std::move(lines));
  }

  std::string reason(std::uint32_t from, std::uint32_t to, Dependency dependency) const {
    if (dependency == kRealTime) return "it returned before the other was called";
    for (std::uint32_t key = 0; key < longest_.size(); ++key) {
      if (auto text = reason_in(key, from, to, dependency); !text.empty()) return text;
    }
    return "its results require it";
  }

  // The reason if the key gives one.
  std::string reason_in(std::uint32_t key, std::uint32_t from, std::uint32_t to,
                        Dependency dependency) const {
    const std::vector<std::uint32_t>& list = longest_[key];
    if (dependency == kReadWrite) {
      for (const Read& read : reads_[key]) {
        if (read.transaction != from) continue;
        const auto missed = missed_append(key, to, read.list.size());
        if (missed) {
          return fmt::format("it read key {} without the other's {}", shown_key(key),
                             shown_element(*missed));
        }
      }
      return {};
    }
    for (std::size_t version = 0; version < list.size(); ++version) {
      if (writer(key, version) != from) continue;
      if (dependency == kWriteRead) {
        const bool read = std::any_of(reads_[key].begin(), reads_[key].end(), [&](const Read& it) {
          return it.transaction == to && it.list.size() == version + 1;
        });
        if (read) {
          return fmt::format("it appended {} to key {}, which the other read",
                             shown_element(list[version]), shown_key(key));
        }
      } else if (const auto later = missed_append(key, to, version + 1)) {
        return fmt::format("it appended {} to key {}, and the other {} after it",
                           shown_element(list[version]), shown_key(key), shown_element(*later));
      }
    }
    return {};
  }

  // An element that the transaction appended to the key behind the first `size` elements.
  std::optional<std::uint32_t> missed_append(std::uint32_t key, std::uint32_t transaction,
                                             std::size_t size) const {
    const auto begin = longest_[key].begin();
    const auto seen = begin + static_cast<std::ptrdiff_t>(std::min(size, longest_[key].size()));
    for (const Transaction::Step& step : at(transaction).steps) {
      if (step.appends && step.key == key && std::find(begin, seen, step.element) == seen)
        return step.element;
    }
    return std::nullopt;
  }

  const Transactions& history_;
  Consistency consistency_;
  bool measures_;
  std::unordered_map<std::uint64_t, Append> appends_;         // by key and element
  std::vector<std::vector<Read>> reads_;                      // by key, sorted by size
  std::vector<std::vector<std::uint32_t>> longest_;           // by key
  std::unordered_map<std::uint64_t, std::uint32_t> version_;  // by key and element, in the list
  std::vector<bool> happened_;  // completed transactions, and others with an element that was read
  std::vector<std::uint32_t> hubs_;  // by key: before the appends that no read returned
  std::map<std::string, Anomaly> anomalies_;
  TransactionFindings found_;
};

}  // namespace

TransactionFindings check_transactions(const Transactions& history, Consistency consistency) {
  return ListChecker(history, consistency, false).check();
}

TransactionFindings examine_transactions(const Transactions& history, Consistency consistency) {
  return ListChecker(history, consistency, true).check();
}

}  // namespace linearizability
