// SPDX-License-Identifier: Apache-2.0
#include "proxy/edge/diagnostics.h"

#include <cstdlib>

#include <spdlog/cfg/env.h>
#include <spdlog/sinks/stdout_sinks.h>
#include <spdlog/spdlog.h>

namespace proxy::diagnostics {
namespace {

spdlog::logger* logger = nullptr;  // spdlog's registry owns it

void write(spdlog::level::level_enum level, std::string_view text) {
  if (logger != nullptr) logger->log(level, spdlog::string_view_t(text));
}

}  // namespace

void begin(const std::string& program) {
  spdlog::set_level(spdlog::level::warn);
  spdlog::cfg::load_env_levels();
  logger = spdlog::stderr_logger_mt(program).get();
  logger->set_pattern("%n %l: %v");
}

squall::Result<void> set_level(const std::string& name) {
  const spdlog::level::level_enum level = spdlog::level::from_str(name);
  if (level == spdlog::level::off && name != "off") {
    return squall::Error{"'" + name + "' is not debug, info, warn, error or off"};
  }
  spdlog::set_level(level);
  ::setenv(kLevelVariable, name.c_str(), 1);
  return {};
}

void debug(std::string_view text) {
  write(spdlog::level::debug, text);
}

void info(std::string_view text) {
  write(spdlog::level::info, text);
}

void warn(std::string_view text) {
  write(spdlog::level::warn, text);
}

void fatal(std::string_view text) {
  spdlog::set_level(spdlog::level::err);
  write(spdlog::level::err, text);
}

}  // namespace proxy::diagnostics
