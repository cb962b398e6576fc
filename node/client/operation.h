// SPDX-License-Identifier: Apache-2.0
// One request of the driver protocol (docs/reference/protocols.md): the requests to the server that
// it takes, and its answer.
#pragma once

#include <deque>

#include "node/client/outcome.h"

namespace node::client {

class Operation {
 public:
  // `line` is from the host, `id` is unique in the run, and `addresses` are those of `init`.
  Operation(const Description& client, const Tree& line, std::int64_t id, const Tree& addresses);

  // The request to make next. Null once there is an answer.
  const Tree* described() const { return answer_ ? nullptr : steps_.front().described; }
  Values& values() { return steps_.front().values; }

  void on_reply(const Reply& reply);
  // Nothing has reached the server.
  void on_unsent(const std::string& why);
  void on_lost(const std::string& why);

  // The line for the host. Precondition: described() is null.
  std::string answer() const;

 private:
  struct Step {
    const Tree* described = nullptr;
    Values values;
  };

  void succeed(Tree fields = {Tree::Kind::map});
  void fail(int code, const std::string& text);

  const Description& client_;
  Tree line_;
  std::string type_;
  std::deque<Step> steps_;  // a change of several members takes one for each
  bool has_changed_members_ = false;
  std::optional<Tree> answer_;
};

}  // namespace node::client
