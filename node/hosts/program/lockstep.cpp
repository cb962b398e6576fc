// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/lockstep.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>
#include <nlohmann/json.hpp>

namespace node {

void Lockstep::queue(std::string_view message) {
  if (!waiting_.empty()) waiting_ += ',';
  waiting_ += message;
}

std::string Lockstep::begin(std::string_view node, raft::Time now) {
  is_stepping_ = true;
  now_ = now;
  return fmt::format(
      R"({{"src":"squall","dest":"{}","body":{{"type":"step","now_us":{},"messages":[{}]}}}})",
      node, now.count(), std::exchange(waiting_, {}));
}

void Lockstep::end(const nlohmann::json& body) {
  constexpr double kNever = 1e17;
  is_stepping_ = false;
  const auto wake = body.find("wake_us");
  if (wake == body.end()) {
    wake_at_ = now_ + kDefaultStep;
  } else if (wake->is_null() || wake->get<double>() >= kNever) {
    wake_at_.reset();
  } else {
    wake_at_ = raft::Time(static_cast<raft::Time::rep>(std::max(wake->get<double>(), 0.0)));
  }
}

std::optional<raft::Time> Lockstep::wake_at() const {
  const raft::Time soonest = now_ + raft::Duration(1);
  if (!waiting_.empty()) return soonest;
  return wake_at_ ? std::optional(std::max(*wake_at_, soonest)) : std::nullopt;
}

}  // namespace node
