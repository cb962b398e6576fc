// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_reports.h"

#include <algorithm>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/markdown.h"
#include "orchestrator/evidence/describe.h"
#include "orchestrator/report/result.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/text/printable.h"
#include "proxy/wire/utf8.h"

namespace search {
namespace {

constexpr const char* kSoakClass = "soak";

std::string key_of_group(const Group* group) {
  return group ? fmt::format("{} {} {}", name_of(group->verdict), group->is_known, group->signature)
               : "";
}

engine::RunRecord shared_case(std::string name, int exit_code) {
  engine::RunRecord record{kSoakClass, kSoakClass};
  record.name = std::move(name);
  record.figures.exit_code = exit_code;
  return record;
}

engine::RunRecord case_of_group(const Group& group, std::uint64_t seeds) {
  engine::RunRecord record =
      shared_case(fmt::format("{} like this: {}", evidence::count(seeds, "seed"), group.signature),
                  exit_code_of(group.verdict));
  record.figures.is_known = group.is_known;
  record.broken = group.broken;
  record.check = group.check;
  record.message = fmt::format("{}\nseeds: {}", group.message, seeds_text(group));
  record.run_again = group.run_again;
  record.folder = group.folder;
  return record;
}

std::string section_of(const Group& group) {
  std::string details = fmt::format("signature: {}\nseeds: {}", group.signature, seeds_text(group));
  for (std::size_t i = 1; i < group.broken.size(); ++i)
    details += "\nalso: " + engine::signature_of(group.broken[i]);
  if (!group.faults.empty())
    details += fmt::format("\nfaults in all of them: {}", fmt::join(group.faults, ", "));
  if (!group.folder.empty()) details += "\nevidence: " + group.folder;
  details += "\nrun it again: " + group.run_again;
  return fmt::format("\n### {} {} in {}\n{}{}",
                     group.is_known ? "KNOWN" : engine::word_for(exit_code_of(group.verdict)),
                     engine::without_markup(group.check), evidence::count(group.count, "seed"),
                     engine::fenced_block(group.message), engine::fenced_block(details));
}

}  // namespace

void SeedRecords::add(engine::RunRecord record, const Group* group) {
  std::uint64_t& listed = counts_[key_of_group(group)];
  if (listed == kMaxRecords) return;
  ++listed;
  std::erase_if(record.tests, [this](const node::TestCase& test) {
    return test.outcome != node::TestCase::Outcome::failed &&
           !listed_tests_.insert(test.name).second;
  });
  records_.push_back(std::move(record));
}

std::uint64_t SeedRecords::count(const Group* group) const {
  const auto found = counts_.find(key_of_group(group));
  return found == counts_.end() ? 0 : found->second;
}

engine::RunRecord record_of(std::uint64_t seed, const Trial& trial, std::string run_again) {
  engine::RunRecord record{kSoakClass, kSoakClass, seed, std::move(run_again)};
  record.figures.exit_code = exit_code_of(trial.verdict);
  record.figures.wall_seconds = trial.wall_seconds;
  record.figures.is_known = trial.is_known;
  record.broken = trial.broken;
  record.check = trial.check;
  record.message = trial.message.empty() ? trial.reason : trial.message;
  record.folder = trial.folder;
  record.tests = trial.tests;
  for (const Documented& sum : trial.documented)
    record.documented += report::documented_text({{sum.what, sum.count, sum.of}});
  return record;
}

std::string soak_junit(const SoakOutcome& outcome) {
  const Campaign& campaign = outcome.campaign;
  engine::RunRecords cases = outcome.seeds.records();
  std::ranges::copy(outcome.seeds.uncounted(), std::back_inserter(cases));
  for (const Group& group : campaign.groups) {
    if (const std::uint64_t more = group.own_count() - outcome.seeds.count(&group))
      cases.push_back(case_of_group(group, more));
  }
  if (const auto more = campaign.count(TrialVerdict::pass) - outcome.seeds.count(nullptr))
    cases.push_back(shared_case(evidence::count(more, "seed") + " passed", engine::kPass));
  if (!outcome.trouble.empty()) {
    cases.push_back(shared_case("the soak as a whole", outcome.trouble_code));
    cases.back().message = outcome.trouble;
  }
  return engine::junit_xml(cases);
}

std::string soak_markdown(const SoakOutcome& outcome) {
  constexpr std::size_t kMaxSections = 50;
  const Campaign& campaign = outcome.campaign;
  std::string text = fmt::format("## squall soak: {}\n", engine::word_for(outcome.exit_code));
  text +=
      engine::fenced_block(fmt::format("{}\ncommit of squall: {}", outcome.title, campaign.commit));
  text += fmt::format("\n**{}**\n", totals_text(campaign));
  if (campaign.seeds > 0) text += '\n';
  for (const std::string& fact : facts_of(campaign))
    text += fmt::format("- {}\n", engine::without_markup(fact));
  if (!campaign.events.empty()) {
    std::string table = events_table(campaign);
    table.pop_back();  // the block ends its last line itself
    text += engine::fenced_block(table);
  }
  if (!outcome.trouble.empty())
    text += "\n### Not complete\n" + engine::fenced_block(outcome.trouble);
  for (const engine::RunRecord& late : outcome.seeds.uncounted()) {
    text += fmt::format(
        "\n### {} {} in seed {}, not counted\n{}{}", late.figures.is_known ? "KNOWN" : "FAIL",
        engine::without_markup(late.check), late.seed, engine::fenced_block(late.message),
        engine::fenced_block(
            fmt::format("evidence: {}\nrun it again: {}", late.folder, late.run_again)));
  }
  std::vector<Group> groups = campaign.groups;
  std::stable_partition(groups.begin(), groups.end(), [](const auto& group) {
    return group.verdict == TrialVerdict::fail && !group.is_known;
  });
  for (std::size_t i = 0; i < std::min(groups.size(), kMaxSections); ++i)
    text += section_of(groups[i]);
  if (groups.size() > kMaxSections)
    text += fmt::format("\nThe console has {} more.\n", groups.size() - kMaxSections);
  return text;
}

}  // namespace search
