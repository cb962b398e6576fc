// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/unknown_flag.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

// Flags of journalctl, kubectl, Jepsen, k6 and test runners. A command offers those of `ours` that
// it has.
struct FlagSynonyms {
  std::string_view theirs, ours;
};
constexpr FlagSynonyms kFlagSynonyms[] = {
    {"duration time time-limit timeout max-time runtime minutes hours for length d t",
     "for length time-limit budget"},
    {"since after start begin", "from"},
    {"until before end", "to for"},
    {"only include match name pattern search select filter grep k e", "filter faults just grep"},
    {"exclude skip except without ignore", "without ignore"},
    {"nemesis nemeses chaos kill kills restart restarts", "faults"},
    {"f watch live", "follow"},
    {"side-by-side split wide", "columns"},
    {"n lines last limit", "tail"},
    {"n count runs iterations times test-count repeat seeds", "repeat seeds"},
    {"j parallel workers threads concurrency", "jobs"},
    {"o output dir output-dir out-dir", "out"},
    {"q silent", "quiet"},
    {"v verbose debug", "log-level"},
    {"severity priority errors", "level"},
    {"sim simulated simulation deterministic virtual", "simulate"},
    {"x bail exitfirst failfast maxfail max-failures stop-on-failure", "fail-fast"},
    {"forever", "until-fail"},
    {"continue no-fail-fast", "keep-going resume"},
    {"system db server target impl binary", "kind"},
    {"size servers replicas cluster-size node-count", "nodes"},
    {"server host", "node"},
    {"type", "event workload model"},
    {"qps rps load", "rate"},
    {"var param define D", "set"},
    {"format report xml", "json junit markdown"},
    {"at time", "around at"},
    {"A B C", "context"},
    {"init default initial-value", "initial"},
    {"p listen", "port"},
    {"s", "seed simulate"},
};

// Without their dashes.
std::vector<std::string_view> long_flags_of(const CommandHelp& command) {
  std::vector<std::string_view> flags;
  for (const OptionHelp& option : command.options) {
    const std::string_view name = option.names.back();
    if (name.starts_with("--")) flags.push_back(name.substr(2));
  }
  return flags;
}

bool has_long_flag(const CommandHelp& command, std::string_view name) {
  return std::ranges::contains(long_flags_of(command), name);
}

std::vector<std::string_view> flags_by_meaning(const std::string& name,
                                               const CommandHelp& command) {
  std::vector<std::string_view> flags = long_flags_of(command);
  std::erase_if(flags, [&](std::string_view flag) {
    return std::ranges::none_of(kFlagSynonyms, [&](const FlagSynonyms& row) {
      return scenario::is_among(name, row.theirs) && scenario::is_among(flag, row.ours);
    });
  });
  return flags;
}

std::vector<std::string_view> flags_by_spelling(const std::string& name,
                                                const CommandHelp& command) {
  std::vector<std::string_view> flags = long_flags_of(command);
  if (name.size() < 2) return {};
  if (const std::string_view near = scenario::nearest(name, flags); !near.empty()) return {near};
  std::erase_if(flags, [&](std::string_view flag) { return !flag.starts_with(name); });
  return flags;
}

// "cluster.nodes" for "nodes"; empty if a scenario has no such key.
std::string key_for_set(std::string name) {
  std::ranges::replace(name, '-', '_');
  if (name == "workload") return "workload.type";
  for (const scenario::Word& word : scenario::all_words().words) {
    if (word.key != name) continue;
    if (word.map == "cluster" || word.map == "workload") return word.map + '.' + name;
    if (scenario::is_among(name, "checks seed start_date time_scale")) return name;
  }
  return {};
}

std::string offer_of_flags(const std::vector<std::string_view>& flags, const CommandHelp& command) {
  std::string text = fmt::format("; did you mean --{}?\n", fmt::join(flags, " or --"));
  for (const OptionHelp& option : command.options) {
    const std::string& name = option.names.back();
    if (!name.starts_with("--") || !std::ranges::contains(flags, name.substr(2))) continue;
    text +=
        fmt::format("  {:<22} {}\n", name + ' ' + option.value, report::hanging(option.text, 25));
  }
  return text;
}

std::string hint_on_flag(const std::string& name, const CommandHelp& command,
                         const std::vector<CommandHelp>& all) {
  if (has_long_flag(command, name))
    return fmt::format("; write 'squall {} --{}'\n", command.name, name);
  if (const auto flags = flags_by_meaning(name, command); !flags.empty())
    return offer_of_flags(flags, command);
  if (const std::string key = key_for_set(name); !key.empty() && has_long_flag(command, "set"))
    return fmt::format("; did you mean --set {}=VALUE?\n", key);
  if (name == "dry-run") return "; 'squall validate FILE' checks a file without running it\n";
  if (scenario::is_among(name, "f file scenario config grammar run history input"))
    return "; give the path without a flag\n";
  if (const auto flags = flags_by_spelling(name, command); !flags.empty())
    return offer_of_flags(flags, command);
  std::vector<std::string> owners;
  for (const CommandHelp& other : all) {
    if (has_long_flag(other, name)) owners.push_back(other.name);
  }
  return fmt::format("{}{}\n'squall {} --help' lists the options.\n",
                     owners.empty() ? "" : "; it belongs to ", fmt::join(owners, ", "),
                     command.name);
}

}  // namespace

std::string unknown_flag_text(const std::string& word, const CommandHelp& command,
                              const std::vector<CommandHelp>& all) {
  // The value may be attached, as in --since=1s and -j4.
  const std::string flag =
      word.substr(0, word.find_first_of(word.starts_with("--") ? "=" : "=0123456789", 2));
  const std::string name = flag.substr(std::min(flag.find_first_not_of('-'), flag.size()));
  return fmt::format("squall {}: unknown option '{}'{}", command.name, report::brief(flag, 40),
                     hint_on_flag(name, command, all));
}

}  // namespace commands
