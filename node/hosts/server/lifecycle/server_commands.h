// SPDX-License-Identifier: Apache-2.0
// Turns the commands and files of a server's kind into those of one node: it fills in their
// placeholders, and finds their programs.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/hosts/server/lifecycle/placeholders.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/lifecycle/watched_process.h"
#include "node/protocol/server_spec.h"

namespace node {

class ServerCommands {
 public:
  ServerCommands(Site& site, const ServerSpec& spec, const ServerFolder& folder,
                 const ServerSettings& settings, std::uint64_t nodes, Inherits inherits,
                 const AddressBook& addresses, std::string why_no_host_names);

  Site& site() const { return site_; }

  // Sets the members with which the server starts, and writes the kind's files.
  void configure(std::vector<raft::NodeId> members);
  const std::vector<raft::NodeId>& members() const { return placeholders_.members; }
  const AddressBook& addresses() const { return addresses_; }
  const NodeLayout& layout() const { return spec_.layout; }

  // These throw if the program is not there. `what` names the command in that error.
  WatchedProcess::Plan in_work_folder(std::string_view what,
                                      const ServerSpec::Command& command) const;
  WatchedProcess::Plan in_config_folder(std::string_view what,
                                        const ServerSpec::Command& command) const;
  WatchedProcess::Plan driver() const;
  WatchedProcess::Plan decoder() const;
  // The command may begin with words NAME=VALUE, as in a shell.
  WatchedProcess::Plan test(const ServerSpec::Command& command) const;

  // Fills in {shared}, and repeats a word with {states} for each of these nodes. The commands of
  // actions, recoveries, steps and the final check get that even for ${shared}.
  ServerSpec::Command with_folders(const ServerSpec::Command& command,
                                   const std::vector<raft::NodeId>& states = {}) const;

  // The text with all its placeholders, as the server sees them.
  std::string fill(std::string_view text) const;
  std::string program_of(const ServerSpec::Command& command) const;
  // For the end of an error about a command with this output, if that may have refused root.
  std::string advice_on_root(const OutputTail& output) const;

 private:
  Placeholders with_shared() const;
  WatchedProcess::Plan as_server(WatchedProcess::Plan plan) const;
  WatchedProcess::Plan plan_for(std::string_view what, const ServerSpec::Command& command,
                                const std::filesystem::path& folder, Variables stated = {}) const;

  Site& site_;
  const AddressBook& addresses_;
  const ServerSpec& spec_;
  const ServerFolder& folder_;
  Inherits inherits_;
  Placeholders placeholders_;
  std::optional<OtherUser> user_;
};

}  // namespace node
