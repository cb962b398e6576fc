// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/user_tests/project_copy.h"

#include <algorithm>
#include <array>
#include <set>
#include <stdexcept>

#include <fmt/format.h>
#include <unistd.h>

namespace node {
namespace {

namespace fs = std::filesystem;

constexpr std::size_t kMaxProjectFiles = 100'000;
constexpr std::uintmax_t kMaxProjectBytes = 1'000'000'000;

bool has_any_file(const fs::path& folder, std::initializer_list<const char*> names) {
  std::error_code unreadable;
  return std::ranges::any_of(
      names, [&](const char* name) { return fs::exists(folder / name, unreadable); });
}

// Sorted, so that a seed repeats.
std::set<fs::path> children_of_folder(const fs::path& folder) {
  return {fs::directory_iterator(folder, fs::directory_options::skip_permission_denied),
          fs::directory_iterator()};
}

bool is_python_environment(const fs::path& folder) {
  return has_any_file(folder, {"pyvenv.cfg", "conda-meta"});
}

// Cargo, Meson and others tag the folder of their products as a cache.
bool is_tagged_build_folder(const fs::path& folder) {
  constexpr std::array kUsualNames{"target", "build", "builddir", "out", "bin", "dist"};
  return has_any_file(folder, {"CACHEDIR.TAG"}) &&
         (has_any_file(folder, {".rustc_info.json", "build.ninja", "CMakeCache.txt"}) ||
          std::ranges::contains(kUsualNames, folder.filename().native()));
}

// Runners look upwards for their settings, and a Go module may replace one with `../api`. So the
// outermost project within the repository counts.
fs::path root_of_project(const fs::path& folder) {
  fs::path nearest;
  fs::path outermost = folder;
  for (fs::path above = folder; above.has_relative_path(); above = above.parent_path()) {
    if (has_any_file(above, {"go.mod", "go.work", "pyproject.toml", "pytest.ini", "setup.py",
                             "Cargo.toml", "package.json"})) {
      outermost = above;
      if (nearest.empty()) nearest = above;
    }
    if (has_any_file(above, {".git"})) return outermost;
  }
  return nearest.empty() ? folder : nearest;
}

}  // namespace

ProjectCopy::ProjectCopy(const fs::path& folder, const fs::path& to, fs::path runs)
    : root_(root_of_project(folder)), to_(to / root_.filename()), runs_(std::move(runs)) {
  list({});
  // The project may lie in a private folder, or have one.
  fs::create_directories(to);
  fs::permissions(to, fs::perms::owner_all);
  for (const Entry& entry : entries_) {
    if (entry.type == Entry::Type::folder) fs::create_directories(to_ / entry.path);
    if (entry.type == Entry::Type::link) fs::create_symlink(entry.target, to_ / entry.path);
    if (entry.type != Entry::Type::file) continue;
    fs::copy_file(root_ / entry.path, to_ / entry.path);
    fs::last_write_time(to_ / entry.path, entry.changed);
  }
}

ProjectCopy::~ProjectCopy() {
  std::error_code kept;
  const fs::path real = fs::canonical(to_, kept);
  for (auto entry = entries_.rbegin(); !real.empty() && entry != entries_.rend(); ++entry) {
    const fs::path path = real / entry->path;
    // A test may have replaced a folder with a link, even to the original.
    if (fs::canonical(path.parent_path(), kept) != path.parent_path()) continue;
    if (entry->type != Entry::Type::file || fs::last_write_time(path, kept) == entry->changed)
      fs::remove(path, kept);
  }
}

std::string ProjectCopy::in_copy(const std::string& word) const {
  if (word != root_.native() && !word.starts_with(root_.native() + '/')) return word;
  const std::string copy = to_.native() + word.substr(root_.native().size());
  std::error_code absent;
  return fs::exists(copy, absent) ? copy : word;
}

void ProjectCopy::list(const fs::path& folder) {
  entries_.push_back({Entry::Type::folder, folder});
  for (const fs::path& original : children_of_folder(root_ / folder)) {
    const fs::path path = folder / original.filename();
    if (fs::is_symlink(original)) {
      const fs::path target =
          (original.parent_path() / fs::read_symlink(original)).lexically_normal();
      const bool is_inside = (target.native() + '/').starts_with(root_.native() + '/');
      entries_.push_back({Entry::Type::link, path,
                          is_inside ? target.lexically_relative(original.parent_path()) : target});
    } else if (fs::is_directory(original)) {
      if (is_python_environment(original)) list_environment(path);
      if (is_tagged_build_folder(original)) list_products(path);
      if (!is_left_out(original)) list(path);
    } else if (fs::is_regular_file(original) && ::access(original.c_str(), R_OK) == 0) {
      entries_.push_back({Entry::Type::file, path, {}, fs::last_write_time(original)});
      bytes_ += fs::file_size(original);
    }
    if (entries_.size() <= kMaxProjectFiles && bytes_ <= kMaxProjectBytes) continue;
    throw std::runtime_error(
        fmt::format("it runs in a copy of {}, which has over 100,000 files or 1 GB. A file named "
                    "CACHEDIR.TAG leaves its folder out",
                    root_.native()));
  }
}

// Its scripts name their own folder, so a copy would not be used anyway. Only its subfolders are
// links: `venv --clear` then removes those, and not the user's files.
void ProjectCopy::list_environment(const fs::path& folder) {
  entries_.push_back({Entry::Type::folder, folder});
  for (const fs::path& original : children_of_folder(root_ / folder)) {
    const fs::path path = folder / original.filename();
    if (fs::is_directory(original)) entries_.push_back({Entry::Type::link, path, original});
    if (fs::is_regular_file(original))
      entries_.push_back({Entry::Type::file, path, {}, fs::last_write_time(original)});
  }
}

// The programs that tests may run, without the gigabytes that they were built from.
void ProjectCopy::list_products(const fs::path& folder) {
  constexpr std::array kIntermediate{"deps", "build", "incremental", ".fingerprint", "doc", "tmp"};
  entries_.push_back({Entry::Type::folder, folder});
  for (const fs::path& original : children_of_folder(root_ / folder)) {
    const fs::path path = folder / original.filename();
    if (fs::is_symlink(original) || ::access(original.c_str(), R_OK | X_OK) != 0) continue;
    if (fs::is_directory(original)) {
      if (!std::ranges::contains(kIntermediate, original.filename().native())) list_products(path);
    } else if (fs::is_regular_file(original) &&
               product_bytes_ + fs::file_size(original) <= kMaxProjectBytes) {
      entries_.push_back({Entry::Type::file, path, {}, fs::last_write_time(original)});
      product_bytes_ += fs::file_size(original);
    }
  }
}

bool ProjectCopy::is_left_out(const fs::path& folder) const {
  std::error_code unreadable;
  return folder.filename() == ".git" || folder.filename() == "__pycache__" ||
         fs::equivalent(folder, runs_, unreadable) || is_python_environment(folder) ||
         has_any_file(folder, {"CACHEDIR.TAG", "latest/faults.jsonl", "nodes/n1.jsonl"});
}

}  // namespace node
