// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/kinds/ignored_variables.h"

#include <algorithm>
#include <cctype>
#include <filesystem>

#include "orchestrator/engine/kinds/resolve.h"
#include "orchestrator/engine/output/output_file.h"

namespace engine {
namespace {

// "redis-server" gives REDIS_*.
std::string variables_named_after(std::string_view name) {
  std::string pattern;
  for (const char letter : name.substr(0, name.find_first_of("-_. ")))
    pattern += static_cast<char>(std::toupper(static_cast<unsigned char>(letter)));
  return pattern + "_*";
}

// A binary is left out: its libraries name many variables that nobody means for it.
std::string text_of_kind_and_scripts(const scenario::NodeKind& kind) {
  std::string texts = text_of_file(kind.file).value_or("");
  for (const auto& [word, file] : files_of_kind(kind)) {
    if (!file.path.starts_with(kind.folder)) continue;
    const std::string text = text_of_file(file.path).value_or("");
    if (!text.contains('\0')) texts += '\n' + text;
  }
  return texts;
}

// As in $NAME, ${NAME}, getenv("NAME") or process.env.NAME.
bool reads_variable(std::string_view script, const std::string& name) {
  const auto continues_name = [script](std::size_t at) {
    return at < script.size() &&
           (std::isalnum(static_cast<unsigned char>(script[at])) != 0 || script[at] == '_');
  };
  for (const char* before : {"$", "${", "(\"", "('", "[\"", "['", "env."}) {
    const std::string use = before + name;
    for (std::size_t at = 0; (at = script.find(use, at)) != script.npos; at += use.size()) {
      if (!continues_name(at + use.size())) return true;
    }
  }
  return false;
}

// squall or the node's shell sets these, or no proxy could be reached.
bool is_of_the_node_itself(const std::string& name) {
  return node::is_proxy_variable(name) ||
         node::matches_variable({"PATH", "HOME", "LANG", "TZ", "TMPDIR", "PWD", "OLDPWD", "SHLVL",
                                 "_", "SQUALL", "SQUALL_*", "ANTITHESIS_*"},
                                name);
}

}  // namespace

std::vector<std::string> ignored_variables(const scenario::NodeKind& kind,
                                           const node::Variables& exported) {
  if (!kind.has_own_processes()) return {};
  std::vector<std::string> stated = kind.process().warns_about;
  const bool guesses = stated.empty();
  for (const std::string& option : kind.server().options)
    stated.push_back(option.substr(0, option.find('=')));
  const std::vector<std::string> guessed{
      variables_named_after(kind.name),
      variables_named_after(std::filesystem::path(kind.command.front()).filename().native())};
  const std::string scripts = guesses ? text_of_kind_and_scripts(kind) : "";
  std::vector<std::string> names;
  for (const auto& [name, value] : exported) {
    const bool arrives = node::matches_variable(kind.process().inherits, name) ||
                         kind.server().spec.environment.contains(name);
    const bool seems_meant =
        guesses && !is_of_the_node_itself(name) &&
        (node::matches_variable(guessed, name) || reads_variable(scripts, name));
    if (!arrives && (seems_meant || node::matches_variable(stated, name))) names.push_back(name);
  }
  return names;
}

}  // namespace engine
