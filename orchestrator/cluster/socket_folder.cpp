// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/cluster/socket_folder.h"

#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <vector>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <unistd.h>

#include "orchestrator/evidence/harness_error.h"

namespace cluster {
namespace {

constexpr std::size_t kMaxParent =
    64;  // bytes; the names of the folder and of a socket need the rest
constexpr std::string_view kSocketFolderPrefix = "squall-ipc-";

// Not open if the path is no folder, or a link.
proxy::Descriptor open_socket_folder(const std::filesystem::path& path) {
  const int fd = ::open(path.c_str(), O_RDONLY | O_DIRECTORY | O_NOFOLLOW | O_CLOEXEC);
  return fd < 0 ? proxy::Descriptor() : proxy::Descriptor(fd, path.string());
}

template <class Visit>
void each_entry_of(const std::filesystem::path& folder, const Visit& visit) {
  std::error_code error;
  std::filesystem::directory_iterator entry(folder, error);
  for (; entry != std::filesystem::directory_iterator(); entry.increment(error))
    visit(entry->path());
}

// Removes only sockets and links, so a user's folder with such a name loses no file.
void remove_if_abandoned(const std::filesystem::path& path) {
  if (!path.filename().string().starts_with(kSocketFolderPrefix)) return;
  const proxy::Descriptor folder = open_socket_folder(path);
  struct stat status {};
  if (::fstat(folder.get(), &status) != 0 || status.st_uid != ::geteuid()) return;
  if (::flock(folder.get(), LOCK_EX | LOCK_NB) != 0) return;
  each_entry_of(path, [&](const std::filesystem::path& file) {
    const std::string name = file.filename();
    if (::fstatat(folder.get(), name.c_str(), &status, AT_SYMLINK_NOFOLLOW) != 0) return;
    if (S_ISSOCK(status.st_mode) || S_ISLNK(status.st_mode))
      ::unlinkat(folder.get(), name.c_str(), 0);
  });
  ::rmdir(path.c_str());
}

}  // namespace

SocketFolder::SocketFolder() {
  std::vector<std::filesystem::path> parents{"/tmp"};
  const char* runtime = std::getenv("XDG_RUNTIME_DIR");
  if (runtime != nullptr && *runtime == '/' && std::string(runtime).size() <= kMaxParent) {
    parents.insert(parents.begin(), runtime);
  }
  std::string path;
  for (const auto& parent : parents) {
    each_entry_of(parent, remove_if_abandoned);
    // Another squall may remove the new folder before it is locked.
    while (true) {
      path = (parent / kSocketFolderPrefix).string() + "XXXXXX";
      if (::mkdtemp(path.data()) == nullptr) break;  // its mode is 0700
      lock_ = open_socket_folder(path);
      while (::flock(lock_.get(), LOCK_EX) != 0 && errno == EINTR) {
      }
      if (::access(path.c_str(), F_OK) != 0) continue;
      path_ = path;
      removed_at_once_.emplace(path_);
      return;
    }
  }
  throw evidence::HarnessError(
      std::system_error(errno, std::generic_category(), "make folder " + path).what());
}

SocketFolder::~SocketFolder() {
  std::error_code ignored;
  std::filesystem::remove_all(path_, ignored);
}

}  // namespace cluster
