// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/commands/options.h"

#include <algorithm>
#include <cctype>
#include <limits>
#include <map>

#include <CLI/CLI.hpp>
#include <fmt/format.h>

#include "orchestrator/built_from.h"
#include "orchestrator/engine/output/output_file.h"
#include "orchestrator/scenario/files.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/scenario/writer.h"
#include "proxy/edge/diagnostics.h"
#include "proxy/wire/numbers.h"

namespace command_line {

namespace {

const std::map<std::string, engine::Keep> kKeep = {{"always", engine::Keep::always},
                                                   {"failed", engine::Keep::failed},
                                                   {"never", engine::Keep::never}};

// Durations are spelled as in scenarios: "250ms".
scenario::Duration duration_from(const std::string& option, const std::string& text,
                                 scenario::Duration least, scenario::Duration most) {
  // The hint for scenarios is in milliseconds, but these options take seconds or more.
  if (!text.empty() && text.find_first_not_of("0123456789.") == std::string::npos)
    throw CLI::ValidationError(option, fmt::format("a duration needs a unit: {}s", text));
  const squall::Result<scenario::Duration> duration = scenario::parse_duration(text, least, most);
  if (!duration) throw CLI::ValidationError(option, duration.error());
  return *duration;
}

// `run` and `soak` share these options.
template <class Options>
CLI::Option* add_simulate(CLI::App& app, Options& options) {
  app.footer(
      "This command executes the program or library of each kind that its input names,\n"
      "with your privileges. Review untrusted scenario and kind files first.\n\n" +
      app.get_footer());
  CLI::Option* simulate =
      app.add_flag("--simulate", options.simulate,
                   "run a deterministic simulation in virtual time: same seed, same run");
  app.add_flag("--encoded", options.encoded,
               "with --simulate: nodes serialize their messages, as real ones do")
      ->needs(simulate);
  return simulate;
}
template <class Options>
void add_output(CLI::App& app, Options& options, const std::string& default_keep) {
  options.commit = commands::built_from();
  app.add_option("--out", options.out, "output folder for runs")
      ->transform(scenario::with_home)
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
               "print events as JSON lines on stdout, and the report on stderr");
}

}  // namespace

// CLI11 itself would accept -1 as the largest number.
CLI::Validator whole_number(std::uint64_t least, std::uint64_t most) {
  return {[least, most](const std::string& text) {
            const auto number = squall::parse_number<std::uint64_t>(text);
            const bool good = number && *number >= least && *number <= most;
            return good ? "" : fmt::format("must be a whole number from {} to {}", least, most);
          },
          ""};
}

CLI::Validator any_seed() {
  return whole_number(0, std::numeric_limits<std::uint64_t>::max());
}

CLI::Validator any_count() {
  return whole_number(1, std::numeric_limits<unsigned>::max());
}

void add_duration(CLI::App& app, const std::string& option,
                  std::optional<scenario::Duration>& duration, const std::string& help,
                  scenario::Duration least, scenario::Duration most) {
  app.add_option_function<std::string>(
         option,
         [=, &duration](const std::string& text) {
           duration = duration_from(option, text, least, most);
         },
         help)
      ->type_name("DURATION");
}

CLI::Validator or_shipped() {
  return {[](std::string& path) {
            path = scenario::or_shipped(path);
            return path.starts_with(scenario::kBuiltIn)
                       ? "squall has no " + path + "; `squall ls builtin:all` lists the names"
                       : "";
          },
          ""};
}

void add_log_level(CLI::App& app) {
  const auto set = [](const std::string& name) {
    const squall::Result<void> known = proxy::diagnostics::set_level(name);
    if (!known) throw CLI::ValidationError("--log-level", known.error());
  };
  app.add_option_function<std::string>("--log-level", set, proxy::diagnostics::kLevelHelp)
      ->type_name("LEVEL");
}

void add_no_color(CLI::App& app, bool& no_color) {
  app.add_flag("--no-color", no_color, "disable colours (or set NO_COLOR)");
}

void add_set(CLI::App& command, std::vector<std::string>& overrides, bool compares) {
  command
      .add_option(
          "--set", overrides,
          compares ? "override a scenario variable, or a key such as cluster.nodes; a list "
                     "compares its values: 'cluster.election_timeout={min: 1s, max: 2s},{min: 2s, "
                     "max: 4s}'"
                   : "override a scenario variable, or a key such as cluster.nodes")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  const auto value_of_kind = [&command](const std::string& kind) {
    const auto found = scenario::find_kind(with_race(command, kind));
    if (const auto* errors = std::get_if<scenario::Errors>(&found)) {
      const scenario::Error& first = errors->front();
      throw CLI::ValidationError("--kind", first.file.empty() ? first.message : first.text());
    }
    const std::string& source = std::get<scenario::NodeKind>(found).source;
    // The value of --set is YAML.
    const bool is_plain = std::ranges::all_of(source, [](unsigned char c) {
      return std::isalnum(c) != 0 || c == '/' || c == '.' || c == '_' || c == '-';
    });
    const scenario::YamlNode value{
        .kind = scenario::YamlNode::Kind::scalar, .text = source, .quoted = !is_plain};
    return value.quoted ? scenario::write_inline(value) : source;
  };
  const CLI::callback_t set_kinds = [&overrides, value_of_kind](const CLI::results_t& kinds) {
    std::string list;
    for (const std::string& kind : kinds)
      list += (list.empty() ? "" : ",") + value_of_kind(kind);
    overrides.push_back("cluster.kind=" + list);
    return true;
  };
  const std::string help = "the implementation to test: one of 'squall kinds', or its YAML file";
  CLI::Option* kind =
      command.add_option("--kind", set_kinds, help + (compares ? "; repeat it to compare" : ""));
  kind->type_name("KIND");
  if (compares) kind->take_all();
  add_race(command);
}

void add_tests(CLI::App& command, scenario::TestOptions& tests) {
  const auto add_commands = [&tests](const std::vector<std::string>& texts) {
    for (const std::string& text : texts) {
      if (const auto added = tests.add_command(text); !added)
        throw CLI::ValidationError("--test", added.error());
    }
  };
  CLI::Option* test = command.add_option_function<std::vector<std::string>>(
      "--test", add_commands, "run your own test against servers: a command, or a folder of them");
  test->type_name("COMMAND")->allow_extra_args(false);
  const auto is_alias = [](const std::string& text) {
    return std::string(!text.contains('=') ? "expected NAME=NODE" : "");
  };
  command.add_option("--alias", tests.aliases, "other host names for the tests: etcd0=n1,etcd1=n2")
      ->check(is_alias)
      ->delimiter(',')
      ->allow_extra_args(false)
      ->type_name("LIST")
      ->needs(test);
  add_duration(command, "--test-timeout", tests.timeout,
               "wait this long for a test after the last fault (default: 2m)",
               std::chrono::milliseconds(1), scenario::kLongestTestTimeout);
  command.get_option("--test-timeout")->needs(test);
}

void add_race(CLI::App& command) {
  command.add_flag("--race")
      ->description("for a lab solution: build with Go's race detector")
      ->needs("--kind");
}

std::string with_race(const CLI::App& command, const std::string& kind) {
  if (command.count("--race") == 0) return kind;
  if (!kind.starts_with("lab:") && !kind.starts_with("kvlab:"))
    throw CLI::ValidationError("--race", "it needs --kind lab:PATH or kvlab:PATH");
  return kind + " --race";
}

void add_search(CLI::App& app, search::SearchOptions& options, bool shrinks) {
  add_simulate(app, options);
  app.add_option("--jobs", options.jobs,
                 "number of parallel runs (default: adapt to the machine's load)")
      ->check(whole_number(1, 256))
      ->type_name("N");
  if (shrinks) {
    add_duration(app, "--shrink-for", options.shrink_for,
                 "time budget for investigating a failure (default: 90s; simulated server: 5m)");
    app.add_option("--confirm", options.confirm, "replay a shrunk failure N times on processes")
        ->check(whole_number(0, 1000))
        ->type_name("N")
        ->capture_default_str();
  }
  add_output(app, options, "failed");
}

void add_known(CLI::App& command, engine::KnownFailures& known) {
  using Add = std::function<squall::Result<void>(const std::string&)>;
  const auto add_list = [&command](const char* name, const char* type, const char* help,
                                   const Add& add) {
    const auto add_all = [name, add](const std::vector<std::string>& values) {
      for (const std::string& value : values) {
        if (const auto added = add(value); !added) throw CLI::ValidationError(name, added.error());
      }
      return true;
    };
    // Not an option of CLI11's for vectors, which would split "[a,b]" and drop empty values.
    command.add_option(name, CLI::callback_t(add_all), help)
        ->type_name(type)
        ->multi_option_policy(CLI::MultiOptionPolicy::TakeAll);
  };
  add_list("--known", "IDS", "report failures of these rules, but do not change the exit code",
           [&known](const std::string& ids) { return known.add_list(ids); });
  add_list("--known-panic", "TEXT", "the same for crashes whose panic or top frame contains TEXT",
           [&known](const std::string& text) { return known.add_panic(text); });
  add_list("--known-file", "FILE", "read known failures: one id or 'panic: TEXT' per line",
           [&known](const std::string& file) -> squall::Result<void> {
             const auto text = engine::text_of_file(scenario::with_home(file));
             if (!text) return squall::Error{fmt::format("cannot read '{}'", file)};
             const auto added = known.add_lines(*text);
             return added ? added : squall::Error{fmt::format("{}, {}", file, added.error())};
           });
}

void refuse_missing_values(const CLI::App& app, const std::vector<std::string>& words) {
  const auto named = app.get_subcommands(
      [&words](const CLI::App* command) { return command->get_name() == words.front(); });
  if (named.empty()) return;
  const auto option_named = [command = named.front()](const std::string& word) {
    return word.starts_with('-') ? command->get_option_no_throw(word) : nullptr;
  };
  for (std::size_t i = 1; i + 1 < words.size() && words[i] != "--"; ++i) {
    const CLI::Option* option = option_named(words[i]);
    if (option == nullptr || option->get_items_expected_min() == 0) continue;
    const std::string& name = words[i];
    const std::string& value = words[++i];
    const std::string type = option->get_type_name();
    const bool is_path = type.starts_with("FILE") || type.starts_with("DIR");
    if (option_named(value.substr(0, value.find('='))) != nullptr ||
        (is_path && value.starts_with("--")) || (type.starts_with("DIR") && value == "-")) {
      throw CLI::ValidationError(
          name,
          fmt::format("its value is missing before '{0}'. If that is the value, write {1}={0}",
                      value, name));
    }
  }
}

void add_port(CLI::App& app, std::uint16_t& port) {
  app.add_option("--port", port, "listen on this port of 127.0.0.1 (default: any free port)")
      ->check(whole_number(0, 65535))
      ->type_name("N");
}

void add_simulate_and_output(CLI::App& app, engine::RunOptions& options) {
  add_simulate(app, options);
  add_output(app, options, "always");
}

}  // namespace command_line
