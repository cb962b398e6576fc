// SPDX-License-Identifier: Apache-2.0
// The network of a SimulatedCluster: the rules, the counts and the log of squall-proxy, in virtual
// time.
#pragma once

#include <filesystem>
#include <limits>
#include <optional>
#include <variant>
#include <vector>

#include "node/server/server.h"
#include "orchestrator/cluster/buffered_log.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/traffic.h"
#include "raft/messages.h"

namespace cluster {

// The contents of a message in the network: between nodes, from a client, or to one.
using Carried = std::variant<raft::Message, node::ToNode, node::FromNode, node::PeerBytes>;

class SimulatedNetwork {
 public:
  // Writes network.jsonl to `log`, or its events to `sink`. `wall_offset` is the wall time at
  // virtual time 0.
  SimulatedNetwork(const scenario::Scenario& scenario, const std::filesystem::path& log,
                   proxy::Duration wall_offset, proxy::MessageSink* sink = nullptr);

  squall::Result<void> apply(const proxy::Change& change, proxy::Time now);
  void reseed(std::uint64_t seed) { network_.reseed(seed); }
  std::vector<std::uint64_t> pop_seen() { return network_.pop_seen(); }
  bool has_notices() const { return network_.has_notices(); }
  std::vector<proxy::Envelope> pop_notices() { return network_.pop_notices(); }
  proxy::Sums sums() const { return traffic_.sums(); }

  // A message enters; `bytes` is the size of its frame. Returns its flight if the caller shall hand
  // it over at once.
  template <class Message>
  std::optional<proxy::Flight> enter(const proxy::Envelope& envelope, std::uint64_t bytes,
                                     const Message& message, proxy::Time now) {
    const auto flight =
        traffic_.enter(envelope, bytes, now, [&message] { return Carried(message); });
    move_lines();
    return flight;
  }
  // When the next message that was kept is due.
  std::optional<proxy::Time> next_due() const { return traffic_.next_due(); }
  // Calls hand_over(flight, message, due) for each message that is due.
  template <class HandOver>
  void advance(proxy::Time now, HandOver&& hand_over) {
    traffic_.advance(now, std::numeric_limits<std::size_t>::max(), hand_over);
    move_lines();
  }
  void delivered(const proxy::Flight& flight) { network_.delivered(flight); }
  void dropped(const proxy::Flight& flight, proxy::DropReason reason, proxy::Time now);

  // The arrival time of a message handed over now: `earliest`, or later if an earlier message on
  // its link is still under way.
  proxy::Time arrival(const proxy::Envelope& envelope, proxy::Time earliest);

  // Drops the messages that are under way and writes the totals.
  void shut_down(proxy::Time now);
  void flush();

 private:
  // Moves new lines from the network's log to the file's buffer.
  void move_lines();

  std::uint32_t nodes_;
  proxy::NetworkLog lines_;
  proxy::Network network_;
  proxy::Traffic<Carried> traffic_;
  proxy::MessageSink* sink_;
  std::optional<BufferedLog> file_;         // without a sink
  std::vector<proxy::Time> last_arrivals_;  // by link
};

}  // namespace cluster
