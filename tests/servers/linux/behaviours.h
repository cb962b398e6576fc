// SPDX-License-Identifier: Apache-2.0
// Small programs that check what the man pages promise. Each runs in a process of its own, and must
// pass natively, under a clock fault and in the simulator. They set no upper bounds on time.
// They sleep where elapsed time is what they check, or to let another thread block in a syscall,
// which no event announces.
#pragma once

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <string>
#include <thread>

#include <netinet/in.h>
#include <poll.h>
#include <unistd.h>

using namespace std::chrono_literals;

bool add_behaviour(const char* name, void (*check)());

#define BEHAVIOUR(name)                                              \
  void behaviour_##name();                                           \
  const bool kAdded_##name = add_behaviour(#name, behaviour_##name); \
  void behaviour_##name()

#define CHECK(condition) check_that(static_cast<bool>(condition), #condition, __FILE__, __LINE__)
void check_that(bool holds, const char* condition, const char* file, int line);

// Runs `work` in a thread after a pause, in which the caller usually begins to wait.
template <class Work>
std::jthread later(Work work) {
  return std::jthread([work] {
    std::this_thread::sleep_for(50ms);
    work();
  });
}

template <class Work>
pid_t in_child(const Work& work) {
  const pid_t pid = ::fork();
  if (pid != 0) return pid;
  work();
  ::_exit(0);
}

// The exit code, or minus the signal.
int end_of(pid_t child);

struct Ends {
  int reader = -1;
  int writer = -1;
};
Ends new_pipe();
Ends new_socket_pair(int type);
Ends new_connection();

// Bound to a free port of the loopback address, and listening if it is a stream.
struct Bound {
  explicit Bound(int type, int backlog = 16);
  const sockaddr* name() const { return reinterpret_cast<const sockaddr*>(&address); }

  int socket = -1;
  sockaddr_in address{};
};

void put(int fd, const std::string& text);
std::string take(int fd, std::size_t most = 100);
// Reads until the end of the file, and returns the number of bytes.
std::size_t drain(int fd);
// Writes until it would block.
void fill(int fd);
void await_readable(int fd);
bool is_readable(int fd);
void set_option(int socket, int level, int option, int value = 1);

// The handler counts.
extern volatile std::sig_atomic_t handled;
void handle(int signal, int flags = 0);
sigset_t block(int signal);
// Sends SIGALRM again and again, so that one comes during any wait.
void keep_interrupting(int flags = 0);

double seconds_on(clockid_t clock);
timespec from_now(clockid_t clock, std::chrono::milliseconds time);
// A little slack covers the coarse clock of file times.
bool is_between(double time, double before, double after);
