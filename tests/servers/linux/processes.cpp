// SPDX-License-Identifier: Apache-2.0
// Children, signals, locks and queues.
#include <array>
#include <atomic>
#include <thread>
#include <vector>

#include <fcntl.h>
#include <linux/futex.h>
#include <pthread.h>
#include <sched.h>
#include <semaphore.h>
#include <sys/epoll.h>
#include <sys/file.h>
#include <sys/mman.h>
#include <sys/msg.h>
#include <sys/prctl.h>
#include <sys/sem.h>
#include <sys/signalfd.h>
#include <sys/syscall.h>
#include <sys/wait.h>

#include "behaviours.h"
#include "processor.h"

namespace {

signalfd_siginfo next_signal(int fd) {
  signalfd_siginfo info{};
  CHECK(::read(fd, &info, sizeof info) == sizeof info);
  return info;
}

pthread_mutex_t* new_mutex(void (*set_up)(pthread_mutexattr_t*)) {
  auto* const mutex = static_cast<pthread_mutex_t*>(::mmap(
      nullptr, sizeof(pthread_mutex_t), PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0));
  pthread_mutexattr_t attributes;
  ::pthread_mutexattr_init(&attributes);
  set_up(&attributes);
  CHECK(::pthread_mutex_init(mutex, &attributes) == 0);
  return mutex;
}

BEHAVIOUR(subreaper_waits_for_an_orphan) {
  ::prctl(PR_SET_CHILD_SUBREAPER, 1);
  const pid_t child = in_child([] {
    in_child([] {
      std::this_thread::sleep_for(100ms);
      ::_exit(7);
    });
  });
  int status = 0;
  CHECK(end_of(child) == 0 && ::wait(&status) > 0 && WEXITSTATUS(status) == 7);
  CHECK(::wait(&status) == -1 && errno == ECHILD);
}

BEHAVIOUR(wait_for_a_group_ignores_others) {
  const pid_t other = in_child([] {});
  const pid_t leader = in_child([] { std::this_thread::sleep_for(100ms); });
  ::setpgid(leader, leader);
  siginfo_t info{};
  CHECK(::waitid(P_PGID, static_cast<id_t>(leader), &info, WEXITED) == 0 && info.si_pid == leader);
  CHECK(end_of(other) == 0);
}

BEHAVIOUR(signal_ends_wait_for_child) {
  const pid_t child = in_child(::pause);
  keep_interrupting();
  CHECK(::waitpid(child, nullptr, 0) == -1 && errno == EINTR);
  ::kill(child, SIGKILL);
}

BEHAVIOUR(child_signal_reaches_another_thread) {
  handle(SIGCHLD);
  const sigset_t signals = block(SIGCHLD);
  const Ends waiting = new_pipe();
  in_child([&] {
    take(waiting.reader);
    std::this_thread::sleep_for(600ms);
  });
  std::jthread([&] {
    ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    put(waiting.writer, "x");
    while (handled == 0)
      ::poll(nullptr, 0, 1'000'000);
  }).join();
}

BEHAVIOUR(signal_ends_semaphore_wait) {
  sem_t semaphore;
  ::sem_init(&semaphore, 0, 0);
  keep_interrupting();
  CHECK(::sem_wait(&semaphore) == -1 && errno == EINTR);
}

BEHAVIOUR(futex_wake_counts_waiters) {
  int word = 0;
  const timespec limit{1000, 0};
  const std::jthread waiter(
      [&] { CHECK(::syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, &limit) == 0); });
  while (::syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 5) != 1)
    std::this_thread::sleep_for(1ms);
}

// glibc's sigaction() takes such a lock, which a child of vfork shares with its parent's threads.
BEHAVIOUR(child_of_vfork_shares_private_futexes) {
  static int word = 0;
  static const timespec* limit = nullptr;
  const auto wait = [](void*) {
    return static_cast<int>(::syscall(SYS_futex, &word, FUTEX_WAIT_PRIVATE, 0, limit));
  };
  const auto wake = [](void*) {
    while (::syscall(SYS_futex, &word, FUTEX_WAKE_PRIVATE, 1) != 1)
      ::poll(nullptr, 0, 1);
    return 0;
  };
  const auto in_child_of_vfork = [](int (*work)(void*)) {
    std::vector<char> stack(1 << 18);
    return end_of(
        ::clone(work, stack.data() + stack.size(), CLONE_VM | CLONE_VFORK | SIGCHLD, nullptr));
  };
  static constexpr timespec kLong{1000, 0};
  for (const timespec* const timeout : {static_cast<const timespec*>(nullptr), &kLong}) {
    limit = timeout;
    std::jthread waker(wake, nullptr);
    CHECK(in_child_of_vfork(wait) == 0);
    waker.join();
    const std::jthread waiter([&] { CHECK(wait(nullptr) == 0); });
    CHECK(in_child_of_vfork(wake) == 0);
  }
}

BEHAVIOUR(signalfd_tells_the_origin) {
  block(SIGCHLD);
  sigset_t signals = block(SIGALRM);
  ::sigaddset(&signals, SIGCHLD);
  const pid_t child = in_child([] { ::_exit(7); });
  const int fd = ::signalfd(-1, &signals, 0);
  const signalfd_siginfo info = next_signal(fd);
  CHECK(info.ssi_code == CLD_EXITED && info.ssi_status == 7 &&
        static_cast<pid_t>(info.ssi_pid) == child);
  CHECK(!is_readable(fd));
  ::ualarm(50'000, 0);
  await_readable(fd);
  CHECK(next_signal(fd).ssi_signo == SIGALRM);
}

BEHAVIOUR(signalfd_has_queued_signals_in_epoll) {
  const sigset_t signals = block(SIGRTMIN);
  const int fd = ::signalfd(-1, &signals, SFD_NONBLOCK);
  const int epoll = ::epoll_create1(0);
  epoll_event event{EPOLLIN, {}};
  ::epoll_ctl(epoll, EPOLL_CTL_ADD, fd, &event);
  const auto sender = later([] {
    for (const int value : {1, 2})
      ::sigqueue(::getpid(), SIGRTMIN, {value});
  });
  for (const int value : {1, 2})
    CHECK(::epoll_wait(epoll, &event, 1, -1) == 1 && next_signal(fd).ssi_int == value);
  signalfd_siginfo info{};
  CHECK(::read(fd, &info, sizeof info) == -1 && errno == EAGAIN);
}

BEHAVIOUR(inherited_signalfd_has_the_childs_signals) {
  const sigset_t signals = block(SIGUSR1);
  const int fd = ::signalfd(-1, &signals, 0);
  const pid_t child = in_child([&] {
    await_readable(fd);
    CHECK(next_signal(fd).ssi_signo == SIGUSR1);
  });
  ::kill(child, SIGUSR1);
  CHECK(end_of(child) == 0);
}

BEHAVIOUR(robust_mutex_outlives_its_owner) {
  pthread_mutex_t* const mutex = new_mutex([](pthread_mutexattr_t* attributes) {
    ::pthread_mutexattr_setpshared(attributes, PTHREAD_PROCESS_SHARED);
    ::pthread_mutexattr_setrobust(attributes, PTHREAD_MUTEX_ROBUST);
  });
  const Ends locked = new_pipe();
  const pid_t owner = in_child([&] {
    ::pthread_mutex_lock(mutex);
    put(locked.writer, "x");
    ::pause();
  });
  take(locked.reader);
  const auto killer = later([&] { ::kill(owner, SIGKILL); });
  CHECK(::pthread_mutex_lock(mutex) == EOWNERDEAD);
}

BEHAVIOUR(priority_inheritance_mutex_waits) {
  pthread_mutex_t* const mutex = new_mutex([](pthread_mutexattr_t* attributes) {
    ::pthread_mutexattr_setprotocol(attributes, PTHREAD_PRIO_INHERIT);
  });
  ::pthread_mutex_lock(mutex);
  const std::jthread waiter([&] { CHECK(::pthread_mutex_lock(mutex) == 0); });
  std::this_thread::sleep_for(50ms);
  CHECK(::pthread_mutex_unlock(mutex) == 0);
}

// The owner takes the lock again at once, for as long as the other has not had it.
template <class Lock, class Unlock>
void check_handover(const Lock& lock, const Unlock& unlock) {
  std::atomic<bool> has_had_it = false;
  lock();
  const std::jthread waiter([&] {
    lock();
    has_had_it = true;
    unlock();
  });
  while (!has_had_it) {
    std::this_thread::sleep_for(5ms);
    unlock();
    lock();
  }
  unlock();
}

BEHAVIOUR(locks_are_handed_to_their_waiters) {
  pthread_mutex_t* const mutex = new_mutex([](pthread_mutexattr_t* attributes) {
    ::pthread_mutexattr_setprotocol(attributes, PTHREAD_PRIO_INHERIT);
  });
  check_handover([&] { ::pthread_mutex_lock(mutex); }, [&] { ::pthread_mutex_unlock(mutex); });
  const int semaphore = ::semget(IPC_PRIVATE, 1, 0600);
  const auto change = [semaphore](short by) {
    sembuf operation{0, by, 0};
    ::semop(semaphore, &operation, 1);
  };
  change(1);
  check_handover([&] { change(-1); }, [&] { change(1); });
  ::semctl(semaphore, 0, IPC_RMID);
}

BEHAVIOUR(crossed_record_locks_fail) {
  const int fd = ::open("crossed", O_CREAT | O_RDWR, 0600);
  const auto lock = [fd](off_t byte) {
    struct flock range{F_WRLCK, SEEK_SET, byte, 1, 0};
    return ::fcntl(fd, F_SETLKW, &range) == 0 ? 0 : errno;
  };
  const Ends locked = new_pipe();
  CHECK(lock(0) == 0);
  const pid_t child = in_child([&] {
    lock(1);
    put(locked.writer, "x");
    ::_exit(lock(0));
  });
  take(locked.reader);
  const int own = lock(1);
  ::close(fd);
  CHECK(own + end_of(child) == EDEADLK);
}

BEHAVIOUR(input_sends_a_signal) {
  const Ends link = new_pipe();
  const sigset_t signals = block(SIGIO);
  ::fcntl(link.reader, F_SETOWN, ::getpid());
  ::fcntl(link.reader, F_SETFL, O_ASYNC);
  later([link] {
    put(link.writer, "x");
    ::pause();
  }).detach();
  CHECK(::sigwaitinfo(&signals, nullptr) == SIGIO);
}

BEHAVIOUR(file_locks_wait) {
  const int fd = ::open("locked", O_CREAT | O_RDWR, 0600);
  struct flock whole{};
  whole.l_type = F_WRLCK;
  CHECK(::fcntl(fd, F_SETLKW, &whole) == 0 && ::flock(fd, LOCK_EX) == 0);
  const pid_t child = in_child([&] {
    ::close(fd);
    const int own = ::open("locked", O_RDWR);
    CHECK(::fcntl(own, F_SETLKW, &whole) == 0 && ::flock(own, LOCK_EX) == 0 && take(own) == "done");
  });
  std::this_thread::sleep_for(50ms);
  put(fd, "done");
  ::close(fd);
  CHECK(end_of(child) == 0);
}

BEHAVIOUR(system_v_objects_wait) {
  const int queue = ::msgget(IPC_PRIVATE, 0600);
  const int semaphore = ::semget(IPC_PRIVATE, 1, 0600);
  struct Message {
    long type = 1;
    char text = 0;
  };
  sembuf down{0, -1, 0};
  const timespec limit{0, 20'000'000};
  const bool times_out = ::semtimedop(semaphore, &down, 1, &limit) == -1 && errno == EAGAIN;
  auto sender = later([&] {
    const Message message{1, 'x'};
    ::msgsnd(queue, &message, 1, 0);
    std::this_thread::sleep_for(50ms);
    sembuf up{0, 1, 0};
    ::semop(semaphore, &up, 1);
  });
  Message message;
  const bool has_both =
      ::msgrcv(queue, &message, 1, 0, 0) == 1 && ::semop(semaphore, &down, 1) == 0;
  sender.join();
  ::msgctl(queue, IPC_RMID, nullptr);
  ::semctl(semaphore, 0, IPC_RMID);
  CHECK(times_out && has_both && message.text == 'x');
}

BEHAVIOUR(spin_ends_when_another_thread_acts) {
  std::atomic<bool> is_released = false;
  const auto releaser = later([&] { is_released = true; });
  while (!is_released)
    relax();
}

BEHAVIOUR(spin_ends_by_a_signal) {
  keep_interrupting();
  while (handled < 2) {
  }
}

BEHAVIOUR(busy_polling_ends) {
  const Ends link = new_pipe();
  const auto writer = later([&] { put(link.writer, "x"); });
  while (!is_readable(link.reader)) {
  }
}

}  // namespace
