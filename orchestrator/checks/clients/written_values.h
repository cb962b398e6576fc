// SPDX-License-Identifier: Apache-2.0
// The value of a register names the writes that made it, since written values are unique:
// "c1.4c2.7 " is the put c1.4 and the append c2.7.
#pragma once

#include <algorithm>
#include <deque>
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

  WrittenValues(const WrittenValues&) = delete;
  WrittenValues& operator=(const WrittenValues&) = delete;

  Entry& add(std::string_view value, bool appends, Entry entry) {
    const auto [place, is_new] = by_value_.emplace(value, Known{std::move(entry), appends});
    is_ambiguous_ = is_ambiguous_ || !is_new;
    if (is_new) in_order_.push_back(place);
    if (appends) appended_sizes_.insert(value.size());
    return place->second.entry;
  }

  // Forgets the writes that came well before the last put for which `is_overwrite` holds, except
  // those that are still `in_use`. Their values then look like garbage.
  template <class IsOverwrite, class InUse>
  void forget_overwritten(const IsOverwrite& is_overwrite, const InUse& in_use) {
    // A write that began just before that put may have taken effect after it.
    constexpr std::ptrdiff_t kMargin = 256;
    const auto put = std::find_if(in_order_.rbegin(), in_order_.rend(), [&](const auto& write) {
      return !write->second.appends && is_overwrite(write->second.entry);
    });
    for (auto count = in_order_.rend() - put - kMargin; count > 0; --count) {
      if (!in_use(in_order_.front()->second.entry)) by_value_.erase(in_order_.front());
      in_order_.pop_front();
      has_forgotten_ = true;
    }
  }
  bool has_forgotten() const { return has_forgotten_; }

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

  using ByValue = std::map<std::string, Known, std::less<>>;

  ByValue by_value_;
  std::deque<typename ByValue::iterator> in_order_;
  bool has_forgotten_ = false;
  std::set<std::size_t> appended_sizes_;
  bool is_ambiguous_ = false;
};

}  // namespace checks::from_clients
