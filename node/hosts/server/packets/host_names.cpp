// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/packets/host_names.h"

#include <array>
#include <cerrno>
#include <fstream>
#include <sstream>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <unistd.h>

#include "node/hosts/server/packets/packet.h"
#include "node/process/spawn.h"
#include "node/protocol/protocol.h"

namespace node {
namespace {

constexpr const char* kHostsFile = "/etc/hosts";
constexpr const char* kResolverFile = "/etc/resolv.conf";
constexpr const char* kNameSwitchFile = "/etc/nsswitch.conf";
// glibc would ask this cache, which knows the machine's file, before it reads the node's.
constexpr const char* kNameCacheSocket = "/var/run/nscd/socket";

std::string failure_to(std::string_view step) {
  return fmt::format("cannot {} ({})", step, std::generic_category().message(errno));
}

// A machine may be called n1 itself. Its line would add a second address to that name. Only IPv4
// leads to peers on the loopback address.
std::string without_names_of_nodes(const std::string& line, const HostNames& known) {
  std::istringstream words(line.substr(0, line.find('#')));
  std::string address;
  std::string names;
  words >> address;
  for (std::string name; words >> name;) {
    const bool is_taken = node_from_name(name) || known.aliases.contains(name) ||
                          known.layout.node_of_host(name) ||
                          (known.layout.is_on_loopback && name == "localhost");
    if (!is_taken) names += ' ' + name;
  }
  return names.empty() ? "" : address + names + '\n';
}

std::string hosts_of_cluster(const HostNames& names) {
  const NodeLayout& layout = names.layout;
  std::string text = layout.is_on_loopback ? "127.0.0.1 localhost\n" : "";
  for (raft::NodeId node{1}; node.value <= names.nodes; ++node) {
    text += fmt::format("{} {}", layout.is_on_loopback ? ip_text(kLoopbackIp) : address_of(node),
                        layout.host_of(node));
    text += layout.hosts.empty() ? "\n" : fmt::format(" {}\n", layout.name_of(node));
  }
  for (const auto& [alias, name] : names.aliases)
    text += fmt::format("{} {}\n", address_of(host_from_name(name).value()), alias);
  return text;
}

// Other sources of the machine, such as systemd-resolved, would answer in place of the name server.
std::string nsswitch_with_dns() {
  std::string text = "hosts: files dns\n";
  std::ifstream lines(kNameSwitchFile);
  for (std::string line; std::getline(lines, line);) {
    if (!line.starts_with("hosts:")) text += line + '\n';
  }
  return text;
}

std::string hosts_of_machine(const HostNames& names) {
  std::string text;
  std::ifstream lines(kHostsFile);
  for (std::string line; std::getline(lines, line);)
    text += without_names_of_nodes(line, names);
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
  return child > 0 && await_exit(child) > 0;
}

NameFiles write_host_names(const HostNames& names, const AddressBook& book,
                           const std::filesystem::path& file) {
  const raft::NodeId self = names.self;
  HostNames all = names;
  if (self == kClientHost) all.aliases[node_name(self)] = node_name(self);
  const auto write = [](const std::string& path, const std::string& text) {
    return static_cast<bool>(std::ofstream(path) << text << std::flush);
  };
  const std::string own =
      book.is_dynamic ? fmt::format("{} {}\n", book.address_of(self), names.layout.host_of(self))
                      : hosts_of_cluster(all);
  if (!write(file, own + hosts_of_machine(all))) return {};
  if (!book.is_dynamic) return {file};
  const NameFiles files{file, file.parent_path() / "resolv.conf",
                        file.parent_path() / "nsswitch.conf"};
  const bool are_written =
      write(files.resolv_conf, fmt::format("nameserver {}\n", ip_text(kNameServerIp))) &&
      write(files.nsswitch_conf, nsswitch_with_dns());
  return are_written ? files : NameFiles{};
}

bool show_host_names(const NameFiles& files) noexcept {
  const auto show = [](const std::string& file, const char* place) {
    return file.empty() || ::mount(file.c_str(), place, nullptr, MS_BIND, nullptr) == 0;
  };
  if (!show(files.hosts, kHostsFile) || !show(files.resolv_conf, kResolverFile)) return false;
  show(files.nsswitch_conf, kNameSwitchFile);  // without that file, DNS is the default
  ::mount("/dev/null", kNameCacheSocket, nullptr, MS_BIND, nullptr);  // most machines have none
  return true;
}

std::string enter_host_names(const HostNames& names, const AddressBook& book,
                             const std::filesystem::path& file) {
  const NameFiles files = write_host_names(names, book, file);
  if (files.hosts.empty()) return failure_to("write " + file.string());
  if (paths_change_with_namespace()) return "squall runs in a chroot";
  if (::unshare(CLONE_NEWNS | CLONE_NEWUTS) != 0) return failure_to("make a mount namespace");
  // Only after this step does a mount stay in the namespace.
  if (::mount(nullptr, "/", nullptr, MS_REC | MS_SLAVE, nullptr) != 0)
    return failure_to("detach the mounts from those of the machine");
  if (!show_host_names(files)) return failure_to("mount a file on /etc/hosts or /etc/resolv.conf");
  const std::string name = names.layout.host_of(names.self);
  return ::sethostname(name.data(), name.size()) == 0 ? "" : failure_to("set the host name");
}

}  // namespace node
