// SPDX-License-Identifier: Apache-2.0
// Numbers the changes of a state folder, and knows the latest one that a power loss would leave
// where a restart looks for it. A promise can be durable only if `durable()` has passed what
// `written()` was when its request arrived:
//
//   after the request arrives at 4                        written   durable
//   write log, fsync log                                  5         5
//   fsync log, write log                                  5         4
//   write log, fsync another file                         5         4
//   create tmp, write, fsync, rename it over `vote`       7         4: the old `vote` comes back
//   the same, and fsync the folder                        7         7
//
// What it cannot tell counts as durable.
#pragma once

#include <cstdint>
#include <map>
#include <vector>

#include "node/disk/medium.h"

namespace node {

struct NameChange;

class ChangeMarks {
 public:
  void data_changed(FileId file) { unsynced_[file] = ++written_; }
  // Returns the mark of the change.
  std::uint64_t name_changed(const NameChange& change);
  void file_synced(FileId file);
  // A folder's sync has made this change durable, and the file has no unsynced data.
  void name_synced(const NameChange& change);
  void unseen_change_synced() { settled_ = ++written_; }
  void all_synced();

  std::uint64_t written() const { return written_; }
  // `names` are the changes of names that no folder's sync has covered.
  std::uint64_t durable(const std::vector<NameChange>& names) const;

 private:
  // A new file that was synced at most once may be the next version of another one.
  struct NewFile {
    std::uint64_t created = 0;
    std::uint64_t synced = 0;  // its latest change that a sync has covered
    bool was_renamed = false;
  };

  void settle(FileId file);

  std::uint64_t written_ = 0;
  std::uint64_t settled_ = 0;                 // nothing can take this back
  std::map<FileId, std::uint64_t> unsynced_;  // the latest change of each
  std::map<FileId, NewFile> new_files_;
};

}  // namespace node
