// SPDX-License-Identifier: Apache-2.0
// The traffic of one connection: a byte for the protocol, and then pieces, each with a byte for its
// side and one for its size.
#include "node/wire/decoders/decoder.h"
#include "tests/fuzz/fuzz.h"

namespace {

using namespace node::decoders;

// Nothing if the connection is undecodable.
std::optional<std::vector<node::WireMessage>> decode(fuzz::Input input, std::size_t step) try {
  const auto decoder =
      behind_preamble(-1, built_in(static_cast<node::WireSpec::Protocol>(1 + input.below(4)))({}));
  Decoded out;
  while (!input.empty()) {
    const Side from = input.flag() ? kServer : kClient;
    const std::string_view piece = input.bytes(input.byte());
    for (std::size_t at = 0; at < piece.size(); at += step)
      decoder->feed(from, piece.substr(at, step), out);
  }
  return out.messages;
} catch (const Undecodable&) {
  return std::nullopt;
}

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto whole = decode({data, size}, UINT8_MAX);
  const auto in_parts = decode({data, size}, 7);
  fuzz::must(!whole || !in_parts || *whole == *in_parts,
             "the messages do not depend on the segments");
  try {
    fuzz::must(!text_of(read_message_line(fuzz::text_of(data, size))).empty(),
               "a message has a text");
  } catch (const Undecodable&) {
    return 0;
  } catch (const std::invalid_argument&) {
    return 0;
  }
  return 0;
}
