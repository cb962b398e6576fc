// SPDX-License-Identifier: Apache-2.0
// The loop of squall-client: the driver of a kind with the key `client`.
#pragma once

#include "node/client/request_templates.h"

namespace node::client {

// Serves the driver protocol on stdin and stdout, until stdin ends.
void serve(const Config& config);

}  // namespace node::client
