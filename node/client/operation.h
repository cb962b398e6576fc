// SPDX-License-Identifier: Apache-2.0
// One request of the driver protocol (docs/reference/protocols.md): the requests to the server that
// it takes, and its answer.
#pragma once

#include <deque>
#include <utility>

#include "node/client/probe.h"

namespace node::client {

class Operation {
 public:
  // `line` is from the host, `id` makes the keys of a probe unique, and `addresses` are those of
  // `init`. `is_survey` lets a write probe the node first, and add to `shapes`, until they know a
  // success.
  Operation(const RequestTemplates& client, ReplyShapes& shapes, bool is_survey, const Tree& line,
            std::int64_t id, const Tree& addresses);

  // The request to make next, after pause(). Null once there is an answer.
  const Tree* described() const;
  Values& values() { return probe_ ? probe_->values() : steps_.front().values; }
  std::chrono::milliseconds pause() const { return probe_ ? probe_->pause() : backoff_.pause(); }
  // That which all attempts of the operation share; null unless the server deduplicates.
  const Tree* request_id() const { return probe_ ? nullptr : line_.find("body.request_id"); }
  bool is_probing() const { return probe_.has_value(); }
  // Those that it has added to the shapes since the last call.
  std::vector<ReplyShapes::Sample> take_samples() { return std::exchange(samples_, {}); }
  // True once, if it has discarded the node's earlier ones. See kProbeKey.
  bool has_voided_samples() { return std::exchange(probes_again_, false); }

  void on_reply(const Reply& reply);
  // Whether that may have been a notice, with the true reply still to come.
  bool may_have_got_notice() const { return may_have_got_notice_; }
  // Nothing has reached the server.
  void on_unsent(const std::string& why);
  void on_lost(const std::string& why);

  // The line for the host, without its newline. Precondition: described() is null.
  std::string answer() const;

 private:
  struct Step {
    const Tree* described = nullptr;
    Values values;
  };

  void on_read(const Outcome& outcome);
  void on_members(const Reply& status);
  void on_step_done(bool has_changed);
  void end_probe();
  void add_unclear(const UnclearReply& unclear);
  void succeed(Tree fields = {Tree::Kind::map});
  void fail(int code, const std::string& text);

  const RequestTemplates& client_;
  ReplyShapes& shapes_;
  bool is_survey_;
  Tree line_;
  std::string type_;
  std::deque<Step> steps_;  // a change of several members takes one for each
  std::optional<Probe> probe_;
  std::vector<ReplyShapes::Sample> samples_;
  bool probes_again_ = false;
  bool is_control_ = false;        // see kControlKey
  bool looks_at_members_ = false;  // to see what the reply to the present step has meant
  Backoff backoff_;
  bool has_changed_members_ = false;
  bool has_unframed_reply_ = false;
  bool may_have_got_notice_ = false;
  std::optional<Tree> answer_;
};

}  // namespace node::client
