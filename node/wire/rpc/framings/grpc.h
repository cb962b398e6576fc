// SPDX-License-Identifier: Apache-2.0
// gRPC's messages within the data of a stream: a flag for compression, a length, and the bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace node::rpc {

struct GrpcMessage {
  bool is_compressed = false;
  std::string_view bytes{};
};

// Takes the next message from the front, if that is whole.
std::optional<GrpcMessage> take_grpc_message(std::string_view& data);
std::string with_length32(std::string_view bytes);

}  // namespace node::rpc
