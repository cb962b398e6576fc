// SPDX-License-Identifier: Apache-2.0
// The calls of one queue, by the messages that they concern.
#pragma once

#include "orchestrator/workloads/picture.h"
#include "orchestrator/workloads/record.h"

namespace workloads::queue {

// A call that has shown a message: a successful publish, or a fetch.
struct Observation {
  const Call* call = nullptr;
  std::int64_t position = 0;  // 0: unknown
  bool is_first_delivery = false;
  std::int64_t padding = 0;
};

struct Message {
  std::string id;
  const Call* publish = nullptr;
  std::vector<Observation> deliveries;  // in the order of their ends
  std::vector<const Call*> acks;        // that have not failed
  Observation known;                    // the first observation, if any
  std::int64_t position = 0;            // the first that was told

  std::vector<Observation> observations() const;
};

struct QueueHistory {
  std::string name;
  std::map<std::string, Message> messages;
  std::vector<const Call*> changes;  // that have not failed
  std::vector<const Call*> final_fetches;
  const Call* first_unanswered_fetch = nullptr;
  std::vector<const Call*> inspections;  // that have succeeded
  std::multimap<std::int64_t, const Call*> acks_by_position;

  // An operation without an outcome may take effect at any later time.
  bool may_have_removed(const Message& message) const;
  bool may_have_acknowledged(const Message& message) const;
  // The change that had surely removed the message before the fetch began; null if there is none.
  const Call* removal_before(const Message& message, const Call& fetch) const;
  // The number of deletions before a known message was stored. Nothing if that is uncertain.
  std::optional<std::size_t> generation_of(const Message& message) const;
  // Whether it may have fewer replicas than the cluster has nodes.
  bool was_resized() const;
  // The change that has surely been the last to decide its members; null if there is none.
  const Call* last_resize() const;
};

std::map<std::string, QueueHistory> queues_in(const Record& record);

Picture picture_of_queues(const std::map<std::string, QueueHistory>& queues,
                          const std::map<const Message*, Violations>& violations);

}  // namespace workloads::queue
