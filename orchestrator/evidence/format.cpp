// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/format.h"

#include <algorithm>
#include <stdexcept>

#include <fmt/format.h>

#include "orchestrator/evidence/format_1.h"
#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/json/json_record.h"

namespace evidence {

bool Format::records(Fact fact) const {
  switch (fact) {
    case Fact::end_of_slowness:
    case Fact::confirmed_faults:
    case Fact::cluster_number:
    case Fact::step_words:
      return version >= 2;
  }
  return false;
}

squall::Result<void> Format::readable() const {
  if (version <= kFormatVersion) return {};
  return squall::Error{
      fmt::format("the run has format {}, but this squall reads formats up to {}; use a newer one",
                  version, kFormatVersion)};
}

// The first folders of format 2 state no version, and those of format 1 never do.
Format format_of(const std::filesystem::path& folder) {
  const RunFolder run{folder};
  LineReader faults(run.faults_log());
  json::JsonRecord record;
  const auto line = faults.next();
  const json::JsonValue first = line && record.parse(*line) ? record.root() : json::JsonValue();
  if (const auto stated = first.field("format").number()) {
    return {std::max<std::uint64_t>(*stated, 2)};
  }
  return {has_format_1(run, first) ? 1U : 2U};
}

Format readable_format_of(const std::filesystem::path& folder) {
  const Format format = format_of(folder);
  if (const auto readable = format.readable(); !readable) {
    throw std::runtime_error(fmt::format("{}: {}", folder.string(), readable.error()));
  }
  return format;
}

}  // namespace evidence
