// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/files.h"

#include <algorithm>
#include <fstream>
#include <system_error>

#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {
namespace {

namespace fs = std::filesystem;

std::vector<fs::path> in_folder(const fs::path& folder) {
  std::vector<fs::path> files;
  std::error_code error;
  fs::recursive_directory_iterator entry(folder, error);
  while (!error && entry != fs::recursive_directory_iterator()) {
    if (entry->path().extension() == ".yaml" && !entry->is_directory(error)) {
      files.push_back(entry->path());
    }
    entry.increment(error);
  }
  if (error) return {folder};
  std::sort(files.begin(), files.end());
  return files;
}

bool has_any_key(const fs::path& file, std::initializer_list<const char*> keys) {
  std::error_code ignored;
  if (!fs::is_regular_file(file, ignored)) return false;  // a pipe can be read only once
  const Document document = parse_yaml_file(file.string());
  if (document.complete)
    return std::ranges::any_of(keys,
                               [&](const char* key) { return document.root.find(key) != nullptr; });
  // A file with a syntax error is still of its type.
  std::string text(kMaxFileBytes + 1, '\n');
  std::ifstream(file).read(text.data() + 1, static_cast<std::streamsize>(kMaxFileBytes));
  return std::ranges::any_of(keys, [&](const char* key) {
    return text.find(std::string("\n") + key + ':') != std::string::npos;
  });
}

// Empty if there is none.
}  // namespace

fs::path shipped_scenarios() {
  std::error_code none;
  const fs::path prefix = fs::read_symlink("/proc/self/exe", none).parent_path().parent_path();
  return fs::canonical(prefix / "share/squall/scenarios", none);
}

std::vector<fs::path> yaml_files(const std::vector<std::string>& paths) {
  std::vector<fs::path> files;
  for (const std::string& path : paths) {
    std::error_code ignored;
    if (!fs::is_directory(path, ignored)) {
      files.emplace_back(path);
      continue;
    }
    for (fs::path& file : in_folder(path)) {
      files.push_back(std::move(file));
    }
  }
  return files;
}

std::vector<fs::path> scenario_files(const std::vector<std::string>& paths) {
  std::vector<fs::path> files = yaml_files(paths);
  std::erase_if(files, [&](const fs::path& file) {
    const bool is_named = std::ranges::count(paths, file.string()) > 0;
    // `squall run *.yaml` names the kind file too.
    return (!is_named && is_grammar(file)) ||
           ((!is_named || paths.size() > 1) && is_kind_file(file));
  });
  return files;
}

std::string or_shipped(const std::string& path) {
  std::error_code none;
  if (path.empty() || path.starts_with('.') || fs::exists(fs::symlink_status(path, none)))
    return path;
  const fs::path shipped = shipped_scenarios();
  if (shipped.empty()) return path;
  if (*fs::path(path).begin() == "scenarios") {
    // A file that is missing from the user's own folder is a mistake.
    const fs::path same = shipped.parent_path() / path;
    return !fs::exists("scenarios", none) && fs::exists(same, none) ? same.string() : path;
  }
  if (fs::is_directory(shipped / path, none)) return shipped / path;
  std::vector<fs::path> named = in_folder(shipped);
  std::erase_if(
      named, [&](const fs::path& file) { return !file.string().ends_with('/' + path + ".yaml"); });
  return named.size() == 1 ? named[0].string() : path;
}

bool is_shipped(const fs::path& file) {
  std::error_code none;
  const fs::path shipped = shipped_scenarios();
  const fs::path own = fs::canonical(file, none);
  return !shipped.empty() && std::ranges::mismatch(shipped, own).in1 == shipped.end();
}

bool is_grammar(const fs::path& file) {
  return has_any_key(file, {"grammar"});
}

bool is_kind_file(const fs::path& file) {
  return has_any_key(file, {"speaks", "command", "library", "driver"}) &&
         !has_any_key(file, {"steps", "version", "include"});
}

}  // namespace scenario
