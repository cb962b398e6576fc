// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/poller.h"

#include <array>
#include <cerrno>
#include <system_error>

#include <sys/epoll.h>

namespace node {

Poller::Poller() : events_(::epoll_create1(EPOLL_CLOEXEC), "epoll_create1") {}

void Poller::add(int descriptor, unsigned bit) {
  add(descriptor, bit, EPOLLIN);
}

void Poller::add_edge_triggered(int socket, unsigned bit) {
  add(socket, bit, EPOLLIN | EPOLLOUT | EPOLLET);
}

void Poller::add(int descriptor, unsigned bit, unsigned events) {
  epoll_event event{events, {.u32 = bit}};
  if (::epoll_ctl(events_.get(), EPOLL_CTL_ADD, descriptor, &event) != 0)
    throw std::system_error(errno, std::generic_category(), "epoll_ctl");
}

void Poller::remove(int descriptor) {
  ::epoll_ctl(events_.get(), EPOLL_CTL_DEL, descriptor, nullptr);
}

unsigned Poller::readable() {
  std::array<epoll_event, 8> seen{};
  ::epoll_wait(events_.get(), seen.data(), seen.size(), 0);
  unsigned bits = 0;
  for (const epoll_event& event : seen)
    bits |= event.data.u32;
  return bits;
}

}  // namespace node
