// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/web/limited_server.h"

#ifdef SQUALL_HTTPLIB_STREAMS

#include <algorithm>
#include <array>
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <poll.h>

#include "proxy/edge/descriptor.h"

namespace web {
namespace {

// Ends a request that exceeds its limit, and answers it in place of the library.
class LimitedStream final : public httplib::Stream {
 public:
  explicit LimitedStream(httplib::Stream& whole) : whole_(whole) {}

  void begin_body() {
    constexpr std::size_t kMaxPerByte = 8;  // a chunk of one byte takes six
    in_body_ = true;
    left_ = kMaxPerByte * kMaxBodyBytes;
  }

  ssize_t read(char* to, std::size_t size) override {
    if (left_ == 0) {
      refuse();
      return -1;
    }
    const ssize_t count = whole_.read(to, std::min(size, left_));
    if (count > 0) left_ -= static_cast<std::size_t>(count);
    return count;
  }
  ssize_t write(const char* bytes, std::size_t size) override {
    return refused_ ? -1 : whole_.write(bytes, size);
  }
  bool is_readable() const override { return whole_.is_readable(); }
  bool is_writable() const override { return whole_.is_writable(); }
  void get_remote_ip_and_port(std::string& ip, int& port) const override {
    whole_.get_remote_ip_and_port(ip, port);
  }
  void get_local_ip_and_port(std::string& ip, int& port) const override {
    whole_.get_local_ip_and_port(ip, port);
  }
  socket_t socket() const override { return whole_.socket(); }

 private:
  void refuse() {
    if (refused_) return;
    refused_ = true;
    const std::string reason =
        in_body_
            ? kBodyTooLarge
            : fmt::format("the headers of a request may have at most {} KiB", kMaxHeadBytes >> 10);
    whole_.write(
        fmt::format("HTTP/1.1 {}\r\nConnection: close\r\nContent-Type: "
                    "text/plain\r\nContent-Length: {}\r\n\r\n{}",
                    in_body_ ? "413 Payload Too Large" : "431 Request Header Fields Too Large",
                    reason.size(), reason));
  }

  httplib::Stream& whole_;
  std::size_t left_ = kMaxHeadBytes;
  bool in_body_ = false;
  bool refused_ = false;
};

// Closing a socket with unread bytes resets the connection, and the client may lose the answer.
void discard_some_input(int socket) {
  constexpr int kMaxReads = 64;
  constexpr int kPatienceMs = 20;
  std::array<char, 16384> bytes{};
  pollfd readable{socket, POLLIN, 0};
  for (int reads = 0; reads < kMaxReads && ::poll(&readable, 1, kPatienceMs) > 0; ++reads) {
    if (::recv(socket, bytes.data(), bytes.size(), MSG_DONTWAIT) <= 0) return;
  }
}

}  // namespace

template <class Self, class AfterHead>
bool LimitedServer::process(Self& self, httplib::Stream& stream, const AfterHead& after_head) {
  constexpr bool kCloseConnection = true;
  bool closed = false;
  if constexpr (requires { self.process_request(stream, kCloseConnection, closed, after_head); }) {
    return self.process_request(stream, kCloseConnection, closed, after_head);
  } else {
    std::string remote;
    std::string local;
    int remote_port = 0;
    int local_port = 0;
    stream.get_remote_ip_and_port(remote, remote_port);
    stream.get_local_ip_and_port(local, local_port);
    return self.process_request(stream, remote, remote_port, local, local_port, kCloseConnection,
                                closed, after_head);
  }
}

bool LimitedServer::process_and_close_socket(socket_t socket) {
  const proxy::Descriptor closed_at_the_end(socket, "accept");
  // Despite its name, this function only wraps a socket in the library's stream.
  const bool served = httplib::detail::process_client_socket(
      socket, read_timeout_sec_, read_timeout_usec_, write_timeout_sec_, write_timeout_usec_,
      [this](httplib::Stream& whole) {
        LimitedStream stream(whole);
        return process(*this, stream, [&](httplib::Request&) { stream.begin_body(); });
      });
  ::shutdown(socket, SHUT_WR);
  discard_some_input(socket);
  return served;
}

}  // namespace web

#endif
