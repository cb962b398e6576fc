// SPDX-License-Identifier: Apache-2.0
// The disk of one node as its supervisor serves it: the model, and the real folder behind it.
#pragma once

#include <chrono>
#include <filesystem>
#include <string>

#include "node/process/sync_counter.h"
#include "orchestrator/supervisor/call.h"
#include "orchestrator/supervisor/sync_watch.h"

namespace supervisor {

struct DiskCalls {
  // One attempt. After Answer::hold(), try again at request.wake_at(), and after each order.
  Answer serve(Request& request, Syscall syscall, const Caller& caller,
               std::chrono::microseconds now, DiskPace pace = {});
  // Returns whether the power was lost.
  bool process_ended();
  void write_back() { model.write_back(folder); }
  void wipe();
  void watch_syncs(const SyncWatch& watch);
  // Call it before the host can see anything that the node has done after a sync.
  void publish_syncs(std::chrono::microseconds true_time) const;

  StateFolder folder;
  node::Disk model;
  std::unique_ptr<node::SyncCounter> syncs{};
};

}  // namespace supervisor
