// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/files.h"

#include <algorithm>
#include <fstream>
#include <iterator>
#include <system_error>

#include <fnmatch.h>

#include "orchestrator/scenario/combinations.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {
namespace {

namespace fs = std::filesystem;

// A run has a copy of its scenario, and its tests may have one of the whole project. A run that was
// killed at its start has no log yet, but its folder is named <UTC time>-<seed>.
bool is_kept_run(const fs::path& folder) {
  std::error_code none;
  if (!fs::exists(folder / "scenario.yaml", none)) return false;
  return fs::exists(folder / "faults.jsonl", none) ||
         ::fnmatch("2[0-9][0-9][0-9]*T*Z-[0-9]*", folder.filename().c_str(), 0) == 0;
}

std::vector<fs::path> in_folder(const fs::path& folder) {
  if (is_kept_run(folder)) return {folder / "scenario.yaml"};
  std::vector<fs::path> files;
  std::error_code error;
  fs::recursive_directory_iterator entry(folder, error);
  while (!error && entry != fs::recursive_directory_iterator()) {
    if (entry->path().extension() == ".yaml" && !entry->is_directory(error)) {
      files.push_back(entry->path());
    }
    if (is_kept_run(entry->path())) entry.disable_recursion_pending();
    entry.increment(error);
  }
  if (error) return {folder};
  std::sort(files.begin(), files.end());
  return files;
}

// Tells the type of a file by its keys.
class TopKeys {
 public:
  explicit TopKeys(const fs::path& file) {
    std::error_code ignored;
    if (!fs::is_regular_file(file, ignored)) return;  // a pipe can be read only once
    document_ = parse_yaml_file(file.string());
    if (document_.complete) return;
    // A file with a syntax error is still of its type.
    text_.assign(kMaxFileBytes + 1, '\n');
    std::ifstream(file).read(text_.data() + 1, static_cast<std::streamsize>(kMaxFileBytes));
  }

  bool is_grammar() const { return has_any({"grammar"}); }
  bool is_kind() const {
    return has_any({"speaks", "command", "library", "driver"}) &&
           !has_any({"steps", "version", "include"});
  }

  // The file itself if it has no parts, or if reading it will report a mistake in them.
  std::vector<fs::path> scenarios(const fs::path& file) const {
    if (!document_.errors.empty() || document_.root.find("parts") == nullptr) return {file};
    const auto names = combination_names(document_.root, file);
    if (std::holds_alternative<Errors>(names)) return {file};
    std::vector<fs::path> paths;
    for (const std::string& name : std::get<0>(names))
      paths.push_back(path_of_combination(file, name));
    return paths;
  }

 private:
  bool has_any(std::initializer_list<const char*> keys) const {
    return std::ranges::any_of(keys, [&](const char* key) {
      return document_.complete ? document_.root.find(key) != nullptr
                                : text_.find(std::string("\n") + key + ':') != std::string::npos;
    });
  }

  Document document_;
  std::string text_;
};

}  // namespace

fs::path shipped_scenarios() {
  static const fs::path kFolder = [] {
    std::error_code none;
    const fs::path prefix = fs::read_symlink("/proc/self/exe", none).parent_path().parent_path();
    return fs::canonical(prefix / "share/squall/scenarios", none);
  }();
  return kFolder;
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
  std::vector<fs::path> files;
  for (const fs::path& file : yaml_files(paths)) {
    const TopKeys keys(file);
    const bool is_named = std::ranges::count(paths, file.string()) > 0;
    // `squall run *.yaml` names the kind file too.
    if ((!is_named && keys.is_grammar()) || ((!is_named || paths.size() > 1) && keys.is_kind()))
      continue;
    std::ranges::move(keys.scenarios(file), std::back_inserter(files));
  }
  return files;
}

namespace {

// Empty if no built-in scenario or folder has that name.
fs::path shipped_named(const std::string& path) {
  std::error_code none;
  const fs::path shipped = shipped_scenarios();
  if (shipped.empty() || path.empty() || path.starts_with('/') || path.contains("..")) return {};
  if (fs::exists(shipped / path, none)) return shipped / path;
  const auto file_named = [files = in_folder(shipped)](const std::string& name) {
    const auto is_it = [&](const fs::path& file) {
      return file.string().ends_with('/' + name + ".yaml");
    };
    return std::ranges::count_if(files, is_it) == 1 ? *std::ranges::find_if(files, is_it)
                                                    : fs::path();
  };
  if (const fs::path file = file_named(path); !file.empty()) return file;
  const fs::path with_parts = file_named(fs::path(path).parent_path());
  return with_parts.empty() ? fs::path() : path_of_combination(with_parts, fs::path(path).stem());
}

}  // namespace

std::string or_shipped(const std::string& path) {
  std::error_code none;
  if (path.starts_with(kBuiltIn)) {
    const fs::path found =
        path == kWholeSuite ? shipped_scenarios() : shipped_named(path.substr(kBuiltIn.size()));
    return found.empty() ? path : found.string();
  }
  // `ls` shows the combinations of a file under this name.
  if (const auto file = file_with_parts_of(fs::path(path) / "any.yaml");
      file && !fs::exists(path, none) && TopKeys(*file).scenarios(*file) != std::vector{*file})
    return *file;
  if (path.empty() || path.starts_with('.') || fs::exists(fs::symlink_status(path, none)) ||
      file_with_parts_of(path))
    return path;
  if (*fs::path(path).begin() == "scenarios" && !shipped_scenarios().empty()) {
    // A file that is missing from the user's own folder is a mistake.
    const fs::path same = shipped_scenarios().parent_path() / path;
    const bool is_there = fs::exists(same, none) || file_with_parts_of(same);
    return !fs::exists("scenarios", none) && is_there ? same.string() : path;
  }
  const fs::path found = shipped_named(path);
  return found.empty() ? path : found.string();
}

std::string name_of_hidden_shipped(const std::string& path) {
  std::error_code none;
  if (path.empty() || path.starts_with('.') || !fs::is_directory(path, none) || is_shipped(path))
    return {};
  const std::string name = path.ends_with('/') ? path.substr(0, path.size() - 1) : path;
  if (name == "scenarios") return std::string(kWholeSuite);
  return fs::is_directory(shipped_named(name), none) ? std::string(kBuiltIn) + name : "";
}

bool is_copy_of_shipped(const fs::path& path) {
  const auto text_of = [](const fs::path& file) {
    std::ifstream stream(file);
    return std::string(std::istreambuf_iterator<char>(stream), {});
  };
  std::error_code none;
  const fs::path file = fs::absolute(file_with_parts_of(path).value_or(path), none);
  fs::path tail = file.filename();
  for (fs::path above = file.parent_path(); above.has_relative_path();
       above = above.parent_path()) {
    const fs::path original = shipped_scenarios() / tail;
    if (fs::is_regular_file(original, none) && fs::is_regular_file(file, none) &&
        text_of(original) == text_of(file))
      return true;
    tail = above.filename() / tail;
  }
  return false;
}

bool is_shipped(const fs::path& file) {
  std::error_code none;
  const fs::path shipped = shipped_scenarios();
  const fs::path own = fs::canonical(file_with_parts_of(file).value_or(file), none);
  return !shipped.empty() && std::ranges::mismatch(shipped, own).in1 == shipped.end();
}

bool is_grammar(const fs::path& file) {
  return TopKeys(file).is_grammar();
}

bool is_kind_file(const fs::path& file) {
  return TopKeys(file).is_kind();
}

std::optional<fs::path> file_with_parts_of(const fs::path& path) {
  std::error_code none;
  const fs::path file = path.parent_path().concat(path.extension().string());
  if (fs::exists(path, none) || !fs::is_regular_file(file, none)) return std::nullopt;
  return file;
}

}  // namespace scenario
