// SPDX-License-Identifier: Apache-2.0
// The bytes of log entries on disk and in digests. This code follows docs/reference/evidence.md and
// shares only the encoding of integers with node/, so that the checks can find mistakes there.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "node/protocol/protocol.h"
#include "orchestrator/evidence/configuration.h"

namespace replay {

// A client's command.
struct ClientCommand {
  std::string client;
  std::uint64_t request = 0;
  node::OpKind op = node::OpKind::get;
  std::string key;
  std::string value;
  std::string expected;
  raft::Index since;  // the client knew the log up to here
};
std::string bytes_of(const ClientCommand& command);
std::size_t size_of(const ClientCommand& command);  // of bytes_of(command)
// Returns nullopt if the bytes do not encode a command.
std::optional<ClientCommand> parse_command(std::string_view bytes);
// The bytes of a configuration entry.
std::string bytes_of(const evidence::Configuration& configuration);

enum class EntryKind : std::uint8_t { command = 0, noop = 1, configuration = 2 };
// The chained digest at `index`. `before` is the digest at the previous index; `bytes` is empty for
// a no-op.
std::uint64_t chained(std::uint64_t before, raft::Index index, raft::Term term, EntryKind kind,
                      std::string_view bytes);
// XXH64 with seed 0.
std::uint64_t digest_of(std::string_view bytes);

}  // namespace replay
