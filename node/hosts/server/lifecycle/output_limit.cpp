// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/output_limit.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

namespace node {

std::string OutputLimit::admit(std::string_view bytes) {
  std::string text(bytes.substr(0, room_));
  room_ -= text.size();
  bytes.remove_prefix(text.size());
  if (!text.empty()) has_open_line_ = !text.ends_with('\n');
  if (bytes.empty()) return text;
  if (held_back_ == 0) {
    if (std::exchange(has_open_line_, false)) text += '\n';
    text += "squall: the output is too long, and is cut here\n";
  }
  held_back_ += bytes.size();
  last_ += bytes;
  last_.erase(0, last_.size() - std::min(last_.size(), last_bytes_));
  return text;
}

std::string OutputLimit::finish() {
  if (held_back_ == 0) return std::exchange(has_open_line_, false) ? "\n" : "";
  const std::size_t missing = std::exchange(held_back_, 0) - last_.size();
  const std::string last = std::exchange(last_, {});
  return fmt::format("squall: {} bytes are missing; the end of the output follows\n{}{}", missing,
                     last, last.ends_with('\n') ? "" : "\n");
}

}  // namespace node
