// SPDX-License-Identifier: Apache-2.0
// The parts of the command line that several commands share.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "orchestrator/engine/suite/suite.h"
#include "orchestrator/search/shrink/investigation.h"

namespace CLI {
class App;
class Validator;
}  // namespace CLI

namespace command_line {

// The command to run after parsing. Each subcommand's callback sets it.
using Command = std::function<int()>;

CLI::Validator whole_number(std::uint64_t least, std::uint64_t most);
CLI::Validator any_seed();
CLI::Validator any_count();
// Replaces a path that does not exist by the shipped scenario or folder of that name.
CLI::Validator or_shipped();
CLI::App* add_command(CLI::App& app, const std::string& name, const std::string& description);
void add_log_level(CLI::App& app);
void add_no_color(CLI::App& app, bool& no_color);
void add_duration(CLI::App& app, const std::string& option,
                  std::optional<scenario::Duration>& duration, const std::string& help);
void add_set(CLI::App& command, std::vector<std::string>& overrides);
void add_simulate_and_output(CLI::App& app, engine::RunOptions& options);
void add_search(CLI::App& app, search::SearchOptions& options, bool shrinks);
// Call it after --kind was added. The flag becomes a part of the kind's name, which runs store.
void add_race(CLI::App& command);
std::string with_race(const CLI::App& command, const std::string& kind);
void add_known(CLI::App& command, engine::KnownFailures& known);
// Throws if an option of the command would take the next option as its value, as happens after an
// unset variable. `words` are the arguments from the name of the command on.
void refuse_missing_values(const CLI::App& app, const std::vector<std::string>& words);
void add_port(CLI::App& app, std::uint16_t& port);

// Each is defined beside its command, in NAME_options.cpp.
void add_run(CLI::App& app, Command& chosen);
void add_soak(CLI::App& app, Command& chosen);
void add_sweep(CLI::App& app, Command& chosen);
void add_shrink(CLI::App& app, Command& chosen);
void add_confirm(CLI::App& app, Command& chosen);
void add_merge(CLI::App& app, Command& chosen);
void add_validate(CLI::App& app, Command& chosen);
void add_explain(CLI::App& app, Command& chosen);
void add_check(CLI::App& app, Command& chosen);
void add_check_history(CLI::App& app, Command& chosen);
void add_logs(CLI::App& app, Command& chosen);
void add_debug(CLI::App& app, Command& chosen, const std::vector<std::string>& after_dashes);
void add_report(CLI::App& app, Command& chosen);
void add_serve(CLI::App& app, Command& chosen);
void add_play(CLI::App& app, Command& chosen);
void add_ls(CLI::App& app, Command& chosen);
void add_kinds(CLI::App& app, Command& chosen);
void add_test(CLI::App& app, Command& chosen);

}  // namespace command_line
