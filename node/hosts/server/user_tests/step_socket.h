// SPDX-License-Identifier: Apache-2.0
// The socket at which one test command asks for steps. squall_step.h has the protocol.
#pragma once

#include <filesystem>
#include <list>
#include <string>
#include <vector>

#include "node/hosts/server/lifecycle/poller.h"
#include "node/protocol/protocol.h"

namespace node {

class StepSocket {
 public:
  // It serves only processes in the network namespace of the socket `member`, since all other
  // programs of the user, the servers too, can see its file. Throws std::system_error.
  StepSocket(std::filesystem::path file, int member, Poller& poller, unsigned bit);
  StepSocket(const StepSocket&) = delete;
  StepSocket& operator=(const StepSocket&) = delete;
  ~StepSocket();

  // The new requests, and those that were abandoned. Each request takes the next ticket.
  std::vector<TestReport> read(std::uint64_t& last_ticket);
  // Does nothing if no connection waits with this ticket.
  void answer(std::uint64_t ticket, std::string_view text);

 private:
  struct Connection {
    proxy::Descriptor socket;
    std::string request{};
    std::uint64_t ticket = 0;  // once the request is complete
  };

  void accept_all();
  // Returns false if the test has hung up.
  static bool receive(Connection& connection);

  const std::filesystem::path file_;
  const int member_;
  Poller& poller_;
  const unsigned bit_;
  proxy::Descriptor listener_;
  std::list<Connection> connections_;
};

}  // namespace node
