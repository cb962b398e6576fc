// SPDX-License-Identifier: Apache-2.0
// The store's client library. A request and its reply are one line each.
#pragma once

#include <optional>
#include <string>

#include <netdb.h>
#include <sys/socket.h>
#include <unistd.h>

inline constexpr const char* kPort = "7000";

inline std::optional<std::string> read_line(int socket) {
  std::string line;
  for (char c = 0; ::read(socket, &c, 1) == 1; line += c)
    if (c == '\n') return line;
  return std::nullopt;
}

inline void write_line(int socket, std::string line) {
  line += '\n';
  ::send(socket, line.data(), line.size(), MSG_NOSIGNAL);
}

// Returns nothing if the host does not answer in time.
inline std::optional<std::string> ask(const std::string& host, const std::string& request,
                                      timeval patience = {.tv_sec = 3, .tv_usec = 0}) {
  addrinfo hints{};
  hints.ai_family = AF_INET;
  addrinfo* address = nullptr;
  if (::getaddrinfo(host.c_str(), kPort, &hints, &address) != 0) return std::nullopt;
  const int socket = ::socket(AF_INET, SOCK_STREAM, 0);
  for (const int option : {SO_SNDTIMEO, SO_RCVTIMEO})
    ::setsockopt(socket, SOL_SOCKET, option, &patience, sizeof patience);
  std::optional<std::string> reply;
  if (::connect(socket, address->ai_addr, address->ai_addrlen) == 0) {
    write_line(socket, request);
    reply = read_line(socket);
  }
  ::close(socket);
  ::freeaddrinfo(address);
  return reply;
}
