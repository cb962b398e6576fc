// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/node_dirs.h"

#include <algorithm>
#include <cstdlib>
#include <sstream>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/user_tests/runner_settings.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"

namespace cluster {
namespace {

void add_folders(const std::string& with_colons, std::vector<std::string>& paths) {
  std::istringstream folders(with_colons);
  for (std::string folder; std::getline(folders, folder, ':');)
    paths.push_back(folder);
}

// The user has named these, in a word or in the value of a flag or a variable.
void add_paths_of_tests(const scenario::TestsSpec& tests, const scenario::NodeKind& kind,
                        std::vector<std::string>& paths) {
  std::vector<std::string> named;
  for (const scenario::TestCommand& command : tests.commands) {
    for (const std::string& word : command.words)
      add_folders(
          scenario::with_here(word.substr(word.starts_with('/') ? 0 : word.find('=') + 1), kind),
          named);
  }
  for (const auto& [name, value] : kind.server().spec.environment)
    add_folders(scenario::with_here(value, kind), named);
  for (const auto& [name, value] : node::toolchain_variables(node::exported_variables()))
    add_folders(value, paths);
  for (const std::string& path : named)
    paths.insert(paths.end(), {path, std::filesystem::path(path).parent_path()});
}

}  // namespace

scenario::Scenario with_client_host(scenario::Scenario scenario) {
  if (!scenario.tests) return scenario;
  scenario::NodeSettings settings = scenario.cluster.settings;
  scenario::NodeKind kind = scenario::kind_of(settings);
  scenario::ServerKind& server = kind.as_server();
  server.spec = {.environment = server.spec.environment,
                 .layout = server.spec.layout,
                 .aliases = scenario.tests->aliases};
  server.spec.has_template = std::ranges::any_of(scenario.tests->commands, [](const auto& command) {
    return command.role() != scenario::TestRole::plain;
  });
  if (node::can_move_paths()) server.spec.private_dirs = {"/tmp"};
  // A script calls the user's tools.
  server.process.inherits.emplace_back("PATH");
  settings.kind = std::move(kind);
  scenario.cluster.node_settings[node::kClientHost] = std::move(settings);
  return scenario;
}

node::PrivateDirs private_dirs_of(const scenario::Scenario& scenario, raft::NodeId node) {
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(scenario.cluster, node));
  node::PrivateDirs own{kind.server().spec.private_dirs, {kind.folder}};
  if (own.dirs.empty()) return {};
  for (const scenario::NodeKind::Words* command : scenario::all_commands(kind)) {
    if (!command->empty()) own.visible.push_back(command->front());
  }
  for (const std::filesystem::path& folder : scenario::extra_program_folders())
    own.visible.push_back(folder);
  const auto stated = kind.server().spec.environment.find("PATH");
  add_folders(
      stated != kind.server().spec.environment.end() ? stated->second : node::search_path_with({}),
      own.visible);
  if (const char* temporary = std::getenv("TMPDIR")) own.visible.emplace_back(temporary);
  if (node == node::kClientHost) add_paths_of_tests(scenario.tests.value(), kind, own.visible);
  std::erase_if(own.visible, [](const std::string& path) {
    std::error_code unreadable;
    return !path.starts_with('/') || !std::filesystem::exists(path, unreadable);
  });
  return own;
}

std::vector<std::string> all_private_dirs(const scenario::Scenario& scenario, raft::NodeId node) {
  if (node == node::kClientHost) return {};  // its own are not on its disk
  std::vector<std::string> dirs = private_dirs_of(scenario, node).dirs;
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario))
    std::ranges::copy(kind->server().spec.private_dirs, std::back_inserter(dirs));
  return dirs;
}

}  // namespace cluster
