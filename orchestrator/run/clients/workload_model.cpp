// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/run/clients/workload_model.h"

#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/run/clients/clerks.h"
#include "proxy/wire/numbers.h"

namespace run {
namespace {

constexpr std::int32_t kFirstBalance = 100;
constexpr std::uint64_t kLargestTransfer = 10;

}  // namespace

void WorkloadModel::Changes::count(std::int64_t change, int sign) {
  (change > 0 ? added : taken) += sign * std::abs(change);
}

std::string WorkloadModel::invariant() const {
  switch (type_) {
    case Type::counter:
      return "each increment counts once";
    case Type::unique_ids:
      return "no id is handed out twice";
    case Type::bank:
      return "no money appears or vanishes";
    case Type::list_append:
      return "each list has its elements once, in one order";
    default:
      return {};
  }
}

// 32 bits, so that no sum overflows, whatever a faulty node answers.
std::int64_t WorkloadModel::number_in(const std::string& value) const {
  return squall::leading_number<std::int32_t>(value).value_or(type_ == Type::bank ? kFirstBalance
                                                                                  : 0);
}

std::string WorkloadModel::next_number(const std::string& client, const std::string& seen,
                                       raft::Random& random) {
  if (!is_application()) return {};
  const std::int64_t number = number_in(seen);
  if (type_ != Type::bank) return fmt::format("{} ", number + 1);
  if (withdrawn_[client] > 0) return fmt::format("{} ", number + withdrawn_[client]);
  const auto amount = static_cast<std::int64_t>(random.between(1, kLargestTransfer));
  return fmt::format("{} ", number - std::min(number, amount));
}

void WorkloadModel::on_history(const evidence::Operation& event, bool of_workload) {
  if (!is_application()) return;
  Key& key = keys_[event.key];
  key.is_foreign = key.is_foreign || (!of_workload && event.op != node::OpKind::get);
  if (key.is_foreign) return;
  Open& open = open_[event.client];
  const bool is_cas = event.op == node::OpKind::cas;
  if (event.phase == evidence::Operation::Phase::invoke) {
    const std::int64_t change = is_cas ? number_in(event.value) - number_in(event.expected) : 0;
    open = {event.value, change, key.acknowledged, key.appended.size()};
    return key.possible.count(change, 1);
  }
  if (is_cas) end_change(event, open, key);
  if (event.phase != evidence::Operation::Phase::ok) return;
  if (event.op == node::OpKind::append) return key.appended.push_back(open.value);
  ++judged_;
  if (type_ == Type::list_append) return judge_list(event, open, key);
  judge_number(event, open, key);
}

void WorkloadModel::end_change(const evidence::Operation& end, const Open& open, Key& key) {
  if (end.phase == evidence::Operation::Phase::info) {
    withdrawn_.erase(end.client);  // a second payment could create money
  } else if (!end.swapped) {
    key.possible.count(open.change, -1);
  } else {
    key.acknowledged.count(open.change, 1);
    withdrawn_[end.client] = -open.change;
    if (type_ == Type::unique_ids && !key.ids.insert(number_in(open.value)).second) {
      violated(end, fmt::format("the id {}, which was handed out before", number_in(open.value)));
    }
  }
}

void WorkloadModel::judge_number(const evidence::Operation& end, const Open& open, const Key& key) {
  const std::int64_t seen =
      end.swapped ? number_in(open.value) - open.change : number_in(end.value);
  const std::int64_t least = number_in("") + open.acknowledged.added - key.possible.taken;
  const std::int64_t most = number_in("") + key.possible.added - open.acknowledged.taken;
  if (seen >= least && seen <= most) return;
  violated(end, fmt::format("{}, but the changes so far give {} to {}", seen, least, most));
}

void WorkloadModel::judge_list(const evidence::Operation& end, const Open& open, Key& key) {
  const std::string& list = end.value;
  if (!list.starts_with(key.longest) && !key.longest.starts_with(list)) {
    return violated(end, "a list that contradicts an earlier read");
  }
  while (key.longest.size() < list.size()) {
    const std::size_t from = key.longest.size();
    const std::string element =
        list.substr(from, std::min(list.find(' ', from), list.size()) + 1 - from);
    key.longest += element;
    if (!key.ends.emplace(element, key.longest.size()).second) {
      return violated(end, fmt::format("a list with {} twice", value_text(element)));
    }
  }
  while (key.shortest.size() <= open.appended) {
    const auto found = key.ends.find(key.appended[key.shortest.size() - 1]);
    key.shortest.push_back(
        std::max(key.shortest.back(), found == key.ends.end() ? list.npos : found->second));
  }
  if (list.size() >= key.shortest[open.appended]) return;
  const auto beyond = std::upper_bound(key.shortest.begin(), key.shortest.end(), list.size());
  const std::string& lost =
      key.appended[static_cast<std::size_t>(beyond - key.shortest.begin()) - 1];
  violated(end, fmt::format("a list without the acknowledged {}", value_text(lost)));
}

void WorkloadModel::violated(const evidence::Operation& end, const std::string& how) {
  if (violation_) return;
  violation_ = fmt::format("request {} of {} for {} got {}", end.request, end.client, end.key, how);
}

}  // namespace run
