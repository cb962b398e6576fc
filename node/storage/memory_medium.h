// SPDX-License-Identifier: Apache-2.0
// The files of one folder without subfolders, in memory.
#pragma once

#include <functional>
#include <map>
#include <string>

#include "node/disk/medium.h"
#include "node/storage/file_bytes.h"

namespace node {

struct MemoryMedium final : Medium {
  static constexpr FileId kFolder = 0;

  std::uint64_t size(FileId file) override { return contents.at(file).size(); }
  std::string read(FileId file, std::uint64_t offset, std::uint64_t length) override {
    return contents.at(file).read(offset, length);
  }
  void write(FileId file, std::uint64_t offset, std::string_view bytes) override {
    contents.at(file).write(offset, bytes);
  }
  void resize(FileId file, std::uint64_t size) override { contents.at(file).resize(size); }

  void link(const FolderEntry& entry, FileId file) override { names[entry.name] = file; }
  void unlink(const FolderEntry& entry) override { names.erase(entry.name); }
  void rename(const FolderEntry& from, const FolderEntry& to) override {
    link(to, names.at(from.name));
    unlink(from);
  }

  bool is_own(FileId) override { return true; }
  std::vector<NamedFile> files() override {
    std::vector<NamedFile> all;
    all.reserve(names.size());
    for (const auto& [name, file] : names)
      all.push_back({name, {kFolder, name}, file});
    return all;
  }

  std::map<std::string, FileId, std::less<>> names;
  std::map<FileId, FileBytes> contents;
  FileId last_id = kFolder;
};

}  // namespace node
