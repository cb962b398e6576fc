// SPDX-License-Identifier: Apache-2.0
// Appends IP packets to a file in the pcap format, which Wireshark and tcpdump read.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "proxy/edge/descriptor.h"

namespace node {

// The functions throw std::system_error.
class Capture {
 public:
  // Continues an existing file after its last whole packet: a kill may have truncated the next one.
  explicit Capture(const std::string& path);

  void add(std::chrono::microseconds since_1970, std::string_view packet);
  void flush();

 private:
  proxy::AppendFile file_;
  std::string unwritten_;
};

// The packets of such a file, up to so many bytes of them. None if it cannot be read.
std::vector<std::string> read_capture(const std::string& path, std::size_t max_bytes);

}  // namespace node
