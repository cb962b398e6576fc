// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/proto_files.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <system_error>

#include <fmt/format.h>

#include "node/hosts/binary/lifecycle/server_machine.h"
#include "node/hosts/program/program.h"
#include "node/rpc/tree.h"
#include "orchestrator/cluster/interrupts.h"
#include "orchestrator/engine/kinds/proto_imports.h"
#include "orchestrator/engine/kinds/well_known_types.h"
#include "orchestrator/engine/output/scratch_folder.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "proxy/wire/base64.h"
#include "proxy/wire/utf8.h"

namespace engine {
namespace {

// Two schemas must fit into one argument of squall-node.
constexpr std::size_t kMaxSchemaBytes = 44'000;

std::string path_of_protoc() {
  return node::find_program("protoc", node::search_path_with({}), "/");
}

squall::Result<std::string> run_protoc(std::vector<std::string> command, const std::string& folder,
                                       const node::Variables& environment = {}) {
  constexpr std::chrono::seconds kTimeout{20};
  constexpr std::size_t kMaxQuoted = 600;
  command.insert(command.begin(), path_of_protoc());
  if (command.front().empty())
    return squall::Error{"protoc is not installed. Debian has it in protobuf-compiler"};
  node::Program protoc(command, folder,
                       {.errors = node::ProgramOptions::Errors::own_pipe,
                        .environment = environment,
                        .grace_seconds = 0});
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

// With this variable, the loader only lists a program's libraries.
std::string binary_with_well_known_types() {
  const auto listing = run_protoc({"--version"}, "/", {{"LD_TRACE_LOADED_OBJECTS", "1"}});
  std::istringstream words(listing ? *listing : "");
  for (std::string word; words >> word;)
    if (word.find("/libprotobuf.so") != std::string::npos) return word;
  return path_of_protoc();
}

squall::Result<std::string> compile_in(const std::filesystem::path& folder,
                                       const ProtoSources& sources) {
  for (const auto& [name, file] : sources.files) {
    std::error_code ignored;  // protoc then says which file it lacks
    std::filesystem::create_directories((folder / name).parent_path(), ignored);
    std::filesystem::create_symlink(file, folder / name, ignored);
  }
  std::vector<std::string> words{"--proto_path=.", "--include_imports",
                                 "--descriptor_set_out=/dev/stdout"};
  for (const std::string& name : sources.listed)
    words.push_back("./" + name);
  const auto lacks = [](const squall::Result<std::string>& result, std::string_view start) {
    return !result && result.error().find(fmt::format("Import \"{}", start)) != std::string::npos;
  };
  squall::Result<std::string> compiled = run_protoc(words, folder);
  if (!compiled && compiled.error().find(kWellKnownFolder) != std::string::npos) {
    std::ofstream(folder / ".well_known", std::ios::binary)
        << well_known_types_in(binary_with_well_known_types());
    words.emplace_back("--descriptor_set_in=.well_known");
    compiled = run_protoc(words, folder);
  }
  if (lacks(compiled, kWellKnownFolder))
    return squall::Error{compiled.error() + " Debian has protobuf's own files in libprotobuf-dev"};
  if (lacks(compiled, ""))
    return squall::Error{compiled.error() +
                         " If an import is outside the project, list it under `proto` too"};
  return compiled;
}

// protoc sees a folder of links, each under the name of its import.
squall::Result<std::string> compile_sources(const ProtoSources& sources) try {
  const cluster::Interrupts interrupts;  // defers signals until the folder is removed
  const ScratchFolder folder("proto");
  return compile_in(folder.path(), sources);
} catch (const std::system_error& error) {
  return squall::Error{error.what()};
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
  squall::Result<std::string> compiled = compile_sources(with_imports(paths, kind.folder));
  if (!compiled) return compiled;
  if (compiled->size() > kMaxSchemaBytes)
    return squall::Error{"the .proto files compile to more than 44 KB. Name only those in use"};
  return squall::base64_of(*compiled);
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
