// SPDX-License-Identifier: Apache-2.0
// One start of a server's driver, as its host sees it: lines go in, and lines come out.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "node/hosts/server/lifecycle/watched_process.h"

namespace node {

class DriverLink {
 public:
  virtual ~DriverLink() = default;

  // One or more, without the last newline.
  virtual void send(std::string_view lines) = 0;
  // Call it when its bit is set in the poller, and at wake_at().
  virtual WatchedProcess::News read() = 0;
  virtual std::optional<raft::Time> wake_at() const { return std::nullopt; }
  // Such as "exit code 1"; nothing while it runs.
  virtual std::optional<std::string> end() { return std::nullopt; }
  // Whether one of its processes is opening a TCP connection from this port.
  virtual bool connects_from(std::uint16_t /*port*/) { return false; }
  // For the end of an error.
  virtual std::string last_lines() const { return {}; }
};

std::unique_ptr<DriverLink> start_driver_process(WatchedProcess::Plan plan, Poller& poller,
                                                 unsigned bit);

}  // namespace node
