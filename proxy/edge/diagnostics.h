// SPDX-License-Identifier: Apache-2.0
// The diagnostics of the three programs, on stderr: which processes start, which sockets open,
// which kinds load. They are not evidence. spdlog writes them; its headers are slow to compile, so
// only diagnostics.cpp includes them.
#pragma once

#include <string>
#include <string_view>

#include "proxy/wire/result.h"

namespace proxy::diagnostics {

constexpr const char* kLevelVariable = "SPDLOG_LEVEL";
constexpr const char* kLevelHelp =
    "print diagnostics from this level on: debug, info, warn (default), error or off; so does "
    "SPDLOG_LEVEL in the environment";

// Takes the level from SPDLOG_LEVEL. Nothing is printed before this call.
void begin(const std::string& program);
// Also for those of squall's own programs that this one starts.
squall::Result<void> set_level(const std::string& name);

void debug(std::string_view text);
void info(std::string_view text);
void warn(std::string_view text);
// The reason why the program ends. No level hides it, because the orchestrator quotes it.
void fatal(std::string_view text);

}  // namespace proxy::diagnostics
