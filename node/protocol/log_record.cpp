// SPDX-License-Identifier: Apache-2.0
#include "node/protocol/log_record.h"

#include <algorithm>
#include <cctype>

#include <nlohmann/json.hpp>

namespace node {
namespace {

constexpr std::string_view kLogDigits = "0123456789";

// `marks` has a character for each level, and perhaps more for errors.
std::optional<LogLevel> level_of_mark(char mark, std::string_view marks = "DIWECF") {
  const std::size_t at = marks.find(mark == 'N' ? 'I' : mark);  // a notice
  if (at == marks.npos) return std::nullopt;
  return static_cast<LogLevel>(std::min(at, kLogLevels.size() - 1));
}

// "7:M 01 Jan 2000 00:00:00.000 # text" has a PID and a role, the time, and a sign for the level.
std::optional<LogLevel> level_of_sign(std::string_view line) {
  constexpr std::string_view kShape = ":M 01 Jan 2000 00:00:00.000 ";
  line.remove_prefix(std::min(line.find_first_not_of(kLogDigits), line.size()));
  if (line.size() <= kShape.size() || line[0] != ':' || line.find('.') != kShape.find('.'))
    return std::nullopt;
  const char sign = line[kShape.size()];
  return sign == '.' ? LogLevel::debug : level_of_mark(sign, "-*#");
}

// A level stands out from prose: "WARN", "[warn]", "Warning:", "W | ", or glog's "W0102".
std::optional<LogLevel> level_of_token(std::string_view token, std::string_view after) {
  const bool is_dated = token.size() == 5 && token.find_first_not_of(kLogDigits, 1) == token.npos &&
                        after.find(':') == 3;
  if (is_dated || (token.size() == 1 && after.starts_with(" |"))) return level_of_mark(token[0]);
  std::string_view word = token.substr(token.starts_with('[') ? 1 : 0);
  word = word.substr(0, word.find_first_of("]:"));
  const bool stands_out =
      word != token || after.starts_with('\t') || after.starts_with('|') ||
      after.starts_with(" error:") ||
      std::ranges::none_of(word, [](unsigned char c) { return std::islower(c) != 0; });
  return stands_out ? log_level_from(word) : std::nullopt;
}

// Only the head of the line counts, which ends at the first word of prose. Times, PIDs and names in
// brackets or between bars belong to it.
std::optional<LogLevel> level_of_plain(std::string_view line) {
  constexpr int kMaxHeadTokens = 8;
  constexpr std::string_view kSeparators = " \t|";
  if (const auto level = level_of_sign(line)) return level;
  for (int count = 0; count < kMaxHeadTokens; ++count) {
    line.remove_prefix(std::min(line.find_first_not_of(kSeparators), line.size()));
    const std::string_view token = line.substr(0, line.find_first_of(kSeparators));
    line.remove_prefix(token.size());
    if (const auto level = level_of_token(token, line)) return level;
    if (token.find_first_of("0123456789[]-") == token.npos && !line.starts_with('|')) break;
  }
  return std::nullopt;
}

// Null unless the whole line consists of pairs such as `term=3` and `msg="a \"b\""`.
nlohmann::json logfmt_fields(std::string_view line) {
  const auto is_of_key = [](unsigned char c) { return c > ' ' && c <= '~' && c != '"'; };
  nlohmann::json fields;
  while (!line.empty()) {
    const std::string_view key = line.substr(0, line.find('='));
    if (key.empty() || key == line || !std::ranges::all_of(key, is_of_key)) return {};
    line.remove_prefix(key.size() + 1);
    nlohmann::json& value = fields[std::string(key)];
    std::size_t end = line.find(' ');
    if (line.starts_with('"')) {
      for (end = 1; end < line.size() && line[end] != '"'; ++end) {
        if (line[end] == '\\') ++end;
      }
      if (++end > line.size()) return {};
      value = nlohmann::json::parse(line.substr(0, end), nullptr, /*allow_exceptions=*/false);
      if (!value.is_string()) value = line.substr(1, end - 2);  // it has an escape that JSON lacks
    } else {
      value = line.substr(0, end);
    }
    line.remove_prefix(std::min(line.find_first_not_of(' ', end), line.size()));
  }
  return fields.size() > 1 ? fields : nlohmann::json();
}

// The reader of the evidence refuses deep nesting, so such a line stays text.
nlohmann::json json_log_fields(std::string_view line) {
  constexpr int kMaxLogDepth = 16;
  bool is_shallow = true;
  const auto watch = [&is_shallow](int depth, nlohmann::json::parse_event_t, nlohmann::json&) {
    is_shallow = is_shallow && depth <= kMaxLogDepth;
    return true;
  };
  nlohmann::json fields = nlohmann::json::parse(line, watch, /*allow_exceptions=*/false);
  if (!is_shallow) return {};
  return fields;
}

std::optional<LogLevel> level_of_field(const nlohmann::json& value) {
  if (value.is_string()) return log_level_from(value.get_ref<const std::string&>());
  if (!value.is_number_unsigned() || value < 10) return std::nullopt;
  // Bunyan and pino count from 20 for debug to 50 for error.
  return static_cast<LogLevel>(std::clamp<std::uint64_t>(value.get<std::uint64_t>() / 10, 2, 5) -
                               2);
}

}  // namespace

std::optional<LogLevel> log_level_from(std::string_view word) {
  constexpr std::array<std::string_view, kLogLevels.size()> kSpellings{
      " debug dbg trace trc ", " info inf notice ", " warn wrn warning ",
      " error err severe crit critical fatal ftl panic dpanic alert emer emerg "};
  std::string wanted = " ";
  for (const char c : word)
    wanted += c == ' ' ? '_' : static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  wanted += ' ';
  for (std::size_t level = 0; level < kSpellings.size(); ++level) {
    if (kSpellings.at(level).find(wanted) != std::string_view::npos)
      return static_cast<LogLevel>(level);
  }
  return std::nullopt;
}

LogRecord read_log_record(std::string_view line) {
  const nlohmann::json fields = line.starts_with('{') ? json_log_fields(line) : logfmt_fields(line);
  if (!fields.is_object()) return {.level = level_of_plain(line)};
  LogRecord record{.fields = fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
  for (const char* key : {"level", "lvl", "severity", "levelname", "@level", "log.level"}) {
    if (!record.level && fields.contains(key)) record.level = level_of_field(fields.at(key));
  }
  for (const char* key : {"msg", "message", "@message"}) {
    if (!record.message && fields.contains(key) && fields.at(key).is_string())
      record.message = fields.at(key).get<std::string>();
  }
  // After a torn line, the reader takes these bytes for the start of the next one.
  constexpr std::string_view kStart = R"({"time")";
  for (std::size_t at = record.fields.find(kStart); at != std::string::npos;
       at = record.fields.find(kStart, at))
    record.fields.insert(at + 1, 1, ' ');
  return record;
}

}  // namespace node
