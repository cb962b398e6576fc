// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/proto_files.h"

#include <algorithm>
#include <filesystem>

#include <fmt/format.h>

#include "node/hosts/binary/lifecycle/server_machine.h"
#include "node/hosts/program/program.h"
#include "node/rpc/tree.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "proxy/wire/utf8.h"

namespace engine {
namespace {

// Two schemas must fit into one argument of squall-node.
constexpr std::size_t kMaxSchemaBytes = 44'000;

// An import is relative to some folder above its file. protoc names a file by the first folder that
// holds it, so the farthest comes first, and `nearest_first` is for imports of a sibling.
std::vector<std::string> protoc_arguments(const std::vector<std::filesystem::path>& files,
                                          bool nearest_first) {
  constexpr std::size_t kMaxLevels = 5;
  std::vector<std::string> words;
  for (std::filesystem::path folder : files) {
    for (std::size_t level = 0; level < kMaxLevels && folder.has_relative_path(); ++level) {
      folder = folder.parent_path();
      words.push_back("--proto_path=" + folder.string());
    }
  }
  std::ranges::stable_sort(words, [nearest_first](const auto& one, const auto& other) {
    return nearest_first ? one.size() > other.size() : one.size() < other.size();
  });
  words.insert(words.end(), {"--include_imports", "--descriptor_set_out=/dev/stdout"});
  words.insert(words.end(), files.begin(), files.end());
  return words;
}

squall::Result<std::string> run_protoc(std::vector<std::string> command) {
  constexpr std::chrono::seconds kTimeout{20};
  constexpr std::size_t kMaxQuoted = 600;
  const cluster::Interrupts interrupts;
  command.insert(command.begin(), node::find_program("protoc", node::search_path_with({}), "/"));
  if (command.front().empty())
    return squall::Error{"protoc is not installed. Debian has it in protobuf-compiler"};
  node::Program protoc(command, "/",
                       {.errors = node::ProgramOptions::Errors::own_pipe, .grace_seconds = 0});
  std::string output;
  std::string errors;
  const auto deadline = std::chrono::steady_clock::now() + kTimeout;
  while (!protoc.end() && std::chrono::steady_clock::now() < deadline &&
         !cluster::Interrupts::has_come()) {
    protoc.await_exchange(output, std::chrono::milliseconds(50));
    while (protoc.read_errors(errors)) {
    }
  }
  if (!protoc.end()) return squall::Error{"protoc did not finish"};
  if (protoc.end()->exit_code == 0) return output;
  errors.erase(errors.find_last_not_of('\n') + 1);
  std::ranges::replace(errors, '\n', ' ');
  return squall::Error{fmt::format("protoc says: {}", squall::first_bytes(errors, kMaxQuoted))};
}

}  // namespace

squall::Result<std::string> schema_of(const std::vector<std::string>& files,
                                      const scenario::NodeKind& kind) {
  if (files.empty()) return std::string();
  std::vector<std::filesystem::path> paths;
  for (const std::string& file : files) {
    const std::filesystem::path named = scenario::with_home(scenario::with_here(file, kind));
    paths.push_back((kind.folder / named).lexically_normal());
    if (std::error_code none; !std::filesystem::is_regular_file(paths.back(), none))
      return squall::Error{
          fmt::format("`proto` names {}, which is no file", paths.back().string())};
  }
  squall::Result<std::string> compiled = run_protoc(protoc_arguments(paths, true));
  if (!compiled && !cluster::Interrupts::has_come()) {
    if (auto again = run_protoc(protoc_arguments(paths, false))) compiled = std::move(again);
  }
  if (!compiled) return compiled;
  if (compiled->size() > kMaxSchemaBytes)
    return squall::Error{"the .proto files compile to more than 44 KB. Name only those in use"};
  return node::rpc::base64_of(*compiled);
}

std::vector<std::string> proto_files_near(const scenario::NodeKind& kind) {
  constexpr std::size_t kMaxVisited = 5000;
  constexpr std::size_t kMaxFound = 10;
  std::vector<std::string> found;
  std::error_code error;
  std::size_t visited = 0;
  for (std::filesystem::recursive_directory_iterator entry(kind.folder, error), end;
       !error && entry != end && ++visited < kMaxVisited; entry.increment(error)) {
    const std::string name = entry->path().filename();
    if (name.starts_with('.') || name == "vendor" || name == "node_modules" || name == "runs")
      entry.disable_recursion_pending();
    if (name.ends_with(".proto")) found.push_back(entry->path().lexically_relative(kind.folder));
  }
  std::ranges::sort(found);
  found.resize(std::min(found.size(), kMaxFound));
  return found;
}

}  // namespace engine
