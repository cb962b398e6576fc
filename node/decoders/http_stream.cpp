// SPDX-License-Identifier: Apache-2.0
#include "node/decoders/http_stream.h"

#include <utility>

#include <strings.h>

#include "node/decoders/decoder.h"

namespace node::decoders {
namespace {

HttpStream& stream_of(http_parser* parser) {
  return *static_cast<HttpStream*>(parser->data);
}

}  // namespace

HttpStream::HttpStream(http_parser_type type, std::string watched_header)
    : watched_header_(std::move(watched_header)) {
  http_parser_init(&parser_, type);
}

// The library limits the size of a head, and may pass each text in several parts.
http_parser_settings HttpStream::callbacks() {
  http_parser_settings all{};
  all.on_url = [](http_parser* parser, const char* text, std::size_t size) {
    stream_of(parser).head_.path.append(text, size);
    return 0;
  };
  all.on_header_field = [](http_parser* parser, const char* text, std::size_t size) {
    HttpStream& self = stream_of(parser);
    if (std::exchange(self.is_in_value_, false)) self.name_.clear();
    self.name_.append(text, size);
    return 0;
  };
  all.on_header_value = [](http_parser* parser, const char* text, std::size_t size) {
    HttpStream& self = stream_of(parser);
    self.is_in_value_ = true;
    if (::strcasecmp(self.name_.c_str(), self.watched_header_.c_str()) == 0)
      self.head_.header.append(text, size);
    return 0;
  };
  all.on_headers_complete = [](http_parser* parser) {
    HttpStream& self = stream_of(parser);
    self.head_.status = parser->status_code;
    self.events_.push_back(std::exchange(self.head_, {}));
    return 0;
  };
  all.on_body = [](http_parser* parser, const char* text, std::size_t size) {
    stream_of(parser).events_.push_back({Event::kBody, {text, size}});
    return 0;
  };
  all.on_message_complete = [](http_parser* parser) {
    stream_of(parser).events_.push_back({Event::kEnd});
    return 0;
  };
  return all;
}

void HttpStream::parse(std::string_view bytes) {
  static const http_parser_settings kCallbacks = callbacks();
  parser_.data = this;
  http_parser_execute(&parser_, &kCallbacks, bytes.data(), bytes.size());
}

std::vector<HttpStream::Event> HttpStream::feed(std::string_view bytes) {
  if (bytes.empty()) return {};  // the library would take that for the end of the stream
  parse(bytes);
  if (parser_.http_errno != HPE_OK || parser_.upgrade != 0) throw Undecodable("it is not HTTP/1.1");
  return std::exchange(events_, {});
}

// A message that is cut short is no error: its sender may have died.
std::vector<HttpStream::Event> HttpStream::close() {
  parse({});
  return std::exchange(events_, {});
}

}  // namespace node::decoders
