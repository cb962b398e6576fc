// SPDX-License-Identifier: Apache-2.0
// The traffic of a server with a common RPC layer: a byte each for the framing and the encoding,
// and then pieces, each with a byte for its side and one for its size. The same bytes also serve as
// a schema, and as a reply to each kind of client.
#include "node/client/exchange.h"
#include "node/client/outcome.h"
#include "node/wire/rpc/rpc_decoder.h"
#include "node/wire/rpc/survey.h"
#include "tests/fuzz/fuzz.h"

namespace {

using namespace node::rpc;

// protoc's FileDescriptorSet of node/adapters/example/example.proto
constexpr const char* kSchema =
    "Cs8HCg1leGFtcGxlLnByb3RvEgdleGFtcGxlIokBCgtWb3RlUmVxdWVzdBISCgR0ZXJtGAEgASgEUgR0ZXJtEhwKCW"
    "NhbmRpZGF0ZRgCIAEoCVIJY2FuZGlkYXRlEiQKDmxhc3RfbG9nX2luZGV4GAMgASgEUgxsYXN0TG9nSW5kZXgSIgoN"
    "bGFzdF9sb2dfdGVybRgEIAEoBFILbGFzdExvZ1Rlcm0iOQoJVm90ZVJlcGx5EhIKBHRlcm0YASABKARSBHRlcm0SGA"
    "oHZ3JhbnRlZBgCIAEoCFIHZ3JhbnRlZCI1CgVFbnRyeRISCgR0ZXJtGAEgASgEUgR0ZXJtEhgKB2NvbW1hbmQYAiAB"
    "KAlSB2NvbW1hbmQixgEKDUFwcGVuZFJlcXVlc3QSEgoEdGVybRgBIAEoBFIEdGVybRIWCgZsZWFkZXIYAiABKAlSBm"
    "xlYWRlchIdCgpwcmV2X2luZGV4GAMgASgEUglwcmV2SW5kZXgSGwoJcHJldl90ZXJtGAQgASgEUghwcmV2VGVybRIo"
    "CgdlbnRyaWVzGAUgAygLMg4uZXhhbXBsZS5FbnRyeVIHZW50cmllcxIjCg1sZWFkZXJfY29tbWl0GAYgASgEUgxsZW"
    "FkZXJDb21taXQiXAoLQXBwZW5kUmVwbHkSEgoEdGVybRgBIAEoBFIEdGVybRIYCgdzdWNjZXNzGAIgASgIUgdzdWNj"
    "ZXNzEh8KC3JldHJ5X2FmdGVyGAMgASgEUgpyZXRyeUFmdGVyIk0KB1JlcXVlc3QSEAoDa2V5GAEgASgJUgNrZXkSFA"
    "oFdmFsdWUYAiABKAlSBXZhbHVlEhoKCGV4cGVjdGVkGAMgASgJUghleHBlY3RlZCIzCgVSZXBseRIUCgVlcnJvchgB"
    "IAEoCVIFZXJyb3ISFAoFdmFsdWUYAiABKAlSBXZhbHVlMn4KBFJhZnQSNwoLUmVxdWVzdFZvdGUSFC5leGFtcGxlLl"
    "ZvdGVSZXF1ZXN0GhIuZXhhbXBsZS5Wb3RlUmVwbHkSPQoNQXBwZW5kRW50cmllcxIWLmV4YW1wbGUuQXBwZW5kUmVx"
    "dWVzdBoULmV4YW1wbGUuQXBwZW5kUmVwbHkygwEKBVN0b3JlEicKA0dldBIQLmV4YW1wbGUuUmVxdWVzdBoOLmV4YW"
    "1wbGUuUmVwbHkSJwoDUHV0EhAuZXhhbXBsZS5SZXF1ZXN0Gg4uZXhhbXBsZS5SZXBseRIoCgRTd2FwEhAuZXhhbXBs"
    "ZS5SZXF1ZXN0Gg4uZXhhbXBsZS5SZXBseWIGcHJvdG8z";

// Nothing if the connection is undecodable.
std::optional<std::vector<node::WireMessage>> decode(const node::RpcSpec& spec,
                                                     const Traffic& traffic, std::size_t step) try {
  const auto decoder = rpc_decoders(spec)({});
  node::decoders::Decoded out;
  for (const Piece& piece : traffic)
    for (std::size_t at = 0; at < piece.bytes.size(); at += step)
      decoder->feed(piece.from, std::string_view(piece.bytes).substr(at, step), out);
  decoder->close(kServer, out);
  return out.messages;
} catch (const Undecodable&) {
  return std::nullopt;
}

void try_as_traffic(fuzz::Input input) {
  constexpr std::array kFramings{"grpc", "http", "lines", "length_prefix", "net_rpc", "stream"};
  constexpr std::array kEncodings{"json", "gob", "msgpack", "protobuf"};
  node::RpcSpec given{.framing = kFramings.at(input.below(kFramings.size())),
                      .prefix = {},
                      .encoding = kEncodings.at(input.below(kEncodings.size()))};
  if (given.framing == "length_prefix") given.prefix = {"length32"};
  if (given.encoding == "protobuf") given.schema = kSchema;
  Traffic traffic;
  while (!input.empty()) {
    const Side from = input.flag() ? kServer : kClient;
    traffic.push_back({{1}, 0, {}, from, std::string(input.bytes(input.byte()))});
  }
  if (traffic.empty()) return;
  const Validation validation = survey(given, traffic);
  const auto whole = decode(validation.spec, traffic, UINT8_MAX);
  const auto in_parts = decode(validation.spec, traffic, 7);
  fuzz::must(!whole || !in_parts || *whole == *in_parts,
             "the messages do not depend on the segments");
}

void try_as_reply(std::string_view bytes) {
  using Protocol = node::client::Request::Protocol;
  static const node::client::RequestTemplates kClient(
      {.keys = R"({"read":{"grpc":"Get","leader":"a"}})", .schema = kSchema});
  const Tree& read = *kClient.find("read");
  for (const Protocol protocol :
       {Protocol::http, Protocol::grpc, Protocol::redis, Protocol::line, Protocol::frame}) {
    try {
      const auto exchange = node::client::exchange_for(protocol, kClient);
      exchange->begin(kClient.request(read, {}));
      exchange->take_output();
      auto reply = exchange->on_bytes(bytes);
      if (!reply) reply = exchange->on_close();
      if (!reply) continue;
      using node::client::Meaning, node::client::ReplyShapes;
      const node::client::Values none;
      const ReplyShapes shapes(
          {ReplyShapes::Sample("read", Meaning::missing, *reply, none).word()});
      fuzz::must(
          outcome_of({kClient, read, none}, *reply, shapes).kind != node::client::Outcome::Kind::ok,
          "no reply has a value unless its shape is confirmed");
      status_in(read, *reply);
    } catch (const Undecodable&) {
      continue;
    }
  }
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  try_as_traffic({data, size});
  try_as_reply(fuzz::text_of(data, size));
  try {
    const Schema schema(fuzz::text_of(data, size));
    for (const auto& [name, fields] : schema.messages())
      schema.fits(name, fuzz::text_of(data, size));
  } catch (const Undecodable&) {
    return 0;
  }
  return 0;
}
