// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/private_dirs.h"

#include <algorithm>
#include <cerrno>
#include <optional>
#include <set>
#include <system_error>

#include "node/protocol/protocol.h"
#include "node/protocol/server_spec.h"

namespace node {
namespace {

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

// A program may need its neighbours, as in ../lib. In a folder for all, such as /tmp, those are the
// tree that somebody has unpacked there. Elsewhere they may be the data of the user's own server.
void link_to_machine(const std::filesystem::path& path, const std::filesystem::path& dir,
                     const std::filesystem::path& own, bool is_for_all) {
  namespace fs = std::filesystem;
  const auto entry = entry_above(path, dir);
  if (!entry) return;
  const fs::path inside = is_for_all ? *entry : path.lexically_relative(dir);
  fs::path link = own;
  for (const fs::path& name : inside) {
    link /= name;
    if (fs::is_symlink(link)) return;
  }
  if (fs::exists(link)) return;
  fs::create_directories(link.parent_path());
  fs::create_symlink(on_machine(dir / inside), link);
}

bool is_link_to_machine(const std::filesystem::path& path) {
  std::error_code no_link;
  return std::filesystem::read_symlink(path, no_link).native().starts_with(kMachineRoot);
}

void remove_all_but(const std::filesystem::path& folder,
                    const std::vector<std::filesystem::path>& mounted) {
  for (const auto& entry : std::filesystem::directory_iterator(folder)) {
    if (is_link_to_machine(entry.path())) continue;
    if (!entry.is_symlink() && entry.is_directory()) {
      remove_all_but(entry.path(), mounted);
      if (std::ranges::contains(mounted, entry.path()) || !std::filesystem::is_empty(entry.path()))
        continue;
    }
    std::filesystem::remove(entry.path());
  }
}

}  // namespace

std::filesystem::path home_of_private_dirs(raft::NodeId host, const std::filesystem::path& work) {
  return host == kClientHost ? work.parent_path() / "config" : work;
}

void PrivateDirs::create(const std::filesystem::path& work) const {
  namespace fs = std::filesystem;
  std::set<fs::path> paths;  // each folder before its contents, whose links it makes needless
  for (const std::string& path : visible) {
    std::error_code absent;
    // A program behind a link finds its libraries by its real path.
    for (const fs::path& spelled : {fs::path(path).lexically_normal(), fs::canonical(path, absent)})
      paths.insert(spelled.has_filename() ? spelled : spelled.parent_path());
  }
  for (const std::string& dir : dirs) {
    const fs::path own = work / private_folder_of(dir);
    std::error_code absent;
    const fs::perms of_machine = fs::status(dir, absent).permissions();
    const bool is_for_all = !absent && (of_machine & fs::perms::sticky_bit) != fs::perms::none;
    if (fs::create_directories(own) && is_for_all) fs::permissions(own, of_machine);
    for (const fs::path& path : paths)
      link_to_machine(path, dir, own, is_for_all);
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
