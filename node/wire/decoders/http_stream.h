// SPDX-License-Identifier: Apache-2.0
// Parses one direction of an HTTP/1.1 connection as its bytes arrive.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

namespace node::decoders {

class HttpStream {
 public:
  struct Event {
    enum Kind : std::uint8_t { kHead, kBody, kEnd } kind = kHead;
    std::string_view body{};      // without the framing of chunks; it points into the input
    std::string path{};           // in the head of a request
    unsigned status = 0;          // in the head of a response
    std::string header{};         // in a head, the value of the watched one
    bool is_head_method = false;  // in the head of a request
  };
  enum Direction : std::uint8_t { kRequests, kResponses };
  // Lower statuses are interim responses, and those from the second on are no success.
  static constexpr unsigned kFirstSuccess = 200;
  static constexpr unsigned kFirstRedirect = 300;

  HttpStream(Direction direction, std::string watched_header);
  HttpStream(HttpStream&&) noexcept;
  ~HttpStream();
  // For each request, in order: the response to HEAD states the length of a body that it omits.
  void expect_response(bool has_body);
  // Throws Undecodable.
  std::vector<Event> feed(std::string_view bytes);
  // The end of the stream, which ends a response that has no length.
  std::vector<Event> close();

 private:
  class Parser;
  std::unique_ptr<Parser> parser_;
};

}  // namespace node::decoders
