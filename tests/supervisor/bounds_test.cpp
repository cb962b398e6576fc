// SPDX-License-Identifier: Apache-2.0
// What the supervisor does not see, must not touch, and must not leave behind.
#include <filesystem>
#include <thread>

#include <fcntl.h>
#include <malloc.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "orchestrator/evidence/harness_error.h"
#include "tests/kit/without_capabilities.h"
#include "tests/supervisor/supervised.h"

namespace cluster {
namespace {

using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;

char* map_file(const std::string& path, int rights) {
  return static_cast<char*>(::mmap(nullptr, 3, rights, MAP_SHARED, open_file(path), 0));
}

TEST_F(Supervised, PowerLossUndoesUnsyncedWritesThroughAMapping) {
  for (const char* name : {"/mapped", "/protected", "/read", "/synced", "/cut"})
    put_file(state_ + name, "old");
  EXPECT_EQ(run([] {
              for (const char* name : {"mapped", "protected", "read"})
                put_file(name, "new");
              *map_file("mapped", PROT_WRITE) = 'f';
              say(std::string(map_file("read", PROT_READ), 3));
              char* later = map_file("protected", PROT_READ);
              say(::mprotect(later, 3, PROT_WRITE));
              *later = 'd';
              char* synced = map_file("synced", PROT_WRITE);
              synced[0] = 'a';
              put(open_file("synced", O_APPEND), "er");
              say(::msync(synced, 3, MS_SYNC));
              synced[4] = 'n';
              map_file("cut", PROT_WRITE)[2] = 'e';
              say(::truncate("cut", 1));
            }),
            "new 0 0 0");
  EXPECT_THAT(lose_power(), testing::Each(HasSubstr("not synced")));
  EXPECT_EQ(tree_of(state_), (Tree{{"mapped", "old"},
                                   {"protected", "old"},
                                   {"read", "old"},
                                   {"synced", "alder"},
                                   {"cut", "old"}}));
}

TEST_F(Supervised, PowerLossSparesALargeFileWithAWritableMappingAndSaysSo) {
  put_file(state_ + "/large", "old");
  std::filesystem::resize_file(state_ + "/large", 17 << 20);
  run([] { *map_file("large", PROT_WRITE) = 'a'; });
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("`large` through a shared mapping")));
  EXPECT_EQ(content_of(state_ + "/large").substr(0, 3), "ald");
}

TEST_F(Supervised, AMappedPageMayBeStoredAgainAfterAFailedSync) {
  put_file(state_ + "/log", "old");
  supervisor().order(node::FailingDisk{true, node::DiskCalls::sync, 1});
  EXPECT_EQ(run([] {
              char* log = map_file("log", PROT_WRITE);
              for (int attempt = 0; attempt < 2; ++attempt) {
                *log = 'a';
                say(::msync(log, 3, MS_SYNC));
              }
            }),
            "EIO 0");
  lose_power();
  EXPECT_EQ(content_of(state_ + "/log"), "ald");
}

TEST_F(Supervised, OpenCreatesOrOpensAFileThatAnOutsiderCreatesToo) {
  Child child(&supervisor(), state_, [] {
    await_resume();
    long failures = 0;
    for (int round = 0; round < 2000; ++round) {
      failures += ::close(open_file("contested")) != 0 ? 1 : 0;
      ::unlink("contested");
    }
    say(failures);
  });
  const std::jthread outsider([path = state_ + "/contested"](const std::stop_token& stop) {
    while (!stop.stop_requested()) {
      ::close(open_file(path));
      ::unlink(path.c_str());
    }
  });
  child.resume();
  EXPECT_EQ(child.words(), "0");
}

TEST_F(Supervised, PowerLossSparesAllOfAProcessThatForbidsTracing) {
  const squall::WithoutCapabilities as_a_user;
  replace_supervisor({.folder = state_});
  run([] {
    put_file("a", "seen");
    ::prctl(PR_SET_DUMPABLE, 0);
    put_file("b", "unseen");
  });
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("forbids tracing")));
  EXPECT_EQ(tree_of(state_), (Tree{{"a", "seen"}, {"b", "unseen"}}));
}

TEST_F(Supervised, RefusesCallsThatProgramsCanDoWithout) {
  EXPECT_EQ(run([] {
              say(::fallocate(open_file("file"), FALLOC_FL_INSERT_RANGE, 0, 4096));
              say(::syscall(SYS_openat2, AT_FDCWD, "to", nullptr, 0));
            }),
            "EOPNOTSUPP ENOSYS");
  EXPECT_THAT(lose_power(),
              ElementsAre(HasSubstr("fallocate"), HasSubstr("openat2"), HasSubstr("creation")));
}

TEST_F(Supervised, RefusesIoUringWithOneReport) {
  const auto set_up = [] { say(::syscall(SYS_io_uring_setup, 1, nullptr)); };
  if (Child(nullptr, state_, set_up).words() != "EFAULT") GTEST_SKIP() << "no io_uring here";
  EXPECT_EQ(run([&set_up] {
              set_up();
              set_up();
            }),
            "ENOSYS ENOSYS");
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("io_uring"), HasSubstr("no write at all")));
}

TEST_F(Supervised, BadArgumentsGetTheErrorsOfTheKernel) {
  const auto calls = [] {
    const int fd = open_file("a");
    say(::syscall(SYS_write, fd, 8, 1));
    say(::syscall(SYS_writev, fd, 8, 1));
    say(::syscall(SYS_unlinkat, AT_FDCWD, 8, 0));
    say(::pwrite(fd, "x", 1, -2));
    say(::ftruncate(fd, -1));
    say(put(::open("a", O_RDONLY), "x"));
    say(put(999, "x"));
    say(::mkdirat(999, "d", 0755));
    say(::mkdirat(fd, "d", 0755));
    say(open_file(std::string(300, 'n')));
    say(open_file(""));
    say(::symlink("loop", "loop"));
    say(open_file("loop"));
    say(::mkfifo("fifo", 0600));
    say(::open("fifo", O_WRONLY | O_CREAT | O_NONBLOCK, 0600));
  };
  EXPECT_EQ(run(calls), Child(nullptr, outside_, calls).words());
}

TEST_F(Supervised, FollowsEveryWayIntoTheFolder) {
  put_file(state_ + "/a", "old");
  std::filesystem::create_symlink(state_ + "/b", outside_ + "/dangling");
  std::filesystem::create_symlink(state_, outside_ + "/door");
  EXPECT_EQ(run([this] {
              const std::string by_number = "/proc/self/fd/" + std::to_string(open_file("a"));
              const int folder = ::open(".", O_PATH);
              say(::chdir(outside_.c_str()));
              say(put(open_file(by_number, O_TRUNC), "x"));
              put_file("dangling", "x");
              put_file("door/c", "x");
              put_file("/proc/thread-self/fd/" + std::to_string(folder) + "/d", "x");
              say(::mkdirat(folder, "e", 0755));
            }),
            "0 1 0");
  EXPECT_EQ(tree_of(state_).size(), 5U);
  lose_power();
  EXPECT_EQ(tree_of(state_), (Tree{{"a", "old"}}));
}

TEST_F(Supervised, ChangesNothingOutsideTheFolder) {
  const std::function<int()> ways[] = {
      [] { return ::symlink("../state2/file", "way"); },
      [] { return ::link("../state2/file", "way"); },
      [] { return ::link("d/file", "../state2/linked") + ::link("d/file", "way"); },
      [] { return ::rename("d/file", "../state2/moved"); },
      [] { return ::rename("d", "../state2/moved") + ::symlink("../state2/moved", "d"); },
      [] { return ::rename("../state2/file", "way"); },
      [] { return ::renameat2(AT_FDCWD, "d", AT_FDCWD, "../state2/file", RENAME_EXCHANGE); },
      [] { return ::symlink("../state2", "door"); },
      [] { return ::rename("../state", "../state2/all") + ::symlink("state2/all", "../../state"); },
  };
  for (const std::function<int()>& way : ways) {
    SCOPED_TRACE(&way - ways);
    std::filesystem::remove_all(outside_);
    std::filesystem::create_directory(outside_);
    put_file(outside_ + "/file", "theirs");
    ASSERT_EQ(run([&way] {
                ::mkdir("d", 0755);
                const int fd = open_file("d/file");
                put(fd, "before");
                say(way());
                put(fd, "after");
                put_file("way", "changed");
              }),
              "0");
    const Tree before = tree_of(outside_);
    supervisor().order(node::CorruptFile{});
    lose_power();
    supervisor().wipe();
    EXPECT_EQ(tree_of(outside_), before);
    EXPECT_EQ(tree_of(state_), Tree{});
  }
}

TEST_F(Supervised, LeavesAFolderAloneThatAnotherProcessHasMovedOut) {
  run([] {
    ::mkdir("d", 0755);
    put_file("d/file", "data");
  });
  std::filesystem::rename(state_ + "/d", outside_ + "/d");
  EXPECT_THAT(lose_power(), Contains(HasSubstr("creation of `d`")));
  EXPECT_EQ(tree_of(outside_), (Tree{{"d", "folder"}, {"d/file", "data"}}));
}

std::size_t allocated_bytes() {
  const struct mallinfo2 usage = ::mallinfo2();
  return usage.uordblks + usage.hblkhd;
}

std::ptrdiff_t open_descriptors() {
  return std::distance(std::filesystem::directory_iterator("/proc/self/fd"), {});
}

TEST_F(Supervised, MemoryAndDescriptorsFollowTheUnsyncedChangesOnly) {
  constexpr std::size_t kBytes = 1 << 20;
  const std::string block(kBytes, 'x');
  const std::size_t before = allocated_bytes();
  if (before < kBytes) GTEST_SKIP() << "a sanitizer has replaced the allocator";
  const std::ptrdiff_t descriptors = open_descriptors();
  Child child(&supervisor(), state_, [&block] {
    for (int i = 0; i < 5; ++i)
      put_file("db", block);
    say("written");
    await_resume();
    for (int i = 0; i < 20; ++i) {
      put_file("new", "x");
      ::fsync(open_file("new"));
      ::rename("new", "old");
    }
    ::fsync(open_file("db"));
    sync_path(".");
  });
  EXPECT_EQ(child.word(), "written");
  EXPECT_THAT(allocated_bytes(),
              testing::AllOf(testing::Gt(before + 3 * kBytes), testing::Lt(before + 5 * kBytes)));
  child.resume();
  EXPECT_EQ(child.words(), "0");
  EXPECT_LT(allocated_bytes(), before + kBytes / 8);
  EXPECT_LE(open_descriptors(), descriptors + 2) << "the child's socket and its listener";
}

// The supervising process is a child of the test, and must start a thread.
class SupervisingChild : public testing::Test {
 protected:
  void SetUp() override {
    if (!supervisor::why_no_supervisor().empty()) GTEST_SKIP() << supervisor::why_no_supervisor();
  }

  // Its parent's death does not end this process, as it does not end the descendants of a node.
  static void start_writer(const supervisor::Supervisor& supervisor) {
    if (::fork() != 0) return;
    if (!supervisor.enter()) ::_exit(1);
    ::close_range(4, ~0U, 0);
    say(open_file("wal"));
    ::_exit(0);
  }

  const node::TemporaryFolder folder_;
};

TEST_F(SupervisingChild, NoProcessHangsWhenItIsKilled) {
  Child supervising(nullptr, folder_.path(), [this] {
    supervisor::Supervisor supervisor({.folder = folder_.path()});
    supervisor.order(node::SlowDisk{true});
    start_writer(supervisor);
    say(becomes_readable(supervisor.descriptor()) && supervisor.holds_calls() ? "held" : "free");
    await_resume();
  });
  EXPECT_EQ(supervising.word(), "held");
  supervising.kill();
  EXPECT_EQ(supervising.words(), "ENOSYS");
}

TEST_F(SupervisingChild, FailureOfTheThreadFreesTheNodeAndBecomesAHarnessError) {
#ifdef __SANITIZE_ADDRESS__
  GTEST_SKIP() << "the sanitizer needs a free descriptor to check a virtual call";
#endif
  Child supervising(nullptr, folder_.path(), [this] {
    supervisor::Supervisor supervisor({.folder = folder_.path()});
    supervisor.order(node::SlowDisk{true});
    start_writer(supervisor);
    becomes_readable(supervisor.descriptor());
    supervisor.pop_reports();
    const rlimit few{4, 4};
    ::setrlimit(RLIMIT_NOFILE, &few);
    supervisor.order(node::SlowDisk{});
    becomes_readable(supervisor.descriptor());
    await_resume();
    try {
      supervisor.pop_reports();
    } catch (const evidence::HarnessError& error) {
      say(error.what());
    }
  });
  EXPECT_EQ(supervising.word(), "ENOSYS");
  supervising.resume();
  EXPECT_THAT(supervising.words(), HasSubstr("Too many open files"));
}

}  // namespace
}  // namespace cluster
