// SPDX-License-Identifier: Apache-2.0
// The driver of a kind with the key `client`. It never blocks, and has no clock. In real time it
// runs in squall-client. The simulator calls it directly, unless a request is a command.
//
// Each request has a connection of its own, except in gRPC. Only HTTP/2 says which request a reply
// answers, and which requests a closing server has not processed. On any other reused connection,
// a repeated reply could pass for the next one, and a write could meet the server's idle timeout.
#pragma once

#include <list>
#include <utility>

#include "node/client/attempt.h"
#include "node/client/operation.h"

namespace node::client {

class Client {
 public:
  using Time = std::chrono::microseconds;  // on the node's monotonic clock

  Client(const Config& config, Sockets& sockets);
  Client(const Client&) = delete;

  bool runs_commands() const { return client_.runs_commands(); }

  // A request of the driver protocol.
  void on_line(std::string_view text, Time now);
  // What advance() waits for.
  std::vector<pollfd> waits() const;
  std::optional<Time> deadline() const;
  // `polled` begins with the result of waits(), which nothing may have changed since.
  void advance(const std::vector<pollfd>& polled, Time now);

  // Lines without their newlines.
  struct Output {
    std::vector<std::string> log;
    std::vector<std::string> answers;
  };
  bool has_output() const { return !output_.log.empty() || !output_.answers.empty(); }
  Output take_output() { return std::exchange(output_, {}); }

 private:
  struct Open {
    Operation operation;
    Time deadline;
    std::unique_ptr<Attempt> attempt{};
    std::optional<Time> begins_at{};  // its next request, after a pause
    bool has_old_connection = false;
  };
  // A message that may be a notice. It was the reply if nothing follows it on its connection.
  struct Suspect {
    std::unique_ptr<Attempt> attempt;
    Reply message;
    Time until;
  };

  std::int64_t next_id();
  void settle_suspect();
  template <class Work>
  void guarded(Open& one, const Work& work);
  void begin(Open& one);
  void report(const ReplyShapes::Sample& sample);
  void advance(Open& one);
  // Returns whether it has its answer.
  bool put_out(Open& one);

  const RequestTemplates client_;
  Sockets& sockets_;
  const bool is_survey_;
  ReplyShapes shapes_;
  Tree addresses_;
  Time now_{};
  std::int64_t node_number_ = 0;
  std::int64_t last_tick_ = 0;
  std::list<Open> open_;
  std::vector<std::unique_ptr<Attempt>> idle_;
  std::optional<Suspect> suspect_;
  std::int64_t turn_ = 0;
  Output output_;
};

}  // namespace node::client
