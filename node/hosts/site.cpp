// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/site.h"

#include <cerrno>
#include <cstdio>
#include <system_error>

#include <fcntl.h>
#include <sys/prctl.h>
#include <unistd.h>

#include "node/hosts/program/keeper.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/packets/host_names.h"
#include "node/hosts/server/packets/network_namespace.h"

namespace node {
namespace {

class OwnProcess final : public Site {
 public:
  bool is_in_virtual_time() const override { return false; }
  std::unique_ptr<Child> start(const ChildPlan& plan) override { return start_with_keeper(plan); }
  std::string as_seen(std::string text) const override { return text; }

  void print(std::string_view bytes) override {
    std::fwrite(bytes.data(), 1, bytes.size(), stderr);
  }

  void sync(const std::filesystem::path& path) override {
    // Without a supervisor there is no power loss, and the real call would wait for all files of
    // the machine.
    if (::prctl(PR_GET_SECCOMP) <= 0) return;
    const proxy::Descriptor folder(::open(path.c_str(), O_RDONLY | O_CLOEXEC), path);
    if (::syncfs(folder.get()) != 0)
      throw std::system_error(errno, std::generic_category(), "sync " + path.string());
  }

  proxy::Descriptor enter_network(raft::NodeId self, const NetworkPlan& plan) override {
    unset_proxy_variables();
    return enter_network_namespace(self, plan);
  }

  std::string enter_names(const HostNames& names, const AddressBook& book,
                          const std::filesystem::path& file) override {
    return enter_host_names(names, book, file);
  }

  std::vector<Listener> listeners() const override { return read_listeners("/proc/self"); }
};

}  // namespace

Site& site_of_this_process() {
  static OwnProcess site;
  return site;
}

}  // namespace node
