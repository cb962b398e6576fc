// SPDX-License-Identifier: Apache-2.0
// When a process ends, Linux closes its connections with a FIN. But it resets those on which data
// is unread, and those that nobody has accepted (tcp_close). Only the node's kernel knows which.
#pragma once

#include <string>
#include <vector>

#include <sys/types.h>

#include "node/protocol/address_book.h"
#include "proxy/change.h"

namespace cluster {

// `table` is the text of /proc/net/tcp or tcp6.
std::vector<proxy::Connection> unread_connections_in(const std::string& table,
                                                     const node::AddressBook& addresses);
// Those in the network namespace of this process.
std::vector<proxy::Connection> unread_connections_of(pid_t process,
                                                     const node::AddressBook& addresses);

}  // namespace cluster
