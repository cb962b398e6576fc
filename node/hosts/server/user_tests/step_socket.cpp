// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/step_socket.h"

#include <algorithm>
#include <array>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/socket.h>
#include <sys/un.h>

#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxRequestBytes = 60'000;
constexpr std::size_t kMaxNameBytes = 500;  // as in the results of tests

// Zero if the kernel does not tell.
std::uint64_t network_of(int socket) {
  std::uint64_t cookie = 0;
  socklen_t size = sizeof cookie;
  return ::getsockopt(socket, SOL_SOCKET, SO_NETNS_COOKIE, &cookie, &size) == 0 ? cookie : 0;
}

// A reply fits into the socket's buffer, and a test that has gone needs none.
void reply(int socket, std::string_view text) {
  ::send(socket, text.data(), text.size(), MSG_NOSIGNAL);
}

}  // namespace

StepSocket::StepSocket(std::filesystem::path file, int member, Poller& poller, unsigned bit)
    : file_(std::move(file)),
      member_(member),
      poller_(poller),
      bit_(bit),
      listener_(::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK | SOCK_CLOEXEC, 0), "socket") {
  // An address has room for 107 bytes, which a run's folder may exceed.
  const proxy::Descriptor folder(::open(file_.parent_path().c_str(), O_PATH | O_CLOEXEC), file_);
  sockaddr_un address{.sun_family = AF_UNIX, .sun_path = {}};
  fmt::format("/proc/self/fd/{}/{}", folder.get(), file_.filename().native())
      .copy(address.sun_path, sizeof address.sun_path - 1);
  if (::bind(listener_.get(), reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0 ||
      ::listen(listener_.get(), SOMAXCONN) != 0)
    throw std::system_error(errno, std::generic_category(), file_);
  poller_.add(listener_.get(), bit_);
}

StepSocket::~StepSocket() {
  for (const Connection& connection : connections_)
    poller_.remove(connection.socket.get());
  poller_.remove(listener_.get());
  std::error_code ignored;
  std::filesystem::remove(file_, ignored);
}

void StepSocket::accept_all() {
  for (;;) {
    const int fd = ::accept4(listener_.get(), nullptr, nullptr, SOCK_NONBLOCK | SOCK_CLOEXEC);
    if (fd < 0) return;
    proxy::Descriptor socket(fd, file_);
    // The accepted end of a Unix socket belongs to the namespace of the process that connects.
    if (network_of(fd) == 0 || network_of(fd) != network_of(member_)) {
      reply(fd, "refused only the run's own tests can take steps\n");
      continue;
    }
    poller_.add(fd, bit_);
    connections_.push_back({std::move(socket)});
  }
}

bool StepSocket::receive(Connection& connection) {
  std::array<char, 4096> buffer{};
  while (connection.request.size() <= kMaxRequestBytes) {
    const ssize_t size = ::recv(connection.socket.get(), buffer.data(), buffer.size(), 0);
    if (size <= 0) return size < 0 && errno == EAGAIN;
    connection.request.append(buffer.data(), static_cast<std::size_t>(size));
  }
  reply(connection.socket.get(),
        fmt::format("refused a step has at most {} bytes\n", kMaxRequestBytes));
  return false;
}

std::vector<TestReport> StepSocket::read(std::uint64_t& last_ticket) {
  accept_all();
  std::vector<TestReport> reports;
  std::erase_if(connections_, [&](Connection& one) {
    if (!receive(one)) {
      if (one.ticket != 0)
        reports.push_back({.what = TestNews::step_abandoned, .ticket = one.ticket});
      poller_.remove(one.socket.get());
      return true;
    }
    if (one.ticket != 0 || std::ranges::count(one.request, '\0') < 2) return false;
    one.ticket = ++last_ticket;
    const std::string_view name(one.request.data(), one.request.find('\0'));
    TestReport& report =
        reports.emplace_back(TestReport{.what = TestNews::step, .ticket = one.ticket});
    report.test.name = squall::first_bytes(name, kMaxNameBytes);
    report.text = one.request.c_str() + name.size() + 1;
    return false;
  });
  return reports;
}

void StepSocket::answer(std::uint64_t ticket, std::string_view text) {
  const auto one = std::ranges::find(connections_, ticket, &Connection::ticket);
  if (one == connections_.end()) return;
  reply(one->socket.get(), squall::first_bytes(text, kMaxRequestBytes));
  poller_.remove(one->socket.get());
  connections_.erase(one);
}

}  // namespace node
