// SPDX-License-Identifier: Apache-2.0
// HTTP/1.1. Responses come in the order of their requests.
#include <algorithm>
#include <deque>
#include <utility>

#include "node/wire/decoders/http_stream.h"
#include "node/wire/rpc/framings/framing.h"

namespace node::rpc {
namespace {

using decoders::HttpStream;

// Python writes its flags with a capital letter.
Tree typed(const std::string& text) try {
  if (text == "True" || text == "False") return Tree::of_flag(text == "True");
  return parse_json(text);
} catch (const Undecodable&) {
  return Tree::of_text(text);
}

// A query has only texts, so these get the types that they would have in JSON. RFC 3986 leaves its
// form open, and servers read it as an HTML form.
Tree query_of(std::string_view target) {
  Tree query{Tree::Kind::map};
  const auto decoded = [](std::string_view part) {
    std::string text(part);
    std::ranges::replace(text, '+', ' ');
    return percent_decoded(text);
  };
  for (std::size_t at = target.find('?'); at < target.size(); at = target.find('&', at)) {
    ++at;
    const std::string_view pair = target.substr(at, target.find('&', at) - at);
    const std::size_t sign = pair.find('=');
    if (sign == std::string_view::npos) continue;
    query.add(decoded(pair.substr(0, sign)), typed(decoded(pair.substr(sign + 1))));
  }
  return query;
}

// A field of the body goes before a parameter of the same name.
void add_query(const Tree& query, Tree& body) {
  if (query.children.empty()) return;
  if (body.kind == Tree::Kind::null) body.kind = Tree::Kind::map;
  if (body.kind != Tree::Kind::map) return;
  for (const Tree& parameter : query.children)
    if (body.find(parameter.key) == nullptr) body.children.push_back(parameter);
}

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
    Tree query{};
    bool is_at_start = true;  // of the body
    bool needs_whole_body = false;
    bool has_passed_on = false;  // a value of the body
    bool is_spoiled = false;     // its rest cannot be read
    std::string body{};
  };

  void on_events(Side from, const std::vector<HttpStream::Event>& events, Frames& out) {
    Direction& way = ways_.at(from);
    for (const HttpStream::Event& event : events) {
      if (event.kind == HttpStream::Event::kHead) begin(from, event);
      if (!way.frame || event.kind == HttpStream::Event::kHead) continue;
      if (event.kind != HttpStream::Event::kEnd) {
        add_to_body(from, event.body, out);
        continue;
      }
      const std::uint64_t channel = way.frame->channel;
      end_body(from, out);
      // One reply may be the receipt for a whole batch.
      if (from == kServer) out.push_back({.channel = channel, .ends_channel = true});
    }
  }

  static void pass_on(Direction& way, Frame frame, Frames& out) {
    way.has_passed_on = true;
    way.is_spoiled = !frame.problem.empty();
    // The text of an error need not be in the encoding.
    if (frame.is_error) frame.problem.clear();
    add_query(way.query, frame.body);
    out.push_back(std::move(frame));
  }

  void begin(Side from, const HttpStream::Event& head) {
    constexpr std::size_t kMaxOpenRequests = 1000;
    Direction& way = ways_.at(from);
    way.frame.reset();
    way.body.clear();
    way.is_at_start = true;
    way.has_passed_on = way.is_spoiled = false;
    way.needs_whole_body = !encodings_.at(from)->delimits_value_at({});
    way.query = query_of(head.path);
    encodings_.at(from)->drop_unfinished();
    if (from == kClient) {
      if (paths_.size() == kMaxOpenRequests) throw Undecodable("requests get no responses");
      ways_.at(kServer).http.expect_response(!head.is_head_method);
      // Without fields it is a health check, even at the path of a call.
      const bool is_call = !head.is_head_method || !way.query.children.empty();
      paths_.push_back(is_call ? head.path.substr(0, head.path.find('?')) : "");
      if (is_call) way.frame = {Frame::Role::request, paths_.back(), answered_ + paths_.size()};
    } else if (head.status >= HttpStream::kFirstSuccess && !paths_.empty()) {
      ++answered_;
      if (!paths_.front().empty()) {
        way.frame = {Frame::Role::reply, paths_.front(), answered_};
        way.frame->is_error = head.status >= HttpStream::kFirstRedirect;
      }
      paths_.pop_front();
    }
    if (way.frame && !head.header.empty() && head.header != "identity")
      mark_compressed(*way.frame, head.header);
  }

  // A receiver that decodes from the socket acts at the end of the value, which may come before
  // the last chunk or the close. So the message counts from there.
  void add_to_body(Side from, std::string_view bytes, Frames& out) {
    Direction& way = ways_.at(from);
    Frame frame = way.frame.value();
    if (way.is_spoiled) return;
    if (!frame.problem.empty()) return pass_on(way, frame, out);
    if (std::exchange(way.is_at_start, false))
      way.needs_whole_body = !encodings_.at(from)->delimits_value_at(bytes);
    if (way.needs_whole_body) return decoders::append_bounded(way.body, bytes);
    try {
      while (std::optional<Tree> value = encodings_.at(from)->take(bytes)) {
        Frame next = frame;
        next.body = *std::move(value);
        pass_on(way, std::move(next), out);
      }
    } catch (const Undecodable& error) {
      frame.problem = error.what();
      pass_on(way, std::move(frame), out);
    }
  }

  void end_body(Side from, Frames& out) {
    Direction& way = ways_.at(from);
    Frame frame = std::exchange(way.frame, {}).value();
    Encoding& encoding = *encodings_.at(from);
    if (encoding.drop_unfinished()) frame.problem = "a body ends within a value";
    if (way.is_spoiled || (way.has_passed_on && frame.problem.empty())) return;
    if (way.needs_whole_body && !frame.is_error && frame.problem.empty())
      read_body(frame, encoding, way.body, {frame.name, from == kServer});
    pass_on(way, std::move(frame), out);
  }

  static constexpr const char* kCompressionHeader = "Content-Encoding";
  Encodings encodings_;
  std::array<Direction, 2> ways_{{{{HttpStream::kRequests, kCompressionHeader}},
                                  {{HttpStream::kResponses, kCompressionHeader}}}};
  std::deque<std::string> paths_;  // of the open requests; empty for one that is no call
  std::uint64_t answered_ = 0;
};

}  // namespace

std::unique_ptr<Framing> http_framing(Encodings encodings) {
  return std::make_unique<Http>(std::move(encodings));
}

}  // namespace node::rpc
