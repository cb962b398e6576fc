// SPDX-License-Identifier: Apache-2.0
// Sorts the runs that did not pass by their cause, for a soak.
#pragma once

#include <array>
#include <string>
#include <vector>

#include "orchestrator/engine/suite/known_failures.h"

namespace engine {

// The verdict of the checks on a run, or the reason why there is none.
enum class TrialVerdict : std::uint8_t { pass, fail, unknown, harness_error, interrupted };
constexpr std::array<std::string_view, 5> words_of(TrialVerdict) {
  return {"pass", "fail", "unknown", "harness error", "interrupted"};
}
constexpr std::string_view name_of(TrialVerdict verdict) {
  return words_of(verdict)[static_cast<std::size_t>(verdict)];
}

// Runs that did not pass and look alike.
struct Group {
  static constexpr std::size_t kSeeds = 5;

  TrialVerdict verdict = TrialVerdict::unknown;
  std::string signature;
  std::string check;
  std::uint64_t count = 0;
  std::vector<std::uint64_t> seeds;  // the lowest kSeeds
  // Of the first run:
  std::string reason;
  std::string folder;
  std::string run_again;
  std::string message{};
  // That began before the failure, in every one of its runs.
  std::vector<std::string> faults{};
  // That any of its runs broke, that of the signature first. The files of the releases have none.
  BrokenRules broken{};
  bool is_known = false;
  std::vector<std::string> options{};  // that all its seeds had
  // A seed in which several tests fail is in the group of each, and counts only in the first.
  std::uint64_t counted_elsewhere = 0;
  bool is_told = false;  // this command has printed its account; not saved

  std::uint64_t own_count() const { return count - counted_elsewhere; }
};

// Returns the group that has taken the runs of `more`.
Group& add_to_groups(std::vector<Group>& groups, const Group& more);

}  // namespace engine
