// SPDX-License-Identifier: Apache-2.0
// A decoder turns the bytes of one TCP connection into Raft messages. It is the only code that
// knows a server's protocol.
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "node/protocol/server_spec.h"
#include "node/protocol/wire_message.h"

namespace node::decoders {

// A decoder buffers at most one message for each direction.
inline constexpr std::size_t kMaxMessageBytes = std::size_t{64} << 20;
inline constexpr std::size_t kMaxNesting = 100;

// The client is the end that has opened the connection.
enum Side : std::uint8_t { kClient, kServer };

// A connection, as one of its ends sees it.
struct Link {
  raft::NodeId peer{};
  Side own_side = kClient;
};

// The rest of the connection cannot be read.
class Undecodable : public std::runtime_error {
 public:
  using std::runtime_error::runtime_error;
};

struct Decoded {
  std::vector<WireMessage> messages;           // that the bytes have completed
  std::optional<std::uint64_t> snapshot_term;  // if they continue the data of a snapshot
  bool is_other_protocol = false;              // the connection carries no Raft
  std::string doubt;         // why a message may be missing. The next ones can still be read
  RpcSpec::Mapping learned;  // for the types of calls that have come for the first time
};

class Decoder {
 public:
  virtual ~Decoder() = default;
  // The result must not depend on how the stream is cut into calls. Throws Undecodable, and must
  // not be called again after that.
  virtual void feed(Side from, std::string_view bytes, Decoded& out) = 0;
  // The side has sent its last byte.
  virtual void close(Side /*from*/, Decoded& /*out*/) {}
};

std::unique_ptr<Decoder> etcd(const NodeLayout& layout = {});
std::unique_ptr<Decoder> hashicorp(const NodeLayout& layout = {});
std::unique_ptr<Decoder> ovsdb(const NodeLayout& layout = {});
// Makes the decoders for the connections of one node, which may share what they learn.
using Factory = std::function<std::unique_ptr<Decoder>(Link)>;
Factory nats();
Factory built_in(WireSpec::Protocol protocol, const NodeLayout& layout = {});
// Recognises TLS, and WireSpec::first_byte. `inner` gets the connections that remain.
std::unique_ptr<Decoder> behind_preamble(int first_byte, std::unique_ptr<Decoder> inner);

// Reads a line of an external decoder. Throws Undecodable if it reports an error, and
// std::invalid_argument if it is no message.
WireMessage read_message_line(std::string_view line);

// For the decoders:

void append_bounded(std::string& buffer, std::string_view bytes);
std::string content_digest(std::string_view content, std::uint64_t type = 0);
// Makes the entry set these voters. The change is unknown if an address is no node's.
void set_voters(WireEntry& entry, const std::vector<std::string>& addresses,
                const NodeLayout& layout);

}  // namespace node::decoders
