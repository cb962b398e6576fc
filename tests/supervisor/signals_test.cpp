// SPDX-License-Identifier: Apache-2.0
// A signal neither fails a call that Linux would complete, nor repeats one.
#include <csignal>
#include <fstream>

#include <fcntl.h>
#include <sys/epoll.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/ptrace.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/supervisor/supervised.h"

namespace cluster {
namespace {

using testing::Contains;
using testing::HasSubstr;

volatile std::sig_atomic_t ticks = 0;

void handle(int signal, int flags) {
  struct sigaction action{};
  action.sa_handler = [](int) { ticks = ticks + 1; };
  action.sa_flags = flags;
  ::sigaction(signal, &action, nullptr);
}

void tick_often(int flags) {
  handle(SIGALRM, flags);
  const itimerval often{{0, 300}, {0, 300}};
  ::setitimer(ITIMER_REAL, &often, nullptr);
}

// As a server is the child of its host.
void in_a_child(const std::function<void()>& body) {
  if (::fork() != 0) return void(::wait(nullptr));
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  body();
  ::_exit(0);
}

char state_of(const std::string& process) {
  const std::string stat = content_of("/proc/" + process + "/stat");
  return stat.at(stat.rfind(')') + 2);
}

class Traced : public Supervised {};

// Load: waits.
TEST_F(Traced, AHandlerWithoutRestartFailsNoCall) {
  const auto calls = [] {
    const int fd = open_file("wal");
    const int null = ::open("/dev/null", O_WRONLY);
    void* page = ::mmap(nullptr, 1, PROT_NONE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
    tick_often(0);
    long failed = 0;
    long rounds = 0;
    for (; ticks < 1000; ++rounds) {
      for (const long result : {put(fd, "x"), put(null, "x"), long{::mkdir("d", 0755)},
                                long{::rmdir("d")}, long{::mprotect(page, 1, PROT_WRITE)}})
        failed += result < 0 ? 1 : 0;
    }
    say(failed);
    say(::lseek(fd, 0, SEEK_END) - rounds);
  };
  EXPECT_EQ(run([&] { in_a_child(calls); }), "0 0");
  EXPECT_THAT(lose_power(), testing::Not(Contains(HasSubstr("EINTR"))));
}

// Load: waits.
TEST_F(Traced, ACallThatBlocksIsStillInterrupted) {
  const auto calls = [] {
    int ends[2] = {-1, -1};
    say(::pipe(ends) + ::mkfifo("fifo", 0600));
    tick_often(0);
    say(::splice(ends[0], nullptr, open_file("file"), nullptr, 1, 0));
    say(::open("fifo", O_WRONLY | O_CREAT, 0600));
    while (put(ends[1], std::string(4096, 'x')) > 0) {
    }
    say(-1);
  };
  EXPECT_EQ(run([&] { in_a_child(calls); }), "0 EINTR EINTR EINTR");
}

// Load: waits.
TEST_F(Traced, AnIgnoredSignalEndsNoWait) {
  const auto calls = [] {
    handle(SIGUSR1, 0);
    int ends[2] = {-1, -1};
    say(::pipe(ends));
    const int poller = ::epoll_create1(0);
    epoll_event event{EPOLLIN, {}};
    ::epoll_ctl(poller, EPOLL_CTL_ADD, ends[0], &event);
    const pid_t waiter = ::getpid();
    if (::fork() == 0) {
      for (int i = 0; i < 3; ++i) {
        while (state_of(std::to_string(waiter)) != 'S') {
        }
        ::kill(waiter, SIGWINCH);
      }
      ::_exit(put(ends[1], "x") == 1 ? 0 : 1);
    }
    say(::epoll_wait(poller, &event, 1, -1));
    ::wait(nullptr);
  };
  EXPECT_EQ(run([&] { in_a_child(calls); }), "0 1");
}

// Load: waits.
TEST_F(Traced, AProcessStopsContinuesAndEndsAsWithoutATracer) {
  EXPECT_EQ(run([] {
              const pid_t child = ::fork();
              if (child == 0) {
                tick_often(0);
                ::raise(SIGSTOP);
                say("continued");
                ::_exit(7);
              }
              int status = 0;
              ::waitpid(child, &status, WUNTRACED);
              say(WIFSTOPPED(status) ? "stopped" : "ended");
              ::kill(child, SIGCONT);
              ::waitpid(child, &status, 0);
              say(WEXITSTATUS(status));
            }),
            "stopped continued 7");
}

// Load: waits.
TEST_F(Traced, AProgramMayTraceItsOwnProcess) {
  EXPECT_EQ(run([] {
              in_a_child([] {
                handle(SIGUSR1, 0);
                say(::ptrace(PTRACE_TRACEME, 0, nullptr, nullptr));
              });
            }),
            "0");
}

TEST_F(Supervised, AnInterruptionThatNoTracerPreventsIsReported) {
  run([] {
    const int fd = open_file("wal");
    tick_often(0);
    while (put(fd, "x") == 1) {
    }
    while (put(fd, "x") != 1) {
    }
  });
  EXPECT_THAT(await_report(node::DiskEffect::differed), HasSubstr("EINTR"));
}

TEST_F(Supervised, SpliceWaitsForItsDataThroughSignals) {
  EXPECT_EQ(run([] {
              static int ends[2] = {-1, -1};
              say(::pipe(ends));
              const int fd = open_file("file");
              tick_often(SA_RESTART);
              std::signal(SIGALRM, [](int) {
                ticks = ticks + 1;
                if (ticks == 20) put(ends[1], "late");
              });
              say(::splice(ends[0], nullptr, fd, nullptr, 9, 0));
            }),
            "0 4");
}

TEST(Kernel, ReleasesBeforeTheFixNeedTheGuard) {
  for (const char* release : {"5.19.0", "6.1.0-40-amd64", "6.8.0-85-generic", "6.17.2", "odd"})
    EXPECT_TRUE(supervisor::may_drop_answers(release)) << release;
  for (const char* release : {"6.18.0-rc1", "6.19.3-arch1-1", "7.0.1"})
    EXPECT_FALSE(supervisor::may_drop_answers(release)) << release;
}

// In the state D no signal but SIGKILL wakes the caller, on any kernel.
TEST_F(Supervised, TheGuardPutsTheCallerBeyondSignalsBeforeItsCallIsPerformed) {
  replace_supervisor({.folder = state_, .guards_answers = true});
  supervisor().order(node::SlowDisk{true});
  Child child(&supervisor(), state_, [] {
    say(::getpid());
    say(open_file("wal"));
  });
  const std::string process = child.word();
  await_report(node::DiskEffect::delayed);
  while (state_of(process) == 'R') {
  }
  EXPECT_EQ(state_of(process), 'D');
  supervisor().order(node::SlowDisk{});
  EXPECT_EQ(child.words(), "4") << "the guard adds no descriptor";
}

TEST_F(Supervised, NoWriteIsPerformedTwice) {
  for (const bool guards : {supervisor::kernel_may_drop_answers(), true}) {
    replace_supervisor({.folder = state_, .guards_answers = guards});
    EXPECT_EQ(run([] {
                const int fd = open_file("wal", O_TRUNC);
                tick_often(SA_RESTART);
                long written = 0;
                while (ticks < 500)
                  written += put(fd, "x");
                say(::lseek(fd, 0, SEEK_END) - written);
              }),
              "0");
  }
}

}  // namespace
}  // namespace cluster
