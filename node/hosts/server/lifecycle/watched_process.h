// SPDX-License-Identifier: Apache-2.0
// A process of a server kind: the server, one of its setup commands, or its driver.
#pragma once

#include "node/hosts/program/program.h"
#include "node/hosts/program/transcript.h"
#include "node/hosts/server/lifecycle/output_tail.h"
#include "node/hosts/server/lifecycle/poller.h"

namespace node {

class WatchedProcess {
 public:
  struct Plan {
    std::vector<std::string> command{};
    std::string folder{};
    ProgramOptions options{};  // `errors` is own_pipe or in_output
    std::vector<std::string> watched_texts{};
    OutputTail::Fill fill{};
    bool is_on_loopback = false;  // where its port must open
  };

  // `bit` is in poller.readable() when read() has something to do.
  WatchedProcess(const Plan& plan, Poller& poller, unsigned bit);
  ~WatchedProcess() { poller_.remove(program_.descriptor()); }
  WatchedProcess(const WatchedProcess&) = delete;

  struct News {
    std::string log{};                     // its stderr, with stdout if that is no protocol
    std::vector<std::string> log_lines{};  // that `log` completes, shortened
    std::vector<std::string> replies{};    // the lines of stdout, if it is a protocol
  };
  News read();

  Program& program() { return program_; }
  const OutputTail& tail() const { return tail_; }

 private:
  Poller& poller_;
  bool has_protocol_;
  Program program_;
  OutputTail tail_;
  Transcript lines_;
  std::string unread_;
};

}  // namespace node
