// SPDX-License-Identifier: Apache-2.0
// An encoding turns the bytes of a body into a tree. One object serves one direction of one
// connection, because gob defines its types once for each. All functions throw Undecodable.
#pragma once

#include <memory>

#include "node/wire/rpc/formats.h"
#include "node/wire/rpc/tree.h"

namespace node::rpc {

// What a framing knows of a body. protobuf needs it to choose the type.
struct BodyOf {
  std::string_view call{};
  bool is_reply = false;
};

class Encoding {
 public:
  virtual ~Encoding() = default;

  // Whether a value that begins so shows where it ends, and needs no framing. protobuf's do not,
  // and neither does a number in JSON.
  virtual bool delimits_value_at(std::string_view /*start*/) const { return true; }
  // Takes bytes from the front, up to the end of the next value, and returns that. If they do not
  // end it, it keeps them all and returns nothing.
  virtual std::optional<Tree> take(std::string_view& bytes) = 0;
  // Drops the bytes of an unfinished value. Returns whether there were any.
  virtual bool drop_unfinished() = 0;
  // Several values, such as a header and its arguments, become a list.
  virtual Tree read(std::string_view body, BodyOf of);
};

// Texts become strings, and not binaries.
std::string msgpack_of(const Tree& tree);

}  // namespace node::rpc
