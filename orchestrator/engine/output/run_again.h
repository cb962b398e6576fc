// SPDX-License-Identifier: Apache-2.0
// Pieces of the command line that runs a scenario again, which squall prints after a failure.
#pragma once

#include <string>

namespace engine {

// Printed commands begin with the word by which the user called squall, so that they can be pasted.
void set_program(const std::string& word);
const std::string& program();

// The flags that choose the cluster, each followed by a space: "--simulate --encoded ".
const char* cluster_flags(bool simulate, bool encoded);

// The text as a shell reads it as one word, in quotes if need be.
std::string shell_quoted(const std::string& word);
// The same for a path: a command would read "-rf.yaml" as options, with or without quotes.
std::string shell_quoted_path(const std::string& path);

// The lines that end the report of a failure. A simulated run can be reproduced exactly; on
// processes the same seed gives the same faults, but not the same interleaving.
std::string run_again_text(bool simulate, const std::string& command, const std::string& commit);

}  // namespace engine
