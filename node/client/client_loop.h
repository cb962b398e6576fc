// SPDX-License-Identifier: Apache-2.0
// The loop of squall-client: the driver of a kind with the key `client`.
#pragma once

#include "node/client/description.h"

namespace node::client {

// Serves the driver protocol on stdin and stdout, until stdin ends.
// `samples` are those of the survey, or the one word that asks for a survey.
void serve(const Description& client, const std::vector<std::string>& samples);

}  // namespace node::client
