// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/server_commands.h"

#include <stdexcept>

#include <fmt/format.h>

namespace node {

ServerCommands::ServerCommands(const ServerSpec& spec, const ServerFolder& folder,
                               const ServerSettings& settings, std::uint64_t nodes)
    : spec_(spec), folder_(folder), placeholders_{settings,      nodes,           {},
                                                  folder.work(), folder.config(), spec.here} {}

void ServerCommands::configure(std::vector<raft::NodeId> members) {
  placeholders_.members = std::move(members);
  for (const auto& [name, text] : spec_.files)
    folder_.write_config(name, placeholders_.fill(text));
}

WatchedProcess::Plan ServerCommands::in_work_folder(std::string_view what,
                                                    const ServerSpec::Command& command) const {
  WatchedProcess::Plan plan = plan_for(what, command, folder_.work());
  plan.options.errors = ProgramOptions::Errors::in_output;
  plan.watched_texts = {spec_.processes.front().ready_text, spec_.left_text};
  return plan;
}

WatchedProcess::Plan ServerCommands::driver() const {
  WatchedProcess::Plan plan = plan_for("the driver", spec_.driver, folder_.config());
  plan.options.errors = ProgramOptions::Errors::own_pipe;
  return plan;
}

std::string ServerCommands::program_of(const ServerSpec::Command& command) const {
  return placeholders_.fill(command.front());
}

WatchedProcess::Plan ServerCommands::plan_for(std::string_view what,
                                              const ServerSpec::Command& command,
                                              const std::filesystem::path& folder) const {
  if (command.empty()) throw std::runtime_error(fmt::format("{} has no command", what));
  WatchedProcess::Plan plan{.folder = folder};
  for (const std::string& word : command)
    plan.command.push_back(placeholders_.fill(word));
  auto& environment = plan.options.environment;
  environment["PATH"] = search_path_with(spec_.path);
  for (const auto& [name, value] : spec_.environment)
    environment[name] = placeholders_.fill(value);
  const std::string name = plan.command[0];
  plan.command[0] = find_program(name, environment["PATH"], folder);
  if (!plan.command[0].empty()) return plan;
  const bool is_path = name.find('/') != std::string::npos;
  throw std::runtime_error(
      fmt::format("cannot run {}: '{}' is {}", what, name,
                  is_path ? "no executable file" : "not installed, or not in PATH"));
}

}  // namespace node
