// SPDX-License-Identifier: Apache-2.0
// Finds values that clients wrote once but read twice, for example because a retried append took
// effect again. It uses only the clients' history, not the logs of the nodes. It remembers the last
// kRemembered values at least (horizon.h).
#pragma once

#include <functional>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <unordered_map>
#include <unordered_set>

namespace replay {

class WrittenValues {
 public:
  void written(const std::string& value);
  // Returns a value that was written once but occurs twice in `read`, the text that a client read
  // from `key`. Splits the text into written values, each time the longest that fits, and returns
  // nullopt if that is impossible.
  std::optional<std::string> repeated(const std::string& key, const std::string& read);

 private:
  struct Text {
    std::string value;  // as last read
    std::unordered_set<std::size_t> parts;
  };
  // The number of writes, by the hash of a value, which may be large.
  using Writes = std::unordered_map<std::size_t, unsigned>;

  unsigned writes_of(std::string_view value) const;
  std::string_view longest_at(std::string_view text) const;

  Writes written_;
  Writes written_before_;                        // those that were in `written_` when it was full
  std::set<std::size_t, std::greater<>> sizes_;  // of the written values, largest first
  // By key. If a text has grown since the last read, only its new end is split.
  std::unordered_map<std::string, Text> texts_;
};

}  // namespace replay
