// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/handle.h"

#include <bit>
#include <climits>

#include <fcntl.h>
#include <unistd.h>

namespace supervisor {

// One folder can span devices, for example with btrfs or overlayfs.
node::FileId id_of(const FileStatus& status) {
  return status.st_ino ^ std::rotl(std::uint64_t{status.st_dev}, 40);
}

std::string link_text(int folder, const std::string& name) {
  char text[PATH_MAX];
  const ssize_t length = ::readlinkat(folder, name.c_str(), text, sizeof text);
  return length < 0 ? std::string() : std::string(text, static_cast<std::size_t>(length));
}

Handle::Handle(int fd, const std::string& detail)
    : descriptor_(std::make_shared<proxy::Descriptor>(fd, detail)) {
  status_ = status_now();
}

Handle Handle::with_status(const FileStatus& status) const {
  Handle copy = *this;
  copy.status_ = status;
  return copy;
}

std::optional<Handle> Handle::find(int folder, const std::string& path, int flags) {
  const int fd = ::openat(folder, path.c_str(), O_PATH | O_CLOEXEC | flags);
  if (fd < 0 && errno != EMFILE && errno != ENFILE && errno != ENOMEM) return std::nullopt;
  return Handle(fd, path);
}

FileStatus Handle::status_now() const {
  FileStatus status{};
  checked(::fstat(get(), &status), "fstat");
  return status;
}

std::string Handle::proc_path() const {
  return "/proc/self/fd/" + std::to_string(get());
}

std::string Handle::path() const {
  return link_text(AT_FDCWD, proc_path());
}

}  // namespace supervisor
