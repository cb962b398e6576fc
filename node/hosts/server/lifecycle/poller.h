// SPDX-License-Identifier: Apache-2.0
// An epoll set: the event loop watches only one descriptor per host.
#pragma once

#include "proxy/edge/descriptor.h"

namespace node {

class Poller {
 public:
  Poller();

  int descriptor() const { return events_.get(); }
  // `bit` names the descriptor in readable().
  void add(int descriptor, unsigned bit);
  // For a socket, until it is closed: readable() has the bit once for each change of its state.
  void add_edge_triggered(int socket, unsigned bit);
  void remove(int descriptor);
  // The bits of the descriptors that are readable now.
  unsigned readable();

 private:
  void add(int descriptor, unsigned bit, unsigned events);

  proxy::Descriptor events_;
};

}  // namespace node
