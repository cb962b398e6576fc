// SPDX-License-Identifier: Apache-2.0
// The rules that a run can break, and the failures that a user already knows of. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/checks/judge.h"
#include "proxy/wire/json.h"
#include "proxy/wire/result.h"

namespace engine {

using BrokenRules = std::vector<checks::BrokenRule>;

// The rules that the failed checks have broken, those of `first_check` first.
BrokenRules rules_broken_in(const checks::Result& result, std::string_view first_check);

// "no_crash.crashed: panic: no owner, at lease.go:12"; the id alone if there is no detail.
std::string signature_of(const checks::BrokenRule& broken);

// Adds the fields `rule`, `detail`, `rules` and `known`.
void add_rules(proxy::JsonLine& line, const BrokenRules& broken, bool is_known);

class KnownFailures {
 public:
  squall::Result<void> add_rule(std::string_view text);
  // Entries with commas between them. A detail takes the rest, because it may have commas.
  squall::Result<void> add_list(std::string_view list);
  squall::Result<void> add_panic(std::string_view text);
  // Each line is an id, "ID: DETAIL", "panic: TEXT", a comment that begins with '#', or blank.
  squall::Result<void> add_lines(std::string_view text);

  // An entry "when WORD ...: ENTRY" counts only in the result of this, and only if each of its
  // words is an option or a fault of the run, or the end of the path of its scenario.
  KnownFailures for_run(const std::vector<std::string>& options,
                        const std::vector<std::string>& faults, std::string_view path = {}) const;

  bool empty() const { return entries_.empty(); }
  bool lists(const checks::BrokenRule& broken) const;
  // A known failure must not hide a new one, and nothing proves that one rule broke because another
  // did. So a run is known only if it has broken listed rules alone.
  bool covers(const BrokenRules& broken) const;
  // The result with only the violations that the list lacks, the first of each check. Nothing
  // if the list lacks the cause itself, or has them all.
  std::optional<checks::Result> news_in(const checks::Result& result, std::string_view cause) const;
  BrokenRules with_new_first(BrokenRules broken) const;
  // For each rule that the list lacks, a line that ends with its entry; empty if there are none, or
  // no list.
  std::string unlisted_text(const BrokenRules& broken) const;
  // A line for each entry that matches none of these: it is mistyped, or its bug is rare or fixed.
  std::string unused_text(const BrokenRules& seen) const;

 private:
  struct Entry {
    std::string text;
    bool is_panic = false;
    std::vector<std::string> needs{};
    std::string detail{};  // empty: any

    bool matches(const checks::BrokenRule& broken) const;
  };
  squall::Result<void> add_narrowed(std::string_view text);

  std::vector<Entry> entries_;
};

}  // namespace engine
