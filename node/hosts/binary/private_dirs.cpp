// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/private_dirs.h"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <system_error>

#include "node/protocol/server_spec.h"

namespace node {
namespace {

// Where a node with private folders sees the root of the machine.
constexpr std::string_view kMachineRoot = "/.machine";

// The name in `dir` below which the path lies.
std::optional<std::filesystem::path> entry_above(const std::filesystem::path& path,
                                                 const std::filesystem::path& dir) {
  const std::filesystem::path inside = path.lexically_normal().lexically_relative(dir);
  if (inside.empty() || *inside.begin() == ".." || *inside.begin() == ".") return std::nullopt;
  return *inside.begin();
}

std::filesystem::path on_machine(const std::filesystem::path& path) {
  return kMachineRoot / path.relative_path();
}

bool is_link_to_machine(const std::filesystem::path& path) {
  std::error_code no_link;
  return std::filesystem::read_symlink(path, no_link).native().starts_with(kMachineRoot);
}

void remove_all_but(const std::filesystem::path& folder,
                    const std::vector<std::filesystem::path>& mounted) {
  const bool is_mounted = std::ranges::count(mounted, folder) > 0;
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    const auto leads_there = [&entry](const std::filesystem::path& one) {
      return one == entry.path() || entry_above(one, entry.path());
    };
    if (!entry.is_symlink() && std::ranges::any_of(mounted, leads_there)) {
      remove_all_but(entry.path(), mounted);
    } else if (!is_mounted || !is_link_to_machine(entry.path())) {
      std::filesystem::remove_all(entry.path());
    }
  }
}

}  // namespace

void PrivateDirs::create(const std::filesystem::path& work) const {
  namespace fs = std::filesystem;
  for (const std::string& dir : dirs) {
    const fs::path own = work / private_folder_of(dir);
    std::error_code absent;
    const fs::perms of_machine = fs::status(dir, absent).permissions();
    const bool is_for_all = !absent && (of_machine & fs::perms::sticky_bit) != fs::perms::none;
    if (fs::create_directories(own) && is_for_all) fs::permissions(own, of_machine);
    for (const std::string& path : visible) {
      // A program behind a link finds its libraries by its real path.
      for (const fs::path& spelled : {fs::path(path), fs::canonical(path, absent)}) {
        const auto entry = entry_above(spelled, dir);
        if (entry && !fs::exists(fs::symlink_status(own / *entry)))
          fs::create_symlink(on_machine(dir / *entry), own / *entry);
      }
    }
  }
}

MovedPaths PrivateDirs::moves(const std::filesystem::path& work, MovedPaths moved) const {
  for (const std::string& dir : dirs) {
    for (MovedPath& one : moved) {
      if (entry_above(one.seen, dir)) one.seen = on_machine(one.seen);
    }
  }
  for (const std::string& dir : dirs)
    moved.push_back({work / private_folder_of(dir), dir});
  if (!dirs.empty()) moved.push_back({"/", kMachineRoot});
  return moved;
}

void enter_private_dirs(const std::vector<std::string>& dirs, const std::filesystem::path& work) {
  if (dirs.empty()) return;
  const std::filesystem::path stage = work.parent_path() / "root";
  std::filesystem::remove(stage);  // that of the previous start, which is empty out here
  if (!MovedRoot(PrivateDirs{dirs}.moves(work), stage).enter())
    throw std::system_error(errno, std::generic_category(), "mount the private folders");
}

void empty_work_folder(const std::filesystem::path& work, const std::vector<std::string>& dirs) {
  std::vector<std::filesystem::path> mounted;
  mounted.reserve(dirs.size());
  for (const std::string& dir : dirs)
    mounted.push_back(work / private_folder_of(dir));
  remove_all_but(work, mounted);
}

}  // namespace node
