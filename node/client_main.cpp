// SPDX-License-Identifier: Apache-2.0
// squall-client: the driver for a kind that describes its client. Its arguments are a Config.
#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <string>
#include <vector>

#include <malloc.h>
#include <poll.h>
#include <unistd.h>

#include "node/client/client.h"
#include "proxy/edge/arguments.h"
#include "proxy/edge/descriptor.h"

namespace {

using node::client::Client;

int milliseconds_to_deadline(const Client& client) {
  const auto deadline = client.deadline();
  if (!deadline) return -1;
  const auto left =
      std::chrono::ceil<std::chrono::milliseconds>(*deadline - proxy::monotonic_now());
  return static_cast<int>(std::max<std::int64_t>(left.count(), 0));
}

// Returns false at the end of stdin.
bool read_requests(Client& client, std::string& unread) {
  std::array<char, 65536> part{};
  const ssize_t size = ::read(STDIN_FILENO, part.data(), part.size());
  if (size <= 0) return size < 0 && errno == EINTR;
  std::size_t end = unread.size();
  unread.append(part.data(), static_cast<std::size_t>(size));
  for (; (end = unread.find('\n', end)) != std::string::npos; end = 0) {
    client.on_line(std::string_view(unread).substr(0, end), proxy::monotonic_now());
    unread.erase(0, end + 1);
  }
  return true;
}

void write_lines(const std::vector<std::string>& lines, std::FILE* stream) {
  std::string text;
  for (const std::string& line : lines)
    text.append(line) += '\n';
  std::fwrite(text.data(), 1, text.size(), stream);
  std::fflush(stream);
}

// Serves the driver protocol on stdin and stdout, until stdin ends.
void serve(const node::client::Config& config) {
  node::client::Sockets sockets;
  Client client(config, sockets);
  for (std::string unread;;) {
    std::vector<pollfd> waits = client.waits();
    waits.push_back({STDIN_FILENO, POLLIN, 0});
    ::poll(waits.data(), waits.size(), milliseconds_to_deadline(client));
    client.advance(waits, proxy::monotonic_now());
    if (waits.back().revents != 0 && !read_requests(client, unread)) return;
    const Client::Output output = client.take_output();
    write_lines(output.log, stderr);
    write_lines(output.answers, stdout);
  }
}

}  // namespace

int main(int argc, char** argv) try {
  // Each copy of a large value would get new pages from the kernel, and give them back.
  constexpr int kKeptBytes = 32 << 20;
  ::mallopt(M_MMAP_THRESHOLD, kKeptBytes);
  ::mallopt(M_TRIM_THRESHOLD, 4 * kKeptBytes);
  const std::vector<std::string> words = proxy::joined_arguments({argv + 1, argv + argc});
  proxy::erase_arguments({argv + 1, argv + argc});  // they have the headers
  serve(node::client::Config::of_words(words));
  return EXIT_SUCCESS;
} catch (const std::exception& error) {
  std::fprintf(stderr, "squall-client: %s\n", error.what());
  return EXIT_FAILURE;
}
