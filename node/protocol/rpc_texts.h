// SPDX-License-Identifier: Apache-2.0
// Texts about the messages of programs, which their host writes and the orchestrator reads.
#pragma once

#include <string_view>

namespace node {

// Begins the `printed` line about a livelock.
inline constexpr std::string_view kLivelock = "squall: livelock: ";
// The reason for the end of the node that follows this line.
inline constexpr std::string_view kEndedInLivelock = "squall ended the program in a livelock";
// Ends the last text of a process that its log repeats.
inline constexpr std::string_view kTranscriptEnds =
    " (the log has no further stderr or messages of this process)";

// Whether the text of a reply has a field such as `Success:false` or `"vote_granted":false`.
bool shows_refusal(std::string_view reply);

// How the host of a server reports the effect of the fault `reset`.
// The beginning of a `printed` line. The number of connections follows.
inline constexpr std::string_view kConnectionsReset = "squall: connections reset: ";

}  // namespace node
