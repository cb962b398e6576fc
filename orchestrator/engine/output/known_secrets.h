// SPDX-License-Identifier: Apache-2.0
// Collects the secrets (orchestrator/text/secrets.h) of kinds, scenarios and kept runs.
#pragma once

#include <filesystem>
#include <string>
#include <string_view>
#include <vector>

#include "orchestrator/scenario/scenario.h"
#include "orchestrator/text/secrets.h"

namespace engine {

// `source` is the kind as a scenario names it, and `text` that of its file.
void add_secrets_of_kind(const std::string& source, std::string_view text,
                         report::Secrets& secrets);

// The folder has no value of an inherited variable, so that is taken from this process.
report::Secrets secrets_of_run(const std::filesystem::path& folder);

// The secrets of all scenarios that this command has prepared (prepare_kinds), and of steps that
// their tests have taken in any worker.
const report::Secrets& secrets_of_command();
void learn_secrets(const report::Secrets& more);
// Learns the secrets in its tests and `run` steps. Call it before the scenario's workers start.
void learn_secrets_of_commands(const scenario::Scenario& scenario);
// For the text of a step that a test takes. Returns whether it has any.
bool learn_secrets_of_step(std::string_view step);

// One value of a shared output without them. Call it before the value is cut or encoded.
std::string for_sharing(std::string_view value);
std::string json_for_sharing(std::string_view json);

// Keeps the paths among the arguments of squall whole. In CI, it also masks stdout and stderr, with
// the secrets of the arguments and of the runs that these name.
void prepare_masking(const std::vector<std::string>& arguments);
// In CI, adds those of a run that the command has found by itself.
void mask_on_console(const std::filesystem::path& run);

// Whether this command has a secret, or has read a file that fewer users can reach than `out`.
// Nobody else may then read the copies that it makes there.
bool needs_private_copies(const std::filesystem::path& out);

}  // namespace engine
