// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/proto_imports.h"

#include <algorithm>
#include <cctype>
#include <deque>
#include <fstream>
#include <optional>

#include "orchestrator/engine/kinds/well_known_types.h"

namespace engine {
namespace {

using ProtoPath = std::filesystem::path;

// The next word, sign, string or comment.
std::string_view take_proto_token(std::string_view& text) {
  const auto is_of_word = [](unsigned char c) { return std::isalnum(c) != 0 || c == '_'; };
  std::size_t size = 1;
  if (text.starts_with("//")) {
    size = text.find('\n');
  } else if (text.starts_with("/*")) {
    size = std::min(text.find("*/", 2), text.size()) + 2;
  } else if (text[0] == '"' || text[0] == '\'') {
    while (size < text.size() && text[size] != text[0])
      size += text[size] == '\\' ? 2U : 1U;
    ++size;
  } else {
    while (size < text.size() && is_of_word(static_cast<unsigned char>(text[0])) &&
           is_of_word(static_cast<unsigned char>(text[size])))
      ++size;
  }
  const std::string_view token = text.substr(0, size);
  text.remove_prefix(token.size());
  return token;
}

std::vector<std::string> imports_in(const ProtoPath& file) {
  std::string all;
  std::ifstream in(file);
  std::getline(in, all, '\0');
  std::vector<std::string> names;
  bool is_in_import = false;
  for (std::string_view rest = all; !rest.empty();) {
    const std::string_view token = take_proto_token(rest);
    if (token == "import" || token == ";") is_in_import = token == "import";
    if (!is_in_import || token.size() < 3 || (token[0] != '"' && token[0] != '\'')) continue;
    const ProtoPath name = token.substr(1, token.size() - 2);
    // protoc rejects any other.
    if (name.is_relative() && std::ranges::count(name, "..") == 0) names.push_back(name);
  }
  return names;
}

bool is_file(const ProtoPath& path) {
  std::error_code none;
  return std::filesystem::is_regular_file(path, none);
}

// The nearest comes first.
std::vector<ProtoPath> folders_above(ProtoPath path) {
  constexpr std::size_t kMaxLevels = 5;
  std::vector<ProtoPath> folders;
  while (folders.size() < kMaxLevels && path.has_relative_path())
    folders.push_back(path = path.parent_path());
  return folders;
}

// Level by level and in the order of their names, so that the result is the same on each machine.
std::optional<ProtoPath> search_below(const ProtoPath& top, const std::string& name) {
  constexpr std::size_t kMaxFolders = 20'000;
  std::deque<ProtoPath> folders{top};
  for (std::size_t at = 0; at < std::min(folders.size(), kMaxFolders); ++at) {
    if (is_file(folders[at] / name)) return folders[at] / name;
    std::vector<ProtoPath> inner;
    std::error_code error;
    for (std::filesystem::directory_iterator entry(folders[at], error), end; !error && entry != end;
         entry.increment(error)) {
      const std::string own = entry->path().filename();
      if (std::error_code none; !own.starts_with('.') && own != "runs" &&
                                !entry->is_symlink(none) && entry->is_directory(none))
        inner.push_back(entry->path());
    }
    std::ranges::sort(inner);
    folders.insert(folders.end(), inner.begin(), inner.end());
  }
  return std::nullopt;
}

std::optional<ProtoPath> find_import(const std::string& name, const ProtoPath& importer,
                                     const std::vector<ProtoPath>& listed,
                                     const ProtoPath& folder_of_kind) {
  std::vector<ProtoPath> roots;
  for (const ProtoPath& file : listed)
    std::ranges::copy(folders_above(file), std::back_inserter(roots));
  std::ranges::stable_sort(roots, std::greater(),
                           [](const ProtoPath& one) { return one.native().size(); });
  std::ranges::copy(folders_above(importer), std::back_inserter(roots));
  for (const ProtoPath& root : roots)
    if (is_file(root / name)) return root / name;
  // A copy in some dependency may be too new for this protoc.
  if (name.starts_with(kWellKnownFolder)) return std::nullopt;
  if (auto found = search_below(project_of(importer.parent_path()), name)) return found;
  return search_below(project_of(folder_of_kind), name);
}

}  // namespace

ProtoPath project_of(const ProtoPath& folder) {
  for (const ProtoPath& above : folders_above(folder / "file")) {
    std::error_code none;
    if (std::filesystem::exists(above / ".git", none) || is_file(above / "go.mod")) return above;
  }
  return folder;
}

ProtoSources with_imports(const std::vector<ProtoPath>& listed, const ProtoPath& folder_of_kind) {
  ProtoSources sources;
  for (std::deque<ProtoPath> unread(listed.begin(), listed.end()); !unread.empty();
       unread.pop_front()) {
    for (const std::string& name : imports_in(unread.front())) {
      if (sources.files.contains(name)) continue;
      if (const auto found = find_import(name, unread.front(), listed, folder_of_kind))
        unread.push_back(sources.files[name] = *found);
    }
  }
  for (const ProtoPath& file : listed) {
    // Under a second name, all that it has would be defined twice.
    const auto known = std::ranges::find_if(sources.files, [&file](const auto& one) {
      std::error_code none;
      return std::filesystem::equivalent(one.second, file, none);
    });
    std::string name = known != sources.files.end() ? known->first : file.filename().string();
    while (known == sources.files.end() && sources.files.contains(name))
      name.insert(0, "other/");
    sources.files.emplace(name, file);
    sources.listed.push_back(name);
  }
  return sources;
}

}  // namespace engine
