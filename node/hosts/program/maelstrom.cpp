// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/maelstrom.h"

#include <algorithm>

namespace node {
namespace {

constexpr std::array kOtherDefiniteErrors{1, 11, 14, kAlreadyExists, 30};

}  // namespace

std::variant<OpResult, ClientError> outcome_of_error(int code, OpKind op) {
  if (code == kKeyDoesNotExist && op == OpKind::get) return OpResult{};
  if (code == kKeyDoesNotExist || code == kPreconditionFailed) return ClientError::mismatch;
  if (code == kNotSupported || code == kMalformedRequest) return ClientError::malformed;
  const bool definite = std::ranges::contains(kOtherDefiniteErrors, code);
  return definite ? ClientError::not_leader : ClientError::indefinite;
}

}  // namespace node
