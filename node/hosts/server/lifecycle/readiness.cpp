// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/readiness.h"

#include <stdexcept>

#include <fmt/format.h>

#include "node/hosts/server/packets/packet.h"
#include "node/protocol/protocol.h"
#include "proxy/wire/seconds.h"

namespace node {
namespace {

// A server may open its port on one address after the other.
constexpr std::chrono::seconds kWrongAddressTimeout{1};

}  // namespace

bool Readiness::is_reached(const OutputTail& output, raft::Duration waited) {
  return (port_ == 0 || is_port_open(output, waited)) && !lacks_text(output);
}

std::string Readiness::why_not(const OutputTail& output) const {
  const std::string lack = lacks_text(output)
                               ? fmt::format("it has not printed '{}'", text_)
                               : fmt::format("{}:{} is closed", node_name(self_), port_);
  return fmt::format("{}; {}", lack, listeners_text(site_->listeners()));
}

bool Readiness::is_port_open(const OutputTail& output, raft::Duration waited) {
  const std::vector<Listener> listeners = site_->listeners();
  const PortState state = state_of_port(listeners, port_, is_on_loopback_);
  if (state != PortState::on_other_address) {
    other_address_since_.reset();
  } else if (!other_address_since_) {
    other_address_since_ = waited;
  } else if (waited - *other_address_since_ >= kWrongAddressTimeout) {
    throw std::runtime_error(fmt::format(
        "the {} has port {} on the wrong address: {}, and must listen on {{address}}, "
        "which is {}{}",
        name_.empty() ? "server" : "process " + name_, port_, listeners_text(listeners),
        is_on_loopback_ ? ip_text(kLoopbackIp) : address_of(self_), output.last_lines()));
  }
  return state == PortState::open;
}

bool Readiness::lacks_text(const OutputTail& output) const {
  return !text_.empty() && !output.has_shown(text_);
}

std::string within_ready_timeout(const ServerSpec& spec) {
  return fmt::format("within {:g} s", squall::in_seconds(spec.ready_timeout));
}

}  // namespace node
