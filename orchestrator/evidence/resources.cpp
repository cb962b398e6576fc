// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/evidence/resources.h"

#include <map>
#include <optional>

#include "orchestrator/evidence/describe.h"
#include "orchestrator/evidence/line_reader.h"
#include "orchestrator/evidence/run_folder.h"
#include "proxy/wire/numbers.h"

namespace evidence {
namespace {

// A later release may append columns.
std::optional<ResourceSample> sample_in_row(std::string_view row) {
  constexpr std::int64_t kLargest = std::int64_t{1} << 53;  // so that no sum overflows
  ResourceSample sample;
  for (const ResourceColumn& column : kResourceColumns) {
    // The rows of earlier releases end before these columns.
    const bool is_optional = column.value == &ResourceSample::driver_descriptors ||
                             column.value == &ResourceSample::settled;
    if (row.empty() && !is_optional) return std::nullopt;
    const std::string_view cell = row.substr(0, row.find(','));
    row.remove_prefix(std::min(row.size(), cell.size() + 1));
    std::int64_t& value = sample.*column.value;
    if (cell.empty() && value == kUnmeasured) continue;
    value = squall::parse_number<std::int64_t>(cell).value_or(-1);
    if (value < 0 || value > kLargest) return std::nullopt;
  }
  return sample;
}

}  // namespace

std::string ResourceColumn::text_of(std::int64_t amount) const {
  const auto number = static_cast<std::uint64_t>(amount);
  return unit.empty() ? grouped(number) : size_text(number).append(unit.substr(1));
}

std::string resources_heading() {
  std::string row;
  for (const ResourceColumn& column : kResourceColumns)
    row.append(column.name) += ',';
  row.back() = '\n';
  return row;
}

std::string resources_row(const ResourceSample& sample) {
  std::string row;
  for (const ResourceColumn& column : kResourceColumns) {
    if (sample.*column.value != kUnmeasured) row += std::to_string(sample.*column.value);
    row += ',';
  }
  row.back() = '\n';
  return row;
}

ResourceSamples read_resources(const std::filesystem::path& folder) {
  LineReader rows(RunFolder{folder}.resources());
  ResourceSamples samples;
  const auto heading = rows.next();
  if (!heading) return samples;
  const bool tells_settled = heading->contains("settled");
  while (const auto row = rows.next()) {
    const auto sample = sample_in_row(*row);
    if (!sample || (!samples.empty() && sample->at_us < samples.back().at_us)) break;
    samples.push_back(*sample);
    if (!tells_settled && sample->faults == 0) samples.back().settled = 1;
  }
  return samples;
}

std::vector<ResourceSamples> series_in(const ResourceSamples& samples,
                                       const ResourceColumn& resource, SeriesOf each) {
  std::map<std::pair<std::int64_t, std::int64_t>, ResourceSamples> by_owner;
  for (const ResourceSample& sample : samples) {
    if (sample.*resource.value == kUnmeasured) continue;
    by_owner[{sample.node, each == SeriesOf::node ? 0 : sample.incarnation}].push_back(sample);
  }
  std::vector<ResourceSamples> all;
  all.reserve(by_owner.size());
  for (auto& [owner, series] : by_owner)
    all.push_back(std::move(series));
  return all;
}

}  // namespace evidence
