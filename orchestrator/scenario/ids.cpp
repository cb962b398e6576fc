// SPDX-License-Identifier: Apache-2.0
// The values that name steps and clerks, or refer to them.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/values.h"

namespace scenario {
namespace {

constexpr std::size_t kLongestId = 64;

std::optional<YamlNode> write_id(const std::string& id) {
  if (id.empty()) return std::nullopt;
  return YamlNode{.kind = YamlNode::Kind::scalar, .text = id};
}

// The workload has the clients c1 to cN, and the finish has two more.
bool is_client_of_squall(const std::string& name) {
  const bool is_numbered = name.size() > 1 && name.find_first_not_of("0123456789", 1) == name.npos;
  return (name[0] == 'c' && is_numbered) || name == "probe" || name == "final";
}

bool is_id(std::string_view text) {
  const auto lower = [](char c) { return c >= 'a' && c <= 'z'; };
  return !text.empty() && text.size() <= kLongestId && lower(text.front()) &&
         std::all_of(text.begin(), text.end(), [&](char c) {
           return lower(c) || (c >= '0' && c <= '9') || c == '_' || c == '-';
         });
}

// Reads the id of an earlier step that has the property `use`.
std::optional<std::string> read_id(const YamlNode& node, Reading& reading, bool Reading::Id::*use,
                                   std::string_view expected) {
  const auto id = reading.ids.find(node.text);
  if (node.kind == YamlNode::Kind::scalar && id != reading.ids.end() && id->second.*use) {
    return node.text;
  }
  std::vector<std::string_view> known;
  for (const auto& [name, uses] : reading.ids) {
    if (reading.errors.size() >= kMaxErrors) break;  // nobody would see the suggestion
    if (uses.*use) known.push_back(name);
  }
  reading.refuse(node, expected, did_you_mean(node.text, known));
  return std::nullopt;
}

}  // namespace

Value new_id(std::string& field) {
  Value value{.expected = "an id"};
  value.read = [&field](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar || !is_id(node.text)) {
      return reading.refuse(
          node, "an id (a lower-case letter, then lower-case letters, digits, '_' or '-')");
    }
    if (is_reserved(node.text)) {
      return reading.fail(node.at, fmt::format("'{}' is a reserved word: choose another "
                                               "id",
                                               node.text));
    }
    if (reading.ids.count(node.text) != 0) {
      return reading.fail(node.at, fmt::format("an earlier step has the id '{}'", node.text));
    }
    field = node.text;
  };
  value.write = [&field] { return write_id(field); };
  value.sample = [](Sampler& sampler) { return sampler.new_id(); };
  return value;
}

Value fault_id(std::string& field, bool Reading::Id::*use, const std::string& expected) {
  Value value{.expected = expected};
  value.read = [&field, use, expected](const YamlNode& node, Reading& reading) {
    if (const auto id = read_id(node, reading, use, expected)) field = *id;
  };
  value.write = [&field] { return write_id(field); };
  value.sample = [use](Sampler& sampler) { return sampler.id(use); };
  return value;
}

Value moment_id(std::string& field) {
  return fault_id(field, &Reading::Id::moment, "the id of an earlier step");
}

Value saved_id(std::string& field) {
  Value value = new_id(field);
  value.read = [&field, read = value.read](const YamlNode& node, Reading& reading) {
    const auto earlier = reading.ids.find(node.text);
    if (earlier == reading.ids.end() || earlier->second.fault) return read(node, reading);
    field = node.text;
  };
  return value;
}

void register_saved_id(Form& f, std::string_view key, const std::string& id, Reading::Id uses) {
  if (f.reading() == nullptr || id.empty()) return;
  const Reading::Id& first = f.reading()->ids.emplace(id, uses).first->second;
  f.check(!first.fault && first.mark == uses.mark && first.commands == uses.commands, {key},
          fmt::format("an earlier step of another kind has the id '{}'", id));
}

Value clerk_name(std::string& field, bool is_known) {
  Value value{.expected = is_known ? "the name of a clerk of an earlier step" : "a name"};
  value.read = [&field, is_known, expected = value.expected](const YamlNode& node,
                                                             Reading& reading) {
    if (!is_id(node.text)) return reading.refuse(node, "a name such as alice");
    if (is_client_of_squall(node.text)) {
      return reading.fail(
          node.at,
          fmt::format("squall has a client '{}' of its own: choose another name", node.text));
    }
    if (is_known && !reading.clerks.contains(node.text)) {
      if (reading.errors.size() >= kMaxErrors) return reading.refuse(node, expected);
      const std::vector<std::string_view> known(reading.clerks.begin(), reading.clerks.end());
      return reading.refuse(node, expected, did_you_mean(node.text, known));
    }
    field = node.text;
  };
  value.write = [&field] { return write_id(field); };
  value.sample = [](Sampler& sampler) {
    return sampler.edited(R"({"type": "string"})", [](Sampler& s) {
      return s.word({"alice", "bob"});
    });
  };
  return value;
}

Value what_to_heal(HealStep& field) {
  const Value who = maybe<Target>(field.nodes, target);
  const Value by_node = map("heal", [who](Form& f) { f.required("nodes", who); });
  const Value by_id =
      fault_id(field.id, &Reading::Id::heals, "all, or the id of an earlier fault that can heal");
  Value value{.expected = "all, the id of an earlier fault, a target, or {nodes}"};
  value.read = [who, by_node, by_id](const YamlNode& node, Reading& reading) {
    if (node.text == "all") return;
    if (node.find("nodes") != nullptr) return by_node.read(node, reading);
    const auto id = reading.ids.find(node.text);
    const bool is_fault = id != reading.ids.end() && id->second.fault;
    if (is_fault) return by_id.read(node, reading);
    const std::size_t errors = reading.errors.size();
    who.read(node, reading);
    if (reading.errors.size() > errors && node.kind == YamlNode::Kind::sequence)
      reading.errors.back().message += "; to end several faults, write a 'heal' step for each";
    if (reading.errors.size() == errors || !is_id(node.text) || is_reserved(node.text)) return;
    // An unknown word is most likely the misspelled id of a fault.
    reading.errors.resize(errors);
    by_id.read(node, reading);
  };
  value.write = [&field, by_node] {
    return field.nodes ? by_node.write() : write_id(field.id.empty() ? "all" : field.id);
  };
  value.sample = [who, by_node, by_id](Sampler& sampler) {
    return sampler.one_of(
        {[](Sampler& s) { return s.word({"all"}); }, by_id.sample, who.sample, by_node.sample});
  };
  return value;
}

}  // namespace scenario
