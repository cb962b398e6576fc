// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/serial/signal_files.h"

#include <algorithm>
#include <array>
#include <csignal>

#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/supervisor/serial/attempts.h"
#include "orchestrator/supervisor/socket_messages.h"

namespace supervisor {
namespace {

// As signalfd(2) lists the fields, by the origin of the signal.
signalfd_siginfo record_of(const siginfo_t& info) {
  signalfd_siginfo record{};
  record.ssi_signo = static_cast<std::uint32_t>(info.si_signo);
  record.ssi_errno = info.si_errno;
  record.ssi_code = info.si_code;
  if (info.si_code == SI_TIMER) {
    record.ssi_tid = static_cast<std::uint32_t>(info.si_timerid);
    record.ssi_overrun = static_cast<std::uint32_t>(info.si_overrun);
  } else if (info.si_code > 0 && info.si_signo == SIGIO) {
    record.ssi_band = static_cast<std::uint32_t>(info.si_band);
    record.ssi_fd = info.si_fd;
  } else {
    record.ssi_pid = static_cast<std::uint32_t>(info.si_pid);
    record.ssi_uid = info.si_uid;
  }
  if (info.si_code > 0 && info.si_signo == SIGCHLD) record.ssi_status = info.si_status;
  if (info.si_code < 0) {
    record.ssi_int = info.si_value.sival_int;
    record.ssi_ptr = reinterpret_cast<std::uintptr_t>(info.si_value.sival_ptr);
  }
  return record;
}

void set_readable(const proxy::Descriptor& writer, bool is_readable) {
  const std::string path = "/proc/self/fd/" + std::to_string(writer.get());
  const proxy::Descriptor reader(::open(path.c_str(), O_RDONLY | O_NONBLOCK | O_CLOEXEC),
                                 "open a pipe");
  char byte = 0;
  // Another byte is another edge for epoll.
  while (::read(reader.get(), &byte, 1) > 0) {
  }
  if (is_readable) checked(::write(writer.get(), &byte, 1), "write to a pipe");
}

bool has_reader(const proxy::Descriptor& writer) {
  pollfd watched{writer.get(), POLLOUT, 0};
  return ::poll(&watched, 1, 0) < 0 || (watched.revents & POLLERR) == 0;
}

}  // namespace

Answer SignalFiles::serve_signalfd(const Thread& thread, const TimedCall& call) {
  const std::optional<std::uint64_t> given = call.caller.load<std::uint64_t>(call.argument(1));
  const int flags = call.syscall == Syscall::signalfd4 ? call.integer(3) : 0;
  if (!given || call.argument(2) != sizeof *given || (flags & ~(SFD_NONBLOCK | SFD_CLOEXEC)) != 0)
    return Answer::pass();
  const std::uint64_t signals = *given & ~(bit_of_signal(SIGKILL) | bit_of_signal(SIGSTOP));
  std::int64_t fd = call.integer(0);
  if (fd != -1) {
    const SharedOpenFile known = call.caller.open_file(call.integer(0));
    if (!known || !has(*known)) return Answer::pass();
    File& file = files_.at(known->handle.id());
    file.signals = signals;
    file.process = thread.process->id;
  } else {
    std::array<int, 2> ends{};
    checked(::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK), "pipe");
    const Handle reader(ends[0], "pipe");
    files_[reader.id()] = {
        {ends[1], "pipe"}, signals, thread.process->id, thread.process->family->number};
    ::fcntl(reader.get(), F_SETFL, flags & SFD_NONBLOCK);
    fd = call.request.inject_fd(reader.get(), (flags & SFD_CLOEXEC) != 0);
  }
  refresh();
  return result_of(fd);
}

bool SignalFiles::on_watched(const OpenFile& file, const Process& process) {
  if (!has(file) || std::exchange(files_.at(file.handle.id()).process, process.id) == process.id)
    return false;
  refresh();
  return true;
}

Served SignalFiles::serve_read(Thread& thread, const TimedCall& call) {
  const OpenFile& pipe = *thread.progress.file;
  File& file = files_.at(pipe.handle.id());
  file.process = thread.process->id;
  const std::optional<Message> into =
      call.syscall == Syscall::read ? Message{{remote_part(call.argument(1), call.argument(2))}}
                                    : load_buffers(call.caller, call.argument(1), call.argument(2));
  if (!into || into->size() < sizeof(signalfd_siginfo)) return Answer::error(EINVAL);
  if ((call.caller.signals().pending() & file.signals) == 0) {
    if (!pipe.blocks()) return Answer::error(EAGAIN);
    return Blocking{.on_signal = kRestartIfHandlerAsks, .awaited_signals = file.signals};
  }
  Tracee& tracee = tasks_.stop(thread);
  std::vector<signalfd_siginfo> records;
  while (records.size() < into->size() / sizeof(signalfd_siginfo)) {
    // The kernel reads these before it writes the result in their place.
    struct {
      std::uint64_t signals = 0;
      timespec timeout{};
    } const asked{file.signals};
    static_assert(sizeof(siginfo_t) <= Tracee::kScratchBytes);
    const std::uint64_t at = tracee.scratch(&asked, sizeof asked);
    if (tracee.call(SYS_rt_sigtimedwait,
                    {at, at, at + sizeof asked.signals, sizeof asked.signals}) < 0)
      break;
    records.push_back(record_of(call.caller.load<siginfo_t>(at).value()));
  }
  const std::size_t bytes = records.size() * sizeof(signalfd_siginfo);
  // A signal that comes at once after this read is a new edge.
  file.shown = 0;
  set_readable(file.writer, false);
  refresh();
  return result_of(call.caller.write(into->buffers, records.data(), bytes)
                       ? static_cast<std::int64_t>(bytes)
                       : -EFAULT);
}

std::uint64_t SignalFiles::pending_for(File& file) {
  const auto owner = tasks_.processes().find(file.process);
  if (owner == tasks_.processes().end() || owner->second.has_ended) {
    // A daemon may make the file, fork and exit.
    for (const auto& [id, process] : tasks_.processes()) {
      if (!process.has_ended && process.family->number == file.family) file.process = id;
    }
  }
  std::uint64_t pending = 0;
  for (const ThreadId id : tasks_.thread_ids()) {
    const Thread& thread = *tasks_.find(id);
    if (thread.process->id == file.process) pending |= thread.caller().signals().pending();
  }
  return pending & file.signals;
}

void SignalFiles::refresh() {
  std::erase_if(files_, [](const auto& entry) { return !has_reader(entry.second.writer); });
  for (auto& [id, file] : files_) {
    const std::uint64_t pending = pending_for(file);
    const std::uint64_t before = std::exchange(file.shown, pending);
    if ((pending & ~before) != 0 || (pending == 0 && before != 0))
      set_readable(file.writer, pending != 0);
  }
}

bool SignalFiles::is_any_readable() const {
  return std::ranges::any_of(files_, [](const auto& entry) { return entry.second.shown != 0; });
}

}  // namespace supervisor
