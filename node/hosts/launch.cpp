// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/launch.h"

#include "node/hosts/library/library_host.h"
#include "node/hosts/program/program_host.h"
#include "node/hosts/server/server_host.h"
#include "node/storage/wal.h"

namespace node {

std::unique_ptr<Node> launch(const Launch& how, const ServerSettings& settings,
                             raft::Restored restored, RecoveryNotes notes) {
  if (how.speaks.is_hosted() && how.words.empty())
    throw std::runtime_error("no library or program follows '--'");
  switch (how.speaks.host) {
    case HostType::library:
      return std::make_unique<LibraryHost>(how, settings, std::move(restored), notes);
    case HostType::program:
      return host_program(how, settings);
    case HostType::server:
      return host_server(how, settings);
    case HostType::none:
      break;
  }
  if (restored.base_index > (restored.snapshot ? restored.snapshot->index : raft::Index{}))
    throw CorruptLog("snapshot", 0, "it is missing, or ends before the log begins");
  return std::make_unique<Server>(settings, std::move(restored), notes);
}

}  // namespace node
