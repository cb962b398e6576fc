// SPDX-License-Identifier: Apache-2.0
// Finds the files of a kept run on this machine, where they may have other paths.
#include <algorithm>
#include <utility>

#include "orchestrator/cluster/plain_paths.h"
#include "orchestrator/engine/kinds/resolve.h"

namespace engine {
namespace {

// A kept folder is input like any other. And nodes reach a path that is not plain through a link.
bool is_movable(const std::filesystem::path& path) {
  const bool is_of_sandbox =
      path.native().starts_with("/dev/") || path.native().starts_with("/proc/");
  return path.is_absolute() && path.has_filename() && path == path.lexically_normal() &&
         cluster::is_plain_path(path) && !is_of_sandbox;
}

void add_move(node::MovedPaths& moved, const std::filesystem::path& real,
              const std::filesystem::path& seen) {
  const bool is_covered = node::with_seen_paths(real.native(), moved) == seen.native();
  if (!is_covered && is_movable(real) && is_movable(seen)) moved.push_back({real, seen});
}

}  // namespace

node::MovedPaths paths_moved_since(const evidence::Provenance& kept,
                                   const evidence::Provenance& now) {
  namespace fs = std::filesystem;
  node::MovedPaths moved;
  for (const auto& [name, kind] : now.kinds) {
    const auto old = kept.kinds.find(name);
    if (old == kept.kinds.end() || old->second.text != kind.text) return {};
    add_move(moved, fs::path(kind.path).parent_path(), fs::path(old->second.path).parent_path());
  }
  for (std::size_t i = 0; i < std::min(kept.program_folders.size(), now.program_folders.size());
       ++i)
    add_move(moved, now.program_folders[i], kept.program_folders[i]);
  for (const auto& [word, file] : now.files) {
    auto old = kept.files.find(word);
    if (old == kept.files.end()) {  // the word is a path itself
      old = std::ranges::find(kept.files, file.xxh64,
                              [](const auto& one) { return one.second.xxh64; });
    }
    // With another binary the run is another one anyway, and the old binary may still be there.
    if (old == kept.files.end() || old->second.xxh64 != file.xxh64) return {};
    add_move(moved, file.path, old->second.path);
  }
  return moved;
}

evidence::Provenance as_seen_by_nodes(evidence::Provenance provenance,
                                      const node::MovedPaths& moved) {
  const auto move = [&moved](std::string& text) { text = node::with_seen_paths(text, moved); };
  for (auto& [name, kind] : provenance.kinds) {
    move(kind.source);
    move(kind.path);
  }
  for (auto& [word, file] : std::exchange(provenance.files, {})) {
    move(file.path);
    provenance.files[node::with_seen_paths(word, moved)] = file;
  }
  std::ranges::for_each(provenance.program_folders, move);
  return provenance;
}

}  // namespace engine
