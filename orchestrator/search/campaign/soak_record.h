// SPDX-License-Identifier: Apache-2.0
// Decides whether a soak may be resumed, and keeps its campaign in a file for that.
#pragma once

#include <optional>
#include <string>

#include "orchestrator/search/campaign/campaign.h"
#include "orchestrator/search/campaign/campaign_file.h"
#include "orchestrator/search/campaign/soak_loop.h"

namespace search {

class SoakRecord {
 public:
  // The campaign's `id` is read at the first use.
  SoakRecord(const SoakOptions& options, const std::string& id) : options_(options), id_(id) {}

  // Nothing if the soak starts from scratch.
  squall::Result<std::optional<Campaign>> resume(report::ConsoleLog& console);
  // A failure is a warning, once.
  void save(const Campaign& campaign, report::ConsoleLog& console);

 private:
  // A soak of one seed repeats a failure. It must not displace the campaign that found it.
  bool is_saved() const { return options_.seeds != 1 || options_.shard.count > 1; }
  CampaignFile& file();

  const SoakOptions& options_;
  const std::string& id_;
  std::optional<CampaignFile> file_;
  bool has_warned_ = false;
};

}  // namespace search
