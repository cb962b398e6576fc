// SPDX-License-Identifier: Apache-2.0
// Sets up a well-known test runner for the client host.
#pragma once

#include <filesystem>

#include "node/hosts/server/lifecycle/watched_process.h"

namespace node {

// The file in `results` to which pytest appends the result of each test.
inline constexpr const char* kPytestEvents = "pytest.events";
// GoogleTest creates this file there when its tests begin, and removes it when they are over.
inline constexpr const char* kPrematureExit = "premature_exit";

// Makes the runner report each test, and keep its caches out of the user's tree. It may write to
// `results`. `exported` is the user's environment.
void set_up_runner(WatchedProcess::Plan& plan, const std::filesystem::path& results,
                   const Variables& exported);

// The client host has a HOME of its own and no internet. These variables lead a project's tools to
// the packages that the user has.
Variables toolchain_variables(const Variables& exported);

}  // namespace node
