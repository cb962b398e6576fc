// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/node_dirs.h"

#include <algorithm>
#include <sstream>

#include "node/hosts/binary/server_machine.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"

namespace cluster {
namespace {

void add_folders(const std::string& with_colons, std::vector<std::string>& paths) {
  std::istringstream folders(with_colons);
  for (std::string folder; std::getline(folders, folder, ':');)
    paths.push_back(folder);
}

}  // namespace

node::PrivateDirs private_dirs_of(const scenario::Scenario& scenario, raft::NodeId node) {
  const scenario::NodeKind& kind = scenario::kind_of(scenario::settings_of(scenario.cluster, node));
  node::PrivateDirs own{kind.server.private_dirs, {kind.folder}};
  if (own.dirs.empty()) return {};
  for (const scenario::NodeKind::Words* command : scenario::all_commands(kind)) {
    if (!command->empty()) own.visible.push_back(command->front());
  }
  for (const std::filesystem::path& folder : scenario::extra_program_folders())
    own.visible.push_back(folder);
  const auto stated = kind.server.environment.find("PATH");
  add_folders(stated != kind.server.environment.end() ? stated->second : node::search_path_with({}),
              own.visible);
  std::erase_if(own.visible, [](const std::string& path) {
    std::error_code unreadable;
    return !path.starts_with('/') || !std::filesystem::exists(path, unreadable);
  });
  return own;
}

std::vector<std::string> all_private_dirs(const scenario::Scenario& scenario, raft::NodeId node) {
  std::vector<std::string> dirs = private_dirs_of(scenario, node).dirs;
  for (const scenario::NodeKind* kind : scenario::kinds_of(scenario))
    std::ranges::copy(kind->server.private_dirs, std::back_inserter(dirs));
  return dirs;
}

}  // namespace cluster
