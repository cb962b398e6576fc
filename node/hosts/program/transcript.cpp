// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/transcript.h"

#include <utility>

#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxTranscriptLineBytes = 64 << 10;
constexpr std::string_view kTranscriptEnds =
    " (the log has no further stderr or messages of this process)";
constexpr std::size_t kBytesOfFields = 200;  // that each line of the log has besides the text

std::string cut_with_dots(std::string_view text, std::size_t most) {
  return std::string(squall::first_bytes(text, most)) + (text.size() > most ? "..." : "");
}

}  // namespace

std::vector<std::string> Transcript::lines_in(std::string_view bytes) {
  std::vector<std::string> lines;
  for (const char byte : bytes) {
    if (byte != '\n') {
      if (byte != '\r' && unfinished_.size() <= kMaxTranscriptLineBytes) unfinished_ += byte;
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
  if (is_full()) return std::nullopt;
  std::string shown = shortened(text);
  bytes_ += shown.size() + kBytesOfFields;
  if (is_full()) shown += kTranscriptEnds;
  return shown;
}

LogRecord Transcript::record_of(std::string_view line, std::size_t prefix) {
  const std::string_view process = line.substr(0, prefix);
  if (std::exchange(last_process_, process) != process) reader_ = {};
  return reader_.read(line.substr(process.size()));
}

std::string Transcript::admit_whole(std::string_view text) {
  if (text.size() <= kShownBytes || is_full() || bytes_of_long_lines_ >= kMaxBytes) return {};
  bytes_of_long_lines_ += text.size();
  return cut_with_dots(text, kMaxTranscriptLineBytes);
}

}  // namespace node
