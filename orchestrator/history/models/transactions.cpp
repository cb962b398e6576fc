// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/history/models/transactions.h"

#include <algorithm>
#include <array>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/history/models/list_append.h"
#include "orchestrator/linearizability/flat_map.h"
#include "orchestrator/text/printable.h"

namespace linearizability {

using squall::Error;
using squall::Result;

namespace {

// In the order of Consistency.
constexpr std::array<std::string_view, 4> kConsistencyNames{"strict-serializable", "serializable",
                                                            "snapshot-isolation", "read-committed"};

}  // namespace

std::optional<Consistency> consistency_from(std::string name) {
  std::ranges::replace(name, '_', '-');
  const auto found = std::ranges::find(kConsistencyNames, name);
  if (found == kConsistencyNames.end()) return std::nullopt;
  return static_cast<Consistency>(found - kConsistencyNames.begin());
}

std::string consistency_names() {
  return fmt::format("{} or {}",
                     fmt::join(kConsistencyNames.begin(), kConsistencyNames.end() - 1, ", "),
                     kConsistencyNames.back());
}

Result<void> TransactionBuilder::add(const Event& event) {
  if (event.function != "txn") {
    return Error{
        fmt::format("the model list-append has no function {}", report::brief(event.function))};
  }
  ++now_;
  return event.type == "invoke" ? invoke(event) : complete(event);
}

Result<std::vector<Transaction::Step>> TransactionBuilder::steps_of(const Event& event) {
  if (!event.value.is_list()) return Error{"the value of a transaction is a list of steps"};
  std::vector<Transaction::Step> steps;
  for (Form item = event.value.first(); !item.is_absent(); item = item.next()) {
    const Form key = item.first().next();
    const Form value = key.next();
    std::string_view function = item.first().scalar().text;
    if (function.starts_with(':')) function.remove_prefix(1);
    Transaction::Step step;
    step.appends = function == "append";
    if (!step.appends && function != "r") {
      return Error{
          fmt::format("a transaction has steps [:append key value] and [:r key list], not {}",
                      report::brief(function))};
    }
    if (key.scalar().is_empty() || (step.appends && value.scalar().is_empty())) {
      return Error{"the key and the value of a step must be scalars"};
    }
    step.key = keys_.number_of(key.scalar());
    if (step.appends) step.element = elements_.number_of(value.scalar());
    step.answered = !step.appends && event.type == "ok";
    if (!item.is_list() || !value.next().is_absent() || (step.answered && value.is_absent()))
      return Error{"a step has three items: its function, its key and its value"};
    if (step.answered && !value.is_list() && value.scalar().kind != Scalar::Kind::nil)
      return Error{
          "a read returns a list or nil; squall has no model for registers in transactions"};
    for (Form element = value.first(); !element.is_absent(); element = element.next()) {
      if (!element.is_scalar()) return Error{"the elements of a list must be scalars"};
      step.list.push_back(elements_.number_of(element.scalar()));
    }
    steps.push_back(std::move(step));
  }
  return steps;
}

Result<void> TransactionBuilder::invoke(const Event& event) {
  auto steps = steps_of(event);
  if (!steps) return Error{steps.error()};
  for (const Transaction::Step& step : *steps) {
    if (!step.appends) continue;
    const auto [first, is_new] = appended_.try_emplace(pair_of(step.key, step.element), event.line);
    if (is_new) continue;
    return Error{
        fmt::format("the value is appended to the key a second time, after line {}; the "
                    "order of equal values cannot be seen",
                    first->second)};
  }
  const auto client =
      pairing_.invoke(event, static_cast<std::uint32_t>(history_.transactions.size()));
  if (!client) return Error{client.error()};
  Transaction& transaction = history_.transactions.emplace_back();
  transaction.line = event.line;
  transaction.call = now_;
  transaction.steps = std::move(*steps);
  return {};
}

Result<void> TransactionBuilder::complete(const Event& event) {
  const auto pending = pairing_.complete(event);
  if (!pending) return Error{pending.error()};
  Transaction& transaction = history_.transactions[pending->operation];
  transaction.failed = event.type == "fail";
  if (event.type != "ok") return {};
  auto steps = steps_of(event);
  if (!steps) return Error{steps.error()};
  const bool same =
      std::equal(steps->begin(), steps->end(), transaction.steps.begin(), transaction.steps.end(),
                 [](const Transaction::Step& a, const Transaction::Step& b) {
                   return a.appends == b.appends && a.key == b.key && a.element == b.element;
                 });
  if (!same) {
    return Error{fmt::format("the transaction has other steps than its invocation in line {}",
                             transaction.line)};
  }
  transaction.steps = std::move(*steps);
  transaction.ret = now_;
  return {};
}

std::string TransactionBuilder::unjudged() const {
  const auto reads = [](const Transaction& transaction) {
    return std::ranges::any_of(transaction.steps, &Transaction::Step::answered);
  };
  if (std::ranges::none_of(history_.transactions, &Transaction::completed) ||
      std::ranges::any_of(history_.transactions, reads))
    return {};
  return "no committed transaction read a list, so nothing shows what became of the appends";
}

ModelResult TransactionBuilder::judge() {
  ModelResult judgement;
  history_.keys = keys_.release();
  history_.elements = elements_.release();
  judgement.keys = history_.keys.size();
  judgement.clients = pairing_.release_names().size();
  for (const Transaction& transaction : history_.transactions) {
    ++(transaction.failed ? judgement.left_out : judgement.operations);
    if (!transaction.failed && !transaction.completed()) ++judgement.unknown_outcomes;
  }
  TransactionFindings found = check_transactions(history_, consistency_);
  judgement.anomalies = std::move(found.anomalies);
  judgement.doubt = std::move(found.doubt);
  history_ = {};
  return judgement;
}

}  // namespace linearizability
