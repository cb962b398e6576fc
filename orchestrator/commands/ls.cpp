// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/ls.h"

#include <algorithm>
#include <system_error>
#include <vector>

#include <fmt/format.h>

#include "orchestrator/engine/exit_codes.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/evidence/format.h"
#include "orchestrator/report/listing.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/text/printable.h"

namespace commands {
namespace {

namespace fs = std::filesystem;

// Names the runs of a newer format on stderr.
std::vector<fs::path> readable_runs(const std::vector<fs::path>& runs) {
  std::vector<fs::path> kept;
  for (const fs::path& folder : runs) {
    if (const auto readable = evidence::format_of(folder).readable(); !readable) {
      report::print_error("squall ls: {}: {}\n", report::printable(folder.string()),
                          readable.error());
    } else {
      kept.push_back(folder);
    }
  }
  return kept;
}

bool has_only_invalid_scenarios(const fs::path& folder) {
  const std::vector<fs::path> files = scenario::scenario_files({folder.string()});
  return !files.empty() && std::ranges::all_of(files, [](const fs::path& file) {
    return std::holds_alternative<scenario::Errors>(scenario::read_for_listing(file));
  });
}

fs::path default_folder(const LsOptions& options) {
  std::error_code none;
  if (fs::is_directory("scenarios", none)) return "scenarios";
  if (!options.tags.empty() || !fs::is_directory("runs", none))
    return scenario::or_shipped("scenarios");
  report::print_error("These are the runs; 'squall ls builtin:all' lists the shipped scenarios.\n");
  return "runs";
}

}  // namespace

int ls(const LsOptions& options) {
  std::error_code none;
  const fs::path folder = options.folder.empty() ? default_folder(options) : options.folder;
  const std::string name = report::printable(folder.string());
  const bool is_scenario = fs::is_regular_file(folder, none) && folder.extension() == ".yaml";
  if (!fs::is_directory(folder, none) && !is_scenario) {
    report::print_error("squall ls: no such folder: {}\n", name);
    return engine::kUsage;
  }
  engine::Page page(options.no_color);
  const std::vector<fs::path> folders =
      is_scenario ? std::vector<fs::path>{} : engine::run_folders(folder);
  const std::vector<fs::path> runs = readable_runs(folders);
  if (runs.empty() && !folders.empty()) return engine::kUsage;
  const std::string text = runs.empty() ? report::scenario_table(folder, options.tags)
                                        : report::run_table(runs, page.colour());
  if (text.empty())
    report::print_error("no runs and no {}scenarios in {}\n", options.tags.empty() ? "" : "such ",
                        name);
  page.print(text);
  return runs.empty() && has_only_invalid_scenarios(folder) ? engine::kUsage : engine::kPass;
}

}  // namespace commands
