// SPDX-License-Identifier: Apache-2.0
// Sockets and pipes.
#include <array>
#include <atomic>
#include <cstring>
#include <thread>
#include <vector>

#include <fcntl.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/select.h>
#include <sys/sendfile.h>
#include <sys/socket.h>
#include <sys/stat.h>
#include <sys/un.h>

#include "behaviours.h"

namespace {

constexpr std::size_t kMuch = 24 << 20;  // more than any socket's buffers

ssize_t write_much(int fd) {
  const std::string bytes(kMuch, 'x');
  return ::write(fd, bytes.data(), bytes.size());
}

template <class Value>
struct WithControl {
  WithControl() { header = {nullptr, 0, &part, 1, control.data(), control.size(), 0}; }

  void attach(int type, const Value& value) {
    auto* const first = reinterpret_cast<cmsghdr*>(control.data());
    first->cmsg_len = CMSG_LEN(sizeof value);
    first->cmsg_level = SOL_SOCKET;
    first->cmsg_type = type;
    std::memcpy(CMSG_DATA(first), &value, sizeof value);
  }
  Value attached() {
    Value value{};
    CHECK(header.msg_controllen >= CMSG_LEN(sizeof value));
    std::memcpy(&value, &control.at(CMSG_LEN(0)), sizeof value);
    return value;
  }

  alignas(cmsghdr) std::array<char, CMSG_SPACE(sizeof(Value))> control{};
  char byte = 'x';
  iovec part{&byte, 1};
  msghdr header{};
};

BEHAVIOUR(write_keeps_its_file) {
  const Ends link = new_connection();
  const int other = ::memfd_create("other", 0);
  std::jthread writer([&] { CHECK(write_much(link.writer) == kMuch); });
  await_readable(link.reader);
  ::dup2(other, link.writer);
  CHECK(drain(link.reader) == kMuch && ::lseek(other, 0, SEEK_END) == 0);
}

BEHAVIOUR(receive_keeps_its_file) {
  const Ends link = new_socket_pair(SOCK_STREAM);
  const Ends other = new_socket_pair(SOCK_STREAM);
  const int copy = ::dup(link.reader);
  put(link.writer, "ab");
  put(other.writer, "wrong");
  std::array<char, 5> text{};
  std::jthread reader([&] { CHECK(::recv(link.reader, text.data(), 4, MSG_WAITALL) == 4); });
  while (is_readable(copy))
    std::this_thread::sleep_for(1ms);
  ::dup2(other.reader, link.reader);
  put(link.writer, "cd");
  reader.join();
  CHECK(std::string(text.data()) == "abcd");
}

BEHAVIOUR(signal_ends_partial_write) {
  keep_interrupting(SA_RESTART);
  for (const Ends link : {new_connection(), new_pipe(), new_socket_pair(SOCK_STREAM)}) {
    const ssize_t sent = write_much(link.writer);
    CHECK(sent > 0 && sent < static_cast<ssize_t>(kMuch));
  }
}

BEHAVIOUR(signal_ends_partial_receive) {
  const Ends link = new_connection();
  put(link.writer, "abc");
  await_readable(link.reader);
  keep_interrupting(SA_RESTART);
  std::array<char, 10> bytes{};
  CHECK(::recv(link.reader, bytes.data(), bytes.size(), MSG_WAITALL) == 3);
}

BEHAVIOUR(signal_ends_waits_without_restart) {
  const Bound server(SOCK_STREAM);
  const Ends link = new_pipe();
  keep_interrupting();
  char byte = 0;
  CHECK(::read(link.reader, &byte, 1) == -1 && errno == EINTR);
  CHECK(::accept(server.socket, nullptr, nullptr) == -1 && errno == EINTR);
}

BEHAVIOUR(read_restarts) {
  const Ends link = new_pipe();
  keep_interrupting(SA_RESTART);
  const auto writer = later([&] { put(link.writer, "x"); });
  CHECK(take(link.reader) == "x");
}

BEHAVIOUR(timeout_returns_a_part) {
  const Ends link = new_connection();
  const timeval limit{0, 50'000};
  ::setsockopt(link.reader, SOL_SOCKET, SO_RCVTIMEO, &limit, sizeof limit);
  put(link.writer, "abc");
  await_readable(link.reader);
  std::array<char, 10> bytes{};
  CHECK(::recv(link.reader, bytes.data(), bytes.size(), MSG_WAITALL) == 3);
  CHECK(::recv(link.reader, bytes.data(), bytes.size(), 0) == -1 && errno == EAGAIN);
}

BEHAVIOUR(peek_waits_for_all) {
  const Ends link = new_connection();
  put(link.writer, "ab");
  const auto writer = later([&] { put(link.writer, "cd"); });
  std::array<char, 4> bytes{};
  CHECK(::recv(link.reader, bytes.data(), bytes.size(), MSG_WAITALL | MSG_PEEK) == 4);
  CHECK(take(link.reader) == "abcd");
}

BEHAVIOUR(calls_that_fail_do_not_wait) {
  const Bound server(SOCK_STREAM);
  const Ends link = new_pipe();
  char byte = 0;
  CHECK(::read(link.reader, &byte, 0) == 0);
  CHECK(::read(link.writer, &byte, 1) == -1 && errno == EBADF);
  CHECK(::read(server.socket, &byte, 1) == -1 && errno == ENOTCONN);
  CHECK(::read(::eventfd(0, 0), &byte, 1) == -1 && errno == EINVAL);
  CHECK(::pread(link.reader, &byte, 1, 0) == -1 && errno == ESPIPE);
  CHECK(::recv(link.reader, &byte, 1, 0) == -1 && errno == ENOTSOCK);
  CHECK(::accept(new_connection().reader, nullptr, nullptr) == -1 && errno == EINVAL);
}

BEHAVIOUR(broken_pipe_sends_a_signal) {
  handle(SIGPIPE);
  const Ends link = new_pipe();
  fill(link.writer);
  const auto closer = later([&] { ::close(link.reader); });
  CHECK(::write(link.writer, "x", 1) == -1 && errno == EPIPE && handled == 1);
}

BEHAVIOUR(datagram_waits_for_its_receiver) {
  const Ends link = new_socket_pair(SOCK_DGRAM);
  constexpr int kMessages = 2000;
  const auto reader = later([&] {
    for (int i = 0; i < kMessages; ++i)
      CHECK(take(link.reader) == std::to_string(i));
  });
  for (int i = 0; i < kMessages; ++i)
    put(link.writer, std::to_string(i));
}

BEHAVIOUR(sendfile_sends_all) {
  const int file = ::memfd_create("snapshot", 0);
  CHECK(::ftruncate(file, kMuch) == 0);
  const Ends link = new_connection();
  const auto reader = later([&] { CHECK(drain(link.reader) == kMuch); });
  CHECK(::sendfile(link.writer, file, nullptr, kMuch) == kMuch);
  ::close(link.writer);
}

BEHAVIOUR(splice_and_tee_wait) {
  const Ends link = new_connection();
  const Ends first = new_pipe();
  const Ends second = new_pipe();
  const int file = ::memfd_create("copy", 0);
  const auto writer = later([&] { put(link.writer, "abc"); });
  std::jthread copier([&] { CHECK(::tee(first.reader, second.writer, 9, 0) == 3); });
  std::jthread saver([&] { CHECK(::splice(second.reader, nullptr, file, nullptr, 9, 0) == 3); });
  CHECK(::splice(link.reader, nullptr, first.writer, nullptr, 9, 0) == 3);
}

BEHAVIOUR(many_messages_in_one_call) {
  const Bound receiver(SOCK_DGRAM);
  std::array<char, 3> bytes{};
  std::array<iovec, 3> parts{{{bytes.data(), 1}, {&bytes[1], 1}, {&bytes[2], 1}}};
  std::array<mmsghdr, 3> messages{};
  for (std::size_t i = 0; i < messages.size(); ++i)
    messages.at(i).msg_hdr = {nullptr, 0, &parts.at(i), 1, nullptr, 0, 0};
  const int sender = ::socket(AF_INET, SOCK_DGRAM, 0);
  CHECK(::connect(sender, receiver.name(), sizeof receiver.address) == 0);
  CHECK(::sendmmsg(sender, messages.data(), 2, 0) == 2);
  const auto last = later([&] { put(sender, "z"); });
  CHECK(::recvmmsg(receiver.socket, messages.data(), 3, 0, nullptr) == 3 && bytes[2] == 'z');
}

BEHAVIOUR(descriptor_is_passed) {
  const Ends link = new_socket_pair(SOCK_STREAM);
  const Ends passed = new_pipe();
  const auto sender = later([&] {
    WithControl<int> message;
    message.attach(SCM_RIGHTS, passed.writer);
    CHECK(::sendmsg(link.writer, &message.header, 0) == 1);
  });
  WithControl<int> message;
  CHECK(::recvmsg(link.reader, &message.header, MSG_CMSG_CLOEXEC) == 1);
  CHECK(::fcntl(message.attached(), F_GETFD) == FD_CLOEXEC);
  put(message.attached(), "abc");
  CHECK(take(passed.reader) == "abc");
}

BEHAVIOUR(passed_descriptor_ends_wait_for_all) {
  const Ends link = new_socket_pair(SOCK_STREAM);
  put(link.writer, "a");
  const auto sender = later([&] {
    WithControl<int> message;
    message.attach(SCM_RIGHTS, link.writer);
    CHECK(::sendmsg(link.writer, &message.header, 0) == 1);
  });
  WithControl<int> message;
  std::array<char, 8> bytes{};
  message.part = {bytes.data(), bytes.size()};
  CHECK(::recvmsg(link.reader, &message.header, MSG_WAITALL) == 2 &&
        ::close(message.attached()) == 0);
}

BEHAVIOUR(credentials_are_the_senders) {
  const Ends link = new_socket_pair(SOCK_DGRAM);
  set_option(link.reader, SOL_SOCKET, SO_PASSCRED);
  const auto sender = later([&] { put(link.writer, "x"); });
  WithControl<ucred> message;
  CHECK(::recvmsg(link.reader, &message.header, 0) == 1 && message.attached().pid == ::getpid());
}

BEHAVIOUR(packet_time_is_of_the_clock) {
  const Ends link = new_socket_pair(SOCK_DGRAM);
  set_option(link.reader, SOL_SOCKET, SO_TIMESTAMPNS);
  const double before = seconds_on(CLOCK_REALTIME);
  const auto sender = later([&] { put(link.writer, "x"); });
  WithControl<timespec> message;
  CHECK(::recvmsg(link.reader, &message.header, 0) == 1);
  const timespec stamp = message.attached();
  CHECK(is_between(static_cast<double>(stamp.tv_sec) + static_cast<double>(stamp.tv_nsec) / 1e9,
                   before, seconds_on(CLOCK_REALTIME)));
}

BEHAVIOUR(connect_after_refusal) {
  const Bound unused(SOCK_DGRAM);
  const int server = ::socket(AF_INET, SOCK_STREAM, 0);
  sockaddr_in address = unused.address;
  address.sin_port = 0;
  socklen_t size = sizeof address;
  auto* const name = reinterpret_cast<sockaddr*>(&address);
  CHECK(::bind(server, name, size) == 0 && ::getsockname(server, name, &size) == 0);
  const int client = ::socket(AF_INET, SOCK_STREAM, 0);
  CHECK(::connect(client, name, size) == -1 && errno == ECONNREFUSED);
  CHECK(::listen(server, 1) == 0 && ::connect(client, name, size) == 0);
  CHECK(::connect(client, name, size) == -1 && errno == EISCONN);
}

BEHAVIOUR(full_tcp_backlog_delays) {
  const Bound server(SOCK_STREAM, 1);
  std::vector<int> clients;
  for (int i = 0; i < 3; ++i) {
    clients.push_back(::socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0));
    CHECK(::connect(clients.back(), server.name(), sizeof server.address) == -1 &&
          errno == EINPROGRESS);
  }
  for (int i = 0; i < 3; ++i)
    CHECK(::accept(server.socket, nullptr, nullptr) >= 0);
}

BEHAVIOUR(full_unix_backlog_delays) {
  const int server = ::socket(AF_UNIX, SOCK_STREAM, 0);
  sockaddr_un address{AF_UNIX, "backlog.socket"};
  const auto* const name = reinterpret_cast<const sockaddr*>(&address);
  CHECK(::bind(server, name, sizeof address) == 0 && ::listen(server, 0) == 0);
  const auto acceptor = later([&] {
    for (int i = 0; i < 4; ++i)
      CHECK(::accept(server, nullptr, nullptr) >= 0);
  });
  for (int i = 0; i < 4; ++i)
    CHECK(::connect(::socket(AF_UNIX, SOCK_STREAM, 0), name, sizeof address) == 0);
}

BEHAVIOUR(corked_data_leaves) {
  const Ends link = new_connection();
  CHECK(::send(link.writer, "a", 1, MSG_MORE | MSG_DONTWAIT) == 1 && take(link.reader) == "a");
  set_option(link.writer, IPPROTO_TCP, TCP_CORK);
  put(link.writer, "b");
  CHECK(take(link.reader) == "b");
}

BEHAVIOUR(options_read_back) {
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  for (const auto& [level, option, value] :
       {std::array{SOL_SOCKET, SO_KEEPALIVE, 1},
        std::array<int, 3>{IPPROTO_TCP, TCP_USER_TIMEOUT, 5000}}) {
    set_option(socket, level, option, value);
    int got = 0;
    socklen_t size = sizeof got;
    CHECK(::getsockopt(socket, level, option, &got, &size) == 0 && got == value);
  }
}

BEHAVIOUR(hangup_is_no_exception) {
  const Ends link = new_pipe();
  ::close(link.writer);
  fd_set exceptions;
  FD_ZERO(&exceptions);
  FD_SET(link.reader, &exceptions);
  timeval limit{0, 100'000};
  const double before = seconds_on(CLOCK_MONOTONIC);
  CHECK(::select(link.reader + 1, nullptr, nullptr, &exceptions, &limit) == 0);
  CHECK(seconds_on(CLOCK_MONOTONIC) - before > 0.099);
}

BEHAVIOUR(close_and_epoll_ctl_wake_waiters) {
  const Ends link = new_pipe();
  const int epoll = ::epoll_create1(0);
  put(link.writer, "x");
  const auto changer = later([&] {
    epoll_event event{EPOLLIN, {.u32 = 7}};
    ::epoll_ctl(epoll, EPOLL_CTL_ADD, link.reader, &event);
    std::this_thread::sleep_for(50ms);
    ::close(link.writer);
  });
  epoll_event event{};
  CHECK(::epoll_wait(epoll, &event, 1, -1) == 1 && event.data.u32 == 7 && drain(link.reader) == 1);
}

BEHAVIOUR(descriptor_becomes_blocking) {
  const Ends link = new_pipe();
  char byte = 0;
  ::fcntl(link.reader, F_SETFL, O_NONBLOCK);
  CHECK(::read(link.reader, &byte, 1) == -1 && errno == EAGAIN);
  CHECK(end_of(in_child([&] { ::fcntl(link.reader, F_SETFL, 0); })) == 0);
  const auto writer = later([&] { put(link.writer, "x"); });
  CHECK(take(link.reader) == "x");
}

BEHAVIOUR(fifo_waits_for_its_other_end) {
  CHECK(::mkfifo("fifo", 0600) == 0);
  auto writer = later([] {
    const int fd = ::open("fifo", O_WRONLY);
    put(fd, "abc");
    ::close(fd);
  });
  const int fd = ::open("fifo", O_RDONLY);
  CHECK(drain(fd) == 3);
  ::close(fd);
  writer.join();
  const auto reader = later([] { CHECK(take(::open("fifo", O_RDONLY)) == "d"); });
  put(::open("fifo", O_WRONLY), "d");
}

}  // namespace
