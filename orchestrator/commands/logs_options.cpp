// SPDX-License-Identifier: Apache-2.0
// The options of `squall logs`.
#include <CLI/CLI.hpp>
#include <fmt/ranges.h>

#include "orchestrator/commands/logs.h"
#include "orchestrator/commands/options.h"

namespace command_line {
namespace {

void add_log_filters(CLI::App* logs, report::LogWords& words) {
  const auto add_list = [&](const char* name, std::vector<std::string>& list, const char* type,
                            const std::string& help) {
    logs->add_option(name, list, help)->delimiter(',')->type_name(type)->allow_extra_args(false);
  };
  add_list("--node", words.nodes, "NODES",
           "only these nodes, incarnations or processes: n1,n2.3,n3/sentinel");
  add_list("--event", words.events, "EVENTS", "only these events: role_changed,applied");
  add_list("--just", words.just, "TOPICS",
           fmt::format("only these topics: {}", fmt::join(report::topic_names(), ", ")));
  add_list("--ignore", words.ignore, "TOPICS", "exclude these topics");
  logs->add_option("--term", words.term, "only this term and the elections for it")->type_name("N");
  logs->add_option("--client", words.client, "only the operations of this client: c3")
      ->type_name("CLIENT");
  logs->add_option("--grep", words.grep, "only events whose text matches, as in grep -E")
      ->type_name("REGEX");
  logs->add_flag("-i,--ignore-case", words.ignores_case, "with --grep: ignore upper and lower case")
      ->needs("--grep");
  logs->add_option("--level", words.level, "only this level and above: debug, info, warn, error")
      ->type_name("LEVEL");
  logs->add_option("--field", words.fields,
                   "only events with this field, or a server's own: role=leader")
      ->type_name("KEY=VALUE")
      ->allow_extra_args(false);
}

}  // namespace

Command declare_logs(CLI::App& logs) {
  auto options = std::make_shared<commands::LogsOptions>();
  report::LogWords& words = options->words;
  logs.add_option("RUN", options->run, "the run's folder")
      ->default_str("the live run, or else runs/latest");
  add_log_filters(&logs, words);
  logs.add_option("--from", words.from, "start at this time: 0.8 (seconds) or 800ms")
      ->type_name("TIME");
  logs.add_option("--to", words.to, "stop at this time")->type_name("TIME");
  logs.add_option("--around", words.around,
                  "only the lines around an event (role_changed), a time (0.8) or a line "
                  "(nodes/n2.jsonl:723)")
      ->type_name("PLACE");
  logs.add_option("--context", options->context, "with --around: show N lines before and after")
      ->type_name("N")
      ->capture_default_str();
  logs.add_flag("--messages", words.messages,
                "include peer messages: sent, delayed, or dropped and by which fault");
  CLI::Option* columns =
      logs.add_flag("--columns", options->columns, "one column per node, abbreviated");
  CLI::Option* follow =
      logs.add_flag("--follow", options->follow, "follow a running cluster until the run ends");
  CLI::Option* json =
      logs.add_flag("--json", options->json, "print each event or answer as a JSON object")
          ->excludes(columns);
  logs.add_option("--why", options->why,
                  "explain the outages, the leaders, a node's catch-ups (n3), an election "
                  "(term=4), an entry (n2:17) or an operation (c3/12)")
      ->type_name("WHAT")
      ->excludes(columns)
      ->excludes(follow);
  logs.add_option("--format", options->format,
                  "export a trace for ShiViz (shiviz), ui.perfetto.dev (perfetto) or a database "
                  "(sqlite)")
      ->type_name("TOOL")
      ->check(CLI::IsMember({"shiviz", "perfetto", "sqlite"}).description(""))
      ->excludes(columns)
      ->excludes(follow)
      ->excludes(json);
  logs.add_option("--tail", options->tail, "only the last N of the chosen events")
      ->type_name("N")
      ->check(whole_number(0, 1'000'000'000))
      ->excludes("--around", "--why", "--format");
  logs.add_flag("--color", options->color, "use colours even if stdout is not a terminal");
  add_no_color(logs, options->no_color);
  logs.footer(
      "Exit codes: 0, or 4 if there is no such run, node, event or topic, or if\n"
      "nothing of the run can be read.");
  return [options, &logs] {
    const CLI::Option* own = logs.get_option_no_throw("--log-level");
    if (own && own->count() > 0 && options->words.level.empty())
      fmt::print(
          stderr,
          "squall logs: --log-level is for squall's own diagnostics; --level filters the events\n");
    return commands::logs(*options);
  };
}

}  // namespace command_line
