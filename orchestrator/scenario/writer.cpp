// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/writer.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

#include "orchestrator/scenario/kinds/kinds.h"
#include "orchestrator/scenario/language.h"
#include "proxy/wire/strings.h"
#include "proxy/wire/utf8.h"

namespace scenario {
namespace {

constexpr std::size_t kColumns = 100;

bool is_word_of_yaml(std::string_view text) {
  const std::string lower = squall::lower_case(text);
  constexpr std::string_view kWords[] = {"null", "true", "false", "yes", "no", "on", "off"};
  return std::find(std::begin(kWords), std::end(kWords), lower) != std::end(kWords);
}

// True if the text needs no quotes. Inside [] and {} a comma does need them.
bool is_plain(std::string_view text, bool in_flow) {
  const auto letter = [](char c) { return std::isalpha(static_cast<unsigned char>(c)) != 0; };
  if (text.empty() || !letter(text.front()) || text.back() == ' ' || is_word_of_yaml(text)) {
    return false;
  }
  return std::all_of(text.begin(), text.end(), [&](char c) {
    const bool digit = c >= '0' && c <= '9';
    const bool harmless = std::string_view(" _-+./;()'").find(c) != std::string_view::npos;
    return letter(c) || digit || harmless || (c == ',' && !in_flow);
  });
}

std::string in_double_quotes(std::string_view text) {
  std::string result = "\"";
  while (!text.empty()) {
    const squall::Character c = squall::first_character(text);
    const std::string_view bytes = text.substr(0, std::max<std::size_t>(c.bytes, 1));
    text.remove_prefix(bytes.size());
    if (bytes == "\"" || bytes == "\\") {
      result += '\\';
      result += bytes;
    } else if (bytes == "\n") {
      result += "\\n";
    } else if (c.bytes == 1 && squall::is_control(c.code)) {
      result += fmt::format("\\x{:02x}", c.code);
    } else if (c.bytes > 1 && (squall::is_control(c.code) || (c.code | 1U) == 0xFFFFU)) {
      result += fmt::format("\\u{:04x}", c.code);  // the reader refuses these unless escaped
    } else {
      result += bytes;
    }
  }
  return result + '"';
}

std::string scalar_text(const YamlNode& node, bool in_flow) {
  // A text that was read from a line of its own, such as `value: a,b`, had no need of quotes there.
  const bool ends_in_flow = in_flow && node.text.find_first_of(",[]{}?") != std::string::npos &&
                            std::isalnum(static_cast<unsigned char>(node.text.front())) != 0;
  const bool needs_quotes = ends_in_flow || (node.quoted && !is_plain(node.text, in_flow));
  return needs_quotes ? in_double_quotes(node.text) : node.text;
}

// A list of maps, such as `steps`, is never written on one line.
bool lists_maps(const YamlNode& node) {
  return std::any_of(node.children.begin(), node.children.end(), [&](const YamlNode& child) {
    const bool listed = node.kind == YamlNode::Kind::sequence && child.kind == YamlNode::Kind::map;
    return listed || lists_maps(child);
  });
}

class Printer {
 public:
  void map(const YamlNode& map, std::size_t indent) {
    for (const YamlNode& entry : map.children) {
      text_.append(indent, ' ');
      this->entry(entry, indent);
    }
  }

  std::string release() { return std::move(text_); }

 private:
  // Starts at the current column and ends the line.
  void entry(const YamlNode& entry, std::size_t indent) {
    const bool scalar = entry.kind == YamlNode::Kind::scalar;
    const std::string line =
        fmt::format("{}: {}", entry.key, scalar ? scalar_text(entry, false) : write_inline(entry));
    if (scalar || (!lists_maps(entry) && indent + line.size() <= kColumns)) {
      text_ += line + '\n';
      return;
    }
    text_ += entry.key + ":\n";
    if (entry.kind == YamlNode::Kind::map) return map(entry, indent + 2);
    for (const YamlNode& item : entry.children) {
      this->item(item, indent + 2);
    }
  }

  void item(const YamlNode& item, std::size_t indent) {
    text_.append(indent, ' ') += "- ";
    const std::string line = write_inline(item);
    const bool is_map = item.kind == YamlNode::Kind::map;
    const bool fits = !lists_maps(item) && indent + 2 + line.size() <= kColumns;
    if (!is_map || (fits && item.children.size() > 1)) {
      text_ += line + '\n';
      return;
    }
    for (std::size_t i = 0; i < item.children.size(); ++i) {
      if (i > 0) text_.append(indent + 2, ' ');
      entry(item.children[i], indent + 2);
    }
  }

  std::string text_;
};

YamlNode tree_of(const Scenario& scenario) {
  Scenario copy = scenario;  // Values bind to mutable fields
  YamlNode file = *scenario_value(copy).write();
  drop_unknown_settings(file, scenario);
  return file;
}

}  // namespace

std::string write_scenario(const Scenario& scenario) {
  return write_yaml(tree_of(scenario));
}

std::string write_yaml(const YamlNode& map) {
  Printer printer;
  printer.map(map, 0);
  return printer.release();
}

std::string write_inline(const YamlNode& node) {
  std::string result;
  switch (node.kind) {
    case YamlNode::Kind::nothing:
      return "~";
    case YamlNode::Kind::scalar:
      return scalar_text(node, true);
    case YamlNode::Kind::sequence:
      for (const YamlNode& item : node.children) {
        result += (result.empty() ? "" : ", ") + write_inline(item);
      }
      return '[' + result + ']';
    case YamlNode::Kind::map:
      for (const YamlNode& entry : node.children) {
        result +=
            fmt::format("{}{}: {}", result.empty() ? "" : ", ", entry.key, write_inline(entry));
      }
      return '{' + result + '}';
  }
  return result;
}

}  // namespace scenario
