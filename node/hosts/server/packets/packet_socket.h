// SPDX-License-Identifier: Apache-2.0
// Reads the IP packets that leave the node's namespace, and writes those that enter it.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "proxy/edge/descriptor.h"

namespace node {

class PacketSocket {
 public:
  // Takes the result of enter_network_namespace().
  explicit PacketSocket(proxy::Descriptor socket);

  int descriptor() const { return socket_.get(); }
  // Some of the packets that wait, with one system call. They are valid until the next call.
  std::span<const std::string_view> receive();
  // Never blocks. A packet that the kernel refuses is lost, as on any network.
  void send(std::string_view packet) const;

 private:
  proxy::Descriptor socket_;
  int device_ = 0;
  std::vector<char> bytes_;
  std::vector<std::string_view> packets_;
};

}  // namespace node
