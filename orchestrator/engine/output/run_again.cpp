// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/engine/output/run_again.h"

#include <algorithm>
#include <cctype>
#include <string_view>

#include <fmt/format.h>

#include "orchestrator/text/printable.h"
#include "proxy/wire/utf8.h"

namespace engine {

const char* cluster_flags(bool simulate, bool encoded) {
  if (!simulate) return "";
  return encoded ? "--simulate --encoded " : "--simulate ";
}

namespace {

std::string called_as = "./squall";

// Bash's $'...', which shows control characters, and bytes that are no character, as numbers.
std::string ansi_quoted(std::string_view word) {
  std::string out = "$'";
  while (!word.empty()) {
    const squall::Character c = squall::first_character(word);
    const std::size_t bytes = std::max<std::size_t>(c.bytes, 1);
    if (c.bytes == 0 || squall::is_control(c.code)) {
      for (const char byte : word.substr(0, bytes))
        out += fmt::format("\\{:03o}", static_cast<unsigned char>(byte));
    } else {
      if (c.code == '\'' || c.code == '\\') out += '\\';
      out += word.substr(0, bytes);
    }
    word.remove_prefix(bytes);
  }
  return out + "'";
}

}  // namespace

void set_program(const std::string& word) {
  called_as = shell_quoted(word);
}

const std::string& program() {
  return called_as;
}

std::string shell_quoted(const std::string& word) {
  if (report::printable(word) != word) return ansi_quoted(word);
  const bool plain = !word.empty() && std::all_of(word.begin(), word.end(), [](unsigned char c) {
    return std::isalnum(c) != 0 ||
           std::string_view("-_./+,:=@%").find(static_cast<char>(c)) != std::string_view::npos;
  });
  if (plain) return word;
  std::string out = "'";
  for (const char c : word) {
    if (c == '[' && out.ends_with("##")) out += "''";  // see workflow_guard.h
    out += c == '\'' ? std::string("'\\''") : std::string(1, c);
  }
  return out + "'";
}

std::string shell_quoted_path(const std::string& path) {
  return shell_quoted(path.starts_with('-') ? "./" + path : path);
}

std::string run_again_text(bool simulate, const std::string& command, const std::string& commit) {
  return fmt::format("{}: {}\ncommit: {}\n", simulate ? "reproduce it" : "run it again", command,
                     commit);
}

}  // namespace engine
