// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/moved_paths.h"

#include <algorithm>
#include <cctype>
#include <set>

#include <fcntl.h>
#include <sys/mount.h>
#include <sys/stat.h>
#include <unistd.h>

namespace node {
namespace {

bool continues_a_name(char letter) {
  return std::isalnum(static_cast<unsigned char>(letter)) != 0 || letter == '.' || letter == '_' ||
         letter == '-';
}

// The folder that holds the moved file as `seen` holds its seen path.
std::filesystem::path counterpart_of(const std::filesystem::path& seen, MovedPath moved) {
  while (moved.seen != seen && moved.seen.has_relative_path())
    moved = {moved.real.parent_path(), moved.seen.parent_path()};
  return moved.real;
}

}  // namespace

MovedPaths& moved_paths() {
  static MovedPaths moved;
  return moved;
}

bool can_move_paths() {
  struct statx root{};
  return ::statx(AT_FDCWD, "/", 0, 0, &root) == 0 &&
         (root.stx_attributes & STATX_ATTR_MOUNT_ROOT) != 0;
}

std::string with_seen_paths(std::string_view text, const MovedPaths& moved) {
  std::string seen;
  for (std::size_t at = 0; at < text.size();) {
    const MovedPath* longest = nullptr;
    for (const MovedPath& one : moved) {
      const std::size_t end = at + one.real.native().size();
      const bool is_whole = text.substr(at).starts_with(one.real.native()) &&
                            (at == 0 || !continues_a_name(text[at - 1])) &&
                            (end == text.size() || !continues_a_name(text[end]));
      if (is_whole && (longest == nullptr || end > at + longest->real.native().size()))
        longest = &one;
    }
    seen += longest != nullptr ? std::string_view(longest->seen.native()) : text.substr(at, 1);
    at += longest != nullptr ? longest->real.native().size() : 1;
  }
  return seen;
}

MovedRoot::MovedRoot(const MovedPaths& moved, std::string stage) : stage_(std::move(stage)) {
  MovedPaths present = moved;
  std::erase_if(present, [](const MovedPath& one) {
    std::error_code unreadable;
    return !std::filesystem::exists(one.real, unreadable);
  });
  if (!present.empty()) add_tree("/", "/", present);
}

void MovedRoot::add_tree(const std::filesystem::path& seen, std::filesystem::path real,
                         const MovedPaths& moved) {
  const auto itself = std::ranges::find(moved, seen, &MovedPath::seen);
  if (itself != moved.end()) real = itself->real;
  std::set<std::filesystem::path> on_the_way;
  std::error_code unreadable;
  for (const MovedPath& one : moved) {
    const auto [rest, next] = std::ranges::mismatch(seen, one.seen);
    if (rest != seen.end() || next == one.seen.end()) continue;
    on_the_way.insert(*next);
    // A kind or a binary may refer to its neighbours, as in {here}/../lib.
    if (!std::filesystem::is_directory(real, unreadable)) real = counterpart_of(seen, one);
  }
  if (on_the_way.empty()) return add_entry(seen, real, true);
  entries_.push_back({Entry::Type::new_folder, stage_ + seen.native(), {}, false});
  for (std::filesystem::directory_iterator it(real, unreadable), end; it != end;
       it.increment(unreadable)) {
    const std::filesystem::path name = it->path().filename();
    if (!on_the_way.contains(name)) add_entry(seen / name, it->path(), false);
  }
  for (const std::filesystem::path& name : on_the_way)
    add_tree(seen / name, real / name, moved);
}

void MovedRoot::add_entry(const std::filesystem::path& seen, const std::filesystem::path& real,
                          bool has_moved) {
  namespace fs = std::filesystem;
  std::error_code gone;
  const bool is_folder = fs::is_directory(real, gone);
  Entry entry{is_folder ? Entry::Type::folder : Entry::Type::file, stage_ + seen.native(), real,
              has_moved};
  // A program behind a link, such as java, finds its libraries by its real path.
  if (fs::is_symlink(real, gone) && !(has_moved && is_folder)) {
    entry.type = Entry::Type::link;
    entry.source = has_moved ? fs::canonical(real, gone) : fs::read_symlink(real, gone);
  }
  entries_.push_back(std::move(entry));
}

void MovedRoot::read_through(const std::string& real, const std::string& mounted) {
  for (Entry& entry : entries_) {
    if (entry.type == Entry::Type::folder && entry.source.starts_with(real + '/'))
      entry.source.replace(0, real.size(), mounted);
  }
}

bool MovedRoot::make(const Entry& entry) noexcept {
  const char* path = entry.path.c_str();
  if (entry.type == Entry::Type::link) return ::symlink(entry.source.c_str(), path) == 0;
  const int made = entry.type == Entry::Type::file ? ::mknod(path, S_IFREG | DEFFILEMODE, 0)
                                                   : ::mkdir(path, ACCESSPERMS);
  return made == 0 &&
         (entry.type == Entry::Type::new_folder ||
          ::mount(entry.source.c_str(), path, nullptr, MS_BIND | MS_REC, nullptr) == 0);
}

bool MovedRoot::enter() const noexcept {
  if (entries_.empty()) return true;
  const char* stage = stage_.c_str();
  // Otherwise the mount of a folder above the stage would copy the stage too.
  if (::mkdir(stage, ACCESSPERMS) != 0 || ::mount("tmpfs", stage, "tmpfs", 0, nullptr) != 0 ||
      ::mount(nullptr, stage, nullptr, MS_UNBINDABLE, nullptr) != 0)
    return false;
  const auto succeeds = [](const Entry& entry) { return make(entry) || !entry.is_needed; };
  return std::ranges::all_of(entries_, succeeds) && ::chdir(stage) == 0 &&
         ::mount(".", "/", nullptr, MS_MOVE, nullptr) == 0 && ::chroot(".") == 0;
}

}  // namespace node
