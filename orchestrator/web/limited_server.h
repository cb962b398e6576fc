// SPDX-License-Identifier: Apache-2.0
// An HTTP server that reads a limited number of bytes of each request. httplib 0.11 alone keeps any
// number of headers in memory, and any body that is chunked or has no length.
#pragma once

#include <cstddef>

#include <httplib.h>

namespace web {

inline constexpr std::size_t kMaxHeadBytes = std::size_t{64} << 10;  // request line and headers
inline constexpr std::size_t kMaxBodyBytes = 4096;
inline constexpr const char* kBodyTooLarge = "the body of a request may have at most 4096 bytes";

// Serves one request on each connection.
class LimitedServer final : public httplib::Server {
#ifdef SQUALL_HTTPLIB_STREAMS
  bool process_and_close_socket(socket_t socket) override;

  // A template, so that it can ask which arguments this version of the library takes.
  template <class Self, class AfterHead>
  static bool process(Self& self, httplib::Stream& stream, const AfterHead& after_head);
#endif
};

}  // namespace web
