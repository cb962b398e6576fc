// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/text/nested_values.h"

#include <algorithm>
#include <array>
#include <utility>

#include "proxy/wire/strings.h"

namespace report {
namespace {

using Values = std::vector<NestedValue>;

constexpr std::string_view kSpace = " \t\r\n";

void skip(std::string_view& text, std::string_view characters) {
  text.remove_prefix(std::min(text.find_first_not_of(characters), text.size()));
}

bool take(std::string_view& text, std::string_view start) {
  if (!text.starts_with(start)) return false;
  text.remove_prefix(start.size());
  return true;
}

// Leaves the end itself in the text.
std::string_view take_until(std::string_view& text, std::size_t end) {
  const std::string_view taken = text.substr(0, end);
  text.remove_prefix(taken.size());
  return taken;
}

bool is_quoted(std::string_view text) {
  return text.starts_with('"') || text.starts_with('\'');
}

std::string without_entities(std::string text) {
  constexpr auto kEntities = std::to_array<std::pair<const char*, const char*>>(
      {{"&lt;", "<"}, {"&gt;", ">"}, {"&quot;", "\""}, {"&apos;", "'"}, {"&amp;", "&"}});
  for (const auto& [entity, sign] : kEntities)
    text = squall::replaced(std::move(text), entity, sign);
  return text;
}

// `rest` follows the name in an opening tag.
Values in_element(std::string_view name, std::string_view rest) {
  rest = rest.substr(0, rest.find("</" + std::string(name)));
  const std::string_view tag = take_until(rest, rest.find('>'));
  if (tag.ends_with('/') || !take(rest, ">")) return {};
  if (skip(rest, kSpace); take(rest, "<![CDATA["))
    return {{std::string(rest.substr(0, rest.rfind("]]>")))}};
  Values values;
  const bool has_children = rest.contains('<');
  while (!rest.empty()) {
    const std::string_view text = trimmed(take_until(rest, rest.find('<')), kSpace);
    values.push_back({without_entities(std::string(text)), has_children});
    take_until(rest, rest.find('>'));
    take(rest, ">");
  }
  return values;
}

// `rest` begins with the bracket of a list or a map.
Values in_brackets(std::string_view rest) {
  Values values;
  bool follows_name = false;
  for (int depth = 0; !rest.empty(); skip(rest, ", \t\r\n")) {
    if (take(rest, "[") || take(rest, "{")) {
      ++depth;
    } else if (take(rest, "]") || take(rest, "}")) {
      if (--depth == 0) break;
    } else if (take(rest, ":") || take(rest, "=")) {
      if (!values.empty()) values.pop_back();
      follows_name = true;
    } else {
      const std::size_t end = std::min(rest.find_first_of(",]}\n"), rest.find(": "));
      values.push_back({is_quoted(rest) ? take_quoted(rest) : std::string(take_until(rest, end)),
                        std::exchange(follows_name, false)});
    }
  }
  return values;
}

// The further lines of `rest` that belong to a name in this column.
Values in_block(std::string_view rest, std::size_t column, bool is_text) {
  Values values;
  for (take_until(rest, rest.find('\n')); take(rest, "\n");) {
    std::string_view line = take_until(rest, rest.find('\n'));
    const std::size_t indent = line.find_first_not_of(kSpace);
    if (indent == line.npos) continue;
    line = trimmed(line);
    const bool is_item = !is_text && take(line, "- ");
    if (indent < column || (indent == column && !is_item)) break;
    const std::size_t colon = is_text ? line.npos : line.find(": ");
    if (colon != line.npos) line = trimmed(line.substr(colon + 1));
    if (!is_text && (line.ends_with(':') || line.starts_with('#'))) continue;
    values.push_back({is_quoted(line) && !is_text ? take_quoted(line) : std::string(line),
                      colon != std::string_view::npos});
  }
  return values;
}

Values in_quotes(std::string_view rest) {
  for (const std::string_view quotes : {R"(""")", "'''"}) {
    if (!take(rest, quotes)) continue;
    Values lines;
    for (const std::string_view line :
         squall::split_at_any(rest.substr(0, rest.find(quotes)), "\n"))
      lines.push_back({std::string(line)});
    return lines;
  }
  const std::string text = take_quoted(rest);
  if (rest.starts_with(':')) return {};  // it is the next name
  return {{text}, {without_entities(text)}};
}

// The word `value` in name="password" value="a", and in the same pair as elements or in YAML.
std::string_view field_of_value(std::string_view rest) {
  constexpr std::string_view kBetween = " \t\r\n\"',<>/";
  skip(rest, kBetween);
  if (take(rest, "name>") || take(rest, "key>")) skip(rest, kBetween);
  const std::string_view word = rest.substr(0, rest.find_first_of(" \"':=>"));
  return word == "value" ? word : std::string_view();
}

}  // namespace

std::vector<NestedValue> values_below(std::string_view name, std::string_view file) {
  const std::string_view before(file.data(), name.data());
  std::string_view rest = file.substr(before.size() + name.size());
  if (before.ends_with("</")) return {};
  if (before.ends_with('<')) return in_element(name, rest);
  if (const std::string_view field = field_of_value(rest); !field.empty() && name != field)
    return values_below(field, file);
  const bool has_quotes = is_quoted(rest) && before.ends_with(rest.front());
  if (has_quotes) rest.remove_prefix(1);
  const std::size_t column = before.size() - (before.rfind('\n') + 1) - (has_quotes ? 1 : 0);
  const bool has_blank = rest.starts_with(' ');
  skip(rest, " \t");
  const bool has_sign = take(rest, "=>") || take(rest, ":=") || take(rest, ":") || take(rest, "=");
  if (take(rest, "BY ") || take(rest, "by ") || !has_sign)
    return has_blank && !has_quotes && is_quoted(rest) ? in_quotes(rest) : Values();
  skip(rest, " \t\r");
  if (rest.starts_with("!!")) {
    take_until(rest, rest.find_first_of(kSpace));
    skip(rest, " \t\r");
    if (!is_quoted(rest)) return {{std::string(rest.substr(0, rest.find('\n')))}};
  }
  const std::string_view line = trimmed(rest.substr(0, rest.find('\n')));
  const bool begins_text = (line.starts_with('|') || line.starts_with('>')) && line.size() <= 3;
  if (begins_text) return in_block(rest, column, /*is_text=*/true);
  const std::string_view next = trimmed(rest, kSpace);
  const bool is_placeholder = next.starts_with('{') && next.size() > 1 && next[1] >= 'a' &&
                              next.find('}') < next.find(": ");
  if (next.starts_with('[') || (next.starts_with('{') && !is_placeholder)) return in_brackets(next);
  if (is_quoted(next)) return in_quotes(next);
  if (line.empty()) return in_block(rest, column, /*is_text=*/false);
  return name == "value" ? Values{{std::string(line)}} : Values();
}

std::string take_quoted(std::string_view& text) {
  const char quote = text.front();
  std::string content;
  for (text.remove_prefix(1); !text.empty() && text.front() != quote; text.remove_prefix(1)) {
    const bool escapes = quote == '"' && text.size() > 1 && text.front() == '\\' &&
                         std::string_view("\"\\$`/").contains(text[1]);
    if (escapes) text.remove_prefix(1);
    content += text.front();
  }
  if (!text.empty()) text.remove_prefix(1);
  return content;
}

std::string_view trimmed(std::string_view text, std::string_view characters) {
  text = text.substr(0, text.find_last_not_of(characters) + 1);
  return text.substr(std::min(text.find_first_not_of(characters), text.size()));
}

}  // namespace report
