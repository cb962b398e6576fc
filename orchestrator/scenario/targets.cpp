// SPDX-License-Identifier: Apache-2.0
// The values that refer to nodes: node names and targets.
#include <algorithm>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/word_needs.h"
#include "orchestrator/scenario/reader.h"
#include "orchestrator/scenario/suggest.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"
#include "orchestrator/scenario/writer.h"
#include "proxy/wire/numbers.h"

namespace scenario {
namespace {

using Kind = Target::Kind;

// The targets that consist of one fixed word.
constexpr Name<Kind> kTargetWords[] = {
    {"leader", Kind::leader}, {"follower", Kind::follower}, {"followers", Kind::followers},
    {"one", Kind::one},       {"majority", Kind::majority}, {"minority", Kind::minority},
    {"all", Kind::all},
};
// These are not reserved: an id of the same name hides the word.
constexpr Name<Kind> kStateWords[] = {
    {"old_leader", Kind::old_leader},
    {"up", Kind::up},
    {"down", Kind::down},
    {"connected", Kind::connected},
    {"isolated", Kind::isolated},
    {"longest_log", Kind::longest_log},
    {"shortest_log", Kind::shortest_log},
    {"oldest_log", Kind::oldest_log},
    {"some", Kind::some},
};
// More words that cannot be ids.
constexpr std::string_view kReserved[] = {"random", "none", "nobody", "stable", "clients"};

std::optional<unsigned> positive_number(std::string_view text) {
  return text.starts_with('0') ? std::nullopt : squall::parse_number<unsigned>(text);
}

// "n" and digits. The cluster need not have the node.
bool is_node_name(std::string_view text) {
  return text.size() > 1 && text.front() == 'n' &&
         std::all_of(text.begin() + 1, text.end(), [](char c) { return c >= '0' && c <= '9'; });
}

std::string node_text(raft::NodeId node) {
  return fmt::format("n{}", node.value);
}

std::string nodes_of(const Reading& reading) {
  return reading.nodes == 1 ? "the cluster has n1 alone"
                            : fmt::format("the cluster has n1 to n{}", reading.nodes);
}

std::optional<raft::NodeId> read_node(const YamlNode& node, Reading& reading) {
  if (node.kind != YamlNode::Kind::scalar || !is_node_name(node.text)) {
    reading.refuse(node, "a node such as n1");
    return std::nullopt;
  }
  const auto n = positive_number(std::string_view(node.text).substr(1));
  if (!n || *n > reading.nodes) {
    reading.fail(node.at, fmt::format("no node '{}': {}", shown(node.text), nodes_of(reading)));
    return std::nullopt;
  }
  return raft::NodeId{*n};
}

std::optional<Target> read_nodes(const YamlNode& node, std::string_view expected,
                                 Reading& reading) {
  Target target{.kind = Kind::nodes};
  if (node.children.empty()) {
    reading.refuse(node, expected);
    return std::nullopt;
  }
  for (const YamlNode& item : node.children) {
    const auto one = read_node(item, reading);
    if (!one) return std::nullopt;
    if (std::find(target.nodes.begin(), target.nodes.end(), *one) != target.nodes.end()) {
      reading.fail(item.at, fmt::format("node '{}' is listed twice", item.text));
      continue;
    }
    target.nodes.push_back(*one);
  }
  return target;
}

// "ID" or "ID+K" of an earlier step.
std::optional<Target> read_remembered(const YamlNode& node, std::string_view word,
                                      std::optional<unsigned> plus, Reading& reading) {
  const auto id = reading.ids.find(word);
  if (id == reading.ids.end()) {
    std::vector<std::string_view> known;
    for (const auto& name : kTargetWords)
      known.push_back(name.word);
    for (const auto& name : kStateWords) {
      if (name.word == node.text) return Target{.kind = name.value};
      known.push_back(name.word);
    }
    for (const auto& [name, use] : reading.ids) {
      if (reading.errors.size() >= kMaxErrors) break;
      if (use.nodes) known.push_back(name);
    }
    const std::string hint = did_you_mean(word, known);
    reading.fail(node.at, fmt::format("unknown target '{}': neither a target word nor the id of an "
                                      "earlier step{}",
                                      shown(node.text),
                                      hint.empty() ? "; for example, n1, leader or all" : hint));
    return std::nullopt;
  }
  if (!id->second.nodes) {
    reading.fail(node.at, fmt::format("'{}' is the id of a {} that has no single set of nodes",
                                      word, id->second.fault ? "fault" : "mark"));
    return std::nullopt;
  }
  if (plus && !id->second.leader) {
    reading.fail(node.at, fmt::format("'{}+{}' needs the id of a leader: '{}' does not come from "
                                      "a wait_for",
                                      word, *plus, word));
    return std::nullopt;
  }
  return Target{.kind = Kind::remembered, .number = plus.value_or(0), .id = std::string(word)};
}

std::optional<Target> read_word(const YamlNode& node, Reading& reading) {
  const std::string_view text = node.text;
  if (is_node_name(text)) {
    const auto one = read_node(node, reading);
    return one ? std::optional(Target{.kind = Kind::nodes, .nodes = {*one}}) : std::nullopt;
  }
  for (const auto& name : kTargetWords) {
    if (name.word == text) return Target{.kind = name.value};
  }
  const std::size_t at = text.find('+');
  if (at == text.npos) return read_remembered(node, text, std::nullopt, reading);
  const auto plus = positive_number(text.substr(at + 1));
  if (!plus || *plus >= reading.nodes) {
    reading.fail(node.at, fmt::format("'{}' needs a number from 1 to {} after the '+'", shown(text),
                                      reading.nodes - 1));
    return std::nullopt;
  }
  if (text.substr(0, at) == "leader") return Target{.kind = Kind::leader_plus, .number = *plus};
  return read_remembered(node, text.substr(0, at), plus, reading);
}

std::optional<Target> read_random(const YamlNode& node, Reading& reading) {
  Target target{.kind = Kind::random, .number = 1};
  const std::size_t errors = reading.errors.size();
  map("a target", [&](Form& form) {
    form.required("random", number(target.number, 1, reading.nodes));
  }).read(node, reading);
  return reading.errors.size() == errors ? std::optional(target) : std::nullopt;
}

void leader_of_fields(Form& f, Target& leader) {
  leader.kind = Kind::leader_of;
  f.required("leader_of", text(leader.id, 200));
}

std::optional<Target> read_leader_of(const YamlNode& node, Reading& reading) {
  Target leader;
  const std::size_t errors = reading.errors.size();
  map("a target", [&](Form& f) { leader_of_fields(f, leader); }).read(node, reading);
  return reading.errors.size() == errors ? std::optional(leader) : std::nullopt;
}

void difference_fields(Form& f, Target& difference) {
  difference = {.kind = Kind::difference, .parts = {Target{}, Target{}}};
  f.required("of", target(difference.parts[0]));
  f.required("except", target(difference.parts[1]));
}

// [[n1], n2] is [n1, n2], which is how the writer spells it.
Target flattened(Target list) {
  std::set<raft::NodeId> all;
  for (const Target& part : list.parts) {
    if (part.kind != Kind::nodes) return list;
    all.insert(part.nodes.begin(), part.nodes.end());
  }
  return {.kind = Kind::nodes, .nodes = {all.begin(), all.end()}};
}

// [first, n3] or {of: all, except: first}.
std::optional<Target> read_parts(const YamlNode& node, Reading& reading) {
  Target whole{.kind = Kind::list};
  const std::size_t errors = reading.errors.size();
  if (node.kind == YamlNode::Kind::map) {
    map("a target", [&](Form& f) { difference_fields(f, whole); }).read(node, reading);
  } else {
    list<Target>(whole.parts, "targets", target).read(node, reading);
    whole = flattened(std::move(whole));
  }
  return reading.errors.size() == errors ? std::optional(whole) : std::nullopt;
}

const Capability* need_of(Kind kind) {
  switch (kind) {
    case Kind::leader:
    case Kind::leader_plus:
    case Kind::follower:
    case Kind::followers:
      return &can::kNamesByRole;
    case Kind::old_leader:
      return &can::kShowsRoles;
    case Kind::longest_log:
    case Kind::shortest_log:
    case Kind::oldest_log:
      return &can::kStore;
    default:
      return nullptr;
  }
}

std::optional<Target> read_target(const YamlNode& node, Reading& reading) {
  switch (node.kind) {
    case YamlNode::Kind::scalar: {
      std::optional<Target> word = read_word(node, reading);
      if (word && need_of(word->kind) != nullptr) reading.need(node, *need_of(word->kind));
      return word;
    }
    case YamlNode::Kind::sequence:
      for (const YamlNode& item : node.children) {
        if (!is_node_name(item.text)) return read_parts(node, reading);
      }
      return read_nodes(node, "a target", reading);
    case YamlNode::Kind::map:
      if (node.find("of") || node.find("except")) return read_parts(node, reading);
      if (node.find("leader_of")) return read_leader_of(node, reading);
      return read_random(node, reading);
    case YamlNode::Kind::nothing:
      break;
  }
  reading.refuse(node, "a target");
  return std::nullopt;
}

bool is_random(const Target& target) {
  const Kind kind = target.kind;
  return kind == Kind::follower || kind == Kind::one || kind == Kind::random ||
         kind == Kind::majority || kind == Kind::minority || kind == Kind::some ||
         std::any_of(target.parts.begin(), target.parts.end(), is_random);
}

YamlNode scalar(std::string text) {
  return {.kind = YamlNode::Kind::scalar, .text = std::move(text)};
}

YamlNode write_nodes(const std::vector<raft::NodeId>& nodes) {
  YamlNode written{.kind = YamlNode::Kind::sequence};
  for (const raft::NodeId node : nodes)
    written.children.push_back(scalar(node_text(node)));
  return written;
}

YamlNode write_target(const Target& target) {
  switch (target.kind) {
    case Kind::nodes:
      return target.nodes.size() == 1 ? scalar(node_text(target.nodes.front()))
                                      : write_nodes(target.nodes);
    case Kind::leader_plus:
      return scalar(fmt::format("leader+{}", target.number));
    case Kind::random: {
      YamlNode random{.kind = YamlNode::Kind::map};
      random.children.push_back(scalar(fmt::format("{}", target.number)));
      random.children.back().key = "random";
      return random;
    }
    case Kind::leader_of: {
      YamlNode leader{.kind = YamlNode::Kind::map};
      leader.children.push_back(scalar(target.id));
      leader.children.back().key = "leader_of";
      leader.children.back().quoted = true;
      return leader;
    }
    case Kind::list:
    case Kind::difference: {
      YamlNode parts{.kind = YamlNode::Kind::sequence};
      for (const Target& part : target.parts)
        parts.children.push_back(write_target(part));
      if (target.kind == Kind::list) return parts;
      parts.kind = YamlNode::Kind::map;
      parts.children[0].key = "of";
      parts.children[1].key = "except";
      return parts;
    }
    case Kind::clients:
      return scalar("clients");
    case Kind::remembered:
      return scalar(target.number == 0 ? target.id
                                       : fmt::format("{}+{}", target.id, target.number));
    default:
      break;
  }
  for (const auto& name : kTargetWords) {
    if (name.value == target.kind) return scalar(std::string(name.word));
  }
  for (const auto& name : kStateWords) {
    if (name.value == target.kind) return scalar(std::string(name.word));
  }
  return {};
}

YamlNode sample_nodes(Sampler& sampler) {
  raft::NodeId any;
  return sampler.list([&any] { return node(any); });
}

// "leader+2", "first+1"
YamlNode plus_number(YamlNode leader, Sampler& sampler) {
  return sampler.edited(R"({"type": "string", "pattern": "^[a-z][a-z0-9_-]*[+][1-9][0-9]*$"})",
                        [&leader](Sampler& s) {
                          leader.text += '+' + s.number(1, kMaxNodes - 1).text;
                          return leader;
                        });
}

YamlNode sample_target(Sampler& sampler) {
  return sampler.one_of({
      [](Sampler& s) {
        std::vector<std::string_view> words;
        for (const Name<Kind>& name : kTargetWords)
          words.push_back(name.word);
        for (const Name<Kind>& name : kStateWords)
          words.push_back(name.word);
        return s.word(words);
      },
      [](Sampler& s) { return s.node(); },
      sample_nodes,
      [](Sampler& s) {
        Target any;
        return s.list([&any] { return target(any); });
      },
      [](Sampler& s) {
        Target any;
        return s.map([&any](Form& f) { difference_fields(f, any); });
      },
      [](Sampler& s) {
        Target any;
        return s.map([&any](Form& f) { leader_of_fields(f, any); });
      },
      [](Sampler& s) { return plus_number(scalar("leader"), s); },
      [](Sampler& s) { return s.id(&Reading::Id::nodes); },
      [](Sampler& s) { return plus_number(s.id(&Reading::Id::leader), s); },
      [](Sampler& s) {
        return s.map([](Form& f) {
          unsigned any = 0;
          f.required("random", number(any, 1, kMaxNodes));
        });
      },
  });
}

}  // namespace

Value node(raft::NodeId& field) {
  Value value{.expected = "a node"};
  value.read = [&field](const YamlNode& node, Reading& reading) {
    if (const auto read = read_node(node, reading)) field = *read;
  };
  value.write = [&field] { return scalar(node_text(field)); };
  value.sample = [](Sampler& sampler) { return sampler.node(); };
  return value;
}

Value nodes(std::vector<raft::NodeId>& field) {
  Value value{.expected = "a list of nodes"};
  value.read = [&field, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::sequence) return reading.refuse(node, expected);
    auto read = read_nodes(node, expected, reading);
    if (!read) return;
    field = std::move(read->nodes);
    std::sort(field.begin(), field.end());
  };
  value.write = [&field]() -> std::optional<YamlNode> {
    if (field.empty()) return std::nullopt;
    return write_nodes(field);
  };
  value.sample = sample_nodes;
  return value;
}

Value target(Target& field) {
  Value value{.expected = "a target"};
  value.read = [&field](const YamlNode& node, Reading& reading) {
    if (auto read = read_target(node, reading)) field = *std::move(read);
  };
  value.write = [&field] { return write_target(field); };
  value.sample = [](Sampler& s) { return s.named("target", sample_target); };
  return value;
}

std::string target_text(const Target& target) {
  return write_inline(write_target(target));
}

Value fixed_target(Target& field) {
  Value value = target(field);
  value.expected = "a target that is not random";
  value.read = [&field](const YamlNode& node, Reading& reading) {
    auto read = read_target(node, reading);
    if (!read) return;
    if (is_random(*read)) {
      reading.fail(node.at, fmt::format("'{}' is a random target: use node names, the leader or "
                                        "the id of an earlier step",
                                        target_text(*read)));
    }
    field = *std::move(read);
  };
  return value;
}

Value end_of_link(Target& field) {
  Value value = target(field);
  value.expected = "a target, or clients";
  value.read = [&field, read = value.read](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::scalar || node.text != "clients") return read(node, reading);
    field = {.kind = Kind::clients};
  };
  return value;
}

bool is_reserved(std::string_view text) {
  const bool target = std::any_of(std::begin(kTargetWords), std::end(kTargetWords),
                                  [&](const Name<Kind>& name) { return name.word == text; });
  return target || is_node_name(text) ||
         std::find(std::begin(kReserved), std::end(kReserved), text) != std::end(kReserved);
}

}  // namespace scenario
