// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/envelope.h"

#include <array>
#include <bit>
#include <cstring>
#include <stdexcept>

#include <fmt/format.h>

#include "proxy/wire/crc32c.h"
#include "proxy/wire/numbers.h"

namespace proxy {
namespace {

constexpr std::uint8_t kMagic = 0x53;
constexpr std::uint8_t kVersion = 2;
constexpr std::string_view kClientsName = "clients";

constexpr std::array<std::string_view, kMessageTypes> kTypeNames = {
    "absent",   "request_vote", "append_entries", "install_snapshot",
    "pre_vote", "timeout_now",  "read_index",     "client",
};

constexpr std::array<std::string_view, kMessageKinds> kKindNames = {"one_way", "request", "reply"};

template <typename Integer>
void put(char* at, Integer value) {
  for (std::size_t i = 0; i < sizeof(Integer); ++i)
    at[i] = static_cast<char>(value >> (8 * i));
}

template <typename Integer>
Integer get(std::string_view bytes, std::size_t offset) {
  std::uint64_t value = 0;
  if constexpr (std::endian::native == std::endian::little) {
    std::memcpy(&value, bytes.data() + offset, sizeof(Integer));
    return static_cast<Integer>(value);
  }
  for (std::size_t i = 0; i < sizeof(Integer); ++i) {
    value |= std::uint64_t{static_cast<unsigned char>(bytes[offset + i])} << (8 * i);
  }
  return static_cast<Integer>(value);
}

std::uint32_t checksum_of(std::string_view frame) {
  constexpr std::string_view kZeros("\0\0\0\0", 4);
  const std::uint32_t head = crc32c(kZeros, crc32c(frame.substr(0, kChecksumOffset)));
  return crc32c(frame.substr(kEnvelopeSize), head);
}

Envelope read_fields(std::string_view frame) {
  Envelope envelope{
      .type = static_cast<MessageType>(get<std::uint8_t>(frame, 2)),
      .kind = static_cast<MessageKind>(get<std::uint8_t>(frame, 3)),
      .src = Address{get<std::uint32_t>(frame, 4)},
      .src_incarnation = Incarnation{get<std::uint32_t>(frame, 8)},
      .dst = Address{get<std::uint32_t>(frame, 12)},
      .dst_incarnation = Incarnation{get<std::uint32_t>(frame, 16)},
      .id = get<std::uint64_t>(frame, 24),
      .in_reply_to = get<std::uint64_t>(frame, 32),
      .term = get<std::uint64_t>(frame, 40),
  };
  if (envelope.is_packet()) {
    envelope.ports = {.src = get<std::uint16_t>(frame, 50), .dst = get<std::uint16_t>(frame, 48)};
  } else {
    envelope.entries = get<std::uint32_t>(frame, 48);
  }
  if (envelope.ports != Ports{}) {
    envelope.carried = {.messages = envelope.in_reply_to & ((MessageSet{1} << 48) - 1),
                        .term = get<std::uint32_t>(frame, 40),
                        .seq = get<std::uint32_t>(frame, 44),
                        .size = get<std::uint16_t>(frame, 38)};
    envelope.in_reply_to = envelope.term = 0;
  }
  return envelope;
}

std::optional<DecodeError> shape_error(std::string_view frame) {
  if (frame.size() < kEnvelopeSize) return DecodeError::too_short;
  if (get<std::uint8_t>(frame, 0) != kMagic || get<std::uint8_t>(frame, 1) != kVersion) {
    return DecodeError::bad_version;
  }
  const auto length = get<std::uint32_t>(frame, 20);
  if (length > kMaxPayload) return DecodeError::oversized;
  if (length != frame.size() - kEnvelopeSize) return DecodeError::bad_length;
  return std::nullopt;
}

bool fields_valid(const Envelope& envelope) {
  const bool with_clients = envelope.src == kClients || envelope.dst == kClients;
  return static_cast<std::size_t>(envelope.type) < kMessageTypes &&
         static_cast<std::size_t>(envelope.kind) < kMessageKinds &&
         (envelope.is_packet() || with_clients == (envelope.type == MessageType::client)) &&
         envelope.src_incarnation != Incarnation::unknown && envelope.id != 0;
}

}  // namespace

void Carried::add(const Envelope& message) {
  messages |= set_of(message);
  term = static_cast<std::uint32_t>(message.term);
}

void encode(const Envelope& envelope, std::string_view payload, std::string& out) {
  if (payload.size() > kMaxPayload) {
    throw std::length_error(
        fmt::format("payload of {} bytes, limit {}", payload.size(), kMaxPayload));
  }
  const std::size_t start = out.size();
  out.resize(start + kEnvelopeSize);  // zero, so the checksum's own bytes are
  char* head = out.data() + start;
  put(head, kMagic);
  put(head + 1, kVersion);
  put(head + 2, static_cast<std::uint8_t>(envelope.type));
  put(head + 3, static_cast<std::uint8_t>(envelope.kind));
  put(head + 4, static_cast<std::uint32_t>(envelope.src));
  put(head + 8, static_cast<std::uint32_t>(envelope.src_incarnation));
  put(head + 12, static_cast<std::uint32_t>(envelope.dst));
  put(head + 16, static_cast<std::uint32_t>(envelope.dst_incarnation));
  put(head + 20, static_cast<std::uint32_t>(payload.size()));
  put(head + 24, envelope.id);
  put(head + 32, envelope.in_reply_to);
  put(head + 40, envelope.term);
  if (envelope.is_packet()) {
    put(head + 48, envelope.ports.dst);
    put(head + 50, envelope.ports.src);
  } else {
    put(head + 48, envelope.entries);
  }
  if (envelope.is_packet() && envelope.ports != Ports{}) {
    static_assert(kMessageTypes * kMessageKinds * 2 <= 48);
    put(head + 32, envelope.carried.messages);
    put(head + 38, envelope.carried.size);
    put(head + 40, envelope.carried.term);
    put(head + 44, envelope.carried.seq);
  }
  out.append(payload);
  const std::uint32_t checksum = crc32c(std::string_view(out).substr(start));
  put(out.data() + start + kChecksumOffset, checksum);
}

std::string encode(const Envelope& envelope, std::string_view payload) {
  std::string out;
  out.reserve(kEnvelopeSize + payload.size());
  encode(envelope, payload, out);
  return out;
}

std::variant<Frame, DecodeError> decode(std::string_view frame) {
  if (const auto error = shape_error(frame)) return *error;
  if (get<std::uint32_t>(frame, kChecksumOffset) != checksum_of(frame)) {
    return DecodeError::bad_checksum;
  }
  const Envelope envelope = read_fields(frame);
  if (!fields_valid(envelope)) return DecodeError::bad_field;
  return Frame{envelope, frame.substr(kEnvelopeSize)};
}

std::variant<Envelope, DecodeError> decode_envelope(std::string_view frame) {
  if (const auto error = shape_error(frame)) return *error;
  const Envelope envelope = read_fields(frame);
  if (!fields_valid(envelope)) return DecodeError::bad_field;
  return envelope;
}

std::string node_name(Address node) {
  if (node == kClients) return std::string(kClientsName);
  const fmt::format_int number(static_cast<std::uint32_t>(node));
  return std::string("n").append(number.data(), number.size());
}

std::optional<Address> node_from(std::string_view name) {
  if (name == kClientsName) return kClients;
  if (name.size() < 2 || name[0] != 'n' || name[1] == '0') return std::nullopt;
  const auto number = squall::parse_number<std::uint32_t>(name.substr(1));
  if (!number) return std::nullopt;
  return Address{*number};
}

std::string_view message_type_name(MessageType type) {
  return kTypeNames.at(static_cast<std::size_t>(type));
}

std::optional<MessageType> message_type_from(std::string_view name) {
  for (std::size_t i = 0; i < kTypeNames.size(); ++i) {
    if (kTypeNames[i] == name) return static_cast<MessageType>(i);
  }
  return std::nullopt;
}

std::string_view message_kind_name(MessageKind kind) {
  return kKindNames.at(static_cast<std::size_t>(kind));
}

std::optional<MessageKind> message_kind_from(std::string_view name) {
  for (std::size_t i = 0; i < kKindNames.size(); ++i) {
    if (kKindNames[i] == name) return static_cast<MessageKind>(i);
  }
  return std::nullopt;
}

std::string_view decode_error_name(DecodeError error) {
  switch (error) {
    case DecodeError::too_short:
      return "too_short";
    case DecodeError::bad_version:
      return "bad_version";
    case DecodeError::oversized:
      return "oversized";
    case DecodeError::bad_length:
      return "bad_length";
    case DecodeError::bad_checksum:
      return "bad_checksum";
    case DecodeError::bad_field:
      return "bad_field";
  }
  return "unknown";
}

}  // namespace proxy
