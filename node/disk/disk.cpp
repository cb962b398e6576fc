// SPDX-License-Identifier: Apache-2.0
#include "node/disk/disk.h"

#include <algorithm>
#include <bit>
#include <cerrno>

#include <fmt/format.h>

#include "node/disk/corruption.h"
#include "node/disk/crash_image.h"
#include "raft/assert.h"

namespace node {
namespace {

bool is_among(DiskCalls calls, DiskCall call) {
  if (call == DiskCall::read) return calls == DiskCalls::read;
  const bool syncs = call == DiskCall::sync || call == DiskCall::sync_folder;
  return calls == DiskCalls::all || calls == (syncs ? DiskCalls::sync : DiskCalls::write);
}

int number_of(DiskErrno error) {
  switch (error) {
    case DiskErrno::enospc:
      return ENOSPC;
    case DiskErrno::erofs:
      return EROFS;
    case DiskErrno::edquot:
      return EDQUOT;
    case DiskErrno::unnamed:
    case DiskErrno::eio:
      break;
  }
  return EIO;
}

// "sync of `wal`"
std::string call_text(DiskCall call, std::string_view path) {
  constexpr std::array kNouns{"call on",    "write to",           "sync of",
                              "resize of",  "creation of",        "rename to",
                              "removal of", "sync of the folder", "read of"};
  const char* noun = kNouns.at(static_cast<std::size_t>(call));
  return path.empty() ? "disk" : fmt::format("{} `{}`", noun, path);
}

}  // namespace

void Disk::order(const DiskOrder& order) {
  if (const auto* slow = std::get_if<SlowDisk>(&order)) {
    slow_ = *slow;
    delayed_ = 0;
  } else if (const auto* failing = std::get_if<FailingDisk>(&order)) {
    failing_ = *failing;
    exposed_ = failed_ = 0;
  } else if (const auto* full = std::get_if<FullDisk>(&order)) {
    full_ = *full;
    room_ = full->after_bytes;
    rejected_ = 0;
  } else if (const auto* loss = std::get_if<PowerLoss>(&order)) {
    power_loss_ = *loss;
  } else if (const auto* corruption = std::get_if<CorruptFile>(&order)) {
    corruption_ = *corruption;
  } else {
    point_ = std::get<HaltAt>(order).point;
    passed_ = 0;
    halted_ = false;
  }
}

void Disk::lose_power(Medium& medium, PowerLoss how) {
  const UndoLog::Unsynced unsynced = undo_.release();
  for (DiskReport& lost : make_crash_image(medium, unsynced, how, random_.next())) {
    lost_stale_pages_ = lost_stale_pages_ || lost.call == DiskCall::sync;
    report(std::move(lost));
  }
  if (halted_) order(HaltAt{});
  const bool has_changes =
      !unsynced.files.empty() || !unsynced.names.empty() || !unsynced.unseen.empty();
  if (has_changes || changed_ == Changed::lately) {
    if (owes_sync_ && unsynced.unseen.empty()) {
      report({DiskEffect::unsynced, DiskCall::sync, ".",
              "state folder had no sync since the cluster was formed"});
    }
    return;
  }
  const bool is_idle = changed_ == Changed::before_write_back;
  report({is_idle ? DiskEffect::idle : DiskEffect::unwritten, DiskCall::write, ".",
          fmt::format("state folder had no write {}, so the power loss could remove nothing",
                      is_idle ? "since the cluster was formed" : "at all")});
}

bool Disk::process_ended(Medium& medium) {
  find_all_mapped_writes(medium);
  undo_.mappings_ended();
  const std::optional<PowerLoss> loss = std::exchange(power_loss_, std::nullopt);
  if (loss) lose_power(medium, *loss);
  if (const auto corruption = std::exchange(corruption_, std::nullopt)) {
    undo_.all_synced();  // or a later power loss could repair the damage
    report(corrupt_file(medium, undo_, *corruption, random_));
    damaged_ = damaged_ || reports_.back().effect != DiskEffect::undamaged;
  }
  return loss.has_value();
}

void Disk::process_started() {
  RAFT_ASSERT(!power_loss_ && !corruption_);  // process_ended() has carried them out
  stopping_ = disturbed_ = false;
}

void Disk::write_back(Medium& medium) {
  if (is_halted()) return;
  find_all_mapped_writes(medium);
  undo_.all_synced();
  owes_sync_ = true;
  if (changed_ == Changed::lately) changed_ = Changed::before_write_back;
}

void Disk::wiped() {
  undo_.clear();
  damaged_ = lost_stale_pages_ = false;
}

bool Disk::is_healthy() const {
  return !slow_.active && !failing_.active && !full_.active && !point_ && !is_halted() &&
         !reports_calls_;
}

std::chrono::microseconds Disk::delay(DiskCall call, std::string_view path) {
  RAFT_ASSERT(call != DiskCall::any);
  if (stopping_ || !concerns(slow_, path) || !is_among(slow_.calls, call)) return {};
  if (delayed_++ == 0) {
    report({DiskEffect::delayed, call, std::string(path),
            call_text(call, path) + (slow_.hangs() ? " hangs" : " is slow")});
  }
  disturbed_ = disturbed_ || slow_.hangs();
  if (slow_.hangs()) return kHangs;
  const std::chrono::microseconds least = slow_.latency - std::min(slow_.jitter, slow_.latency);
  return std::chrono::microseconds(
      random_.between(static_cast<std::uint64_t>(least.count()),
                      static_cast<std::uint64_t>((slow_.latency + slow_.jitter).count())));
}

bool Disk::is_at_point(DiskCall call, std::string_view path) const {
  return point_ && call != DiskCall::read &&
         (point_->call == DiskCall::any || point_->call == call) && is_file_of(point_->file, path);
}

void Disk::halt(DiskCall call, std::string_view path) {
  RAFT_ASSERT(point_ && !halted_);
  halted_ = true;
  report({DiskEffect::halted, call, std::string(path),
          fmt::format("disk halts {} its {}", point_->after ? "after" : "before",
                      call_text(call, path))});
}

bool Disk::halts(DiskCall call, std::string_view path) {
  if (!is_halted() && is_at_point(call, path) && !point_->after && passed_ + 1 == point_->nth)
    halt(call, path);
  return is_halted();
}

bool Disk::fails(DiskCall call, std::string_view path) {
  if (!concerns(failing_, path) || !is_among(failing_.calls, call)) return false;
  if (failing_.nth != 0) return ++exposed_ == failing_.nth;
  return static_cast<double>(random_.below(1'000'000)) < failing_.percent * 1e4;
}

Admission Disk::admit(DiskCall call, std::string_view path, std::uint64_t bytes) {
  RAFT_ASSERT(call != DiskCall::any);
  RAFT_ASSERT(bytes == 0 || call == DiskCall::write || call == DiskCall::resize);
  RAFT_ASSERT(!is_halted());  // the caller has asked halts()
  if (is_among(DiskCalls::write, call) && call != DiskCall::remove) changed_ = Changed::lately;
  if (is_among(DiskCalls::sync, call)) owes_sync_ = false;
  if (reports_calls_ && call != DiskCall::read) {
    report({DiskEffect::called, call, std::string(path),
            call_text(call, path) + (bytes > 0 ? fmt::format(", {} bytes", bytes) : "")});
  }
  if (is_at_point(call, path) && ++passed_ == point_->nth && point_->after) halt(call, path);
  if (fails(call, path)) {
    const DiskErrno error = failing_.error == DiskErrno::unnamed ? DiskErrno::eio : failing_.error;
    report_effect(DiskEffect::failed, failed_, call, path,
                  fmt::format("failed with {}", squall::json_value(error)));
    return {number_of(error), 0};
  }
  if (call == DiskCall::read || !concerns(full_, path)) return {0, bytes};
  if (bytes <= room_) {
    room_ -= bytes;
    return {0, bytes};
  }
  if (call == DiskCall::write && room_ > 0) {
    report_effect(DiskEffect::full, rejected_, call, path,
                  fmt::format("had room for {} of {} bytes: the disk is full", room_, bytes));
    return {0, std::exchange(room_, 0)};
  }
  report_effect(DiskEffect::full, rejected_, call, path, "failed with ENOSPC");
  return {ENOSPC, 0};
}

bool Disk::is_watched(std::string_view path) const {
  return std::ranges::any_of(watched_files_,
                             [path](const std::string& file) { return is_file_of(file, path); });
}

void Disk::note_synced(std::string_view path) {
  if (path == "." || is_watched(path)) ++watched_syncs_;
}

void Disk::note_named(Medium& medium, FileId file, std::optional<std::string_view> from,
                      std::string_view to) {
  const bool has_counted_before = from && is_watched(*from);
  if (has_counted_before || !is_watched(to)) return;
  find_mapped_writes(medium, file);
  if (!undo_.has_unsynced_data(file)) ++watched_syncs_;
}

void Disk::folder_synced(FileId folder) {
  const auto completes_watched_file = [this](const NameChange& change) {
    return change.to && is_watched(change.path) && !undo_.has_unsynced_data(change.file);
  };
  if (std::ranges::any_of(undo_.folder_synced(folder), completes_watched_file)) ++watched_syncs_;
}

void Disk::find_mapped_writes(Medium& medium, FileId file, FileRange range) {
  if (undo_.find_mapped_writes(medium, file, range)) changed_ = Changed::lately;
}

void Disk::find_all_mapped_writes(Medium& medium) {
  for (const FileId file : undo_.mapped_files())
    find_mapped_writes(medium, file);
}

// Reports the 1st, 2nd, 4th, ... effect, so that a node that retries for ever fills no log.
void Disk::report_effect(DiskEffect effect, std::uint64_t& count, DiskCall call,
                         std::string_view path, std::string_view text) {
  const bool is_first_of_process = !std::exchange(disturbed_, true);
  if (std::has_single_bit(++count) || is_first_of_process)
    report({effect, call, std::string(path), fmt::format("{} {}", call_text(call, path), text)});
}

DiskExcuse Disk::excuse(bool copes_with_failed_syncs) const {
  if (disturbed_) return DiskExcuse::error;
  const bool has_damage = damaged_ || (lost_stale_pages_ && !copes_with_failed_syncs);
  return has_damage ? DiskExcuse::damage : DiskExcuse::none;
}

}  // namespace node
