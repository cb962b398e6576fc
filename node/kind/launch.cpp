// SPDX-License-Identifier: Apache-2.0
#include "node/kind/launch.h"

#include "node/kind/library_host.h"
#include "node/kind/program_host.h"

namespace node {

std::unique_ptr<Node> launch(const Launch& how, const ServerSettings& settings,
                             raft::Restored restored, RecoveryNotes notes) {
  if (how.speaks == "squall") return std::make_unique<Server>(settings, std::move(restored), notes);
  if (how.words.empty()) throw std::runtime_error("no library or program follows '--'");
  if (how.speaks == "maelstrom") return host_program(how, settings);
  if (how.speaks != "log" && how.speaks != "server") {
    throw std::runtime_error("'" + how.speaks + "' is not squall, log, server or maelstrom");
  }
  return std::make_unique<LibraryHost>(how, settings, std::move(restored), notes);
}

}  // namespace node
