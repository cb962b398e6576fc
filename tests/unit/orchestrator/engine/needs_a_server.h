// SPDX-License-Identifier: Apache-2.0
#pragma once

#include <filesystem>
#include <fstream>
#include <string>

// Such a scenario takes seconds in the simulator. It is not parsed, because the tests' parameters
// are listed before the shipped kinds can be found.
inline bool needs_a_server(const std::filesystem::path& scenario) {
  std::string text;
  std::getline(std::ifstream(scenario), text, '\0');
  return scenario.string().contains("/scenarios/servers/") || text.contains("kind: etcd");
}

// Its combinations are too many for each way to run a scenario.
inline bool has_parts(const std::filesystem::path& file) {
  std::string text;
  std::getline(std::ifstream(file), text, '\0');
  return text.contains("\nparts:");
}
