// SPDX-License-Identifier: Apache-2.0
// The parts of the command line that main.cpp and check_options.cpp share.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

namespace CLI {
class App;
class Validator;
}  // namespace CLI

namespace command_line {

// The command to run after parsing. Each subcommand's callback sets it.
using Command = std::function<int()>;

CLI::Validator whole_number(std::uint64_t least, std::uint64_t most);
CLI::App* add_command(CLI::App& app, const std::string& name, const std::string& description);
void add_no_color(CLI::App& app, bool& no_color);

void add_check(CLI::App& app, Command& chosen);
void add_check_history(CLI::App& app, Command& chosen);
void add_kinds(CLI::App& app, Command& chosen);

}  // namespace command_line
