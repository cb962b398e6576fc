// SPDX-License-Identifier: Apache-2.0
// The table of the commands, and the options of those that have only a few.
#include <map>

#include <CLI/CLI.hpp>

#include "orchestrator/built_from.h"
#include "orchestrator/commands/check.h"
#include "orchestrator/commands/confirm.h"
#include "orchestrator/commands/debug.h"
#include "orchestrator/commands/explain.h"
#include "orchestrator/commands/kinds.h"
#include "orchestrator/commands/ls.h"
#include "orchestrator/commands/merge.h"
#include "orchestrator/commands/options.h"
#include "orchestrator/commands/report.h"
#include "orchestrator/commands/shrink.h"
#include "orchestrator/commands/step.h"
#include "orchestrator/commands/test.h"
#include "orchestrator/commands/validate.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/search/campaign/sweep_runner.h"
#include "orchestrator/web/play.h"
#include "orchestrator/web/serve.h"

namespace command_line {
namespace {

Command declare_sweep(CLI::App& sweep) {
  auto o = std::make_shared<search::SweepOptions>();
  sweep.add_option("SCENARIO", o->file, "a file, or the name of a built-in scenario")
      ->required()
      ->transform(or_shipped());
  add_set(sweep, o->overrides);
  add_search(sweep, *o, false);
  return [o] { return search::run_sweep(*o); };
}

Command declare_shrink(CLI::App& shrink) {
  auto o = std::make_shared<commands::ShrinkOptions>();
  shrink.add_option("RUN", o->path, "a run's folder, or a scenario")->capture_default_str();
  add_set(shrink, o->overrides);
  add_search(shrink, *o, true);
  return [o] { return commands::shrink(*o); };
}

Command declare_confirm(CLI::App& confirm) {
  auto o = std::make_shared<commands::ConfirmOptions>();
  confirm.add_option("SCENARIO", o->file, "a scenario that failed, such as shrunk.yaml")
      ->required();
  confirm.add_option("--failed", o->failed, "before the fix, K of N runs failed")->type_name("K/N");
  confirm.add_option("--binary", o->binary, "the fixed binary of the scenario's server")
      ->check(CLI::ExistingFile.description(""))
      ->type_name("FILE");
  add_set(confirm, o->overrides);
  add_search(confirm, *o, false);
  return [o] { return commands::confirm(*o); };
}

Command declare_merge(CLI::App& merge) {
  auto o = std::make_shared<commands::MergeOptions>();
  merge.add_option("DIR", o->paths, "the shards' --out folders or campaign files")->required();
  merge.add_option("--coverage", o->coverage, "write the coverage as JSON")->type_name("FILE");
  merge.add_option("--junit", o->reports.junit, "write a JUnit report")->type_name("FILE");
  merge.add_option("--markdown", o->reports.markdown, "write a Markdown summary")
      ->type_name("FILE");
  add_known(merge, o->known);
  add_no_color(merge, o->no_color);
  merge.add_flag("--json", o->json, "print the totals as a line of JSON");
  return [o] { return commands::merge(*o); };
}

Command declare_validate(CLI::App& validate) {
  auto paths = std::make_shared<std::vector<std::string>>();
  validate
      .add_option("SCENARIO", *paths,
                  "scenario files, folders with .yaml files, or names of built-in scenarios")
      ->transform(or_shipped())
      ->required();
  auto options = std::make_shared<commands::ValidateOptions>();
  add_set(validate, options->overrides);
  validate.add_flag("--json", options->json, "print one JSON line per file");
  validate.footer("Exit codes: 0 all are valid, 4 a file has errors, 5 there is no scenario.");
  return [=] { return commands::validate(*paths, std::cout, std::cerr, *options); };
}

Command declare_explain(CLI::App& explain) {
  auto options = std::make_shared<commands::ExplainOptions>();
  explain.add_option("WORD", options->word,
                     "a step, fault, condition, key or check; default: list them");
  explain.add_flag("--schema", options->schema,
                   "print the JSON Schema of scenarios, kinds and grammars");
  explain.footer("Exit codes: 0, or 4 for an unknown word.");
  return [options] { return commands::explain(*options); };
}

Command declare_check(CLI::App& check) {
  auto options = std::make_shared<commands::CheckOptions>();
  check.add_option("RUN", options->run, "the run's folder")->capture_default_str();
  check.add_flag("--deep", options->deep,
                 "also compare the files on the nodes' disks with their logs");
  add_no_color(check, options->no_color);
  check.add_flag("--json", options->json, "print the result as a line of JSON");
  auto mapping = std::make_shared<std::string>();
  check.add_option("--as", *mapping, "read RUN as an external trace: etcd, or a YAML mapping file")
      ->type_name("KIND");
  return [=] {
    return mapping->empty() ? commands::check(*options) : commands::check_trace(*mapping, *options);
  };
}

Command declare_debug(CLI::App& command, const std::vector<std::string>& after_dashes) {
  auto o = std::make_shared<debugging::Request>();
  o->words = after_dashes;
  command.add_option("RUN", o->run, "the run's folder")->capture_default_str();
  command.add_option("--at", o->at, "stop at a time (4.7s), or before a line (history.jsonl:115)")
      ->type_name("MOMENT")
      ->default_str("just before the violation");
  command.add_option("--node", o->node, "look inside this node")
      ->type_name("NODE")
      ->default_str("that of the line or the violation");
  command.add_option("--process", o->process, "the name or PID of the process to debug")
      ->type_name("NAME")
      ->default_str("the node's first, unless it is a shell");
  command.add_flag("--stacks", o->stacks, "print the stacks of --node, or else of all nodes");
  command.add_option("--core", o->core, "write a core file")
      ->transform(scenario::with_home)
      ->type_name("FILE");
  CLI::Option* gdb = command.add_flag("--gdb", o->gdb, "attach gdb");
  command.add_flag("--dlv", o->dlv, "attach Delve")->excludes(gdb);
  add_set(command, o->overrides);
  command.footer(
      "This command executes the program or library of the kind that the run names,\n"
      "with your privileges. Review an untrusted run folder first.\n\n"
      "Without --stacks, --core, --gdb and --dlv, it opens a shell on the node.\n"
      "Words after '--' are a command for the node, or arguments for the debugger.\n"
      "The exit code is that of the command or the debugger, or 2 if the replay\ndiverges.");
  return [o] { return commands::debug_run(*o, commands::built_from()); };
}

Command declare_report(CLI::App& report) {
  auto options = std::make_shared<commands::ReportOptions>();
  report.add_option("RUN", options->runs, "the run's folder, or two to compare")
      ->expected(0, 2)
      ->default_str("runs/latest");
  report.add_option("--out", options->out, "write the report to FILE")
      ->transform(scenario::with_home)
      ->type_name("FILE")
      ->default_str("report.html in the run's folder");
  add_duration(report, "--around", options->around,
               "show the details of a long run around this time, instead of its failure or end");
  report.add_flag("--json", options->json, "print the report's data as JSON instead");
  return [options] { return commands::report(*options); };
}

Command declare_serve(CLI::App& serve) {
  auto options = std::make_shared<web::ServeOptions>();
  serve.add_option("DIR", options->runs, "the folder that holds the runs")->capture_default_str();
  add_port(serve, options->port);
  return [options] { return web::serve(*options); };
}

Command declare_play(CLI::App& play) {
  auto options = std::make_shared<web::PlayOptions>();
  options->commit = commands::built_from();
  const auto add = [&](const char* name, auto& number, const char* help,
                       const CLI::Validator& range) {
    play.add_option(name, number, help)->check(range)->type_name("N")->capture_default_str();
  };
  add("--nodes", options->nodes, "the number of nodes", whole_number(1, 15));
  add("--rate", options->rate, "client operations per second; 0: none", whole_number(0, 1000));
  add("--seed", options->seed, "the random seed", any_seed());
  play.add_flag("--simulate", options->simulate,
                "run a deterministic simulation: pause, step, change speed");
  play.add_option("--out", options->out, "output folder for runs (default: runs)")
      ->transform(scenario::with_home)
      ->type_name("DIR");
  add_port(play, options->port);
  return [options] { return web::play(*options); };
}

Command declare_ls(CLI::App& ls) {
  auto options = std::make_shared<commands::LsOptions>();
  ls.add_option("DIR", options->folder, "a folder of scenarios, or of runs")
      ->transform(or_shipped())
      ->default_str("scenarios, else runs, else the shipped scenarios");
  ls.add_option("--tag", options->tags, "only scenarios with one of these tags")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("TAGS");
  add_no_color(ls, options->no_color);
  ls.footer("Exit codes: 0, or 4 if there is no such folder or all its runs are too new.");
  return [options] { return commands::ls(*options); };
}

Command declare_kinds(CLI::App& kinds) {
  auto sources = std::make_shared<std::vector<std::string>>();
  kinds.add_option("KIND", *sources, "kind names or kind files")->default_str("all built-in kinds");
  CLI::Option* verify =
      kinds.add_flag("--verify")
          ->disable_flag_override()
          ->description("execute each kind: smoke-test a server, check others for determinism");
  auto nodes = std::make_shared<unsigned>(3);
  kinds.add_option("--nodes", *nodes, "with --verify: the size of the cluster (default: 3)")
      ->check(whole_number(3, scenario::kMaxNodes))
      ->type_name("N")
      ->needs(verify);
  CLI::Option* simulate = kinds.add_flag("--simulate")
                              ->disable_flag_override()
                              ->description("with --verify: run a server's steps in virtual time")
                              ->needs(verify);
  return
      [=] { return commands::kinds(*sources, verify->count() > 0, *nodes, simulate->count() > 0); };
}

Command declare_step(CLI::App& step) {
  auto o = std::make_shared<commands::StepOptions>();
  CLI::Option* text =
      step.add_option("STEP", o->step, "a step of a scenario, or a list of them, in YAML");
  step.add_flag("--end", o->ends_test, "the test $SQUALL_TEST has ended: heal its faults")
      ->excludes(text);
  step.add_flag("--json", o->json, "print the nodes, the leader and what was observed as JSON");
  return [o] { return commands::step(*o); };
}

Command declare_test(CLI::App& test) {
  auto options = std::make_shared<commands::TestOptions>();
  CLI::Option* all = test.add_flag(
      "--all", options->all, "also run the slow tests: sanitizers, mutants, the page in a browser");
  test.add_option("--part", options->part,
                  "run one part of --all, or with `slice` those that CI runs for this commit")
      ->type_name("NAME")
      ->excludes(all);
  test.prefix_command();
  test.footer("Further arguments go to ctest: squall test -R election, or -L FOLDER");
  return [options, &test] {
    options->ctest = test.remaining();
    return commands::test(*options);
  };
}

}  // namespace

Command add_commands(CLI::App& app, const std::vector<std::string>& after_dashes) {
  std::map<const CLI::App*, Command> declared;
  const auto add = [&](const char* name, const char* description, const auto& declare) {
    CLI::App* command = app.add_subcommand(name, description)->group("Commands");
    add_log_level(*command);
    declared[command] = declare(*command);
  };
  add("run", "run scenarios, on real processes or simulated", declare_run);
  add("soak", "run random scenarios, and shrink one that fails", declare_soak);
  add("logs", "print the events of a run as one timeline", declare_logs);
  add("sweep", "inject a power loss at every disk operation of a run", declare_sweep);
  add("shrink", "minimize a failing scenario", declare_shrink);
  add("confirm", "show with 99% confidence that a bug is fixed", declare_confirm);
  add("merge", "merge the results of a sharded soak", declare_merge);
  add("validate", "check scenario and kind files without running them", declare_validate);
  add("explain", "explain a check, or a keyword of a scenario or kind file", declare_explain);
  add("check", "recheck a finished run from its folder", declare_check);
  add("check-history", "check any client history for linearizability", declare_check_history);
  add("debug", "replay a simulated run, stop it, and look inside",
      [&](CLI::App& debug) { return declare_debug(debug, after_dashes); });
  add("report", "write an HTML report of a run", declare_report);
  add("serve", "browse and compare runs in a browser", declare_serve);
  add("play", "inject faults interactively from a browser", declare_play);
  add("step", "take a step from inside one of your tests", declare_step);
  add("ls", "list scenarios with their tags and expected time, or runs", declare_ls);
  add("kinds", "list the implementations that squall can test", declare_kinds);
  add("test", "run squall's own tests", declare_test);
  return [&app, declared] { return declared.at(app.get_subcommands().front())(); };
}

}  // namespace command_line
