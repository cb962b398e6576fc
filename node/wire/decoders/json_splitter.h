// SPDX-License-Identifier: Apache-2.0
// Cuts a stream of JSON into its outermost objects and arrays, so that a parser reads each once.
#pragma once

#include <utility>

#include "node/wire/decoders/decoder.h"

namespace node::decoders {

class JsonSplitter {
 public:
  // Takes bytes up to the end of the next value, and returns that. Nothing if they do not end it.
  std::optional<std::string> take(std::string_view& bytes) {
    std::size_t used = 0;
    bool is_whole = false;
    while (used < bytes.size() && !is_whole)
      is_whole = ends_value(bytes[used++]);
    append_bounded(text_, bytes.substr(0, used));
    bytes.remove_prefix(used);
    return is_whole ? std::optional(std::exchange(text_, {})) : std::nullopt;
  }

  bool is_within_value() const { return depth_ > 0; }

 private:
  bool ends_value(char c) {
    if (depth_ == 0 && !std::string_view("{[ \t\r\n").contains(c))
      throw Undecodable("it is not JSON");
    if (std::exchange(is_escaped_, false)) return false;
    if (c == '"') is_in_string_ = !is_in_string_;
    is_escaped_ = c == '\\';
    if (is_in_string_) return false;
    if ((c == '{' || c == '[') && ++depth_ > kMaxNesting)
      throw Undecodable("JSON is nested too deeply");
    return (c == '}' || c == ']') && --depth_ == 0;
  }

  std::string text_;
  std::size_t depth_ = 0;
  bool is_in_string_ = false;
  bool is_escaped_ = false;
};

}  // namespace node::decoders
