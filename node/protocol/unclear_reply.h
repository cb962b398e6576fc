// SPDX-License-Identifier: Apache-2.0
// A reply to a described client (node/client/) whose meaning neither the kind file nor the survey
// gives.
#pragma once

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace node {

struct UnclearReply {
  enum class Doubt : std::uint8_t {
    none,                // it is surely no success
    may_be_success,      // so the cluster may have served while it seemed not to
    may_be_wrong_value,  // an error message, or else a wrong answer
  };

  std::string request;    // its key under `client`
  std::string condition;  // that holds for it, as a kind file would state it
  std::string advice;     // the lines to paste
  Doubt doubt = Doubt::none;
  // Set if the reply resembles a success: the value that a read then has, which is empty for a
  // missing key and for a write. The run compares it with its history, and does not record it.
  std::optional<std::string> possible_answer{};

  friend bool operator==(const UnclearReply&, const UnclearReply&) = default;
};

constexpr std::array<std::string_view, 3> words_of(UnclearReply::Doubt) {
  return {"none", "may_be_success", "may_be_wrong_value"};
}

}  // namespace node
