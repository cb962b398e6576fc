// SPDX-License-Identifier: Apache-2.0
// The program squall is stopped, and loses its output, in the middle of its work.
#include "orchestrator/cluster/interrupts.h"

#include <array>
#include <atomic>
#include <chrono>
#include <csignal>
#include <fstream>
#include <functional>
#include <iterator>
#include <thread>

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/wait.h>
#include <unistd.h>

#include "tests/unit/orchestrator/cluster/temporary_folder.h"

namespace {

namespace fs = std::filesystem;
using testing::HasSubstr;

std::string text_of(const fs::path& path) {
  std::ifstream in(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(in), {}};
}

// Sends signals to a child process and measures how long it lives after the first one.
class Child {
 public:
  // `work` runs in the child, which exits with 99 if it returns.
  explicit Child(const std::function<void()>& work) : pid_(::fork()) {
    if (pid_ != 0) return;
    work();
    ::_exit(99);
  }

  void signal(int number) {
    if (!signalled_) signalled_ = std::chrono::steady_clock::now();
    ::kill(pid_, number);
  }
  // The exit code, or 1000 + the signal that ended the process.
  int wait() {
    int status = 0;
    ::waitpid(pid_, &status, 0);
    ended_ = std::chrono::steady_clock::now();
    return WIFSIGNALED(status) ? 1000 + WTERMSIG(status) : WEXITSTATUS(status);
  }
  // Repeats the signal until the process has ended.
  int signal_until_end(int number) {
    siginfo_t info{};
    while (info.si_pid == 0) {
      ::kill(pid_, number);
      ::waitid(P_PID, static_cast<id_t>(pid_), &info, WEXITED | WNOHANG | WNOWAIT);
    }
    return wait();
  }
  double seconds_after_signal() const {
    return std::chrono::duration<double>(ended_ - signalled_.value()).count();
  }

 private:
  pid_t pid_;
  std::optional<std::chrono::steady_clock::time_point> signalled_;
  std::chrono::steady_clock::time_point ended_{};
};

// Waits until `path` exists.
void await(const fs::path& path) {
  while (!fs::exists(path))
    std::this_thread::yield();
}

class InterruptsTest : public testing::Test {
 protected:
  // A process that never looks for signals, with a folder and a file for the immediate end.
  Child deaf() {
    return Child([this] {
      const cluster::Interrupts interrupts;
      fs::create_directory(path_ / "sockets");
      std::ofstream(path_ / "sockets" / "control") << "x";
      const cluster::RemovedAtOnce removed(path_ / "sockets");
      const cluster::WrittenAtOnce written(path_ / "result.json", "interrupted\n");
      const pid_t node = ::fork();  // it would outlive its parent
      for (; node == 0;)
        ::pause();
      std::ofstream(path_ / "node") << node;
      std::ofstream(path_ / "ready") << "x";
      for (std::atomic<unsigned> turns{0};;)
        ++turns;
    });
  }
  void expect_end_in_order() const {
    EXPECT_FALSE(fs::exists(path_ / "sockets"));
    EXPECT_EQ(text_of(path_ / "result.json"), "interrupted\n");
    EXPECT_EQ(::kill(std::stoi(text_of(path_ / "node")), 0), -1);
  }

  cluster::TemporaryFolder folder_;
  fs::path path_ = folder_.path();
};

// Load: waits.
TEST_F(InterruptsTest, end_a_process_that_does_not_look_for_them) {
  for (const int signal : {SIGINT, SIGTERM, SIGHUP, SIGQUIT}) {
    Child child = deaf();
    await(path_ / "ready");
    child.signal(signal);
    EXPECT_EQ(child.wait(), 128 + signal);
    EXPECT_GE(child.seconds_after_signal(), 0.5);
    expect_end_in_order();
    fs::remove(path_ / "ready");
    fs::remove(path_ / "result.json");
  }
}

// Load: waits.
TEST_F(InterruptsTest, end_the_process_at_once_if_two_come) {
  Child child = deaf();
  await(path_ / "ready");
  child.signal(SIGINT);
  EXPECT_EQ(child.signal_until_end(SIGTERM), 128 + SIGTERM);
  expect_end_in_order();
}

// Load: waits.
TEST_F(InterruptsTest, that_were_not_read_act_after_all) {
  Child child([] {
    const cluster::Interrupts interrupts;
    ::raise(SIGTERM);
  });
  EXPECT_EQ(child.wait(), 1000 + SIGTERM);
}

// Load: waits.
TEST_F(InterruptsTest, are_read_once) {
  cluster::Interrupts interrupts;
  EXPECT_EQ(interrupts.read(), std::nullopt);
  ::raise(SIGHUP);
  EXPECT_EQ(interrupts.read(), SIGHUP);
  EXPECT_EQ(interrupts.read(), std::nullopt);
}

class ProgramTest : public InterruptsTest {
 protected:
  fs::path scenario(const std::string& name, const std::string& steps) {
    std::ofstream(path_ / "scenario.yaml")
        << "version: 1\nname: " << name << "\ntime_limit: 1h\ncluster: {nodes: 3}\nsteps:\n"
        << steps;
    return path_ / "scenario.yaml";
  }
  // Runs squall, simulated, with stdout on this descriptor.
  Child squall(const fs::path& scenario, int output) const {
    return Child([&] {
      ::dup2(output, STDOUT_FILENO);
      ::dup2(::open("/dev/null", O_WRONLY), STDERR_FILENO);
      ::execl(SQUALL_BINARY, "squall", "run", "--simulate", "--out", (path_ / "runs").c_str(),
              scenario.c_str(), nullptr);
    });
  }
  // The folder of the only run, once its evidence has begun.
  fs::path run_folder(const std::string& scenario) const {
    const fs::path parent = path_ / "runs" / scenario;
    for (;;) {
      std::error_code none;
      for (const auto& run : fs::directory_iterator(parent, none)) {
        if (fs::exists(run.path() / "faults.jsonl")) return run.path();
      }
      std::this_thread::yield();
    }
  }
};

constexpr const char* kShort = "  - sleep: 10ms\n";
constexpr const char* kEndless =
    "  - repeat: {times: 1000000, steps: [{repeat: {times: 1000000, steps: [{heal: all}]}}]}\n";

TEST_F(ProgramTest, writes_a_result_when_it_is_stopped_in_an_endless_repeat) {
  for (const int signal : {SIGINT, SIGHUP}) {
    const std::string name = "endless" + std::to_string(signal);
    Child child = squall(scenario(name, kEndless), ::open("/dev/null", O_WRONLY));
    const fs::path run = run_folder(name);
    child.signal(signal);
    EXPECT_EQ(child.wait(), 128 + signal);
    EXPECT_THAT(text_of(run / "result.json"), HasSubstr("\"verdict\":"));
  }
}

std::array<int, 2> full_pipe() {
  std::array<int, 2> ends{-1, -1};
  EXPECT_EQ(::pipe2(ends.data(), O_CLOEXEC | O_NONBLOCK), 0);
  const std::string full(1 << 12, 'x');
  while (::write(ends[1], full.data(), full.size()) > 0) {
  }
  ::fcntl(ends[1], F_SETFL, 0);  // blocking, as a shell's pipe
  return ends;
}

TEST_F(ProgramTest, obeys_a_signal_in_a_run_that_nobody_reads) {
  const std::array<int, 2> ends = full_pipe();
  Child child = squall(scenario("unread", kEndless), ends[1]);
  const fs::path run = run_folder("unread");
  child.signal(SIGTERM);
  EXPECT_EQ(child.wait(), 128 + SIGTERM);
  EXPECT_THAT(text_of(run / "result.json"), HasSubstr("\"verdict\":"));
  ::close(ends[0]);
  ::close(ends[1]);
}

TEST_F(ProgramTest, finishes_a_run_that_nobody_reads) {
  const std::array<int, 2> ends = full_pipe();
  Child child = squall(scenario("unread", kShort), ends[1]);
  await(run_folder("unread") / "result.json");
  child.signal(SIGTERM);
  EXPECT_THAT(child.wait(), testing::AnyOf(128 + SIGTERM, 1000 + SIGTERM));
  ::close(ends[0]);
  ::close(ends[1]);
}

TEST_F(ProgramTest, does_not_succeed_if_its_output_is_lost) {
  const int full = ::open("/dev/full", O_WRONLY | O_CLOEXEC);
  EXPECT_EQ(squall(scenario("full", kShort), full).wait(), 3);
  std::array<int, 2> ends{};
  ASSERT_EQ(::pipe2(ends.data(), O_CLOEXEC), 0);
  ::close(ends[0]);
  EXPECT_EQ(squall(scenario("closed", kShort), ends[1]).wait(), 128 + SIGPIPE);
  EXPECT_EQ(squall(scenario("read", kShort), ::open("/dev/null", O_WRONLY)).wait(), 0);
  // These are longer than the buffer of stdio.
  for (const char* page : {"--man", "--completion-bash", "--completion-zsh"}) {
    Child child([&] {
      ::dup2(full, STDOUT_FILENO);
      ::dup2(::open("/dev/null", O_WRONLY), STDERR_FILENO);
      ::execl(SQUALL_BINARY, "squall", page, nullptr);
    });
    EXPECT_EQ(child.wait(), 3) << page;
  }
}

}  // namespace
