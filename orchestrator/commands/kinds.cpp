// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/kinds.h"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/kinds/ignored_keys.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/verify/verify.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/server_kinds.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

// Java is installed for many reasons, so it does not show that its server is.
std::string missing_classes(const scenario::NodeKind& kind) {
  std::vector<std::string> words = kind.command;
  std::ranges::copy(kind.process().version_command, std::back_inserter(words));
  for (const std::string& word : words) {
    const std::string first = word.substr(0, word.find(':'));
    const bool is_jar =
        first.starts_with('/') && first.ends_with(".jar") && first.find('{') == first.npos;
    if (std::error_code none; is_jar && !std::filesystem::exists(first, none))
      return first + " is missing";
  }
  return {};
}

std::string where_it_runs(const scenario::NodeKind& kind) {
  const char* const both = "on real processes and simulated";
  if (!kind.program().argument.empty())  // its program is still to be named
    return scenario::runs_in_simulator(kind) ? both : "on real processes";
  scenario::Scenario plain;
  plain.cluster.settings.kind = kind;
  std::string missing = engine::why_not_here(plain, false);
  if (missing.empty()) missing = missing_classes(kind);
  if (!missing.empty()) return "not here: " + missing;
  if (!scenario::runs_in_simulator(kind)) return "on real processes";
  missing = engine::why_not_here(plain, true);
  return missing.empty() ? both : "on real processes; not simulated: " + missing;
}

std::string kind_text(const scenario::NodeKind& kind) {
  std::string text =
      report::indented(kind.name + (kind.description.empty() ? "" : ": ") + kind.description, 0);
  const auto row = [&text](const char* name, const scenario::NodeKind::Words& words) {
    if (words.empty()) return;
    text += fmt::format("  {:12}{}\n", name,
                        report::hanging(fmt::format("{}", fmt::join(words, ", ")), 14));
  };
  row("runs", {where_it_runs(kind)});
  if (std::error_code none; std::filesystem::exists(kind.file, none))  // unwrapped, to be copied
    text += fmt::format("  {:12}{}\n", "file", report::printable(kind.file));
  row("package", kind.packages);
  row("speaks", {std::string(kind.speaks.name)});
  row("settings", kind.settings);
  row("ignores", kind.ignores);
  row("operations", kind.operations);
  row("workloads", kind.server().workloads);
  row("promises", scenario::weaker_promises(kind.server().promises));
  row("processes", scenario::process_names(kind));
  row("data_files", kind.server().data_files);
  row("options", kind.server().options);
  if (kind.has_own_processes())
    row("inherits", kind.process().inherits.empty() ? scenario::NodeKind::Words{"no variable"}
                                                    : kind.process().inherits);
  std::vector<std::string> thresholds;
  for (const auto& [name, values] : kind.server().thresholds)
    thresholds.push_back(name);
  row("thresholds", thresholds);
  row("serves", kind.serves);
  row("evidence", kind.evidence);
  if (!kind.persists) row("persists", {"nothing"});
  if (kind.time_scale) row("time_scale", {std::to_string(*kind.time_scale)});
  if (!kind.program().argument.empty()) row("argument", {kind.program().argument});
  return text;
}

}  // namespace

int kinds(std::vector<std::string> sources, bool verify, unsigned nodes, bool simulate) {
  const bool all = sources.empty();
  if (all) sources = scenario::shipped_kinds();
  engine::Page page(true);
  int exit_code = engine::kPass;
  for (const std::string& source : sources) {
    const auto found = scenario::find_kind(source);
    const auto* kind = std::get_if<scenario::NodeKind>(&found);
    for (const auto& warning :
         kind != nullptr ? engine::ignored_keys_of(*kind) : scenario::Errors{})
      report::print_error("{}\n", report::printable(warning.text()));
    if (kind == nullptr) {
      for (const scenario::Error& error : std::get<scenario::Errors>(found))
        report::print_error("{}\n",
                            report::printable(error.file.empty() ? error.message : error.text()));
      exit_code = engine::kUsage;
    } else if (!verify) {
      page.print((source == sources.front() ? "" : "\n") + kind_text(*kind));
    } else if (!all ||
               (!scenario::is_scheduled(*kind) && scenario::why_unavailable(*kind, true).empty())) {
      exit_code = std::max(exit_code, engine::verify_kind(*kind, nodes, simulate, page));
      if (exit_code > engine::kSignalled) break;
    }
  }
  return exit_code;
}

}  // namespace commands
