// SPDX-License-Identifier: Apache-2.0
// The linker option --wrap replaces node::recover() by wrapped_recover(). It makes a restarted node
// fail in the way that the variable SQUALL_TEST_FAILURE names. A first start, without any file,
// never fails.
#include <cerrno>
#include <csignal>
#include <cstdlib>
#include <stdexcept>
#include <string_view>

#include "node/storage/wal.h"
#include "raft/assert.h"

namespace node {

Recovered real_recover(Directory& directory, const Owner& owner) __asm__(
    "__real__ZN4node7recoverERNS_9DirectoryERKNS_5OwnerE");
Recovered wrapped_recover(Directory& directory, const Owner& owner) __asm__(
    "__wrap__ZN4node7recoverERNS_9DirectoryERKNS_5OwnerE");

Recovered wrapped_recover(Directory& directory, const Owner& owner) {
  const bool is_first_start = directory.list().empty();
  Recovered recovered = real_recover(directory, owner);
  const char* failure = std::getenv("SQUALL_TEST_FAILURE");
  if (failure == nullptr || is_first_start) return recovered;
  const std::string_view kind(failure);
  if (kind == "assertion") RAFT_ASSERT(failure == nullptr);
  if (kind == "logic_error") throw std::logic_error("injected logic error");
  if (kind == "corrupt_log") throw CorruptLog("wal", 7, "injected corruption");
  if (kind == "disk_error") throw DiskError("read", "wal", EIO);
  if (kind == "no_descriptors") throw std::runtime_error("too many open files");
  if (kind == "segmentation_fault") std::raise(SIGSEGV);
  return recovered;
}

}  // namespace node
