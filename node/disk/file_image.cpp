// SPDX-License-Identifier: Apache-2.0
#include <algorithm>
#include <map>
#include <vector>

#include "node/disk/crash_image.h"
#include "raft/assert.h"

namespace node {
namespace {

constexpr std::uint64_t kEndless = UINT64_MAX;

std::uint64_t next_multiple(std::uint64_t offset, std::uint64_t unit) {
  return (offset / unit + 1) * unit;
}

// A set of offsets, as half-open ranges.
class Ranges {
 public:
  void add(std::uint64_t from, std::uint64_t to) {
    auto next = ends_.upper_bound(from);
    if (next != ends_.begin() && std::prev(next)->second >= from) from = (--next)->first;
    for (; next != ends_.end() && next->first <= to; next = ends_.erase(next))
      to = std::max(to, next->second);
    ends_.emplace_hint(next, from, to);
  }

  bool contains(std::uint64_t offset) const { return skip(offset) != offset; }

  // Calls `visit` with the beginning and end of each part of the range that is not in the set.
  template <class Visit>
  void for_each_gap(std::uint64_t from, std::uint64_t to, const Visit& visit) const {
    while ((from = skip(from)) < to) {
      const auto next = ends_.upper_bound(from);
      const std::uint64_t end = next == ends_.end() ? to : std::min(to, next->first);
      visit(from, end);
      from = end;
    }
  }

 private:
  // The first offset from this one on that is not in the set.
  std::uint64_t skip(std::uint64_t offset) const {
    const auto next = ends_.upper_bound(offset);
    return next == ends_.begin() ? offset : std::max(offset, std::prev(next)->second);
  }

  std::map<std::uint64_t, std::uint64_t> ends_;  // by their beginnings
};

// A range in which a change has reached the disk. That of a resize is endless.
struct Survivor {
  std::size_t change = 0;
  std::uint64_t from = 0;
  std::uint64_t to = 0;
};

// A write may have stored less than the log expected.
std::uint64_t end_of_write(const std::vector<FileChange>& changes, std::size_t index,
                           std::uint64_t size_now) {
  const FileChange& write = changes[index];
  const std::uint64_t size = index + 1 < changes.size() ? changes[index + 1].old_size : size_now;
  return std::max(write.offset, std::min(write.offset + write.length, size));
}

// Chooses which changes reach the disk, from the oldest on. It touches no file.
class Survival {
 public:
  Survival(const UnsyncedFile& unsynced, std::uint64_t size_now, PowerLoss how,
           raft::Random& random)
      : how_(how), random_(random) {
    const std::vector<FileChange>& changes = unsynced.changes;
    size_ = changes.empty() ? size_now : changes.front().old_size;
    const std::size_t cut = how_.loses == Loses::suffix ? random_.below(changes.size() + 1) : 0;
    for (; change_ < changes.size(); ++change_) {
      const FileChange& change = changes[change_];
      if (change.is_resize()) {
        choose_for_resize(change.offset, cut);
      } else {
        choose_for_write(change.offset, end_of_write(changes, change_, size_now), cut);
      }
    }
  }

  const std::vector<Survivor>& survivors() const { return survivors_; }  // oldest first
  std::uint64_t size() const { return size_; }
  const FileLoss& loss() const { return loss_; }

 private:
  enum class Tear : std::uint8_t { none_kept, all_kept, beginning_kept, sectors_kept };

  bool coin() { return random_.below(2) == 0; }

  void keep(std::uint64_t from, std::uint64_t to) {
    RAFT_ASSERT(from <= to);
    if (from == to) return;
    survivors_.push_back({change_, from, to});
    size_ = std::max(size_, to);
    loss_.kept += to - from;
  }

  void keep_size(std::uint64_t size) {
    survivors_.push_back({change_, size, kEndless});
    size_ = size;
  }

  // Changes of the size reach the disk in their order, and later writes build on them.
  void choose_for_resize(std::uint64_t size, std::size_t cut) {
    if (how_.loses == Loses::bytes) return coin() ? keep_size(size) : void();
    const bool survives = how_.loses == Loses::sectors ? coin() : change_ < cut;
    if (survives && limit_ == kEndless) return keep_size(size);
    limit_ = std::min({limit_, size, size_});
    loss_.lost_size = true;
  }

  void choose_for_write(std::uint64_t from, std::uint64_t to, std::size_t cut) {
    loss_.written += to - from;
    ++loss_.writes;
    if (how_.loses == Loses::bytes) return tear_anywhere(from, to);
    if (how_.loses == Loses::sectors) return keep_sectors(from, to);
    if (how_.loses != Loses::suffix || change_ > cut || from == to) return;
    if (change_ < cut) return keep(from, to);
    const std::uint64_t end = from + random_.below(to - from);
    const std::uint64_t unit = unit_at(end);
    keep(from, std::max(end / unit * unit, from));
  }

  // The common file systems append whole pages.
  std::uint64_t unit_at(std::uint64_t offset) const {
    const bool appends = next_multiple(offset, kSectorBytes) > size_;
    return appends && how_.model == FileSystem::common ? kPageBytes : kSectorBytes;
  }

  // A sector that has missed one write misses the later ones too. On the common file systems, a
  // file grows only by data that is on the disk.
  void keep_sectors(std::uint64_t from, std::uint64_t to) {
    for (std::uint64_t at = from, next = 0; at < to; at = next) {
      next = std::min(to, next_multiple(at, unit_at(at)));
      const std::uint64_t sector = at / kSectorBytes;
      if (next <= limit_ && !behind_.contains(sector) && coin()) {
        keep(at, next);
        continue;
      }
      if (sector * kSectorBytes < limit_) behind_.add(sector, sector + 1);
      if (next > size_ && how_.model == FileSystem::common) limit_ = std::min(limit_, size_);
    }
  }

  void tear_anywhere(std::uint64_t from, std::uint64_t to) {
    const auto tear = static_cast<Tear>(random_.below(4));
    if (tear == Tear::all_kept) keep(from, to);
    if (tear == Tear::beginning_kept) keep(from, from + random_.below(to - from));
    if (tear != Tear::sectors_kept) return;
    for (std::uint64_t at = from, next = 0; at < to; at = next) {
      next = std::min(to, next_multiple(at, kSectorBytes));
      if (coin()) keep(at, next);
    }
  }

  const PowerLoss how_;
  raft::Random& random_;
  std::size_t change_ = 0;          // the one that is being judged
  std::uint64_t size_ = 0;          // of the file on the disk, after the survivors so far
  std::uint64_t limit_ = kEndless;  // no later change survives beyond this offset
  Ranges behind_;                   // sectors
  std::vector<Survivor> survivors_;
  FileLoss loss_;
};

// Gives the range from `from` to `to` its old content, which is `bytes` and then zeros, except
// where it is `settled`.
void restore(Medium& medium, FileId file, std::uint64_t from, std::uint64_t to,
             std::string_view bytes, const Ranges& settled) {
  static const std::string kZeros(1 << 16, '\0');
  settled.for_each_gap(from, to, [&](std::uint64_t at, std::uint64_t end) {
    while (at < end) {
      const std::string_view rest =
          at - from < bytes.size() ? bytes.substr(at - from) : std::string_view(kZeros);
      const std::string_view part = rest.substr(0, end - at);
      medium.write(file, at, part);
      at += part.size();
    }
  });
}

}  // namespace

// It undoes the changes from the newest on. A byte is settled by the newest change that survives
// there; all other bytes are as they were before the changes undone so far.
FileLoss make_file_image(Medium& medium, FileId file, const UnsyncedFile& unsynced, PowerLoss how,
                         raft::Random& random) {
  const std::uint64_t size_now = medium.size(file);
  const Survival survival(unsynced, size_now, how, random);
  if (survival.size() != size_now) medium.resize(file, survival.size());
  Ranges settled;
  settled.add(survival.size(), kEndless);
  auto survivor = survival.survivors().rbegin();
  for (std::size_t i = unsynced.changes.size(); i-- > 0;) {
    for (; survivor != survival.survivors().rend() && survivor->change == i; ++survivor)
      settled.add(survivor->from, survivor->to);
    const FileChange& change = unsynced.changes[i];
    const std::uint64_t end = change.is_resize() ? change.offset + change.old_bytes.size()
                                                 : end_of_write(unsynced.changes, i, size_now);
    restore(medium, file, change.offset, end, change.old_bytes, settled);
  }
  RAFT_ASSERT(survivor == survival.survivors().rend());  // they are in the order of the changes
  for (const auto& [offset, bytes] : unsynced.stale_pages)
    restore(medium, file, offset, offset + bytes.size(), bytes, settled);
  return survival.loss();
}

}  // namespace node
