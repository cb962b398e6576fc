// SPDX-License-Identifier: Apache-2.0
#include "node/output/log_record.h"

#include <algorithm>
#include <utility>

#include <nlohmann/json.hpp>

#include "node/output/log_layouts.h"
#include "proxy/wire/strings.h"

namespace node {
namespace {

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
      " debug debu dbg trace trac trc ", " info inf information notice ", " warn wrn warning ",
      " error erro eror err severe crit critical fatal fata fatl ftl panic pani dpanic alert emer "
      "emerg "};
  const std::string wanted = ' ' + squall::replaced(squall::lower_case(word), " ", "_") + ' ';
  for (std::size_t level = 0; level < kSpellings.size(); ++level) {
    if (kSpellings.at(level).contains(wanted)) return static_cast<LogLevel>(level);
  }
  return std::nullopt;
}

std::string without_colours(std::string_view text) {
  std::string plain;
  for (std::size_t at = 0; (at = text.find("\x1b[")) != text.npos;) {
    const std::size_t end = text.find_first_not_of("0123456789;:", at + 2);
    const bool is_colour = end != text.npos && text[end] == 'm';
    plain += text.substr(0, is_colour ? at : at + 1);
    text.remove_prefix((is_colour ? end : at) + 1);
  }
  return plain.append(text);
}

std::string message_in_line(std::string_view line) {
  const LogRecord record = read_log_record(line);
  if (record.message) return *record.message;
  const bool has_head = record.level || line.find_first_of("0123456789") <= 1;
  for (std::string_view rest = line; has_head && !rest.empty();) {
    const std::string_view word = rest.substr(0, rest.find_first_of(" \t|"));
    const bool is_of_head =
        word.size() <= 1 || word.starts_with('[') ||
        std::ranges::count_if(word, [](char c) { return c >= '0' && c <= '9'; }) > 1 ||
        log_level_from(word.substr(0, word.find(':')));
    if (!is_of_head) return std::string(rest);
    rest.remove_prefix(std::min(word.size() + 1, rest.size()));
  }
  return std::string(line);
}

LogRecord LogReader::read(std::string_view line) {
  LogRecord record = read_log_record(line);
  // Node.js points at the source of an uncaught exception, and then prints that.
  if (!record.level && follows_caret_ && !line.starts_with(' ') && continues_log_record(line))
    record.level = LogLevel::error;
  if (!line.empty())
    follows_caret_ = line.ends_with('^') && line.find_first_not_of(" \t^") == line.npos;
  if (!record.level && (expects_more_ || continues_log_record(line))) record.level = previous_;
  previous_ = record.level;
  expects_more_ = line.ends_with(':');
  return record;
}

LogRecord read_log_record(std::string_view line) {
  const nlohmann::json fields = line.starts_with('{') ? json_log_fields(line) : logfmt_fields(line);
  if (!fields.is_object()) return {.level = level_of_plain_line(line)};
  LogRecord record{.fields = fields.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace)};
  for (const char* key :
       {"level", "lvl", "severity", "levelname", "@level", "log.level", "loglevel", "log_level",
        "severity_text", "error_severity", "Level", "LogLevel"}) {
    if (!record.level && fields.contains(key)) record.level = level_of_field(fields.at(key));
  }
  // MongoDB has its time in "t", and one letter for the severity in "s".
  if (!record.level && fields.contains("t") && fields.contains("s") && fields.at("s").is_string())
    record.level = level_by_letter(fields.at("s").get_ref<const std::string&>());
  for (const char* key : {"msg", "message", "@message"}) {
    if (!record.message && fields.contains(key) && fields.at(key).is_string())
      record.message = fields.at(key).get<std::string>();
  }
  // After a torn line, the reader takes these bytes for the start of the next one.
  record.fields = squall::replaced(std::move(record.fields), R"({"time")", R"({ "time")");
  return record;
}

}  // namespace node
