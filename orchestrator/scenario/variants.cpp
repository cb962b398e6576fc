// SPDX-License-Identifier: Apache-2.0
// The one copy of the special members of this library's large variants.
#include "orchestrator/scenario/kinds/kind.h"
#include "orchestrator/scenario/scenario.h"
#include "proxy/wire/outlined_members.h"

template struct proxy::Outlined<scenario::Condition::Variant>;
template struct proxy::Outlined<decltype(scenario::FaultStep::fault)::Variant>;
template struct proxy::Outlined<decltype(scenario::Step::action)::Variant>;
template struct proxy::Outlined<scenario::KindType::Variant>;
