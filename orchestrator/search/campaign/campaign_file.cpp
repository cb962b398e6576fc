// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/campaign_file.h"

#include <fmt/format.h>
#include <sys/stat.h>
#include <unistd.h>

#include "orchestrator/engine/output/known_secrets.h"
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

std::filesystem::path private_twin_of(const std::filesystem::path& file) {
  return file.parent_path() / ".private" / file.filename();
}

void write_private_twin(const std::filesystem::path& file, std::string_view whole) {
  const std::filesystem::path twin = private_twin_of(file);
  std::filesystem::create_directory(twin.parent_path());
  std::filesystem::permissions(twin.parent_path(), std::filesystem::perms::owner_all);
  const std::string fresh = fmt::format("{}.{}.new", twin.string(), ::getpid());
  evidence::write_file(fresh, whole);
  std::filesystem::rename(fresh, twin);
}

// The twin counts only if it is of the same state. Somebody may have replaced the record.
std::optional<std::string> whole_text_of(const std::filesystem::path& file) {
  std::optional<std::string> shared = engine::text_of_file(file);
  std::optional<std::string> whole = engine::text_of_file(private_twin_of(file));
  if (!shared || !whole) return shared;
  const auto one = campaign_from(*shared);
  const auto other = campaign_from(*whole);
  return one && other && one->seeds == other->seeds ? whole : shared;
}

}  // namespace

std::optional<std::string> CampaignFile::resume() {
  std::optional<std::string> text = whole_text_of(path_);
  if (text) own_ = inode_of(path_);
  return text;
}

std::optional<std::filesystem::path> CampaignFile::save(std::string_view whole) {
  const std::string text = engine::json_for_sharing(whole);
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
  if (text != whole) {
    write_private_twin(path_, whole);
  } else {
    std::filesystem::remove(private_twin_of(path_));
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
    const auto campaign = campaign_from(whole_text_of(file.path()).value_or(""));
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
