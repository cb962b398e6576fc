// SPDX-License-Identifier: Apache-2.0
// The place where the programs of a host run. On processes it is the host's own process, with its
// namespaces and its children. In the simulator all hosts share one process, and each has a sandbox
// in virtual time (orchestrator/cluster/scheduled/).
#pragma once

#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <sys/types.h>

#include "node/client/sockets.h"
#include "node/hosts/program/environment.h"
#include "node/hosts/server/lifecycle/listeners.h"
#include "node/hosts/server/packets/host_names.h"
#include "node/hosts/server/packets/network_namespace.h"
#include "proxy/edge/descriptor.h"
#include "raft/types.h"

namespace node {

struct OtherUser {
  uid_t uid = 0;
  gid_t gid = 0;
  bool is_mapped = false;  // it is root under these ids, in a user namespace of its own
};

inline constexpr std::string_view kKeeperOfDecoder = "squall-decoder";

struct ChildPlan {
  std::vector<std::string> command{};
  Variables environment{};  // in addition to those that it inherits
  Inherits inherits{};
  std::string folder{};
  int input = -1;
  int output = -1;  // it stays open until collect() has a result
  int errors = -1;  // -1: that of the caller
  unsigned grace_seconds = 0;
  bool has_own_group = false;
  std::string keeper_name{};
  std::optional<OtherUser> user{};
  bool is_offline = false;  // without any network, where the machine allows that

  // Beside `folder`, so that it meets no disk fault.
  std::string home() const { return std::filesystem::path(folder).parent_path(); }
};

// A program with all processes that it starts. Its end ends them all, and the destructor does too.
class Child {
 public:
  struct End {
    int status = 0;  // as waitpid() gives it
    bool left_descendants = false;
  };

  virtual ~Child() = default;

  // See Program.
  virtual void terminate() = 0;
  virtual void quit() = 0;
  virtual void kill() = 0;
  virtual void signal(int number) = 0;
  // Returns true once all its processes are stopped. Poll it until then.
  virtual bool pause() = 0;
  virtual void resume() = 0;
  // Once, when `output` has been closed.
  virtual End collect() = 0;
  // The process below which they all run; nullopt under the scheduler.
  virtual std::optional<pid_t> keeper() const { return std::nullopt; }
  virtual std::vector<pid_t> processes() const = 0;
};

// The functions throw std::runtime_error.
class Site {
 public:
  virtual ~Site() = default;

  virtual bool is_in_virtual_time() const = 0;
  virtual std::unique_ptr<Child> start(const ChildPlan& plan) = 0;
  // Returns when all programs but the decoder have ended, and their sockets are closed.
  virtual void kill_programs() = 0;
  // The text with each path of the nodes' state folders as the programs see it.
  virtual std::string as_seen(std::string text) const = 0;
  // Appends to the node's stderr.
  virtual void print(std::string_view bytes) = 0;
  // From now on, a power loss leaves the present content of the folder.
  virtual void sync(const std::filesystem::path& folder) = 0;

  // As enter_network_namespace() and enter_host_names().
  virtual proxy::Descriptor enter_network(raft::NodeId self, const NetworkPlan& plan) = 0;
  virtual std::string enter_names(const HostNames& names, const AddressBook& book,
                                  const std::filesystem::path& file) = 0;
  virtual std::vector<Listener> listeners() const = 0;
  // For a client that is part of the host; null if it must be a process. `watch` gets each socket
  // that the client may wait for.
  using Watch = std::function<void(int socket)>;
  virtual std::unique_ptr<client::Sockets> client_sockets(const Watch& /*watch*/) {
    return nullptr;
  }
};

Site& site_of_this_process();

}  // namespace node
