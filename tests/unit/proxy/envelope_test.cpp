// SPDX-License-Identifier: Apache-2.0
#include "proxy/wire/envelope.h"

#include <random>
#include <stdexcept>
#include <string>

#include <gtest/gtest.h>

#include "proxy/wire/crc32c.h"

namespace proxy {
namespace {

const Envelope kEnvelope = {.type = MessageType::append_entries,
                            .kind = MessageKind::reply,
                            .src = Address{3},
                            .src_incarnation = Incarnation{2},
                            .dst = Address{0x01020304},
                            .dst_incarnation = Incarnation{7},
                            .id = 0x1122334455667788,
                            .in_reply_to = 99,
                            .term = 0x0102030405060708,
                            .entries = 5};

DecodeError error_of(std::string_view frame) {
  const auto decoded = decode(frame);
  EXPECT_TRUE(std::holds_alternative<DecodeError>(decoded));
  const auto* error = std::get_if<DecodeError>(&decoded);
  return error == nullptr ? DecodeError{} : *error;
}

// A frame with some bytes replaced and a correct checksum.
std::string forged(std::size_t offset, std::string_view bytes) {
  std::string frame = encode(kEnvelope, "payload");
  frame.replace(offset, bytes.size(), bytes);
  frame.replace(52, 4, 4, '\0');
  const std::uint32_t checksum = crc32c(frame);
  for (std::size_t i = 0; i < 4; ++i)
    frame[52 + i] = static_cast<char>(checksum >> (8 * i));
  return frame;
}

TEST(Envelope, has_the_documented_layout) {
  const std::string frame = encode(kEnvelope, "hi");
  ASSERT_EQ(frame.size(), kEnvelopeSize + 2);
  const std::string head(
      "S\x02\x02\x02"
      "\x03\x00\x00\x00\x02\x00\x00\x00"
      "\x04\x03\x02\x01\x07\x00\x00\x00"
      "\x02\x00\x00\x00"
      "\x88\x77\x66\x55\x44\x33\x22\x11"
      "\x63\x00\x00\x00\x00\x00\x00\x00"
      "\x08\x07\x06\x05\x04\x03\x02\x01"
      "\x05\x00\x00\x00",
      52);
  EXPECT_EQ(frame.substr(0, 52), head);
  EXPECT_EQ(frame.substr(56), "hi");
  const std::uint32_t checksum = crc32c(head + std::string(4, '\0') + "hi");
  for (std::size_t i = 0; i < 4; ++i)
    EXPECT_EQ(frame[52 + i], static_cast<char>(checksum >> (8 * i)));
}

TEST(Envelope, a_packet_has_its_ports_in_the_place_of_the_entries) {
  Envelope packet = kEnvelope;
  packet.type = MessageType::absent;
  packet.kind = MessageKind::one_way;
  packet.entries = 0;
  packet.in_reply_to = packet.term = 0;
  packet.ports = {.src = 0x0102, .dst = 0x0304};
  const std::string frame = encode(packet, "hi");
  EXPECT_EQ(frame.substr(48, 4), "\x04\x03\x02\x01");
  EXPECT_EQ(std::get<Envelope>(decode_envelope(frame)), packet);
}

TEST(Envelope, a_request_without_a_type_has_entries_and_no_ports) {
  Envelope request = kEnvelope;
  request.type = MessageType::absent;
  request.kind = MessageKind::request;
  EXPECT_EQ(std::get<Envelope>(decode_envelope(encode(request, "hi"))), request);
}

TEST(Envelope, decodes_at_any_alignment) {
  for (std::size_t shift = 0; shift < 8; ++shift) {
    std::string buffer(shift, 'x');
    encode(kEnvelope, "payload", buffer);
    const auto frame = std::string_view(buffer).substr(shift);
    const auto decoded = decode(frame);
    ASSERT_TRUE(std::holds_alternative<Frame>(decoded));
    EXPECT_EQ(std::get<Frame>(decoded).envelope, kEnvelope);
    EXPECT_EQ(std::get<Frame>(decoded).payload, "payload");
    const auto header = decode_envelope(frame);
    ASSERT_TRUE(std::holds_alternative<Envelope>(header));
    EXPECT_EQ(std::get<Envelope>(header), kEnvelope);
  }
}

TEST(Envelope, accepts_an_empty_payload) {
  const auto decoded = decode(encode(kEnvelope, ""));
  ASSERT_TRUE(std::holds_alternative<Frame>(decoded));
  EXPECT_TRUE(std::get<Frame>(decoded).payload.empty());
}

TEST(Envelope, detects_every_truncation_and_extension) {
  const std::string frame = encode(kEnvelope, "some payload");
  for (std::size_t length = 0; length < frame.size(); ++length) {
    const DecodeError error = error_of(std::string_view(frame).substr(0, length));
    EXPECT_EQ(error, length < kEnvelopeSize ? DecodeError::too_short : DecodeError::bad_length);
  }
  EXPECT_EQ(error_of(frame + "x"), DecodeError::bad_length);
}

TEST(Envelope, detects_every_flipped_bit) {
  const std::string frame = encode(kEnvelope, "some payload");
  for (std::size_t bit = 0; bit < 8 * frame.size(); ++bit) {
    std::string damaged = frame;
    damaged[bit / 8] = static_cast<char>(damaged[bit / 8] ^ (1 << (bit % 8)));
    EXPECT_TRUE(std::holds_alternative<DecodeError>(decode(damaged))) << "bit " << bit;
  }
}

TEST(Envelope, detects_random_damage) {
  std::mt19937 generator(2);
  const std::string frame = encode(kEnvelope, std::string(200, 'p'));
  for (int round = 0; round < 20'000; ++round) {
    std::string damaged = frame;
    const auto changes = 1 + generator() % 8;
    for (std::size_t i = 0; i < changes; ++i)
      damaged[generator() % damaged.size()] = static_cast<char>(generator());
    if (damaged == frame) continue;
    ASSERT_TRUE(std::holds_alternative<DecodeError>(decode(damaged))) << "round " << round;
  }
}

TEST(Envelope, refuses_random_bytes) {
  std::mt19937 generator(3);
  for (int round = 0; round < 20'000; ++round) {
    std::string bytes(generator() % 100, '\0');
    for (char& byte : bytes)
      byte = static_cast<char>(generator());
    ASSERT_TRUE(std::holds_alternative<DecodeError>(decode(bytes)));
    ASSERT_TRUE(std::holds_alternative<DecodeError>(decode_envelope(bytes)));
  }
}

TEST(Envelope, reports_the_kind_of_error) {
  EXPECT_EQ(error_of(""), DecodeError::too_short);
  EXPECT_EQ(error_of(forged(0, "T")), DecodeError::bad_version);
  EXPECT_EQ(error_of(forged(1, "\x01")), DecodeError::bad_version);
  EXPECT_EQ(error_of(forged(2, "\x08")), DecodeError::bad_field) << "unknown type";
  EXPECT_EQ(error_of(forged(3, "\x03")), DecodeError::bad_field) << "unknown kind";
  const std::string zeros(8, '\0');
  EXPECT_EQ(error_of(forged(4, zeros.substr(0, 4))), DecodeError::bad_field)
      << "only clients have no number";
  EXPECT_EQ(error_of(forged(8, zeros.substr(0, 4))), DecodeError::bad_field) << "incarnation 0";
  EXPECT_EQ(error_of(forged(12, zeros.substr(0, 4))), DecodeError::bad_field)
      << "only clients have no number";
  EXPECT_EQ(error_of(forged(24, zeros)), DecodeError::bad_field) << "id 0";
  // 64 MiB and one byte, of which encode() must read none.
  EXPECT_EQ(error_of(forged(20, std::string("\x01\x00\x00\x04", 4))), DecodeError::oversized);
  EXPECT_EQ(error_of(forged(20, std::string("\x00\x00\x00\x04", 4))), DecodeError::bad_length);
  EXPECT_TRUE(std::holds_alternative<Frame>(decode(forged(16, zeros.substr(0, 4)))))
      << "dst_incarnation may be 0";
}

TEST(Envelope, only_client_messages_come_from_clients) {
  const Envelope request = {.type = MessageType::client,
                            .kind = MessageKind::request,
                            .src = kClients,
                            .src_incarnation = Incarnation{1},
                            .dst = Address{1},
                            .id = 1};
  EXPECT_TRUE(std::holds_alternative<Frame>(decode(encode(request, "{}"))));
  Envelope between_nodes = request;
  between_nodes.src = Address{2};
  EXPECT_EQ(error_of(encode(between_nodes, "{}")), DecodeError::bad_field);
}

TEST(Envelope, the_proxy_does_not_check_the_payload) {
  std::string frame = encode(kEnvelope, "payload");
  frame.back() = 'x';
  EXPECT_EQ(error_of(frame), DecodeError::bad_checksum);
  EXPECT_TRUE(std::holds_alternative<Envelope>(decode_envelope(frame)));
}

TEST(Envelope, encoding_refuses_an_oversized_payload) {
  EXPECT_THROW(encode(kEnvelope, std::string(kMaxPayload + 1, 'x')), std::length_error);
}

TEST(Names, of_nodes_are_parsed_and_written_alike) {
  EXPECT_EQ(node_name(Address{1}), "n1");
  EXPECT_EQ(node_from("n1"), Address{1});
  EXPECT_EQ(node_from("n4294967295"), Address{4294967295});
  EXPECT_EQ(node_name(kClients), "clients");
  EXPECT_EQ(node_from("clients"), kClients);
  for (const char* wrong : {"", "n", "n0", "n01", "1", "N1", "n1 ", "n-1", "n+1", "n4294967296"})
    EXPECT_EQ(node_from(wrong), std::nullopt) << wrong;
}

TEST(Names, of_message_types_are_parsed_and_written_alike) {
  for (std::size_t i = 0; i < kMessageTypes; ++i) {
    const auto type = static_cast<MessageType>(i);
    EXPECT_EQ(message_type_from(message_type_name(type)), type);
  }
  EXPECT_EQ(message_type_name(MessageType::append_entries), "append_entries");
  EXPECT_EQ(message_type_from("AppendEntries"), std::nullopt);
}

}  // namespace
}  // namespace proxy
