// SPDX-License-Identifier: Apache-2.0
// The keys of etcd at one revision. Executes requests, compares their recorded answers with its
// own, and undoes changes.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "orchestrator/history/formats/etcd_requests.h"

namespace linearizability::etcd {

// An answer that the store would not have given.
struct Mismatch {
  std::string text;                      // follows the place of the request in a sentence
  std::vector<std::string_view> keys{};  // the answer contradicts their states
  const Step* range = nullptr;           // and those of all keys in this range
};

class Store {
 public:
  // Executes an answered request. Its changes get `revision`.
  std::optional<Mismatch> execute(const Request& request, Revision revision);
  // Executes steps without results. False if they change nothing.
  bool apply(const std::vector<Step>& steps, Revision revision);
  // Deletes the keys of a lease. False if it has none.
  bool expire(std::int64_t lease);
  // The first condition that does not hold, or null.
  const Condition* first_false(const std::vector<Condition>& conditions) const;

  std::size_t mark() const { return undo_.size(); }
  void undo_to(std::size_t mark);
  std::uint64_t work() const { return work_; }  // keys read or written so far

 private:
  struct Entry {
    std::string_view value;
    Revision modified = 0;
    std::int64_t version = 0;
    std::int64_t lease = 0;
  };

  bool apply(const Step& step, Revision revision);
  void set(std::string_view key, const std::optional<Entry>& entry);
  std::optional<Mismatch> compare_conditions(const Request& request) const;
  std::optional<Mismatch> compare_range(const Step& step);
  static std::string difference(const Found& found, const Entry& entry);

  std::map<std::string_view, Entry> entries_;
  std::vector<std::pair<std::string_view, std::optional<Entry>>> undo_;
  std::uint64_t work_ = 0;
};

}  // namespace linearizability::etcd
