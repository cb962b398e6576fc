// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/scenario/kinds/typed_paths.h"

#include <algorithm>
#include <cstdlib>
#include <filesystem>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "proxy/wire/strings.h"

namespace scenario {
namespace {

// `Kind` is NodeKind, with or without const.
template <class Kind>
auto commands_of(Kind& kind) {
  std::vector all{&kind.command};
  if (auto* program = std::get_if<ProgramKind>(&kind.type)) {
    all.insert(all.end(),
               {&program->lockstep_command, &program->clerks, &program->process.version_command});
  }
  auto* server = std::get_if<ServerKind>(&kind.type);
  if (server == nullptr) return all;
  auto& spec = server->spec;
  all.insert(all.end(), {&spec.driver, &spec.join, &spec.formed, &server->final_check,
                         &server->process.version_command, &spec.after_start});
  for (auto& process : spec.processes)
    all.insert(all.end(), {&process.command, &process.command_of_first, &process.bootstrap});
  for (auto& [name, action] : spec.actions)
    all.push_back(&action.command);
  for (auto* setup : {&spec.setup, &spec.setup_of_first, &spec.setup_to_join, &spec.initiate}) {
    for (auto& command : *setup)
      all.push_back(&command);
  }
  for (auto& [name, recovery] : spec.recoveries) {
    for (auto& command : recovery.setup)
      all.push_back(&command);
  }
  return all;
}

void expand_tildes_in(NodeKind::Words& command) {
  for (std::string& word : command) {
    // A later word may be a script for a shell, which expands the tilde itself.
    std::error_code ignored;
    if (&word == command.data() || std::filesystem::exists(with_home(word), ignored))
      word = with_home(word);
  }
}

// The length of "{here}" or "{peers:" at the start of the text, or 0.
std::size_t length_of_placeholder(std::string_view text) {
  if (!text.starts_with('{')) return 0;
  const std::size_t end = text.find_first_not_of("abcdefghijklmnopqrstuvwxyz_", 1);
  if (end == 1 || end == std::string_view::npos) return 0;
  const bool is_list = text[end] == ':' && !text.substr(end).starts_with(": ");
  return text[end] == '}' || is_list ? end + 1 : 0;
}

}  // namespace

std::string with_home(const std::string& path) {
  const char* home = std::getenv("HOME");
  return home != nullptr && path.starts_with("~/") ? home + path.substr(1) : path;
}

squall::Result<NodeKind::Words> words_in(std::string_view text) {
  NodeKind::Words words;
  bool in_word = false;
  char quote = 0;
  for (std::size_t at = 0; at < text.size(); ++at) {
    const bool is_escaped = quote == 0 && text.substr(at).starts_with("\\ ");
    const char c = text[is_escaped ? ++at : at];
    if (quote == 0 && c == ' ' && !is_escaped) {
      in_word = false;
      continue;
    }
    if (!std::exchange(in_word, true)) words.emplace_back();
    if (quote == 0 ? c == '\'' || c == '"' : c == quote) {
      quote = quote == 0 ? c : '\0';
    } else {
      words.back() += c;
    }
  }
  if (quote != 0) return squall::Error{"a quote is not closed"};
  return words;
}

std::string quoted_word(const std::string& word, std::string_view special) {
  if (!word.empty() && word.find_first_of(" '\"") == std::string::npos &&
      word.find_first_of(special) == std::string::npos && !word.ends_with('\\'))
    return word;
  return "'" + squall::replaced(word, "'", R"('"'"')") + "'";
}

std::string with_plain_spaces(std::string path) {
  return squall::replaced(std::move(path), "\\ ", " ");
}

std::vector<NodeKind::Words*> commands_to_change(NodeKind& kind) {
  return commands_of(kind);
}

std::vector<const NodeKind::Words*> all_commands(const NodeKind& kind) {
  return commands_of(kind);
}

void expand_tildes(NodeKind& kind) {
  if (auto* library = std::get_if<LibraryKind>(&kind.type))
    library->path = with_home(library->path);
  if (auto* program = std::get_if<ProgramKind>(&kind.type)) expand_tildes_in(program->build);
  for (NodeKind::Words* command : commands_of(kind))
    expand_tildes_in(*command);
}

void join_words_of_binary(NodeKind::Words& words, const std::filesystem::path& beside) {
  std::string path;
  for (auto word = words.begin(); word != words.end(); ++word) {
    path += (path.empty() ? "" : " ") + *word;
    std::error_code ignored;
    if (!std::filesystem::is_regular_file(beside / with_home(path), ignored)) continue;
    words.erase(words.begin() + 1, word + 1);
    words.front() = path;
    return;
  }
}

std::string advice_on_relative_paths(const NodeKind& kind) {
  namespace fs = std::filesystem;
  std::error_code ignored;
  for (const NodeKind::Words* command : commands_of(kind)) {
    for (const std::string& word : *command) {
      if (word.contains('{')) continue;  // {here}/../x would reduce to x
      // The path may be the value of a flag.
      const std::size_t from = word.starts_with('-') ? word.find('=') + 1 : 0;
      const fs::path path = fs::path(word.substr(from)).lexically_normal();
      const bool is_beside = fs::is_regular_file(kind.folder / path, ignored);
      if (path.is_absolute() || !(is_beside || fs::is_regular_file(path, ignored))) continue;
      // A plain argument, such as the name of a cluster, matches some file by chance.
      const bool is_plain = word.find_first_of("./", from) == std::string::npos;
      if (is_plain && !is_beside && &word != command->data()) continue;
      return fmt::format(
          R"(. Commands run in a folder of their node, which lacks '{}': write "{}{}")",
          path.string(), word.substr(0, from),
          (is_beside ? "{here}" / path : fs::absolute(path, ignored)).string());
    }
  }
  return {};
}

std::string advice_on_placeholders(std::string_view line) {
  char quote = 0;
  for (std::size_t at = 0; at < line.size(); ++at) {
    if (quote != 0) {
      if (line[at] == quote) quote = 0;
    } else if (line[at] == '"' || line[at] == '\'') {
      quote = line[at];
    } else if (line.substr(at).starts_with(" #")) {
      break;
    } else if (const std::size_t length = length_of_placeholder(line.substr(at)); length > 0) {
      const std::string_view name = line.substr(at, length);
      return fmt::format("; YAML takes {}{} for a map: put the whole word in quotes", name,
                         name.ends_with(':') ? "...}" : "");
    }
  }
  return {};
}

}  // namespace scenario
