// SPDX-License-Identifier: Apache-2.0
#include "node/client/scripts.h"

#include <algorithm>
#include <cctype>

#include <fmt/format.h>

namespace node::client {
namespace {

using CommandWords = std::vector<std::string>;

// How a script holds a text.
enum class Quoting : std::uint8_t {
  no_script,
  shell,
  escapes,  // \x22 is a quote in both kinds of string
  perl,     // only in double quotes
  not_known,
};

struct Interpreter {
  std::string_view names;
  Quoting quoting;
  std::string_view script_flags;    // their letters
  std::string_view argument_flags;  // those that take another kind of argument
  bool has_flags_first = true;
};

constexpr std::array<Interpreter, 10> kInterpreters{{
    {" sh ash bash dash ksh mksh zsh ", Quoting::shell, "c", "oO"},
    {" flock runuser su ", Quoting::shell, "c", "gGsuwE", false},
    {" python pypy ", Quoting::escapes, "c", "WXm"},
    {" node nodejs bun ", Quoting::escapes, "ep", "rC"},
    {" lua luajit ", Quoting::escapes, "e", "l"},
    {" perl ", Quoting::perl, "eE", "IMmFix"},
    {" ruby ", Quoting::perl, "e", "rICEFix"},
    {" php ", Quoting::perl, "r", "cd"},
    {" csh tcsh fish ", Quoting::not_known, "c", ""},
    {" Rscript elixir groovy julia scala ", Quoting::not_known, "e", ""},
}};

// "/usr/bin/python3.11" is python.
const Interpreter* interpreter_named(std::string_view word) {
  word.remove_prefix(word.rfind('/') + 1);
  const std::string name =
      fmt::format(" {} ", word.substr(0, word.find_last_not_of("0123456789.") + 1));
  const auto* found = std::ranges::find_if(kInterpreters, [&name](const Interpreter& one) {
    return one.names.find(name) != std::string_view::npos;
  });
  return found == kInterpreters.end() || word.find(' ') != word.npos ? nullptr : found;
}

// A shell's -c takes no argument: it makes the first operand the script, wherever that is.
void mark_script_of_shell(const CommandWords& words, std::size_t at, std::vector<Quoting>& all) {
  bool has_script = false;
  for (; at < words.size() && words[at].find_first_of("-+") == 0; ++at) {
    const std::string& flag = words[at];
    const bool is_long = flag.starts_with("--");
    has_script = has_script || (!is_long && flag.find('c') != flag.npos);
    if (is_long ? flag.ends_with("file") : flag.find_first_of("oO") != flag.npos) ++at;
  }
  if (has_script && at < words.size()) all[at] = Quoting::shell;
}

void mark_scripts(const Interpreter& program, const CommandWords& words, std::size_t at,
                  std::vector<Quoting>& all) {
  const std::string letters = fmt::format("{}{}", program.script_flags, program.argument_flags);
  for (bool may_be_argument = false; at < words.size() && words[at] != "--"; ++at) {
    const std::string& word = words[at];
    if (!word.starts_with('-')) {
      if (!std::exchange(may_be_argument, false) && program.has_flags_first) return;
      continue;
    }
    const bool is_long = word.starts_with("--");
    const std::string name = word.substr(0, word.find('='));
    const std::size_t letter = word.find_first_of(letters);
    const bool is_script =
        is_long ? name == "--eval" || name == "--print" || name == "--command"
                : letter != word.npos && letters.find(word[letter]) < program.script_flags.size();
    // Node's -pe is one flag.
    const bool stands_alone = is_long ? name == word : letter == word.size() - 1 || word == "-pe";
    may_be_argument = stands_alone && !is_script;
    const bool is_followed_by_flag = at + 1 < words.size() && words[at + 1] == "-e";
    if (!is_script || (stands_alone && is_followed_by_flag)) continue;
    if (stands_alone) ++at;
    // A script that shares its word with the flag has no start at which to define variables.
    const bool has_no_start = !stands_alone && program.quoting == Quoting::shell;
    if (at < words.size()) all[at] = has_no_start ? Quoting::not_known : program.quoting;
  }
}

// For each word. The interpreter may follow a wrapper, such as `env` or `timeout 5`.
std::vector<Quoting> scripts_in(const CommandWords& words) {
  std::vector all(words.size(), Quoting::no_script);
  for (std::size_t at = 0; at < words.size(); ++at) {
    const Interpreter* program = interpreter_named(words[at]);
    if (program == &kInterpreters.front()) {
      mark_script_of_shell(words, at + 1, all);
    } else if (program != nullptr) {
      mark_scripts(*program, words, at + 1, all);
    }
  }
  return all;
}

// Where the start of a script ends.
struct ScriptSpot {
  char quote = 0;
  std::string text{};  // of the word or the string so far, without quotes
};

// Whether the shell passes the last of these words on as code.
bool ends_in_code(const CommandWords& command) {
  const auto takes_code = [](const std::string& word) {
    return word == "eval" || word == "ssh" || word == "trap";
  };
  return std::ranges::any_of(command, takes_code) ||
         scripts_in(command).back() != Quoting::no_script;
}

// Nothing after syntax with quoting rules of its own, such as a here-document.
std::optional<ScriptSpot> spot_in_shell(std::string_view script) {
  struct Level {
    char quote = 0;
    CommandWords words{""};
  };
  std::vector<Level> levels(1);  // and one for each open parenthesis
  for (; !script.empty(); script.remove_prefix(1)) {
    auto& [quote, words] = levels.back();
    const char c = script.front();
    const bool is_literal = quote == '\'' && c != '\'';
    const bool is_foreign = c == '`' || script == "\\" || script.starts_with("$((") ||
                            (quote == 0 && (script.starts_with("<<") || script.starts_with("$'") ||
                                            script.starts_with("((")));
    if (!is_literal && is_foreign) return std::nullopt;
    if (quote == 0 && c == '#' && words.back().empty()) {
      if (script.find('\n') == script.npos) return std::nullopt;
      script.remove_prefix(script.find('\n') - 1);
    } else if (!is_literal && c == '\\') {
      script.remove_prefix(1);
      words.back() += script.front();
    } else if (!is_literal && (script.starts_with("$(") || (quote == 0 && c == '('))) {
      script.remove_prefix(c == '$' ? 1 : 0);
      levels.emplace_back();
    } else if ((c == '\'' || c == '"') && (quote == 0 || quote == c)) {
      quote = quote == 0 ? c : '\0';
    } else if (quote != 0 || std::string_view(" \t\n;&|)").find(c) == script.npos) {
      words.back() += c;
    } else if (c == ')' && levels.size() > 1) {
      levels.pop_back();
    } else if (c != ' ' && c != '\t') {
      words = {""};
    } else if (!words.back().empty()) {
      words.emplace_back();
    }
  }
  if (std::ranges::any_of(levels, ends_in_code, &Level::words)) return std::nullopt;
  return ScriptSpot{levels.back().quote, levels.back().words.back()};
}

// Nothing outside a plain string. A comment or a regular expression may have a quote that opens
// none.
std::optional<ScriptSpot> spot_in_program(std::string_view script) {
  ScriptSpot spot;
  bool is_raw = false;
  for (std::size_t at = 0; at < script.size(); ++at) {
    const char c = script[at];
    if (spot.quote == 0) {
      if (c == '#' || c == '/' || c == '`') return std::nullopt;
      if (c != '\'' && c != '"') continue;
      spot = {c};
      const bool follows_string = at > 0 && script[at - 1] == c;  // as in Python's """
      const std::string_view prefix =
          script.substr(at < 2 ? 0 : at - 2, std::min<std::size_t>(at, 2));
      if (!follows_string)
        is_raw = prefix.ends_with('r') || prefix.ends_with('R') || prefix == "rf" || prefix == "rb";
    } else if (c == spot.quote) {
      spot.quote = 0;
    } else {
      if (c == '\\' && ++at == script.size()) return std::nullopt;
      spot.text += script[at];
    }
  }
  return spot.quote == 0 || is_raw ? std::nullopt : std::optional(spot);
}

bool is_inert(unsigned char c) {
  return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.';
}

std::string within_string(const std::string& value, char quote, Quoting quoting) {
  constexpr unsigned char kLastAscii = 127;
  const bool has_escapes = quote == '"' || quoting == Quoting::escapes;
  std::string text;
  for (const char byte : value) {
    const auto c = static_cast<unsigned char>(byte);
    if (!has_escapes && (c == '\\' || c == '\'')) text += '\\';
    const bool stays = !has_escapes || is_inert(c) || c > kLastAscii;
    text += stays ? std::string(1, byte) : fmt::format("\\x{:02x}", c);
  }
  return text;
}

// A shell gets each value in a variable, since it never parses what that expands to.
std::string filled_script(std::string_view script, Quoting quoting, const Values& values) {
  std::string variables;
  const std::string rest = spelled(script, values, [&](std::string_view before, const auto& named) {
    std::string placeholder = '{' + named.first + '}';
    if (before.ends_with('$')) return placeholder;  // the script's own variable
    std::string value = named.second.shown();
    if (std::ranges::all_of(value, is_inert)) return value;
    const std::optional<ScriptSpot> spot = quoting == Quoting::shell ? spot_in_shell(before)
                                           : quoting == Quoting::not_known
                                               ? std::nullopt
                                               : spot_in_program(before);
    if (!spot)
      throw rpc::Undecodable(fmt::format(
          "the script might run what {0} says. Pass that as an argument after it: \"{0}\"",
          placeholder));
    const std::string text = escaped_after(spot->text, value);
    if (quoting != Quoting::shell) return within_string(text, spot->quote, quoting);
    const std::string name = fmt::format("squall_{}", before.size());
    variables += name + "='";
    for (const char c : text)
      variables += c == '\'' ? R"('\'')" : std::string(1, c);
    variables += "'; ";
    const std::string quote(spot->quote == 0 ? 0 : 1, spot->quote);
    return fmt::format(R"({0}"${1}"{0})", quote, name);
  });
  return variables + rest;
}

}  // namespace

CommandWords filled_command(const CommandWords& words, const Values& values) {
  const std::vector<Quoting> scripts = scripts_in(words);
  CommandWords command;
  for (std::size_t at = 0; at < words.size(); ++at)
    command.push_back(scripts[at] == Quoting::no_script
                          ? escaped(words[at], values)
                          : filled_script(words[at], scripts[at], values));
  return command;
}

}  // namespace node::client
