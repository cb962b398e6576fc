// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/binary/packets/host_names.h"

#include <array>
#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/wait.h>
#include <unistd.h>

#include "node/hosts/binary/packets/packet.h"
#include "node/protocol/protocol.h"

namespace node {
namespace {

constexpr const char* kHostsFile = "/etc/hosts";
// glibc would ask this cache, which knows the machine's file, before it reads the node's.
constexpr const char* kNameCacheSocket = "/var/run/nscd/socket";

std::string failure_to(std::string_view step) {
  return fmt::format("cannot {} ({})", step, std::generic_category().message(errno));
}

// A machine may be called n1 itself. Its line would add a second address to that name.
std::string without_names_of_nodes(const std::string& line, const HostAliases& aliases) {
  std::istringstream words(line.substr(0, line.find('#')));
  std::string address;
  std::string names;
  words >> address;
  for (std::string name; words >> name;) {
    if (!node_from_name(name) && !aliases.contains(name)) names += ' ' + name;
  }
  return names.empty() ? "" : address + names + '\n';
}

std::string hosts_text(std::uint64_t nodes, const HostAliases& aliases,
                       std::string_view of_machine) {
  std::string text;
  for (raft::NodeId node{1}; node.value <= nodes; ++node)
    text += fmt::format("{} {}\n", address_of(node), node_name(node));
  for (const auto& [alias, name] : aliases)
    text += fmt::format("{} {}\n", address_of(host_from_name(name).value()), alias);
  std::istringstream lines{std::string(of_machine)};
  for (std::string line; std::getline(lines, line);)
    text += without_names_of_nodes(line, aliases);
  return text;
}

}  // namespace

bool paths_change_with_namespace() {
  const pid_t child = ::fork();
  if (child == 0) {
    std::array<char, 2> path{};
    const bool has_looked = ::chdir("/") == 0 && ::dup2(::open(".", O_PATH), STDIN_FILENO) == 0 &&
                            ::unshare(CLONE_NEWNS) == 0;
    ::_exit(has_looked && ::readlink("/proc/self/fd/0", path.data(), path.size()) != 1 ? 1 : 0);
  }
  int status = 0;
  while (child > 0 && ::waitpid(child, &status, 0) < 0 && errno == EINTR) {
  }
  return status != 0;
}

bool write_host_names(raft::NodeId self, std::uint64_t nodes, const HostAliases& aliases,
                      const std::filesystem::path& file) {
  HostAliases all = aliases;
  if (self == kClientHost) all[node_name(self)] = node_name(self);
  std::string of_machine;
  std::getline(std::ifstream(kHostsFile), of_machine, '\0');
  return static_cast<bool>(std::ofstream(file) << hosts_text(nodes, all, of_machine) << std::flush);
}

bool show_host_names(const char* file) noexcept {
  if (::mount(file, kHostsFile, nullptr, MS_BIND, nullptr) != 0) return false;
  ::mount("/dev/null", kNameCacheSocket, nullptr, MS_BIND, nullptr);  // most machines have none
  return true;
}

std::string enter_host_names(raft::NodeId self, std::uint64_t nodes, const HostAliases& aliases,
                             const std::filesystem::path& file) {
  if (!write_host_names(self, nodes, aliases, file)) return failure_to("write " + file.string());
  if (paths_change_with_namespace()) return "squall runs in a chroot";
  if (::unshare(CLONE_NEWNS | CLONE_NEWUTS) != 0) return failure_to("make a mount namespace");
  // Only after this step does a mount stay in the namespace.
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return failure_to("detach the mounts from those of the machine");
  if (!show_host_names(file.c_str())) return failure_to("mount a file on /etc/hosts");
  const std::string name = node_name(self);
  return ::sethostname(name.data(), name.size()) == 0 ? "" : failure_to("set the host name");
}

}  // namespace node
