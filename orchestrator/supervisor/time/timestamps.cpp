// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/timestamps.h"

#include <algorithm>
#include <ctime>

namespace supervisor {

Nanos coarse_true_wall() {
  timespec now{};
  ::clock_gettime(CLOCK_REALTIME_COARSE, &now);
  return std::chrono::seconds(now.tv_sec) + Nanos(now.tv_nsec);
}

// The segment reaches back to the coarse time, which the files of the next moment get.
void Timestamps::on_steered(Nanos wall, double rate) {
  const Nanos coarse = coarse_true_wall();
  segments_.push_back({coarse, wall - (true_time().wall() - coarse), rate});
}

Nanos Timestamps::along_segments(Nanos stamp) const {
  const auto next = std::ranges::upper_bound(segments_, stamp, {}, &Segment::true_wall);
  if (next == segments_.begin()) return stamp;
  const Segment& segment = *std::prev(next);
  return segment.wall +
         std::chrono::duration_cast<Nanos>((stamp - segment.true_wall) * segment.rate);
}

void Timestamps::on_change(node::FileId file, Change change, Nanos wall) {
  const auto [entry, is_new] = files_.try_emplace(file);
  Noted& noted = entry->second;
  if (is_new || change == Change::creation) noted.stamps = {wall, wall, wall, wall};
  if (change == Change::content) noted.stamps.accessed = noted.stamps.modified = wall;
  noted.stamps.changed = wall;
  noted.true_wall = true_time().wall();
}

FileStamps Timestamps::of_file(node::FileId file, const FileStamps& stamps, Nanos wall_now) {
  FileStamps own{along_segments(stamps.accessed), along_segments(stamps.modified),
                 along_segments(stamps.changed), along_segments(stamps.born)};
  if (use_ == ClockUse::virtual_time) {
    // Somebody else has made the file, for example the node's host.
    const auto noted = files_.find(file);
    if (noted == files_.end() || stamps.born > noted->second.true_wall)
      on_change(file, Change::creation, wall_now);
    own = files_.at(file).stamps;
  }
  const auto chosen = [&](Nanos FileStamps::* which, bool can_be_set) {
    const Nanos stamp = stamps.*which;
    return !is_recent(stamp) || (can_be_set && set_by_programs_.contains(stamp)) ? stamp
                                                                                 : own.*which;
  };
  // When a file was last read before the run differs between runs.
  const bool is_access_set = set_by_programs_.contains(stamps.accessed);
  return {is_access_set ? stamps.accessed : own.accessed, chosen(&FileStamps::modified, true),
          chosen(&FileStamps::changed, false), chosen(&FileStamps::born, false)};
}

Nanos Timestamps::of_packet(Nanos stamp, Nanos wall_now) const {
  return use_ == ClockUse::virtual_time ? wall_now : along_segments(stamp);
}

}  // namespace supervisor
