// SPDX-License-Identifier: Apache-2.0
#include "orchestrator/supervisor/time/timerfd.h"

#include <atomic>
#include <filesystem>

#include <poll.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "node/process/proc_fs.h"
#include "orchestrator/supervisor/caller.h"

namespace supervisor {
namespace {

// TFD_IOC_SET_TICKS. Its header collides with those of the C library.
constexpr unsigned long kSetTicks = _IOW('T', 0, std::uint64_t);

constexpr std::int64_t kFirstMark = 1'000'000'000;  // seconds; no real interval is as long

std::int64_t number_of_timerfd(const Handle& file, std::string_view key) {
  const std::string text = Caller(::gettid()).text_of("fdinfo/" + std::to_string(file.get()));
  const std::size_t at = text.find(key);
  return at == std::string::npos ? 0 : std::stoll(text.substr(at + key.size()));
}

std::optional<Handle> marked_timerfd(pid_t thread, int fd, std::int64_t mark) try {
  const Caller owner(thread);
  std::optional<Handle> file =
      owner.path_of(fd) == "anon_inode:[timerfd]" ? owner.fetch(fd) : std::nullopt;
  if (!file || mark_of_timerfd(*file) != mark) return std::nullopt;
  return file;
} catch (const Unreachable&) {
  return std::nullopt;
}

// The first thread of a process has no descriptors after its pthread_exit.
std::optional<Handle> search_process(pid_t process, std::int64_t mark, TimerfdPlace& place) {
  node::TaskIds threads = node::TaskIds::of_threads(process);
  while (const std::optional<pid_t> thread = threads.next()) {
    std::error_code gone;
    std::filesystem::directory_iterator entry("/proc/" + std::to_string(*thread) + "/fd", gone);
    if (entry == end(entry)) continue;
    for (; entry != end(entry); entry.increment(gone)) {
      place = {process, std::stoi(entry->path().filename())};
      if (std::optional<Handle> file = marked_timerfd(*thread, place.fd, mark)) return file;
    }
    break;
  }
  return std::nullopt;
}

}  // namespace

std::optional<std::int64_t> mark_of_timerfd(const Handle& file) {
  itimerspec setting{};
  if (::timerfd_gettime(file.get(), &setting) != 0) return std::nullopt;
  return setting.it_interval.tv_sec >= kFirstMark ? setting.it_interval.tv_sec : 0;
}

// Only /proc tells the clock, which is slow, so the interval's nanoseconds keep that.
std::optional<MarkedTimerfd> reset_timerfd(const Handle& file) {
  static std::atomic<std::int64_t> next_mark = kFirstMark;
  itimerspec setting{};
  if (::timerfd_gettime(file.get(), &setting) != 0) return std::nullopt;
  if (setting.it_interval.tv_sec < kFirstMark)
    setting.it_interval = {next_mark++, number_of_timerfd(file, "clockid:")};
  setting.it_value = {};
  checked(::timerfd_settime(file.get(), 0, &setting, nullptr), "disarm a timerfd");
  return MarkedTimerfd{setting.it_interval.tv_sec, static_cast<int>(setting.it_interval.tv_nsec)};
}

bool add_ticks(std::int64_t mark, TimerfdPlace& place,
               const std::function<std::vector<pid_t>()>& processes, std::int64_t ticks) {
  std::optional<Handle> file = marked_timerfd(place.process, place.fd, mark);
  if (!file) {
    for (const pid_t process : processes()) {
      file = search_process(process, mark, place);
      if (file) break;
    }
  }
  if (!file) return false;
  // Usually the earlier ticks were read, and poll() shows that faster than /proc.
  pollfd unread{file->get(), POLLIN, 0};
  if (::poll(&unread, 1, 0) != 0) ticks += number_of_timerfd(*file, "ticks:");
  checked(::ioctl(file->get(), kSetTicks, &ticks), "fire a timerfd");
  return true;
}

}  // namespace supervisor
