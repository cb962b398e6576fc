// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/kind_review.h"

#include <filesystem>
#include <set>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/kinds/program_kinds.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/survey/proto_files.h"
#include "orchestrator/survey/surveyed_kind.h"

namespace engine {
namespace {

// A scalar with this text, or else the start of the file.
scenario::Position position_of_text(const std::string& text, const scenario::YamlNode& node) {
  constexpr scenario::Position kStart{1, 1};
  if (node.text == text) return node.at;
  for (const scenario::YamlNode& child : node.children)
    if (const auto at = position_of_text(text, child); at != kStart) return at;
  return kStart;
}

}  // namespace

scenario::Errors mistakes_in_schemas(const scenario::NodeKind& kind) {
  const scenario::ServerKind& server = kind.server();
  const auto mistake = [&kind](const std::vector<std::string>& files, const std::string& why) {
    const scenario::YamlNode root = scenario::parse_yaml_file(kind.file).root;
    return scenario::Errors{
        {kind.file, position_of_text(files.empty() ? kind.name : files.front(), root), why}};
  };
  if (const auto schema = schema_of(server.spec.wire.rpc.proto, kind); !schema)
    return mistake(server.spec.wire.rpc.proto, schema.error());
  if (!server.spec.has_client) return {};
  const auto client = client_of(kind);
  return client ? scenario::Errors{} : mistake(server.client_proto, client.error());
}

scenario::Errors absent_files_of(const scenario::NodeKind& kind) {
  std::set<std::string> named;
  for (const scenario::NodeKind::Words* command : scenario::all_commands(kind))
    named.insert(command->begin(), command->end());
  scenario::Errors warnings;
  for (const std::string& word : named) {
    if (!word.starts_with("{here}/") || word.find_first_of(" {*:", 1) != std::string::npos)
      continue;
    const std::string path = scenario::with_here(word, kind);
    if (std::error_code none; std::filesystem::exists(path, none)) continue;
    warnings.push_back({kind.file,
                        position_of_text(word, scenario::parse_yaml_file(kind.file).root),
                        fmt::format("warning: {} does not exist", path)});
  }
  return warnings;
}

}  // namespace engine
