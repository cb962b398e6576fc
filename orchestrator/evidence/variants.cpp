// SPDX-License-Identifier: Apache-2.0
// The one copy of the special members of this library's large variants.
#include "orchestrator/evidence/events.h"
#include "orchestrator/evidence/run_events.h"
#include "proxy/wire/outlined_members.h"

template struct proxy::Outlined<decltype(evidence::NodeEvent::detail)::Variant>;
template struct proxy::Outlined<decltype(evidence::NetworkEvent::detail)::Variant>;
template struct proxy::Outlined<evidence::FaultEvent::Detail::Variant>;
