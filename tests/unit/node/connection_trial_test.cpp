// SPDX-License-Identifier: Apache-2.0
#include "node/client/connection_trial.h"

#include <arpa/inet.h>
#include <fmt/format.h>
#include <gtest/gtest.h>
#include <sys/socket.h>
#include <unistd.h>

#include "proxy/edge/descriptor.h"

namespace node::client {
namespace {

struct ServerHabits {
  std::string reply = "{\"status\":\"missing\"}\n";
  std::size_t threads = 100;   // each serves one connection until that ends
  std::size_t requests = 100;  // that it answers on a connection
  bool closes = false;         // after the first
};

// Plays the server in turn with the trial. Time passes only if neither has anything to do.
ConnectionTrial::State trial_with(const ServerHabits& habits, const std::string& read) {
  const proxy::Descriptor listener(::socket(AF_INET, SOCK_STREAM, 0), "socket");
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  socklen_t size = sizeof address;
  auto* general = reinterpret_cast<sockaddr*>(&address);
  EXPECT_EQ(::bind(listener.get(), general, size), 0);
  EXPECT_EQ(::listen(listener.get(), 8), 0);
  ::getsockname(listener.get(), general, &size);
  const RequestTemplates client(
      {.keys = fmt::format(R"({{"host":"localhost","port":{},"read":{}}})", ntohs(address.sin_port),
                           read),
       .survey_time_scale = 1});

  Sockets sockets;
  ConnectionTrial trial(client, sockets, {});
  std::vector<proxy::Descriptor> held;
  for (std::size_t turn = 0; trial.state() == ConnectionTrial::State::open; ++turn) {
    const bool is_first = turn % 2 == 0;
    if (is_first ? held.size() == habits.threads : habits.requests == 1) {
      trial.advance(false, trial.deadline());
      break;
    }
    if (is_first) held.emplace_back(::accept(listener.get(), nullptr, nullptr), "accept");
    // A request that was made before the connection was established leaves now.
    if ((trial.waits()[0].events & POLLOUT) != 0) trial.advance(true, {});
    if (const int served = held.back().get(); served >= 0) {
      std::array<char, 1024> request{};
      EXPECT_GT(::read(served, request.data(), request.size()), 0);
      EXPECT_GT(::write(served, habits.reply.data(), habits.reply.size()), 0);
    }
    if (habits.closes) held.back() = {};
    proxy::is_readable(trial.waits()[0].fd, -1);
    trial.advance(true, {});
  }
  return trial.state();
}

using enum ConnectionTrial::State;
const std::string kLineRead = R"({"line":{"get":"{key}"}})";
const std::string kHttpRead = R"({"http":"GET /{key}"})";
const std::string kHttpReply = "HTTP/1.1 404 Not Found\r\nContent-Length: 0\r\n";

TEST(ConnectionTrial, passes_a_server_that_serves_each_connection_on_its_own) {
  EXPECT_EQ(trial_with({}, kLineRead), passed);
  EXPECT_EQ(trial_with({.reply = kHttpReply + "\r\n"}, kHttpRead), passed);
  EXPECT_EQ(trial_with({.reply = "$-1\r\n"}, R"({"redis":["GET","{key}"]})"), passed);
}

TEST(ConnectionTrial, fails_a_server_that_a_kept_connection_would_harm) {
  EXPECT_EQ(trial_with({.threads = 1}, kLineRead), failed);
  EXPECT_EQ(trial_with({.threads = 8}, kLineRead), failed);
  EXPECT_EQ(trial_with({.requests = 1}, kLineRead), failed);
  EXPECT_EQ(trial_with({.closes = true}, kLineRead), failed);
  EXPECT_EQ(trial_with({.reply = kHttpReply + "Connection: Close\r\n\r\n"}, kHttpRead), failed);
}

TEST(ConnectionTrial, fails_replies_whose_end_is_uncertain) {
  EXPECT_EQ(trial_with({.reply = "NOT FOUND\n"}, kLineRead), failed);
  EXPECT_EQ(trial_with({.reply = "{\"a\":1}\n{\"b\":2}\n"}, kLineRead), failed);
}

TEST(ConnectionTrial, no_connection_is_reused_up_to_a_request_that_had_no_reply) {
  ReuseLimit limit;
  limit.on_unanswered(1);
  EXPECT_TRUE(limit.allows_more(1000));
  limit.on_unanswered(4);
  limit.on_unanswered(90);
  EXPECT_TRUE(limit.allows_more(2));
  EXPECT_FALSE(limit.allows_more(3));
  limit.on_unanswered(2);
  EXPECT_FALSE(limit.allows_more(1));
}

}  // namespace
}  // namespace node::client
