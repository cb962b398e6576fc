// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/set.h"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"

namespace linearizability {
namespace {

using squall::Error;
using squall::Result;

// The operations of one key.
class SetChecker {
 public:
  explicit SetChecker(const SetHistory& history) : history_(history) {}

  void add(const SetOperation& operation) {
    if (!operation.reads) {
      adds_[operation.element].push_back(&operation);
    } else if (operation.completed) {
      reads_.push_back(&operation);
    }
  }

  std::optional<Anomaly> check() {
    std::stable_sort(reads_.begin(), reads_.end(), [](const auto* a, const auto* b) {
      return a->found.size() < b->found.size();
    });
    for (const SetOperation* read : reads_) {
      if (auto anomaly = duplicate_in(*read)) return anomaly;
    }
    for (std::size_t i = 1; i < reads_.size(); ++i) {
      if (const auto lost = missing(*reads_[i - 1], *reads_[i])) {
        return incomparable(*reads_[i - 1], *reads_[i], *lost);
      }
    }
    if (auto anomaly = place_adds()) return anomaly;
    return check_real_time();
  }

 private:
  // An operation at its position in the order. Operations at equal positions have no order.
  struct Placed {
    std::size_t position = 0;
    const SetOperation* operation = nullptr;
    // An element may be added twice. Only one of these operations must precede the reads with it.
    bool needed = true;
  };

  std::string name(std::uint32_t element) const {
    return report::brief(history_.elements[element]);
  }

  // A store that keeps the set as a list may have a copy for each add.
  std::optional<Anomaly> duplicate_in(const SetOperation& read) const {
    for (auto copy = read.repeated.begin(); copy != read.repeated.end();) {
      const auto end = std::upper_bound(copy, read.repeated.end(), *copy);
      const auto copies = static_cast<std::size_t>(end - copy) + 1;
      const auto adds = adds_.find(*copy);
      if (adds != adds_.end() && copies > adds->second.size()) {
        return Anomaly{"duplicate element",
                       fmt::format("the read of line {} has {} more often than it was added",
                                   read.line, name(*copy)),
                       {read.line}};
      }
      copy = end;
    }
    return std::nullopt;
  }

  // An element of `smaller` that `larger` lacks.
  static std::optional<std::uint32_t> missing(const SetOperation& smaller,
                                              const SetOperation& larger) {
    std::vector<std::uint32_t> lost;
    std::set_difference(smaller.found.begin(), smaller.found.end(), larger.found.begin(),
                        larger.found.end(), std::back_inserter(lost));
    return lost.empty() ? std::nullopt : std::optional(lost.front());
  }

  Anomaly incomparable(const SetOperation& a, const SetOperation& b, std::uint32_t only_a) const {
    const std::uint32_t only_b = missing(b, a).value_or(only_a);
    return {"contradicting reads",
            fmt::format("the read of line {} has {} but not {}, the read of line {} has {} but not "
                        "{}; a set that only grows never had both states",
                        a.line, name(only_a), name(only_b), b.line, name(only_b), name(only_a)),
            {a.line, b.line}};
  }

  // Reads of the same size are equal here, so they share a position. The adds between two states
  // are at the even position between them.
  std::optional<Anomaly> place_adds() {
    std::map<std::uint32_t, std::size_t> first_seen;  // by element, the position of the first read
    std::size_t position = 1;
    for (std::size_t i = 0; i < reads_.size(); ++i) {
      if (i > 0 && reads_[i]->found.size() > reads_[i - 1]->found.size()) position += 2;
      order_.push_back({position, reads_[i]});
      const bool grew = i == 0 || reads_[i]->found.size() > reads_[i - 1]->found.size();
      for (const std::uint32_t element : reads_[i]->found) {
        if (!grew || !first_seen.try_emplace(element, position).second) continue;
        if (auto anomaly = unexplained(element, *reads_[i])) return anomaly;
      }
    }
    for (const auto& [element, adds] : adds_) {
      const auto seen = first_seen.find(element);
      bool needed = true;  // the one called first is the best to precede the reads
      for (const SetOperation* add : adds) {
        if (add->failed || (seen == first_seen.end() && !add->completed)) continue;
        const std::size_t at = seen == first_seen.end() ? position + 1 : seen->second - 1;
        order_.push_back({at, add, needed});
        needed = false;
      }
    }
    return std::nullopt;
  }

  std::optional<Anomaly> unexplained(std::uint32_t element, const SetOperation& read) const {
    const auto adds = adds_.find(element);
    if (adds == adds_.end()) {
      return Anomaly{"unexpected element",
                     fmt::format("the read of line {} returned {}, which no operation added",
                                 read.line, name(element)),
                     {read.line}};
    }
    const auto effective = std::find_if(adds->second.begin(), adds->second.end(),
                                        [](const SetOperation* add) { return !add->failed; });
    if (effective != adds->second.end()) return std::nullopt;
    const std::uint32_t line = adds->second.front()->line;
    return Anomaly{"element of a failed add",
                   fmt::format("the read of line {} returned {}, but the add of line {} failed",
                               read.line, name(element), line),
                   {read.line, line}};
  }

  std::optional<Anomaly> check_real_time() {
    std::stable_sort(order_.begin(), order_.end(),
                     [](const Placed& a, const Placed& b) { return a.position < b.position; });
    const SetOperation* last_called = nullptr;  // of the earlier positions
    for (std::size_t begin = 0; begin < order_.size();) {
      std::size_t end = begin;
      for (; end < order_.size() && order_[end].position == order_[begin].position; ++end) {
        const SetOperation& later = *order_[end].operation;
        if (last_called && later.ret < last_called->call) return too_late(*last_called, later);
      }
      for (; begin < end; ++begin) {
        const SetOperation* operation = order_[begin].operation;
        if (order_[begin].needed && (!last_called || operation->call > last_called->call))
          last_called = operation;
      }
    }
    return std::nullopt;
  }

  // `before` must precede `after`, but was called after that one had returned.
  Anomaly too_late(const SetOperation& before, const SetOperation& after) const {
    const std::vector<std::uint32_t> lines = {after.line, before.line};
    if (before.reads && !after.reads) {
      return {"lost element",
              fmt::format("line {} added {}; the read of line {} began later and lacks it",
                          after.line, name(after.element), before.line),
              lines};
    }
    if (before.reads) {
      return {"stale read",
              fmt::format("the read of line {} returned {}; the read of line {} began later and "
                          "lacks it",
                          after.line, name(*missing(after, before)), before.line),
              lines};
    }
    if (after.reads) {
      return {"element from the future",
              fmt::format("the read of line {} returned {}, which line {} added only later",
                          after.line, name(before.element), before.line),
              lines};
    }
    const auto read = std::find_if(reads_.begin(), reads_.end(), [&](const SetOperation* it) {
      return std::binary_search(it->found.begin(), it->found.end(), before.element);
    });
    return {"lost element",
            fmt::format(
                "line {} added {} before line {} added {}; the read of line {} has only the "
                "latter",
                after.line, name(after.element), before.line, name(before.element), (*read)->line),
            {after.line, before.line, (*read)->line}};
  }

  const SetHistory& history_;
  std::map<std::uint32_t, std::vector<const SetOperation*>> adds_;  // by element, sorted by call
  std::vector<const SetOperation*> reads_;
  std::vector<Placed> order_;
};

}  // namespace

std::vector<Anomaly> check_sets(const SetHistory& history) {
  std::vector<SetChecker> keys(history.keys.size(), SetChecker(history));
  for (const SetOperation& operation : history.operations)
    keys[operation.key].add(operation);
  std::vector<Anomaly> anomalies;
  for (SetChecker& key : keys) {
    if (auto anomaly = key.check()) anomalies.push_back(std::move(*anomaly));
  }
  return anomalies;
}

Result<void> SetBuilder::add(const Event& event) {
  if (event.function != "add" && event.function != "read") {
    return Error{fmt::format("the model set has no function {}", report::brief(event.function))};
  }
  ++now_;
  return event.type == "invoke" ? invoke(event) : complete(event);
}

Result<void> SetBuilder::invoke(const Event& event) {
  SetOperation operation;
  operation.reads = event.function == "read";
  operation.line = event.line;
  operation.call = now_;
  Form key = event.key;
  Form value = event.value;
  const bool wrapped = value.is_list() && value.size() == 2;
  if (wrapped) {
    key = value.first();
    value = key.next();
  }
  if (wrapped_.value_or(wrapped) != wrapped) {
    return Error{"the value has another form than those of earlier operations"};
  }
  wrapped_ = wrapped;
  if (!key.is_scalar()) return Error{"the key must be a scalar, not a list or a map"};
  operation.key = keys_.number_of(key.scalar());
  if (!operation.reads) {
    if (value.scalar().is_empty()) return Error{"the element must be a scalar"};
    operation.element = elements_.number_of(value.scalar());
  }
  const auto client =
      pairing_.invoke(event, static_cast<std::uint32_t>(history_.operations.size()));
  if (!client) return Error{client.error()};
  history_.operations.push_back(std::move(operation));
  return {};
}

Result<void> SetBuilder::complete(const Event& event) {
  const auto pending = pairing_.complete(event);
  if (!pending) return Error{pending.error()};
  SetOperation& operation = history_.operations[pending->operation];
  operation.failed = event.type == "fail";
  if (event.type != "ok") return {};
  operation.completed = true;
  operation.ret = now_;
  Form key = event.key;
  Form value = event.value;
  const bool has_value = !value.is_scalar() || !value.scalar().is_empty();
  if (wrapped_.value_or(false) && (has_value || operation.reads)) {
    if (!value.is_list() || value.size() != 2)
      return Error{"the value must be [key value], as in earlier operations"};
    key = value.first();
    value = key.next();
  }
  const auto differs = [](const Names& names, std::uint32_t number, const Form& form) {
    return !form.is_scalar() || (!form.scalar().is_empty() && !names.is(number, form.scalar()));
  };
  if (differs(keys_, operation.key, key) ||
      (!operation.reads && differs(elements_, operation.element, value))) {
    return Error{
        fmt::format("the invocation in line {} has another key or element", operation.line)};
  }
  return operation.reads ? take_result(value, operation) : Result<void>();
}

Result<void> SetBuilder::take_result(const Form& found, SetOperation& read) {
  if (found.is_absent()) return Error{"the completed read has no value"};
  if (found.is_map()) return Error{"a read of a set returns a list, not a map"};
  if (found.is_scalar() && !found.scalar().is_empty()) {
    return Error{"a read of a set returns a list; for numbers use --model counter"};
  }
  for (Form item = found.first(); !item.is_absent(); item = item.next()) {
    if (item.scalar().kind == Scalar::Kind::absent) return Error{"the element must be a scalar"};
    read.found.push_back(elements_.number_of(item.scalar()));
  }
  std::sort(read.found.begin(), read.found.end());
  for (std::size_t i = 1; i < read.found.size(); ++i) {
    if (read.found[i] == read.found[i - 1]) read.repeated.push_back(read.found[i]);
  }
  read.found.erase(std::unique(read.found.begin(), read.found.end()), read.found.end());
  return {};
}

// A read tests an add if it has the element, or began after the add had returned.
std::string SetBuilder::unjudged() const {
  struct Key {
    const SetOperation* first_add = nullptr;  // the first that returned
    Timestamp last_read = 0;                  // its call
    bool has_shown_element = false;
  };
  std::map<std::uint32_t, Key> keys;
  for (const SetOperation& operation : history_.operations) {
    if (!operation.completed) continue;
    Key& key = keys[operation.key];
    if (operation.reads) {
      key.last_read = operation.call;
      key.has_shown_element = key.has_shown_element || !operation.found.empty();
    } else if (key.first_add == nullptr || operation.ret < key.first_add->ret) {
      key.first_add = &operation;
    }
  }
  for (const auto& [number, key] : keys) {
    if (key.first_add == nullptr || key.has_shown_element || key.last_read > key.first_add->ret)
      continue;
    return fmt::format(
        "no read of the set completed after the add of line {}, so nothing shows whether it has "
        "kept its elements",
        key.first_add->line);
  }
  return {};
}

ModelResult SetBuilder::judge() {
  ModelResult judgement;
  history_.keys = keys_.release();
  history_.elements = elements_.release();
  judgement.keys = history_.keys.size();
  judgement.clients = pairing_.release_names().size();
  for (const SetOperation& operation : history_.operations) {
    const bool says_nothing = operation.failed || (operation.reads && !operation.completed);
    ++(says_nothing ? judgement.left_out : judgement.operations);
    if (!says_nothing && !operation.completed) ++judgement.unknown_outcomes;
  }
  judgement.anomalies = check_sets(history_);
  history_ = {};
  return judgement;
}

}  // namespace linearizability
