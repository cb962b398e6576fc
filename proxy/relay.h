// SPDX-License-Identifier: Apache-2.0
// Relays the messages of real processes through a Network: one thread, one ROUTER for all nodes.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "proxy/network.h"
#include "proxy/traffic.h"

namespace proxy {

struct RelaySettings {
  std::string
      network_endpoint;  // bound for the nodes, whose DEALERs have their names as routing ids
  std::string control_endpoint;  // the orchestrator's ROUTER; the relay connects to it as "proxy"
  std::string log_path;          // network.jsonl; appended to
  Network::Settings network;
  std::uint64_t log_cap_bytes = kLogCap;  // see proxy/network_log.h
  int stop_fd = -1;                       // stop as soon as this descriptor is readable; -1: none
  std::function<void(const std::string&)> warn;  // called for few errors, see worth_a_warning()
  TrafficLimits limits{};
};

// Binds, reports `ready` to the orchestrator and relays until the orchestrator or stop_fd ends it.
// Then drops the messages in flight, logs and reports the totals, and returns. Each log line is
// written before the event that it records takes effect. Throws std::runtime_error if an endpoint
// or the log file is unusable, and std::logic_error if the totals do not balance.
void run_relay(const RelaySettings& settings);

}  // namespace proxy
