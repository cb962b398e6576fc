// SPDX-License-Identifier: Apache-2.0
// Paths in kind files and after --kind, as people type them: with a tilde, relative, or with a
// placeholder that YAML takes for a map.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/kinds/kind.h"

namespace scenario {

// As a shell splits them, with quotes but without any expansion. A backslash escapes only a space.
squall::Result<NodeKind::Words> words_in(std::string_view text);
// So that words_in() reads it as one word. It also gets quotes if it has one of the `special`
// signs.
std::string quoted_word(const std::string& word, std::string_view special = {});

// Expands "~/" to the home directory. No shell does that in a file or after a colon.
std::string with_home(const std::string& path);
// The same for the library, and for those words of the kind's commands that name files.
void expand_tildes(NodeKind& kind);

// Without the backslash of each "\ ", which a shell leaves in place between quotes.
std::string with_plain_spaces(std::string path);

// All but its build. Some are empty.
std::vector<const NodeKind::Words*> all_commands(const NodeKind& kind);
std::vector<NodeKind::Words*> commands_to_change(NodeKind& kind);

// The shell has removed the quotes around a path with spaces. Joins the first words again, if
// they name a file together.
void join_words_of_binary(NodeKind::Words& words, const std::filesystem::path& beside);

// For the end of an error about the kind's start; empty unless one of its commands has a relative
// path of a file that its author can see, and the command cannot.
std::string advice_on_relative_paths(const NodeKind& kind);

// For the end of an error about this line of YAML; empty unless it has a placeholder without
// quotes.
std::string advice_on_placeholders(std::string_view line);

}  // namespace scenario
