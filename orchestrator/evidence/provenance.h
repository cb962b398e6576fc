// SPDX-License-Identifier: Apache-2.0
// What a run of a foreign kind depends on, besides its scenario and squall: provenance.json in its
// folder. CI uploads these folders, so it has nothing from which a variable's value could be found.
#pragma once

#include <map>
#include <optional>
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
  };
  struct File {
    std::string path{};
    std::string xxh64{};
  };

  std::string kernel{};
  std::map<std::string, Kind> kinds{};  // by their name, to which a second one adds " #2"
  std::map<std::string, File> files{};  // by the word that names them in a kind's commands
  // The inherited ones, each with a hash under a secret key that is not in the folder.
  std::map<std::string, std::string> variables{};
  std::string key_id{};  // hashes can be compared only if this is the same; empty: there are none
};

std::string encode_provenance(const Provenance& provenance);
std::optional<Provenance> decode_provenance(std::string_view text);

// A phrase for each difference.
std::vector<std::string> differences(const Provenance& kept, const Provenance& now);

}  // namespace evidence
