// SPDX-License-Identifier: Apache-2.0
// The file in which a soak keeps its state. No soak overwrites the record of another one, whether
// that has ended or still runs.
//
// CI jobs pass the record on to `merge`, so it has no secrets. But a resumed soak needs its options
// and signatures whole. So a record in which anything is masked has a twin in a folder that only
// its owner can enter.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include <sys/types.h>

#include "orchestrator/search/campaign/campaign.h"

namespace search {

class CampaignFile {
 public:
  // `path` belongs to the newest soak with these options.
  explicit CampaignFile(std::filesystem::path path) : path_(std::move(path)) {}

  const std::filesystem::path& path() const { return path_; }
  // The text of the present file, which save() will then replace.
  std::optional<std::string> resume();
  // Returns the new name of an earlier soak's file, if one was in the way. Throws if it cannot
  // write.
  std::optional<std::filesystem::path> save(std::string_view whole);

 private:
  std::filesystem::path path_;
  std::optional<ino_t> own_;  // the file that this soak has written last, or has resumed
};

// Among the campaigns in this folder that have not finished, the one that was saved last.
std::optional<Campaign> last_unfinished_in(const std::filesystem::path& out);
// "squall soak --simulate --faults=kill"
std::string command_of(const Campaign& campaign);

}  // namespace search
