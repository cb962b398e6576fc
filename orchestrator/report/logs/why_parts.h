// SPDX-License-Identifier: Apache-2.0
// The answers to the questions in why.h.
#pragma once

#include "orchestrator/report/logs/why.h"

namespace report {

using Answers = squall::Result<std::vector<Answer>>;

// Whether the kinds of the run offer all of this evidence (evidence::offer).
bool run_offers(const std::filesystem::path& run, unsigned bits);

// why_entry.cpp: the client that proposed it, where it was appended, sent and made durable, the
// quorum that committed it, the nodes that applied it, and the answer.
Answers life_of(const std::filesystem::path& run, const WhyEntry& question, const Layout& layout);
Answers way_of(const std::filesystem::path& run, const WhyOperation& question,
               const Layout& layout);

// why_election.cpp: the leader before and how its time ended, the timeouts and their reasons, the
// votes, and the winner.
Answers election_of(const std::filesystem::path& run, const WhyTerm& question,
                    const Layout& layout);

// why_lists.cpp
Answers outages_in(const std::filesystem::path& run, replay::Interval within);
Answers leaders_of(const std::filesystem::path& run, replay::Interval within);
Answers catch_ups_of(const std::filesystem::path& run, raft::NodeId node, replay::Interval within);

}  // namespace report
