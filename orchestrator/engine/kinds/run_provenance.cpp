// SPDX-License-Identifier: Apache-2.0
// Finds out what a run depends on besides its scenario, and tells the user what may surprise them.
#include <algorithm>
#include <set>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/utsname.h>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "orchestrator/engine/kinds/ignored_variables.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/stored/run_folders.h"
#include "orchestrator/evidence/run_folder.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds/kinds.h"

namespace engine {
namespace {

// The kind was read once, so a later edit of its file concerns no run of this command.
const std::string& text_of_kind(const scenario::NodeKind& kind) {
  static std::map<std::string, std::string> known;
  const auto [entry, is_new] = known.try_emplace(kind.file);
  if (is_new) entry->second = text_of_file(kind.file).value_or("");
  return entry->second;
}

std::vector<const scenario::NodeKind*> foreign_kinds_of(const scenario::Scenario& scenario) {
  std::vector<const scenario::NodeKind*> kinds = scenario::kinds_of(scenario);
  std::erase(kinds, &scenario::default_kind());
  return kinds;
}

node::Variables inherited_by(const scenario::NodeKind& kind) {
  if (!kind.has_own_processes()) return {};
  node::Variables inherited =
      node::inherited_from(node::exported_variables(), kind.process().inherits);
  for (const auto& [name, value] : kind.server().spec.environment)
    inherited.erase(name);
  return inherited;
}

std::string flag_that_sets(const scenario::NodeKind& kind, const std::string& assignment) {
  return fmt::format("  --kind {}\n", shell_quoted(scenario::source_with(kind.source, assignment)));
}

// It shows no value, because the console of a CI job is public too.
std::string notice_of_ignored(const scenario::NodeKind& kind,
                              const std::vector<std::string>& names) {
  const bool is_one = names.size() == 1;
  const std::string ignores =
      fmt::format("The kind {} ignores the exported {} {}. To pass {}", kind.name,
                  is_one ? "variable" : "variables", fmt::join(names, ", "), is_one ? "it" : "one");
  if (!kind.can_be_varied())
    return report::indented(ignores + ", add it to `inherits` in " + kind.file, 0);
  return report::indented(ignores + ":", 0) + flag_that_sets(kind, names.front() + "=VALUE");
}

// The programs obey such a variable, but the run is judged without the promises of its option.
std::string notices_of_inherited_options(const scenario::NodeKind& kind) {
  std::string text;
  for (const auto& [name, value] : inherited_by(kind)) {
    const std::string option = fmt::format("{}={}", name, value);
    if (!std::ranges::contains(kind.server().options, option)) continue;
    text += report::indented(fmt::format("The kind {} inherits the exported variable {}, which "
                                         "does not select its option. To select it:",
                                         kind.name, name),
                             0) +
            flag_that_sets(kind, option);
  }
  return text;
}

void show_nodes_the_kept_paths(const evidence::Provenance& kept, const evidence::Provenance& now) {
  if (!node::can_move_paths() || !node::moved_paths().empty()) return;
  node::moved_paths() = paths_moved_since(kept, now);
  if (node::moved_paths().empty()) return;
  std::string text =
      "The kind's files have moved. The nodes see them where the kept run had them:\n";
  for (const auto& [real, seen] : node::moved_paths()) {
    std::error_code unreadable;
    if (std::filesystem::exists(real, unreadable))
      text += fmt::format("  {} as {}\n", shell_quoted(real), shell_quoted(seen));
  }
  report::print_error("{}", text);
}

}  // namespace

void prepare_kinds(const scenario::Scenario& scenario) {
  static std::set<std::string> prepared;
  static std::set<std::string> sources;
  learn_secrets_of_commands(scenario);
  for (const scenario::NodeKind* kind : foreign_kinds_of(scenario)) {
    if (sources.insert(kind->file + '\n' + kind->source).second) {
      version_of_kind(*kind);
      files_of_kind(*kind);
      report::Secrets secrets;
      add_secrets_of_kind(kind->source, text_of_kind(*kind), secrets);
      for (const auto& [name, value] : inherited_by(*kind))
        secrets.add_variable(name, value);
      secrets.keep_whole(kind->file);
      learn_secrets(secrets);
    }
    if (!prepared.insert(kind->file).second) continue;
    const std::vector<std::string> names = ignored_variables(*kind, node::exported_variables());
    report::print_error("{}{}", names.empty() ? "" : notice_of_ignored(*kind, names),
                        notices_of_inherited_options(*kind));
  }
}

std::string system_of(const scenario::Scenario& scenario) {
  std::vector<std::string> systems;
  for (const scenario::NodeKind* kind : foreign_kinds_of(scenario)) {
    const std::string version = version_of_kind(*kind);
    const std::string system = version.empty() ? kind->name : kind->name + ' ' + version;
    if (!std::ranges::contains(systems, system)) systems.push_back(system);
  }
  return fmt::format("{}", fmt::join(systems, " and "));
}

std::optional<evidence::Provenance> provenance_of(const scenario::Scenario& scenario,
                                                  bool simulate) {
  const std::vector<const scenario::NodeKind*> kinds = foreign_kinds_of(scenario);
  if (kinds.empty()) return std::nullopt;
  evidence::Provenance found;
  if (utsname system{}; ::uname(&system) == 0)
    found.kernel = fmt::format("{} {} {}", system.sysname, system.release, system.machine);
  for (const scenario::NodeKind* kind : kinds) {
    std::string name = kind->name;
    for (unsigned number = 2; found.kinds.contains(name); ++number)
      name = fmt::format("{} #{}", kind->name, number);
    found.kinds[name] = {kind->source, version_of_kind(*kind), kind->file, text_of_kind(*kind),
                         simulate && scenario::is_scheduled(*kind) &&
                             std::ranges::all_of(kinds, [](const scenario::NodeKind* one) {
                               return one->process().sysmon_doze;
                             })};
    found.files.merge(files_of_kind(*kind));
    for (const auto& [variable, value] : inherited_by(*kind))
      found.variables.insert(variable);
  }
  found.files.merge(files_of_tests(scenario));
  for (const std::filesystem::path& folder : scenario::extra_program_folders())
    found.program_folders.push_back(folder);
  return simulate ? as_seen_by_nodes(found, node::moved_paths()) : found;
}

void compare_with_kept_run(const std::filesystem::path& file, const scenario::Scenario& scenario,
                           bool simulate, const std::string& commit, Replayed replayed) {
  const evidence::RunFolder folder{file.has_parent_path() ? file.parent_path() : "."};
  std::error_code ignored;
  if (!folder.has_scenario() || !std::filesystem::is_regular_file(folder.faults_log(), ignored))
    return;
  std::vector<std::string> found;
  if (const auto run = run_started_in(folder.root)) {
    if (simulate != (run->cluster == "simulated"))
      found.emplace_back(simulate ? "it ran on real processes, and this one is simulated"
                                  : "it was simulated, and this one lacks --simulate");
    if (!run->commit.empty() && run->commit != commit)
      found.push_back(fmt::format("squall's commit was {}, and is {}", run->commit, commit));
  }
  if (std::filesystem::exists(folder.provenance(), ignored)) {
    const auto kept = evidence::decode_provenance(text_of_file(folder.provenance()).value_or(""));
    // JSON replaces invalid UTF-8, so both sides pass through it.
    const auto present = [&] {
      const auto now = provenance_of(scenario, simulate).value_or(evidence::Provenance{});
      return evidence::decode_provenance(evidence::encode_provenance(now)).value();
    };
    if (kept && simulate && replayed == Replayed::alone && scenario::has_scheduled_kind(scenario))
      show_nodes_the_kept_paths(*kept, present());
    const std::vector<std::string> more =
        kept ? evidence::differences(*kept, present())
             : std::vector<std::string>{"provenance.json is damaged, so nothing else was compared"};
    found.append_range(more);
  }
  if (found.empty()) return;
  std::string text = report::indented(
      fmt::format("This run may not repeat the one in {}:", folder.root.string()), 0);
  for (const std::string& difference : found)
    text += report::indented(difference, 2);
  report::print_error("{}", text);
}

}  // namespace engine
