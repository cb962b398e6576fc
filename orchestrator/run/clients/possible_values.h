// SPDX-License-Identifier: Apache-2.0
// The values that a read may return, as far as the latest writes of its key show. It tells whether
// an indeterminate reply could hide a violation. It never accuses a server: the checks do that.
//
//   put a, ok; put b, ok; a read begins         b is possible; a and "missing" are not
//   put a, ok; a read begins; put b, ok         both are possible
//   put a, ok; put b, no answer; a read begins  both are possible
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "node/protocol/protocol.h"

namespace run {

class PossibleValues {
 public:
  void on_request(const node::ClientRequest& request);
  // Returns an indeterminate reply that would be wrong if it were a success: this one, or that of
  // an earlier write that this read has missed.
  std::optional<node::UnclearReply> on_reply(const node::ClientReply& reply);

 private:
  static constexpr std::uint64_t kNever = UINT64_MAX;
  // Times are logical: they count requests and replies.
  struct Write {
    std::size_t value = 0;  // its hash
    std::uint64_t invoked = 0;
    std::uint64_t answered = kNever;
  };
  struct Register {
    std::vector<Write> writes;  // the latest ones
    std::uint64_t newest = 0;   // the last invocation of a write that has certainly taken effect
    std::uint64_t newest_unclear = 0;  // the same, of one whose reply resembles a success
    std::optional<node::UnclearReply> unclear{};
  };
  struct Open {
    std::uint64_t request = 0;
    std::string key;
    node::OpKind kind{};
    std::uint64_t invoked = 0;
    std::uint64_t newest = 0;  // those of the register at that time
    std::uint64_t newest_unclear = 0;
  };

  static const Write* source_of(const Register& key, const std::string& value,
                                std::uint64_t newest);
  static std::optional<node::UnclearReply> on_read(const Open& read, Register& key,
                                                   const node::ClientReply& reply);
  void on_write(const Open& write, Register& key, const node::ClientReply& reply) const;

  std::uint64_t now_ = 0;
  std::map<std::string, Open> open_;  // by client
  std::map<std::string, Register> registers_;
};

}  // namespace run
