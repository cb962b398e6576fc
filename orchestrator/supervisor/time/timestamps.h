// SPDX-License-Identifier: Apache-2.0
// The kernel stamps files and packets with the machine's clock. This translates its stamps into the
// node's time.
#pragma once

#include <optional>
#include <set>
#include <unordered_map>
#include <vector>

#include "node/disk/medium.h"
#include "orchestrator/supervisor/time/clock_page.h"

namespace supervisor {

// The machine's wall time with which the kernel would stamp a file now, or an earlier one.
Nanos coarse_true_wall();

// Each time is one since 1970, and a stamp is 0 if a file has none.
struct FileStamps {
  Nanos accessed{};
  Nanos modified{};
  Nanos changed{};
  Nanos born{};
};

// It outlives the node's processes, as their files do.
class Timestamps {
 public:
  // Stamps before `since` are older than the run.
  explicit Timestamps(ClockUse use, Nanos since = coarse_true_wall()) : use_(use), since_(since) {}

  // In real time: from now on the node's wall clock runs at this rate.
  void on_steered(Nanos wall, double rate);
  // Whether each stamp is right as it is.
  bool are_true() const { return use_ == ClockUse::real_time && segments_.empty(); }

  // In virtual time, the machine's clock says nothing about the node's, so each change is noted.
  enum class Change : std::uint8_t { creation, content, metadata };
  void on_change(node::FileId file, Change change, Nanos wall);
  // A program has given a file this time, which is therefore the node's.
  void on_set(Nanos time) { set_by_programs_.insert(time); }

  // Whether the stamp is from this run.
  bool is_recent(Nanos stamp) const { return stamp >= since_; }
  FileStamps of_file(node::FileId file, const FileStamps& stamps, Nanos wall_now);
  // In virtual time a packet seems to arrive when it is read.
  Nanos of_packet(Nanos stamp, Nanos wall_now) const;

 private:
  struct Segment {
    Nanos true_wall{};
    Nanos wall{};
    double rate = 1;
  };
  struct Noted {
    FileStamps stamps;
    Nanos true_wall{};  // a file that is born later has reused the inode
  };

  Nanos along_segments(Nanos stamp) const;

  ClockUse use_;
  Nanos since_;
  std::vector<Segment> segments_;
  std::unordered_map<node::FileId, Noted> files_;
  std::set<Nanos> set_by_programs_;
};

}  // namespace supervisor
