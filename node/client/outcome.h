// SPDX-License-Identifier: Apache-2.0
// Decides what a server's reply says of an operation. It has a meaning only if the kind file gives
// it one, or if the survey has confirmed its shape. Any other reply is unclear: the operation is
// indeterminate, and the user is shown the reply.
//
// With `missing: {found: false}` and `refused: {error: "not leader*"}`, a read's replies are:
//   {found: true, value: "a"}                   the value "a"
//   {found: true}                               missing: a success without its value has lost it
//   {found: false}                              missing
//   {found: false, error: "not leader: n2"}     refused
//   {found: false, error: "timeout"}            unclear: an error has `found: false` too
#pragma once

#include "node/client/reply_shapes.h"
#include "node/protocol/unclear_reply.h"

namespace node::client {

struct Outcome {
  enum class Kind : std::uint8_t { ok, missing, mismatch, unchanged, refused, unclear };

  Kind kind = Kind::unclear;
  std::string value{};  // of a read
  // Also of a read that is `ok`, if its whole text is the value: that may be an error message.
  std::optional<UnclearReply> unclear{};
  // It is unclear only because the true reply may follow it on the connection.
  bool may_be_notice = false;
};

// One request, as it was sent.
struct RequestContext {
  const RequestTemplates& client;
  const Tree& described;
  const Values& values;
};

Outcome outcome_of(const RequestContext& asked, const Reply& reply, const ReplyShapes& shapes);

bool is_refusal(const RequestContext& asked, const Reply& reply);
// By the kind's `ok`, or without that by its status alone.
bool may_be_success(const RequestContext& asked, const Reply& reply);

}  // namespace node::client
