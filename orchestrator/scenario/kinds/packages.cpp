// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/packages.h"

#include <algorithm>
#include <vector>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/yaml_tree.h"

namespace scenario {
namespace {

// A scalar, with the key of itself or of its list.
struct KeyedText {
  std::string key;
  std::string text;
};

void collect_texts(const YamlNode& node, const std::string& key, std::vector<KeyedText>& texts) {
  if (node.kind == YamlNode::Kind::scalar) texts.push_back({.key = key, .text = node.text});
  for (const YamlNode& child : node.children)
    collect_texts(child, node.kind == YamlNode::Kind::map ? child.key : key, texts);
}

// A pipe can be read only once, so it is left to the command.
std::vector<KeyedText> keyed_texts_in(const std::filesystem::path& file) {
  std::vector<KeyedText> texts;
  if (std::error_code ignored; std::filesystem::is_regular_file(file, ignored))
    collect_texts(parse_yaml_file(file).root, "", texts);
  return texts;
}

std::vector<std::string> texts_under(std::string_view key, const std::vector<KeyedText>& texts) {
  std::vector<std::string> found;
  for (const KeyedText& one : texts)
    if (one.key == key) found.push_back(one.text);
  return found;
}

bool is_installed_server(const std::vector<KeyedText>& kind) {
  const std::vector<std::string> command = texts_under("command", kind);
  const bool is_server = std::ranges::contains(texts_under("speaks", kind), "ip");
  const bool names_program = !command.empty() && !command.front().contains('{');
  return is_server && names_program && is_program(command.front());
}

}  // namespace

std::set<std::string> packages_of_kind(const std::string& source,
                                       const std::filesystem::path& beside) {
  const std::vector<KeyedText> kind = keyed_texts_in(file_of_kind(source, beside));
  std::vector<std::string> packages = texts_under("package", kind);
  // A server's first package has its program, which may have come from another source.
  if (!packages.empty() && is_installed_server(kind)) packages.erase(packages.begin());

  const auto runs_python = [](const KeyedText& one) {
    return one.text.contains("/usr/bin/python3");
  };
  if (std::ranges::any_of(kind, runs_python)) packages.emplace_back("python3");
  return {packages.begin(), packages.end()};
}

std::set<std::string> packages_of_scenario(const std::filesystem::path& file) {
  std::set<std::string> packages;
  for (const std::string& source : texts_under("kind", keyed_texts_in(file)))
    packages.merge(packages_of_kind(source, file.parent_path()));
  return packages;
}

}  // namespace scenario
