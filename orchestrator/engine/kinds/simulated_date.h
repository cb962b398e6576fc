// SPDX-License-Identifier: Apache-2.0
// The date of a simulation, where it depends on the real world: `start_date: now`, and servers
// whose certificates are not valid in the default year.
#pragma once

#include <filesystem>
#include <optional>
#include <string>

#include "orchestrator/scenario/scenario.h"

namespace commands {

// The date that `start_date: now` stands for in this scenario; nothing if it has another or none.
// It is the start of this command, so that all its runs agree.
std::optional<std::string> date_for_now(const scenario::Scenario& scenario);

// A sentence that names `start_date`, if a server of the simulated run in `folder` has complained
// about a certificate. Otherwise it is empty.
std::string certificate_hint(const scenario::Scenario& scenario,
                             const std::filesystem::path& folder);

}  // namespace commands
