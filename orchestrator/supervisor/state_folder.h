// SPDX-License-Identifier: Apache-2.0
// The state folder of a node on a real file system, as the disk model reads and changes it.
#pragma once

#include <filesystem>
#include <map>
#include <optional>
#include <string>

#include "node/disk/undo_log.h"
#include "orchestrator/supervisor/handle.h"

namespace supervisor {

struct SharedFile;

// The functions throw std::system_error.
class StateFolder final : public node::Medium {
 public:
  // Creates the folder if it does not exist. The processes may have it mounted at `alias`.
  // They may also have parts of it mounted at the `private_dirs` of their kind.
  explicit StateFolder(const std::filesystem::path& path, std::string alias = {},
                       std::vector<std::string> private_dirs = {});

  // `path` is absolute and free of links, as the kernel gives it. Returns "." for the folder itself
  // and nothing for a path outside.
  std::optional<std::string> relative(std::string_view path) const;
  bool is_on_device(dev_t device) const { return device == device_; }

  // The file of a mapping. Nothing if it is neither held nor has a name in the folder.
  std::optional<Handle> find(const SharedFile& mapped) const;
  // The names in the folder of a regular file. It was opened as `path`, which it may have lost.
  std::vector<std::string> names_of(const Handle& file, const std::string& path) const;

  // Makes the id valid until prune(). The open file also keeps its inode number from being reused.
  node::FileId hold(const Handle& file);
  bool holds(node::FileId file) const { return held_.contains(file); }
  std::size_t held() const { return held_.size(); }
  // Releases the files that the log does not mention.
  void prune(const node::UndoLog& undo);
  void wipe();

  std::uint64_t size(node::FileId file) override;
  std::string read(node::FileId file, std::uint64_t offset, std::uint64_t length) override;
  std::uint64_t skip_hole(node::FileId file, std::uint64_t offset) override;
  void write(node::FileId file, std::uint64_t offset, std::string_view bytes) override;
  void resize(node::FileId file, std::uint64_t size) override;
  void link(const node::FolderEntry& entry, node::FileId file) override;
  void unlink(const node::FolderEntry& entry) override;
  void rename(const node::FolderEntry& from, const node::FolderEntry& to) override;
  bool is_own(node::FileId file) override;
  std::vector<node::NamedFile> files() override;

 private:
  std::optional<std::string> in_private_dir(std::string_view path) const;
  const Handle& handle(node::FileId file);
  // Nothing if the folder is no longer within the state folder.
  std::optional<std::string> path_of(const node::FolderEntry& entry);
  // The regular files, by their absolute paths.
  std::map<std::string, FileStatus> scan() const;

  std::string root_;
  std::string alias_;
  std::vector<std::string> private_dirs_;
  dev_t device_ = 0;
  std::map<node::FileId, Handle> held_;
  // The paths of the ids that files() gave. There may be too many to open them all.
  std::map<node::FileId, std::string> listed_;
};

}  // namespace supervisor
