// SPDX-License-Identifier: Apache-2.0
// Turns a server's calls into Raft's messages by the rules of a mapping. Where a call leaves room
// for doubt, the message lacks that field, so that the checks' bounds get wider instead of wrong.
//
// With `append_entries: {log_index: prev + 1, ...}`, for a log that starts at 0:
//   Append        {term: 3, prev: 4, entries: [a, b]}   append_entries, 2 entries after index 5
//   Append reply  {ok: true}                            append_entries_reply, term 3, up to index 7
#pragma once

#include "node/wire/rpc/calls.h"
#include "node/wire/rpc/mapping/rule.h"

namespace node::rpc {

class Mapper {
 public:
  // `spec.mapping` has passed its validation.
  explicit Mapper(const RpcSpec& spec);

  // Adds the call's message, if it is one of Raft's, or a doubt if it may be one.
  void read(const Call& call, decoders::Decoded& out);
  // Empty unless the call may hold more messages than read() gives.
  std::string doubt_on_batch(const Call& call) const;

 private:
  bool may_have_rule(const Call& unread) const;
  const CallRule* rule_for(const Call& call) const;
  const CallRule* rule_of(WireType type) const;
  const CallRule* learn(const Call& call, decoders::Decoded& out);
  void pass_over(const Call& call, decoders::Decoded& out);
  std::optional<WireMessage> read_reply(const CallRule& rule, const Call& call) const;

  const RpcSpec& spec_;
  std::deque<CallRule> rules_;
  std::vector<std::string> terms_;  // their paths
  bool has_passed_over_entries_ = false;
};

}  // namespace node::rpc
