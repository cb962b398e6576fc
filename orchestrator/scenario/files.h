// SPDX-License-Identifier: Apache-2.0
// Finds the scenario files for the paths on a command line.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

namespace scenario {

// Returns files as they are, and replaces each folder by the *.yaml files in it and its subfolders,
// sorted by path. A folder that cannot be listed is returned itself, so that reading it reports the
// error.
std::vector<std::filesystem::path> yaml_files(const std::vector<std::string>& paths);

// The same without the grammars that the folders contain, and without kind files among other files.
// A file with `parts` is replaced by its combinations (combinations.h).
std::vector<std::filesystem::path> scenario_files(const std::vector<std::string>& paths);

// The path itself if it exists or names nothing shipped. A shipped scenario or folder has the names
// "scenarios/lab/backup.yaml", "lab/backup" and, if no other one shares it, "backup".
std::string or_shipped(const std::string& path);
// No file can hide a name with this prefix.
inline constexpr std::string_view kBuiltIn = "builtin:";
inline constexpr std::string_view kWholeSuite = "builtin:all";
// Such a name of the built-in folder that this folder hides; empty if it hides none.
std::string name_of_hidden_shipped(const std::string& path);
// As in a checkout of squall beside an installed one.
bool is_copy_of_shipped(const std::filesystem::path& path);

// Their folder; empty if it is not installed.
std::filesystem::path shipped_scenarios();
// Whether the file is one of the scenarios that come with squall.
bool is_shipped(const std::filesystem::path& file);

// Whether the file is a grammar for `squall soak`: one of its lines begins with `grammar:`.
bool is_grammar(const std::filesystem::path& file);

// Whether the file describes a kind: it has a key that only those have, and no steps.
bool is_kind_file(const std::filesystem::path& file);

}  // namespace scenario
