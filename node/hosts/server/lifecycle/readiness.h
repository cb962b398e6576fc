// SPDX-License-Identifier: Apache-2.0
// Whether one started server process meets the `ready` of its kind: its port is open, and its
// output has shown a text.
#pragma once

#include <optional>
#include <string>

#include "node/hosts/server/lifecycle/output_tail.h"
#include "node/hosts/site.h"
#include "node/protocol/server_spec.h"
#include "raft/types.h"

namespace node {

class Readiness {
 public:
  Readiness(raft::NodeId self, const ServerProcess& process, const Site& site, bool is_on_loopback)
      : site_(&site),
        self_(self),
        port_(process.ready_port.of(self)),
        is_on_loopback_(is_on_loopback),
        text_(process.ready_text),
        name_(process.name) {}

  // `waited` is the time since the start. Throws if the port stays on another address.
  bool is_reached(const OutputTail& output, raft::Duration waited);
  // What the server lacks, and where it listens.
  std::string why_not(const OutputTail& output) const;

 private:
  bool is_port_open(const OutputTail& output, raft::Duration waited);
  bool lacks_text(const OutputTail& output) const;

  const Site* site_;
  raft::NodeId self_;
  std::uint16_t port_;
  bool is_on_loopback_;
  std::string text_;
  std::string name_;
  std::optional<raft::Duration> other_address_since_;
};

// "within 20 s"
std::string within_ready_timeout(const ServerSpec& spec);

}  // namespace node
