// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/transcript.h"

#include <utility>

#include "node/protocol/rpc_texts.h"
#include "proxy/wire/utf8.h"

namespace node {
namespace {

constexpr std::size_t kMaxTranscriptLineBytes = 500;
constexpr std::size_t kBytesOfFields = 200;  // that each line of the log has besides the text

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

std::optional<std::string> Transcript::admit(std::string_view text) {
  if (is_full()) return std::nullopt;
  std::string shown(squall::first_bytes(text, kMaxTranscriptLineBytes));
  if (shown.size() < text.size()) shown += "...";
  bytes_ += shown.size() + kBytesOfFields;
  if (is_full()) shown += kTranscriptEnds;
  return shown;
}

}  // namespace node
