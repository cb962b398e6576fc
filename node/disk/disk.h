// SPDX-License-Identifier: Apache-2.0
// The disk of one node: it decides which call waits or fails, and which files a power loss leaves.
// It outlives the node's processes. The simulator and the supervisor pass each call through it:
//
//   wait for delay(call), or until a later order makes that shorter
//   if (halts(call, path)) wait for the next order, and begin again
//   Admission admission = admit(call, path, bytes);
//   perform the call as admitted, and note it in undo()
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/disk/faults.h"
#include "node/disk/medium.h"
#include "node/disk/undo_log.h"
#include "raft/random.h"

namespace node {

inline constexpr std::chrono::microseconds kHangs = std::chrono::microseconds::max();

struct Admission {
  int error = 0;            // the errno value with which the call fails; 0: it does not
  std::uint64_t bytes = 0;  // how many bytes of a write are stored
};

class Disk {
 public:
  explicit Disk(std::uint64_t seed = 0, bool reports_calls = false)
      : random_(seed), reports_calls_(reports_calls) {}

  // A PowerLoss halts the disk at once. It and a CorruptFile take effect in process_ended().
  void order(const DiskOrder& order);
  // The process is shutting down gracefully, so the disk is no longer slow for it.
  void process_stopping() { stopping_ = true; }
  // Also call it after an order for a node that is down. Returns whether the power was lost.
  bool process_ended(Medium& medium);
  void process_started();
  // All changes so far become durable, as when the kernel writes its cache back.
  void write_back(Medium& medium);
  // All files are gone. The faults stay.
  void wiped();
  void reseed(std::uint64_t seed) { random_ = raft::Random(seed); }

  // kHangs: until the next order.
  std::chrono::microseconds delay(DiskCall call, std::string_view path);
  bool halts(DiskCall call, std::string_view path);
  // `bytes` are those of a write, or those that a resize reserves.
  Admission admit(DiskCall call, std::string_view path, std::uint64_t bytes = 0);
  bool is_halted() const { return halted_ || power_loss_.has_value(); }
  // Whether the three calls above would let any call pass unreported.
  bool is_healthy() const;
  // Whether delay() depends on the path.
  bool is_slow_by_file() const { return !slow_.file.empty(); }

  // Counts the successful syncs of the files that match one of these patterns.
  void watch_syncs(std::vector<std::string> files) { watched_files_ = std::move(files); }
  bool watches_syncs() const { return !watched_files_.empty(); }
  bool is_watched(std::string_view path) const;
  // The path "." stands for all files.
  void note_synced(std::string_view path);
  // A file that was synced under another name, or under none, counts when it gets a watched one.
  void note_named(Medium& medium, FileId file, std::optional<std::string_view> from,
                  std::string_view to);
  // A name can hold data too, such as a vote. So the sync of a folder counts if it makes a watched
  // name durable, unless the content of that file is not.
  void folder_synced(FileId folder);
  std::uint64_t watched_syncs() const { return watched_syncs_; }

  UndoLog& undo() { return undo_; }
  const UndoLog& undo() const { return undo_; }
  // Call one of these before a sync: see UndoLog::file_mapped().
  void find_mapped_writes(Medium& medium, FileId file, FileRange range = {});
  void find_all_mapped_writes(Medium& medium);

  // For the exit of the current process. If `copes_with_failed_syncs`, data that a failed sync has
  // lost is no damage.
  DiskExcuse excuse(bool copes_with_failed_syncs) const;
  void report(DiskReport report) { reports_.push_back(std::move(report)); }
  bool has_reports() const { return !reports_.empty(); }
  std::vector<DiskReport> pop_reports() { return std::exchange(reports_, {}); }

  bool reports_calls() const { return reports_calls_; }

 private:
  enum class Changed : std::uint8_t { never, before_write_back, lately };

  void lose_power(Medium& medium, PowerLoss how);
  bool is_at_point(DiskCall call, std::string_view path) const;
  void halt(DiskCall call, std::string_view path);
  bool fails(DiskCall call, std::string_view path);
  void report_effect(DiskEffect effect, std::uint64_t& count, DiskCall call, std::string_view path,
                     std::string_view text);

  raft::Random random_;
  bool reports_calls_;
  UndoLog undo_;
  std::vector<DiskReport> reports_;

  std::vector<std::string> watched_files_;
  std::uint64_t watched_syncs_ = 0;

  SlowDisk slow_;
  FailingDisk failing_;
  FullDisk full_;
  std::uint64_t delayed_ = 0;   // calls, since the fault began
  std::uint64_t exposed_ = 0;   // to `failing_`
  std::uint64_t failed_ = 0;    // by `failing_`
  std::uint64_t rejected_ = 0;  // by `full_`
  std::uint64_t room_ = 0;      // bytes, while `full_` lasts

  std::optional<DiskPoint> point_;
  std::uint64_t passed_ = 0;  // calls that match `point_`
  bool halted_ = false;
  std::optional<PowerLoss> power_loss_;
  std::optional<CorruptFile> corruption_;

  Changed changed_ = Changed::never;  // by a call that stores something
  bool owes_sync_ = false;            // it has not synced since write_back()
  bool stopping_ = false;
  bool disturbed_ = false;  // a call of the current process has failed or hung
  bool damaged_ = false;
  bool lost_stale_pages_ = false;
};

}  // namespace node
