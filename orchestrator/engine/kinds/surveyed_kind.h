// SPDX-License-Identifier: Apache-2.0
// Completes a kind whose `wire` or `client` leaves something to squall: it compiles the .proto
// files, and finds the framing, the encoding, the mapping and the shapes of the replies in a quiet
// run. A command does that once for each kind, and forked workers keep the result of their parent.
#pragma once

#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/wire/result.h"

namespace engine {

struct WireSurvey {
  node::WireSpec wire{};  // it has no port if the nodes did not talk
  std::vector<std::string> questions{};
  std::vector<std::string> notes{};
  std::vector<std::string> samples{};  // of the replies to its `client`
};

// The driver of a kind with `client`, with its schema, after a test of each request.
squall::Result<scenario::NodeKind::Words> client_of(const scenario::NodeKind& kind);

// Null unless with_surveyed_kinds() has surveyed it.
const WireSurvey* known_survey_of(const scenario::NodeKind& kind);
// For a kind without `wire`.
WireSurvey propose_wire(const scenario::NodeKind& kind, unsigned nodes, bool simulate);

// The scenario as the nodes run it. The error is a mistake in a kind's files, or a question on its
// wire: a run would be meaningless, or could accuse a correct server.
squall::Result<scenario::Scenario> with_surveyed_kinds(scenario::Scenario scenario, bool simulate);

// The exit code for a signal that has ended a survey, or 0. A caller that serves signals must ask.
int exit_code_of_interrupted_survey();

}  // namespace engine
