// SPDX-License-Identifier: Apache-2.0
#include "node/server/exit_codes.h"

#include <new>
#include <stdexcept>

#include "node/storage/wal.h"

namespace node {

std::optional<int> exit_code_after(const std::exception& error) {
  if (dynamic_cast<const CorruptLog*>(&error) != nullptr) return kDamagedState;
  if (dynamic_cast<const KindCrashed*>(&error) != nullptr) return kKindCrashed;
  // The disk, the operating system and sockets report their failures as runtime errors.
  if (dynamic_cast<const std::runtime_error*>(&error) != nullptr) return kCannotRun;
  if (dynamic_cast<const std::bad_alloc*>(&error) != nullptr) return kCannotRun;
  return std::nullopt;
}

}  // namespace node
