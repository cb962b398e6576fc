// SPDX-License-Identifier: Apache-2.0
// Timers, and all that shows the time.
#include <array>
#include <cstdlib>
#include <ctime>
#include <thread>

#include <fcntl.h>
#include <pthread.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <sys/time.h>
#include <sys/timerfd.h>
#include <sys/timex.h>

#include "behaviours.h"
#include "processor.h"

namespace {

using FileStatus = struct stat;
using ExtendedStatus = struct statx;

constexpr timespec kSoon{0, 50'000'000};

int armed_timerfd(timespec interval = {}) {
  const int fd = ::timerfd_create(CLOCK_MONOTONIC, 0);
  const itimerspec setting{interval, kSoon};
  CHECK(::timerfd_settime(fd, 0, &setting, nullptr) == 0);
  return fd;
}

template <class Time>
double seconds_of(const Time& time) {
  return static_cast<double>(time.tv_sec) + static_cast<double>(time.tv_nsec) / 1e9;
}

FileStatus status_of(const char* path) {
  FileStatus status{};
  CHECK(::stat(path, &status) == 0);
  return status;
}

BEHAVIOUR(timerfd_lives_in_its_copies) {
  const int first = armed_timerfd();
  const int copy = ::dup(first);
  ::close(first);
  await_readable(copy);
}

BEHAVIOUR(timerfd_lives_in_a_child) {
  const int fd = armed_timerfd();
  const pid_t child = in_child([&] { CHECK(take(fd).size() == 8); });
  ::close(fd);
  CHECK(end_of(child) == 0);
}

BEHAVIOUR(timerfd_outlives_the_first_thread) {
  constexpr int kOfThread = O_EXCL;  // squall needs this flag of Linux 6.9 for such a process
  if (::syscall(SYS_pidfd_open, ::getpid(), kOfThread) < 0) return;
  later([] {
    await_readable(armed_timerfd());
    ::_exit(0);
  }).detach();
  ::pthread_exit(nullptr);
}

BEHAVIOUR(closed_timerfd_is_silent) {
  const int epoll = ::epoll_create1(0);
  const int closed = armed_timerfd(kSoon);
  epoll_event event{EPOLLIN, {}};
  ::epoll_ctl(epoll, EPOLL_CTL_ADD, closed, &event);
  ::close(closed);
  const int successor = ::timerfd_create(CLOCK_MONOTONIC, 0);
  itimerspec setting{};
  CHECK(::epoll_wait(epoll, &event, 1, 200) == 0 && !is_readable(successor));
  CHECK(::timerfd_gettime(successor, &setting) == 0 && setting.it_interval.tv_sec == 0);
}

// If the machine stalls before the exec, the signal comes while its handler still exists.
BEHAVIOUR(exec_deletes_posix_timers) {
  handle(SIGALRM, SA_RESTART);
  timer_t timer{};
  ::timer_create(CLOCK_MONOTONIC, nullptr, &timer);
  const itimerspec setting{{}, {1, 0}};
  ::timer_settime(timer, 0, &setting, nullptr);
  CHECK(::execlp("sleep", "sleep", "1.2", nullptr) == 0);
}

BEHAVIOUR(timer_counts_overruns) {
  const sigset_t signals = block(SIGRTMIN);
  sigevent event{};
  event.sigev_signo = SIGRTMIN;
  timer_t timer{};
  ::timer_create(CLOCK_MONOTONIC, &event, &timer);
  const itimerspec setting{kSoon, kSoon};
  ::timer_settime(timer, 0, &setting, nullptr);
  std::this_thread::sleep_for(330ms);
  CHECK(::sigwaitinfo(&signals, nullptr) == SIGRTMIN && ::timer_getoverrun(timer) >= 4);
}

BEHAVIOUR(alarm_shows_its_rest) {
  ::alarm(1000);
  itimerval left{};
  CHECK(::getitimer(ITIMER_REAL, &left) == 0 && left.it_value.tv_sec > 0 && ::alarm(0) > 0);
}

BEHAVIOUR(file_times_are_of_the_clock) {
  CHECK(::mkdir("folder", 0700) == 0);
  const double start = seconds_on(CLOCK_REALTIME);
  const int fd = ::open("folder/file", O_CREAT | O_WRONLY, 0600);
  const double created = seconds_on(CLOCK_REALTIME);
  std::this_thread::sleep_for(200ms);
  const double before = seconds_on(CLOCK_REALTIME);
  put(fd, "x");
  const double written = seconds_on(CLOCK_REALTIME);
  std::this_thread::sleep_for(200ms);
  CHECK(is_between(seconds_of(status_of("folder").st_mtim), start, created));
  CHECK(::rename("folder/file", "folder/renamed") == 0);
  FileStatus status{};
  CHECK(::fstat(fd, &status) == 0 && is_between(seconds_of(status.st_mtim), before, written));
  CHECK(is_between(seconds_of(status.st_ctim), written + 0.2, seconds_on(CLOCK_REALTIME)));
  ExtendedStatus extended{};
  CHECK(::statx(AT_FDCWD, "folder/renamed", 0, STATX_MTIME | STATX_BTIME, &extended) == 0);
  CHECK(is_between(seconds_of(extended.stx_mtime), before, written) && extended.stx_size == 1);
  CHECK((extended.stx_mask & STATX_BTIME) == 0 ||
        is_between(seconds_of(extended.stx_btime), start, created));
}

BEHAVIOUR(file_times_can_be_set) {
  ::close(::open("touched", O_CREAT | O_WRONLY, 0600));
  for (const time_t second : {time_t{1000}, std::time(nullptr), time_t{4'000'000'000}}) {
    const std::array<timespec, 2> times{{{second, 1000}, {second, 2000}}};
    CHECK(::utimensat(AT_FDCWD, "touched", times.data(), 0) == 0);
    CHECK(status_of("touched").st_mtime == second && status_of("touched").st_atim.tv_nsec == 1000);
  }
  std::this_thread::sleep_for(200ms);
  const double before = seconds_on(CLOCK_REALTIME);
  CHECK(::utimensat(AT_FDCWD, "touched", nullptr, 0) == 0);
  CHECK(is_between(seconds_of(status_of("touched").st_mtim), before, seconds_on(CLOCK_REALTIME)));
}

BEHAVIOUR(adjtimex_reads_the_clock) {
  const time_t before = std::time(nullptr);
  timex state{};
  CHECK(::adjtimex(&state) >= 0 && state.time.tv_sec >= before &&
        state.time.tv_sec <= std::time(nullptr) + 1);
}

// As a library that Erlang loads between its large reservations. This program reads the cycle
// counter.
BEHAVIOUR(counter_is_read_far_from_any_free_page) {
  constexpr std::size_t kHalf = std::size_t{3} << 30;
  auto* const reserved = static_cast<char*>(
      ::mmap(nullptr, 2 * kHalf, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_NORESERVE, -1, 0));
  CHECK(reserved != MAP_FAILED);
  const int file = ::open("/proc/self/exe", O_RDONLY);
  const auto size = static_cast<std::size_t>(::lseek(file, 0, SEEK_END));
  CHECK(::mmap(reserved + kHalf, size, PROT_READ | PROT_EXEC, MAP_PRIVATE | MAP_FIXED, file, 0) !=
        MAP_FAILED);
  CHECK(::mprotect(reserved, 1, PROT_READ) == 0);  // the loader's last step
}

// Each reading of the counter lies between two of the clock, so a stall cannot fail it.
BEHAVIOUR(tsc_keeps_pace_with_the_clock) {
  struct Reading {
    double before = seconds_on(CLOCK_MONOTONIC);
    double ticks = static_cast<double>(read_counter());
    double after = seconds_on(CLOCK_MONOTONIC);
  };
  const Reading first;
  while (seconds_on(CLOCK_MONOTONIC) < first.after + 0.05) {
  }
  const Reading second;
  std::this_thread::sleep_for(1s);
  const auto in_order = static_cast<double>(read_counter_in_order());
  const Reading third;
  const auto slowest = [](const Reading& a, const Reading& b) {
    return (b.ticks - a.ticks) / (b.after - a.before);
  };
  const auto fastest = [](const Reading& a, const Reading& b) {
    return (b.ticks - a.ticks) / (b.before - a.after);
  };
  CHECK(fastest(second, third) > 0.95 * slowest(first, second) &&
        slowest(second, third) < 1.05 * fastest(first, second));
  CHECK(in_order > second.ticks && in_order <= third.ticks);
}

}  // namespace
