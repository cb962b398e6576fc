// SPDX-License-Identifier: Apache-2.0
// The one copy of the special members of this library's large variants.
#include "proxy/control.h"
#include "proxy/network.h"
#include "proxy/wire/outlined_members.h"

template struct proxy::Outlined<proxy::Change::Variant>;
template struct proxy::Outlined<proxy::Report::Variant>;
