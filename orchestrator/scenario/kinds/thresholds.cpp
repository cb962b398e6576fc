// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/thresholds.h"

#include <algorithm>
#include <locale>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/text_check.h"

namespace scenario {
namespace {

bool needs_no_quotes(const std::string& word) {
  return !word.empty() && word.find_first_of(" \t\n'\"") == std::string::npos;
}

void read_threshold(const YamlNode& entry, NodeKind& kind, Reading& reading) {
  const std::string& name = entry.key;
  const bool is_variable = is_assignment(name + '=');
  if (!needs_no_quotes(name) || name.find('=') != std::string::npos ||
      !(is_variable || name.starts_with('-'))) {
    return reading.fail(entry.key_at,
                        "expected a flag such as --batch-size, or a variable such as BATCH_SIZE");
  }
  if (is_variable && !kind.server.environment.contains(name)) {
    return reading.fail(entry.key_at,
                        fmt::format("{} needs its usual value under 'environment'", shown(name)));
  }
  if (entry.kind != YamlNode::Kind::sequence || entry.children.empty())
    return reading.refuse(entry, "a list of values to try");
  for (const YamlNode& value : entry.children) {
    if (value.kind != YamlNode::Kind::scalar || !needs_no_quotes(value.text))
      reading.refuse(value, "a value without spaces and quotes");
    kind.thresholds[name].push_back(value.text);
  }
}

// ${NAME} is left to the shell, which finds the same value in its environment.
void fill_threshold(std::string& text, const std::string& name, const std::string& value) {
  const std::string placeholder = '{' + name + '}';
  for (auto at = text.find(placeholder); at != text.npos; at = text.find(placeholder, at)) {
    if (at > 0 && text[at - 1] == '$') {
      at += placeholder.size();
      continue;
    }
    text.replace(at, placeholder.size(), value);
    at += value.size();
  }
}

bool is_set_in(const std::string& source, const std::string& name) {
  const std::string words = source + ' ';
  return std::ranges::any_of(std::string_view(": '"), [&](char before) {
    return words.find(before + name + '=') != words.npos ||
           words.find(before + name + ' ') != words.npos;
  });
}

// Many servers read --batch-limit from DB_BATCH_LIMIT too, and etcd refuses to get both.
bool has_variable_for(const NodeKind& kind, const std::string& flag) {
  if (!flag.starts_with("--")) return false;
  std::string ending;
  for (const char letter : flag.substr(1))
    ending += letter == '-' ? '_' : std::toupper(letter, std::locale::classic());
  return std::ranges::any_of(kind.server.environment, [&ending](const auto& variable) {
    return variable.first.ends_with(ending);
  });
}

}  // namespace

void threshold_field(Form& f, NodeKind& kind) {
  Value value{.expected = "a map from flags or variables to lists of values"};
  value.read = [&kind, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::map) return reading.refuse(node, expected);
    for (const YamlNode& entry : node.children)
      read_threshold(entry, kind, reading);
  };
  f.optional("thresholds", value);
}

void fill_thresholds(NodeKind& kind) {
  std::vector commands{&kind.command, &kind.server.join};
  for (node::ServerProcess& one : kind.server.processes)
    commands.insert(commands.end(), {&one.command, &one.command_of_first, &one.bootstrap});
  for (const auto& [name, value] : kind.server.environment) {
    if (!kind.thresholds.contains(name)) continue;
    for (auto& [file, content] : kind.server.files)
      fill_threshold(content, name, value);
    for (NodeKind::Words* command : commands) {
      for (std::string& word : *command)
        fill_threshold(word, name, value);
    }
  }
}

NodeKind::Words draw_thresholds(const NodeKind& kind, raft::Random& random) {
  NodeKind::Words words;
  for (const auto& [name, values] : kind.thresholds) {
    const std::uint64_t choice = random.below(2 * values.size());
    if (choice < values.size() && !is_set_in(kind.source, name) && !has_variable_for(kind, name))
      words.push_back(name + '=' + values[choice]);
  }
  return words;
}

std::string source_without_threshold(const NodeKind& kind, const std::string& name) {
  std::string source = kind.source + ' ';
  for (const std::string& value : kind.thresholds.at(name)) {
    const std::string word = fmt::format("{}={} ", name, value);
    const auto before = std::min(source.find(':' + word), source.find(' ' + word));
    if (before != source.npos) source.erase(before + 1, word.size());
  }
  source.pop_back();  // the space, or a colon that nothing follows
  return source;
}

}  // namespace scenario
