// SPDX-License-Identifier: Apache-2.0
// The steps of a program in virtual time: which messages wait for the next one, and when it is due.
// docs/reference/protocols.md has the protocol.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <nlohmann/json_fwd.hpp>

#include "raft/types.h"

namespace node {

class Lockstep {
 public:
  // The interval of the steps for a program that does not know its next wake-up.
  static constexpr raft::Duration kDefaultStep{5'000};

  void queue(std::string_view message);
  bool is_due(raft::Time now) const { return !waiting_.empty() || (wake_at_ && *wake_at_ <= now); }
  // The line that hands over the time and the waiting messages.
  std::string begin(std::string_view node, raft::Time now);
  bool is_stepping() const { return is_stepping_; }
  // Takes the body of step_ok. Throws nlohmann::json::exception if its wake_us is no number.
  void end(const nlohmann::json& body);
  // Always after the last step, so that virtual time cannot stand still.
  std::optional<raft::Time> wake_at() const;

 private:
  std::string waiting_;  // with commas between them
  bool is_stepping_ = false;
  raft::Time now_{};
  std::optional<raft::Time> wake_at_;
};

}  // namespace node
