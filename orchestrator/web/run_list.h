// SPDX-License-Identifier: Apache-2.0
// The runs of a folder, as the page of `squall serve` lists them.
#pragma once

#include <filesystem>
#include <map>
#include <mutex>
#include <string>
#include <utility>

namespace web {

class RunList {
 public:
  explicit RunList(std::filesystem::path runs) : runs_(std::move(runs)) {}

  // {"runs":[{"run","scenario","seed","cluster","commit","kind","settings","verdict","check",
  // "rules","seconds"}, ...]}. Several threads may call it.
  std::string json();

 private:
  // The page asks every few seconds, so a run is read again only if its result has changed.
  struct Row {
    std::filesystem::file_time_type judged_at;
    std::string json;
  };

  const std::filesystem::path runs_;
  std::mutex mutex_;
  std::map<std::string, Row> finished_;  // by folder
};

}  // namespace web
