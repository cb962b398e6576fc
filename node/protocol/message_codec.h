// SPDX-License-Identifier: Apache-2.0
// Raft's messages as the payload of a frame between nodes. The payload is the byte 1, the message's
// position in raft::Message (1 byte), and its fields in the order of raft/messages.h. The types are
// encoded as node/encoding/cereal_bytes.h describes.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "raft/messages.h"

namespace node {

std::string encode_message(const raft::Message& message);
// encode_message(message).size(), without encoding.
std::size_t encoded_size(const raft::Message& message);

// Nothing if the bytes are not exactly one message. Safe for bytes from an untrusted sender: it
// never throws and allocates memory in proportion to the bytes. The values of the fields are
// checked by Raft, not here.
std::optional<raft::Message> decode_message(std::string_view bytes);

// The same encoding, for a caller with many messages. It reuses Cereal's archives, because each new
// archive builds several hash tables.
class MessageCodec {
 public:
  MessageCodec();
  ~MessageCodec();

  // The result is valid until the next encode().
  std::string_view encode(const raft::Message& message);
  std::optional<raft::Message> decode(std::string_view bytes);

 private:
  struct Archives;
  std::unique_ptr<Archives> archives_;
};

}  // namespace node
