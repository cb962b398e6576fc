// SPDX-License-Identifier: Apache-2.0
// The parts of the command line that several commands share.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/scenario/test_keys.h"
#include "orchestrator/search/shrink/investigation.h"

namespace CLI {  // NOLINT(readability-identifier-naming): the name of the library
class App;
class Validator;
}  // namespace CLI

namespace command_line {

// Runs a command with the options that were parsed, and returns its exit code.
using Command = std::function<int()>;

CLI::Validator whole_number(std::uint64_t least, std::uint64_t most);
CLI::Validator any_seed();
CLI::Validator any_count();
// Replaces a path that does not exist by the shipped scenario or folder of that name.
CLI::Validator or_shipped();
void add_log_level(CLI::App& app);
void add_no_color(CLI::App& app, bool& no_color);
void add_duration(CLI::App& app, const std::string& option,
                  std::optional<scenario::Duration>& duration, const std::string& help,
                  scenario::Duration least = std::chrono::milliseconds(1),
                  scenario::Duration most = std::chrono::hours(240));
// --set and --kind. With `compares` they take several values, see engine/suite/variants.h.
void add_set(CLI::App& command, std::vector<std::string>& overrides, bool compares = false);
void add_simulate_and_output(CLI::App& app, engine::RunOptions& options);
void add_search(CLI::App& app, search::SearchOptions& options, bool shrinks);
// Call it after --kind was added. The flag becomes a part of the kind's name, which runs store.
void add_race(CLI::App& command);
std::string with_race(const CLI::App& command, const std::string& kind);
void add_tests(CLI::App& command, scenario::TestOptions& tests);
void add_known(CLI::App& command, engine::KnownFailures& known);
// Throws if an option of the command would take the next option as its value, as happens after an
// unset variable. `words` are the arguments from the name of the command on.
void refuse_missing_values(const CLI::App& app, const std::vector<std::string>& words);
void add_port(CLI::App& app, std::uint16_t& port);

// Each adds the options of one command. They have so many that they are in NAME_options.cpp.
Command declare_run(CLI::App& run);
Command declare_soak(CLI::App& soak);
Command declare_check_history(CLI::App& check);
Command declare_logs(CLI::App& logs);

// The result runs the command that `app` has parsed. It owns the values of all options, so it must
// exist during the parse.
Command add_commands(CLI::App& app, const std::vector<std::string>& after_dashes);

}  // namespace command_line
