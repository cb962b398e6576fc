// SPDX-License-Identifier: Apache-2.0
#include "node/wire/decoders/decoder.h"

#include <algorithm>

#define XXH_INLINE_ALL
#include <xxhash.h>

#include "node/encoding/digest.h"
#include "node/protocol/protocol.h"
#include "raft/assert.h"

namespace node::decoders {
namespace {

class Preamble final : public Decoder {
 public:
  Preamble(int first_byte, std::unique_ptr<Decoder> inner)
      : first_byte_(first_byte), inner_(std::move(inner)) {}

  void feed(Side from, std::string_view bytes, Decoded& out) override {
    if (from == kClient) {
      const bool is_first = head_.empty();
      head_ += bytes.substr(0, kHeadBytes - head_.size());
      if (is_first && first_byte_ >= 0 && !bytes.empty()) {
        is_other_ = static_cast<unsigned char>(bytes.front()) != first_byte_;
        bytes.remove_prefix(1);
      }
    }
    // A handshake record of TLS begins with these bytes.
    if (head_.find("\x16\x03") <= (first_byte_ >= 0 ? 1U : 0U)) throw Undecodable("it is TLS");
    out.is_other_protocol = is_other_;
    try {
      if (!is_other_ && !bytes.empty()) inner_->feed(from, bytes, out);
    } catch (const Undecodable& error) {
      // The client's preface of HTTP/2 begins with these bytes.
      if (head_ != "PRI") throw;
      throw Undecodable(std::string("it is HTTP/2, as in gRPC (") + error.what() + ')');
    }
  }

  void close(Side from, Decoded& out) override {
    if (!is_other_) inner_->close(from, out);
  }

 private:
  static constexpr std::size_t kHeadBytes = 3;

  const int first_byte_;
  const std::unique_ptr<Decoder> inner_;
  std::string head_;
  bool is_other_ = false;
};

}  // namespace

Factory built_in(WireSpec::Protocol protocol, const NodeLayout& layout) {
  RAFT_ASSERT(protocol != WireSpec::Protocol::none);
  if (protocol == WireSpec::Protocol::nats) return nats();
  return [protocol, layout](Link) {
    if (protocol == WireSpec::Protocol::etcd) return etcd(layout);
    return protocol == WireSpec::Protocol::hashicorp ? hashicorp(layout) : ovsdb(layout);
  };
}

std::unique_ptr<Decoder> behind_preamble(int first_byte, std::unique_ptr<Decoder> inner) {
  return std::make_unique<Preamble>(first_byte, std::move(inner));
}

void append_bounded(std::string& buffer, std::string_view bytes) {
  if (buffer.size() + bytes.size() > kMaxMessageBytes)
    throw Undecodable("a message exceeds 64 MiB");
  buffer += bytes;
}

std::string content_digest(std::string_view content, std::uint64_t type) {
  return digest_text(XXH64(content.data(), content.size(), type));
}

void set_voters(WireEntry& entry, const std::vector<std::string>& addresses,
                const NodeLayout& layout) {
  entry.change = WireChange::unknown;
  std::vector<raft::NodeId> voters;
  for (const std::string& address : addresses) {
    const std::optional<raft::NodeId> voter = layout.node_at(address);
    if (!voter) return;
    voters.push_back(*voter);
  }
  std::ranges::sort(voters);
  entry.change = WireChange::set;
  entry.nodes = std::move(voters);
}

}  // namespace node::decoders
