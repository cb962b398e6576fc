// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/replay/written_values.h"

#include <utility>

#include "orchestrator/replay/horizon.h"

namespace replay {

constexpr std::hash<std::string_view> kHashOfValue{};

void WrittenValues::written(const std::string& value) {
  if (value.empty()) return;
  if (written_.size() >= kRemembered) written_before_ = std::exchange(written_, {});
  ++written_[kHashOfValue(value)];
  sizes_.insert(value.size());
}

unsigned WrittenValues::writes_of(std::string_view value) const {
  unsigned writes = 0;
  for (const Writes* some : {&written_, &written_before_}) {
    const auto found = some->find(kHashOfValue(value));
    if (found != some->end()) writes += found->second;
  }
  return writes;
}

std::string_view WrittenValues::longest_at(std::string_view text) const {
  for (const std::size_t size : sizes_) {
    if (size <= text.size() && writes_of(text.substr(0, size)) > 0) return text.substr(0, size);
  }
  return {};
}

std::optional<std::string> WrittenValues::repeated(const std::string& key,
                                                   const std::string& read) {
  Text& known = texts_[key];
  if (known.value.starts_with(read)) return std::nullopt;
  if (!read.starts_with(known.value)) known = {};
  std::string_view rest = std::string_view(read).substr(known.value.size());
  while (!rest.empty()) {
    const std::string_view part = longest_at(rest);
    if (part.empty()) {  // the text contains a part that no client wrote: forget the key
      known = {};
      return std::nullopt;
    }
    if (!known.parts.insert(kHashOfValue(part)).second && writes_of(part) == 1) {
      known = {};
      return std::string(part);
    }
    rest.remove_prefix(part.size());
  }
  known.value = read;
  return std::nullopt;
}

}  // namespace replay
