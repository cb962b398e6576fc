// SPDX-License-Identifier: Apache-2.0
// Carries IP packets between the node's network namespace and its peers.
//
// If nodes move, or meet on the loopback address, it translates addresses at the kernel's side. So
// the flows, the decoders, the proxy and its faults see each node at its first address, and follow
// the node.
#pragma once

#include <functional>
#include <optional>
#include <set>

#include "node/hosts/server/packets/address_file.h"
#include "node/hosts/server/packets/capture.h"
#include "node/hosts/server/packets/connect_attempts.h"
#include "node/hosts/server/packets/flows.h"
#include "node/hosts/server/packets/loopback_peers.h"
#include "node/hosts/server/packets/name_server.h"
#include "node/hosts/server/packets/name_streams.h"
#include "node/hosts/server/packets/packet_socket.h"
#include "node/hosts/site.h"
#include "node/protocol/notice.h"
#include "node/protocol/server_spec.h"
#include "node/server/server.h"

namespace node {

class PacketForwarder {
 public:
  using ToPeer = std::function<void(const Packet& packet, std::string_view bytes)>;

  // Enters the network of the site.
  PacketForwarder(Site& site, raft::NodeId self, std::uint64_t nodes, const ServerSpec& spec,
                  ToPeer to_peer);

  const AddressBook& addresses() const { return book_; }
  const HostNames& names() const { return name_server_.names; }
  // Brings them up to date, as each packet does.
  void follow_moves(Instant now);
  // The faults that lookups have met since the last call.
  std::set<Notice> take_notices() { return std::exchange(notices_, {}); }
  // Of a packet to kMirror: whether it goes from the server to its driver.
  bool is_from_server(const Packet& packet) const {
    return server_ports_.contains(packet.src_port);
  }

  // From now on `watch` sees each packet before the node's kernel does. In real time, the kernel
  // then gets it only in release(), so that a kill cannot come between a packet and its evidence.
  void watch_deliveries(ToPeer watch) { watch_ = std::move(watch); }
  void release();

  // `connects_from` tells whether the node's driver is opening a connection from a port.
  void watch_driver(std::function<bool(std::uint16_t)> connects_from) {
    driver_connects_from_ = std::move(connects_from);
  }
  proxy::Carriage carriage_of(const Packet& packet) const { return flows_.carriage_of(packet); }

  // Readable when forward() has something to do.
  int descriptor() const { return socket_.descriptor(); }
  // Whether forward() has packets to pass on that the descriptor does not show.
  bool has_deferred() const { return !deferred_.empty(); }
  // Passes some waiting packets to the peers. Returns false if there were none.
  bool forward(Instant now);
  void forward_all(Instant now);
  void deliver(std::string_view bytes, std::uint32_t incarnation, Instant now,
               bool is_of_driver = false);
  // See Flows.
  void retransmit(Instant now);
  bool needs_pulse() const { return flows_.has_timers(); }
  std::size_t reset(std::uint16_t port, raft::NodeId paused_peer, Instant now);
  // See proxy::kNoticeOfReset.
  void on_peer_reset(const proxy::Envelope& notice, Instant now);
  // See proxy::Carriage.
  void deliver_marked(const PeerBytes& frame, Instant now);
  // The host sends these at the end of each step.
  std::vector<PeerBytes> take_retransmitted_remains() {
    return flows_.take_retransmitted_remains();
  }
  // For a node that ends: Flows::remains(), with all that its programs have written. No packet
  // goes to a peer afterwards.
  Flows::Added take_remains(Instant now);
  // Writes the captured packets.
  void flush();

 private:
  bool read_socket(Instant now);
  // Empty if no node gets the packet.
  std::string with_first_addresses(std::string_view bytes);
  // Empty if the kernel can have the packet as it is.
  std::string for_kernel(const Packet& packet, std::string_view bytes) const;
  void answer_lookup(std::string_view bytes);
  void pass(const Packet& packet, std::string_view bytes, Instant now);
  void pass_added(Instant now);

  raft::NodeId self_;
  std::uint64_t nodes_;
  ToPeer to_peer_;
  ToPeer watch_;
  std::function<bool(std::uint16_t)> driver_connects_from_;
  std::vector<std::string> unreleased_;
  std::vector<std::string> deferred_;  // for peers
  bool is_deferring_ = false;
  bool has_ended_ = false;
  int deliveries_since_read_ = 0;
  bool is_in_virtual_time_;
  AddressFile address_file_;
  AddressBook book_;
  std::uint32_t own_ip_;
  NameServer name_server_;
  NameStreams name_streams_;
  std::optional<LoopbackPeers> loopback_;
  std::set<Notice> notices_;
  std::set<std::uint16_t> server_ports_;  // to which the driver has connected
  PacketSocket socket_;
  ConnectAttempts attempts_;  // only in virtual time, and if addresses may change
  Flows flows_;
  Flows::Added added_;
  std::optional<Capture> capture_;
};

}  // namespace node
