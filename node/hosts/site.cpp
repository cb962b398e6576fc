// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/site.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/hosts/program/keeper.h"
#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/packets/host_names.h"
#include "node/hosts/server/packets/network_namespace.h"
#include "node/process/descendants.h"

namespace node {
namespace {

class OwnProcess final : public Site {
 public:
  bool is_in_virtual_time() const override { return false; }
  std::unique_ptr<Child> start(const ChildPlan& plan) override { return start_with_keeper(plan); }
  std::string as_seen(std::string text) const override { return text; }

  // A keeper kills what its program leaves behind, and ends last.
  void kill_programs() override {
    std::vector<pid_t> keepers;
    for (const pid_t keeper : children_of(::getpid())) {
      const std::optional<TaskStat> stat = process_stat(keeper);
      if (stat && stat->name() != kKeeperOfDecoder && ::kill(keeper, SIGHUP) == 0)
        keepers.push_back(keeper);
    }
    for (const pid_t keeper : keepers) {
      siginfo_t end{};
      ::waitid(P_PID, static_cast<id_t>(keeper), &end, WEXITED | WNOWAIT);
    }
  }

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
