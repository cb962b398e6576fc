// SPDX-License-Identifier: Apache-2.0
// A kind may bring clerks of its own, which call its nodes with messages that only the kind knows.
// Such a call passes the network as a client's request, and its reply as the answer.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>

#include "node/protocol/protocol.h"

namespace node {

// The name of the clerks for a program, and in the run's folder.
inline constexpr std::string_view kClerks = "clerks";
// The client of all calls. No scenario can give a client this name.
inline constexpr std::string_view kAllClerks = "all clerks";

// `number` is that of the request's envelope, so that the network can report the loss of the reply.
inline ClientRequest call_request(std::uint64_t number, std::uint32_t incarnation,
                                  std::string message) {
  return {std::string(kAllClerks),
          number,
          {OpKind::put, std::to_string(incarnation), std::move(message), {}}};
}
// A call ends with the process that it was for. No later one may execute it.
inline bool is_call_for(const ClientRequest& call, std::uint32_t incarnation) {
  return call.operation.key == std::to_string(incarnation);
}

// The client whose operation a call names: "c3" for "c3/17". Empty if it names none.
std::string client_of_call(const std::string& message);

}  // namespace node
