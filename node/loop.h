// SPDX-License-Identifier: Apache-2.0
// Runs a Server on real sockets, files and clocks. One thread runs the event loop, a second one
// writes to the disk. To simulate a slow machine, the loop waits before it handles an event; to
// simulate a wrong clock, it passes a wrong time to the Server.
#pragma once

#include <functional>
#include <string>

#include "node/hosts/launch.h"

namespace node {

struct LoopSettings {
  ServerSettings server;
  Launch kind;
  std::string network_endpoint;  // the proxy's ZeroMQ endpoint
  std::string control_endpoint;  // the orchestrator's ZeroMQ endpoint
  std::string state_folder;      // for the persistent state; created if missing
  std::string log_path;          // the evidence file; the loop appends to it
  int stop_fd = -1;              // the loop stops in order when this descriptor becomes readable
  int kill_order_fd = -1;        // see node/hosts/kill_order.h
  std::function<void(const std::string&)> warn;  // prints a warning
};

// Recovers the persistent state, reports ready, and serves until a stop request. Throws
// std::runtime_error if an endpoint, a folder or a file cannot be used, DiskError if the disk
// fails, and CorruptLog if the persistent state is damaged.
void run_loop(const LoopSettings& settings);

}  // namespace node
