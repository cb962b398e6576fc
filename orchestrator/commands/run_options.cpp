// SPDX-License-Identifier: Apache-2.0
// The options of `squall run`.
#include <CLI/CLI.hpp>

#include "orchestrator/commands/options.h"
#include "orchestrator/commands/run.h"
#include "orchestrator/report/terminal.h"
#include "orchestrator/scenario/writer.h"

namespace command_line {

namespace {

void add_suite_options(CLI::App& run, engine::RunOptions& options) {
  using Log = scenario::Scenario::LogNetwork;
  run.add_option("--jobs", options.jobs, "number of parallel runs")
      ->check(whole_number(1, 256))
      ->type_name("N");
  run.add_flag("--quiet", options.quiet, "print only the runs that do not pass, and their summary");
  run.add_option("--junit", options.junit, "write a JUnit report to FILE")->type_name("FILE");
  run.add_option("--markdown", options.markdown, "write the suite's summary to FILE")
      ->type_name("FILE");
  run.add_option_function<std::string>(
         "--log-network",
         [&options](const std::string& word) {
           options.log_network = word == "all" ? Log::all : Log::capped;
         },
         "log every message (all), or omit deliveries after 16 MiB of lines (capped)")
      ->check(CLI::IsMember({"all", "capped"}).description(""))
      ->type_name("WHICH");
  run.add_flag_callback(
      "--pcap", [&options] { options.log_network = Log::pcap; },
      "capture server traffic to nodes/n1.pcap, ..., for Wireshark");
  options.annotate = report::is_on_github_actions();
}

}  // namespace

Command declare_run(CLI::App& run) {
  auto options = std::make_shared<engine::RunOptions>();
  run.add_option("SCENARIO", options->paths,
                 "scenario files, folders with .yaml files, or names of built-in scenarios. "
                 "A --test that takes steps needs none")
      ->transform(or_shipped());
  run.add_option("--filter", options->filter,
                 "only scenarios whose path or name has a word starting with TEXT")
      ->type_name("TEXT");
  run.add_option("--tag", options->tags, "only scenarios with one of these tags: safety,reads")
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("TAGS");
  run.add_option("--seed", options->seed, "override the scenario's seed")
      ->check(any_seed())
      ->type_name("N");
  run.add_option("--repeat", options->repeat, "run each scenario N times, with consecutive seeds")
      ->check(any_count())
      ->type_name("N");
  run.add_flag("--until-fail", options->until_fail, "repeat until a run does not pass");
  run.add_flag("--fail-fast", options->fail_fast, "start no more runs after the first failure");
  add_duration(run, "--time-limit", options->time_limit, "override the scenario's time limit",
               scenario::kShortestTimeLimit, scenario::kLongestTimeLimit);
  add_set(run, options->overrides, /*compares=*/true);
  auto tests = std::make_shared<scenario::TestOptions>();
  add_tests(run, *tests);
  add_suite_options(run, *options);
  add_known(run, options->known);
  add_simulate_and_output(run, *options);
  const CLI::Option* list =
      run.add_flag("--list")->description("print the path of each chosen scenario, and run none");
  run.callback([options, tests] {
    if (options->paths.empty() && tests->commands.empty()) throw CLI::RequiredError("SCENARIO");
  });
  return [options, tests, list] {
    if (!tests->commands.empty())
      options->overrides.push_back("tests=" + scenario::write_inline(tests->tree()));
    return list->count() > 0 ? commands::list_chosen(*options) : commands::run(*options);
  };
}

}  // namespace command_line
