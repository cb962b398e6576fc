// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/soak_command.h"

#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/output/run_again.h"

namespace search {
namespace {

// The order of the words does not matter, so it must not change the id of a campaign.
std::string flag_with_words(std::string_view flag, const std::vector<std::string>& words) {
  if (words.empty()) return {};
  return fmt::format("{} {} ", flag, fmt::join(std::set(words.begin(), words.end()), ","));
}

// A machine without disk faults would otherwise draw another scenario from the same command.
bool insists_on_disk_faults(const SoakOptions& options, const Grammar& grammar,
                            const Lineage& lineage) {
  if (options.disk_faults != true) return false;
  Limits spared = options.limits;
  spared.spares_disks = true;
  try {
    return generate(grammar, lineage, spared) != generate(grammar, lineage, options.limits);
  } catch (const GrammarError&) {  // the grammar has only disk faults
    return true;
  }
}

}  // namespace

std::string drawing_flags(const SoakOptions& options) {
  const Limits& limits = options.limits;
  std::string flags = engine::cluster_flags(options.simulate, options.encoded);
  if (!limits.kind.empty()) flags += fmt::format("--kind {} ", engine::shell_quoted(limits.kind));
  if (!limits.upgrade_from.empty())
    flags += fmt::format("--upgrade-from {} ", engine::shell_quoted(limits.upgrade_from));
  for (const std::string& command : limits.tests.commands)
    flags += fmt::format("--test {} ", engine::shell_quoted(command));
  for (const std::string& alias : limits.tests.aliases)
    flags += fmt::format("--alias {} ", engine::shell_quoted(alias));
  if (limits.tests.timeout)
    flags += fmt::format("--test-timeout {} ", scenario::duration_text(*limits.tests.timeout));
  if (!limits.faults.empty()) flags += fmt::format("--faults {} ", fmt::join(limits.faults, ","));
  flags += flag_with_words("--without", limits.without);
  if (options.disk_faults == false) flags += "--disk-faults no ";
  flags += flag_with_words("--workload", limits.workloads);
  if (!limits.nodes.empty()) flags += fmt::format("--nodes {} ", fmt::join(limits.nodes, ","));
  if (limits.rate) flags += fmt::format("--rate {} ", *limits.rate);
  if (limits.length) flags += fmt::format("--length {} ", scenario::duration_text(*limits.length));
  if (limits.fault_interval)
    flags += fmt::format("--fault-interval {} ", scenario::duration_text(*limits.fault_interval));
  if (limits.max_down) flags += fmt::format("--max-down {} ", *limits.max_down);
  if (limits.down_for) {
    flags += fmt::format("--down-for {}..{} ", scenario::duration_text(limits.down_for->min),
                         scenario::duration_text(limits.down_for->max));
  }
  for (const std::string& setting : options.overrides)
    flags += fmt::format("--set {} ", engine::shell_quoted(setting));
  if (limits.time_scale) flags += fmt::format("--time-scale {} ", *limits.time_scale);
  if (limits.fails_over) flags += "--fails-over ";
  if (!limits.start_date.empty()) flags += fmt::format("--start-date {} ", limits.start_date);
  if (!limits.checks.empty()) flags += fmt::format("--checks {} ", fmt::join(limits.checks, ","));
  return flags;
}

std::string campaign_id(const SoakOptions& options, const Grammar& grammar) {
  std::uint64_t hash = options.seed;
  for (const char c : fmt::format("{} {} {} {} {}", grammar.text, drawing_flags(options),
                                  options.guided, fmt::join(options.vary, ","), options.commit))
    hash = raft::mix(hash) + static_cast<unsigned char>(c);
  return fmt::format("{:08x}", raft::mix(hash) >> 32);
}

std::string command_of_seed(const SoakOptions& options, const Grammar& grammar,
                            const Lineage& lineage) {
  std::string command = fmt::format("{} soak ", engine::program());
  if (!options.grammar.empty()) command += engine::shell_quoted_path(options.grammar) + ' ';
  command += drawing_flags(options);
  if (insists_on_disk_faults(options, grammar, lineage)) command += "--disk-faults yes ";
  if (lineage.size() > 1)
    command += fmt::format("--vary {} ", fmt::join(lineage.begin(), lineage.end() - 1, ","));
  return command + fmt::format("--seed {} --seeds 1", lineage.back());
}

}  // namespace search
