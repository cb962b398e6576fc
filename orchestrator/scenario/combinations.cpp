// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/combinations.h"

#include <algorithm>
#include <map>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "orchestrator/scenario/covering.h"
#include "orchestrator/scenario/expand.h"
#include "orchestrator/scenario/kinds/capabilities.h"
#include "orchestrator/scenario/language.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"
#include "proxy/wire/strings.h"

namespace scenario {
namespace {

constexpr std::size_t kMaxDimensions = 8;
constexpr std::size_t kMaxProduct = 20'000;
constexpr char kJoint = '-';

bool is_name_of_part(std::string_view name) {
  return !name.empty() &&
         name.find_first_not_of("abcdefghijklmnopqrstuvwxyz0123456789_") == std::string_view::npos;
}

std::vector<std::string_view> keys_of(const YamlNode& map) {
  std::vector<std::string_view> keys;
  keys.reserve(map.children.size());
  for (const YamlNode& entry : map.children)
    keys.push_back(entry.key);
  return keys;
}

bool is_place_of(const YamlNode& node, const std::string& dimension) {
  return node.key.empty() && !node.quoted && node.text == '$' + dimension;
}

bool has_place_for(const YamlNode& node, const std::string& dimension) {
  return is_place_of(node, dimension) || std::ranges::any_of(node.children, [&](const auto& child) {
           return has_place_for(child, dimension);
         });
}

// An item of a list that was probably meant to be $dimension; null if there is none.
const YamlNode* near_place_for(const YamlNode& node, const std::string& dimension) {
  const std::string word = node.text.substr(node.text.starts_with('$') ? 1 : 0);
  if (node.key.empty() && !word.empty() && !nearest(word, {dimension}).empty()) return &node;
  for (const YamlNode& child : node.children)
    if (const YamlNode* found = near_place_for(child, dimension)) return found;
  return nullptr;
}

void check_use(const YamlNode& root, const YamlNode& dimension, Reading& reading) {
  const YamlNode* variables = root.find("variables");
  if (variables != nullptr && variables->find(dimension.key) != nullptr)
    reading.fail(dimension.key_at, "a variable has this name too");
  const auto has_steps = [](const YamlNode& part) { return part.find("steps") != nullptr; };
  if (std::ranges::none_of(dimension.children, has_steps) || has_place_for(root, dimension.key))
    return;
  const YamlNode* steps = root.find("steps");
  const YamlNode* near = steps != nullptr ? near_place_for(*steps, dimension.key) : nullptr;
  reading.fail(near != nullptr ? near->at : dimension.key_at,
               fmt::format("the steps of '{0}' would never run: a list of steps needs the item "
                           "${0}, without quotes",
                           shown(dimension.key)));
}

void check_part(const YamlNode& part, Reading& reading) {
  static const std::vector<std::string_view> kKeys{
      "steps", "description", "tags", "needs", "points", "cluster", "workload", "variables"};
  if (part.kind != YamlNode::Kind::map) reading.refuse(part, "a map for a part, or {}");
  if (const YamlNode* steps = part.find("steps"); steps != nullptr && steps->children.empty())
    reading.refuse(*steps, "a list of steps", "; a part without any is {}");
  for (const YamlNode& entry : part.children) {
    if (part.kind != YamlNode::Kind::map || std::ranges::contains(kKeys, entry.key)) continue;
    reading.fail(entry.key_at, fmt::format("unknown key '{}' in a part{}", shown(entry.key),
                                           did_you_mean(entry.key, kKeys)));
  }
}

// The reader judges the rest, once the parts are in their places.
Errors mistakes_in_parts(const YamlNode& root, const std::string& file) {
  Reading reading{.file = file};
  const auto has_names = [&reading](const YamlNode& map, std::string_view expected) {
    const bool is_map = map.kind == YamlNode::Kind::map && !map.children.empty();
    if (!is_map) reading.refuse(map, expected);
    for (const YamlNode& entry : map.children) {
      if (is_map && !is_name_of_part(entry.key))
        reading.fail(entry.key_at, "this name may have only small letters, digits and '_'");
    }
    return is_map;
  };
  const YamlNode& parts = *root.find("parts");
  if (!has_names(parts, "a map from dimensions to their parts")) return reading.errors;
  std::size_t product = 1;
  for (const YamlNode& dimension : parts.children) {
    if (!has_names(dimension, "a map from names to parts")) continue;
    product = std::min(product * dimension.children.size(), kMaxProduct + 1);
    for (const YamlNode& part : dimension.children)
      check_part(part, reading);
    check_use(root, dimension, reading);
  }
  if (const YamlNode* given = root.find("exhaustive")) {
    std::vector<std::string> names;
    list<std::string>(names, "dimensions", [&parts](std::string& name) {
      return word(name, keys_of(parts));
    }).read(*given, reading);
  }
  if (parts.children.size() > kMaxDimensions || product > kMaxProduct)
    reading.fail(parts.key_at, fmt::format("at most {} dimensions and {} combinations are possible",
                                           kMaxDimensions, kMaxProduct));
  return reading.errors;
}

std::string in_plain_words(std::string name) {
  std::ranges::replace(name, '_', ' ');
  return name;
}

// Lists are joined, and so is the description. Of a map's keys, those of the part win.
void merge_key(YamlNode& root, const YamlNode& entry) {
  const auto own = std::ranges::find(root.children, entry.key, &YamlNode::key);
  if (own == root.children.end()) return root.children.push_back(entry);
  if (own->kind != entry.kind) {
    *own = entry;
    return;
  }
  if (entry.kind == YamlNode::Kind::scalar) own->text += ' ' + entry.text;
  for (const YamlNode& child : entry.children) {
    std::erase_if(own->children, [&child](const YamlNode& one) {
      return child.key.empty() ? one.text == child.text : one.key == child.key;
    });
    own->children.push_back(child);
  }
}

// A block with the part's name takes the place of $dimension, so that a run's account shows it.
void put_steps_in_place(YamlNode& node, const std::string& dimension, const YamlNode& part) {
  const auto is_place = [&dimension](const YamlNode& one) { return is_place_of(one, dimension); };
  const YamlNode* steps = part.find("steps");
  if (steps == nullptr) std::erase_if(node.children, is_place);
  for (YamlNode& child : node.children) {
    if (steps == nullptr || !is_place(child)) {
      put_steps_in_place(child, dimension, part);
      continue;
    }
    child = {.kind = YamlNode::Kind::map, .at = part.key_at};
    child.children.push_back({.kind = YamlNode::Kind::scalar,
                              .at = part.key_at,
                              .text = in_plain_words(dimension + ": " + part.key),
                              .key = "name"});
    child.children.emplace_back(*steps).key = "serial";
  }
}

// A point may depend on several parts, as `$message.$receiver` does.
void put_name_in_points(YamlNode& root, const std::string& dimension, const YamlNode& part) {
  const auto points = std::ranges::find(root.children, "points", &YamlNode::key);
  if (points == root.children.end()) return;
  for (YamlNode& point : points->children) {
    point.text =
        squall::replaced('.' + point.text + '.', ".$" + dimension + '.', '.' + part.key + '.');
    point.text = point.text.substr(1, point.text.size() - 2);
  }
}

// `chosen` has a part of each dimension, or null to leave that one out.
YamlNode with_parts(YamlNode root, const YamlNode& parts,
                    const std::vector<const YamlNode*>& chosen) {
  std::erase_if(root.children, [](const YamlNode& entry) {
    return entry.key == "parts" || entry.key == "exhaustive";
  });
  const YamlNode none;
  for (std::size_t i = 0; i < chosen.size(); ++i) {
    const YamlNode& part = chosen[i] != nullptr ? *chosen[i] : none;
    put_steps_in_place(root, parts.children[i].key, part);
    put_name_in_points(root, parts.children[i].key, part);
    for (const YamlNode& entry : part.children)
      if (entry.key != "steps") merge_key(root, entry);
  }
  return root;
}

// Gives each need a bit. Those that the same key of a kind's file provides share one, and those
// that no key provides get none: each further bit costs every kind more combinations.
class NeedNumbers {
 public:
  // Without the other parts a step may name an unknown id, which changes nothing that it needs.
  NeedSet of(const YamlNode& root, const std::string& file) {
    Reading reading{.file = file};
    Scenario scenario;
    scenario_value(scenario).read(expand(root, file, {}).root, reading);
    NeedSet needs;
    for (const Need& need : reading.needs)
      if (need.capability->remedy != nullptr) needs.set(number_of(need.capability->remedy));
    for (const std::string& word : scenario.needs)
      needs.set(number_of(word));
    return needs;
  }

 private:
  using Remedy = std::variant<decltype(Capability::remedy), std::string>;

  std::size_t number_of(const Remedy& remedy) {
    if (!std::ranges::contains(known_, remedy)) known_.push_back(remedy);
    return static_cast<std::size_t>(std::ranges::find(known_, remedy) - known_.begin());
  }

  std::vector<Remedy> known_;
};

}  // namespace

std::variant<std::vector<std::string>, Errors> combination_names(const YamlNode& root,
                                                                 const std::string& file) {
  if (Errors errors = mistakes_in_parts(root, file); !errors.empty()) return errors;
  const YamlNode& parts = *root.find("parts");
  NeedNumbers needs;
  std::vector<Dimension> dimensions(parts.children.size());
  const YamlNode* listed = root.find("exhaustive");
  std::set<std::size_t> exhaustive;
  for (std::size_t i = 0; i < dimensions.size(); ++i) {
    if (listed && std::ranges::contains(listed->children, parts.children[i].key, &YamlNode::text))
      exhaustive.insert(i);
    for (const YamlNode& part : parts.children[i].children) {
      std::vector<const YamlNode*> alone(dimensions.size());
      alone[i] = &part;
      dimensions[i].push_back(needs.of(with_parts(root, parts, alone), file));
    }
  }
  std::vector<std::string> names;
  for (const Row& row : covering_rows(dimensions, exhaustive)) {
    std::string& name = names.emplace_back();
    for (std::size_t i = 0; i < row.size(); ++i)
      name += (i > 0 ? std::string(1, kJoint) : "") + parts.children[i].children[row[i]].key;
  }
  return names;
}

std::variant<YamlNode, Errors> combination(YamlNode root, const std::string& file,
                                           const std::string& name) {
  if (Errors errors = mistakes_in_parts(root, file); !errors.empty()) return errors;
  const YamlNode parts = *root.find("parts");
  std::vector<const YamlNode*> chosen;
  const std::vector<std::string> words = parts_in_name(name);
  if (words.size() != parts.children.size())
    return Errors{{file, parts.key_at,
                   fmt::format("no combination '{}': its name must be {}", shown(name),
                               fmt::join(keys_of(parts), std::string(1, kJoint)))}};
  for (const YamlNode& dimension : parts.children) {
    if (chosen.emplace_back(dimension.find(words[chosen.size()])) == nullptr)
      return Errors{{file, dimension.key_at,
                     fmt::format("no combination '{}': '{}' is one of {}", shown(name),
                                 dimension.key, fmt::join(keys_of(dimension), ", "))}};
  }
  root = with_parts(std::move(root), parts, chosen);
  const auto title = std::ranges::find(root.children, "name", &YamlNode::key);
  if (title != root.children.end())
    title->text += in_plain_words(fmt::format(": {}", fmt::join(words, ", ")));
  return root;
}

std::vector<std::string> parts_in_name(const std::string& name) {
  std::vector<std::string> parts;
  std::istringstream rest(name + kJoint);
  for (std::string part; std::getline(rest, part, kJoint);)
    parts.push_back(part);
  return parts;
}

std::filesystem::path path_of_combination(const std::filesystem::path& file,
                                          const std::string& name) {
  return file.parent_path() / file.stem() / (name + file.extension().string());
}

}  // namespace scenario
