// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/thresholds.h"

#include <algorithm>
#include <functional>
#include <locale>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/keys.h"
#include "orchestrator/scenario/kinds/typed_paths.h"
#include "orchestrator/scenario/text_check.h"
#include "orchestrator/scenario/values.h"
#include "proxy/wire/numbers.h"

namespace scenario {
namespace {

bool needs_no_quotes(const std::string& word) {
  return !word.empty() && word.find_first_of(" \t\n'\"") == std::string::npos;
}

// Empty unless the text consists of numbers with dots between them.
std::vector<unsigned> numbers_of_version(std::string_view text) {
  std::vector<unsigned> numbers;
  while (true) {
    const auto number = squall::take_number<unsigned>(text);
    if (!number || (!text.empty() && !text.starts_with('.'))) return {};
    numbers.push_back(*number);
    if (text.empty()) break;
    text.remove_prefix(1);
  }
  while (numbers.size() > 1 && numbers.back() == 0)  // 3.6.0 equals 3.6
    numbers.pop_back();
  return numbers;
}

Value version_bound(std::string& field) {
  Value value{.expected = "a version such as 3.5.14"};
  value.read = [&field, expected = value.expected](const YamlNode& node, Reading& reading) {
    field = node.text;
    if (numbers_of_version(field).empty()) reading.refuse(node, expected);
  };
  return value;
}

Value threshold_values(NodeKind::Words& field) {
  Value value{.expected = "a list of values to try"};
  value.read = [&field, expected = value.expected](const YamlNode& node, Reading& reading) {
    if (node.kind != YamlNode::Kind::sequence || node.children.empty())
      return reading.refuse(node, expected);
    for (const YamlNode& one : node.children) {
      if (one.kind != YamlNode::Kind::scalar || !needs_no_quotes(one.text))
        reading.refuse(one, "a value without spaces and quotes");
      field.push_back(one.text);
    }
  };
  return value;
}

Value threshold_with_conditions(KindThreshold& threshold) {
  return map("a threshold of a kind", [&threshold](Form& f) {
    f.required("values", threshold_values(threshold.values));
    f.optional("percent", number(threshold.percent, 1, 100));
    f.optional("since", version_bound(threshold.since));
    f.optional("before", version_bound(threshold.before));
  });
}

// A server refuses a flag that it does not know, so an unknown version meets no bound.
bool is_of_version(const KindThreshold& threshold, const std::string& version) {
  if (threshold.since.empty() && threshold.before.empty()) return true;
  std::string release = version.substr(0, version.find_first_not_of("0123456789."));
  if (release.ends_with('.')) release.pop_back();  // as in 2.11.RC1
  const std::vector<unsigned> own = numbers_of_version(release);
  return !own.empty() && own >= numbers_of_version(threshold.since) &&
         (threshold.before.empty() || own < numbers_of_version(threshold.before));
}

void read_threshold(ServerKind& kind, const YamlNode& entry, Reading& reading) {
  const std::string& name = entry.key;
  const bool is_variable = is_assignment(name + '=');
  if (!needs_no_quotes(name) || name.contains('=') || !(is_variable || name.starts_with('-'))) {
    return reading.fail(entry.key_at,
                        "expected a flag such as --batch-size, or a variable such as BATCH_SIZE");
  }
  if (is_variable && !kind.spec.environment.contains(name)) {
    return reading.fail(entry.key_at,
                        fmt::format("{} needs its usual value under 'environment'", shown(name)));
  }
  KindThreshold& threshold = kind.thresholds[name];
  const Value value = entry.kind == YamlNode::Kind::map ? threshold_with_conditions(threshold)
                                                        : threshold_values(threshold.values);
  value.read(entry, reading);
}

// ${NAME} is left to the shell, which finds the same value in its environment.
void fill_threshold(std::string& text, const std::string& name, const std::string& value) {
  const std::string placeholder = '{' + name + '}';
  for (auto at = text.find(placeholder); at != text.npos; at = text.find(placeholder, at)) {
    const bool is_of_shell = at > 0 && text[at - 1] == '$';
    if (!is_of_shell) text.replace(at, placeholder.size(), value);
    at += is_of_shell ? placeholder.size() : value.size();
  }
}

bool is_set_in(const std::string& source, const std::string& name) {
  const std::string words = source + ' ';
  return std::ranges::any_of(std::string_view(": '"), [&](char before) {
    return words.contains(before + name + '=') || words.contains(before + name + ' ');
  });
}

// Many servers read --batch-limit from DB_BATCH_LIMIT too, and etcd refuses to get both.
bool has_variable_for(const NodeKind& kind, const std::string& flag) {
  if (!flag.starts_with("--")) return false;
  std::string ending;
  for (const char letter : flag.substr(1))
    ending += letter == '-' ? '_' : std::toupper(letter, std::locale::classic());
  return std::ranges::any_of(kind.server().spec.environment, [&ending](const auto& variable) {
    return variable.first.ends_with(ending);
  });
}

}  // namespace

void threshold_field(Form& f, ServerKind& kind) {
  f.optional("thresholds", entries_value("a map from flags or variables to lists of values",
                                         std::bind_front(read_threshold, std::ref(kind))));
}

void fill_thresholds(NodeKind& kind) {
  auto* server = std::get_if<ServerKind>(&kind.type);
  if (server == nullptr) return;
  std::vector commands = commands_to_change(kind);
  commands.push_back(&server->spec.wire.decoder);
  for (auto& [name, recovery] : server->spec.recoveries)
    commands.push_back(&recovery.flags);
  for (const auto& [name, value] : server->spec.environment) {
    if (!server->thresholds.contains(name)) continue;
    for (auto& [file, content] : server->spec.files)
      fill_threshold(content, name, value);
    for (NodeKind::Words* command : commands) {
      for (std::string& word : *command)
        fill_threshold(word, name, value);
    }
  }
}

NodeKind::Words draw_thresholds(const NodeKind& kind, raft::Random& random,
                                const std::string& version) {
  NodeKind::Words words;
  // Each threshold draws the same numbers for every version, so both sides of an upgrade agree.
  for (const auto& [name, threshold] : kind.server().thresholds) {
    const bool is_drawn = random.below(100) < threshold.percent;
    const std::string& value = threshold.values[random.below(threshold.values.size())];
    if (is_drawn && is_of_version(threshold, version) && !is_set_in(kind.source, name) &&
        !has_variable_for(kind, name))
      words.push_back(fmt::format("{}={}", name, value));
  }
  return words;
}

std::string source_without_threshold(const NodeKind& kind, const std::string& name) {
  std::string source = kind.source + ' ';
  for (const std::string& value : kind.server().thresholds.at(name).values) {
    const std::string word = fmt::format("{}={} ", name, value);
    const auto before = std::min(source.find(':' + word), source.find(' ' + word));
    if (before != source.npos) source.erase(before + 1, word.size());
  }
  source.pop_back();  // the space, or a colon that nothing follows
  return source;
}

}  // namespace scenario
