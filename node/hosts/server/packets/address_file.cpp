// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/address_file.h"

#include <cerrno>
#include <system_error>

#include <fcntl.h>
#include <unistd.h>

namespace node {
namespace {

constexpr const char* kAddressFileName = ".addresses";
// Implicit padding would make the file differ between two runs of one seed.
static_assert(std::has_unique_object_representations_v<AddressBook>);

}  // namespace

AddressFile::AddressFile(const std::filesystem::path& nodes) {
  const int file =
      nodes.empty() ? -1 : ::open((nodes / kAddressFileName).c_str(), O_RDONLY | O_CLOEXEC);
  if (file >= 0) file_ = proxy::Descriptor(file, kAddressFileName);
}

AddressBook AddressFile::read() const {
  AddressBook book;
  if (file_.get() >= 0 && ::pread(file_.get(), &book, sizeof book, 0) < 0)
    throw std::system_error(errno, std::generic_category(), "read the nodes' addresses");
  return book;
}

// In place, since the hosts keep it open.
void AddressFile::write(const std::filesystem::path& nodes, const AddressBook& book) {
  const std::filesystem::path path = nodes / kAddressFileName;
  const proxy::Descriptor file(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0644), path);
  if (::pwrite(file.get(), &book, sizeof book, 0) != sizeof book)
    throw std::system_error(errno, std::generic_category(), "write " + path.string());
}

}  // namespace node
