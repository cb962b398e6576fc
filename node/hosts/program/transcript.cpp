// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/transcript.h"

#include <utility>

#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::string_view kTranscriptEnds =
    " (from here on, the log has only the warnings and errors of this process)";
constexpr std::size_t kBytesOfFields = 200;  // that each line of the log has besides the text

std::string cut_with_dots(std::string_view text, std::size_t most) {
  return std::string(squall::first_bytes(text, most)) + (text.size() > most ? "..." : "");
}

}  // namespace

std::vector<std::string> Transcript::lines_in(std::string_view bytes) {
  std::vector<std::string> lines;
  for (const char byte : bytes) {
    if (byte != '\n') {
      if (byte != '\r' && unfinished_.size() <= kMaxLineBytes) unfinished_ += byte;
    } else if (!unfinished_.empty()) {
      lines.push_back(std::exchange(unfinished_, {}));
    }
  }
  return lines;
}

std::string Transcript::shortened(std::string_view text) {
  return cut_with_dots(text, kShownBytes);
}

std::optional<std::string> Transcript::admit(std::string_view text) {
  if (is_full()) return admit_late(text);
  std::string shown = shortened(text);
  bytes_ += shown.size() + kBytesOfFields;
  if (is_full()) shown += kTranscriptEnds;
  return shown;
}

std::optional<std::string> Transcript::admit_late(std::string_view text) {
  if (is_closed()) return std::nullopt;
  std::string shown = shortened(text);
  const std::size_t bytes = shown.size() + kBytesOfFields;
  late_bytes_ += bytes;
  std::optional<LogLevel> level = late_reader_.read(shown).level;
  // The name of one of several processes may precede the line, as in "db: ".
  if (const std::size_t name = shown.find(": "); !level && name < shown.find(' '))
    level = read_log_record(std::string_view(shown).substr(name + 2)).level;
  std::size_t& used = level == LogLevel::error ? bytes_of_late_errors_ : bytes_of_late_warnings_;
  if (level < LogLevel::warn || used >= kReserveBytes) return std::nullopt;
  used += bytes;
  return shown;
}

LogRecord Transcript::record_of(std::string_view line, std::size_t prefix) {
  const std::string_view process = line.substr(0, prefix);
  if (std::exchange(last_process_, process) != process) reader_ = {};
  return reader_.read(line.substr(process.size()));
}

std::string Transcript::admit_whole(std::string_view text) {
  if (text.size() <= kShownBytes || bytes_of_long_lines_ >= kMaxBytes) return {};
  bytes_of_long_lines_ += text.size();
  return cut_with_dots(text, kMaxLineBytes);
}

}  // namespace node
