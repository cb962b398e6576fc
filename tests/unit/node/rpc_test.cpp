// SPDX-License-Identifier: Apache-2.0
// Framings and encodings. tests/servers/own_raft_test.py runs each on a real server.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/wire/rpc/calls.h"
#include "node/wire/rpc/framings/grpc.h"
#include "proxy/wire/base64.h"
#include "tests/unit/node/allocation_meter.h"

namespace node::rpc {
namespace {

using namespace std::string_literals;
using testing::ElementsAre, testing::HasSubstr;
using RpcPieces = std::vector<std::pair<Side, std::string>>;  // an empty one closes its side

// "NAME BODY", and for a reply " to REQUEST". It reads the pieces whole, and again byte by byte.
std::vector<std::string> calls_in(const RpcSpec& spec, const RpcPieces& pieces) {
  std::array<std::vector<std::string>, 2> texts;
  for (const bool by_byte : {false, true}) {
    CallReader reader(spec);
    const auto connection = reader.open({});
    const auto add = [&](const std::vector<Call>& calls) {
      for (const Call& call : calls)
        texts.at(by_byte ? 1 : 0)
            .push_back(fmt::format("{} {}{}", call.name,
                                   call.problem.empty() ? json_of(call.body) : call.problem,
                                   call.request ? " to " + call.request->body.text_at("n") : ""));
    };
    for (const auto& [from, bytes] : pieces) {
      if (bytes.empty()) add(connection->close(from));
      const std::size_t step = by_byte ? 1 : bytes.size();
      for (std::size_t at = 0; at < bytes.size(); at += step)
        add(connection->feed(from, bytes.substr(at, step)));
    }
  }
  EXPECT_EQ(texts[0], texts[1]);
  return texts[0];
}

TEST(Rpc, a_body_may_have_many_messages_in_any_framing) {
  const std::string one = R"({"type":"vote","term":5})";
  const std::string packed = msgpack_of(parse_json(one));
  for (const auto& [encoding, value] : {std::pair("json", one), {"msgpack", packed}}) {
    const std::string body = fmt::format("{0}{0}{0}{0}{0}", value);
    const std::string post =
        fmt::format("POST /r HTTP/1.1\r\nContent-Length: {}\r\n\r\n", body.size());
    EXPECT_EQ(calls_in({.framing = "http", .encoding = encoding}, {{kClient, post + body}}),
              std::vector(5, "/r vote " + one));
    const std::string prefix = "\0\0\0"s + static_cast<char>(body.size());
    EXPECT_EQ(
        calls_in({.framing = "length_prefix", .encoding = encoding}, {{kClient, prefix + body}}),
        std::vector(5, "vote " + one));
  }
}

TEST(Rpc, a_reply_may_have_the_name_of_its_request) {
  const std::string ask = R"({"n":1,"request_vote":{"Term":2,"LastLogIndex":1}})";
  const std::string yes = R"({"request_vote":{"Term":2,"VoteGranted":true}})";
  const std::string no = R"({"request_vote":{"Term":2}})";
  const RpcSpec spec{.framing = "lines", .encoding = "json"};
  EXPECT_THAT(calls_in(spec, {{kClient, ask}, {kServer, yes}, {kClient, ask}, {kServer, no}}),
              ElementsAre("request_vote " + ask, "request_vote reply " + yes + " to 1",
                          "request_vote " + ask, "request_vote reply " + no + " to 1"));
  // Both ends of one connection may be candidates.
  EXPECT_THAT(calls_in(spec, {{kClient, ask}, {kServer, ask}}),
              ElementsAre("request_vote " + ask, "request_vote " + ask));
}

TEST(Rpc, a_long_list_of_bytes_is_one_value) {
  const std::vector<int> bytes(Budget::kMaxValues + 1, 'a');
  const std::string text(bytes.size(), 'a');
  EXPECT_EQ(parse_json(fmt::format("[[{}]]", fmt::join(bytes, ","))).text_at("0"), text);
  EXPECT_EQ(msgpack_encoding()->read("\x91\xdd\x00\x07\xa1\x21"s + text, {}).text_at("0"), text);
  const std::string numbers = fmt::format("[{},256]", fmt::join(std::vector(300, 7), ","));
  EXPECT_EQ(json_of(parse_json(numbers)), numbers);
}

TEST(Rpc, json_is_the_same_whichever_parser_reads_it) {
  const std::string values = R"([null,true,-1,18446744073709551615,2.0,0.5,"a\u00e9\n",{"k":[]}])";
  const std::string read = json_of(parse_json(values));
  EXPECT_EQ(read, R"([null,true,-1,-1,2,"0.5","aé\n",{"k":[]}])");
  EXPECT_EQ(json_of(parse_json("\xEF\xBB\xBF" + values)), read);
  EXPECT_EQ(json_of(parse_json(values + std::string(9 << 20, ' '))), read);
  EXPECT_EQ(json_of(parse_json("[1" + std::string(30, '0') + "," + values + "]")),
            "[\"1e+30\"," + read + "]");
  for (const char* broken : {"", "[1,]", "[1] 2", "\"\xff\""})
    EXPECT_THROW(parse_json(broken), Undecodable) << broken;
}

// Go 1.19's encoder wrote these: two headers of net/rpc, each with its arguments. The first entry
// has an interface within an interface, whose types are defined in the middle of the value.
TEST(Rpc, gob_as_go_writes_it) {
  const char* const recorded =
      "L/+BAwEBB1JlcXVlc3QB/4IAAQIBDVNlcnZpY2VNZXRob2QBDAABA1NlcQEGAAAAGf+CARJSYWZ0LkFwcGVuZEVudH"
      "JpZXMBBwBM/4MDAQEEQXJncwH/hAABBQEEVGVybQEEAAEMUHJldkxvZ0luZGV4AQQAAQdFbnRyaWVzAf+IAAEFUmF0"
      "aW8BCAABBERvbmUBAgAAABv/hwIBAQxbXW1haW4uRW50cnkB/4gAAf+GAAAo/4UDAQEFRW50cnkB/4YAAQIBBFRlcm"
      "0BBAABB0NvbW1hbmQBEAAAAEn/hAH+AlgBAQECAQQBB21haW4uT3D/iQMBAQJPcAH/igABBAEDS2V5AQwAAQRUYWdz"
      "Af+MAAEFSW5uZXIBEAABAkF0Af+OAAAAHv+LBAEBDm1hcFtzdHJpbmddaW50Af+MAAEMAQQAABD/jQUBAQRUaW1lAf"
      "+OAAAASv+KLwEBawEBAWECAQptYWluLklubmVy/48DAQEFSW5uZXIB/5AAAQEBA0FueQEQAAAADv+QCgEDaW50BAIA"
      "CgAAAAEGAAH+4D8AGf+CARJSYWZ0LkFwcGVuZEVudHJpZXMBCAAF/4QBCAA=";
  const std::string stream =
      "CONNECT /_goRPC_ HTTP/1.0\n\n" + squall::from_base64(recorded).value();
  EXPECT_THAT(
      calls_in({.framing = "net_rpc", .encoding = "gob"}, {{kClient, stream}}),
      ElementsAre(R"(Raft.AppendEntries {"Term":300,"PrevLogIndex":-1,"Entries":[{"Term":2,)"
                  R"("Command":{"Key":"k","Tags":{"a":1},"Inner":{"Any":5,"@type":"Inner"},)"
                  R"("At":null,"@type":"Op"}},{"Term":3,"Command":null}],"Ratio":"0.5",)"
                  R"("Done":false,"@type":"Args"})",
                  R"(Raft.AppendEntries {"Term":4,"PrevLogIndex":0,"Entries":[],"Ratio":null,)"
                  R"("Done":false,"@type":"Args"})"));
}

TEST(Rpc, a_response_of_http_counts_from_the_end_of_its_value) {
  const RpcSpec spec{.framing = "http", .encoding = "json"};
  const std::string post = "POST /n2/vote HTTP/1.1\r\nContent-Length: 7\r\n\r\n{\"n\":1}";
  EXPECT_THAT(calls_in(spec, {{kClient, post}, {kServer, "HTTP/1.0 200 OK\r\n\r\n{\"ok\":true}"}}),
              ElementsAre(R"(/*/vote {"n":1})", R"(/*/vote reply {"ok":true} to 1)"));
  const std::string error = "HTTP/1.1 503 Busy\r\nContent-Length: 4\r\n\r\nbusy";
  EXPECT_EQ(calls_in(spec, {{kClient, post}, {kServer, error}}).back(), "/*/vote reply null to 1");
  const std::string packed = "HTTP/1.1 200 OK\r\ncontent-encoding: gzip\r\n\r\n\x1f\x8b";
  EXPECT_THAT(calls_in(spec, {{kClient, post}, {kServer, packed}}).back(),
              HasSubstr("compressed (gzip)"));
}

TEST(Rpc, an_offered_upgrade_and_a_health_check_leave_http_readable) {
  const RpcSpec spec{.framing = "http", .encoding = "json"};
  const std::string offer =
      "POST /vote HTTP/1.1\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n"
      "Content-Length: 7\r\n\r\n{\"n\":1}";
  const std::string head = "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\n";
  EXPECT_THAT(calls_in(spec, {{kClient, offer + "HEAD /vote HTTP/1.1\r\n\r\n" + offer},
                              {kServer, head + "{}" + head + head + "{}"}}),
              ElementsAre(R"(/vote {"n":1})", R"(/vote {"n":1})", "/vote reply {} to 1",
                          "/vote reply {} to 1"));
  const std::string taken = "HTTP/1.1 101 OK\r\nConnection: Upgrade\r\nUpgrade: h2c\r\n\r\n";
  EXPECT_THROW(calls_in(spec, {{kClient, offer}, {kServer, taken}}), Undecodable);
}

std::string http2_frame(char type, char flags, char stream, const std::string& payload) {
  return with_length32(payload).substr(1, 3) + type + flags + "\0\0\0"s + stream + payload;
}

TEST(Rpc, grpc_pairs_by_stream_and_reads_a_reply_that_crosses_a_cancellation) {
  const auto data = [](char stream, const std::string& json, char is_compressed = 0) {
    return http2_frame(0, 0, stream, is_compressed + with_length32(json));
  };
  const std::string path = "\x44\x07/R/Vote";  // a literal that enters HPACK's table as 62
  const std::string cancel = http2_frame(3, 0, 1, "\0\0\0\x08"s);
  EXPECT_THAT(calls_in({.framing = "grpc", .encoding = "json"},
                       {{kClient, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + http2_frame(1, 4, 1, path) +
                                      data(1, R"({"n":1})") + http2_frame(1, 4, 3, "\xbe") +
                                      data(3, R"({"n":2})") + cancel},
                        {kServer, data(3, "{}") + data(1, "{}") + data(3, "zip", 1)}}),
              ElementsAre(R"(Vote {"n":1})", R"(Vote {"n":2})", "Vote reply {} to 2",
                          "Vote reply {} to 1", HasSubstr("compressed")));
}

TEST(Rpc, a_prefix_has_a_type_and_a_length_in_any_order) {
  const std::string body = "\x81\xa1n\x05";
  for (const auto& [prefix, counts, head] :
       {std::tuple<std::vector<std::string>, std::string, std::string>{
            {"type8", "varint"}, "body", "\7\4"},
        {{"length16le", "type8"}, "rest", "\5\0\7"s},
        {{"length32", "skip8", "type16"}, "all", "\0\0\0\x0b?\0\7"s}}) {
    EXPECT_THAT(calls_in({"length_prefix", prefix, counts, "msgpack"}, {{kClient, head + body}}),
                ElementsAre(R"(7 {"n":5})"));
  }
}

TEST(Rpc, a_reply_with_an_id_finds_its_request_out_of_order) {
  const std::string requests = R"({"method":"vote","id":1,"n":1})"
                               "\n"
                               R"({"method":"vote","id":2,"n":2})"
                               "\n";
  EXPECT_THAT(calls_in({.framing = "lines", .encoding = "json"},
                       {{kClient, requests}, {kServer, R"({"id":2,"result":{}})"}, {kServer, ""}})
                  .back(),
              testing::EndsWith(" to 2"));
}

TEST(Rpc, zero_is_an_id_of_json_rpc_and_an_error_has_one_too) {
  const std::string requests = R"({"method":"vote","id":0,"n":1}{"method":"vote","id":1,"n":2})";
  EXPECT_THAT(
      calls_in(
          {.framing = "lines", .encoding = "json"},
          {{kClient, requests}, {kServer, R"({"id":1,"error":{"code":-1}}{"id":0,"result":{}})"}}),
      ElementsAre(testing::_, testing::_, testing::EndsWith(" to 2"), testing::EndsWith(" to 1")));
}

TEST(Rpc, a_reply_that_is_a_request_of_the_rpc_layer_repeats_no_id) {
  const RpcSpec spec{.framing = "lines", .encoding = "json"};
  for (const char* envelope :
       {R"([0,7,"Deliver",[{}]])", R"({{"method":"Deliver","id":7,"params":{}}})"}) {
    CallReader reader(spec);
    const auto wrapped = [envelope](const char* message) {
      return fmt::format(fmt::runtime(envelope), message);
    };
    reader.open({{2}, kClient})->feed(kClient, wrapped(R"({"type":"Append","term":2})"));
    const Call reply = reader.open({{2}, kServer})
                           ->feed(kClient, wrapped(R"({"type":"AppendResp","term":2,"match":8})"))
                           .at(0);
    EXPECT_EQ(reply.name, "Deliver AppendResp");
    EXPECT_EQ(reply.request, nullptr);
  }
}

TEST(Rpc, a_line_counts_from_its_last_bracket) {
  const RpcSpec spec{.framing = "lines", .encoding = "json"};
  EXPECT_THAT(calls_in(spec, {{kClient, "hello\nvote: {\"n\":1}"}}),
              ElementsAre(R"(vote {"n":1})"));
  EXPECT_THAT(calls_in(spec, {{kClient, "vote {\"n\":\nvote {\"n\":2}\nVOTE 3 n1\n"}}),
              ElementsAre(HasSubstr("ends within"), R"(vote {"n":2})", HasSubstr("no JSON")));
}

TEST(Rpc, a_query_has_fields_and_a_reply_may_be_a_scalar) {
  const RpcSpec spec{.framing = "http", .encoding = "json"};
  EXPECT_THAT(calls_in(spec, {{kClient, "GET /vote?n=1&by=a%26b+c&dry=False HTTP/1.1\r\n\r\n"},
                              {kServer, "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\ntrue"}}),
              ElementsAre(R"(/vote {"n":1,"by":"a&b c","dry":false})",
                          R"(/vote reply {"result":true} to 1)"));
  EXPECT_THAT(calls_in(spec, {{kClient, "GET /vote HTTP/1.1\r\nX-Term: 3\r\n\r\n"}}),
              ElementsAre(HasSubstr("neither a body nor a query")));
}

// message M { map<string, string> m = 1; }
TEST(Rpc, the_order_of_a_protobuf_map_is_no_content) {
  const auto part = [](char tag, const std::string& bytes) {
    return std::string{static_cast<char>(tag << 3 | 2), static_cast<char>(bytes.size())} + bytes;
  };
  const std::string entry = part(1, "MEntry") + part(2, part(1, "key") + "\x18\1\x20\1\x28\x09") +
                            part(2, part(1, "value") + "\x18\2\x20\1\x28\x09") + part(7, "\x38\1");
  const std::string field = part(1, "m") + "\x18\1\x20\3\x28\x0b" + part(6, ".M.MEntry");
  const Schema schema(
      part(1, part(1, "m.proto") + part(4, part(1, "M") + part(2, field) + part(3, entry))));
  const auto pair = [&](const char* key, const char* value) {
    return part(1, part(1, key) + part(2, value));
  };
  EXPECT_EQ(json_of(schema.decode(".M", pair("b", "old") + pair("a", "1") + pair("b", "2"))),
            R"({"m":[{"key":"a","value":"1"},{"key":"b","value":"2"}]})");
  EXPECT_EQ(schema.decode(".M", pair("a", "\xff")).text_at("m.0.value"), "\xff");
}

TEST(Rpc, an_envelope_is_opened) {
  const std::string line =
      R"({"type":"vote","payload":")" + squall::base64_of(R"({"term":3})") + "\"}";
  EXPECT_THAT(calls_in({.framing = "stream", .encoding = "json"}, {{kClient, line}}),
              ElementsAre(R"(vote {"type":"vote","payload":{"term":3}})"));
}

TEST(Rpc, claimed_sizes_and_depths_cost_no_memory) {
  const AllocationMeter meter;
  const std::string huge_list = "\xdd\xff\xff\xff\xff";
  std::string_view bytes = huge_list;
  EXPECT_FALSE(msgpack_encoding()->take(bytes));
  EXPECT_THROW(msgpack_encoding()->read(std::string(5000, '\x91'), {}), Undecodable);
  EXPECT_THROW(json_encoding()->read(std::string(5000, '['), {}), Undecodable);
  EXPECT_THROW(gob_encoding()->read("\xf8\x7f\xff\xff\xff\xff\xff\xff\xff", {}), Undecodable);
  EXPECT_LT(meter.total(), 100'000U);
  EXPECT_THROW(msgpack_encoding()->read("\xdd\0\x10\0\0"s + std::string(1 << 20, '\xc0'), {}),
               Undecodable);
}

}  // namespace
}  // namespace node::rpc
