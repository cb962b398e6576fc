// SPDX-License-Identifier: Apache-2.0
// Writes a server's Raft messages and the syncs of its log as evidence. The checks rely on their
// order: a sync that precedes a received message was over before the server could read that, and a
// sync that follows a sent message was not over when the server wrote it.
#pragma once

#include <deque>

#include "node/hosts/server/lifecycle/server_commands.h"
#include "node/process/sync_counter.h"
#include "node/protocol/protocol.h"
#include "node/protocol/wire_progress.h"
#include "node/wire/tap/external_decoder.h"
#include "node/wire/tap/steady_role.h"
#include "node/wire/tap/wire_tap.h"

namespace node {

class WireLog {
 public:
  using BeginLine = std::function<proxy::JsonLine(std::string_view event, std::string_view text)>;

  WireLog(raft::NodeId self, const ServerSpec& spec, const ServerFolder& folder,
          const ServerCommands& commands, BeginLine begin_line);

  // Returns what fault rules may know of the packet. Throws if an external decoder fails.
  proxy::Carried on_packet(const Packet& packet, std::string_view bytes, raft::Time now);
  // The latest messages. The caller removes those that it has passed on.
  std::deque<WireSeen>& seen() { return seen_; }
  SteadyRole& role() { return role_; }
  // Nothing if a message may have been missed.
  std::optional<LogProgress> progress() const;
  // Logs the syncs and bytes that are not logged yet. Call it at the node's start and stop.
  void flush();

 private:
  std::unique_ptr<decoders::Decoder> make_decoder(decoders::Link link);
  void look_for_log();
  void log_syncs();
  void log_totals();

  const raft::NodeId self_;
  const WireSpec& spec_;
  const ServerFolder& folder_;
  const ServerCommands& commands_;
  const BeginLine begin_line_;
  std::unique_ptr<const SyncCounter> syncs_;  // null if nobody counts them
  std::optional<ExternalDecoder> external_;
  decoders::Factory built_in_;
  WireTap tap_;
  std::deque<WireSeen> seen_;
  SteadyRole role_{self_};
  WireProgress progress_;
  RpcSpec::Mapping unlogged_mapping_;
  bool has_looked_for_log_ = false;
  std::string_view why_no_syncs_ = "this machine allows no supervisor";
  std::uint64_t logged_syncs_ = 0;
  std::uint64_t decoded_ = 0;  // bytes since the last totals
  std::uint64_t undecoded_ = 0;
  std::string problem_;  // the first one
  raft::Time totals_due_{};
};

}  // namespace node
