// SPDX-License-Identifier: Apache-2.0
// llhttp and http-parser must read the same messages from a stream.
#include "node/wire/decoders/http_stream.h"

#include <string>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "node/wire/decoders/decoder.h"

namespace node::decoders {
namespace {

// As "[/path 0 header]body;" for each message. The stream gets `step` bytes at a time.
std::string http_events_of(HttpStream::Direction direction, std::string_view bytes,
                           std::size_t step) {
  HttpStream stream(direction, "Watched");
  std::string text;
  const auto add = [&text](const std::vector<HttpStream::Event>& events) {
    for (const HttpStream::Event& event : events) {
      if (event.kind == HttpStream::Event::kHead)
        text += fmt::format("[{} {} {}]", event.path, event.status, event.header);
      text += event.kind == HttpStream::Event::kEnd ? ";" : event.body;
    }
  };
  for (std::size_t at = 0; at < bytes.size(); at += step)
    add(stream.feed(bytes.substr(at, step)));
  add(stream.close());
  return text;
}

void expect_http(HttpStream::Direction direction, std::string_view bytes, std::string_view events) {
  EXPECT_EQ(http_events_of(direction, bytes, 1), events) << bytes;
  EXPECT_EQ(http_events_of(direction, bytes, bytes.size()), events) << bytes;
}

TEST(HttpStream, reads_requests_as_people_write_them_by_hand) {
  for (const char* bytes :
       {"POST /a HTTP/1.1\r\nwatched: x\r\nContent-Length: 2\r\n\r\nhi",
        "POST /a HTTP/1.0\nWatched:x\nContent-Length: 2\n\nhi",
        "POST /a HTTP/1.1\r\nEmpty:\r\nWatched: x\r\nContent-Length: 2\r\n\r\nhi\r\n",
        "POST /a HTTP/1.1\r\nWatched: x\r\nTransfer-Encoding: chunked\r\n\r\n2 "
        "\r\nhi\r\n0\r\n\r\n"})
    expect_http(HttpStream::kRequests, bytes, "[/a 0 x]hi;");
  expect_http(HttpStream::kRequests,
              "GET /a HTTP/1.1\r\nConnection: close\r\n\r\nGET /b HTTP/1.0\r\n\r\n",
              "[/a 0 ];[/b 0 ];");
}

TEST(HttpStream, ends_a_response_by_its_status_its_length_or_the_close) {
  expect_http(HttpStream::kResponses,
              "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 204\r\n\r\nHTTP/1.0 200 OK\r\n\r\nhi",
              "[ 100 ];[ 204 ];[ 200 ]hi;");
  expect_http(HttpStream::kResponses, "HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nhi",
              "[ 200 ]hi");
}

TEST(HttpStream, refuses_an_endless_head_and_another_protocol) {
  const std::string endless = "GET / HTTP/1.1\r\nWatched: " + std::string(100'000, 'x');
  EXPECT_THROW(http_events_of(HttpStream::kRequests, endless, 1000), Undecodable);
  EXPECT_THROW(http_events_of(HttpStream::kRequests, "\x16\x03\x01", 3), Undecodable);
  EXPECT_THROW(
      http_events_of(HttpStream::kResponses,
                     "HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: raft\r\n\r\n", 1),
      Undecodable);
}

}  // namespace
}  // namespace node::decoders
