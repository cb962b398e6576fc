// SPDX-License-Identifier: Apache-2.0
// Answers a node's DNS queries (RFC 1035) from the address book. glibc, Go's own resolver and the
// JVM all end up here, so a fault needs to know none of them.
#pragma once

#include <string>
#include <string_view>

#include "node/hosts/server/packets/host_names.h"
#include "node/protocol/address_book.h"

namespace node {

inline constexpr std::uint16_t kNamePort = 53;

// In lower case. Empty if the bytes are no query.
std::string name_in_query(std::string_view query);

struct NameServer {
  struct Reply {
    std::string message{};  // empty: the query gets none
    bool met_broken_resolver = false;
    bool met_wrong_record = false;
  };
  Reply answer(std::string_view query, const AddressBook& book) const;

  HostNames names;  // of the node that asks
};

}  // namespace node
