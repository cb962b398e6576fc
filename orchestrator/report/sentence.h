// SPDX-License-Identifier: Apache-2.0
// Turns an event of the evidence into a short sentence, without the name of the node that wrote it.
#pragma once

#include <string>

#include "orchestrator/evidence/events.h"
#include "orchestrator/report/reasons.h"

namespace report {

// "becomes leader of term 3 (votes n1 n3 n5), log up to 17". `context` is the node's before the
// event; with it a refusal gives its reason: "denies its vote to n1 for term 4: it has voted for
// n3".
std::string sentence(const evidence::NodeEvent& event, const NodeContext& context = {});
// "n3 killed"
std::string sentence(const evidence::FaultEvent& event);
// `invokes get of "k3" on n2`, without the client. `offers` is that of the run's RunStarted.
std::string sentence(const evidence::Operation& event, unsigned offers = evidence::offer::kAll);
// "not leader", of an operation that has an error. A kind with a store of its own gives no reasons,
// and the history has this error for each of its refusals: then "refused".
std::string error_text(const evidence::Operation& event, unsigned offers);

}  // namespace report
