// SPDX-License-Identifier: Apache-2.0
// A file that the supervisor has open, whatever happens to its names.
#pragma once

#include <cerrno>
#include <memory>
#include <optional>
#include <string>
#include <system_error>

#include <sys/stat.h>

#include "node/disk/medium.h"
#include "proxy/edge/descriptor.h"

namespace supervisor {

using FileStatus = struct stat;

// Passes on the result of a system call. Throws std::system_error if it is negative.
template <class Result>
Result checked(Result result, const char* detail) {
  if (result < 0) throw std::system_error(errno, std::generic_category(), detail);
  return result;
}

node::FileId id_of(const FileStatus& status);
// The text of a symbolic link; empty if that fails.
std::string link_text(int folder, const std::string& name);

class Handle {
 public:
  // `fd` is the result of a system call. Throws std::system_error if it is -1.
  explicit Handle(int fd, const std::string& detail = "open a file");
  // Opens with O_PATH, which takes no part in locks, needs no permission and never blocks. Returns
  // nothing, with errno, if the path is at fault, and throws if this process is.
  static std::optional<Handle> find(int folder, const std::string& path, int flags = 0);

  // It shares the descriptor. `status` is a newer one of the same file.
  Handle with_status(const FileStatus& status) const;

  int get() const { return descriptor_->get(); }
  // As it was when the handle was made.
  const FileStatus& status() const { return status_; }
  FileStatus status_now() const;
  node::FileId id() const { return id_of(status_); }
  bool is_regular() const { return S_ISREG(status_.st_mode); }
  bool is_folder() const { return S_ISDIR(status_.st_mode); }
  bool is_link() const { return S_ISLNK(status_.st_mode); }

  // A path that leads to this very file, even if it has no name.
  std::string proc_path() const;
  // Its absolute path now.
  std::string path() const;

 private:
  std::shared_ptr<const proxy::Descriptor> descriptor_;
  FileStatus status_{};
};

}  // namespace supervisor
