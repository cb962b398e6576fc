// SPDX-License-Identifier: Apache-2.0
// Each fault of the disk, as a real process feels it.
#include <csignal>

#include <fcntl.h>
#include <sys/file.h>
#include <sys/stat.h>
#include <sys/time.h>
#include <unistd.h>

#include "tests/supervisor/supervised.h"

namespace cluster {
namespace {

using node::DiskCall;
using node::DiskCalls;
using node::DiskEffect;
using testing::ElementsAre;
using testing::HasSubstr;

void write_and_sync() {
  const int fd = open_file("wal");
  say(put(fd, "entry"));
  say(::fdatasync(fd));
}

TEST_F(Supervised, PowerLossRemovesTheUnsyncedWriteAndNamesIt) {
  EXPECT_EQ(run([] {
              write_and_sync();
              say(put(open_file("wal", O_APPEND), "more"));
            }),
            "5 0 4");
  supervisor().process_ended();
  EXPECT_EQ(content_of(state_ + "/wal"), "entrymore") << "a kill loses nothing";
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("write of 4 bytes to `wal` was not synced")));
  EXPECT_EQ(tree_of(state_), (Tree{{"wal", "entry"}}));
}

TEST_F(Supervised, SyncfsMakesAllDurable) {
  EXPECT_EQ(run([] {
              put_file("a", "1");
              say(::syncfs(open_file("b")));
            }),
            "0");
  lose_power();
  EXPECT_EQ(tree_of(state_), (Tree{{"a", "1"}, {"b", ""}}));
}

TEST_F(Supervised, DataOfAFailedSyncIsLostAlthoughTheNextSyncSucceeds) {
  put_file(state_ + "/wal", "older");
  supervisor().order(node::FailingDisk{true, DiskCalls::sync, 1});
  EXPECT_EQ(run([] {
              write_and_sync();
              sync_path("wal");
            }),
            "5 EIO 0");
  EXPECT_EQ(supervisor().excuse(false), node::DiskExcuse::error);
  EXPECT_EQ(content_of(state_ + "/wal"), "entry");
  lose_power();
  EXPECT_EQ(content_of(state_ + "/wal"), "older");
}

TEST_F(Supervised, SynchronousWriteFailsWithItsSync) {
  supervisor().order(node::FailingDisk{true, DiskCalls::sync});
  EXPECT_EQ(run([] { say(put(open_file("wal", O_DSYNC), "entry")); }), "EIO");
}

TEST_F(Supervised, FailedChangesChangeNothing) {
  put_file(state_ + "/a", "old");
  supervisor().order(node::FailingDisk{true, DiskCalls::write});
  EXPECT_EQ(run([] {
              say(put(open_file("a"), "new"));
              say(open_file("a", O_TRUNC));
              say(open_file("b"));
              say(::rename("a", "b"));
              say(::unlink("a"));
              say(::mkdir("d", 0755));
              say(put(open_file("../state2/log"), "fine"));
            }),
            "EIO EIO EIO EIO EIO EIO 4");
  EXPECT_EQ(tree_of(state_), (Tree{{"a", "old"}}));
}

TEST_F(Supervised, TheNthReadFails) {
  replace_supervisor({.folder = state_, .sees_reads = true});
  put_file(state_ + "/a", "abc");
  supervisor().order(node::FailingDisk{true, DiskCalls::read, 2});
  EXPECT_EQ(run([] {
              const int fd = open_file("a");
              char byte = 0;
              for (int i = 0; i < 3; ++i)
                say(::read(fd, &byte, 1));
              say(std::string(1, byte));
            }),
            "1 EIO 1 b");
}

TEST_F(Supervised, FullDiskTearsNoPageOfAPreallocatedFile) {
  put_file(state_ + "/wal", std::string(8192, '0'));
  const auto write_at_4090 = [] { say(::pwrite(open_file("wal"), "1234567890", 10, 4090)); };
  supervisor().order(node::FullDisk{true, 4});
  EXPECT_EQ(run(write_at_4090), "ENOSPC");
  EXPECT_EQ(content_of(state_ + "/wal"), std::string(8192, '0'));
  supervisor().order(node::FullDisk{true, 8});
  EXPECT_EQ(run(write_at_4090), "6");
  EXPECT_EQ(content_of(state_ + "/wal").substr(4090, 8), "12345600");
}

TEST_F(Supervised, FullDiskWritesShortAndThenFailsUntilHealed) {
  supervisor().order(node::FullDisk{true, 7});
  EXPECT_EQ(run([] {
              const int fd = open_file("wal");
              for (int i = 0; i < 3; ++i)
                say(put(fd, "12345"));
              say(::fallocate(fd, 0, 0, 100));
            }),
            "5 2 ENOSPC ENOSPC");
  EXPECT_EQ(content_of(state_ + "/wal"), "1234512");
  supervisor().order(node::FullDisk{});
  EXPECT_EQ(run(write_and_sync), "5 0");
}

TEST_F(Supervised, OnlyTheSelectedFileFailsWithTheNamedError) {
  using node::DiskErrno;
  for (const auto& [error, name] : {std::pair(DiskErrno::enospc, "ENOSPC"),
                                    {DiskErrno::erofs, "EROFS"},
                                    {DiskErrno::edquot, "EDQUOT"}}) {
    supervisor().order(node::FailingDisk{.active = true, .nth = 1, .file = "w?l", .error = error});
    EXPECT_EQ(run([] {
                say(::fdatasync(open_file("other")));
                write_and_sync();
              }),
              std::string("0 5 ") + name);
  }
}

TEST_F(Supervised, OtherFilesTakeNoRoomFromTheSelectedOne) {
  supervisor().order(node::FullDisk{true, 7, "wal"});
  EXPECT_EQ(run([] {
              const int other = open_file("other");
              const int fd = open_file("wal");
              for (int i = 0; i < 3; ++i) {
                say(put(other, "12345"));
                say(put(fd, "12345"));
              }
            }),
            "5 5 5 2 5 ENOSPC");
}

TEST_F(Supervised, OnlyTheSelectedFileHangs) {
  supervisor().order(node::SlowDisk{.active = true, .calls = DiskCalls::sync, .file = "wal"});
  Child child(&supervisor(), state_, write_and_sync);
  EXPECT_EQ(await_report(DiskEffect::delayed), "sync of `wal` hangs");
  EXPECT_EQ(run([] { say(::fdatasync(open_file("other"))); }), "0");
  supervisor().order(node::SlowDisk{});
  EXPECT_EQ(child.words(), "5 0");
}

TEST_F(Supervised, SlowDiskDelaysBothHalvesOfASynchronousWrite) {
  put_file(state_ + "/wal", "");
  const std::chrono::milliseconds latency(20);
  supervisor().order(node::SlowDisk{true, DiskCalls::all, latency});
  const auto start = proxy::monotonic_now();
  EXPECT_EQ(run([] { say(put(open_file("wal", O_SYNC | O_APPEND), "entry")); }), "5");
  EXPECT_GE(proxy::monotonic_now() - start, 2 * latency);
  EXPECT_EQ(content_of(state_ + "/wal"), "entry");
}

TEST_F(Supervised, HangingSyncHoldsUpNoOtherCallAndEndsWhenHealed) {
  supervisor().order(node::SlowDisk{true, DiskCalls::sync});
  Child child(&supervisor(), state_, write_and_sync);
  EXPECT_EQ(await_report(DiskEffect::delayed), "sync of `wal` hangs");
  EXPECT_EQ(run([] { say(put(open_file("other"), "x")); }), "1");
  EXPECT_TRUE(supervisor().holds_calls());
  supervisor().order(node::SlowDisk{});
  EXPECT_EQ(child.words(), "5 0");
  EXPECT_FALSE(supervisor().holds_calls());
}

TEST_F(Supervised, AProcessThatShallStopNoLongerWaits) {
  supervisor().order(node::SlowDisk{true, DiskCalls::all, std::chrono::hours(1)});
  Child child(&supervisor(), state_, write_and_sync);
  EXPECT_EQ(await_report(DiskEffect::delayed), "creation of `wal` is slow");
  supervisor().process_stopping();
  EXPECT_EQ(child.words(), "5 0");
}

TEST_F(Supervised, ASignalDoesNotRepeatTheWriteOfAHeldCall) {
  supervisor().order(node::SlowDisk{true, DiskCalls::sync, std::chrono::milliseconds(50)});
  EXPECT_EQ(run([] {
              const int fd = open_file("wal", O_APPEND | O_DSYNC);
              std::signal(SIGALRM, [](int) {});
              const itimerval often{{0, 5000}, {0, 5000}};
              ::setitimer(ITIMER_REAL, &often, nullptr);
              say(put(fd, "entry"));
            }),
            "5");
  EXPECT_EQ(content_of(state_ + "/wal"), "entry");
}

TEST_F(Supervised, TheHeldCallOfAKilledProcessIsNeverPerformed) {
  supervisor().order(node::SlowDisk{true});
  Child child(&supervisor(), state_, write_and_sync);
  EXPECT_EQ(await_report(DiskEffect::delayed), "creation of `wal` hangs");
  child.kill();
  EXPECT_FALSE(supervisor().holds_calls());
  supervisor().order(node::SlowDisk{});
  EXPECT_EQ(run([] { put_file("later", ""); }), "");
  EXPECT_EQ(tree_of(state_), (Tree{{"later", ""}}));
}

TEST_F(Supervised, HaltsBeforeOrAfterAPoint) {
  for (const bool after : {false, true}) {
    supervisor().wipe();
    supervisor().order(node::HaltAt{node::DiskPoint{after, DiskCall::sync, "wal"}});
    Child child(&supervisor(), state_, [] {
      write_and_sync();
      put_file("later", "");
    });
    EXPECT_THAT(await_report(DiskEffect::halted), HasSubstr(after ? "after" : "before"));
    child.kill();
    lose_power();
    EXPECT_EQ(tree_of(state_), after ? (Tree{{"wal", "entry"}}) : Tree{});
  }
}

TEST_F(Supervised, ReportsEachCallWithItsPathInTheFolder) {
  replace_supervisor({.folder = state_, .reports_calls = true});
  run([] {
    say(::mkdir("d", 0755));
    put_file("d/new", "abc");
    say(::rename("d/new", "snapshot"));
    sync_path(".");
    say(::unlink("missing"));
  });
  std::vector<std::pair<DiskCall, std::string>> calls;
  for (const node::DiskReport& report : supervisor().pop_reports())
    calls.emplace_back(report.call, report.file);
  using testing::Pair;
  EXPECT_THAT(calls, ElementsAre(Pair(DiskCall::create, "d"), Pair(DiskCall::create, "d/new"),
                                 Pair(DiskCall::write, "d/new"), Pair(DiskCall::rename, "snapshot"),
                                 Pair(DiskCall::sync_folder, ".")));
}

TEST_F(Supervised, SurvivorOfAPowerLossCannotChangeTheFolder) {
  Child survivor(&supervisor(), state_, [] {
    const int fd = open_file("wal");
    say(::fsync(fd));
    await_resume();
    say(put(fd, "late"));
    say(::unlink("wal"));
    say(put(open_file("../state2/log"), "fine"));
  });
  EXPECT_EQ(survivor.word(), "0");
  lose_power();
  survivor.resume();
  EXPECT_EQ(survivor.words(), "EIO EIO 4");
  EXPECT_EQ(run(write_and_sync), "5 0");
}

TEST_F(Supervised, CorruptsAFileThatThePowerLossHasBroughtBack) {
  put_file(state_ + "/a", "x");
  EXPECT_EQ(run([] { say(::unlink("a")); }), "0");
  supervisor().order(node::CorruptFile{"a"});
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("removal of `a`"), HasSubstr("flipped")));
  EXPECT_THAT(content_of(state_ + "/a"), testing::AllOf(testing::SizeIs(1), testing::Ne("x")));
}

TEST_F(Supervised, KeepsNoLockOfTheNodeAlive) {
  EXPECT_EQ(run([] {
              for (int i = 0; i < 200; ++i) {
                const proxy::Descriptor file(open_file("lock"), "lock");
                if (::flock(file.get(), LOCK_EX | LOCK_NB) != 0) say(-1);
                put(file.get(), "pid");
              }
            }),
            "");
}

TEST_F(Supervised, UndoesChangesOfFilesAndFoldersWithoutRights) {
  put_file(state_ + "/a", "old");
  EXPECT_EQ(run([] {
              const int fd = open_file("a");
              say(::fchmod(fd, 0));
              say(put(fd, "new!"));
              say(::unlink("a"));
              say(::chmod(".", 0500));
            }),
            "0 4 0 0");
  lose_power();
  EXPECT_EQ(std::filesystem::status(state_ + "/a").permissions(), std::filesystem::perms::none);
  ::chmod(state_.c_str(), 0700);
  ::chmod((state_ + "/a").c_str(), 0600);
  EXPECT_EQ(tree_of(state_), (Tree{{"a", "old"}}));
}

TEST_F(Supervised, UndoesADirectWrite) {
  put_file(state_ + "/a", "old");
  if (::close(open_file(state_ + "/a", O_DIRECT)) != 0) GTEST_SKIP() << "no O_DIRECT here";
  EXPECT_EQ(run([] {
              alignas(4096) static const char kBlock[4096] = "new";
              say(::write(open_file("a", O_DIRECT), kBlock, sizeof kBlock));
            }),
            "4096");
  lose_power();
  EXPECT_EQ(content_of(state_ + "/a"), "old");
}

}  // namespace
}  // namespace cluster
