// SPDX-License-Identifier: Apache-2.0
// Reads the files that the shards of one soak have left.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "orchestrator/search/campaign/campaign.h"

namespace search {

using Shards = std::map<std::uint64_t, Campaign>;  // by their index

// `paths` are campaign-*.json files, or folders that hold them. Returns at least one shard, and an
// error if they belong to different campaigns.
squall::Result<Shards> read_shards(const std::vector<std::string>& paths);

}  // namespace search
