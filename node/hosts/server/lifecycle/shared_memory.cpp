// SPDX-License-Identifier: Apache-2.0
#include "node/hosts/server/lifecycle/shared_memory.h"

#include <cerrno>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <set>
#include <sstream>
#include <system_error>

#include <fcntl.h>
#include <fmt/format.h>
#include <sched.h>
#include <sys/mount.h>
#include <sys/prctl.h>

#include "node/hosts/server/lifecycle/server_machine.h"
#include "node/hosts/server/packets/host_names.h"
#include "proxy/edge/descriptor.h"

namespace node {
namespace {

constexpr const char* kShm = "/dev/shm";

// The names in /dev/shm below which these paths lie; "." for that folder itself.
std::set<std::string> entries_of_shm(const std::vector<std::string>& paths) {
  std::set<std::string> entries;
  for (const std::string& text : paths) {
    std::error_code error;
    if (!std::filesystem::exists(text, error)) continue;
    for (const std::filesystem::path& path :
         {std::filesystem::absolute(text, error), std::filesystem::canonical(text, error)}) {
      const std::filesystem::path inside = path.lexically_normal().lexically_relative(kShm);
      if (!inside.empty() && *inside.begin() != "..") entries.insert(*inside.begin());
    }
  }
  return entries;
}

// Whether a mount on /dev/shm now stays in a namespace of this process.
bool detach_shm() {
  const bool is_supervised = ::prctl(PR_GET_SECCOMP) > 0;
  if ((is_supervised && paths_change_with_namespace()) || ::unshare(CLONE_NEWNS) != 0) return false;
  // The root of a chroot is no mount point.
  for (const char* above : {"/", "/dev", kShm}) {
    if (::mount(nullptr, above, nullptr, MS_REC | MS_SLAVE, nullptr) == 0) return true;
  }
  return false;
}

void show_in_own_shm(const proxy::Descriptor& hidden, const std::string& entry) {
  const std::filesystem::path from = fmt::format("/proc/self/fd/{}/{}", hidden.get(), entry);
  const std::filesystem::path to = std::filesystem::path(kShm) / entry;
  if (std::filesystem::is_directory(from)) {
    std::filesystem::create_directory(to);
  } else {
    std::ofstream{to};
  }
  if (::mount(from.c_str(), to.c_str(), nullptr, MS_BIND | MS_REC, nullptr) != 0)
    throw std::system_error(errno, std::generic_category(), "mount " + to.string());
}

}  // namespace

void enter_own_shared_memory(std::vector<std::string> needed) {
  ::unshare(CLONE_NEWIPC);
  needed.emplace_back("/proc/self/exe");
  if (const char* sockets = std::getenv("XDG_RUNTIME_DIR")) needed.emplace_back(sockets);
  if (const char* folder = std::getenv("TMPDIR"); folder && !entries_of_shm({folder}).contains("."))
    needed.emplace_back(folder);
  std::istringstream folders(search_path_with({}));
  for (std::string folder; std::getline(folders, folder, ':');)
    needed.push_back(folder);
  const std::set<std::string> entries = entries_of_shm(needed);
  if (entries.contains(".") || !std::filesystem::is_directory(kShm) || !detach_shm()) return;
  const proxy::Descriptor hidden(::open(kShm, O_PATH | O_CLOEXEC), kShm);
  if (::mount("tmpfs", kShm, "tmpfs", MS_NOSUID, nullptr) != 0) return;
  for (const std::string& entry : entries)
    show_in_own_shm(hidden, entry);
}

}  // namespace node
