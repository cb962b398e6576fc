// SPDX-License-Identifier: Apache-2.0
// HTTP/1.1. Responses come in the order of their requests.
#include <deque>
#include <utility>

#include "node/decoders/http_stream.h"
#include "node/rpc/framings/framing.h"

namespace node::rpc {
namespace {

using decoders::HttpStream;

class Http final : public Framing {
 public:
  explicit Http(Encodings encodings) : encodings_(std::move(encodings)) {}

  void feed(Side from, std::string_view bytes, Frames& out) override {
    on_events(from, ways_.at(from).http.feed(bytes), out);
  }
  void close(Side from, Frames& out) override { on_events(from, ways_.at(from).http.close(), out); }

 private:
  struct Direction {
    HttpStream http;
    std::optional<Frame> frame{};  // whose body is arriving
    bool is_error = false;
    std::string body{};  // if the encoding needs it whole
  };

  void on_events(Side from, const std::vector<HttpStream::Event>& events, Frames& out) {
    Direction& way = ways_.at(from);
    for (const HttpStream::Event& event : events) {
      if (event.kind == HttpStream::Event::kHead) begin(from, event);
      if (!way.frame || event.kind == HttpStream::Event::kHead) continue;
      const bool is_whole =
          event.kind == HttpStream::Event::kEnd ? end_body(from) : add_to_body(from, event.body);
      if (!is_whole) continue;
      // The text of an error need not be in the encoding.
      if (way.is_error) way.frame->problem.clear();
      out.push_back(*std::exchange(way.frame, {}));
    }
  }

  void begin(Side from, const HttpStream::Event& head) {
    constexpr std::size_t kMaxOpenRequests = 1000;
    Direction& way = ways_.at(from);
    way.frame.reset();
    way.body.clear();
    encodings_.at(from)->drop_unfinished();
    if (from == kClient) {
      if (paths_.size() == kMaxOpenRequests) throw Undecodable("requests get no responses");
      paths_.push_back(head.path.substr(0, head.path.find('?')));
      way.frame = {Frame::Role::request, paths_.back(), answered_ + paths_.size()};
    } else if (head.status >= HTTP_STATUS_OK && !paths_.empty()) {
      way.frame = {Frame::Role::reply, paths_.front(), ++answered_};
      way.is_error = head.status >= HTTP_STATUS_MULTIPLE_CHOICES;
      paths_.pop_front();
    }
    if (way.frame && !head.header.empty() && head.header != "identity")
      mark_compressed(*way.frame, head.header);
  }

  // A receiver that decodes from the socket acts at the end of the value, which may come before
  // the last chunk or the close. So the message counts from there.
  bool add_to_body(Side from, std::string_view bytes) {
    Direction& way = ways_.at(from);
    Frame& frame = way.frame.value();
    if (!frame.problem.empty()) return true;
    if (!encodings_.at(from)->delimits_values()) {
      decoders::append_bounded(way.body, bytes);
      return false;
    }
    try {
      std::optional<Tree> value = encodings_.at(from)->take(bytes);
      if (!value) return false;
      frame.body = *std::move(value);
      return true;
    } catch (const Undecodable& error) {
      frame.problem = error.what();
      return true;
    }
  }

  bool end_body(Side from) {
    Direction& way = ways_.at(from);
    Frame& frame = way.frame.value();
    Encoding& encoding = *encodings_.at(from);
    if (encoding.drop_unfinished()) frame.problem = "a body ends within a value";
    if (!encoding.delimits_values() && !way.is_error && frame.problem.empty())
      read_body(frame, encoding, way.body, {frame.name, from == kServer});
    return true;
  }

  static constexpr const char* kCompressionHeader = "Content-Encoding";
  Encodings encodings_;
  std::array<Direction, 2> ways_{
      {{{HTTP_REQUEST, kCompressionHeader}}, {{HTTP_RESPONSE, kCompressionHeader}}}};
  std::deque<std::string> paths_;  // of the open requests
  std::uint64_t answered_ = 0;
};

}  // namespace

std::unique_ptr<Framing> http_framing(Encodings encodings) {
  return std::make_unique<Http>(std::move(encodings));
}

}  // namespace node::rpc
