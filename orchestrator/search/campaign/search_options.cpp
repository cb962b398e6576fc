// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/search/campaign/search_options.h"

#include <fmt/format.h>

#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/engine/suite/variants.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/reader.h"

namespace search {
namespace {

std::string quoted_words(const std::vector<std::string>& command) {
  std::string text;
  for (const std::string& word : command)
    text += ' ' + engine::shell_quoted(word);
  return text;
}

// The file may be untrusted, so the user sees what it executes before that happens.
void announce_kinds(const scenario::Scenario& scenario, report::ConsoleLog& console) {
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario)) {
    if (*kind == scenario::default_kind() || kind->library().path == "builtin") continue;
    std::string text = fmt::format("The kind {} ", engine::shell_quoted(kind->source));
    // Its source shows all that the file has changed in a shipped kind.
    if (kind->folder == scenario::shipped_folder().string() && kind->can_be_varied()) {
      console.prose(text + "executes the commands in " + engine::shell_quoted(kind->file) + '\n');
      continue;
    }
    text += kind->library().path.empty() ? "executes:"
                                         : "loads: " + engine::shell_quoted(kind->library().path);
    text += quoted_words(kind->command);
    for (const auto* commands : {&kind->server().spec.setup, &kind->server().spec.setup_of_first}) {
      for (const std::vector<std::string>& command : *commands)
        text += "\n  and" + quoted_words(command);
    }
    for (const auto* command : {&kind->server().spec.driver, &kind->server().spec.join,
                                &kind->program().build, &kind->process().version_command})
      text += command->empty() ? "" : "\n  and" + quoted_words(*command);
    console.prose(text + '\n');
  }
  report::standard_output().flush();
  report::standard_error().flush();
}

}  // namespace

unsigned sample_size(const scenario::Scenario& scenario, bool simulate) {
  if (!simulate) return 3;
  return scenario::has_scheduled_kind(scenario) ? 6 : 20;  // each of those runs takes seconds
}

engine::ScenarioRunOptions run_options(const SearchOptions& options, std::string run_again) {
  return {.simulate = options.simulate,
          .encoded = options.encoded,
          .out = options.out,
          .keep = options.keep,
          .run_again = std::move(run_again),
          .commit = options.commit,
          .settings = engine::settings_of({.overrides = options.overrides}),
          .surveys = options.surveys};
}

std::string run_command(const SearchOptions& options, const std::filesystem::path& file,
                        std::uint64_t seed) {
  std::string settings;
  for (const std::string& one : options.overrides)
    settings += fmt::format("--set {} ", engine::shell_quoted(one));
  return fmt::format("{} run {}{}--seed {} {}", engine::program(),
                     engine::cluster_flags(options.simulate, options.encoded), settings, seed,
                     engine::shell_quoted_path(file.string()));
}

std::optional<scenario::Scenario> read_or_explain(const std::filesystem::path& file,
                                                  report::ConsoleLog& console,
                                                  const scenario::Overrides& overrides) {
  const scenario::ReadResult read = scenario::read_scenario(file, overrides);
  if (const auto* valid = std::get_if<scenario::Scenario>(&read)) {
    announce_kinds(*valid, console);
    return *valid;
  }
  for (const scenario::Error& error : std::get<scenario::Errors>(read))
    console.warn(error.text());
  return std::nullopt;
}

}  // namespace search
