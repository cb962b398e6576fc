// SPDX-License-Identifier: Apache-2.0
// The file through which a run shares its address book with the hosts. Most runs have none.
#pragma once

#include <filesystem>

#include "node/protocol/address_book.h"
#include "proxy/edge/descriptor.h"

namespace node {

class AddressFile {
 public:
  // `nodes` is the folder of all nodes' state folders.
  explicit AddressFile(const std::filesystem::path& nodes);
  AddressBook read() const;
  // Throws std::system_error.
  static void write(const std::filesystem::path& nodes, const AddressBook& book);

 private:
  proxy::Descriptor file_;
};

}  // namespace node
