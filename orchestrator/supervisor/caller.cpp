// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/caller.h"

#include <algorithm>
#include <array>
#include <bit>
#include <climits>
#include <fstream>
#include <sstream>
#include <utility>

#include <fcntl.h>
#include <linux/magic.h>
#include <linux/openat2.h>
#include <sys/resource.h>
#include <sys/statfs.h>
#include <sys/syscall.h>
#include <sys/sysmacros.h>
#include <unistd.h>

namespace supervisor {
namespace {

constexpr int kPidfdOfThread = O_EXCL;  // PIDFD_THREAD, since Linux 6.9
constexpr int kMaxSymlinks = 40;        // as in the kernel

[[noreturn]] void give_up(const std::string& detail) {
  if (errno == EMFILE || errno == ENFILE || errno == ENOMEM) checked(-1, detail.c_str());
  throw Unreachable(detail + ": " + std::generic_category().message(errno));
}

// The kernel gives out the lowest free number.
bool leaves_spare_descriptors(int newest) {
  static const rlim_t kLimit = [] {
    rlimit limit{};
    ::getrlimit(RLIMIT_NOFILE, &limit);
    return limit.rlim_cur;
  }();
  return static_cast<rlim_t>(newest) < kLimit / 2;
}

bool is_in_proc(int folder) {
  struct statfs system{};
  checked(::fstatfs(folder, &system), "fstatfs");
  return system.f_type == PROC_SUPER_MAGIC;
}

// Moves the first name of `rest` into `place`. Returns whether it is the last one.
bool take_name(std::string& rest, Place& place) {
  rest.erase(0, rest.find_first_not_of('/'));
  place.name = rest.empty() ? "." : rest.substr(0, rest.find('/'));
  rest.erase(0, place.name.size());
  place.ends_in_slash = !rest.empty();
  return rest.find_first_not_of('/') == std::string::npos;
}

// Enters all folders before the last name with one syscall, unless there is a link, a ".." or an
// error on the way.
void enter_plain_folders(std::string& rest, Place& place) {
  const std::size_t first = rest.find_first_not_of('/');
  const std::size_t last = rest.rfind('/', rest.find_last_not_of('/'));
  if (last == std::string::npos || last < first || rest.find("..") < last) return;
  const open_how how{O_PATH | O_DIRECTORY | O_CLOEXEC, 0, RESOLVE_NO_SYMLINKS};
  const long folder = ::syscall(SYS_openat2, place.folder.value().get(),
                                rest.substr(first, last - first).c_str(), &how, sizeof how);
  if (folder < 0) return;
  place.folder = Handle(static_cast<int>(folder));
  rest.erase(0, last);
}

}  // namespace

// "FROM-TO RIGHTS OFFSET MAJOR:MINOR INODE PATH"
Mapping parse_mapping(const std::string& line) {
  Mapping mapping{.path = line.substr(std::min(line.find('/'), line.size()))};
  unsigned major_number = 0;
  unsigned minor_number = 0;
  char separator = 0;
  std::istringstream(line) >> std::hex >> mapping.from >> separator >> mapping.to >>
      mapping.rights >> mapping.offset >> major_number >> separator >> minor_number >> std::dec >>
      mapping.inode;
  mapping.device = makedev(major_number, minor_number);
  return mapping;
}

proxy::Descriptor open_pidfd(pid_t process) {
  const auto pidfd = static_cast<int>(::syscall(SYS_pidfd_open, process, 0));
  if (pidfd < 0) give_up("pidfd_open");
  return {pidfd, {}};
}

bool send_signal(const proxy::Descriptor& pidfd, int signal) {
  return ::syscall(SYS_pidfd_send_signal, pidfd.get(), signal, nullptr, 0) == 0;
}

iovec remote_part(std::uint64_t address, std::size_t bytes) {
  return {std::bit_cast<void*>(address), bytes};
}

std::string Caller::proc(const std::string& entry) const {
  return "/proc/" + std::to_string(thread_) + "/" + entry;
}

std::optional<Handle> Caller::open_proc(const std::string& entry) const {
  std::optional<Handle> file = Handle::find(AT_FDCWD, proc(entry));
  if (!file && errno != ENOENT) give_up("open a link in /proc");
  return file;
}

std::string Caller::text_of(const std::string& entry) const {
  const int fd = ::open(proc(entry).c_str(), O_RDONLY | O_CLOEXEC);
  if (fd < 0) return {};
  const proxy::Descriptor file(fd, {});
  std::string text;
  std::array<char, 4096> part{};
  for (ssize_t got = 0; (got = ::read(fd, part.data(), part.size())) > 0;)
    text.append(part.data(), static_cast<std::size_t>(got));
  return text;
}

// The text after the key.
std::string Caller::status_line(std::string_view key) const {
  if (status_.empty()) status_ = '\n' + text_of("status");
  const std::size_t line = status_.find("\n" + std::string(key));
  if (line == std::string::npos) give_up("read the status in /proc");
  const std::size_t begin = line + 1 + key.size();
  return status_.substr(begin, status_.find('\n', begin) - begin);
}

std::uint64_t Caller::status_field(std::string_view key, int base) const {
  return std::stoull(status_line(key), nullptr, base);
}

// The line has one id for each PID namespace, the innermost last.
pid_t Caller::last_id_of(std::string_view key) const {
  const std::string ids = status_line(key);
  return std::stoi(ids.substr(ids.rfind('\t')));
}

pid_t Caller::namespace_tid() const {
  return last_id_of("NSpid:");
}

pid_t Caller::namespace_pid() const {
  return last_id_of("NStgid:");
}

std::string Caller::name() const {
  return status_line("Name:\t");
}

char Caller::state() const {
  return status_line("State:\t").front();
}

Caller::Signals Caller::signals() const {
  return {status_field("SigPnd:", 16), status_field("ShdPnd:", 16), status_field("SigBlk:", 16)};
}

pid_t Caller::parent() const {
  return static_cast<pid_t>(status_field("PPid:", 10));
}

pid_t Caller::tracer() const {
  return static_cast<pid_t>(status_field("TracerPid:", 10));
}

Identity Caller::identity() const {
  // The real, effective and saved ids come before the filesystem id.
  const auto last_of = [](const std::string& ids) {
    return std::stoul(ids.substr(ids.rfind('\t')));
  };
  Identity identity{.user = static_cast<uid_t>(last_of(status_line("Uid:"))),
                    .group = static_cast<gid_t>(last_of(status_line("Gid:"))),
                    .capabilities = status_field("CapEff:", 16)};
  std::istringstream groups(status_line("Groups:"));
  for (gid_t group = 0; groups >> group;)
    identity.groups.push_back(group);
  return identity;
}

std::uint64_t Caller::file_size_limit() const {
  if (rlimit limit{}; ::prlimit(thread_, RLIMIT_FSIZE, nullptr, &limit) == 0) return limit.rlim_cur;
  // For another user's process that call needs CAP_SYS_RESOURCE, which containers lack.
  constexpr std::string_view kKey = "Max file size";
  std::ifstream limits(proc("limits"));
  for (std::string line; std::getline(limits, line);) {
    if (!line.starts_with(kKey)) continue;
    std::uint64_t bytes = 0;
    return std::istringstream(line.substr(kKey.size())) >> bytes ? bytes : RLIM_INFINITY;
  }
  give_up("read the limits in /proc");
}

// After a signal the kernel waits for the answer in a state that only SIGKILL interrupts.
bool Caller::is_signalled() const {
  const Signals now = signals();
  return (now.pending() & ~now.blocked) != 0 && state() == 'D';
}

pid_t Caller::process() const {
  return static_cast<pid_t>(status_field("Tgid:", 10));
}

mode_t Caller::umask() const {
  return static_cast<mode_t>(status_field("Umask:", 8));
}

std::size_t Caller::read(std::span<const iovec> parts, void* into, std::size_t bytes) const {
  const iovec local{into, bytes};
  const ssize_t got = ::process_vm_readv(thread_, &local, 1, parts.data(), parts.size(), 0);
  if (got < 0 && errno != EFAULT) give_up("process_vm_readv");
  return got < 0 ? 0 : static_cast<std::size_t>(got);
}

bool Caller::read(std::uint64_t address, void* into, std::size_t bytes) const {
  const iovec part = remote_part(address, bytes);
  return read({&part, 1}, into, bytes) == bytes;
}

bool Caller::write(std::span<const iovec> parts, const void* from, std::size_t bytes) const {
  if (bytes == 0) return true;
  const iovec local{const_cast<void*>(from), bytes};
  const ssize_t written = ::process_vm_writev(thread_, &local, 1, parts.data(), parts.size(), 0);
  if (written < 0 && errno != EFAULT) give_up("process_vm_writev");
  return std::cmp_equal(written, bytes);
}

bool Caller::write(std::uint64_t address, const void* from, std::size_t bytes) const {
  const iovec part = remote_part(address, bytes);
  return write({&part, 1}, from, bytes);
}

std::optional<std::string> Caller::read_path(std::uint64_t address) const {
  // The text may end directly before a page that is not mapped. Most paths are short.
  constexpr std::size_t kShortPath = 256;
  char text[PATH_MAX];
  for (const std::size_t size : {kShortPath, sizeof text}) {
    const std::size_t first = std::min(size, PATH_MAX - address % PATH_MAX);
    const iovec parts[] = {remote_part(address, first), remote_part(address + first, size - first)};
    char* const limit = text + read(parts, text, size);
    if (char* const end = std::find(text, limit, '\0'); end != limit) return std::string(text, end);
  }
  return std::nullopt;
}

std::optional<FileStatus> Caller::status_of(int fd) const {
  if (files_ != nullptr) {
    const SharedOpenFile file = open_file(fd);
    return file ? std::optional(file->handle.status_now()) : std::nullopt;
  }
  FileStatus status{};
  if (::stat(proc("fd/" + std::to_string(fd)).c_str(), &status) == 0) return status;
  if (errno != ENOENT) give_up("stat a descriptor in /proc");
  return std::nullopt;
}

std::string Caller::path_of(int fd) const {
  const SharedOpenFile file = files_ != nullptr ? open_file(fd) : nullptr;
  if (file && !file->path.empty()) return file->path;
  std::string path = link_text(AT_FDCWD, proc("fd/" + std::to_string(fd)));
  if (file) file->path = path;
  return path;
}

std::optional<Handle> Caller::fetch(int fd) const {
  if (const long copy = pidfd_ < 0 ? -1 : ::syscall(SYS_pidfd_getfd, pidfd_, fd, 0); copy >= 0)
    return Handle(static_cast<int>(copy));
  long pidfd = ::syscall(SYS_pidfd_open, thread_, kPidfdOfThread);
  const bool is_of_leader = pidfd < 0 && errno == EINVAL;
  if (is_of_leader) pidfd = ::syscall(SYS_pidfd_open, process(), 0);
  if (pidfd < 0) give_up("pidfd_open");
  const proxy::Descriptor owner(static_cast<int>(pidfd), "pidfd_open");
  const long copy = ::syscall(SYS_pidfd_getfd, owner.get(), fd, 0);
  if (copy >= 0) return Handle(static_cast<int>(copy));
  if (errno == EBADF && !Caller(thread_).status_of(fd))
    return std::nullopt;  // another thread has closed it
  give_up(is_of_leader && errno == ESRCH ? "before Linux 6.9, pidfd_getfd needs the main thread"
                                         : "pidfd_getfd");
}

SharedOpenFile Caller::open_file(int fd) const {
  if (files_ != nullptr) {
    if (const auto known = files_->find(fd); known != files_->end()) return known->second;
  }
  std::optional<Handle> handle = fetch(fd);
  if (!handle) return nullptr;
  const auto file = std::make_shared<OpenFile>(OpenFile{*std::move(handle)});
  file->flags = checked(::fcntl(file->get(), F_GETFL), "fcntl");
  if (file->is_socket()) {
    file->domain = file->socket_option(SO_DOMAIN);
    file->type = file->socket_option(SO_TYPE);
  }
  if (files_ != nullptr && leaves_spare_descriptors(file->get())) files_->emplace(fd, file);
  return file;
}

Place Caller::locate(int folder, std::uint64_t address, bool follows, bool may_be_empty) const {
  const std::optional<std::string> path = read_path(address);
  if (!path || (path->empty() && !may_be_empty)) return {.error = ENOENT};
  const std::string base = folder == AT_FDCWD ? "cwd" : "fd/" + std::to_string(folder);
  std::optional<Handle> start = open_proc(path->starts_with('/') ? "root" : base);
  if (!start) return {.error = EBADF};
  if (path->empty()) return {.file = std::move(start)};
  return walk({.folder = std::move(start)}, *path, follows);
}

// Nothing for a link that only the kernel can follow, such as /proc/1/fd/3.
std::optional<std::string> Caller::target_of(const Place& link) const {
  const int folder = link.folder.value().get();
  if (!is_in_proc(folder)) return link_text(folder, link.name);
  if (link.name == "self") return std::to_string(namespace_pid());
  if (link.name != "thread-self") return std::nullopt;
  return std::to_string(namespace_pid()) + "/task/" + std::to_string(namespace_tid());
}

// With the caller's search permission, and within the caller's root.
std::optional<Handle> Caller::look_up(const Handle& folder, const std::string& name) const {
  if (name == "..") {
    std::optional<Handle> root = open_proc("root");
    if (root && root->id() == folder.id()) return root;
  }
  {
    const ActingAs caller(identity());
    std::optional<Handle> file = Handle::find(folder.get(), name, O_NOFOLLOW);
    if (file || errno != EACCES || !is_in_proc(folder.get())) return file;
  }
  // A process may search its own folder in /proc, whoever owns that.
  return Handle::find(folder.get(), name, O_NOFOLLOW);
}

// It resolves links one at a time, because the kernel would take /proc/self for the supervisor.
Place Caller::walk(Place place, std::string rest, bool follows) const {
  {
    const ActingAs caller(identity());
    enter_plain_folders(rest, place);
  }
  for (int links = 0; place.folder;) {
    const bool is_last = take_name(rest, place);
    place.file = look_up(*place.folder, place.name);
    if (place.file && place.file->is_link() && (follows || !is_last)) {
      if (++links > kMaxSymlinks) return {.folder = std::move(place.folder), .error = ELOOP};
      if (const std::optional<std::string> target = target_of(place)) {
        rest.insert(0, *target);
        if (target->starts_with('/')) place.folder = open_proc("root");
        continue;
      }
      place.file = Handle::find(place.folder->get(), place.name);
      if (place.file && is_last) return {.file = std::move(place.file)};
    }
    if (!place.file && (errno != ENOENT || !is_last)) place.error = errno;
    if (!place.file || is_last) return place;
    place.folder = std::exchange(place.file, std::nullopt);
  }
  return {.error = ENOENT};
}

MappedRange Caller::mapped_at(std::uint64_t address, std::uint64_t length) const {
  std::ifstream maps(proc("maps"));
  if (!maps) give_up("read the mappings in /proc");
  const std::uint64_t end = address + length;
  MappedRange range;
  std::uint64_t covered = 0;
  for (std::string line; std::getline(maps, line);) {
    const Mapping one = parse_mapping(line);
    if (one.from >= end) break;
    if (one.to <= address) continue;
    const std::uint64_t from = std::max(one.from, address);
    const std::uint64_t to = std::min(one.to, end);
    covered += to - from;
    if (!one.rights.ends_with('s') || one.path.empty()) continue;

    FileStatus file{};
    file.st_ino = one.inode;
    file.st_dev = one.device;
    // The mode of this link is that in which the file was opened.
    std::ostringstream name;
    name << "map_files/" << std::hex << one.from << '-' << one.to;
    FileStatus link{};
    const bool is_known = ::lstat(proc(name.str()).c_str(), &link) == 0;
    range.shared_files.push_back({.path = one.path,
                                  .id = id_of(file),
                                  .is_writable = !is_known || (link.st_mode & S_IWUSR) != 0,
                                  .inode = one.inode,
                                  .from = one.offset + (from - one.from),
                                  .to = one.offset + (to - one.from)});
  }
  range.has_hole = covered < length;
  return range;
}

}  // namespace supervisor
