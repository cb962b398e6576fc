// SPDX-License-Identifier: Apache-2.0
// The format of messages between nodes. A message is one frame: an envelope of fixed layout,
// directly followed by a payload that the proxy never reads. A node's DEALER sends this one frame;
// the proxy's ROUTER receives two, the sender's routing id ("n1") and this frame.
//
//   offset size field
//        0    1 magic            0x53 ('S')
//        1    1 version          2
//        2    1 type             MessageType
//        3    1 kind             MessageKind
//        4    4 src              Address of the sender
//        8    4 src_incarnation  not 0
//       12    4 dst              Address of the receiver
//       16    4 dst_incarnation  0 if the sender does not know it
//       20    4 payload_length   bytes after the envelope; at most kMaxPayload
//       24    8 id               unique among the messages of (src, src_incarnation), not 0
//       32    8 in_reply_to      the id of the request that this message answers, or 0
//       40    8 term             the Raft term that the message states, or 0
//       48    4 entries          the log entries that an append_entries request carries, or
//                                that its reply acknowledges. Else 0. A server's packet (type
//                                absent, kind one_way) has these two fields in its place:
//       48    2 ports.dst
//       50    2 ports.src
//       52    4 checksum         CRC-32C of the whole frame with these four bytes zero
//       56      payload
//
// A packet with ports has the fields of Carried in place of in_reply_to and term: `messages` (6
// bytes), `size` (2), `term` (4) and `seq` (4).
// Messages of type `client`, and no others, come from or go to Address{0}, the clients.
// All numbers are little-endian. Receivers copy the fields, because buffers are often misaligned.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>

namespace proxy {

// A node of the cluster: Address{1} is n1. Address{0} stands for all clients.
enum class Address : std::uint32_t {};
inline constexpr Address kClients{0};

// Counts the starts of a node, from 1. The orchestrator assigns it.
enum class Incarnation : std::uint32_t { unknown = 0 };

// Unique among the messages of one sender's incarnation. 0 means none.
using MessageId = std::uint64_t;
// The id of a frame from the proxy itself, without payload: the request `in_reply_to` from `dst` to
// `src`, or its reply, was lost. If `in_reply_to` is 0, `src` has ended with all its requests open.
inline constexpr MessageId kNoticeOfLoss = UINT64_MAX;
// Likewise: the process of `src` has ended, and its kernel resets the connection with these ports.
// Without ports, it closes all its other connections to `dst`.
inline constexpr MessageId kNoticeOfReset = UINT64_MAX - 1;

// The type that the sender gives a message, so that fault rules can select it. A request and its
// reply have the same type.
enum class MessageType : std::uint8_t {
  absent,
  request_vote,
  append_entries,
  install_snapshot,
  pre_vote,
  timeout_now,
  read_index,
  client,  // a client's request to a node, or the answer
};
inline constexpr std::size_t kMessageTypes = 8;

enum class MessageKind : std::uint8_t { one_way, request, reply };
inline constexpr std::size_t kMessageKinds = 3;

// Both are 0 unless the packet has a header of TCP or UDP.
struct Ports {
  std::uint16_t src = 0;
  std::uint16_t dst = 0;

  friend bool operator==(const Ports&, const Ports&) = default;
};

// The types, kinds and contents of messages as a set of bits. Each message has one bit.
using MessageSet = std::uint64_t;
struct Envelope;

// What a TCP segment carries, if its sender's traffic is decoded.
struct Carried {
  MessageSet messages = 0;  // that end in it; none in a retransmit
  std::uint32_t term = 0;   // of the last of these
  std::uint32_t seq = 0;
  std::uint16_t size = 0;

  void add(const Envelope& message);
  friend bool operator==(const Carried&, const Carried&) = default;
};

struct Envelope {
  MessageType type = MessageType::absent;
  MessageKind kind = MessageKind::one_way;
  Address src{};
  Incarnation src_incarnation = Incarnation::unknown;
  Address dst{};
  Incarnation dst_incarnation = Incarnation::unknown;
  MessageId id = 0;
  MessageId in_reply_to = 0;
  std::uint64_t term = 0;
  std::uint32_t entries = 0;  // not of a packet
  Ports ports{};              // only of a packet
  Carried carried{};          // only of a packet with ports

  bool is_packet() const { return type == MessageType::absent && kind == MessageKind::one_way; }
  friend bool operator==(const Envelope&, const Envelope&) = default;
};

inline MessageSet set_of(const Envelope& envelope) {
  const auto type = static_cast<unsigned>(envelope.type);
  const auto kind = static_cast<unsigned>(envelope.kind);
  return MessageSet{1} << ((type * kMessageKinds + kind) * 2 + (envelope.entries > 0 ? 1 : 0));
}

inline constexpr std::size_t kEnvelopeSize = 56;
inline constexpr std::size_t kChecksumOffset = kEnvelopeSize - 4;
inline constexpr std::size_t kMaxPayload = std::size_t{64} << 20;  // bytes
inline constexpr std::size_t kMaxFrame = kEnvelopeSize + kMaxPayload;

// The reason why bytes are not a valid frame. The log of the network names it.
enum class DecodeError : std::uint8_t {
  too_short,     // shorter than an envelope
  bad_version,   // another magic or version
  oversized,     // payload_length above kMaxPayload
  bad_length,    // payload_length differs from the number of bytes after the envelope
  bad_checksum,  // the frame was damaged
  bad_field,     // an unknown type or kind, a missing id or incarnation, or a wrong address
};

struct Frame {
  Envelope envelope;
  std::string_view payload;  // into the decoded buffer
};

// Appends the frame to `out`. Throws std::length_error for a payload above kMaxPayload.
void encode(const Envelope& envelope, std::string_view payload, std::string& out);
std::string encode(const Envelope& envelope, std::string_view payload);

// For receivers: checks the whole frame. Does not allocate.
std::variant<Frame, DecodeError> decode(std::string_view frame);

// For the proxy: the same without the checksum, which would need the payload.
std::variant<Envelope, DecodeError> decode_envelope(std::string_view frame);

// "n1" for Address{1}, "clients" for kClients. Scenarios and evidence use this name, and the node's
// socket has it as routing id.
std::string node_name(Address node);
// The inverse of node_name(); nullopt for any other text.
std::optional<Address> node_from(std::string_view name);

// The names in scenarios and evidence, such as "append_entries".
std::string_view message_type_name(MessageType type);
std::optional<MessageType> message_type_from(std::string_view name);
std::string_view message_kind_name(MessageKind kind);
std::optional<MessageKind> message_kind_from(std::string_view name);
std::string_view decode_error_name(DecodeError error);

}  // namespace proxy
