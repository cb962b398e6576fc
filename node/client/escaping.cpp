// SPDX-License-Identifier: Apache-2.0
#include "node/client/escaping.h"

#include <cctype>

#include <fmt/format.h>

#include "proxy/wire/numbers.h"
#include "proxy/wire/strings.h"
#include "proxy/wire/utf8.h"

namespace node::client {
namespace {

// JSON may be a part of the text, as in --data={"v": "{value}"}.
bool ends_in_json_string(std::string_view text) {
  const auto opens_json = [text](std::size_t at) {
    const std::size_t next =
        text.find_first_not_of(text[at] == '{' ? " \t\r\n" : " \t\r\n[,-0123456789", at + 1);
    return next < text.size() && text[next] == '"';
  };
  std::size_t depth = 0;
  bool is_in_string = false;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const char c = text[at];
    if (is_in_string && c == '\\') ++at;
    if (c == '"' && depth > 0) is_in_string = !is_in_string;
    if (is_in_string) continue;
    if ((c == '{' || c == '[') && (depth > 0 || opens_json(at))) ++depth;
    if ((c == '}' || c == ']') && depth > 0) --depth;
  }
  return is_in_string;
}

bool is_xml(std::string_view text) {
  const std::size_t first = text.find_first_not_of(" \t\r\n");
  return first < text.size() && text[first] == '<' && (text.contains("</") || text.contains("/>"));
}

bool ends_in_cdata(std::string_view text) {
  const std::size_t begin = text.rfind("<![CDATA[");
  return begin != text.npos && text.find("]]>", begin) == text.npos;
}

// Only its end cannot stand in such a section, so that is split over two.
constexpr std::string_view kEndOfCdata = "]]>";
constexpr std::string_view kSplitEndOfCdata = "]]]]><![CDATA[>";

// A parser would turn the white space into blanks.
constexpr std::array<std::pair<char, std::string_view>, 8> kXmlEntities{{{'&', "&amp;"},
                                                                         {'<', "&lt;"},
                                                                         {'>', "&gt;"},
                                                                         {'"', "&quot;"},
                                                                         {'\'', "&apos;"},
                                                                         {'\t', "&#9;"},
                                                                         {'\n', "&#10;"},
                                                                         {'\r', "&#13;"}}};

std::string within_xml(std::string text) {
  for (const auto& [sign, entity] : kXmlEntities)
    text = squall::replaced(std::move(text), {&sign, 1}, entity);
  return text;
}

// What is no entity stays as it is.
std::string meaning_of_entity(std::string_view entity) {
  constexpr std::uint32_t kLastCode = 0x10FFFF;
  for (const auto& [sign, name] : kXmlEntities)
    if (entity == name) return {sign};
  if (!entity.starts_with("&#")) return std::string(entity);
  const bool is_hex = entity.starts_with("&#x");
  std::string_view digits = entity.substr(is_hex ? 3 : 2);
  const auto code = squall::take_number<std::uint32_t>(digits, is_hex ? squall::kHexadecimal : 10);
  const bool is_code = code && digits.size() == 1 && *code <= kLastCode;
  return is_code ? squall::utf8_of(*code) : std::string(entity);
}

std::string from_xml(std::string_view text) {
  std::string plain;
  while (!text.empty()) {
    const std::size_t end = text[0] == '&' ? text.find_first_of("&;", 1) : text.npos;
    const std::size_t size = end != text.npos && text[end] == ';' ? end + 1 : 1;
    plain += meaning_of_entity(text.substr(0, size));
    text.remove_prefix(size);
  }
  return plain;
}

}  // namespace

std::string substitute(std::string_view text, const Values& values,
                       const Substitution& substitution) {
  std::string result;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const std::size_t end = text[at] == '{' ? text.find('}', at) : std::string_view::npos;
    const auto value = end == std::string_view::npos
                           ? values.end()
                           : values.find(text.substr(at + 1, end - at - 1));
    if (value == values.end()) {
      result += text[at];
    } else {
      result += substitution(text.substr(0, at), *value);
      at = end;
    }
  }
  return result;
}

std::string filled(std::string_view text, const Values& values) {
  return substitute(text, values,
                    [](std::string_view, const auto& named) { return named.second.shown(); });
}

std::string identity(const std::string& text) {
  return text;
}

std::string percent_encoded(const std::string& text) {
  std::string encoded;
  for (const char byte : text) {
    const auto c = static_cast<unsigned char>(byte);
    const bool is_unreserved = std::isalnum(c) != 0 || c == '-' || c == '_' || c == '~' ||
                               (c == '.' && text != "." && text != "..");
    encoded += is_unreserved ? std::string(1, byte) : fmt::format("%{:02X}", c);
  }
  return encoded;
}

std::string within_form(const std::string& text) {
  std::string encoded;
  for (const char byte : text) {
    const std::string one(1, byte);
    encoded += one.find_first_of("%&+;=") == 0 ? percent_encoded(one) : one;
  }
  return encoded;
}

std::string within_line(const std::string& text) {
  if (text.find_first_of("\r\n") == std::string::npos) return text;
  throw rpc::Undecodable("a line break cannot be sent; set `value_encoding` or `key_encoding`");
}

std::string within_quotes(const std::string& text) {
  const std::string json = json_of(Tree::of_text(text));
  return json.substr(1, json.size() - 2);
}

std::string escaped(std::string_view text, const Values& values, Escape escape) {
  return substitute(text, values, [&](std::string_view before, const auto& named) {
    const std::string value =
        ends_in_json_string(before) ? within_quotes(named.second.shown()) : named.second.shown();
    if (!is_xml(text)) return escape(value);
    return escape(ends_in_cdata(before) ? squall::replaced(value, kEndOfCdata, kSplitEndOfCdata)
                                        : within_xml(value));
  });
}

std::string unescaped(std::string_view text, std::size_t begin, std::size_t end) {
  const std::string_view before = text.substr(0, begin);
  std::string part(text.substr(begin, end - begin));
  if (is_xml(text))
    part = ends_in_cdata(before) ? squall::replaced(part, kSplitEndOfCdata, kEndOfCdata)
                                 : from_xml(part);
  try {
    return ends_in_json_string(before) ? rpc::parse_json('"' + part + '"').text : part;
  } catch (const rpc::Undecodable&) {
    return part;  // the server has not escaped it
  }
}

}  // namespace node::client
