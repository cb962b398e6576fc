// SPDX-License-Identifier: Apache-2.0
// A decoder that the user has written. One process serves all connections of a node. It runs
// outside the simulation, and the host waits for each answer, so it takes no virtual time.
#pragma once

#include "node/hosts/server/lifecycle/watched_process.h"
#include "node/wire/decoders/decoder.h"

namespace node {

class ExternalDecoder {
 public:
  explicit ExternalDecoder(const WatchedProcess::Plan& plan)
      : program_(plan.command, plan.folder, plan.options) {}

  // The result must not outlive this. It throws std::runtime_error if the program ends, hangs or
  // breaks its protocol.
  std::unique_ptr<decoders::Decoder> open_connection();

 private:
  class Connection;

  void decode(std::uint64_t connection, decoders::Side from, std::string_view bytes,
              decoders::Decoded& out);
  std::string await_line();
  [[noreturn]] void fail(const std::string& how) const;

  Program program_;
  std::string unread_;
  OutputTail errors_;
  std::uint64_t connections_ = 0;
  std::vector<std::uint64_t> closed_;  // since the last request
};

}  // namespace node
