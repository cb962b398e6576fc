// SPDX-License-Identifier: Apache-2.0
// The files of a state folder as the node sees them now, with all unsynced changes. The disk model
// keeps only the old content. It reads and changes the files through this interface, which the
// simulator implements in memory and the supervisor on a real folder.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace node {

// A file, folder or symbolic link, whatever its names are. Like an open descriptor, it stays valid
// after its last name was removed, for as long as UndoLog::mentions() it.
using FileId = std::uint64_t;

struct FolderEntry {
  FileId folder = 0;
  std::string name;
};

struct NamedFile {
  std::string path;  // within the state folder
  FolderEntry entry;
  FileId id = 0;
};

// The functions that change something may throw std::runtime_error.
class Medium {
 public:
  virtual ~Medium() = default;

  virtual std::uint64_t size(FileId file) = 0;
  // Returns fewer bytes at the end of the file.
  virtual std::string read(FileId file, std::uint64_t offset, std::uint64_t length) = 0;
  // The first offset from this one on that is not known to be in a hole.
  virtual std::uint64_t skip_hole(FileId, std::uint64_t offset) { return offset; }
  // Extends the file if needed.
  virtual void write(FileId file, std::uint64_t offset, std::string_view bytes) = 0;
  virtual void resize(FileId file, std::uint64_t size) = 0;

  // Gives a name back to a file, link or empty folder that has lost it.
  virtual void link(const FolderEntry& entry, FileId file) = 0;
  // Removes the name, and of a folder also the content.
  virtual void unlink(const FolderEntry& entry) = 0;
  virtual void rename(const FolderEntry& from, const FolderEntry& to) = 0;

  // False if the file has a name outside the state folder. The model never changes such a file.
  virtual bool is_own(FileId file) = 0;
  // The regular files in the folder and below it that are its own, ordered by their paths.
  virtual std::vector<NamedFile> files() = 0;
};

}  // namespace node
