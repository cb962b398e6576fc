// SPDX-License-Identifier: Apache-2.0
// When a queue may have had other replicas than it was created with. A majority of the nodes need
// not have a quorum of such a queue. That holds even if it has all its replicas again, since a new
// replica may get its vote only after it has caught up.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "orchestrator/evidence/run_events.h"
#include "orchestrator/replay/incidents.h"

namespace workloads::queue {

class Resizes {
 public:
  void on_operation(const evidence::Operation& event);
  // Whether the queue may have been resized at some time in between. For an empty name: any queue.
  bool concern(const std::string& queue, replay::Interval time) const;

 private:
  // Only one client at a time administers a queue.
  struct Queue {
    bool is_being_resized = false;
    bool is_being_deleted = false;
    bool was_resized = false;       // since its creation
    bool may_resize_later = false;  // by a request that got no answer
    std::vector<replay::Interval> times;
  };
  static void note_change(Queue& queue, const evidence::Operation& event);

  std::map<std::string, Queue> queues_;
};

}  // namespace workloads::queue
