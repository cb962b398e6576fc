// SPDX-License-Identifier: Apache-2.0
#include "node/output/crash_identity.h"

#include <algorithm>
#include <array>
#include <cctype>
#include <csignal>
#include <regex>
#include <sstream>

#include <fmt/format.h>

#include "proxy/wire/utf8.h"

namespace node {
namespace {

// std::regex recurses for each character.
constexpr std::size_t kMaxIdentifiedBytes = 2000;

bool is_in_word(char c) {
  const auto byte = static_cast<unsigned char>(c);
  return byte >= 0x80 || std::isalnum(byte) != 0;
}

bool is_value(std::string_view word) {
  constexpr std::array<std::string_view, 20> kOfDates = {
      "Jan", "Feb", "Mar", "Apr", "May", "Jun", "Jul", "Aug", "Sep", "Oct",
      "Nov", "Dec", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat", "Sun", "UTC"};
  return word.find_first_of("0123456789") != std::string_view::npos ||
         std::ranges::contains(kOfDates, word);
}

std::string with_placeholders(std::string_view text) {
  std::string out;
  while (!text.empty()) {
    const auto letters = std::ranges::find_if_not(text, is_in_word) - text.begin();
    const std::string_view word =
        text.substr(0, std::max<std::size_t>(static_cast<std::size_t>(letters), 1));
    out += is_value(word) ? "N" : word;
    text.remove_prefix(word.size());
  }
  static const std::regex kRun(R"((?:\B-)?\bN(?:(?:[-.:/,+_ ]+| and )N\b)*\b)");
  return std::regex_replace(out, kRun, "N");
}

// "and/or" is no path.
std::string without_folders(const std::string& word) {
  static const std::regex kFolders(
      R"(\B/(?:[^/"'`(),:=]+/)+)"                        // from the root
      R"(|[\w.@+~-]*[.\d@][\w.@+~-]*/(?:[\w.@+~-]+/)*)"  // the first one has a dot or a digit
      R"(|(?:[\w.@+~-]+/)+(?=[\w-]+\.\w|\w*\d))");       // a later part has
  return std::regex_replace(word, kFolders, "");
}

bool tells_of_a_crash(const std::string& text) {
  static const std::regex kSign(R"([Pp]anic|PANIC|[Ff]atal|FATAL|[Aa]ssert|ASSERT|Sanitizer)"
                                R"(|SIG[A-Z]| is not true|[Ss]egmentation|, at \S+:\d)");
  return std::regex_search(text, kSign);
}

}  // namespace

std::string without_values(std::string_view text) {
  std::string line;
  // Which thread hits a bug is incidental.
  static const std::regex kIncidental(
      R"(^squall-node error: |thread '[^']*' (?:\(\d+\) )?|Exception in thread "[^"]*" )");
  std::istringstream words{std::regex_replace(
      std::string(squall::first_bytes(text, kMaxIdentifiedBytes)), kIncidental, "")};
  for (std::string word; words >> word;)
    line += (line.empty() ? "" : " ") + without_folders(word);
  static const std::regex kSourceLine(R"(([\w-]+\.(?:go|c|cc|cpp|cxx|h|hh|hpp|rs|py|java)"
                                      R"(|kt|scala|rb|js|mjs|ts|zig|erl|ml|cs|lua):\d+)(?::\d+)?)");
  std::string out;
  for (std::smatch found; std::regex_search(line, found, kSourceLine); line = found.suffix())
    out += with_placeholders(found.prefix().str()) + found.str(1);
  return out + with_placeholders(line);
}

std::string identity_of_crash(std::string_view words, int exit_code, int signal) {
  std::string cause = without_values(words);
  // A process that aborts or exits says why. After another signal, its last line is any line.
  if (!cause.empty() && (signal == 0 || signal == SIGABRT || tells_of_a_crash(cause))) return cause;
  return signal != 0 ? fmt::format("signal {}", signal) : fmt::format("exit code {}", exit_code);
}

std::vector<std::string> matches_in(const std::string& text, const char* pattern) {
  const std::regex compiled(pattern);
  return {std::sregex_token_iterator(text.begin(), text.end(), compiled),
          std::sregex_token_iterator()};
}

}  // namespace node
