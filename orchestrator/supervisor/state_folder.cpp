// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/state_folder.h"

#include <algorithm>

#include <fcntl.h>
#include <sys/sendfile.h>
#include <unistd.h>

#include "node/protocol/server_spec.h"
#include "orchestrator/supervisor/caller.h"

namespace supervisor {
namespace {

constexpr std::string_view kDeleted = " (deleted)";  // ends the path of a name that was removed

// Gives the owner all permissions while it exists. A node can take them away from a file that it
// still writes, and from a folder after it has changed it.
class OwnerRights {
 public:
  explicit OwnerRights(const Handle& file)
      : path_(file.proc_path()),
        mode_(file.status_now().st_mode & ALLPERMS),
        is_changed_((mode_ & S_IRWXU) != S_IRWXU && ::chmod(path_.c_str(), mode_ | S_IRWXU) == 0) {}
  ~OwnerRights() {
    if (is_changed_) ::chmod(path_.c_str(), mode_);
  }
  OwnerRights(const OwnerRights&) = delete;
  OwnerRights& operator=(const OwnerRights&) = delete;

 private:
  std::string path_;
  mode_t mode_;
  bool is_changed_;
};

proxy::Descriptor reopened(const Handle& file, int access) {
  const int fd = ::open(file.proc_path().c_str(), access | O_CLOEXEC);
  if (fd >= 0) return {fd, {}};
  const OwnerRights rights(file);
  const std::string detail = "open " + file.path();
  return {::open(file.proc_path().c_str(), access | O_CLOEXEC), detail};
}

Handle handle_of_name(const std::string& path) {
  return Handle(::open(path.c_str(), O_PATH | O_NOFOLLOW | O_CLOEXEC), path);
}

// It follows no link.
void remove_tree(const std::string& path) {
  FileStatus status{};
  if (::lstat(path.c_str(), &status) != 0) return;
  if (S_ISDIR(status.st_mode)) {
    ::chmod(path.c_str(), S_IRWXU);
    for (const auto& entry : std::filesystem::directory_iterator(path))
      remove_tree(entry.path());
  }
  std::filesystem::remove(path);
}

void copy_with_holes(int from, int to, off_t size) {
  constexpr const char* kDetail = "restore a file";
  checked(::ftruncate(to, size), kDetail);
  for (off_t at = 0; (at = ::lseek(from, at, SEEK_DATA)) >= 0;) {
    const off_t hole = checked(::lseek(from, at, SEEK_HOLE), kDetail);
    checked(::lseek(to, at, SEEK_SET), kDetail);
    if (checked(::sendfile(to, from, &at, static_cast<std::size_t>(hole - at)), kDetail) == 0)
      return;
  }
  if (errno != ENXIO) checked(-1, kDetail);
}

// The kernel cannot relink a file whose link count is 0.
void make_copy(const Handle& file, const std::string& path) {
  const FileStatus status = file.status_now();
  if (file.is_link()) {
    checked(::symlink(link_text(file.get(), "").c_str(), path.c_str()), "restore a link");
  } else if (file.is_folder()) {
    checked(::mkdir(path.c_str(), S_IRWXU), "restore a folder");
  } else {
    const proxy::Descriptor from = reopened(file, O_RDONLY);
    const proxy::Descriptor to(
        ::open(path.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, S_IRUSR), "restore a file");
    copy_with_holes(from.get(), to.get(), status.st_size);
  }
  // Without root there is no other owner, and a group that cannot be given is that of the folder.
  if (::lchown(path.c_str(), status.st_uid, status.st_gid) != 0 && errno != EPERM)
    checked(-1, "restore an owner");
  if (!file.is_link()) checked(::chmod(path.c_str(), status.st_mode & ALLPERMS), "restore a mode");
  const timespec times[] = {status.st_atim, status.st_mtim};
  checked(::utimensat(AT_FDCWD, path.c_str(), times, AT_SYMLINK_NOFOLLOW), "restore a time");
}

}  // namespace

StateFolder::StateFolder(const std::filesystem::path& path, std::string alias,
                         std::vector<std::string> private_dirs)
    : alias_(std::move(alias)), private_dirs_(std::move(private_dirs)) {
  std::filesystem::create_directories(path);
  root_ = std::filesystem::canonical(path);
  // A node with private folders may reach its own through the machine's root, below another name.
  if (alias_.empty() && !private_dirs_.empty()) alias_ = root_;
  device_ = handle_of_name(root_).status().st_dev;
}

std::optional<std::string> StateFolder::relative(std::string_view path) const {
  if (path.ends_with(kDeleted)) path.remove_suffix(kDeleted.size());
  if (path.starts_with(root_)) {
    path.remove_prefix(root_.size());
  } else {
    // In a chroot, a path from another mount namespace begins with the chroot's own folder.
    const std::size_t at = alias_.empty() ? std::string_view::npos : path.find(alias_);
    if (at == std::string_view::npos) return in_private_dir(path);
    path.remove_prefix(at + alias_.size());
  }
  if (path.empty()) return ".";
  if (!path.starts_with('/')) return std::nullopt;
  return std::string(path.substr(1));
}

std::optional<std::string> StateFolder::in_private_dir(std::string_view path) const {
  for (const std::string& dir : private_dirs_) {
    if (path != dir && !path.starts_with(dir + '/')) continue;
    // The host has opened its log before it mounted the folder. Such a path leads through a link.
    const std::string_view entry = path.substr(0, path.find('/', dir.size() + 1));
    std::error_code absent;
    if (std::filesystem::is_symlink(root_ + '/' + node::private_folder_of(entry), absent)) break;
    return node::private_folder_of(path);
  }
  return std::nullopt;
}

// The path of the mapping is valid only in the node's mount namespace.
std::optional<Handle> StateFolder::find(const SharedFile& mapped) const {
  if (holds(mapped.id)) return held_.at(mapped.id);
  const std::optional<std::string> inside = relative(mapped.path);
  if (!inside) return std::nullopt;
  if (!mapped.path.ends_with(kDeleted)) {
    if (std::optional<Handle> file = Handle::find(AT_FDCWD, root_ + '/' + *inside, O_NOFOLLOW))
      return file;
  }
  for (const auto& [path, status] : scan()) {
    if (status.st_ino == mapped.inode) return Handle::find(AT_FDCWD, path, O_NOFOLLOW);
  }
  return std::nullopt;
}

std::vector<std::string> StateFolder::names_of(const Handle& file, const std::string& path) const {
  const nlink_t links = file.status_now().st_nlink;
  if (links == 0) return {};
  FileStatus named{};
  const bool has_path =
      ::lstat((root_ + '/' + path).c_str(), &named) == 0 && id_of(named) == file.id();
  if (has_path && links == 1) return {path};
  std::vector<std::string> names;
  for (const auto& [name, status] : scan()) {
    if (id_of(status) == file.id()) names.push_back(name.substr(root_.size() + 1));
  }
  // The node may see mounts that the supervisor does not.
  return names.empty() ? std::vector{path} : names;
}

// A server has a mount namespace of its own. A handle from there loses its path with the last
// process, and allows no rename to a folder from elsewhere. So the file is opened by its name.
node::FileId StateFolder::hold(const Handle& file) {
  if (holds(file.id())) return file.id();
  std::string path = file.path();
  if (const std::optional<std::string> inside = relative(path)) path = root_ + '/' + *inside;
  std::optional<Handle> own = Handle::find(AT_FDCWD, path, O_NOFOLLOW);
  if (!own || own->id() != file.id())
    own.emplace(::open(file.proc_path().c_str(), O_PATH | O_CLOEXEC));
  held_.emplace(file.id(), *std::move(own));
  return file.id();
}

void StateFolder::prune(const node::UndoLog& undo) {
  std::erase_if(held_, [&undo](const auto& file) { return !undo.mentions(file.first); });
  listed_.clear();
}

void StateFolder::wipe() {
  held_.clear();
  if (!std::filesystem::is_directory(std::filesystem::symlink_status(root_))) {
    remove_tree(root_);
    std::filesystem::create_directories(root_);
  }
  const OwnerRights rights(handle_of_name(root_));
  for (const auto& entry : std::filesystem::directory_iterator(root_))
    remove_tree(entry.path());
}

const Handle& StateFolder::handle(node::FileId file) {
  if (!holds(file)) held_.emplace(file, handle_of_name(listed_.at(file)));
  return held_.at(file);
}

std::uint64_t StateFolder::size(node::FileId file) {
  return static_cast<std::uint64_t>(handle(file).status_now().st_size);
}

std::string StateFolder::read(node::FileId file, std::uint64_t offset, std::uint64_t length) {
  std::string bytes(std::min(length, std::max(size(file), offset) - offset), '\0');
  const proxy::Descriptor from = reopened(handle(file), O_RDONLY);
  // Reading a hole would fill the page cache with its zeros.
  const off_t data = ::lseek(from.get(), static_cast<off_t>(offset), SEEK_DATA);
  if (data < 0 ? errno == ENXIO : static_cast<std::uint64_t>(data) >= offset + bytes.size())
    return bytes;
  // So would readahead in a preallocated log.
  ::posix_fadvise(from.get(), 0, 0, POSIX_FADV_RANDOM);
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t got =
        ::pread(from.get(), &bytes[done], bytes.size() - done, static_cast<off_t>(offset + done));
    done += static_cast<std::size_t>(checked(got, "read a file"));
    if (got == 0) bytes.resize(done);
  }
  return bytes;
}

std::uint64_t StateFolder::skip_hole(node::FileId file, std::uint64_t offset) {
  const proxy::Descriptor from = reopened(handle(file), O_RDONLY);
  const off_t data = ::lseek(from.get(), static_cast<off_t>(offset), SEEK_DATA);
  if (data >= 0) return static_cast<std::uint64_t>(data);
  return errno == ENXIO ? std::max(offset, size(file)) : offset;
}

void StateFolder::write(node::FileId file, std::uint64_t offset, std::string_view bytes) {
  const proxy::Descriptor to = reopened(handle(file), O_WRONLY);
  for (std::size_t done = 0; done < bytes.size();) {
    const ssize_t written =
        ::pwrite(to.get(), &bytes[done], bytes.size() - done, static_cast<off_t>(offset + done));
    done += static_cast<std::size_t>(checked(written, "write a file"));
  }
}

void StateFolder::resize(node::FileId file, std::uint64_t size) {
  const proxy::Descriptor to = reopened(handle(file), O_WRONLY);
  checked(::ftruncate(to.get(), static_cast<off_t>(size)), "resize a file");
}

std::optional<std::string> StateFolder::path_of(const node::FolderEntry& entry) {
  const Handle& folder = handle(entry.folder);
  if (folder.status_now().st_nlink == 0 || !relative(folder.path())) return std::nullopt;
  return folder.proc_path() + "/" + entry.name;
}

void StateFolder::link(const node::FolderEntry& entry, node::FileId file) {
  const std::optional<std::string> path = path_of(entry);
  if (!path) return;
  const OwnerRights rights(handle(entry.folder));
  remove_tree(*path);  // the log knows of no socket or FIFO that has taken the name since
  const Handle& old = handle(file);
  if (::linkat(AT_FDCWD, old.proc_path().c_str(), AT_FDCWD, path->c_str(), AT_SYMLINK_FOLLOW) == 0)
    return;
  make_copy(old, *path);
  held_.insert_or_assign(file, handle_of_name(*path));
}

void StateFolder::unlink(const node::FolderEntry& entry) {
  const std::optional<std::string> path = path_of(entry);
  if (!path) return;
  const OwnerRights rights(handle(entry.folder));
  remove_tree(*path);
}

void StateFolder::rename(const node::FolderEntry& from, const node::FolderEntry& to) {
  const std::optional<std::string> source = path_of(from);
  const std::optional<std::string> target = path_of(to);
  if (!source || !target) return;
  const OwnerRights source_rights(handle(from.folder));
  const OwnerRights target_rights(handle(to.folder));
  if (!Handle::find(AT_FDCWD, *source, O_NOFOLLOW)) return;  // removed by an unsupervised process
  remove_tree(*target);
  checked(::rename(source->c_str(), target->c_str()), "undo a rename");
}

std::map<std::string, FileStatus> StateFolder::scan() const {
  std::map<std::string, FileStatus> found;
  if (!std::filesystem::is_directory(std::filesystem::symlink_status(root_))) return found;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(
           root_, std::filesystem::directory_options::skip_permission_denied)) {
    FileStatus status{};
    if (::lstat(entry.path().c_str(), &status) == 0 && S_ISREG(status.st_mode))
      found.emplace(entry.path(), status);
  }
  return found;
}

bool StateFolder::is_own(node::FileId file) {
  const FileStatus status = handle(file).status_now();
  if (status.st_nlink == 0) return true;
  nlink_t names = 0;
  for (const auto& [path, other] : scan()) {
    if (id_of(other) == id_of(status)) ++names;
  }
  return names == status.st_nlink;
}

std::vector<node::NamedFile> StateFolder::files() {
  // After link() has made copies, an id may stand for another inode than its own.
  std::erase_if(held_, [](const auto& file) { return file.first != file.second.id(); });
  const std::map<std::string, FileStatus> found = scan();
  std::map<node::FileId, nlink_t> names;
  for (const auto& [path, status] : found)
    ++names[id_of(status)];
  std::vector<node::NamedFile> own;
  for (const auto& [path, status] : found) {
    if (names[id_of(status)] != status.st_nlink) continue;
    const std::size_t slash = path.rfind('/');
    const node::FileId folder = handle_of_name(path.substr(0, slash)).id();
    listed_[folder] = path.substr(0, slash);
    listed_[id_of(status)] = path;
    own.push_back({path.substr(root_.size() + 1), {folder, path.substr(slash + 1)}, id_of(status)});
  }
  return own;
}

}  // namespace supervisor
