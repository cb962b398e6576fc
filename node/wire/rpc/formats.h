// SPDX-License-Identifier: Apache-2.0
// The encodings and the framings, in the order in which the survey tries them. The parser of kind
// files reads these tables at compile time, so that it links no decoder.
#pragma once

#include <algorithm>
#include <array>
#include <memory>
#include <string_view>

namespace node::rpc {

class Encoding;
class Framing;
using Encodings = std::array<std::unique_ptr<Encoding>, 2>;  // by the side that sends

std::unique_ptr<Encoding> json_encoding();
std::unique_ptr<Encoding> gob_encoding();
std::unique_ptr<Encoding> msgpack_encoding();
std::unique_ptr<Framing> grpc_framing(Encodings encodings);
std::unique_ptr<Framing> http_framing(Encodings encodings);
std::unique_ptr<Framing> net_rpc_framing(Encodings encodings);
std::unique_ptr<Framing> lines_framing(Encodings encodings);
std::unique_ptr<Framing> stream_framing(Encodings encodings);

// The values that an encoding produces. A framing that takes one of these takes the later ones too.
enum class Values : unsigned char { any, self_delimiting, text };

struct EncodingTraits {
  std::string_view name;
  Values values = Values::any;
  bool needs_schema = false;
};
struct FramingTraits {
  std::string_view name;
  Values takes = Values::any;
  bool pairs_replies = false;  // with their requests, so that the bodies need no id
  bool has_prefix = false;
};
template <class Traits, class Make>
struct Format {
  Traits traits;
  Make* make;  // null if it needs a schema or a prefix: see CallReader
};

inline constexpr auto kEncodings = std::to_array<Format<EncodingTraits, decltype(json_encoding)>>({
    {{.name = "protobuf", .needs_schema = true}, nullptr},
    {{"json", Values::text}, json_encoding},
    {{"gob", Values::self_delimiting}, gob_encoding},
    {{"msgpack", Values::self_delimiting}, msgpack_encoding},
});
inline constexpr auto kFramings = std::to_array<Format<FramingTraits, decltype(grpc_framing)>>({
    {{"grpc"}, grpc_framing},
    {{.name = "http", .pairs_replies = true}, http_framing},
    {{.name = "net_rpc", .takes = Values::self_delimiting, .pairs_replies = true}, net_rpc_framing},
    {{"lines", Values::text}, lines_framing},
    {{.name = "length_prefix", .has_prefix = true}, nullptr},
    // Last, since the bytes of a prefix may pass for small numbers of msgpack.
    {{"stream", Values::self_delimiting}, stream_framing},
});

template <class Traits, class Make, std::size_t Size>
consteval std::array<Traits, Size> traits_in(const std::array<Format<Traits, Make>, Size>& table) {
  std::array<Traits, Size> all;
  std::ranges::transform(table, all.begin(), &Format<Traits, Make>::traits);
  return all;
}
inline constexpr auto kEncodingTraits = traits_in(kEncodings);
inline constexpr auto kFramingTraits = traits_in(kFramings);

// The size of the table if no row has the name.
constexpr std::size_t place_in(const auto& table, std::string_view name) {
  const auto row = std::ranges::find(table, name, [](const auto& one) { return one.name; });
  return static_cast<std::size_t>(row - table.begin());
}
template <class Traits, std::size_t Size>
constexpr Traits named_in(const std::array<Traits, Size>& table, std::string_view name) {
  return place_in(table, name) < Size ? table[place_in(table, name)] : Traits{};
}

}  // namespace node::rpc
