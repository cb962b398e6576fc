// SPDX-License-Identifier: Apache-2.0
// Writes the files that the user names with an option: --junit, --coverage, and --out of `report`.
// As with a shell's `>`, a symlink, a FIFO or a device is written to, not replaced.
#pragma once

#include <filesystem>
#include <optional>
#include <string>
#include <string_view>

#include "proxy/wire/result.h"

namespace engine {

struct OutputProblem {
  int exit_code;
  std::string text;
};

// Why write_output() would fail; nullopt for an empty path. Changes nothing. Commands ask before
// their work, because a wrong path must not cost the result of a long run.
std::optional<OutputProblem> output_problem(const std::filesystem::path& path);

// Makes the folder of `file` if the command's runs would make it too, or if it lies among them.
void make_folder_among_runs(const std::filesystem::path& file, const std::filesystem::path& out);

// Refuses a file that squall reads, such as a scenario: after `--junit *.yaml` the first scenario
// is the value of the option. If the disk is full, an existing file keeps its content.
squall::Result<void> write_output(const std::filesystem::path& path, std::string_view text);

// Whether it is the file that all commands of a step of GitHub Actions share.
bool is_step_summary(const std::filesystem::path& path);
// As write_output(), but that file keeps its earlier text.
squall::Result<void> write_summary(const std::filesystem::path& path, const std::string& text);

// Whether the path leads to this open file, as /dev/stdout and "-" do to descriptor 1.
bool is_open_as(const std::filesystem::path& path, int descriptor);

// The first megabytes of a regular file; nullopt if it cannot be read.
std::optional<std::string> text_of_file(const std::filesystem::path& file);

}  // namespace engine
