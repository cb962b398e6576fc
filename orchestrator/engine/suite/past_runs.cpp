// SPDX-License-Identifier: Apache-2.0
// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/suite/past_runs.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <sstream>
#include <utility>

#include <cereal/archives/binary.hpp>
#include <cereal/types/map.hpp>
#include <cereal/types/string.hpp>
#include <cereal/types/vector.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/cache_file.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace engine {

// cereal finds it by its argument.
template <class Archive>
static void serialize(Archive& archive, PastRun& run) {
  archive(run.has_failed, run.seconds, run.points);
}

namespace {

constexpr std::string_view kFolder = "suites";
constexpr std::size_t kMaxScenarios = 5000;  // of one kind

std::string key_of(const ScenarioFile& file) {
  std::error_code none;
  return fmt::format("{} {}",
                     std::filesystem::absolute(file.path, none).lexically_normal().string(),
                     file.variant.varied);
}

// The runs of a --repeat add up.
void add(const RunRecord& run, PastRun& to) {
  to.has_failed = to.has_failed || run.is_new_failure();
  to.seconds += run.figures.wall_seconds;
  constexpr std::uint8_t kPoints{checks::kPointCount + checks::kCellCount};
  for (std::uint8_t point = 0; point < kPoints; ++point) {
    if (run.figures.reached[static_cast<checks::Point>(point)] > 0 &&
        !std::ranges::contains(to.points, point))
      to.points.push_back(point);
  }
}

}  // namespace

PastRuns::PastRuns(const std::vector<ScenarioFile>& files, bool simulate) : simulate_(simulate) {
  for (const ScenarioFile& file : files) {
    if (const std::string use = use_of(file); !by_use_.contains(use)) by_use_[use] = load(use);
  }
}

std::string PastRuns::use_of(const ScenarioFile& file) const {
  std::string use = simulate_ ? "simulated" : "processes";
  for (const scenario::NodeKind* kind : scenario::kinds_of(file.scenario))
    use += fmt::format(" {} {}", kind->name, kind->file);
  return use;
}

PastRuns::ByScenario PastRuns::load(const std::string& use) try {
  const std::optional<std::string> bytes = read_from_cache(cache_file(kFolder, use));
  if (!bytes) return {};
  std::istringstream file(*bytes);
  std::string stored_use;
  ByScenario runs;
  cereal::BinaryInputArchive{file}(stored_use, runs);
  return stored_use == use ? runs : ByScenario{};
} catch (const std::exception&) {  // another release may have written it
  return {};
}

std::optional<PastRun> PastRuns::of(const ScenarioFile& file) const {
  const ByScenario& runs = by_use_.at(use_of(file));
  const auto found = runs.find(key_of(file));
  return found == runs.end() ? std::nullopt : std::optional(found->second);
}

void PastRuns::store(const std::vector<ScenarioFile>& files, const RunRecords& runs) const {
  std::map<std::pair<std::string, std::size_t>, std::vector<const RunRecord*>> of_file;
  for (const RunRecord& run : runs)
    if (run.figures.exit_code < kSignalled) of_file[{run.path, run.variant}].push_back(&run);
  std::map<std::string, ByScenario> latest;
  for (const ScenarioFile& file : files) {
    const std::vector<const RunRecord*>& own = of_file[{file.path, file.variant_number}];
    if (own.empty()) continue;
    PastRun& past = latest[use_of(file)][key_of(file)];
    for (const RunRecord* run : own)
      add(*run, past);
    past.seconds /= static_cast<double>(own.size());
  }
  for (auto& [use, by_scenario] : latest) {
    // Read again, because another squall may have stored its runs meanwhile.
    ByScenario earlier = load(use);
    if (earlier.size() < kMaxScenarios) by_scenario.merge(earlier);
    std::ostringstream bytes;
    cereal::BinaryOutputArchive{bytes}(use, by_scenario);
    store_in_cache(cache_file(kFolder, use), bytes.view());
  }
}

}  // namespace engine
