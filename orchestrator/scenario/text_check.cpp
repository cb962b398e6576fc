// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/text_check.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

#include "proxy/wire/utf8.h"

namespace scenario {
namespace {

constexpr std::string_view kByteOrderMark = "\xEF\xBB\xBF";

// Far above kMaxDepth, because brackets in comments and quoted texts count too.
constexpr std::size_t kMaxOpenBrackets = 1000;

// Counting characters from the start of a line would take quadratic time for a file on one line.
constexpr std::size_t kCountedBlock = 64;

bool continues(char c) {
  return (static_cast<unsigned char>(c) & 0xC0U) == 0x80U;
}

bool is_forbidden(std::uint32_t code) {
  return (code < 0x20U && code != '\n' && code != '\t') || (code >= 0x7FU && code < 0xA0U) ||
         code == 0xFFFEU || code == 0xFFFFU;
}

}  // namespace

SourceText::SourceText(std::string_view text) : text_(text), lines_{0} {
  if (text_.starts_with(kByteOrderMark)) text_.remove_prefix(kByteOrderMark.size());
  std::size_t characters = 0;
  for (std::size_t i = 0; i < text_.size(); ++i) {
    if (text_[i] == '\n') lines_.push_back(i + 1);
    if (!continues(text_[i])) ++characters;
    if ((i + 1) % kCountedBlock == 0) characters_.push_back(characters);
  }
}

std::optional<SourceText::Problem> SourceText::problem(std::size_t max_brackets) const {
  std::size_t brackets = 0;
  std::size_t open = 0;
  bool indentation = true;
  for (std::size_t at = 0; at < text_.size();) {
    const squall::Character c = squall::first_character(text_.substr(at));
    if (c.bytes == 0) {
      return Problem{position(at), fmt::format("invalid UTF-8 (byte 0x{:02x})",
                                               static_cast<unsigned char>(text_[at]))};
    }
    const bool line_end = text_.substr(at).starts_with("\r\n");
    if (is_forbidden(c.code) && !line_end) {
      return Problem{position(at), fmt::format("control character (U+{:04X})", c.code)};
    }
    if (c.code == '\t' && indentation) {
      return Problem{position(at), "tab in the indentation: use spaces"};
    }
    indentation = c.code == '\n' || (indentation && c.code == ' ');
    if (c.code == '[' || c.code == '{') {
      ++brackets;
      ++open;
    } else if ((c.code == ']' || c.code == '}') && open > 0) {
      --open;
    }
    if (open > kMaxOpenBrackets) {
      return Problem{position(at),
                     fmt::format("maps and lists are nested more than {} levels deep", kMaxDepth)};
    }
    if (brackets > max_brackets) {
      return Problem{position(at), fmt::format("more than {} lists and maps", max_brackets)};
    }
    at += c.bytes;
  }
  return std::nullopt;
}

Position SourceText::position(std::size_t offset) const {
  offset = std::min(offset, text_.size());
  const auto after = std::upper_bound(lines_.begin(), lines_.end(), offset);
  const auto line = static_cast<std::size_t>(after - lines_.begin());
  const auto characters_before = [this](std::size_t end) {
    const std::string_view rest = text_.substr(end - end % kCountedBlock, end % kCountedBlock);
    return characters_[end / kCountedBlock] + rest.size() -
           static_cast<std::size_t>(std::ranges::count_if(rest, continues));
  };
  const std::size_t column = characters_before(offset) - characters_before(lines_[line - 1]);
  return {static_cast<int>(line), static_cast<int>(column) + 1};
}

std::string_view SourceText::rest(std::size_t offset) const {
  return text_.substr(std::min(offset, text_.size()));
}

std::string_view SourceText::line(int number) const {
  if (number < 1 || static_cast<std::size_t>(number) > lines_.size()) return {};
  const std::string_view rest = text_.substr(lines_[static_cast<std::size_t>(number) - 1]);
  return rest.substr(0, rest.find_first_of("\r\n"));
}

bool closes_on_its_line(std::string_view rest) {
  const char quote = rest.front();
  for (std::size_t i = 1; i < rest.size() && rest[i] != '\n'; ++i) {
    if (quote == '"' && rest[i] == '\\') {
      ++i;
      if (i < rest.size() && (rest[i] == '\n' || rest[i] == '\r')) return false;
    } else if (rest[i] == quote) {
      const bool doubled = quote == '\'' && i + 1 < rest.size() && rest[i + 1] == quote;
      if (!doubled) return true;
      ++i;
    }
  }
  return false;
}

std::string shown(std::string_view text) {
  constexpr std::size_t kLongest = 40;
  std::string result;
  for (std::size_t characters = 0; !text.empty(); ++characters) {
    if (characters == kLongest) return result + "...";
    const squall::Character c = squall::first_character(text);
    const std::size_t bytes = std::max<std::size_t>(c.bytes, 1);
    if (c.code == '\n' || c.code == '\t') {
      result += ' ';
    } else if (squall::is_invisible(c.code)) {
      result += fmt::format("\\u{:04x}", c.code);
    } else {
      result += text.substr(0, bytes);
    }
    text.remove_prefix(bytes);
  }
  return result;
}

std::string_view key_without_space(std::string_view text) {
  const std::size_t colon = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_");
  const bool joined = colon != 0 && colon != text.npos && text[colon] == ':' &&
                      colon + 1 < text.size() && text[colon + 1] != ' ' && text[colon + 1] != '/';
  return joined ? text.substr(0, colon + 1) : std::string_view();
}

}  // namespace scenario
