// SPDX-License-Identifier: Apache-2.0
// Parses one direction of an HTTP/1.1 connection as its bytes arrive.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include <http_parser.h>

namespace node::decoders {

class HttpStream {
 public:
  struct Event {
    enum Kind : std::uint8_t { kHead, kBody, kEnd } kind = kHead;
    std::string_view body{};  // without the framing of chunks; it points into the input
    std::string path{};       // in the head of a request
    unsigned status = 0;      // in the head of a response
    std::string header{};     // in a head, the value of the watched one
  };

  HttpStream(http_parser_type type, std::string watched_header);
  // Throws Undecodable.
  std::vector<Event> feed(std::string_view bytes);
  // The end of the stream, which ends a response that has no length.
  std::vector<Event> close();

 private:
  static http_parser_settings callbacks();
  void parse(std::string_view bytes);

  http_parser parser_{};
  std::string watched_header_;
  std::string name_;  // of the current header
  bool is_in_value_ = false;
  Event head_;
  std::vector<Event> events_;
};

}  // namespace node::decoders
