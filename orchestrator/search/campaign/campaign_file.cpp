// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/campaign_file.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/evidence/run_folder.h"

namespace search {
namespace {

std::optional<ino_t> inode_of(const std::filesystem::path& file) {
  struct stat status{};
  return ::lstat(file.c_str(), &status) == 0 ? std::optional(status.st_ino) : std::nullopt;
}

// The first of FILE.old, FILE.2.old and so on that is free, or that is the file `own`. `merge`
// reads no such name in a folder.
std::filesystem::path name_aside(const std::filesystem::path& file, std::optional<ino_t> own) {
  std::filesystem::path name = file.string() + ".old";
  for (unsigned number = 2; inode_of(name) && inode_of(name) != own; ++number)
    name = fmt::format("{}.{}.old", file.string(), number);
  return name;
}

}  // namespace

std::optional<std::string> CampaignFile::resume() {
  std::optional<std::string> text = engine::text_of_file(path_);
  if (text) own_ = inode_of(path_);
  return text;
}

std::optional<std::filesystem::path> CampaignFile::save(std::string_view text) {
  std::filesystem::create_directories(path_.parent_path());
  const std::string fresh = fmt::format("{}.{}.new", path_.string(), ::getpid());
  evidence::write_file(fresh, text);
  std::optional<std::filesystem::path> earlier;
  if (const auto present = inode_of(path_); present && present != own_) {
    const bool is_displaced = own_.has_value();  // by a soak that began later
    if (is_displaced) {
      path_ = name_aside(path_, own_);
    } else {
      earlier = name_aside(path_, {});
      std::filesystem::rename(path_, *earlier);
    }
  }
  own_ = inode_of(fresh);
  std::filesystem::rename(fresh, path_);
  return earlier;
}

std::optional<Campaign> last_unfinished_in(const std::filesystem::path& out) {
  std::optional<Campaign> last;
  auto saved_at = std::filesystem::file_time_type::min();
  std::error_code missing;
  for (const auto& file : std::filesystem::directory_iterator(out, missing)) {
    const std::string name = file.path().filename();
    if (!name.starts_with("campaign-") || !name.ends_with(".json")) continue;
    const auto time = file.last_write_time(missing);
    if (time <= saved_at) continue;
    const auto campaign = campaign_from(engine::text_of_file(file.path()).value_or(""));
    if (!campaign || campaign->finished) continue;
    last = *campaign;
    saved_at = time;
  }
  return last;
}

std::string command_of(const Campaign& campaign) {
  std::string command = engine::program() + " soak";
  for (const std::string& argument : campaign.arguments)
    command += ' ' + engine::shell_quoted(argument);
  return command;
}

}  // namespace search
