// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/expand.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <optional>

#include <fmt/format.h>

#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"

namespace scenario {
namespace {

// Files that include each other many times must not fill the memory.
constexpr std::size_t kMostAddedBytes = 64 << 20;

YamlNode* child_of(YamlNode& map, std::string_view key) {
  return const_cast<YamlNode*>(map.find(key));
}

std::optional<YamlNode> take_child(YamlNode& map, std::string_view key) {
  YamlNode* child = child_of(map, key);
  if (child == nullptr) return std::nullopt;
  YamlNode taken = std::move(*child);
  map.children.erase(map.children.begin() + (child - map.children.data()));
  return taken;
}

void replace_value(YamlNode& node, YamlNode value) {
  value.key = node.key;
  value.key_at = node.key_at;
  node = std::move(value);
}

// Adds the keys that `map` lacks, down to `levels` of maps inside it.
void add_defaults(YamlNode& map, const YamlNode& defaults, int levels) {
  if (map.kind != YamlNode::Kind::map || defaults.kind != YamlNode::Kind::map) return;
  std::map<std::string, std::size_t> places;
  for (std::size_t i = 0; i < map.children.size(); ++i)
    places.emplace(map.children[i].key, i);
  for (const YamlNode& entry : defaults.children) {
    const auto own = places.find(entry.key);
    if (own == places.end()) {
      map.children.push_back(entry);
    } else if (levels > 0) {
      add_defaults(map.children[own->second], entry, levels - 1);
    }
  }
}

// The variables of a file. They hide those of the files that include it.
struct Scope {
  Scope(const YamlNode& variables, const Scope* includer) : outer(includer) {
    for (const YamlNode& variable : variables.children)
      values.emplace(variable.key, &variable);
  }
  const YamlNode* find(std::string_view name) const {
    if (const auto own = values.find(name); own != values.end()) return own->second;
    return outer != nullptr ? outer->find(name) : nullptr;
  }

  std::map<std::string_view, const YamlNode*> values;
  const Scope* outer;
};

void set_source(YamlNode& node, int source, int included_at) {
  node.at.source = node.key_at.source = source;
  node.at.included_at = node.key_at.included_at = included_at;
  for (YamlNode& child : node.children)
    set_source(child, source, included_at);
}

std::size_t bytes_of(const YamlNode& node) {
  std::size_t bytes = sizeof node + node.text.size() + node.key.size();
  for (const YamlNode& child : node.children)
    bytes += bytes_of(child);
  return bytes;
}

class Expander {
 public:
  explicit Expander(const std::string& file) : result_{.sources = {file}} {}

  Expansion run(YamlNode root, const Overrides& overrides) {
    if (root.kind == YamlNode::Kind::map) {
      include_defaults(root);
      YamlNode variables = variables_in(root, "variables");
      for (const std::string& text : overrides)
        override_with(text, root, variables);
      if (result_.errors.empty()) substitute(root, Scope(variables, nullptr), 0);
    }
    result_.root = std::move(root);
    return std::move(result_);
  }

 private:
  void fail(Position at, std::string message) {
    result_.errors.push_back({name_of_source(at.source), at, std::move(message)});
  }
  std::string name_of_source(int source) const {
    return result_.sources[static_cast<std::size_t>(source)];
  }

  bool has_room_for(const YamlNode& added, Position at) {
    if (added_bytes_ > kMostAddedBytes) return false;
    added_bytes_ += bytes_of(added);
    if (added_bytes_ <= kMostAddedBytes) return true;
    fail(at, "includes and variables make the scenario too large");
    return false;
  }

  std::optional<YamlNode> adopt(Document document, const std::string& name, Position from) {
    const auto source = static_cast<int>(result_.sources.size());
    result_.sources.push_back(name);
    includers_.push_back(from.source);
    for (const Error& error : document.errors)
      fail({error.at.line, error.at.column, source}, error.message);
    if (!document.errors.empty() || !has_room_for(document.root, from)) return std::nullopt;
    set_source(document.root, source, from.source == 0 ? from.line : from.included_at);
    return std::move(document.root);
  }

  // Why the file cannot be included from this source; empty if it can.
  std::string obstacle(const std::filesystem::path& file, int source) const {
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(file, ignored)) return "there is no such file";
    for (;; source = includers_[static_cast<std::size_t>(source)]) {
      if (std::filesystem::equivalent(file, name_of_source(source), ignored)) {
        return "it includes itself";
      }
      if (source == 0) return {};
    }
  }

  std::optional<YamlNode> load(const YamlNode& path, YamlNode::Kind kind) {
    if (added_bytes_ > kMostAddedBytes) return std::nullopt;
    const auto folder = std::filesystem::path(name_of_source(path.at.source)).parent_path();
    const std::string file = (folder / path.text).string();
    std::string why = obstacle(file, path.at.source);
    if (why.empty()) {
      std::optional<YamlNode> root = adopt(parse_yaml_file(file), file, path.at);
      if (!root || root->kind == kind) return root;
      why = kind == YamlNode::Kind::map ? "it is not a map" : "it is not a list of steps";
    }
    fail(path.at, fmt::format("cannot include '{}': {}", shown(path.text), why));
    return std::nullopt;
  }

  void include_defaults(YamlNode& root) {
    const std::optional<YamlNode> path = take_child(root, "include");
    std::optional<YamlNode> defaults = path ? load(*path, YamlNode::Kind::map) : std::nullopt;
    if (!defaults) return;
    include_defaults(*defaults);
    add_defaults(root, *defaults, 1);
  }

  YamlNode variables_in(YamlNode& map, std::string_view key) {
    const std::optional<YamlNode> given = take_child(map, key);
    if (given && given->kind == YamlNode::Kind::map) return *given;
    if (given) fail(given->at, "expected a map from names to values, such as {size: 3}");
    return {.kind = YamlNode::Kind::map};
  }

  void override_with(const std::string& text, YamlNode& root, YamlNode& variables) {
    const std::size_t sign = text.find('=');
    const std::string name = fmt::format("{} --set {}", name_of_source(0), text.substr(0, sign));
    if (sign == text.npos || sign == 0 || sign + 1 == text.size()) {
      return fail({1, 1}, fmt::format("expected --set NAME=VALUE, found '{}'", shown(text)));
    }
    const std::optional<YamlNode> value = adopt(parse_yaml(text.substr(sign + 1), name), name, {});
    if (!value) return;
    YamlNode* place = variables.find(text.substr(0, sign)) != nullptr ? &variables : &root;
    for (std::size_t from = 0; from <= sign;) {
      const std::string key = text.substr(from, std::min(text.find('.', from), sign) - from);
      if (place->kind != YamlNode::Kind::map) {
        return fail(value->at, fmt::format("'{}' is not a map", shown(place->key)));
      }
      if (place->find(key) == nullptr) {
        place->children.push_back(
            {.kind = YamlNode::Kind::map, .at = value->at, .key = key, .key_at = value->at});
      }
      place = child_of(*place, key);
      from += key.size() + 1;
    }
    replace_value(*place, *value);
  }

  void substitute(YamlNode& node, const Scope& variables, std::size_t depth) {
    if (depth > kMaxDepth) return fail(node.at, "includes and variables are nested too deeply");
    if (node.kind == YamlNode::Kind::scalar && !node.quoted && node.text.starts_with('$')) {
      const YamlNode* value = variables.find(node.text.substr(1));
      if (value == nullptr) return fail_unknown(node, variables);
      if (!has_room_for(*value, node.at)) return;
      replace_value(node, *value);
      return substitute(node, variables, depth + 1);
    }
    for (YamlNode& child : node.children)
      substitute(child, variables, depth + 1);
    const bool is_item = depth > 0 && node.key.empty();
    if (is_item && node.find("include") != nullptr) include_steps(node, variables, depth);
  }

  void fail_unknown(const YamlNode& use, const Scope& variables) {
    std::vector<std::string_view> known;
    const bool is_shown = result_.errors.size() < kMaxErrors;
    for (const Scope* scope = &variables; is_shown && scope != nullptr; scope = scope->outer) {
      for (const auto& [name, value] : scope->values)
        known.push_back(name);
    }
    fail(use.at, fmt::format("unknown variable '{}'{}", shown(use.text),
                             did_you_mean(use.text.substr(1), known)));
  }

  // {include: FILE} becomes {serial: [the steps of the file]}.
  void include_steps(YamlNode& step, const Scope& outer, std::size_t depth) {
    const YamlNode variables = variables_in(step, "with");
    YamlNode& path = *child_of(step, "include");
    std::optional<YamlNode> steps = load(path, YamlNode::Kind::sequence);
    if (!steps) return;
    substitute(*steps, Scope(variables, &outer), depth + 1);
    replace_value(path, *std::move(steps));
    path.key = "serial";
  }

  Expansion result_;
  std::vector<int> includers_{0};  // by source
  std::size_t added_bytes_ = 0;
};

}  // namespace

Expansion expand(YamlNode root, const std::string& file, const Overrides& overrides) {
  return Expander(file).run(std::move(root), overrides);
}

}  // namespace scenario
