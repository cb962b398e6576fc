// SPDX-License-Identifier: Apache-2.0
// The value of a register names the writes that made it, since written values are unique:
// "c1.4c2.7 " is the put c1.4 and the append c2.7.
#pragma once

#include <map>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace checks::from_clients {

// Covers one key. `Entry` is the caller's data for a write.
template <class Entry>
class WrittenValues {
 public:
  struct Parts {
    std::vector<const Entry*> writes;  // the last one first
    bool is_complete = false;          // they make the whole value, and end with a put
    bool is_garbage = false;           // no write fits at some point
  };

  // `initial` stands for the empty value of a key that nobody has written.
  explicit WrittenValues(Entry initial) { by_value_.emplace("", Known{std::move(initial), false}); }

  Entry& add(std::string_view value, bool appends, Entry entry) {
    const auto [place, is_new] = by_value_.emplace(value, Known{std::move(entry), appends});
    is_ambiguous_ = is_ambiguous_ || !is_new;
    if (appends) appended_sizes_.insert(value.size());
    return place->second.entry;
  }

  // Several writes have the same value, so none can be told from its value.
  bool is_ambiguous() const { return is_ambiguous_; }

  // Stops where not exactly one write fits.
  Parts parts_of(std::string_view value) const {
    Parts parts;
    while (!is_ambiguous_ && !parts.is_complete) {
      std::vector<std::pair<const Known*, std::size_t>> fitting;
      const auto look = [&](std::size_t size, bool appends) {
        const auto found = by_value_.find(value.substr(value.size() - size));
        if (found != by_value_.end() && found->second.appends == appends)
          fitting.emplace_back(&found->second, size);
      };
      look(value.size(), false);
      for (const std::size_t size : appended_sizes_)
        if (size <= value.size()) look(size, true);
      parts.is_garbage = fitting.empty();
      if (fitting.size() != 1) break;
      parts.writes.push_back(&fitting[0].first->entry);
      parts.is_complete = !fitting[0].first->appends;
      value.remove_suffix(fitting[0].second);
    }
    return parts;
  }

 private:
  struct Known {
    Entry entry;
    bool appends = false;
  };

  std::map<std::string, Known, std::less<>> by_value_;
  std::set<std::size_t> appended_sizes_;
  bool is_ambiguous_ = false;
};

}  // namespace checks::from_clients
