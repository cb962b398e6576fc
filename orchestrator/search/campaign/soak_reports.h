// SPDX-License-Identifier: Apache-2.0
// The result of a soak, or of its merged shards, for CI. Pure.
#pragma once

#include <set>
#include <string>
#include <string_view>

#include "orchestrator/engine/suite/suite_report.h"
#include "orchestrator/search/campaign/campaign.h"

namespace search {

// Seeds that are known one by one. A campaign only counts them.
class SeedRecords {
 public:
  // Of the seeds that passed, and of each group. JUnit viewers are slow with more.
  static constexpr std::uint64_t kMaxRecords = 1000;

  // For a seed that the campaign counts. `group` is null if it passed.
  void add(engine::RunRecord record, const Group* group);
  // For a failure that it does not count, because earlier seeds had not ended.
  void add_uncounted(engine::RunRecord record) { uncounted_.push_back(std::move(record)); }

  const engine::RunRecords& records() const { return records_; }
  const engine::RunRecords& uncounted() const { return uncounted_; }
  std::uint64_t count(const Group* group) const;

 private:
  engine::RunRecords records_;
  engine::RunRecords uncounted_;
  std::set<std::string> listed_tests_;           // only a failure is listed for more than one seed
  std::map<std::string, std::uint64_t> counts_;  // by verdict and signature
};

engine::RunRecord record_of(std::uint64_t seed, const Trial& trial, std::string run_again);

struct SoakOutcome {
  const Campaign& campaign;
  std::string title;  // "soak of the grammar 'servers' from seed 1, on processes"
  int exit_code = engine::kPass;
  // Why the soak did not do all that was asked, and the exit code for that; empty if it did.
  std::string trouble{};
  int trouble_code = engine::kPass;
  SeedRecords seeds{};
};

// A test case for each record, and for the trouble. The other seeds that passed share a case, as do
// those of each group.
std::string soak_junit(const SoakOutcome& outcome);
// GitHub's Markdown, within the 1 MiB that the summary of a step may have.
std::string soak_markdown(const SoakOutcome& outcome);

}  // namespace search
