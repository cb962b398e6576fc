// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/catalog/workloads.h"

#include <algorithm>

#include "raft/assert.h"

namespace workloads {
namespace {

// A broker may well create and inspect a queue that takes and delivers no message.
constexpr auto kQueueClasses = std::to_array<OperationClass>({
    {node::OpKind::publish, "publishes", "publish"},
    {node::OpKind::fetch, "fetches", "fetch", true},
    {node::OpKind::create_queue},
    {node::OpKind::ack, "acks", "ack"},
    {node::OpKind::administer},
    {node::OpKind::inspect_queue},
});

// A driver answers the poll of a watch by itself.
constexpr std::array kWatchClasses{OperationClass{node::OpKind::watch}};

constexpr Descriptor kSetDescriptor{
    .name = "set",
    .activity = "add unique elements to sets, and read the sets",
    .mix = {10, 90, 0, 0},  // a read returns many elements
    .cites_final_reads = true,
    .verification = {
        "a set has each element that was added",
        "Check the driver's answers to `add` and `read_set`. An absent key has no elements."}};

constexpr Descriptor kTransactionsDescriptor{
    .name = "transactions",
    .activity = "run transactions that read lists and append unique values to them",
    .has_isolation_levels = true,
    .verification = {
        "transactions keep their isolation",
        "Check the driver's answer to `txn`, and `isolation` among the kind's `promises`."}};

constexpr Descriptor kLocksDescriptor{
    .name = "locks",
    .activity = "acquire, renew and release locks with leases",
    .own_keys = {"ttl"},
    .verification = {
        "a lock has one holder, and its lease ends",
        "A lock that is held is the error 22. Does the client library renew leases by itself?",
        "- sleep: 2s"}};

constexpr Descriptor kWatchDescriptor{
    .name = "watch",
    .activity = "write keys and watch them",
    .own_keys = {"deletes", "jumps", "progress_requests", "slow_reads"},
    .why_two_clients = "one watches, and one writes",
    .classes = kWatchClasses,
    .verification = {"watchers see each write in order",
                     "A new `stream` begins after the revision `after`. "
                     "Check `events` among the kind's `promises`."}};

constexpr Descriptor kQueueDescriptor{
    .name = "queue",
    .activity = "publish messages to queues, fetch them and acknowledge them",
    .mix = {25, 75, 0, 0},
    .own_keys = {"ttl", "administration", "value_size"},
    .cites_final_reads = true,
    .classes = kQueueClasses,
    .verification = {"a queue delivers each message until it is acknowledged",
                     "A message without an `ack` must return after `ttl_ms`, and `create_queue` "
                     "must succeed if the queue exists."}};

}  // namespace

std::span<const Descriptor* const> all() {
  static constexpr std::array kAll{&kSetDescriptor, &kTransactionsDescriptor, &kLocksDescriptor,
                                   &kWatchDescriptor, &kQueueDescriptor};
  return kAll;
}

std::vector<std::string_view> names() {
  std::vector<std::string_view> found;
  std::ranges::transform(all(), std::back_inserter(found), &Descriptor::name);
  return found;
}

std::vector<std::string_view> names_with_registers() {
  std::vector<std::string_view> found = names();
  found.insert(found.begin(), kRegisters);
  return found;
}

const Descriptor* named(std::string_view name) {
  const auto found = std::ranges::find(all(), name, &Descriptor::name);
  return found == all().end() ? nullptr : *found;
}

constexpr auto kFirstType = static_cast<std::uint8_t>(WorkloadSpec::Type::first_described);

const Descriptor* of_type(WorkloadSpec::Type type) {
  const auto number = static_cast<std::size_t>(type);
  RAFT_ASSERT(number < kFirstType + all().size());
  return number < kFirstType ? nullptr : all()[number - kFirstType];
}

WorkloadSpec::Type type_named(std::string_view name) {
  const auto found = std::ranges::find(all(), name, &Descriptor::name);
  RAFT_ASSERT(found != all().end());
  return static_cast<WorkloadSpec::Type>(kFirstType + (found - all().begin()));
}

std::vector<std::string_view> class_names() {
  std::vector<std::string_view> all_names(std::from_range, kUsualClasses);
  for (const Descriptor* workload : all()) {
    for (const OperationClass& own : workload->classes)
      if (!own.name.empty()) all_names.push_back(own.name);
  }
  return all_names;
}

}  // namespace workloads
