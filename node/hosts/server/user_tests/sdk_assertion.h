// SPDX-License-Identifier: Apache-2.0
// One line of the file to which the Antithesis SDKs write their assertions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace node {

struct SdkAssertion {
  enum class State : std::uint8_t {
    fine,    // it has not failed, and need not be reached
    failed,  // an Always that does not hold, or an Unreachable that was reached
    // A Sometimes, Reachable or Always must hold once in a campaign, which one run cannot fail.
    missed,
    held,
  };
  State state = State::fine;
  std::string message{};
  std::string place_and_details{};  // if it has failed
};

// Nothing for another kind of line, and for one that cannot be read.
std::optional<SdkAssertion> read_sdk_assertion(std::string_view line);
bool looks_like_sdk_assertion(std::string_view line);

}  // namespace node
