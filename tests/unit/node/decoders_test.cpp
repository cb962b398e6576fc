// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <random>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/wire/tap/wire_tap.h"

namespace node::decoders {
namespace {

using namespace std::string_literals;
using Traffic = std::vector<std::pair<Side, std::string>>;
using Texts = std::vector<std::string>;

// Decodes the traffic in whole pieces, and again byte by byte.
Texts texts_of(WireSpec::Protocol protocol, const Traffic& traffic, int first_byte = -1) {
  std::array<Texts, 2> texts;
  for (const bool by_byte : {false, true}) {
    const auto decoder = behind_preamble(first_byte, built_in(protocol)({}));
    Decoded out;
    for (const auto& [from, bytes] : traffic) {
      const std::size_t step = by_byte ? 1 : bytes.size();
      for (std::size_t at = 0; at < bytes.size(); at += step)
        decoder->feed(from, bytes.substr(at, step), out);
    }
    for (const WireMessage& message : out.messages)
      texts.at(by_byte ? 1 : 0).push_back(text_of(message));
  }
  EXPECT_EQ(texts[0], texts[1]);
  return texts[0];
}

std::string eight_bytes(std::size_t number) {
  return std::string(7, '\0') + static_cast<char>(number);
}
std::string with_length(const std::string& bytes) {
  return eight_bytes(bytes.size()) + bytes;
}

std::string low_first(std::initializer_list<int> numbers) {
  std::string bytes;
  for (const int number : numbers)
    bytes += static_cast<char>(number) + std::string(7, '\0');
  return bytes;
}
std::string routed(const std::string& subjects, const std::string& payload) {
  return "RMSG " + subjects + ' ' + std::to_string(payload.size()) + "\r\n" + payload + "\r\n";
}

TEST(Decoders, nats_finds_the_group_and_the_term_of_a_catch_up) {
  const std::string two_entries = "\2\0\2\0\0\0\0a\2\0\0\0\0b"s;
  // The leader, and then the term, the commit index, and the term and index of the previous entry.
  const std::string stored = "LEADER_1" + low_first({2, 3, 2, 4}) + two_entries;
  const std::string beat = "LEADER_2" + low_first({5, 9, 5, 9}) + "\0\0"s;
  const Traffic traffic{{kClient, "PING\r\n" + routed("$G news", "RMSG $NRG.AE.x 1\r\n")},
                        {kClient, routed("$SYS $NRG.AE.g $NRG.R.a", beat)},
                        {kClient, routed("$NRG.AE.S-R3M-x $NRG.R.m", beat)},
                        {kServer, routed("$NRG.R.a $NRG.CR.b", low_first({2, 4}) + "FOLLOWER\0"s)},
                        {kClient, routed("$NRG.CR.b $NRG.R.a", stored)},
                        {kClient, routed("$NRG.CR.b $NRG.CP.c", stored + '\6')},
                        {kServer, routed("$NRG.CP.c", low_first({2, 5}) + "FOLLOWER\1")},
                        {kServer, routed("$NRG.R.a", low_first({5, 9}) + "FOLLOWER\1")}};
  EXPECT_EQ(texts_of(WireSpec::Protocol::nats, traffic),
            (Texts{"heartbeat (group g, term 5, after index 9 of term 5, commit 9)",
                   "append_entries_reply (group g, term 5, rejected, up to index 4 of term 2)",
                   "append_entries (group g, term 5, 1 entry, after index 4 of term 2, commit 3)",
                   "append_entries (group g, term 6, 1 entry, after index 4 of term 2, commit 3)",
                   "append_entries_reply (group g, term 5, up to index 9)"}));
}

TEST(Decoders, an_old_nats_votes_with_its_previous_term) {
  const auto vote_of = [](const std::string& version, std::initializer_list<int> terms) {
    Traffic traffic{{kServer, R"(INFO {"version":")" + version + "\"}\r\n"}};
    for (const int term : terms)
      traffic.emplace_back(kClient,
                           routed("$NRG.V.g $NRG.R.a", low_first({term, 1, 1}) + "CANDIDAT"));
    traffic.emplace_back(kServer, routed("$NRG.R.a", low_first({2}) + "VOTER_ID\1"));
    return texts_of(WireSpec::Protocol::nats, traffic).back();
  };
  EXPECT_EQ(vote_of("2.9.10", {3}), "request_vote_reply (group g, term 3, granted)");
  EXPECT_EQ(vote_of("2.9.10", {2, 3}), "request_vote_reply (group g, term 3)");
  EXPECT_EQ(vote_of("2.10.10", {2, 3}), "request_vote_reply (group g, term 2, granted)");
}

TEST(Decoders, etcd_fills_in_what_a_stream_of_appends_omits) {
  const std::string entry = "\x10\x02";  // of term 2
  // The type, sender, term, log term, index, an entry and the commit index.
  const std::string append =
      "\x08\x03\x18\x01\x20\x02\x28\x01\x30\x03\x3a\x02" + entry + "\x40\x03";
  const std::string body = "\x02" + with_length(append) + "\0\x01"s + eight_bytes(1) +
                           with_length(entry) + eight_bytes(4);
  const Traffic traffic{
      {kClient, "GET /raft/stream/msgapp/1 HTTP/1.1\r\n\r\n"},
      {kServer, fmt::format("HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n{:x}\r\n{}",
                            body.size(), body)}};
  EXPECT_EQ(texts_of(WireSpec::Protocol::etcd, traffic),
            (Texts{"append_entries (term 2, 1 entry, after index 3 of term 1, commit 3)",
                   "append_entries (term 2, 1 entry, after index 4 of term 2, commit 4)"}));
}

TEST(Decoders, etcd_skips_the_data_of_a_snapshot) {
  const auto post = [](const char* path, const std::string& body) {
    return fmt::format("POST {} HTTP/1.1\r\nContent-Length: {}\r\n\r\n{}", path, body.size(), body);
  };
  const Traffic traffic{
      {kClient,
       post("/raft/snapshot",
            with_length("\x08\x07\x20\x05\x4a\x06\x12\x04\x10\x09\x18\x04") + "a database")},
      {kServer, "HTTP/1.1 204 No Content\r\n\r\n"},
      {kClient, post("/raft", "\x08\x06\x20\x05\x50\x01")}};
  EXPECT_EQ(texts_of(WireSpec::Protocol::etcd, traffic),
            (Texts{"install_snapshot (term 5, up to index 9 of term 4)",
                   "request_vote_reply (term 5, denied)"}));
}

// A msgpack map whose values have one byte each.
std::string small_map(const std::map<std::string, int>& fields) {
  std::string bytes(1, static_cast<char>(0x80 + fields.size()));
  for (const auto& [key, value] : fields)
    bytes += static_cast<char>(0xa0 + key.size()) + key + static_cast<char>(value);
  return bytes;
}

TEST(Decoders, hashicorp_pairs_replies_with_their_requests) {
  enum : int { kNil = 0xc0, kFalse = 0xc2, kTrue };
  const std::string request = small_map(
      {{"Term", 3}, {"LastLogIndex", 8}, {"LastLogTerm", 2}, {"Configuration", kNil}, {"Size", 4}});
  const Traffic traffic{{kClient, "\x01\x02" + request + "data\x01" + request},
                        {kServer, "\xa0" + small_map({{"Term", 3}, {"Success", kTrue}}) + "\xa0" +
                                      small_map({{"Term", 4}, {"Granted", kFalse}})}};
  EXPECT_EQ(texts_of(WireSpec::Protocol::hashicorp, traffic, 1),
            (Texts{"install_snapshot (term 3, up to index 8 of term 2)",
                   "request_vote (term 3, up to index 8 of term 2)",
                   "install_snapshot_reply (term 3, up to index 8)",
                   "request_vote_reply (term 4, denied)"}));
  EXPECT_EQ(texts_of(WireSpec::Protocol::hashicorp, traffic, 4), Texts{});
}

TEST(Decoders, ovsdb_denies_a_vote_by_naming_another_server) {
  const std::string reply =
      R"({"method":"vote_reply","params":[{"comment":"\"}\\","term":2,"to":"a","vote":)";
  const Traffic traffic{
      {kServer, reply + R"("a"}]}{"id":"echo","result":[]})" + reply + R"("b"}]})"}};
  EXPECT_EQ(texts_of(WireSpec::Protocol::ovsdb, traffic),
            (Texts{"request_vote_reply (term 2, granted)", "request_vote_reply (term 2, denied)"}));
}

TEST(Decoders, do_not_guess) {
  using enum WireSpec::Protocol;
  for (const WireSpec::Protocol protocol : {etcd, hashicorp, ovsdb}) {
    for (const char* bytes :
         {"\x16\x03\x01", "GET /raft/stream/new HTTP/1.1\r\n\r\n",
          "GET / HTTP/1.1\r\nX-Server-Version: 4.0\r\n\r\n", R"({"method":"new","params":[{}]})"})
      EXPECT_THROW(texts_of(protocol, {{kClient, bytes}}), Undecodable) << bytes;
  }
  EXPECT_THROW(texts_of(hashicorp, {{kClient, "\x03\x16\x03\x01"}}, 1), Undecodable);
  for (const char* line :
       {"", R"({"type":"vote","term":1})", R"({"type":"heartbeat"})",
        R"({"type":"heartbeat","term":-1})", R"({"type":"heartbeat","term":1,"commit":1})"})
    EXPECT_THROW(read_message_line(line), std::invalid_argument) << line;
}

TEST(TcpStream, reassembles_overlapping_segments_in_any_order_across_the_wrap) {
  std::mt19937 random(1);
  std::string sent(500, '\0');
  std::ranges::generate(sent, [&] { return static_cast<char>(random()); });
  TcpStream stream(UINT32_MAX - 200);
  std::string read;
  for (int segments = 0; segments < 10'000; ++segments) {
    const auto at = static_cast<std::uint32_t>(random() % sent.size());
    read += stream.add(stream.first_seq() + at, sent.substr(at, random() % 40));
  }
  EXPECT_EQ(read, sent);
}

TEST(WireTap, forgets_closed_connections_and_keeps_idle_ones) {
  WireTap tap({1}, 80, built_in(WireSpec::Protocol::ovsdb));
  const auto accept = [&tap](std::uint16_t port, std::uint8_t flags) {
    tap.on_packet({{1}, {2}, 80, port, Segment{.ack = 5, .flags = flags}}, "",
                  std::chrono::seconds(port));
  };
  for (std::uint16_t port = 1000; port < 3000; ++port) {
    accept(port, Segment::kSyn | Segment::kAck);
    if (port > 1000) accept(port, Segment::kFin);
  }
  EXPECT_LT(tap.connections(), 200U);
  const auto news =
      tap.on_packet({{2}, {1}, 1000, 80, Segment{.seq = 5}},
                    R"({"method":"become_leader","params":[{"term":2}]})", std::chrono::hours(1));
  EXPECT_EQ(news.messages.size(), 1U);
}

}  // namespace
}  // namespace node::decoders
