// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/command.h"

#include "node/encoding/cereal_bytes.h"

namespace node {

template <class Archive>
void serialize(Archive& archive, ClientRequest& request) {
  Operation& operation = request.operation;
  archive(request.client, request.request, operation.kind, operation.key, operation.value,
          operation.expected, request.since.value);
}

squall::Result<void> check_limits(const ClientRequest& request, std::size_t max_value) {
  using squall::Error;
  if (request.client.empty()) return Error{"client is empty"};
  if (request.client.size() > kMaxClientName) return Error{"client is longer than 64 bytes"};
  if (request.request == 0) return Error{"request numbers count from 1"};
  if (request.operation.key.size() > kMaxKey) return Error{"key is longer than 4096 bytes"};
  const auto too_long = [max_value](const std::string& what) {
    return Error{what + " is longer than " + std::to_string(max_value >> 20) + " MiB"};
  };
  if (request.operation.value.size() > max_value) return too_long("value");
  if (request.operation.expected.size() > max_value) return too_long("expected");
  return {};
}

std::string encode_command(const ClientRequest& request) {
  ByteOutput archive;
  return std::string(to_bytes(archive, request));
}

std::optional<ClientRequest> decode_command(std::string_view bytes) {
  std::optional<ClientRequest> request(std::in_place);
  ByteInput archive;
  const bool valid = from_bytes(archive, bytes, *request) &&
                     request->operation.kind <= OpKind::cas && check_limits(*request);
  if (!valid) return std::nullopt;
  return request;
}

}  // namespace node
