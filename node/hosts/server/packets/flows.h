// SPDX-License-Identifier: Apache-2.0
// Tracks the TCP connections between a node and its peers, to reset them and to retransmit lost
// segments. The kernel backs off exponentially after each loss, so a connection would stay silent
// long after a partition has healed, and the server would get the blame. If the kernel's timers are
// disabled, this class does all their work: it also retransmits each SYN, and probes idle
// connections.
#pragma once

#include <deque>
#include <map>
#include <string>
#include <vector>

#include "node/hosts/server/packets/packet.h"

namespace node {

class Flows {
 public:
  // Packets that squall injects. Each goes to the node of its address, which may be this one.
  using Added = std::vector<std::string>;

  static constexpr raft::Duration kRetransmitInterval{200'000};

  explicit Flows(raft::NodeId self, KernelTimers timers = KernelTimers::running)
      : self_(self), kernel_timers_disabled_(timers == KernelTimers::stopped) {}

  // These two return whether to forward the packet. `added` goes before it.
  bool on_sent(const Packet& packet, std::string_view bytes, raft::Time now, Added& added);
  bool on_received(const Packet& packet, std::uint32_t incarnation, raft::Time now, Added& added);
  // What the kernel gets in place of a received packet, if that differs. Ask before on_received().
  std::optional<std::string> edited_handshake(const Packet& packet, std::string_view bytes) const;

  // Retransmits the oldest segment of each connection that has had no ACK for kRetransmitInterval.
  void retransmit(raft::Time now, Added& added);
  // Resets both ends of the open connections with this port at either end; 0: of all. Returns
  // their number. For `paused_peer`, see ResetConnections.
  std::size_t reset(std::uint16_t port, raft::Time now, Added& added,
                    raft::NodeId paused_peer = {});
  // The peer's kernel has no process for this connection, and refuses or resets it. If the ports
  // are 0, it resets all open connections.
  void on_peer_reset(raft::NodeId peer, std::uint16_t peer_port, std::uint16_t own_port,
                     raft::Time now, Added& added);
  // The peer's process has ended, and its kernel closes the open connections with a FIN. Whatever
  // this node then sends on them, apart from an ACK, gets a reset.
  void on_peer_exit(raft::NodeId peer, raft::Time now, Added& added);

  std::size_t size() const { return flows_.size(); }
  // False while retransmit() can have nothing to do.
  bool has_timers() const { return !flows_.empty() || !last_acks_.empty(); }

 private:
  struct Key {
    std::uint64_t peer = 0;
    std::uint16_t own_port = 0;
    std::uint16_t peer_port = 0;
    friend auto operator<=>(const Key&, const Key&) = default;
  };
  struct Unacknowledged {
    Segment segment;
    std::string bytes;
  };
  struct Flow {
    std::uint32_t sent = 0;          // the next sequence number of this node
    std::uint32_t acknowledged = 0;  // by the peer
    std::uint32_t expected = 0;      // the next sequence number of the peer, if is_open
    std::uint32_t peer_fin_end = 0;  // beyond `expected` while the FIN is behind a gap
    std::uint16_t own_window = 0;
    std::uint16_t peer_window = UINT16_MAX;
    bool is_open = false;
    bool has_retransmitted = false;  // and the peer has not acknowledged anything since
    bool is_reset = false;
    bool has_own_fin = false;
    bool has_peer_fin = false;
    bool is_orphan = false;                // no process has the other end
    bool awaits_fin_ack = false;           // of the FIN that on_peer_exit() has made up
    std::deque<Unacknowledged> waiting{};  // the oldest first
    raft::Time begun_at{};
    raft::Time active_at{};  // when the kernel last sent, or the flow was reset
    raft::Time retransmit_at{};
  };

  struct DuplicateAcks {
    Segment segment{};
    unsigned count = 0;
  };

  bool is_excess_duplicate_ack(const Key& key, const Segment& segment);
  static void remember(Flow& flow, const Segment& segment, std::string_view bytes, raft::Time now);
  bool is_abandoned(const Flow& flow, raft::Time now) const;
  void emulate_kernel_timers(const Key& key, Flow& flow, raft::Time now, Added& added) const;
  void reset_own_end(const Key& key, Flow& flow, raft::Time now, Added& added) const;

  raft::NodeId self_;
  bool kernel_timers_disabled_;
  std::map<Key, Flow> flows_;
  std::map<Key, DuplicateAcks> last_acks_;  // since the last retransmit(); they outlive their flows
  std::map<std::uint64_t, std::uint32_t> incarnations_;  // the newest of each peer
};

}  // namespace node
