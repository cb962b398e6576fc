// SPDX-License-Identifier: Apache-2.0
// A framing cuts the bytes of one connection into the bodies of calls and replies, and has an
// encoding read them. The result does not depend on how the stream is cut into pieces.
#pragma once

#include <array>

#include "node/wire/rpc/encodings/encoding.h"

namespace node::rpc {

using decoders::kClient, decoders::kServer, decoders::Side;

struct Frame {
  enum class Role : std::uint8_t { unknown, request, reply };

  Role role = Role::unknown;
  std::string name{};         // of the call, such as a path or a method
  std::uint64_t channel = 0;  // a reply has that of its request. 0: the framing does not pair them
  Tree body{};                // null if there is none, as in most errors
  std::string problem{};      // why the body could not be read. The next one may be readable
  std::string unread{};       // the start of that body
  bool is_compressed = false;
  bool ends_channel = false;  // this is all that it says
  bool is_error = false;      // by its status
};
using Frames = std::vector<Frame>;
class Framing {
 public:
  virtual ~Framing() = default;
  // Throws Undecodable if the rest of the connection cannot be read.
  virtual void feed(Side from, std::string_view bytes, Frames& out) = 0;
  // The side has sent its last byte.
  virtual void close(Side /*from*/, Frames& /*out*/) {}
};

// The arguments are the kind's `prefix` and `length_counts`.
std::unique_ptr<Framing> length_prefix_framing(Encodings encodings,
                                               const std::vector<std::string>& prefix,
                                               std::string_view length_counts);

// Sets the frame's body, or else its problem.
void read_body(Frame& frame, Encoding& encoding, std::string_view bytes, BodyOf of);
void mark_compressed(Frame& frame, std::string_view method);

}  // namespace node::rpc
