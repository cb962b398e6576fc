// SPDX-License-Identifier: Apache-2.0
// Keys that replace those of a kind file: from its build, or from one of its `options`.
#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/keys.h"

namespace scenario {
namespace {

void check_option(const YamlNode& option, Reading& reading) {
  if (!is_assignment(option.key)) {
    reading.fail(
        option.key_at,
        "expected an option as NAME=VALUE, with uppercase letters, digits or '_' in its NAME");
  }
  if (option.kind != YamlNode::Kind::map) return reading.refuse(option, "a map of keys to replace");
  for (const char* fixed : {"options", "speaks"}) {
    if (const YamlNode* entry = option.find(fixed))
      reading.fail(entry->key_at, fmt::format("an option cannot replace '{}'", fixed));
  }
}

}  // namespace

void replace_keys(YamlNode& file, const YamlNode& keys) {
  for (const YamlNode& entry : keys.children) {
    std::erase_if(file.children, [&](const YamlNode& old) { return old.key == entry.key; });
    const bool only_removes = entry.kind == YamlNode::Kind::sequence && entry.children.empty();
    if (!only_removes) file.children.push_back(entry);
  }
}

Value options_value(NodeKind::Words& names) {
  Value value{.expected = "a map from NAME=VALUE to keys"};
  value.read = [&names, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::map) return reading.refuse(node, expected);
    for (const YamlNode& option : node.children) {
      check_option(option, reading);
      names.push_back(option.key);
    }
  };
  return value;
}

bool is_chosen(const std::string& option, const NodeKind::Words& assignments) {
  const std::string variable = option.substr(0, option.find('=') + 1);
  const auto sets_it = [&variable](const std::string& one) { return one.starts_with(variable); };
  const auto last = std::find_if(assignments.rbegin(), assignments.rend(), sets_it);
  return last != assignments.rend() && *last == option;
}

YamlNode with_options(YamlNode file, const NodeKind::Words& assignments) {
  const YamlNode* found = file.find("options");
  if (found == nullptr) return file;
  const YamlNode options = *found;  // the loop moves the keys of the file
  for (const std::string& word : assignments) {
    const YamlNode* keys = options.find(word);
    if (keys != nullptr && is_chosen(word, assignments)) replace_keys(file, *keys);
  }
  return file;
}

}  // namespace scenario
