// SPDX-License-Identifier: Apache-2.0
#include "proxy/edge/arguments.h"

#include <algorithm>
#include <cstring>
#include <system_error>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"

namespace proxy {

std::function<squall::Result<void>(const std::string&)> store_text(std::string& target) {
  return [&target](const std::string& text) -> squall::Result<void> {
    target = text;
    return {};
  };
}

squall::Result<std::uint64_t> parse_number(const std::string& text, std::uint64_t least,
                                           std::uint64_t most) {
  const auto number = squall::parse_number<std::uint64_t>(text);
  if (!number || *number < least || *number > most) {
    return squall::Error{fmt::format("'{}' is not a number from {} to {}", text, least, most)};
  }
  return *number;
}

squall::Result<void> read_arguments(const std::vector<std::string>& arguments,
                                    const std::vector<Option>& options) {
  std::vector<bool> seen(options.size());
  for (std::size_t i = 0; i < arguments.size(); ++i) {
    const std::string& name = arguments[i];
    const auto option = std::find_if(options.begin(), options.end(),
                                     [&](const Option& known) { return known.name == name; });
    if (option == options.end()) return squall::Error{fmt::format("unknown option '{}'", name)};
    const auto position = static_cast<std::size_t>(option - options.begin());
    if (seen[position]) return squall::Error{name + " is given twice"};
    seen[position] = true;
    std::string value;
    if (option->kind != Option::Kind::flag) {
      if (++i == arguments.size()) return squall::Error{name + " needs a value"};
      value = arguments[i];
    }
    if (const squall::Result<void> stored = option->store(value); !stored) {
      return squall::Error{name + ": " + stored.error()};
    }
  }
  for (std::size_t i = 0; i < options.size(); ++i) {
    if (options[i].kind == Option::Kind::required && !seen[i]) {
      return squall::Error{options[i].name + " is required"};
    }
  }
  return {};
}

std::string usage(std::string_view program, std::string_view purpose,
                  const std::vector<Option>& options) {
  std::string text = fmt::format("{}\n\nusage: {} OPTIONS\n", purpose, program);
  for (const Option& option : options) {
    const char* const value = option.kind == Option::Kind::flag ? "" : " VALUE";
    const char* const note = option.kind == Option::Kind::required ? "; required" : "";
    text += fmt::format("  {:<22} {}{}\n", option.name + value, option.help, note);
  }
  return text;
}

constexpr std::size_t kArgumentPiece = 100'000;  // each piece but the last has exactly this size

std::vector<std::string> split_long_arguments(const std::vector<std::string>& arguments) {
  std::vector<std::string> pieces;
  for (const std::string& argument : arguments)
    for (std::size_t at = 0; at <= argument.size(); at += kArgumentPiece)
      pieces.push_back(argument.substr(at, kArgumentPiece));
  return pieces;
}

std::vector<std::string> joined_arguments(std::span<char*> arguments) {
  std::vector<std::string> joined;
  bool continues = false;
  for (const std::string_view piece : arguments) {
    (continues ? joined.back() : joined.emplace_back()) += piece;
    continues = piece.size() == kArgumentPiece;
  }
  return joined;
}

void erase_arguments(std::span<char*> arguments) {
  for (char* argument : arguments)
    std::memset(argument, 0, std::strlen(argument));
}

}  // namespace proxy
