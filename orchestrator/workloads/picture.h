// SPDX-License-Identifier: Apache-2.0
// The picture of a workload for the report: bars and marks in lanes along the run's time, and
// arrows between them. The page draws it without knowing the workload.
#pragma once

#include <array>
#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "raft/types.h"

namespace workloads {

// From the least to the most important.
enum class Severity : std::uint8_t { plain, good, open, documented, wrong };
constexpr std::array<std::string_view, 5> words_of(Severity) {
  return {"plain", "good", "open", "documented", "wrong"};
}

// The places of some violations among the findings.
using Violations = std::vector<std::size_t>;

struct Picture {
  struct Shape {
    std::size_t lane = 0;
    raft::Time from{};
    raft::Time to{};  // equals `from` for a mark
    Severity severity = Severity::plain;
    std::uint32_t line = 0;  // of the history
    std::string label{};
    Violations violations{};  // that it shows; the ruling on them decides its severity
  };
  struct Arrow {
    std::size_t from = 0;  // into `shapes`
    std::size_t to = 0;
    std::string label{};
  };

  std::string title;
  std::map<Severity, std::string> legend;
  std::vector<std::string> lanes;
  std::vector<Shape> shapes;
  std::vector<Arrow> arrows;

  // `meanings` are those of the severities that no violation gives.
  static Picture titled(std::string title, std::map<Severity, std::string> meanings) {
    meanings.insert({{Severity::documented, "as documented"}, {Severity::wrong, "violation"}});
    return {std::move(title), std::move(meanings), {}, {}, {}};
  }
  std::size_t add_lane(std::string name) {
    lanes.push_back(std::move(name));
    return lanes.size() - 1;
  }
};

}  // namespace workloads
