// SPDX-License-Identifier: Apache-2.0
// The versions of a run folder's format; docs/reference/compatibility.md lists them. The reader
// turns the lines of every version into today's events (format_1.h, format_2.h). All that others
// need to know about an old version is which facts it did not record.
#pragma once

#include <cstdint>
#include <filesystem>

#include "proxy/wire/result.h"

namespace evidence {

// The version that squall writes into the line run_started.
inline constexpr std::uint64_t kFormatVersion = 3;

// Facts that not every version records.
enum class Fact : std::uint8_t {
  confirmed_faults,  // a fault is logged once it is in effect, not when it is asked for
  end_of_slowness,   // the log has the time at which each slow node was back at full speed
  cluster_number,    // a node logs the number of its cluster
  step_words,        // a step is logged in the words of run::describe()
};

struct Format {
  std::uint64_t version = kFormatVersion;

  bool records(Fact fact) const;
  // An error with both version numbers if the format is newer than this program.
  squall::Result<void> readable() const;
};

// Today's format if the folder shows no other, as that of a run that has not written a line yet.
Format format_of(const std::filesystem::path& folder);

// The same, but throws std::runtime_error unless the format is readable.
Format readable_format_of(const std::filesystem::path& folder);

}  // namespace evidence
