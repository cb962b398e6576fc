// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/merge.h"

#include <map>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output_file.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/search/campaign/soak_text.h"
#include "orchestrator/search/campaign/trials.h"

namespace commands {
namespace {

using Shards = std::map<std::uint64_t, search::Campaign>;

std::set<std::string> campaign_files(const std::vector<std::string>& paths) {
  std::set<std::string> files;
  for (const std::string& path : paths) {
    std::error_code no_folder;
    for (const auto& entry : std::filesystem::directory_iterator(path, no_folder)) {
      const std::string name = entry.path().filename().string();
      if (name.starts_with("campaign-") && name.ends_with(".json"))
        files.insert(entry.path().string());
    }
    if (no_folder) files.insert(path);
  }
  return files;
}

squall::Result<Shards> read_shards(const std::set<std::string>& files) {
  if (files.empty()) return squall::Error{"no file campaign-*.json is there"};
  Shards shards;
  for (const std::string& file : files) {
    const auto text = text_of_file(file);
    if (!text) return squall::Error{"cannot read " + file};
    const auto campaign = search::campaign_from(*text);
    if (!campaign)
      return squall::Error{fmt::format("{} is no campaign: {}", file, campaign.error())};
    const search::Campaign& other = shards.empty() ? *campaign : shards.begin()->second;
    if (other.id != campaign->id) {
      return squall::Error{
          fmt::format("{} and {} differ in grammar, options or commit", *files.begin(), file)};
    }
    if (other.shard.count != campaign->shard.count || other.planned != campaign->planned) {
      return squall::Error{
          fmt::format("{} and {} differ in the number of shards or seeds", *files.begin(), file)};
    }
    if (!shards.emplace(campaign->shard.index, *campaign).second) {
      return squall::Error{fmt::format("{} repeats shard {}", file, campaign->shard.index)};
    }
  }
  return shards;
}

}  // namespace

int merge(const MergeOptions& options) {
  report::ConsoleLog console(report::console_style(options.no_color, options.json));
  if (const auto problem = output_problem(options.coverage)) {
    console.warn("--coverage: " + problem->text);
    return problem->exit_code;
  }
  const auto shards = read_shards(campaign_files(options.paths));
  if (!shards) {
    console.warn("squall merge: " + shards.error());
    return kUsage;
  }
  const search::Campaign& first = shards->begin()->second;
  search::Campaign all;
  std::vector<std::uint64_t> open;
  for (std::uint64_t index = 1; index <= first.shard.count; ++index) {
    const auto shard = shards->find(index);
    if (shard != shards->end()) all.merge(shard->second);
    if (shard == shards->end() || !shard->second.finished) open.push_back(index);
  }
  console.prose(
      report::indented(fmt::format("{} of {} shards of campaign {}, commit {}", shards->size(),
                                   first.shard.count, first.id, first.commit),
                       0));
  if (!open.empty())
    console.prose(
        report::indented(fmt::format("missing or unfinished: shard {}", fmt::join(open, ", ")), 0));
  return worse(summarize(all, options.coverage, console),
               open.empty() && all.seeds > 0 ? kPass : kUnknown);
}

}  // namespace commands
