// SPDX-License-Identifier: Apache-2.0
// The faults of a disk, as scenarios give them, and the reports of their effects.
#pragma once

#include <array>
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <variant>
#include <vector>

#include "proxy/wire/parameters.h"

namespace node {

// The system calls that concern a state folder, by their effect.
enum class DiskCall : std::uint8_t {
  any,  // only in a DiskPoint: every call but `read`
  write,
  sync,
  resize,
  create,  // a file, a folder or a link
  rename,
  remove,
  sync_folder,
  read,
};
constexpr std::array<std::string_view, 9> words_of(DiskCall) {
  return {"any", "write", "sync", "resize", "create", "rename", "remove", "sync_folder", "read"};
}

// The calls that a fault concerns. `write` is every change, and `all` is `write` and `sync`.
enum class DiskCalls : std::uint8_t { read, write, sync, all };
constexpr std::array<std::string_view, 4> words_of(DiskCalls) {
  return {"read", "write", "sync", "all"};
}

enum class DiskEffect : std::uint8_t {
  called,     // a call that changes or syncs something, if all are reported
  delayed,    // by slow_disk
  failed,     // by disk_error
  full,       // by disk_full
  halted,     // at the point of a HaltAt
  lost,       // by a power loss
  damaged,    // by corrupt_file, where a log can notice it
  torn,       // by corrupt_file, in a way that looks like a write that was never completed
  undamaged,  // corrupt_file found nothing to damage
  unseen,     // a power loss spared writes that the disk model cannot follow
  refused,    // a call that the disk model cannot follow, and that programs can do without
  unwritten,  // a power loss met a state folder that the node has never changed
  idle,       // the same, since squall made the first files durable
  differed,   // the node has met a behaviour that Linux does not have
  unsynced,   // a power loss met changes, but no sync since squall made the first files durable
  preempted,  // the scheduler has interrupted a thread at a point that a replay may not hit
  outside,    // a write beyond the state folder, if all calls are reported
  held,       // the simulator keeps a ready thread waiting, as a busy machine would
  real_time,  // it has reached a simulated node, so a replay may differ
};
constexpr std::array<std::string_view, 19> words_of(DiskEffect) {
  return {"called",   "delayed",   "failed",  "full",    "halted",    "lost", "damaged",
          "torn",     "undamaged", "unseen",  "refused", "unwritten", "idle", "differed",
          "unsynced", "preempted", "outside", "held",    "real_time"};
}

// Whether the same seed may give another run after it.
constexpr bool breaks_determinism(DiskEffect effect) {
  return effect == DiskEffect::preempted || effect == DiskEffect::real_time;
}

// Whether no fault has caused the report.
constexpr bool is_only_traced(DiskEffect effect) {
  return effect == DiskEffect::called || effect == DiskEffect::outside ||
         effect == DiskEffect::held || effect == DiskEffect::real_time;
}

// The errors that a failing disk can give. A scenario that names none gets EIO.
enum class DiskErrno : std::uint8_t { unnamed, eio, enospc, erofs, edquot };
constexpr std::array<std::string_view, 5> words_of(DiskErrno) {
  return {"", "EIO", "ENOSPC", "EROFS", "EDQUOT"};
}

inline constexpr std::size_t kMaxFilePatternLength = 1000;  // characters

// ---- Faults that last. They belong to the machine (protocol/machine_faults.h), and their default
// values end them. Each has a `file`, which concerns() explains, and reports its `kEffect`.

struct SlowDisk {
  bool active = false;
  DiskCalls calls = DiskCalls::all;
  std::chrono::microseconds latency{};  // 0: the calls hang until the fault ends
  std::chrono::microseconds jitter{};
  std::string file{};

  static constexpr std::string_view kName = "slow_disk";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::disk,
      squall::Lasts::until_healed,
      squall::NodeImpact::slowed,
      squall::FaultNeed::own_disk,
      {"slow down the disk of {}", "target: $victim, latency: 30ms..300ms, with: $lasting"}};
  static constexpr DiskEffect kEffect = DiskEffect::delayed;
  static constexpr auto parameters() {
    return std::tuple(squall::optional("calls", &SlowDisk::calls, DiskCalls::write, DiskCalls::all),
                      squall::optional_text("file", &SlowDisk::file, kMaxFilePatternLength),
                      squall::optional("latency", &SlowDisk::latency, std::chrono::microseconds(1),
                                       std::chrono::hours(1))
                          .as(squall::KeyRole::pressure),
                      squall::optional("jitter", &SlowDisk::jitter, {}, std::chrono::hours(1))
                          .as(squall::KeyRole::amount));
  }
  static SlowDisk begun() { return {true}; }
  std::optional<squall::Contradiction> contradiction() const {
    if (jitter.count() == 0 || latency.count() != 0) return std::nullopt;
    return squall::Contradiction{"jitter", "a disk without 'latency' hangs, and has no jitter"};
  }
  bool hangs() const { return active && latency.count() == 0; }
  friend bool operator==(const SlowDisk&, const SlowDisk&) = default;
};

struct FailingDisk {
  bool active = false;
  DiskCalls calls = DiskCalls::sync;
  std::uint64_t nth = 0;  // only this one of the calls fails; 0: each, by `percent`
  double percent = 100;
  std::string file{};
  DiskErrno error = DiskErrno::unnamed;

  static constexpr std::string_view kName = "disk_error";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::disk,
      squall::Lasts::until_healed,
      squall::NodeImpact::may_end,
      squall::FaultNeed::own_disk,
      {"make disk calls of {} fail with an I/O error",
       "target: n3, calls: {one_of: [sync, write]}, nth: 1..3, duration: 600ms"}};
  static constexpr DiskEffect kEffect = DiskEffect::failed;
  static constexpr auto parameters() {
    return std::tuple(
        squall::required("calls", &FailingDisk::calls, DiskCalls::read, DiskCalls::all),
        squall::optional_text("file", &FailingDisk::file, kMaxFilePatternLength),
        squall::optional("errno", &FailingDisk::error, DiskErrno::eio, DiskErrno::edquot),
        squall::optional("nth", &FailingDisk::nth, 1, 1'000'000'000),
        squall::optional("percent", &FailingDisk::percent, 0, 100).as(squall::KeyRole::amount));
  }
  static FailingDisk begun() { return {true}; }
  std::optional<squall::Contradiction> contradiction() const {
    if (nth == 0 || percent == 100) return std::nullopt;
    return squall::Contradiction{"percent", "give either 'nth' or 'percent'"};
  }
  friend bool operator==(const FailingDisk&, const FailingDisk&) = default;
};

struct FullDisk {
  bool active = false;
  std::uint64_t after_bytes = 0;
  std::string file{};

  static constexpr std::string_view kName = "disk_full";
  static constexpr squall::FaultTraits kTraits{
      squall::ActsOn::disk,
      squall::Lasts::until_healed,
      squall::NodeImpact::may_end,
      squall::FaultNeed::own_disk,
      {"fill the disk of {}, so that writes fail with ENOSPC",
       "target: n3, after_bytes: 0..200, duration: 600ms"}};
  static constexpr DiskEffect kEffect = DiskEffect::full;
  static constexpr auto parameters() {
    return std::tuple(
        squall::optional_text("file", &FullDisk::file, kMaxFilePatternLength),
        squall::optional("after_bytes", &FullDisk::after_bytes, 0, 1'000'000'000'000));
  }
  static FullDisk begun() { return {true}; }
  friend bool operator==(const FullDisk&, const FullDisk&) = default;
};

template <class... Others>
using WithLastingDiskFaults = std::variant<Others..., SlowDisk, FailingDisk, FullDisk>;

// ---- Faults that take effect when the node's process has ended.

enum class Loses : std::uint8_t {
  random,   // the seed chooses one of the next three
  all,      // every unsynced change
  suffix,   // the changes of each file from some point on
  sectors,  // each sector has the content that it had at some time since its sync
  bytes,    // each write survives wholly, up to any byte, in some sectors, or not at all
};
constexpr std::array<std::string_view, 4> words_of(Loses) {
  return {"random", "all", "suffix", "sectors"};  // `bytes` is for a simulated kill alone
}

// docs/reference/disks.md compares the two.
enum class FileSystem : std::uint8_t { common, posix };
constexpr std::array<std::string_view, 2> words_of(FileSystem) {
  return {"linux", "posix"};
}

struct PowerLoss {
  Loses loses = Loses::random;
  FileSystem model = FileSystem::common;

  friend bool operator==(const PowerLoss&, const PowerLoss&) = default;
};

enum class Damage : std::uint8_t { flip_bit, zero_block, truncate, remove };
constexpr std::array<std::string_view, 4> words_of(Damage) {
  return {"flip_bit", "zero_block", "truncate", "remove"};
}

// The tail of a file is its last synced batch of writes, and all bytes after it. A header is the
// first bytes of a write.
enum class FilePart : std::uint8_t { any, body, tail, header };
constexpr std::array<std::string_view, 4> words_of(FilePart) {
  return {"any", "body", "tail", "header"};
}

struct CorruptFile {
  std::string file = "*";  // see is_file_of()
  Damage damage = Damage::flip_bit;
  FilePart part = FilePart::any;
  std::vector<std::string> among{};  // unless empty, the file must also match one of these

  friend bool operator==(const CorruptFile&, const CorruptFile&) = default;
};

// A moment in the work of a disk.
struct DiskPoint {
  bool after = false;  // the call; otherwise before it
  DiskCall call = DiskCall::any;
  std::string file = "*";
  std::uint64_t nth = 1;  // of the matching calls

  friend bool operator==(const DiskPoint&, const DiskPoint&) = default;
};

// The disk halts at this point. Without a point, it resumes.
struct HaltAt {
  std::optional<DiskPoint> point;
};

using DiskOrder = WithLastingDiskFaults<PowerLoss, CorruptFile, HaltAt>;

// ---- Effects

// Whether the effect says that a power_loss or corrupt_file has missed the node's data.
constexpr bool is_miss(DiskEffect effect) {
  return effect == DiskEffect::undamaged || effect == DiskEffect::unseen ||
         effect == DiskEffect::unwritten || effect == DiskEffect::idle ||
         effect == DiskEffect::unsynced;
}

struct DiskReport {
  DiskEffect effect = DiskEffect::called;
  DiskCall call = DiskCall::any;
  std::string file;  // its path within the state folder
  std::string text;  // follows "n2's ": "sync of `wal` failed with EIO"

  friend bool operator==(const DiskReport&, const DiskReport&) = default;
};

// Why a correct process may have ended by itself.
enum class DiskExcuse : std::uint8_t {
  none,
  error,   // a call of this process failed or hung
  damage,  // its files are damaged
};
constexpr std::array<std::string_view, 3> words_of(DiskExcuse) {
  return {"none", "error", "damage"};
}

// In the pattern, * matches any text and ? one byte. It must match the whole path within the state
// folder, or its last part.
bool is_file_of(std::string_view pattern, std::string_view path);

// Whether a lasting fault is in force for this file. Without a pattern it concerns all files.
template <class Fault>
bool concerns(const Fault& fault, std::string_view path) {
  return fault.active && (fault.file.empty() || is_file_of(fault.file, path));
}

}  // namespace node
