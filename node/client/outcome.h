// SPDX-License-Identifier: Apache-2.0
// Decides what a server's reply says of an operation. A write is acknowledged only if nothing in
// the reply speaks against it, and refused only if the kind says that this reply is a refusal. Any
// other reply leaves it indeterminate.
//
// With `missing: {found: false}` and `refused: {error: "not leader*"}`, a read's replies are:
//   {found: true, value: "a"}                   the value "a"
//   {found: false}                              missing
//   {found: false, error: "not leader: n2"}     refused
//   {found: false, error: "timeout"}            failed: an error has `found: false` too
#pragma once

#include "node/client/description.h"

namespace node::client {

// The fields of a reply, beside those of its body.
inline constexpr std::string_view kStatusKey = "$status";
inline constexpr std::string_view kTextKey = "$text";

struct Reply {
  // A body in JSON adds its fields.
  Reply(bool has_good_status, Tree status, std::string_view text);

  bool is_good = false;  // by its status alone
  Tree fields{Tree::Kind::map};
};

struct Outcome {
  enum class Kind : std::uint8_t { ok, missing, mismatch, unchanged, refused, failed };

  Kind kind = Kind::failed;
  std::string text{};  // the value of a read, or else the reply, for the log
};

Outcome outcome_of(const Description& client, const Tree& described, const Reply& reply);

// The fields of `status_ok`.
Tree status_in(const Tree& described, const Reply& reply);

}  // namespace node::client
