// SPDX-License-Identifier: Apache-2.0
// Tracks the TCP connections between a node and its peers, to reset them and to retransmit lost
// segments. The kernel backs off exponentially after each loss, so a connection would stay silent
// long after a partition has healed, and the server would get the blame. If the kernel's timers are
// disabled, this class does all their work: it also retransmits each SYN, and probes idle
// connections.
//
// On Linux a connection outlives its process, until the peer has all that was written. Here the
// kernel ends with its node. So a node that ends hands the remains of its connections to the peers'
// hosts, and each of those does the work of the dead kernel (flow_remains.cpp).
#pragma once

#include <deque>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "node/hosts/server/packets/packet.h"
#include "node/server/server.h"
#include "proxy/wire/carriage.h"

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
  // are 0, it resets all open connections. Their remains arrive first.
  void on_peer_reset(raft::NodeId peer, std::uint16_t peer_port, std::uint16_t own_port,
                     raft::Time now, Added& added);
  // A fault has broken the connection, so its remains are lost too.
  void on_broken(raft::NodeId peer, std::uint16_t peer_port, std::uint16_t own_port, raft::Time now,
                 Added& added);
  // The peer's process has ended. Its kernel sends the remains of the open connections, and closes
  // them. Whatever this node then sends on them, apart from an ACK, gets a reset.
  void on_peer_exit(raft::NodeId peer, raft::Time now, Added& added);

  // For a node that ends: makes up the ACKs for which its kernel sends the rest of its data.
  void pull_unsent(std::uint16_t window, Added& added) const;
  // The segments that peers may lack. Before all of them comes a FIN or RST for each of their
  // connections, which tells the peer how much to wait for.
  Added remains() const;
  // Keeps one of those until on_peer_exit().
  void on_remains(const Packet& packet, const PeerBytes& frame);
  // The kept segments that are to pass the network now, and come back to this node.
  std::vector<PeerBytes> take_retransmitted_remains() { return std::exchange(due_remains_, {}); }
  // Whether the kernel is to get such a segment.
  bool awaits_remains(const Packet& packet) const;

  // For the SYN of each connection, at both ends: whether a driver has sent it. See
  // proxy::Carriage::request_of_driver.
  void note_opener(const Packet& syn, bool is_driver);
  // The packet is one that this node sends.
  proxy::Carriage carriage_of(const Packet& packet) const;
  // Whether this node sends the SYN for the first time. Ask before on_sent().
  bool is_new_syn(const Packet& packet) const;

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
  struct Remains {
    std::uint32_t end = 0;  // of the peer's data
    bool ends_with_reset = false;
    std::uint32_t sent = 0;  // the end of the data that is on its way to the kernel
    unsigned timeouts_at_gap = 0;
    std::deque<std::pair<Segment, PeerBytes>> segments{};
  };
  struct Flow {
    bool plays_remains() const { return is_orphan && remains && !is_reset; }

    std::uint32_t sent = 0;          // the next sequence number of this node
    std::uint32_t acknowledged = 0;  // by the peer
    std::uint32_t expected = 0;      // the next sequence number of the peer, if is_open
    std::uint32_t peer_fin_end = 0;  // beyond `expected` while the FIN is behind a gap
    std::uint32_t own_ack = 0;       // the last one of the kernel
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
    std::optional<Remains> remains{};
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
  void close_own_end(const Key& key, Flow& flow, raft::Time now, Added& added) const;
  void on_own_reset(const Key& key, Flow flow);
  void play_remains(const Key& key, Flow& flow, raft::Time now, Added& added, bool is_timeout);

  raft::NodeId self_;
  bool kernel_timers_disabled_;
  std::map<Key, Flow> flows_;
  std::deque<std::pair<Key, Flow>> aborted_;  // the last that the kernel has reset
  std::vector<PeerBytes> due_remains_;
  std::map<Key, raft::NodeId> drivers_;  // the node whose driver has last opened such a connection
  std::map<Key, DuplicateAcks> last_acks_;  // since the last retransmit(); they outlive their flows
  std::map<std::uint64_t, std::uint32_t> incarnations_;  // the newest of each peer
};

}  // namespace node
