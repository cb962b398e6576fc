// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/program/own_exit.h"

#include <fstream>
#include <iomanip>

#include "node/protocol/exit_codes.h"

namespace node {
namespace {

constexpr const char* kOwnExitFile = "exit";

}  // namespace

bool OwnExit::is_crash() const {
  return signal == 0 ? has_panicked : !ended_by_environment(exit_code, signal);
}

std::string before_ready(const std::string& reason) {
  return reason.empty() ? "it was not ready yet" : reason + " (before it was ready)";
}

void leave_own_exit(const std::filesystem::path& state, const OwnExit& exit) {
  std::ofstream(state / kOwnExitFile)
      << exit.exit_code << ' ' << exit.signal << ' ' << exit.has_panicked << ' ' << exit.in_livelock
      << ' ' << std::quoted(exit.identity) << ' ' << exit.reason;
}

std::optional<OwnExit> take_own_exit(const std::filesystem::path& state) {
  std::ifstream file(state / kOwnExitFile);
  std::error_code ignored;
  std::filesystem::remove(state / kOwnExitFile, ignored);
  OwnExit exit;
  if (!(file >> exit.exit_code >> exit.signal >> exit.has_panicked >> exit.in_livelock >>
        std::quoted(exit.identity)))
    return std::nullopt;
  std::getline(file >> std::ws, exit.reason);
  return exit;
}

}  // namespace node
