// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/server_commands.h"

#include <algorithm>
#include <sstream>
#include <stdexcept>

#include <fmt/format.h>

#include "node/hosts/program/other_user.h"
#include "proxy/wire/strings.h"

namespace node {
namespace {

// The word "root" inside a path says nothing about the user.
bool may_refuse_root(std::string_view printed) {
  const std::string output = squall::lower_case(printed);
  constexpr std::array kWords{" root",     "\"root\"",     "'root'",
                              "superuser", "unprivileged", "non-root"};
  return std::ranges::any_of(kWords, [&output](const char* word) { return output.contains(word); });
}

// The script of `sh -c` may name programs that only the user's PATH has. Only their folders are
// added to `path`, because any change of the environment can change a simulated run.
std::string path_for_script(const ServerSpec::Command& command, std::string path,
                            const std::string& users_path) {
  const auto shell = std::ranges::adjacent_find(command, [](const auto& word, const auto& next) {
    return word.ends_with("sh") && next == "-c";
  });
  if (command.end() - shell < 3) return path;
  std::string script = shell[2];
  std::ranges::replace_if(
      script, [](char c) { return std::string_view(";&|()`'\"").contains(c); }, ' ');
  std::istringstream words(script);
  for (std::string word; words >> word;) {
    if (!find_program(word, path, "/").empty()) continue;
    const std::filesystem::path found = find_program(word, users_path, "/");
    if (!found.empty()) path += ':' + found.parent_path().string();
  }
  return path;
}

}  // namespace

ServerCommands::ServerCommands(Site& site, const ServerSpec& spec, const ServerFolder& folder,
                               const ServerSettings& settings, std::uint64_t nodes,
                               Inherits inherits, const AddressBook& addresses,
                               std::string why_no_host_names)
    : site_(site),
      addresses_(addresses),
      spec_(spec),
      folder_(folder),
      inherits_(std::move(inherits)),
      placeholders_{settings,
                    nodes,
                    {},
                    folder.work(),
                    folder.config(),
                    spec.here,
                    std::move(why_no_host_names)} {
  placeholders_.address = [&addresses](raft::NodeId node) { return addresses.address_of(node); };
  placeholders_.layout = spec.layout;
  if (!spec.user.empty() && runs_as_root()) user_ = find_user(spec.user);
}

void ServerCommands::configure(std::vector<raft::NodeId> members) {
  placeholders_.members = std::move(members);
  for (const auto& [name, text] : spec_.files)
    folder_.write_config(name, fill(text));
  if (user_ && !user_->is_mapped) folder_.give_to(user_->uid, user_->gid);
}

WatchedProcess::Plan ServerCommands::in_work_folder(std::string_view what,
                                                    const ServerSpec::Command& command) const {
  return as_server(plan_for(what, command, folder_.work()));
}

WatchedProcess::Plan ServerCommands::in_config_folder(std::string_view what,
                                                      const ServerSpec::Command& command) const {
  return as_server(plan_for(what, command, folder_.config()));
}

WatchedProcess::Plan ServerCommands::driver() const {
  ServerSpec::Command command = spec_.driver;
  for (std::string& word : command) {
    const bool is_list = word.contains("{member") || word.contains("{peer");
    if (addresses_.has_remote_drivers && !is_list)
      word = squall::replaced(word, "{address}", addresses_.address_of(kMirror));
  }
  WatchedProcess::Plan plan = plan_for("the driver", command, folder_.config());
  plan.options.errors = ProgramOptions::Errors::own_pipe;
  return plan;
}

WatchedProcess::Plan ServerCommands::decoder() const {
  WatchedProcess::Plan plan = plan_for("the decoder", spec_.wire.decoder, folder_.config());
  plan.options.errors = ProgramOptions::Errors::own_pipe;
  plan.options.site = &site_of_this_process();
  plan.options.grace_seconds = 0;
  plan.options.keeper_name = kKeeperOfDecoder;
  return plan;
}

WatchedProcess::Plan ServerCommands::test(const ServerSpec::Command& command) const {
  Variables stated;
  auto word = command.begin();
  for (; word != command.end() && is_assignment(*word); ++word)
    stated[word->substr(0, word->find('='))] = word->substr(word->find('=') + 1);
  WatchedProcess::Plan plan = plan_for("the test", {word, command.end()}, folder_.work(), stated);
  plan.options.errors = ProgramOptions::Errors::in_output;
  return plan;
}

ServerSpec::Command ServerCommands::with_folders(const ServerSpec::Command& command,
                                                 const std::vector<raft::NodeId>& states) const {
  constexpr std::string_view kShared = "{shared}";
  constexpr std::string_view kStates = "{states}";
  ServerSpec::Command filled;
  for (std::string word : command) {
    if (word.contains(kShared)) word = squall::replaced(word, kShared, folder_.shared().native());
    if (states.empty() || !word.contains(kStates)) {
      filled.push_back(std::move(word));
      continue;
    }
    for (const raft::NodeId node : states)
      filled.push_back(squall::replaced(word, kStates, folder_.work_of(node).native()));
  }
  return filled;
}

Placeholders ServerCommands::with_shared() const {
  Placeholders values = placeholders_;
  values.shared = [this] { return folder_.shared().string(); };
  return values;
}

std::string ServerCommands::fill(std::string_view text) const {
  return site_.as_seen(with_shared().fill(text));
}

std::string ServerCommands::program_of(const ServerSpec::Command& command) const {
  return placeholders_.fill(command.front());
}

std::string ServerCommands::advice_on_root(const OutputTail& output) const {
  if (user_ || !runs_as_root() || !may_refuse_root(output.first_and_last_lines())) return {};
  return ". If it refuses to run as root, add `user: nobody` to the kind's file";
}

WatchedProcess::Plan ServerCommands::as_server(WatchedProcess::Plan plan) const {
  plan.options.errors = ProgramOptions::Errors::in_output;
  plan.options.user = user_;
  if (!user_) return plan;
  for (const char* name : {"USER", "LOGNAME"})
    plan.options.environment.try_emplace(name, spec_.user);
  return plan;
}

WatchedProcess::Plan ServerCommands::plan_for(std::string_view what,
                                              const ServerSpec::Command& command,
                                              const std::filesystem::path& folder,
                                              Variables stated) const {
  if (command.empty()) throw std::runtime_error(fmt::format("{} has no command", what));
  WatchedProcess::Plan plan{.folder = folder};
  plan.options.site = &site_;
  const Placeholders values = with_shared();
  for (const std::string& word : command) {
    const bool is_several = !plan.command.empty() &&
                            (word.starts_with("{peer_args:") || word.starts_with("{member_args:"));
    if (!is_several) plan.command.push_back(values.fill(word));
    std::istringstream words(is_several ? values.fill(word) : "");
    for (std::string one; words >> one;)
      plan.command.push_back(one);
  }
  plan.options.inherits = inherits_;
  Variables& environment = plan.options.environment;
  stated.insert(spec_.environment.begin(), spec_.environment.end());
  for (const auto& [name, value] : stated)
    environment[name] = values.fill(value);
  // The user's PATH chooses the program, even if the program does not inherit it.
  const std::string folders =
      environment.contains("PATH") ? environment["PATH"] : search_path_with(spec_.path);
  const bool inherits_path = matches_variable(inherits_, "PATH");
  const std::string fixed = fmt::format("{}:{}", kFixedPath, spec_.path);
  environment.try_emplace("PATH",
                          inherits_path ? folders : path_for_script(command, fixed, folders));
  const std::string name = plan.command[0];
  plan.command[0] = find_program(name, folders, folder);
  if (!plan.command[0].empty()) return plan;
  const bool is_path = name.contains('/');
  throw std::runtime_error(
      fmt::format("cannot run {}: '{}' is {}", what, name,
                  is_path ? "not an executable file" : "not installed, or not in PATH"));
}

}  // namespace node
