// SPDX-License-Identifier: Apache-2.0
// squall: parses the command line and calls a command of orchestrator/commands/.
#include <algorithm>
#include <charconv>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstdlib>
#include <exception>
#include <functional>
#include <limits>
#include <map>
#include <memory>
#include <sstream>
#include <string>
#include <utility>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/built_from.h"
#include "orchestrator/commands/confirm.h"
#include "orchestrator/commands/explain.h"
#include "orchestrator/commands/logs.h"
#include "orchestrator/commands/ls.h"
#include "orchestrator/commands/manual.h"
#include "orchestrator/commands/merge.h"
#include "orchestrator/commands/page.h"
#include "orchestrator/commands/play.h"
#include "orchestrator/commands/report.h"
#include "orchestrator/commands/run.h"
#include "orchestrator/commands/serve.h"
#include "orchestrator/commands/soak.h"
#include "orchestrator/commands/test.h"
#include "orchestrator/commands/validate.h"
#include "orchestrator/help_formatter.h"
#include "orchestrator/options.h"
#include "orchestrator/report/printable.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/report/wrap.h"
#include "orchestrator/scenario/kinds.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/values.h"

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

const std::map<std::string, commands::Keep> kKeep = {{"always", commands::Keep::always},
                                                     {"failed", commands::Keep::failed},
                                                     {"never", commands::Keep::never}};

// CLI11 itself would accept -1 as the largest number.
CLI::Validator whole_number(std::uint64_t least, std::uint64_t most) {
  return {[least, most](const std::string& text) {
            std::uint64_t number = 0;
            const char* const end = text.data() + text.size();
            const auto [rest, error] = std::from_chars(text.data(), end, number);
            const bool good =
                error == std::errc{} && rest == end && number >= least && number <= most;
            return good ? "" : fmt::format("must be a whole number from {} to {}", least, most);
          },
          ""};
}
const CLI::Validator kSeed = whole_number(0, std::numeric_limits<std::uint64_t>::max());
const CLI::Validator kCount = whole_number(1, std::numeric_limits<unsigned>::max());

// Durations are spelled as in scenarios: "250ms".
scenario::Duration duration_from(const std::string& option, const std::string& text) {
  const squall::Result<scenario::Duration> duration =
      scenario::parse_duration(text, std::chrono::milliseconds(1), std::chrono::hours(240));
  if (!duration) throw CLI::ValidationError(option, duration.error());
  return *duration;
}

void add_duration(CLI::App& app, const std::string& option,
                  std::optional<scenario::Duration>& duration, const std::string& help) {
  app.add_option_function<std::string>(
         option,
         [&duration, option](const std::string& text) { duration = duration_from(option, text); },
         help)
      ->type_name("DURATION");
}

CLI::App* add_command(CLI::App& app, const std::string& name, const std::string& description) {
  return app.add_subcommand(name, description)->group("Commands");
}

void add_no_color(CLI::App& app, bool& no_color) {
  app.add_flag("--no-color", no_color, "print no colours; so does NO_COLOR in the environment");
}

// `run` and `soak` share these options.
template <class Options>
CLI::Option* add_simulate(CLI::App& app, Options& options) {
  CLI::Option* simulate =
      app.add_flag("--simulate", options.simulate,
                   "run all nodes in this process and in virtual time: the same seed gives the "
                   "same run");
  app.add_flag("--encoded", options.encoded,
               "with --simulate: nodes serialize their messages, as real ones do")
      ->needs(simulate);
  return simulate;
}
template <class Options>
void add_output(CLI::App& app, Options& options, const std::string& default_keep) {
  options.commit = commands::built_from();
  app.add_option("--out", options.out, "folder for the runs")
      ->type_name("DIR")
      ->capture_default_str();
  app.add_option_function<std::string>(
         "--keep",
         [&options](const std::string& word) {
           const auto which = kKeep.find(word);
           if (which == kKeep.end()) {
             throw CLI::ValidationError("--keep", word + " is not always, failed or never");
           }
           options.keep = which->second;
         },
         "keep the folders of all runs (always), of those that did not pass (failed), or of none "
         "(never)")
      ->type_name("WHICH")
      ->default_str(default_keep);
  add_no_color(app, options.no_color);
  app.add_flag("--json", options.json,
               "print the events as JSON lines on stdout, and the account on stderr");
}

void add_set(CLI::App& command, std::vector<std::string>& overrides) {
  command
      .add_option("--set", overrides,
                  "set a variable of the scenario, or a key such as cluster.nodes")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  const auto set_kind = [&overrides](const std::string& kind) {
    const auto found = scenario::find_kind(kind);
    if (const auto* errors = std::get_if<scenario::Errors>(&found)) {
      const scenario::Error& first = errors->front();
      throw CLI::ValidationError("--kind", first.file.empty() ? first.message : first.text());
    }
    overrides.push_back("cluster.kind=" + std::get<scenario::NodeKind>(found).source);
  };
  command
      .add_option_function<std::string>(
          "--kind", set_kind, "the implementation to test: one of 'squall kinds', or its YAML file")
      ->type_name("KIND");
}

void add_suite_options(CLI::App& run, commands::RunOptions& options) {
  using Log = scenario::Scenario::LogNetwork;
  run.add_option("--jobs", options.jobs, "perform N runs at the same time")
      ->check(whole_number(1, 256))
      ->type_name("N");
  run.add_flag("--quiet", options.quiet, "print only the runs that do not pass, and the summary");
  run.add_option("--junit", options.junit, "write a JUnit report to FILE")->type_name("FILE");
  run.add_option_function<std::string>(
         "--log-network",
         [&options](const std::string& word) {
           options.log_network = word == "all" ? Log::all : Log::capped;
         },
         "log every message (all), or omit deliveries after 16 MiB of lines (capped)")
      ->check(CLI::IsMember({"all", "capped"}).description(""))
      ->type_name("WHICH");
  const char* github = std::getenv("GITHUB_ACTIONS");
  options.annotate = github != nullptr && std::string_view(github) == "true";
}

void add_run(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::RunOptions>();
  CLI::App* run = add_command(app, "run", "run scenarios, on real processes or simulated");
  run->add_option("SCENARIO", options->paths, "scenario files, or folders with .yaml files")
      ->required();
  run->add_option("--filter", options->filter,
                  "only scenarios with a word in path or name that begins with TEXT")
      ->type_name("TEXT");
  run->add_option("--tag", options->tags, "only scenarios with one of these tags: safety,reads")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("TAGS");
  run->add_option("--seed", options->seed, "use this seed instead of the scenario's")
      ->check(kSeed)
      ->type_name("N");
  run->add_option("--repeat", options->repeat, "run each scenario N times, with the next seeds")
      ->check(kCount)
      ->type_name("N");
  run->add_flag("--until-fail", options->until_fail, "repeat until a run does not pass");
  add_duration(*run, "--time-limit", options->time_limit,
               "use this time limit instead of the scenario's");
  add_set(*run, options->overrides);
  add_suite_options(*run, *options);
  add_simulate(*run, *options);
  add_output(*run, *options, "always");
  run->callback([options, &chosen] { chosen = [options] { return commands::run(*options); }; });
}

void add_search(CLI::App& app, commands::SearchOptions& options, bool shrinks) {
  add_simulate(app, options);
  app.add_option("--jobs", options.jobs, "runs in parallel (default: 1, simulated all processors)")
      ->check(whole_number(1, 256))
      ->type_name("N");
  if (shrinks) {
    add_duration(app, "--shrink-for", options.shrink_for, "the time for shrinking (default: 90s)");
    app.add_option("--confirm", options.confirm, "replay a shrunk failure N times on processes")
        ->check(whole_number(0, 1000))
        ->type_name("N")
        ->capture_default_str();
  }
  add_output(app, options, "failed");
}

void add_soak(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::SoakOptions>();
  CLI::App* soak = add_command(app, "soak", "run random scenarios, and shrink one that fails");
  const auto add = [&](const char* name, auto& value, const char* type, const char* help) {
    return soak->add_option(name, value, help)->type_name(type)->allow_extra_args(false);
  };
  const CLI::callback_t seeds = [o](const auto& text) {
    if (parse_seeds(text[0], *o)) return true;
    throw CLI::ValidationError("--seeds", "expected a number or a range, such as 1..500");
  };
  const CLI::callback_t shard = [o](const auto& text) {
    if (parse_shard(text[0], *o)) return true;
    throw CLI::ValidationError("--shard", "expected I/N with 1 <= I <= N");
  };
  search::Limits& only = o->limits;
  add("GRAMMAR", o->grammar, "", "the scenarios to draw (default: scenarios/soak/default.yaml)");
  add("--seed", o->seed, "N", "the first seed (default: 1)")->check(kSeed);
  add("--seeds", seeds, "N|A..B", "run N seeds, or those from A to B");
  add_duration(*soak, "--for", o->for_duration,
               "start no further seed after this time (default: 1m, or no limit with --seeds)");
  soak->add_flag("--until-fail", o->until_fail, "run without a time limit");
  soak->add_flag("--keep-going", o->keep_going, "go on after a failure")->excludes("--until-fail");
  soak->add_flag("--resume", o->resume, "go on where the same command stopped");
  add("--shard", shard, "I/N", "run the I-th of N shares of the seeds, for 'squall merge'");
  add("--faults", only.faults, "LIST", "only these faults: kill,partition,pause")->delimiter(',');
  add("--nodes", only.nodes, "LIST", "only these sizes: 3,5")->delimiter(',')->check(kCount);
  add("--rate", only.rate, "N", "operations per second")->check(whole_number(0, 1'000'000));
  add("--checks", only.checks, "LIST", "only these checks")->delimiter(',');
  add("--kind", only.kind, "KIND", "the implementation to test: a name or a file");
  add_duration(*soak, "--length", only.length, "let each scenario run for at least this time");
  add("--vary", o->vary, "SEEDS", "vary the scenario of this seed")->delimiter(',')->check(kSeed);
  soak->add_flag("--guided", o->guided, "vary scenarios with new coverage")->excludes("--vary");
  add("--coverage", o->coverage, "FILE", "write the coverage as JSON");
  soak->add_flag("--no-shrink", o->no_shrink, "only report a failure");
  add_search(*soak, *o, true);
  soak->callback([o, &chosen] { chosen = [o] { return commands::soak(*o); }; });
}

void add_shrink(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::ShrinkOptions>();
  CLI::App* shrink = add_command(app, "shrink", "make a failing scenario as small as possible");
  shrink->add_option("RUN", o->path, "a run's folder, or a scenario")->capture_default_str();
  add_search(*shrink, *o, true);
  shrink->callback([o, &chosen] { chosen = [o] { return commands::shrink(*o); }; });
}

void add_confirm(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::ConfirmOptions>();
  CLI::App* confirm = add_command(app, "confirm", "show with 99% confidence that a bug is fixed");
  confirm->add_option("SCENARIO", o->file, "one that failed, such as shrunk.yaml")->required();
  confirm->add_option("--failed", o->failed, "before the fix, K of N runs failed")
      ->type_name("K/N");
  add_search(*confirm, *o, false);
  confirm->callback([o, &chosen] { chosen = [o] { return commands::confirm(*o); }; });
}

void add_merge(CLI::App& app, Command& chosen) {
  auto o = std::make_shared<commands::MergeOptions>();
  CLI::App* merge = add_command(app, "merge", "sum up the shards of a soak");
  merge->add_option("DIR", o->paths, "their --out folders, or their campaign files")->required();
  merge->add_option("--coverage", o->coverage, "write the coverage as JSON")->type_name("FILE");
  add_no_color(*merge, o->no_color);
  merge->add_flag("--json", o->json, "print the totals as a line of JSON");
  merge->callback([o, &chosen] { chosen = [o] { return commands::merge(*o); }; });
}

void add_validate(CLI::App& app, Command& chosen) {
  auto paths = std::make_shared<std::vector<std::string>>();
  CLI::App* validate = add_command(app, "validate", "check scenario files without running them");
  validate->add_option("SCENARIO", *paths, "scenario files, or folders with .yaml files")
      ->required();
  auto options = std::make_shared<commands::ValidateOptions>();
  add_set(*validate, options->overrides);
  validate->add_flag("--json", options->json, "print one JSON line per file");
  validate->footer("Exit codes: 0 all are valid, 4 a file has errors, 5 there is no scenario.");
  validate->callback([paths, options, &chosen] {
    chosen = [=] { return commands::validate(*paths, std::cout, std::cerr, *options); };
  });
}

void add_explain(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::ExplainOptions>();
  CLI::App* explain = add_command(app, "explain", "explain a word of the scenario language");
  explain->add_option("WORD", options->word, "a step, fault, condition or key; default: list them");
  explain->add_flag("--schema", options->schema, "print the JSON Schema of scenarios, for editors");
  explain->footer("Exit codes: 0, or 4 for an unknown word.");
  explain->callback(
      [options, &chosen] { chosen = [options] { return commands::explain(*options); }; });
}

void add_report(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::ReportOptions>();
  CLI::App* report = add_command(app, "report", "write a page that shows what happened in a run");
  report->add_option("RUN", options->runs, "the run's folder, or two to compare")
      ->expected(0, 2)
      ->default_str("runs/latest");
  report->add_option("--out", options->out, "write the page to FILE")
      ->type_name("FILE")
      ->default_str("report.html in the run's folder");
  add_duration(*report, "--around", options->around,
               "show the details of a long run around this time, instead of its failure or end");
  report->add_flag("--json", options->json, "print the data of the page as JSON instead");
  report->callback(
      [options, &chosen] { chosen = [options] { return commands::report(*options); }; });
}

void add_port(CLI::App& app, std::uint16_t& port) {
  app.add_option("--port", port, "listen on this port of 127.0.0.1 (default: any free one)")
      ->check(whole_number(0, 65535))
      ->type_name("N");
}

void add_serve(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::ServeOptions>();
  CLI::App* serve = add_command(app, "serve", "browse and compare the runs in a web page");
  serve->add_option("DIR", options->runs, "the folder of the runs")->capture_default_str();
  add_port(*serve, options->port);
  serve->callback([options, &chosen] { chosen = [options] { return commands::serve(*options); }; });
}

void add_play(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::PlayOptions>();
  options->commit = commands::built_from();
  CLI::App* play = add_command(app, "play", "break a cluster by hand in a web page");
  const auto add = [&](const char* name, auto& number, const char* help, CLI::Validator range) {
    play->add_option(name, number, help)->check(range)->type_name("N")->capture_default_str();
  };
  add("--nodes", options->nodes, "the number of nodes", whole_number(1, 15));
  add("--rate", options->rate, "client operations per second; 0: none", whole_number(0, 1000));
  add("--seed", options->seed, "the seed of all random choices", kSeed);
  play->add_flag("--simulate", options->simulate, "use virtual time: pause, step, change speed");
  play->add_option("--out", options->out, "folder for the runs (default: runs)")->type_name("DIR");
  add_port(*play, options->port);
  play->callback([options, &chosen] { chosen = [options] { return commands::play(*options); }; });
}

void add_logs(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::LogsOptions>();
  report::LogWords& words = options->words;
  CLI::App* logs = add_command(app, "logs", "print the events of a run as one timeline");
  logs->add_option("RUN", options->run, "the run's folder")->default_str("runs/latest");
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* type,
                            const std::string& help) {
    logs->add_option(name, list, help)->delimiter(',')->type_name(type)->allow_extra_args(false);
  };
  add_list("--node", words.nodes, "NODES", "only these nodes: n1,n2");
  add_list("--event", words.events, "EVENTS", "only these events: role_changed,applied");
  add_list("--just", words.just, "TOPICS",
           fmt::format("only these topics: {}", fmt::join(report::topic_names(), ", ")));
  add_list("--ignore", words.ignore, "TOPICS", "all topics but these");
  logs->add_option("--term", words.term, "only this term and the attempts to begin it")
      ->type_name("N");
  logs->add_option("--client", words.client, "only the operations of this client: c3")
      ->type_name("CLIENT");
  logs->add_option("--grep", words.grep, "only events whose text matches, as in grep -E")
      ->type_name("REGEX");
  logs->add_option("--from", words.from, "only from this time on: 0.8 (seconds) or 800ms")
      ->type_name("TIME");
  logs->add_option("--to", words.to, "only until this time")->type_name("TIME");
  logs->add_option("--around", words.around,
                   "only the lines around an event (role_changed), a time (0.8) or a line "
                   "(nodes/n2.jsonl:723)")
      ->type_name("PLACE");
  logs->add_option("--context", options->context, "with --around: so many lines before and after")
      ->type_name("N")
      ->capture_default_str();
  logs->add_flag("--messages", words.messages,
                 "also all messages between nodes: sent, late, or lost and by which fault");
  CLI::Option* columns =
      logs->add_flag("--columns", options->columns, "one column per node, with short words");
  CLI::Option* follow =
      logs->add_flag("--follow", options->follow, "show a running cluster until it ends");
  CLI::Option* json = logs->add_flag("--json", options->json, "print each event as a JSON object")
                          ->excludes(columns);
  logs->add_option("--why", options->why,
                   "explain an entry (n2:17), an election (term=4) or an operation (c3/12)")
      ->type_name("WHAT")
      ->excludes(columns)
      ->excludes(follow)
      ->excludes(json);
  logs->add_option("--format", options->format,
                   "write a trace for ShiViz (shiviz), ui.perfetto.dev (perfetto) or a database "
                   "(sqlite)")
      ->type_name("TOOL")
      ->check(CLI::IsMember({"shiviz", "perfetto", "sqlite"}).description(""))
      ->excludes(columns)
      ->excludes(follow)
      ->excludes(json);
  logs->add_flag("--color", options->color, "use colours even if stdout is not a terminal");
  add_no_color(*logs, options->no_color);
  logs->footer("Exit codes: 0, or 4 if there is no such run, node, event or topic.");
  logs->callback([options, &chosen] { chosen = [options] { return commands::logs(*options); }; });
}

void add_ls(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::LsOptions>();
  CLI::App* ls =
      add_command(app, "ls", "list scenarios with their tags and expected time, or runs");
  ls->add_option("DIR", options->folder, "a folder of scenarios, or of runs")
      ->default_str("scenarios, else runs");
  ls->add_option("--tag", options->tags, "only scenarios with one of these tags")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("TAGS");
  add_no_color(*ls, options->no_color);
  ls->footer("Exit codes: 0, or 4 if there is no such folder.");
  ls->callback([options, &chosen] { chosen = [options] { return commands::ls(*options); }; });
}

void add_test(CLI::App& app, Command& chosen) {
  auto options = std::make_shared<commands::TestOptions>();
  CLI::App* test = add_command(app, "test", "run squall's own tests");
  test->add_flag("--all", options->all,
                 "also run the slow tests: sanitizers, clang-tidy, crash sweeps");
  test->prefix_command();
  test->footer("Further arguments go to ctest: squall test -R election");
  test->callback([options, test, &chosen] {
    options->ctest = test->remaining();
    chosen = [options] { return commands::test(*options); };
  });
}

// Reports a first argument that is neither a command nor an option, and suggests a command.
bool is_unknown_command(const CLI::App& app, const std::string& word) {
  std::vector<std::string> names;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    names.push_back(command->get_name());
  if (word.starts_with('-') || std::find(names.begin(), names.end(), word) != names.end()) {
    return false;
  }
  const std::vector<std::string_view> candidates(names.begin(), names.end());
  fmt::print(stderr, "squall: no such command: '{}'{}\n", report::printable(word),
             scenario::did_you_mean(word, candidates));
  return true;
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

// Packages install the output of --man, --completion-bash and --completion-zsh. Returns whether
// `option` is one of them.
bool print_manual(const CLI::App& app, const std::string& option) {
  commands::CommandHelp program = help_of(app);
  program.footer = kExitCodes;
  std::vector<commands::CommandHelp> subcommands;
  for (const CLI::App* command : app.get_subcommands([](const CLI::App*) { return true; }))
    subcommands.push_back(help_of(*command));
  std::string text;
  if (option == "--man") text = commands::man_page(program, subcommands, SQUALL_VERSION);
  if (option == "--completion-bash") text = commands::bash_completion(program, subcommands);
  if (option == "--completion-zsh") text = commands::zsh_completion(program, subcommands);
  report::standard_output().print(text);
  return !text.empty();
}

int parse_and_run(int argc, char** argv) {
  CLI::App app(
      "squall starts a Raft cluster, breaks it as a scenario says, and decides from the\n"
      "logs whether it stayed correct.\n",
      "squall");
  app.formatter(help_formatter());
  app.set_help_flag("-h,--help", "print this help");
  app.footer(kExitCodes);
  app.set_version_flag("--version",
                       std::string("squall " SQUALL_VERSION ", commit ") + commands::built_from(),
                       "print the version and the commit");
  Command chosen;
  add_run(app, chosen);
  add_soak(app, chosen);
  add_shrink(app, chosen);
  add_confirm(app, chosen);
  add_merge(app, chosen);
  add_validate(app, chosen);
  add_explain(app, chosen);
  add_check(app, chosen);
  add_check_history(app, chosen);
  add_logs(app, chosen);
  add_report(app, chosen);
  add_serve(app, chosen);
  add_play(app, chosen);
  add_ls(app, chosen);
  add_kinds(app, chosen);
  add_test(app, chosen);
  // Set after the commands were added: they inherit the footer above.
  app.footer(std::string("'squall COMMAND --help' lists the options of a command.\n\n") +
             kExitCodes);
  app.require_subcommand(1);
  if (argc < 2) {
    std::fputs(app.help().c_str(), stderr);
    return commands::kUsage;
  }
  if (argc == 2 && print_manual(app, argv[1])) return commands::kPass;
  if (is_unknown_command(app, argv[1])) return commands::kUsage;
  try {
    app.parse(argc, argv);
  } catch (const CLI::Success& success) {
    return app.exit(success);
  } catch (const CLI::ParseError& error) {
    std::ostringstream text;  // it may repeat any argument
    app.exit(error, text, text);
    fmt::print(stderr, "{}", report::printable_lines(text.str()));
    return commands::kUsage;
  }
  return chosen();
}

}  // namespace command_line

int main(int argc, char** argv) {
  std::signal(SIGPIPE, SIG_IGN);  // `squall run | head` finishes the run
  try {
    return commands::with_output_written(command_line::parse_and_run(argc, argv));
  } catch (const std::exception& error) {
    fmt::print(stderr, "squall: {}\n", report::printable(error.what()));
    return commands::kHarnessError;
  }
}
