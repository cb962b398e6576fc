// SPDX-License-Identifier: Apache-2.0
// The changes of a state folder that are not durable yet, and how to undo them.
// docs/reference/disks.md derives the rules. Where file systems differ, the log holds a change to
// be durable: a kernel may write anything back early, so that never makes an impossible crash
// image.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "node/disk/change_marks.h"
#include "node/disk/medium.h"

namespace node {

inline constexpr std::uint64_t kSectorBytes = 512;  // the unit that a disk writes atomically
inline constexpr std::uint64_t kPageBytes = 4096;   // the unit of the page cache

// A part of a file; by default all of it.
struct FileRange {
  std::uint64_t from = 0;
  std::uint64_t to = UINT64_MAX;
};

// fsync, or fdatasync and its likes, which leave out what a read of the file does not need.
enum class SyncOf : std::uint8_t { all, data };

// A write, or a resize, which replaces everything from the new size on.
struct FileChange {
  bool is_resize() const { return length == 0; }
  bool shortens() const { return is_resize() && offset < old_size; }

  std::uint64_t offset = 0;  // of the first byte that it replaces
  std::uint64_t length = 0;  // of the written data
  std::uint64_t old_size = 0;
  std::string old_bytes;  // at `offset`: those that the change replaced, or cut off
};

struct UnsyncedFile {
  std::string path;                 // for reports
  std::vector<FileChange> changes;  // oldest first
  // By offset: the content on disk of pages that a failed sync has left unwritten. Linux marks
  // them clean, so no later sync writes them unless they are changed again.
  std::map<std::uint64_t, std::string> stale_pages;
  std::uint64_t resized_after = 0;  // the number of the last NameChange before its last new size
  std::uint64_t number = 0;         // files count in the order of their first unsynced change
};

// A name appears, disappears or moves.
struct NameChange {
  FileId file = 0;
  std::optional<FolderEntry> from{};  // none: a creation
  std::optional<FolderEntry> to{};    // none: a removal
  std::optional<FileId> replaced{};   // had the name `to` before
  std::string path{};                 // of `to`, or else of `from`; for reports
  std::uint64_t number = 0;           // from 1; the log sets it and the rest
  bool durable_on_linux = false;
  bool durable_in_posix = false;
  std::uint64_t mark = 0;  // see ChangeMarks
};

class UndoLog {
 public:
  // Call these two before the change.
  void before_write(Medium& medium, FileId file, std::string_view path, std::uint64_t offset,
                    std::uint64_t length);
  void before_resize(Medium& medium, FileId file, std::string_view path, std::uint64_t size);
  // Call it after either of them, with the bytes that may have been written.
  void after_change(Medium& medium, FileId file, FileRange written);
  // Call it after a creation, link, rename or removal has succeeded.
  void name_changed(NameChange change);

  // The node can now write to the file through a shared mapping, without a call. The log keeps a
  // copy of the file, and finds those writes by comparing the two:
  //
  //   file    copy    changes
  //   "old"   "old"   none       file_mapped()
  //   "new"   "old"   none       the node stores to its mapping
  //   "new"   "new"   "old"      find_mapped_writes(), which a sync or a power loss needs first
  void file_mapped(Medium& medium, FileId file, std::string_view path);
  // Returns whether there were any.
  bool find_mapped_writes(Medium& medium, FileId file, FileRange range = {});
  std::vector<FileId> mapped_files() const;
  void mappings_ended() { mapped_.clear(); }

  void file_synced(FileId file, SyncOf what = SyncOf::all);
  // The sync of a synchronous write, which covers only the pages of that write.
  void pages_synced(Medium& medium, FileId file, FileRange written, SyncOf what = SyncOf::all);
  void file_sync_failed(Medium& medium, FileId file);
  // Returns the changes that have become durable.
  std::vector<NameChange> folder_synced(FileId folder);
  // All changes of names so far are durable. Call it in place of name_changed() for a change that
  // cannot be undone within the state folder.
  void names_synced();
  void all_synced();
  // All files are gone.
  void clear();

  std::uint64_t written_mark() const { return marks_.written(); }
  std::uint64_t durable_mark() const { return marks_.durable(names_); }

  // The node can change this file unseen. Its content is never undone from now on. `how` completes
  // "n2's writes to `db` ...": "by appending through io_submit".
  void stop_tracking(FileId file, std::string_view path, std::string_view how);
  // The same for all files and names.
  void stop_tracking_all(std::string_view how);
  // The file has come into the state folder with content that may not be durable.
  void moved_in(FileId file, std::string_view path);

  bool has_unsynced_data(FileId file) const {
    return files_.contains(file) && !files_.at(file).changes.empty();
  }
  // Whether the log still needs the medium to know this id.
  bool mentions(FileId file) const;
  // The memory that the old contents take.
  std::uint64_t bytes() const { return bytes_; }
  // The offset from which on the file may look torn: that of its last synced batch of writes, or of
  // its last write if it was never synced. Nothing for a file that was renamed after its last sync.
  std::optional<std::uint64_t> tail_of(FileId file) const;
  // The offsets of its latest writes.
  std::vector<std::uint64_t> write_starts_of(FileId file) const;

  struct Unseen {
    std::string path;  // empty: all files
    std::string how;
  };
  struct Unsynced {
    std::map<FileId, UnsyncedFile> files;
    std::vector<NameChange> names;  // oldest first
    std::vector<Unseen> unseen;
  };
  // At a power loss: returns all changes, and clears the log.
  Unsynced release();

 private:
  struct Tail {
    std::uint64_t from = 0;
    bool synced = false;
    std::vector<std::uint64_t> write_starts{};
  };

  struct Mapped {
    std::string path;  // for reports
    std::uint64_t number = 0;
    std::string copy{};
    int names = 1;  // at least
  };

  // Null if the file is not tracked.
  UnsyncedFile* changing(FileId file, std::string_view path);
  // The same, for a write to a file that has this size before.
  UnsyncedFile* writing(FileId file, std::string_view path, FileRange range, std::uint64_t size);
  // Gives the copy the size of its file. Null if the file is not mapped, or too large for a copy.
  Mapped* fitted_copy(Medium& medium, FileId file);
  void add(UnsyncedFile& file, FileChange change);
  void revive_stale_pages(UnsyncedFile& file, std::uint64_t from, std::uint64_t to,
                          std::uint64_t size);
  void forget_changes(FileId file);
  // Takes all changes as durable, for lack of room to undo them.
  void overflow();
  void write_back_if_large();
  void check_invariants() const;

  std::map<FileId, UnsyncedFile> files_;
  std::vector<NameChange> names_;
  std::map<FileId, Mapped> mapped_;
  std::map<FileId, Unseen> unseen_;
  std::map<FileId, Unseen> moved_in_;  // until their next sync
  std::optional<Unseen> tracking_stopped_;
  bool has_overflowed_ = false;
  std::map<FileId, Tail> tails_;
  ChangeMarks marks_;
  std::uint64_t bytes_ = 0;
  std::uint64_t name_changes_ = 0;
  std::uint64_t changed_files_ = 0;
  std::uint64_t mappings_ = 0;
};

// Marks the change with this index, and the earlier ones in its folders, which it may depend on.
void keep_with_earlier(const std::vector<NameChange>& names, std::size_t index,
                       std::vector<bool>& kept);

}  // namespace node
