// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/simulated_network.h"

#include <algorithm>

#include "orchestrator/cluster/node_kind.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace cluster {

SimulatedNetwork::SimulatedNetwork(const scenario::Scenario& scenario,
                                   const std::filesystem::path& log, proxy::Duration wall_offset,
                                   proxy::MessageSink* sink)
    : nodes_(scenario.cluster.nodes),
      lines_({.wall_offset = wall_offset, .cap_bytes = network_log_cap(scenario), .sink = sink}),
      network_({.seed = scenario.seed,
                .nodes = nodes_,
                .deliver_stale = scenario.deliver_stale,
                .tell_losses = scenario::kind_of(scenario.cluster.settings).program().hears_losses},
               lines_),
      traffic_(network_, {}),
      sink_(sink),
      last_arrivals_((std::size_t{nodes_} + 1) * (std::size_t{nodes_} + 1)) {
  if (sink_ == nullptr) file_.emplace(log);
}

squall::Result<void> SimulatedNetwork::apply(const proxy::Change& change, proxy::Time now) {
  auto result = traffic_.apply(change, now);
  move_lines();
  return result;
}

void SimulatedNetwork::dropped(const proxy::Flight& flight, proxy::DropReason reason,
                               proxy::Time now) {
  network_.dropped(flight, reason, now);
  move_lines();
}

proxy::Time SimulatedNetwork::arrival(const proxy::Envelope& envelope, proxy::Time earliest) {
  const auto src = static_cast<std::size_t>(envelope.src);
  const auto dst = static_cast<std::size_t>(envelope.dst);
  proxy::Time& last = last_arrivals_[src * (std::size_t{nodes_} + 1) + dst];
  last = std::max(last, earliest);
  return last;
}

void SimulatedNetwork::shut_down(proxy::Time now) {
  traffic_.shut_down(now);
  lines_.totals(network_.sums(), now);
  move_lines();
}

void SimulatedNetwork::flush() {
  if (file_) file_->flush();
}

void SimulatedNetwork::move_lines() {
  if (lines_.lines().empty()) return;
  if (file_) {
    file_->append(lines_.lines());
  } else {
    sink_->on_lines(lines_.lines());
  }
  lines_.lines().clear();
}

}  // namespace cluster
