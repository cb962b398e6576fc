// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/drivers/driver_link.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "proxy/edge/arguments.h"
#include "proxy/edge/descriptor.h"
#include "proxy/wire/numbers.h"

namespace node {
namespace {

bool is_connecting_from(int socket, std::uint16_t port) {
  tcp_info info{};
  socklen_t info_size = sizeof info;
  sockaddr_in6 own{};  // IPv4 has its port at the same offset
  socklen_t own_size = sizeof own;
  return ::getsockopt(socket, IPPROTO_TCP, TCP_INFO, &info, &info_size) == 0 &&
         info.tcpi_state == TCP_SYN_SENT &&
         ::getsockname(socket, reinterpret_cast<sockaddr*>(&own), &own_size) == 0 &&
         ntohs(own.sin6_port) == port;
}

// /proc/net/tcp has the same, but reading it takes milliseconds.
bool process_connects_from(pid_t pid, std::uint16_t port) {
  const auto opened = static_cast<int>(::syscall(SYS_pidfd_open, pid, 0));
  if (opened < 0) return false;
  const proxy::Descriptor process(opened, "pidfd_open");
  std::error_code gone;
  for (std::filesystem::directory_iterator entry(fmt::format("/proc/{}/fd", pid), gone), end;
       !gone && entry != end; entry.increment(gone)) {
    std::error_code closed;
    if (!std::filesystem::read_symlink(*entry, closed).native().starts_with("socket:")) continue;
    const auto number = squall::parse_number<int>(entry->path().filename().native());
    const auto copy = static_cast<int>(::syscall(SYS_pidfd_getfd, opened, number.value_or(-1), 0));
    if (copy >= 0 && is_connecting_from(proxy::Descriptor(copy, "pidfd_getfd").get(), port))
      return true;
  }
  return false;
}

class DriverProcess final : public DriverLink {
 public:
  DriverProcess(const WatchedProcess::Plan& plan, Poller& poller, unsigned bit)
      : process_(plan, poller, bit) {}

  void send(std::string_view lines) override { process_.program().send(lines); }
  WatchedProcess::News read() override { return process_.read(); }
  std::optional<std::string> end() override {
    return process_.program().end().transform([](const auto& end) { return end.text(); });
  }
  bool connects_from(std::uint16_t port) override {
    return std::ranges::any_of(process_.program().processes(),
                               [port](pid_t pid) { return process_connects_from(pid, port); });
  }
  std::string last_lines() const override { return process_.tail().last_lines(); }

 private:
  WatchedProcess process_;
};

}  // namespace

std::unique_ptr<DriverLink> start_driver_process(WatchedProcess::Plan plan, Poller& poller,
                                                 unsigned bit) {
  plan.command = proxy::split_long_arguments(plan.command);  // squall-client gets a schema
  return std::make_unique<DriverProcess>(plan, poller, bit);
}

}  // namespace node
