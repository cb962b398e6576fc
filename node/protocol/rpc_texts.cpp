// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/rpc_texts.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <string>

namespace node {

bool shows_refusal(std::string_view reply) {
  constexpr std::string_view kFalse = ":false";
  constexpr std::array<std::string_view, 5> kNames{"success", "ok", "granted", "votegranted",
                                                   "accepted"};
  for (std::size_t end = reply.find(kFalse); end != reply.npos; end = reply.find(kFalse, end + 1)) {
    const std::size_t begin = reply.find_last_of("{, ", end) + 1;
    std::string name;
    for (const char byte : reply.substr(begin, end - begin)) {
      const auto letter = static_cast<unsigned char>(byte);
      if (std::isalpha(letter) != 0) name += static_cast<char>(std::tolower(letter));
    }
    if (std::ranges::contains(kNames, name)) return true;
  }
  return false;
}

}  // namespace node
