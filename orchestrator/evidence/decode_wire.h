// SPDX-License-Identifier: Apache-2.0
// Reads the lines that node/wire/tap/wire_log.cpp writes.
#pragma once

#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/fields.h"

namespace evidence {

OnWire on_wire(Fields& f);
LogSynced log_synced(Fields& f);
WireTotals wire_totals(Fields& f);

}  // namespace evidence
