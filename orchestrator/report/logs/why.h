// SPDX-License-Identifier: Apache-2.0
// Explains how something came about in a run: the life of one log entry, the story of one election,
// or the way of one client operation. The answer is a summary and the events that led there. For an
// incident review, it lists the outages, the leaders, or the times at which a node caught up.
#pragma once

#include <cstdint>
#include <filesystem>
#include <string>
#include <variant>
#include <vector>

#include "orchestrator/replay/incidents.h"
#include "orchestrator/report/logs/layout.h"
#include "orchestrator/report/logs/story.h"
#include "proxy/wire/result.h"
#include "raft/types.h"

namespace report {

struct WhyEntry {  // "n2:17": the entry at this index in the log of this node
  raft::NodeId node;
  raft::Index index;
};
struct WhyTerm {  // "term=4"
  raft::Term term;
};
struct WhyOperation {  // "c3/12"
  std::string client;
  std::uint64_t request = 0;
};
struct WhyOutages {};  // "outages"
struct WhyLeaders {};  // "leaders"
struct WhyNode {       // "n3"
  raft::NodeId node;
};
using Question = std::variant<WhyEntry, WhyTerm, WhyOperation, WhyOutages, WhyLeaders, WhyNode>;

squall::Result<Question> read_question(const std::string& text);

// The error says why the run has no answer: "no node reached term 9; the last one is 4".
// There are several answers if the node has had several entries at that index. A list has only what
// overlaps `within`, which counts from the start of the run.
squall::Result<std::vector<Answer>> answer(const std::filesystem::path& run,
                                           const Question& question, replay::Interval within,
                                           const Layout& layout);

}  // namespace report
