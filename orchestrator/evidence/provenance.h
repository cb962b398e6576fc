// SPDX-License-Identifier: Apache-2.0
// What a run of a foreign kind depends on, besides its scenario and squall: provenance.json in its
// folder. CI uploads these folders, so it has nothing from which a variable's value could be found.
#pragma once

#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

namespace evidence {

struct Provenance {
  struct Kind {
    std::string source{};   // as the scenario names it
    std::string version{};  // empty: unknown
    std::string path{};     // of its file
    std::string text{};
    bool sysmon_doze = false;  // the simulator may have postponed the sysmon threads of Go programs
  };
  struct File {
    std::string path{};
    std::string xxh64{};
  };

  std::string kernel{};
  std::map<std::string, Kind> kinds{};  // by their name, to which a second one adds " #2"
  std::map<std::string, File> files{};  // by the word that names them in a kind's commands
  // The names of the inherited ones. Even a hash would let others test guesses of a value.
  std::set<std::string> variables{};
  std::vector<std::string> program_folders{};  // that squall adds to the PATH of a server
};

std::string encode_provenance(const Provenance& provenance);
std::optional<Provenance> decode_provenance(std::string_view text);

// A phrase for each difference.
std::vector<std::string> differences(const Provenance& kept, const Provenance& now);

}  // namespace evidence
