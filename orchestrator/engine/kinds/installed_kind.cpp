// SPDX-License-Identifier: Apache-2.0
// What a kind's file stands for on this machine: its programs, and their version. The answers are
// cached until a file changes, and forked workers keep the cache of their parent.
#include <algorithm>
#include <cctype>
#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <tuple>
#include <vector>

#include <fmt/format.h>
#include <sys/stat.h>

#include "orchestrator/engine/kinds/resolve.h"
#define XXH_INLINE_ALL
#include <xxhash.h>

#include "node/encoding/digest.h"
#include "node/hosts/program/program.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "proxy/edge/diagnostics.h"

namespace engine {
namespace {

constexpr std::chrono::seconds kVersionTimeout{10};
constexpr std::size_t kMaxVersionOutput = 1 << 16;
constexpr std::size_t kMaxVersionLength = 40;
// A smaller file may be a password, which its hash would give away.
constexpr std::uintmax_t kMinHashedArgument = 128;

// Empty if the file cannot be read.
std::string hash_of_file(const std::string& path) {
  struct stat status{};
  if (::stat(path.c_str(), &status) != 0) return {};
  static std::map<std::tuple<dev_t, ino_t, time_t, std::int64_t>, std::string> known;
  const auto [entry, is_new] = known.try_emplace(
      {status.st_dev, status.st_ino, status.st_ctim.tv_sec, status.st_ctim.tv_nsec});
  if (!is_new) return entry->second;
  proxy::diagnostics::info(fmt::format("hashes {:?}", path));
  std::ifstream file(path, std::ios::binary);
  XXH64_state_t state{};
  XXH64_reset(&state, 0);
  std::vector<char> part(1 << 16);
  while (file.read(part.data(), std::ssize(part)).gcount() > 0 && !cluster::Interrupts::has_come())
    XXH64_update(&state, part.data(), static_cast<std::size_t>(file.gcount()));
  if (file.eof()) entry->second = node::digest_text(XXH64_digest(&state));
  return entry->second;
}

// Those whose value is the same on all nodes.
node::Variables stated_variables(const scenario::NodeKind& kind) {
  node::Variables stated;
  for (const auto& [name, value] : kind.server().spec.environment) {
    std::string filled = scenario::with_here(value, kind);
    if (!filled.contains('{')) stated.emplace(name, std::move(filled));
  }
  return stated;
}

// As a node finds it; empty if it is missing.
std::string program_path(const std::string& word, const scenario::NodeKind& kind) {
  const node::Variables stated = stated_variables(kind);
  std::string folders = node::search_path_with({});
  for (const std::filesystem::path& folder : scenario::extra_program_folders())
    folders += ':' + folder.string();
  if (stated.contains("PATH")) folders = stated.at("PATH");
  return node::find_program(scenario::with_here(word, kind), folders, "/");
}

// Empty unless the word, or the value of its flag, is the absolute path of a file.
std::string argument_path(const std::string& word, const scenario::NodeKind& kind) {
  const std::string path =
      scenario::with_here(word.substr(word.starts_with('-') ? word.find('=') + 1 : 0), kind);
  std::error_code no_file;
  const std::uintmax_t size = std::filesystem::file_size(path, no_file);
  return path.starts_with('/') && !no_file && size >= kMinHashedArgument ? path : "";
}

// "3.4.23" of "etcd Version: 3.4.23", and "2.11.0-RC.1" of "nats-server: v2.11.0-RC.1".
std::string version_in(std::string_view output) {
  const auto is_digit = [output](std::size_t at) {
    return at < output.size() && std::isdigit(static_cast<unsigned char>(output[at])) != 0;
  };
  const auto is_part = [](unsigned char c) {
    return std::isalnum(c) != 0 || std::string_view(".+-~").contains(static_cast<char>(c));
  };
  for (std::size_t dot = 1; dot < output.size(); ++dot) {
    if (output[dot] != '.' || !is_digit(dot - 1) || !is_digit(dot + 1)) continue;
    std::size_t from = dot;
    while (from > 0 && is_digit(from - 1))
      --from;
    const std::string_view rest = output.substr(from, kMaxVersionLength);
    std::string version(rest.begin(), std::ranges::find_if_not(rest, is_part));
    version.erase(version.find_last_not_of(".+-~") + 1);
    return version;
  }
  return {};
}

// Empty unless the command succeeds. A binary that does not know the flag may start its server
// instead, so it gets its own folder and network namespace.
std::optional<std::string> output_in_isolation(const std::vector<std::string>& command,
                                               const scenario::NodeKind& kind) {
  const cluster::Interrupts interrupts;  // defers signals until the folder is removed
  proxy::diagnostics::info(fmt::format("querying the version of {:?}", command.front()));
  std::string output;
  bool has_succeeded = false;
  try {
    const ScratchFolder home("version");
    node::Program program(command, home.path() / "work",
                          {.errors = node::ProgramOptions::Errors::in_output,
                           .environment = stated_variables(kind),
                           .inherits = kind.process().inherits,
                           .grace_seconds = 0,
                           .is_offline = true});
    const auto deadline = std::chrono::steady_clock::now() + kVersionTimeout;
    while (!program.end() && output.size() < kMaxVersionOutput &&
           std::chrono::steady_clock::now() < deadline && !cluster::Interrupts::has_come())
      program.exchange(output, std::chrono::milliseconds(50));
    has_succeeded = program.end() && program.end()->exit_code == 0;
  } catch (const std::runtime_error& error) {
    proxy::diagnostics::info(error.what());
  }
  return has_succeeded ? std::optional(output) : std::nullopt;
}

// Nothing if it fails.
std::optional<std::string> output_of_version_command(const scenario::NodeKind& kind) {
  std::vector<std::string> command;
  for (const std::string& word : kind.process().version_command)
    command.push_back(scenario::with_here(word, kind));
  command.front() = program_path(command.front(), kind);
  if (command.front().empty()) return {};
  std::vector<std::string> key = command;
  for (const auto& [word, file] : files_of_kind(kind))
    key.push_back(file.xxh64);
  static std::map<std::vector<std::string>, std::optional<std::string>> known;
  const auto [entry, is_new] = known.try_emplace(std::move(key));
  if (is_new) entry->second = output_in_isolation(command, kind);
  return entry->second;
}

// Even an image without documentation keeps these files of dpkg, which go with their package.
bool is_package_installed(const std::string& package) {
  std::error_code no_dpkg;
  return std::ranges::any_of(
      std::filesystem::directory_iterator("/var/lib/dpkg/info", no_dpkg), [&](const auto& file) {
        const std::string name = file.path().filename();
        return name == package + ".md5sums" ||
               (name.starts_with(package + ':') && name.ends_with(".md5sums"));
      });
}

}  // namespace

std::map<std::string, evidence::Provenance::File> files_of_kind(const scenario::NodeKind& kind) {
  std::map<std::string, evidence::Provenance::File> files;
  const auto add = [&files](const std::string& word, const std::string& path) {
    if (path.empty()) return;
    if (std::string hash = hash_of_file(path); !hash.empty()) files[word] = {path, std::move(hash)};
  };
  if (kind.library().path != "builtin") add(kind.library().path, kind.library().path);
  for (const scenario::NodeKind::Words* command : scenario::all_commands(kind)) {
    for (const std::string& word : *command)
      add(word, &word == command->data() ? program_path(word, kind) : argument_path(word, kind));
  }
  return files;
}

std::map<std::string, evidence::Provenance::File> files_of_tests(
    const scenario::Scenario& scenario) {
  if (!scenario.tests) return {};
  scenario::ServerKind server;
  for (const scenario::TestCommand& test : scenario.tests->commands)
    server.spec.setup.emplace_back(std::ranges::find_if_not(test.words, node::is_assignment),
                                   test.words.end());
  return files_of_kind({.type = std::move(server)});
}

std::string missing_tool(const scenario::Scenario& scenario) {
  const scenario::NodeKind& kind = scenario::kind_of(scenario.cluster.settings);
  std::vector<scenario::NodeKind::Words> needed = kind.server().spec.setup;
  for (const scenario::Step* step : scenario::all_steps(scenario.steps)) {
    if (const auto* run = std::get_if<scenario::RunStep>(&step->action); run && !run->may_fail) {
      needed.push_back(run->action.empty() ? run->command
                                           : kind.server().spec.actions.at(run->action).command);
    } else if (const auto* recover = std::get_if<scenario::RecoverStep>(&step->action)) {
      const auto& setup = kind.server().spec.recoveries.at(recover->by).setup;
      needed.append_range(setup);
    }
  }
  // A path may lead to a file that only the run creates.
  if (kind.server().spec.environment.contains("PATH")) return {};
  for (const scenario::NodeKind::Words& command : needed) {
    if (command.empty() || command.front().find_first_of("/{") != std::string::npos) continue;
    if (program_path(command.front(), kind).empty()) return command.front();
  }
  return {};
}

std::vector<std::string> missing_server_packages(const scenario::NodeKind& kind) {
  if (kind.process().version_command.empty() || output_of_version_command(kind)) return {};
  std::vector<std::string> missing(kind.packages.begin(), kind.packages.end());
  std::erase_if(missing, is_package_installed);
  return missing;
}

std::string version_of_kind(const scenario::NodeKind& kind) {
  if (kind.process().version_command.empty() || !scenario::may_execute_kinds()) return {};
  return version_in(output_of_version_command(kind).value_or(""));
}

}  // namespace engine
