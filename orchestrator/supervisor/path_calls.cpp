// SPDX-License-Identifier: Apache-2.0
// The system calls on paths. Within the state folder the supervisor also gives the errors itself:
// if it passed such a call on, that could succeed unseen after a call of another thread.
//
// A process of another node can still change a name between the lookup and the call. Most calls
// then give a result that was right at one of the two moments. Only open and link could give one
// that was right at neither, so they look again.
#include <algorithm>
#include <array>
#include <cstdio>
#include <filesystem>

#include <fcntl.h>
#include <unistd.h>

#include "orchestrator/supervisor/call.h"

namespace supervisor {
namespace {

using node::DiskCall;

constexpr int kMaxLookups = 100;

// A name in a folder, as an argument of a call.
struct Name {
  int folder() const { return place.folder.value().get(); }

  Place place;
  std::optional<std::string> path;  // within the state folder; none: it is outside
};

Name name_at(const Call& call, int folder, std::size_t argument, bool follows = false) {
  Name name{call.caller.locate(folder, call.argument(argument), follows), std::nullopt};
  if (!name.place.folder) return name;
  if (const std::optional<std::string> parent = call.folder.relative(name.place.folder->path()))
    name.path = *parent == "." ? name.place.name : *parent + "/" + name.place.name;
  return name;
}

node::FolderEntry entry_of(Call& call, const Name& name) {
  return {call.folder.hold(name.place.folder.value()), name.place.name};
}

// Sockets, FIFOs and devices hold no data.
bool is_journaled(const std::optional<Handle>& file) {
  return file && (file->is_regular() || file->is_folder() || file->is_link());
}

void note_removal(Call& call, const Name& name) {
  if (!is_journaled(name.place.file)) return;
  call.disk.undo().name_changed({.file = call.folder.hold(name.place.file.value()),
                                 .from = entry_of(call, name),
                                 .path = name.path.value()});
}

// No fault reaches such a file, and all nodes share it.
Answer pass_write_outside(Call& call, const Place& place) {
  const bool is_news =
      call.disk.reports_calls() || call.request.listener->elsewhere == node::FilesElsewhere::none;
  if (!is_news || !place.folder || place.error != 0) return Answer::pass();
  const std::string path = std::filesystem::path(place.folder->path()) / place.name;
  const auto holds_it = [&path](const char* own) { return path.starts_with(own); };
  if (std::ranges::any_of(std::array{"/dev/", "/proc/", "/sys/"}, holds_it)) return Answer::pass();
  call.note_elsewhere(node::FilesElsewhere::written);
  if (call.disk.reports_calls())
    call.report_once(node::DiskEffect::outside, path,
                     "write of `" + path + "` is outside its state folder");
  return Answer::pass();
}

// Makes the system call of `act` with the caller's credentials. A new file belongs to the caller.
template <class Act>
int as_caller(const Call& call, const Act& act) {
  const ActingAs caller(call.caller.identity());
  return act();
}

// Makes a new name by `act`, which returns the result of its system call. With `mode`, the new file
// gets those permissions although the supervisor's own umask has taken some away.
template <class Act>
Answer create_name(Call& call, const Name& name, std::optional<mode_t> mode, const Act& act) {
  if (!name.path) return name.place.file ? Answer::pass() : pass_write_outside(call, name.place);
  if (name.place.error != 0) return Answer::error(name.place.error);
  if (name.place.file) return Answer::error(EEXIST);
  if (const std::optional<Answer> answer = call.admit(DiskCall::create, *name.path)) return *answer;
  const Answer answer =
      Answer::of(as_caller(call, [&] { return act(name.folder(), name.place.spelled().c_str()); }));
  if (answer.value < 0) return answer;
  const std::optional<Handle> file = Handle::find(name.folder(), name.place.name, O_NOFOLLOW);
  if (!file || !is_journaled(file)) return answer;
  const mode_t given = file->status().st_mode & ALLPERMS;
  if (mode && (*mode & ACCESSPERMS & ~given) != 0)
    ::chmod(file->proc_path().c_str(), given | (*mode & ACCESSPERMS));
  call.disk.undo().name_changed(
      {.file = call.folder.hold(*file), .to = entry_of(call, name), .path = *name.path});
  return answer;
}

mode_t masked_mode(const Call& call, std::size_t argument) {
  return static_cast<mode_t>(call.argument(argument)) & ALLPERMS & ~call.caller.umask();
}

// The answer follows separately, when the supervisor has closed its copy. Otherwise that copy could
// keep a lock alive which the caller has taken and released meanwhile.
Answer inject_fd(const Call& call, const proxy::Descriptor& file, int flags) {
  return Answer::of(call.request.inject_fd(file.get(), (flags & O_CLOEXEC) != 0));
}

// The path within the state folder of the regular file that the name leads to.
std::optional<std::string> regular_inside(const Call& call, const Place& place) {
  if (!place.file || !place.file->is_regular() || place.ends_in_slash) return std::nullopt;
  return call.path_inside(place.file->id(), place.file->path());
}

Answer truncate_file(Call& call, const Handle& file, const std::string& path, off_t size) {
  const std::string name = file.proc_path();
  if (as_caller(call, [&] { return ::faccessat(AT_FDCWD, name.c_str(), W_OK, AT_EACCESS); }) != 0)
    return Answer::error(errno);
  if (call.is_too_large(file, size)) return Answer::pass();
  if (const std::optional<Answer> answer = call.admit(DiskCall::resize, path)) return *answer;
  return call.resize(file, path, size, [&] {
    return as_caller(call, [&] { return ::truncate(name.c_str(), size); });
  });
}

Answer open_existing(Call& call, const Place& place, int flags) {
  // The kernel opens all else: a FIFO could block the supervisor.
  const std::optional<std::string> path = regular_inside(call, place);
  if (!path || !place.file) return Answer::pass();
  const bool truncates = (flags & O_TRUNC) != 0 && place.file->status().st_size > 0;
  const int own_flags = (flags & ~(O_CREAT | O_NOFOLLOW | (truncates ? O_TRUNC : 0))) | O_CLOEXEC;
  const std::string name = place.file->proc_path();
  const int fd = as_caller(call, [&] { return ::open(name.c_str(), own_flags); });
  if (fd < 0) return Answer::error(errno);
  const proxy::Descriptor opened(fd, "open");
  if (truncates) {
    const Answer answer = truncate_file(call, *place.file, *path, 0);
    if (answer.kind == Answer::Kind::hold || answer.value < 0) return answer;
  }
  return inject_fd(call, opened, flags);
}

Answer serve_open(Call& call, int folder, std::size_t path, int flags, std::size_t mode,
                  int lookups = 1) {
  if ((flags & (O_PATH | O_DIRECTORY)) != 0) return Answer::pass();  // these change nothing
  const bool creates = (flags & O_CREAT) != 0;
  const bool is_exclusive = creates && (flags & O_EXCL) != 0;
  const Name name = name_at(call, folder, path, !is_exclusive && (flags & O_NOFOLLOW) == 0);
  const bool writes =
      name.place.file ? name.place.file->is_regular() && (flags & O_ACCMODE) != O_RDONLY : creates;
  if (!name.path && writes && !regular_inside(call, name.place))
    return pass_write_outside(call, name.place);
  if (name.place.file && !is_exclusive) return open_existing(call, name.place, flags);
  if (!name.path || (name.place.ends_in_slash && name.place.error == 0)) return Answer::pass();
  if (!creates) return Answer::error(name.place.error != 0 ? name.place.error : ENOENT);
  const mode_t rights = masked_mode(call, mode);
  proxy::Descriptor opened;
  const Answer answer = create_name(call, name, rights, [&](int parent, const char* last) {
    // An outsider can win every round. Its file then counts as the caller's own.
    const int once = is_exclusive || lookups < kMaxLookups ? O_EXCL : O_NOFOLLOW;
    const int fd = ::openat(parent, last, flags | once | O_CLOEXEC, rights);
    if (fd >= 0) opened = proxy::Descriptor(fd, "open");
    return fd;
  });
  const bool was_overtaken = !is_exclusive && answer.value == -EEXIST;
  if (was_overtaken) return serve_open(call, folder, path, flags, mode, lookups + 1);
  return opened.get() < 0 ? answer : inject_fd(call, opened, flags);
}

Answer serve_truncate(Call& call) {
  const Name name = name_at(call, AT_FDCWD, 0, true);
  if (call.offset(1) < 0) return Answer::pass();
  if (!name.place.file) {
    if (!name.path) return Answer::pass();
    return Answer::error(name.place.error != 0 ? name.place.error : ENOENT);
  }
  const std::optional<std::string> path = regular_inside(call, name.place);
  return path ? truncate_file(call, *name.place.file, *path, call.offset(1)) : Answer::pass();
}

Answer serve_mkdir(Call& call, int folder, std::size_t path) {
  const mode_t rights = masked_mode(call, path + 1);
  return create_name(call, name_at(call, folder, path), rights,
                     [&](int parent, const char* last) { return ::mkdirat(parent, last, rights); });
}

Answer serve_symlink(Call& call, const Name& name) {
  const std::optional<std::string> text = call.caller.read_path(call.argument(0));
  if (!text || text->empty()) return Answer::pass();
  return create_name(call, name, std::nullopt, [&](int parent, const char* last) {
    return ::symlinkat(text->c_str(), parent, last);
  });
}

// For a file from outside the state folder, whose writes the log has not followed.
bool may_be_unsynced(const Call& call, const Handle& file) {
  const FileStatus& now = file.status();
  if (!file.is_regular() || now.st_size == 0) return false;
  const std::optional<FileStatus>& synced = call.request.listener->synced_outside;
  return !synced || id_of(*synced) != file.id() || synced->st_size != now.st_size;
}

// A file that was synced before it became the log is as durable as a log that is synced.
void count_new_name(Call& call, const Handle& file, const std::optional<std::string>& from,
                    const std::optional<std::string>& to) {
  if (!to || !file.is_regular() || (!from && may_be_unsynced(call, file))) return;
  const bool had_name = from && file.status().st_nlink > 0;
  call.disk.note_named(call.folder, file.id(),
                       had_name ? std::optional<std::string_view>(*from) : std::nullopt, *to);
}

Answer serve_link(Call& call, int folder, std::size_t path, const Name& name, int flags,
                  int lookups = 1) {
  if (!name.path || (flags & ~(AT_SYMLINK_FOLLOW | AT_EMPTY_PATH)) != 0) return Answer::pass();
  const auto locate = [&] {
    return call.caller.locate(folder, call.argument(path), (flags & AT_SYMLINK_FOLLOW) != 0,
                              (flags & AT_EMPTY_PATH) != 0);
  };
  const Place source = locate();
  if (!source.file) return Answer::error(source.error != 0 ? source.error : ENOENT);
  if (source.ends_in_slash) return Answer::pass();  // no folder can be linked
  const std::string file = source.file->proc_path();
  const std::optional<std::string> from = call.folder.relative(source.file->path());
  const Answer answer = create_name(call, name, std::nullopt, [&](int parent, const char* last) {
    return ::linkat(AT_FDCWD, file.c_str(), parent, last, AT_SYMLINK_FOLLOW);
  });
  const bool is_linked = answer.kind == Answer::Kind::result && answer.value == 0;
  if (is_linked) count_new_name(call, *source.file, from, name.path);
  if (answer.value != -ENOENT || lookups == kMaxLookups) return answer;
  const Place now = locate();
  const bool was_replaced = now.file && now.file->id() != source.file->id();
  return was_replaced ? serve_link(call, folder, path, name, flags, lookups + 1) : answer;
}

Answer serve_unlink(Call& call, const Name& name, int flags) {
  if (!name.path) return Answer::pass();
  if (!name.place.file) return Answer::error(name.place.error != 0 ? name.place.error : ENOENT);
  // Programs try unlink and then rmdir, or the reverse. The wrong one never reaches the disk.
  if (name.place.file->is_folder() == ((flags & AT_REMOVEDIR) != 0)) {
    if (const auto answer = call.admit(DiskCall::remove, *name.path)) return *answer;
  }
  const Answer answer = Answer::of(as_caller(
      call, [&] { return ::unlinkat(name.folder(), name.place.spelled().c_str(), flags); }));
  if (answer.value == 0) note_removal(call, name);
  return answer;
}

void note_rename(Call& call, const Name& from, const Name& to, unsigned flags) {
  node::UndoLog& undo = call.disk.undo();
  const Handle& file = from.place.file.value();
  if (to.place.file && to.place.file->id() == file.id()) return;  // the kernel does nothing
  count_new_name(call, file, from.path, to.path);
  if ((flags & RENAME_EXCHANGE) != 0 && to.place.file)
    count_new_name(call, *to.place.file, to.path, from.path);
  if (!from.path || !to.path || (flags & ~unsigned{RENAME_NOREPLACE}) != 0) {
    undo.names_synced();
    if (!from.path && may_be_unsynced(call, file)) undo.moved_in(file.id(), to.path.value());
    if (to.path) return;
    // What has left the folder is no longer on the node's disk.
    return file.is_folder() ? undo.all_synced() : undo.file_synced(file.id());
  }
  if (!is_journaled(from.place.file)) return note_removal(call, to);
  node::NameChange change{call.folder.hold(file), entry_of(call, from), entry_of(call, to)};
  if (is_journaled(to.place.file)) change.replaced = call.folder.hold(to.place.file.value());
  change.path = *to.path;
  undo.name_changed(std::move(change));
}

Answer serve_rename(Call& call, const Name& from, const Name& to, unsigned flags) {
  if (!from.path && !to.path) {
    // While the state folder has another name, the supervisor does not see its changes.
    const bool moves_all = from.place.file && call.folder.relative(from.place.file->path());
    if (moves_all && call.request.listener->is_cut_off) return Answer::error(EIO);
    if (moves_all) call.disk.undo().all_synced();
    return Answer::pass();
  }
  // The kernel is sure to reject these.
  if (!from.place.folder || !to.place.folder) return Answer::pass();
  if (to.place.error == 0 && (to.place.name == "." || to.place.name == "..")) return Answer::pass();
  if (from.place.error != 0) return Answer::error(from.place.error);
  if (to.place.error != 0) return Answer::error(to.place.error);
  if (!from.place.file) return Answer::error(ENOENT);
  if (const auto answer = call.admit(DiskCall::rename, to.path ? *to.path : from.path.value()))
    return *answer;
  const Answer answer = Answer::of(as_caller(call, [&] {
    return ::renameat2(from.folder(), from.place.spelled().c_str(), to.folder(),
                       to.place.spelled().c_str(), flags);
  }));
  if (answer.value == 0) note_rename(call, from, to, flags);
  return answer;
}

}  // namespace

Answer serve_path_call(Call& call) {
  const auto plain = [&call](std::size_t path) { return name_at(call, AT_FDCWD, path); };
  // Each path follows the descriptor of its folder.
  const auto at = [&call](std::size_t path) { return name_at(call, call.integer(path - 1), path); };
  switch (call.syscall) {
    case Syscall::open:
      return serve_open(call, AT_FDCWD, 0, call.integer(1), 2);
    case Syscall::openat:
      return serve_open(call, call.integer(0), 1, call.integer(2), 3);
    case Syscall::creat:
      return serve_open(call, AT_FDCWD, 0, O_CREAT | O_WRONLY | O_TRUNC, 1);
    case Syscall::truncate:
      return serve_truncate(call);
    case Syscall::mkdir:
      return serve_mkdir(call, AT_FDCWD, 0);
    case Syscall::mkdirat:
      return serve_mkdir(call, call.integer(0), 1);
    case Syscall::link:
      return serve_link(call, AT_FDCWD, 0, plain(1), 0);
    case Syscall::linkat:
      return serve_link(call, call.integer(0), 1, at(3), call.integer(4));
    case Syscall::symlink:
      return serve_symlink(call, plain(1));
    case Syscall::symlinkat:
      return serve_symlink(call, at(2));
    case Syscall::rename:
      return serve_rename(call, plain(0), plain(1), 0);
    case Syscall::renameat:
      return serve_rename(call, at(1), at(3), 0);
    case Syscall::renameat2:
      return serve_rename(call, at(1), at(3), static_cast<unsigned>(call.argument(4)));
    case Syscall::unlink:
      return serve_unlink(call, plain(0), 0);
    case Syscall::unlinkat:
      return serve_unlink(call, at(1), call.integer(2));
    default:
      return serve_unlink(call, plain(0), AT_REMOVEDIR);
  }
}

}  // namespace supervisor
