// SPDX-License-Identifier: Apache-2.0
// A client's request as the bytes of a command in the log. The bytes include the client's name and
// request number, because every node that applies the command must recognize a retry.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/protocol/protocol.h"
#include "proxy/wire/result.h"

namespace node {

// Checks the limits of protocol.h: the lengths of client, key and values, and a request number
// from 1.
squall::Result<void> check_limits(const ClientRequest& request, std::size_t max_value = kMaxValue);

std::string encode_command(const ClientRequest& request);

// Nothing if the bytes are not exactly one request within the limits. Never throws, and allocates
// memory in proportion to the bytes.
std::optional<ClientRequest> decode_command(std::string_view bytes);

}  // namespace node
