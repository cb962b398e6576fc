// SPDX-License-Identifier: Apache-2.0
// The one copy of the special members of this library's large variants.
#include "node/protocol/protocol.h"
#include "proxy/wire/outlined_members.h"

template struct proxy::Outlined<node::ToNode::Variant>;
template struct proxy::Outlined<node::FromNode::Variant>;
