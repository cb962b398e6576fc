// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_setup.h"

#include <algorithm>

#include "orchestrator/engine/kinds/ignored_keys.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/time_scale.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace search {
namespace {

void drop_disk_faults_if_needed(SoakOptions& options, report::ConsoleLog& console) {
  if (options.disk_faults == false) options.limits.spares_disks = true;
  if (options.disk_faults) return;
  const std::string& name = options.limits.kind;
  const auto found = scenario::find_kind(name.empty() ? "squall-node" : name);
  const auto* kind = std::get_if<scenario::NodeKind>(&found);
  if (kind == nullptr || !kind->program().has_disk) return;
  const std::string why = engine::why_no_disk_faults(*kind, options.simulate);
  // In the simulator the kind decides this, not the machine.
  if (!options.simulate) options.disk_faults = why.empty();
  if (why.empty()) return;
  options.limits.spares_disks = true;
  console.warn("This soak draws no disk faults: " + why);
}

// The simulator needs the clock for each run, and its error says so.
void drop_clock_faults_if_needed(SoakOptions& options, report::ConsoleLog& console) {
  if (options.simulate || options.limits.kind.empty()) return;
  const auto found = scenario::find_kind(options.limits.kind);
  const auto* kind = std::get_if<scenario::NodeKind>(&found);
  const std::string why = kind == nullptr ? "" : engine::why_no_clock_faults(*kind);
  if (why.empty()) return;
  for (const std::string_view fault : {node::SetClock::kName, node::FreezeTimers::kName}) {
    if (!std::ranges::contains(options.limits.without, fault))
      options.limits.without.emplace_back(fault);
  }
  console.warn("This soak draws no clock faults: " + why);
}

// With `--disk-faults yes`, any later seed may draw one.
std::string why_not_simulated(const SoakOptions& options, const scenario::Scenario& sample) {
  return options.disk_faults == true
             ? engine::why_no_disk_faults(scenario::kind_of(sample.cluster.settings), true)
             : engine::why_only_on_processes(sample);
}

}  // namespace

void drop_impossible_faults(SoakOptions& options, report::ConsoleLog& console) {
  drop_disk_faults_if_needed(options, console);
  drop_clock_faults_if_needed(options, console);
}

Calibration fit_to_kinds(SoakOptions& options, const scenario::Scenario& sample,
                         report::ConsoleLog& console) {
  for (const scenario::Error& warning : engine::ignored_keys_of(sample))
    console.warn(warning.text());
  Calibration measured;
  if (const std::string why = options.simulate ? why_not_simulated(options, sample) : "";
      !why.empty()) {
    console.warn(why);
    measured.exit_code = engine::kUsage;
    return measured;
  }
  if (const auto surveyed = options.surveys->complete(sample, options.simulate); !surveyed) {
    const int interrupted = options.surveys->interrupted_with();
    if (interrupted == 0) console.warn(surveyed.error());
    measured.exit_code = interrupted != 0 ? interrupted : engine::kUsage;
    return measured;
  }
  const auto kinds = scenario::kinds_of_unknown_time_scale(sample);
  if (kinds.empty()) return measured;
  const std::vector<unsigned>& sizes = options.limits.nodes;
  measured = calibrate(kinds, sizes.empty() ? sample.cluster.nodes : std::ranges::max(sizes),
                       {.simulate = options.simulate, .run_again = "", .surveys = options.surveys},
                       console);
  if (measured.exit_code != 0) return measured;
  options.limits.time_scale = measured.time_scale;
  options.limits.fails_over = measured.fails_over;
  return measured;
}

}  // namespace search
