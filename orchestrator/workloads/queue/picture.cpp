// SPDX-License-Identifier: Apache-2.0
// A lane for each queue, with a mark for each message that was stored.
#include "orchestrator/workloads/queue/history.h"

namespace workloads::queue {

Picture picture_of_queues(const std::map<std::string, QueueHistory>& queues,
                          const std::map<const Message*, Violations>& violations) {
  Picture picture = Picture::titled(
      "Messages by their queue, at the time of their publish",
      {{Severity::good, "delivered"}, {Severity::plain, "removed, or not checked"}});
  for (const auto& [name, queue] : queues) {
    const std::size_t lane = picture.add_lane(queue.name);
    for (const auto& [id, message] : queue.messages) {
      if (message.known.call == nullptr) continue;
      const Moment at = message.known.call->ended;
      picture.shapes.push_back(
          {lane, at.at, at.at, message.deliveries.empty() ? Severity::plain : Severity::good,
           at.line, id, violations.contains(&message) ? violations.at(&message) : Violations{}});
    }
  }
  return picture;
}

}  // namespace workloads::queue
