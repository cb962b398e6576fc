// SPDX-License-Identifier: Apache-2.0
// The command lines of squall-node and squall-proxy: `--name VALUE` or `--flag`. The orchestrator
// writes these lines, so a small reader is enough; CLI11's headers would cost each of the two
// programs ten seconds of compilation.
#pragma once

#include <cstdint>
#include <functional>
#include <limits>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "proxy/wire/result.h"

namespace proxy {

struct Option {
  enum class Kind { required, optional, flag };

  std::string name;  // "--seed"
  std::string help;
  // Stores the value, or returns the reason to reject it. A flag passes an empty value.
  std::function<squall::Result<void>(const std::string& value)> store;
  Kind kind = Kind::required;
};

// Functions for Option::store. `target` must outlive the option.
std::function<squall::Result<void>(const std::string&)> store_text(std::string& target);

// A decimal number from `least` to `most`, without a sign.
squall::Result<std::uint64_t> parse_number(const std::string& text, std::uint64_t least,
                                           std::uint64_t most);
template <class Number>
std::function<squall::Result<void>(const std::string&)> store_number(
    Number& target, std::type_identity_t<Number> least = 0,
    std::type_identity_t<Number> most = std::numeric_limits<Number>::max()) {
  return [&target, least, most](const std::string& text) -> squall::Result<void> {
    const squall::Result<std::uint64_t> number = parse_number(text, least, most);
    if (!number) return squall::Error{number.error()};
    target = static_cast<Number>(*number);
    return {};
  };
}

// Stores the value of each argument. The error names the first argument that cannot be used, or a
// required option that is missing.
squall::Result<void> read_arguments(const std::vector<std::string>& arguments,
                                    const std::vector<Option>& options);

// The text for --help.
std::string usage(std::string_view program, std::string_view purpose,
                  const std::vector<Option>& options);

// Linux limits one argument to 128 KiB. This cuts a longer one into several, which
// joined_arguments() puts together again.
std::vector<std::string> split_long_arguments(const std::vector<std::string>& arguments);
std::vector<std::string> joined_arguments(std::span<char*> arguments);

// Overwrites these arguments of main(), which `ps` shows to every user.
void erase_arguments(std::span<char*> arguments);

}  // namespace proxy
