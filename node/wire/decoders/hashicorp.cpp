// SPDX-License-Identifier: Apache-2.0
// The NetworkTransport of hashicorp/raft. A request is a type byte and a msgpack map, and the data
// of a snapshot follows it raw. A reply is an error text and a map. It has no type, and answers the
// oldest open request.
#include <deque>
#include <span>

#define MSGPACK_NO_BOOST
#include <fmt/format.h>
#include <msgpack/object.hpp>
#include <msgpack/unpack.hpp>

#include "node/wire/decoders/decoder.h"

namespace node::decoders {
namespace {

// A view of a msgpack value. Go encodes an empty slice as nil.
class Packed {
 public:
  explicit Packed(const msgpack::object& value) : value_(value) {}

  Packed operator[](std::string_view key) const {
    expect(msgpack::type::MAP);
    for (const msgpack::object_kv& field : std::span(value_.via.map.ptr, value_.via.map.size))
      if (Packed(field.key).bytes() == key) return Packed(field.val);
    throw Undecodable(fmt::format("a message lacks the field {}", key));
  }
  std::uint64_t number() const {
    expect(msgpack::type::POSITIVE_INTEGER);
    return value_.via.u64;
  }
  bool flag() const {
    expect(msgpack::type::BOOLEAN);
    return value_.via.boolean;
  }
  std::string_view bytes() const {
    if (value_.is_nil()) return {};
    if (value_.type == msgpack::type::BIN) return {value_.via.bin.ptr, value_.via.bin.size};
    expect(msgpack::type::STR);
    return {value_.via.str.ptr, value_.via.str.size};
  }
  std::vector<Packed> elements() const {
    if (value_.is_nil()) return {};
    expect(msgpack::type::ARRAY);
    return {value_.via.array.ptr, value_.via.array.ptr + value_.via.array.size};
  }

 private:
  void expect(msgpack::type::object_type type) const {
    if (value_.type != type) throw Undecodable("a field has an unexpected type");
  }

  msgpack::object value_;
};

// Nothing if the value is incomplete. Its strings point into `bytes`.
std::optional<msgpack::object_handle> unpack_at(std::string_view bytes, std::size_t& offset) try {
  // The library allocates an array before it has the elements. A leader sends at most 1,024
  // entries.
  constexpr std::size_t kMaxElements = 4096;
  constexpr std::size_t kMaxDepth = 8;
  const msgpack::unpack_limit limit(kMaxElements, kMaxElements, kMaxMessageBytes, kMaxMessageBytes,
                                    kMaxMessageBytes, kMaxDepth);
  const auto without_copy = [](msgpack::type::object_type, std::size_t, void*) { return true; };
  if (offset >= bytes.size()) return std::nullopt;
  return msgpack::unpack(bytes.data(), bytes.size(), offset, without_copy, nullptr, limit);
} catch (const msgpack::insufficient_bytes&) {
  return std::nullopt;
} catch (const msgpack::unpack_error&) {
  throw Undecodable("a message is not msgpack");
}

void read_configuration(std::string_view bytes, WireEntry& entry, const NodeLayout& layout) {
  constexpr std::uint64_t kVoter = 0;
  entry.change = WireChange::unknown;
  std::size_t offset = 0;
  const auto configuration = unpack_at(bytes, offset);
  if (!configuration) return;
  std::vector<std::string> addresses;
  for (const Packed& server : Packed(configuration->get())["Servers"].elements())
    if (server["Suffrage"].number() == kVoter) addresses.emplace_back(server["Address"].bytes());
  set_voters(entry, addresses, layout);
}

WireMessage read_append_request(const Packed& request, const NodeLayout& layout) {
  enum LogType : std::uint8_t { kAddPeer = 2, kRemovePeer, kConfiguration = 5 };
  WireMessage message{WireType::heartbeat, request["Term"].number()};
  for (const Packed& log : request["Entries"].elements()) {
    const std::uint64_t type = log["Type"].number();
    WireEntry entry{log["Term"].number(), content_digest(log["Data"].bytes(), type)};
    if (type == kAddPeer || type == kRemovePeer) entry.change = WireChange::unknown;
    if (type == kConfiguration) read_configuration(log["Data"].bytes(), entry, layout);
    message.entries.push_back(std::move(entry));
    message.type = WireType::append_entries;
  }
  // A plain heartbeat leaves these fields at zero.
  if (message.entries.empty() && request["PrevLogEntry"].number() == 0) return message;
  message.log_index = request["PrevLogEntry"].number();
  message.log_term = request["PrevLogTerm"].number();
  message.commit_index = request["LeaderCommitIndex"].number();
  return message;
}

class NetworkTransport final : public Decoder {
 public:
  explicit NetworkTransport(NodeLayout layout) : layout_(std::move(layout)) {}

  void feed(Side from, std::string_view bytes, Decoded& out) override {
    std::string& buffer = buffers_.at(from);
    append_bounded(buffer, bytes);
    std::string_view rest = buffer;
    while (!rest.empty()) {
      const std::size_t used = from == kClient ? read_request(rest, out) : read_reply(rest, out);
      if (used == 0) break;
      rest.remove_prefix(used);
    }
    buffer.erase(0, buffer.size() - rest.size());
  }

 private:
  struct Open {
    WireType type{};
    std::uint64_t term = 0;
    std::uint64_t last_index = 0;
  };

  // These two return the number of bytes that they have used, which is 0 if they need more.
  std::size_t read_request(std::string_view bytes, Decoded& out) {
    using enum WireType;
    constexpr std::array kTypes{append_entries, request_vote, install_snapshot, timeout_now,
                                pre_vote};
    constexpr std::size_t kMaxOpen = 100'000;
    if (snapshot_bytes_ > 0) {
      const std::size_t skipped = std::min(snapshot_bytes_, bytes.size());
      snapshot_bytes_ -= skipped;
      out.snapshot_term = snapshot_term_;
      return skipped;
    }
    const auto type = static_cast<unsigned char>(bytes.front());
    if (type >= kTypes.size()) throw Undecodable(fmt::format("the RPC type {} is unknown", type));
    if (open_.size() == kMaxOpen) throw Undecodable("requests get no replies");
    std::size_t used = 1;
    const auto value = unpack_at(bytes, used);
    if (!value) return 0;
    const Packed request(value->get());
    WireMessage message{kTypes.at(type)};
    if (message.type == append_entries) {
      message = read_append_request(request, layout_);
    } else if (message.type != timeout_now) {
      message.term = request["Term"].number();
      message.log_index = request["LastLogIndex"].number();
      message.log_term = request["LastLogTerm"].number();
    }
    if (message.type == install_snapshot) {
      WireEntry configuration;
      read_configuration(request["Configuration"].bytes(), configuration, layout_);
      message.voters = configuration.nodes;
      snapshot_bytes_ = request["Size"].number();
      snapshot_term_ = message.term;
    }
    open_.push_back(
        {message.type, message.term, message.log_index.value_or(0) + message.entries.size()});
    out.messages.push_back(std::move(message));
    return used;
  }

  std::size_t read_reply(std::string_view bytes, Decoded& out) {
    if (open_.empty()) throw Undecodable("a reply has no request");
    std::size_t used = 0;
    const auto error = unpack_at(bytes, used);
    const auto value = error ? unpack_at(bytes, used) : std::nullopt;
    if (!value) return 0;
    const Open request = open_.front();
    open_.pop_front();
    if (request.type == WireType::timeout_now || value->get().is_nil()) return used;
    const Packed reply(value->get());
    // Each type of reply follows that of its request.
    WireMessage message{static_cast<WireType>(static_cast<int>(request.type) + 1)};
    const bool succeeds = reply[message.answers_leader() ? "Success" : "Granted"].flag();
    message.success = succeeds;
    message.term = succeeds ? request.term : reply["Term"].number();
    if (succeeds && message.answers_leader() && request.last_index > 0)
      message.log_index = request.last_index;
    out.messages.push_back(std::move(message));
    return used;
  }

  std::array<std::string, 2> buffers_;
  std::deque<Open> open_;
  std::size_t snapshot_bytes_ = 0;  // that are still to come
  std::uint64_t snapshot_term_ = 0;
  NodeLayout layout_;
};

}  // namespace

std::unique_ptr<Decoder> hashicorp(const NodeLayout& layout) {
  return std::make_unique<NetworkTransport>(layout);
}

}  // namespace node::decoders
