// SPDX-License-Identifier: Apache-2.0
// squall: parses the command line and calls a command of orchestrator/commands/.
#include <algorithm>
#include <csignal>
#include <cstdio>
#include <exception>
#include <new>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/built_from.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/commands/manual.h"
#include "orchestrator/commands/options.h"
#include "orchestrator/commands/packages.h"
#include "orchestrator/commands/unknown_flag.h"
#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/known_secrets.h"
#include "orchestrator/engine/output/page.h"
#include "orchestrator/engine/output/run_again.h"
#include "orchestrator/help_formatter.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/text/printable.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/edge/exhaustion.h"

namespace command_line {

constexpr const char* kExitCodes = R"(Exit codes:
  0  pass           the cluster behaved correctly
  1  fail           the cluster broke a rule
  2  unknown        the evidence does not decide it
  3  harness error  the environment failed: disk, address, missing program
  4  usage          bad arguments, scenario or history
  5  no match       no scenario matched
  130 and 143       interrupted by SIGINT or SIGTERM
  141               the reader of the output has gone)";

// Commands print what() of an exception, and that of std::bad_alloc is only its name.
struct OutOfMemory : std::bad_alloc {
  const char* what() const noexcept override {
    return "out of memory: the input needs more than the machine or 'ulimit -v' allows";
  }
};

// Reports a first argument that is neither a command nor an option, and suggests a command.
bool is_unknown_command(const CLI::App& app, const std::string& word) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(command->get_name());
  if (word.starts_with('-') || std::find(names.begin(), names.end(), word) != names.end()) {
    return false;
  }
  const std::vector<std::string_view> candidates(names.begin(), names.end());
  std::string hint = scenario::did_you_mean(word, candidates);
  if (word == "help" || word == "version") hint = fmt::format("; did you mean --{}?", word);
  if (word.ends_with(".yaml") || word.ends_with(".yml")) hint = "; put 'run' before it";
  report::print_error("squall: no such command: '{}'{}\n", report::printable(word), hint);
  return true;
}

// It must be known before the options are read, because --kind finds its kind at once.
bool executes_kinds(const std::vector<std::string_view>& words) {
  constexpr std::array<std::string_view, 7> kExecuting{"run",    "soak",    "sweep", "debug",
                                                       "shrink", "confirm", "play"};
  return std::ranges::count(kExecuting, words.front()) > 0 ||
         (words.front() == "kinds" && std::ranges::count(words, "--verify") > 0);
}

commands::CommandHelp help_of(const CLI::App& app) {
  commands::CommandHelp help{app.get_name(), app.get_description(), app.get_footer(), {}};
  for (const CLI::Option* option : app.get_options()) {
    commands::OptionHelp entry;
    for (const std::string& name : option->get_snames())
      entry.names.push_back('-' + name);
    for (const std::string& name : option->get_lnames())
      entry.names.push_back("--" + name);
    if (entry.names.empty()) entry.names.push_back(option->get_name(true));
    const bool takes_value = !option->get_positional() && option->get_type_size() != 0;
    if (takes_value) entry.value = option->get_type_name();
    entry.text = option->get_description();
    help.options.push_back(std::move(entry));
  }
  return help;
}

std::vector<commands::CommandHelp> help_of_commands(const CLI::App& app) {
  std::vector<commands::CommandHelp> all;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    all.push_back(help_of(*command));
  return all;
}

// The errors about the flags that the parser has left over. They explain its own error, because it
// takes the value of such a flag for a file.
std::string unknown_flags(const CLI::App& app) {
  std::string text;
  if (app.get_subcommands().empty()) return text;
  const CLI::App& command = *app.get_subcommands().front();
  if (command.get_allow_extras() || command.get_prefix_command()) return text;
  for (const std::string& word : app.remaining(true)) {
    if (word == "--") break;
    if (word.size() > 1 && word.starts_with('-'))
      text += commands::unknown_flag_text(word, help_of(command), help_of_commands(app));
  }
  return text;
}

// Packages install the output of --man, --completion-bash and --completion-zsh. Returns whether
// `option` is one of them.
bool print_manual(const CLI::App& app, const std::string& option) {
  commands::CommandHelp program = help_of(app);
  program.footer = kExitCodes;
  const std::vector<commands::CommandHelp> subcommands = help_of_commands(app);
  std::string text;
  if (option == "--man") text = commands::man_page(program, subcommands, SQUALL_VERSION);
  if (option == "--completion-bash") text = commands::bash_completion(program, subcommands);
  if (option == "--completion-zsh") text = commands::zsh_completion(program, subcommands);
  report::standard_output().print(text);
  return !text.empty();
}

// `words` are a command and its arguments.
int print_packages(const std::vector<std::string_view>& words) {
  if (words.empty() || !executes_kinds(words)) return engine::kPass;
  for (const std::string& name : commands::packages_for(words.front(), std::span(words).subspan(1)))
    report::standard_output().print(report::printable(name) + '\n');
  return engine::kPass;
}

// Removes the words after "--" from those of `squall debug`. CLI11 would take the first for RUN.
std::vector<std::string> take_words_for_node(int& argc, char** argv) {
  if (argc < 2 || std::string_view(argv[1]) != "debug") return {};
  char** const end = argv + argc;
  char** const dashes = std::find(argv, end, std::string_view("--"));
  argc = static_cast<int>(dashes - argv);
  return {std::min(dashes + 1, end), end};
}

// After `--initial=`, CLI11 would take the next argument as the value.
std::vector<std::string> with_empty_values(const CLI::App& app, std::vector<std::string> words) {
  const auto named = app.get_subcommands(
      [&words](const CLI::App* command) { return command->get_name() == words.front(); });
  for (auto word = words.begin(); !named.empty() && word != words.end() && *word != "--"; ++word) {
    if (!word->starts_with("--") || !word->ends_with('=')) continue;
    const CLI::Option* option =
        named.front()->get_option_no_throw(word->substr(0, word->size() - 1));
    if (option == nullptr || option->get_items_expected_min() == 0) continue;
    word->pop_back();
    word = words.emplace(word + 1);
  }
  return words;
}

int parse_and_run(int argc, char** argv) {
  const std::vector<std::string> after_dashes = take_words_for_node(argc, argv);
  CLI::App app(
      "squall starts a Raft cluster, breaks it as a scenario says, and decides from the\n"
      "logs whether it stayed correct.",
      "squall");
  app.formatter(help_formatter());
  app.set_help_flag("-h,--help", "print this help");
  app.footer(kExitCodes);
  app.set_version_flag("--version",
                       std::string("squall " SQUALL_VERSION ", commit ") + commands::built_from(),
                       "print the version and the commit");
  const Command chosen = add_commands(app, after_dashes);
  add_log_level(app);
  // Set after the commands were added: they inherit the footer above.
  app.footer(std::string("'squall COMMAND --help' lists the options of a command.\n\n") +
             kExitCodes);
  app.require_subcommand(1);
  if (argc < 2) {
    std::fputs(app.help().c_str(), stderr);
    return engine::kUsage;
  }
  if (argc == 2 && print_manual(app, argv[1])) return engine::kPass;
  if (std::string_view(argv[1]) == "--packages") return print_packages({argv + 2, argv + argc});
  if (is_unknown_command(app, argv[1])) return engine::kUsage;
  if (executes_kinds({argv + 1, argv + argc})) scenario::build_kinds_with(engine::run_kind_build);
  try {
    std::vector<std::string> words = with_empty_values(app, {argv + 1, argv + argc});
    refuse_missing_values(app, words);
    std::ranges::reverse(words);
    app.parse(words);
  } catch (const CLI::Success& success) {
    return app.exit(success);
  } catch (const CLI::ParseError& error) {
    std::ostringstream text;  // it may repeat any argument
    text << unknown_flags(app);
    if (text.str().empty()) app.exit(error, text, text);
    report::print_error("{}", report::printable_lines(text.str()));
    return engine::kUsage;
  }
  return chosen();
}

}  // namespace command_line

int main(int argc, char** argv) {
  report::occupy_closed_streams();
  proxy::exit_when_exhausted(engine::kHarnessError);
  std::signal(SIGXFSZ, SIG_IGN);  // the write fails instead, as on a full disk
  std::signal(SIGPIPE, SIG_IGN);  // `squall run | head` finishes the run
  // The time limit of Interrupts ends before the last lines are printed, so these need their own.
  report::standard_output().hurry_when(cluster::Interrupts::has_come);
  report::standard_error().hurry_when(cluster::Interrupts::has_come);
  std::set_new_handler([] { throw command_line::OutOfMemory(); });
  if (report::is_on_github_actions()) report::guard_workflow();
  if (argc > 0) engine::prepare_masking({argv + 1, argv + argc});
  proxy::diagnostics::begin("squall");
  if (argc > 0) engine::set_program(argv[0]);
  try {
    return engine::with_output_written(command_line::parse_and_run(argc, argv));
  } catch (const std::exception& error) {
    report::print_error("squall: {}\n", report::printable(error.what()));
    return engine::kHarnessError;
  }
}
