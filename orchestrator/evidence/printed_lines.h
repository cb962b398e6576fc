// SPDX-License-Identifier: Apache-2.0
// Reads the lines `printed` and `sent`, which repeat the output and the messages of a program.
#pragma once

#include "orchestrator/evidence/events.h"

namespace evidence {

class Fields;

Printed read_printed(Fields& line);
MessageSent read_message_sent(Fields& line);

}  // namespace evidence
