// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/user_tests/project_copy.h"

#include <algorithm>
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
  const std::set<fs::path> all(
      fs::directory_iterator(root_ / folder, fs::directory_options::skip_permission_denied), {});
  for (const fs::path& original : all) {
    const fs::path path = folder / original.filename();
    if (fs::is_symlink(original)) {
      const fs::path target =
          (original.parent_path() / fs::read_symlink(original)).lexically_normal();
      const bool is_inside = (target.native() + '/').starts_with(root_.native() + '/');
      entries_.push_back({Entry::Type::link, path,
                          is_inside ? target.lexically_relative(original.parent_path()) : target});
    } else if (fs::is_directory(original)) {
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

bool ProjectCopy::is_left_out(const fs::path& folder) const {
  std::error_code unreadable;
  return folder.filename() == ".git" || folder.filename() == "__pycache__" ||
         fs::equivalent(folder, runs_, unreadable) ||
         has_any_file(folder, {"CACHEDIR.TAG", "pyvenv.cfg", "conda-meta", "latest/faults.jsonl",
                               "nodes/n1.jsonl"});
}

}  // namespace node
