// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/survey/proto_imports.h"

#include <algorithm>
#include <deque>
#include <optional>

#include <google/protobuf/compiler/importer.h>
#include <google/protobuf/descriptor.pb.h>

namespace engine {
namespace {

using ProtoPath = std::filesystem::path;

// libprotobuf has these files compiled in.
constexpr std::string_view kWellKnownFolder = "google/protobuf/";

// Compiling the file reports its mistakes.
std::vector<std::string> imports_in(const ProtoPath& file) {
#if GOOGLE_PROTOBUF_VERSION < 4022000
  google::protobuf::SetLogHandler(nullptr);  // it warns of a file without `syntax`
#endif
  google::protobuf::compiler::DiskSourceTree tree;
  tree.MapPath("file", file.string());
  google::protobuf::FileDescriptorProto parsed;
  google::protobuf::compiler::SourceTreeDescriptorDatabase(&tree).FindFileByName("file", &parsed);
  return {parsed.dependency().begin(), parsed.dependency().end()};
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
    folders.append_range(inner);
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
  // A copy in some dependency may be too new for this libprotobuf.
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
      else if (!name.starts_with(kWellKnownFolder))
        sources.missing = name;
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
