// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/shards.h"

#include <filesystem>
#include <set>

#include <fmt/format.h>

#include "orchestrator/engine/output/output_file.h"

namespace search {
namespace {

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

}  // namespace

squall::Result<Shards> read_shards(const std::vector<std::string>& paths) {
  const std::set<std::string> files = campaign_files(paths);
  if (files.empty()) return squall::Error{"no campaign-*.json file was found"};
  Shards shards;
  for (const std::string& file : files) {
    const auto text = engine::text_of_file(file);
    if (!text) return squall::Error{"cannot read " + file};
    const auto campaign = campaign_from(*text);
    if (!campaign)
      return squall::Error{fmt::format("{} is not a campaign file: {}", file, campaign.error())};
    const Campaign& other = shards.empty() ? *campaign : shards.begin()->second;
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

}  // namespace search
