// SPDX-License-Identifier: Apache-2.0
// Go's net/rpc: each call is two values, a header and a body. Replies may come in any order, and
// repeat the header's Seq. rpc.DialHTTP begins with a CONNECT request.
#include <utility>

#include "node/wire/rpc/framings/framing.h"

namespace node::rpc {
namespace {

class NetRpc final : public Framing {
 public:
  explicit NetRpc(Encodings encodings) : encodings_(std::move(encodings)) {}

  void feed(Side from, std::string_view bytes, Frames& out) override {
    Direction& way = ways_.at(from);
    std::string after_greeting;
    if (!way.is_past_greeting) bytes = after_greeting = skip_greeting(from, bytes);
    while (std::optional<Tree> value = encodings_.at(from)->take(bytes)) {
      if (way.header) {
        out.push_back(frame_of(from, *std::exchange(way.header, {}), *std::move(value)));
      } else if (value->find("ServiceMethod") != nullptr) {
        way.header = std::move(value);
      } else {
        throw Undecodable("it is not net/rpc");
      }
    }
  }

 private:
  struct Direction {
    std::string greeting;
    bool is_past_greeting = false;
    std::optional<Tree> header;
  };

  // Returns the bytes that follow the head of the CONNECT request or of its response, if any.
  std::string skip_greeting(Side from, std::string_view bytes) {
    Direction& way = ways_.at(from);
    const std::string_view start = from == kClient ? "CONNECT " : "HTTP/1.";
    decoders::append_bounded(way.greeting, bytes);
    if (start.starts_with(way.greeting)) return {};
    if (way.greeting.starts_with(start)) {
      const std::size_t end = std::min(way.greeting.find("\n\n"), way.greeting.find("\n\r\n"));
      if (end == std::string::npos) return {};
      way.greeting.erase(0, way.greeting.find('\n', end + 1) + 1);
    }
    way.is_past_greeting = true;
    return std::exchange(way.greeting, {});
  }

  static Frame frame_of(Side from, const Tree& header, Tree body) {
    const Tree* seq = header.find("Seq");
    return {from == kClient ? Frame::Role::request : Frame::Role::reply,
            header.text_at("ServiceMethod"),
            1 + static_cast<std::uint64_t>(seq != nullptr ? seq->number : 0),
            header.text_at("Error").empty() ? std::move(body) : Tree{}};
  }

  Encodings encodings_;
  std::array<Direction, 2> ways_;
};

}  // namespace

std::unique_ptr<Framing> net_rpc_framing(Encodings encodings) {
  return std::make_unique<NetRpc>(std::move(encodings));
}

}  // namespace node::rpc
