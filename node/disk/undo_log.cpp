// SPDX-License-Identifier: Apache-2.0
#include "node/disk/undo_log.h"

#include <algorithm>
#include <iterator>
#include <ranges>
#include <utility>

#include "raft/assert.h"

namespace node {
namespace {

// Beyond these limits the log makes its changes durable, as a kernel does that is short of memory.
// The supervisor holds a descriptor for each file that the log mentions.
constexpr std::uint64_t kMaxUndoBytes = 256 << 20;
constexpr std::size_t kMaxUndoFiles = 128;
constexpr std::size_t kMaxUndoNames = 128;
// An fsync compares the whole of a mapped file with its copy, and other calls wait meanwhile.
constexpr std::uint64_t kMaxMappedBytes = 16 << 20;  // of one file
constexpr std::size_t kMaxMappedFiles = 16;
constexpr std::string_view kThroughMapping = "through a shared mapping";

std::uint64_t memory_of(const FileChange& change) {
  return sizeof change + change.old_bytes.size();
}

bool is_in_folder(const NameChange& change, FileId folder) {
  return (change.from && change.from->folder == folder) ||
         (change.to && change.to->folder == folder);
}

// A journal commits its records in their order.
template <class Concerns>
void commit_up_to_last(std::vector<NameChange>& names, const Concerns& concerns) {
  const auto last = std::find_if(names.rbegin(), names.rend(), concerns);
  std::for_each(last, names.rend(), [](NameChange& change) { change.durable_on_linux = true; });
}

// The offset past the last non-zero byte of the range. Servers truncate many megabytes of
// preallocated zeros at each start, and other calls wait meanwhile.
std::uint64_t end_of_data(Medium& medium, FileId file, std::uint64_t begin, std::uint64_t end) {
  constexpr std::uint64_t kPart = 1 << 16;
  static const std::string kZeros(kPart, '\0');
  std::uint64_t last = begin;  // only a hole follows it
  for (auto at = medium.skip_hole(file, begin); at < end; at = medium.skip_hole(file, last))
    last = at + kPart;
  end = std::min(end, last);
  while (end > begin) {
    const std::uint64_t from = end - std::min(kPart, end - begin);
    const std::string bytes = medium.read(file, from, end - from);
    if (!kZeros.starts_with(bytes)) return from + bytes.find_last_not_of('\0') + 1;
    end = from;
  }
  return begin;
}

// Puts the old bytes of a write into the copy of one page.
void undo_in_page(const FileChange& write, std::uint64_t start, std::string& page) {
  const std::uint64_t end = std::min(write.offset + write.length, start + page.size());
  for (std::uint64_t at = std::max(write.offset, start); at < end; ++at) {
    const std::uint64_t within = at - write.offset;
    page[at - start] = within < write.old_bytes.size() ? write.old_bytes[within] : '\0';
  }
}

// The runs of sectors in which two contents of one length differ.
std::vector<FileRange> differing_sectors(std::string_view before, std::string_view after) {
  RAFT_ASSERT(before.size() == after.size());
  std::vector<FileRange> runs;
  for (std::uint64_t at = 0; at < after.size(); at += kSectorBytes) {
    if (before.substr(at, kSectorBytes) == after.substr(at, kSectorBytes)) continue;
    if (runs.empty() || runs.back().to != at) runs.push_back({.from = at});
    runs.back().to = std::min<std::uint64_t>(at + kSectorBytes, after.size());
  }
  return runs;
}

// Whole sectors, since a disk writes no less.
FileRange sectors_around(FileRange range, std::uint64_t size) {
  const std::uint64_t end = std::min(range.to, size) + kSectorBytes - 1;
  return {range.from / kSectorBytes * kSectorBytes,
          std::min(end / kSectorBytes * kSectorBytes, size)};
}

}  // namespace

void keep_with_earlier(const std::vector<NameChange>& names, std::size_t index,
                       std::vector<bool>& kept) {
  RAFT_ASSERT(index < names.size() && kept.size() == names.size());
  std::set<FileId> folders;
  for (std::size_t i = index + 1; i-- > 0;) {
    const NameChange& change = names[i];
    const auto has_it = [&change](FileId folder) { return is_in_folder(change, folder); };
    if (i != index && std::ranges::none_of(folders, has_it)) continue;
    kept[i] = true;
    if (change.from) folders.insert(change.from->folder);
    if (change.to) folders.insert(change.to->folder);
    // A folder can be removed or replaced only after its entries.
    if (!change.to) folders.insert(change.file);
    if (change.replaced) folders.insert(*change.replaced);
  }
}

UnsyncedFile* UndoLog::changing(FileId file, std::string_view path) {
  if (tracking_stopped_ || unseen_.contains(file)) return nullptr;
  write_back_if_large();
  marks_.data_changed(file);
  UnsyncedFile& unsynced = files_[file];
  unsynced.path = path;
  if (unsynced.number == 0) unsynced.number = ++changed_files_;
  return &unsynced;
}

void UndoLog::add(UnsyncedFile& file, FileChange change) {
  RAFT_ASSERT(!tracking_stopped_);
  // A write replaces no more bytes than it has.
  RAFT_ASSERT(change.is_resize() || change.old_bytes.size() <= change.length);
  bytes_ += memory_of(change);
  file.changes.push_back(std::move(change));
}

// The kernel writes whole pages, so a change of one byte brings the rest of its page to the disk.
void UndoLog::revive_stale_pages(UnsyncedFile& file, std::uint64_t from, std::uint64_t to,
                                 std::uint64_t size) {
  auto page = file.stale_pages.lower_bound(from / kPageBytes * kPageBytes);
  while (page != file.stale_pages.end() && page->first < to) {
    add(file, {page->first, page->second.size(), size, std::move(page->second)});
    page = file.stale_pages.erase(page);
  }
}

UnsyncedFile* UndoLog::writing(FileId file, std::string_view path, FileRange range,
                               std::uint64_t size) {
  constexpr std::ptrdiff_t kKeptStarts = 256;
  Tail& tail = tails_[file];
  if (!tail.synced) tail.from = range.from;
  std::vector<std::uint64_t>& starts = tail.write_starts;
  if (std::ssize(starts) == 2 * kKeptStarts)
    starts.erase(starts.begin(), starts.begin() + kKeptStarts);
  starts.push_back(range.from);
  UnsyncedFile* unsynced = changing(file, path);
  if (unsynced == nullptr) return nullptr;
  revive_stale_pages(*unsynced, range.from, range.to, size);
  if (range.to > size) unsynced->resized_after = name_changes_;
  return unsynced;
}

void UndoLog::before_write(Medium& medium, FileId file, std::string_view path, std::uint64_t offset,
                           std::uint64_t length) {
  if (length == 0) return;
  find_mapped_writes(medium, file, {offset, offset + length});
  const std::uint64_t size = medium.size(file);
  UnsyncedFile* unsynced = writing(file, path, {offset, offset + length}, size);
  if (unsynced == nullptr) return;
  if (offset < size && std::min(length, size - offset) > kMaxUndoBytes) return overflow();
  add(*unsynced, {offset, length, size, offset < size ? medium.read(file, offset, length) : ""});
}

void UndoLog::before_resize(Medium& medium, FileId file, std::string_view path,
                            std::uint64_t size) {
  find_mapped_writes(medium, file, {.from = size});
  const std::uint64_t old_size = medium.size(file);
  UnsyncedFile* unsynced = size == old_size ? nullptr : changing(file, path);
  if (unsynced == nullptr) return;
  unsynced->resized_after = name_changes_;
  std::string cut_off;
  if (size < old_size) {
    revive_stale_pages(*unsynced, size, old_size, old_size);
    // Undoing it extends the file with zeros.
    const std::uint64_t length = end_of_data(medium, file, size, old_size) - size;
    if (length > kMaxUndoBytes) return overflow();
    cut_off = medium.read(file, size, length);
  }
  add(*unsynced, {size, 0, old_size, std::move(cut_off)});
}

void UndoLog::after_change(Medium& medium, FileId file, FileRange written) {
  Mapped* mapped = fitted_copy(medium, file);
  if (mapped == nullptr) return;
  const std::uint64_t end = std::min<std::uint64_t>(written.to, mapped->copy.size());
  if (written.from >= end) return;
  const std::string bytes = medium.read(file, written.from, end - written.from);
  mapped->copy.replace(written.from, bytes.size(), bytes);
}

UndoLog::Mapped* UndoLog::fitted_copy(Medium& medium, FileId file) {
  const auto found = mapped_.find(file);
  if (found == mapped_.end()) return nullptr;
  Mapped& mapped = found->second;
  const std::uint64_t size = medium.size(file);
  if (size > kMaxMappedBytes) {
    stop_tracking(file, mapped.path, kThroughMapping);
    return nullptr;
  }
  mapped.copy.resize(size);
  return &mapped;
}

void UndoLog::file_mapped(Medium& medium, FileId file, std::string_view path) {
  if (tracking_stopped_ || unseen_.contains(file) || mapped_.contains(file)) return;
  // A server may map a new log after each snapshot. A power loss can still bring the old one back.
  for (const FileId other : mapped_files()) {
    if (mapped_.at(other).names > 0) continue;
    find_mapped_writes(medium, other);
    mapped_.erase(other);
  }
  if (mapped_.size() == kMaxMappedFiles) return stop_tracking(file, path, kThroughMapping);
  // As in file_sync_failed(), no page of a mapped file may stay stale.
  if (files_.contains(file)) revive_stale_pages(files_.at(file), 0, UINT64_MAX, medium.size(file));
  mapped_.emplace(file, Mapped{std::string(path), ++mappings_});
  after_change(medium, file, {});
}

bool UndoLog::find_mapped_writes(Medium& medium, FileId file, FileRange range) {
  constexpr std::uint64_t kPart = 1 << 18;
  Mapped* mapped = fitted_copy(medium, file);
  if (mapped == nullptr) return false;
  std::string& copy = mapped->copy;
  const FileRange sectors = sectors_around(range, copy.size());
  bool has_found = false;
  for (std::uint64_t at = sectors.from; at < sectors.to; at += kPart) {
    const std::string now = medium.read(file, at, std::min(kPart, sectors.to - at));
    const std::string_view before = std::string_view(copy).substr(at, now.size());
    if (before == now) continue;
    for (const FileRange& run : differing_sectors(before, now)) {
      const std::uint64_t length = run.to - run.from;
      UnsyncedFile* unsynced =
          writing(file, mapped->path, {at + run.from, at + run.to}, copy.size());
      RAFT_ASSERT(unsynced != nullptr);  // a file that is not tracked has no copy
      add(*unsynced,
          {at + run.from, length, copy.size(), std::string(before.substr(run.from, length))});
    }
    copy.replace(at, now.size(), now);
    has_found = true;
  }
  return has_found;
}

std::vector<FileId> UndoLog::mapped_files() const {
  std::vector<FileId> files;
  for (const auto& [file, mapped] : mapped_)
    files.push_back(file);
  // The ids of real files differ from run to run, so they must not decide the order of changes.
  std::ranges::sort(files, {}, [this](FileId file) { return mapped_.at(file).number; });
  return files;
}

void UndoLog::name_changed(NameChange change) {
  RAFT_ASSERT(change.from || change.to);
  RAFT_ASSERT(!change.replaced || (change.from && change.to));
  RAFT_ASSERT(!change.durable_on_linux && !change.durable_in_posix);
  const auto unsynced = files_.find(change.file);
  if (unsynced != files_.end() && change.to) unsynced->second.path = change.path;
  if (unsynced == files_.end() || !change.to) tails_.erase(change.file);
  if (change.replaced) tails_.erase(*change.replaced);
  if (!change.to) moved_in_.erase(change.file);
  if (change.replaced) moved_in_.erase(*change.replaced);
  if (const auto mapped = mapped_.find(change.file); mapped != mapped_.end()) {
    mapped->second.names += (change.to ? 1 : 0) - (change.from ? 1 : 0);
    if (change.to) mapped->second.path = change.path;
  }
  if (change.replaced && mapped_.contains(*change.replaced)) --mapped_.at(*change.replaced).names;
  if (tracking_stopped_) return;
  change.number = ++name_changes_;
  change.mark = marks_.name_changed(change);
  if (names_.size() == kMaxUndoNames) names_.erase(names_.begin());
  names_.push_back(std::move(change));
}

void UndoLog::forget_changes(FileId file) {
  const auto found = files_.find(file);
  if (found == files_.end()) return;
  for (const FileChange& change : std::exchange(found->second.changes, {})) {
    RAFT_ASSERT(bytes_ >= memory_of(change));
    bytes_ -= memory_of(change);
  }
  if (found->second.stale_pages.empty()) files_.erase(found);
}

// The sync commits the journal up to the last record that the file needs: that of its name or size.
// ext4's fdatasync waits only for the last record that created the inode, changed its size or gave
// it blocks (i_datasync_tid), and a rename does none of that. New data gets its blocks late:
//
//   write, fdatasync, rename, fdatasync   the rename may be lost
//   write, rename, fdatasync              it is durable
void UndoLog::file_synced(FileId file, SyncOf what) {
  std::uint64_t resized_after = 0;
  bool may_get_blocks = false;
  if (const auto found = files_.find(file); found != files_.end()) {
    resized_after = found->second.resized_after;
    std::uint64_t first = UINT64_MAX;
    for (const FileChange& change : found->second.changes) {
      if (change.is_resize()) continue;
      first = std::min(first, change.offset);
      // Zeros may be a hole, or space that is only reserved.
      may_get_blocks = may_get_blocks || change.offset + change.length > change.old_size ||
                       change.old_bytes.find_first_not_of('\0') == std::string::npos;
    }
    if (first != UINT64_MAX) {
      tails_[file].from = first;
      tails_[file].synced = true;
    }
  }
  const bool may_have_unseen_changes =
      tracking_stopped_ || unseen_.contains(file) || moved_in_.contains(file);
  if (may_have_unseen_changes) marks_.unseen_change_synced();
  const bool covers_renames = what == SyncOf::all || may_get_blocks || may_have_unseen_changes;
  const auto is_its_rename = [file](const NameChange& change) {
    return change.file == file && change.from && !change.durable_on_linux;
  };
  if (covers_renames || has_unsynced_data(file) || std::ranges::none_of(names_, is_its_rename))
    marks_.file_synced(file);
  forget_changes(file);
  moved_in_.erase(file);
  commit_up_to_last(names_, [=](const NameChange& change) {
    return (change.file == file && (covers_renames || !change.from)) ||
           change.number <= resized_after;
  });
}

// Linux writes those pages, and the size that they need. A plain append before them becomes a hole.
// With a change of the size among the others, file systems differ, so all of it is durable.
void UndoLog::pages_synced(Medium& medium, FileId file, FileRange written, SyncOf what) {
  if (!has_unsynced_data(file) ||
      std::ranges::any_of(files_.at(file).changes, &FileChange::is_resize))
    return file_synced(file, what);
  const FileRange pages{written.from / kPageBytes * kPageBytes,
                        (written.to + kPageBytes - 1) / kPageBytes * kPageBytes};
  const std::uint64_t durable_size = std::min(pages.to, medium.size(file));
  std::vector<FileChange> rest;
  for (const FileChange& write : files_.at(file).changes) {
    const std::uint64_t end = write.offset + write.length;
    for (const FileRange part : {FileRange{write.offset, std::min(end, pages.from)},
                                 FileRange{std::max(write.offset, pages.to), end}}) {
      if (part.from >= part.to) continue;
      const std::size_t skipped = std::min(part.from - write.offset, write.old_bytes.size());
      rest.push_back({part.from, part.to - part.from, std::max(write.old_size, durable_size),
                      write.old_bytes.substr(skipped, part.to - part.from)});
    }
  }
  const std::string path = files_.at(file).path;
  file_synced(file, what);
  for (FileChange& change : rest) {
    if (UnsyncedFile* unsynced = changing(file, path)) add(*unsynced, std::move(change));
  }
}

// Sizes are in the file system's journal, and stay. The writes since the last truncation are lost.
void UndoLog::file_sync_failed(Medium& medium, FileId file) {
  const auto found = files_.find(file);
  // A node may dirty a mapped page again by storing the same bytes, which no comparison shows. So
  // the changes of such a file just stay unsynced.
  if (found == files_.end() || mapped_.contains(file)) return;
  UnsyncedFile& unsynced = found->second;
  for (const auto& change : unsynced.changes | std::views::reverse) {
    if (change.shortens()) break;
    if (change.is_resize()) continue;
    const std::uint64_t end = std::min(change.offset + change.length, medium.size(file));
    for (std::uint64_t at = change.offset / kPageBytes * kPageBytes; at < end; at += kPageBytes) {
      const auto [page, is_new] = unsynced.stale_pages.try_emplace(at);
      if (is_new) page->second = medium.read(file, at, kPageBytes);
      undo_in_page(change, at, page->second);
    }
  }
  forget_changes(file);
}

std::vector<NameChange> UndoLog::folder_synced(FileId folder) {
  if (tracking_stopped_) marks_.unseen_change_synced();
  commit_up_to_last(names_, [folder](const NameChange& change) {
    return is_in_folder(change, folder) || change.file == folder;
  });
  std::vector<bool> kept(names_.size());
  for (std::size_t i = names_.size(); i-- > 0;) {
    if (!kept[i] && is_in_folder(names_[i], folder)) keep_with_earlier(names_, i, kept);
    if (kept[i]) names_[i].durable_in_posix = true;
  }
  std::vector<NameChange> durable;
  std::ranges::copy_if(names_, std::back_inserter(durable), &NameChange::durable_in_posix);
  std::erase_if(names_, [](const NameChange& change) { return change.durable_in_posix; });
  for (const NameChange& change : durable) {
    if (!has_unsynced_data(change.file)) marks_.name_synced(change);
  }
  return durable;
}

// The change that the log cannot follow may have been the promise.
void UndoLog::names_synced() {
  names_.clear();
  marks_.unseen_change_synced();
}

void UndoLog::clear() {
  marks_.all_synced();
  ChangeMarks marks = marks_;
  *this = {};
  marks_ = std::move(marks);
}

void UndoLog::all_synced() {
  if (tracking_stopped_ || !unseen_.empty() || !moved_in_.empty()) marks_.unseen_change_synced();
  marks_.all_synced();
  names_.clear();
  moved_in_.clear();
  has_overflowed_ = false;
  for (auto file = files_.begin(); file != files_.end();)
    forget_changes((file++)->first);
  RAFT_ASSERT(bytes_ == 0);
}

void UndoLog::overflow() {
  all_synced();
  has_overflowed_ = true;
}

void UndoLog::write_back_if_large() {
  if (bytes_ > kMaxUndoBytes || files_.size() > kMaxUndoFiles) overflow();
}

void UndoLog::stop_tracking(FileId file, std::string_view path, std::string_view how) {
  forget_changes(file);
  files_.erase(file);
  unseen_.try_emplace(file, Unseen{std::string(path), std::string(how)});
  mapped_.erase(file);  // last, since `path` may be that of the copy
}

void UndoLog::stop_tracking_all(std::string_view how) {
  all_synced();
  files_.clear();
  mapped_.clear();
  if (!tracking_stopped_) tracking_stopped_ = Unseen{{}, std::string(how)};
}

void UndoLog::moved_in(FileId file, std::string_view path) {
  moved_in_[file] = {std::string(path), "from before its move into the state folder"};
}

bool UndoLog::mentions(FileId file) const {
  const auto has_it = [file](const NameChange& change) {
    return change.file == file || change.replaced == file || is_in_folder(change, file);
  };
  return files_.contains(file) || mapped_.contains(file) || unseen_.contains(file) ||
         std::ranges::any_of(names_, has_it);
}

std::optional<std::uint64_t> UndoLog::tail_of(FileId file) const {
  const auto tail = tails_.find(file);
  return tail == tails_.end() ? std::nullopt : std::optional(tail->second.from);
}

std::vector<std::uint64_t> UndoLog::write_starts_of(FileId file) const {
  const auto tail = tails_.find(file);
  return tail == tails_.end() ? std::vector<std::uint64_t>() : tail->second.write_starts;
}

// They hold whatever a node does: none depends on the content or the size of a real file.
void UndoLog::check_invariants() const {
  std::uint64_t bytes = 0;
  for (const auto& [id, file] : files_) {
    // Undoing a change of a file that the node can change unseen might give an impossible image.
    RAFT_ASSERT(!unseen_.contains(id));
    RAFT_ASSERT(file.resized_after <= name_changes_);
    for (const FileChange& change : file.changes)
      bytes += memory_of(change);
    for (const auto& [offset, page] : file.stale_pages)
      RAFT_ASSERT(offset % kPageBytes == 0 && page.size() <= kPageBytes);
  }
  RAFT_ASSERT(bytes == bytes_);
  RAFT_ASSERT(!tracking_stopped_ || (files_.empty() && names_.empty()));
  RAFT_ASSERT(mapped_.empty());  // the processes have ended, and their writes were found
  RAFT_ASSERT(names_.size() <= kMaxUndoNames);
  for (std::size_t i = 0; i < names_.size(); ++i) {
    RAFT_ASSERT(!names_[i].durable_in_posix);  // it would have left the log
    if (i == 0) continue;
    // The journal commits in order, so the durable changes are the oldest.
    RAFT_ASSERT(names_[i - 1].number < names_[i].number);
    RAFT_ASSERT(names_[i - 1].durable_on_linux || !names_[i].durable_on_linux);
  }
}

UndoLog::Unsynced UndoLog::release() {
  check_invariants();
  Unsynced all;
  for (auto& [file, unseen] : std::exchange(unseen_, {})) {
    file_synced(file);  // the node may have called msync
    // SQLite rebuilds this WAL index at each start.
    if (!unseen.path.ends_with("-shm")) all.unseen.push_back(std::move(unseen));
  }
  if (std::exchange(has_overflowed_, false))
    all.unseen.push_back({{}, "from before too many were unsynced at once"});
  for (auto& [file, unseen] : std::exchange(moved_in_, {}))
    all.unseen.push_back(std::move(unseen));
  if (tracking_stopped_) all.unseen.push_back(*std::exchange(tracking_stopped_, std::nullopt));
  all.files = std::exchange(files_, {});
  all.names = std::exchange(names_, {});
  bytes_ = 0;
  marks_.all_synced();
  return all;
}

}  // namespace node
