// SPDX-License-Identifier: Apache-2.0
// Habits of ordinary programs. Most tests make the same calls with and without a supervisor.
#include <csignal>

#include <fcntl.h>
#include <grp.h>
#include <linux/capability.h>
#include <linux/fs.h>
#include <sys/ioctl.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/resource.h>
#include <sys/sendfile.h>
#include <sys/stat.h>
#include <sys/uio.h>
#include <unistd.h>

#include "tests/supervisor/supervised.h"

namespace cluster {
namespace {

using node::DiskCalls;
using testing::Contains;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

constexpr uid_t kUser = 4001;
constexpr gid_t kGroup = 4002;
constexpr gid_t kOtherGroup = 4003;

struct stat stat_of(const std::string& path) {
  struct stat status{};
  ::lstat(path.c_str(), &status);
  return status;
}

std::string owner_of(const std::string& path) {
  const struct stat status = stat_of(path);
  return testing::PrintToString(std::tuple(status.st_uid, status.st_gid, status.st_mode));
}

void drop_root() {
  say(::chown(".", kUser, kGroup));
  say(::setgroups(1, &kOtherGroup) + ::setgid(kGroup) + ::setuid(kUser));
  ::umask(027);
}

class AsOnLinux : public Supervised {
 protected:
  // Returns what the calls say.
  std::string compare(const std::function<void()>& calls) {
    std::string said = run(calls);
    EXPECT_EQ(said, Child(nullptr, outside_, calls).words());
    EXPECT_TRUE(tree_of(state_) == tree_of(outside_));
    return said;
  }
};

class WithoutRoot : public AsOnLinux {
 protected:
  void SetUp() override {
    AsOnLinux::SetUp();
    if (::chown(base_.path().c_str(), kUser + 1, kGroup + 7) != 0) GTEST_SKIP() << "it needs root";
    if (::prctl(PR_CAPBSET_READ, CAP_SYS_PTRACE) != 1)
      GTEST_SKIP() << "inspecting another user's process needs CAP_SYS_PTRACE: add --privileged";
  }
};

TEST_F(WithoutRoot, NewFilesBelongToTheCaller) {
  compare([] {
    drop_root();
    put_file("file", "data");
    say(::mkdir("folder", 0777));
    say(::symlink("file", "folder/link"));
    for (const char* name : {"file", "folder", "folder/link"})
      say(owner_of(name));
    say(put(open_file("/proc/self/fd/" + std::to_string(open_file("file")), O_TRUNC), "x"));
  });
  EXPECT_EQ(stat_of(state_ + "/file").st_uid, kUser);
}

TEST_F(WithoutRoot, TheCallersRightsAndGroupsDecide) {
  const std::string said = compare([] {
    put_file("of_root", "data");
    ::mkdir("closed", 0700);
    ::mkdir("closed/open", 0777);
    ::mkdir("readable", 0755);
    put_file("readable/file", "data");
    ::mkdir("of_group", 0770);
    ::chmod("closed/open", 0777);
    ::chmod("of_group", 0770);
    say(::chown("of_group", 0, kOtherGroup));
    drop_root();
    say(open_file("of_root"));
    say(::open("of_root", O_RDONLY | O_TRUNC));
    say(::truncate("of_root", 1));
    say(open_file("closed/open/new"));
    say(::mkdir("readable/new", 0777));
    say(::unlink("readable/file"));
    say(::rename("readable/file", "mine"));
    say(::mkdir("of_group/new", 0777));
  });
  EXPECT_EQ(said, "0 0 0 EACCES EACCES EACCES EACCES EACCES EACCES EACCES 0");
}

TEST_F(WithoutRoot, ARestoredFileKeepsItsOwner) {
  run([] {
    drop_root();
    put_file("file", "data");
    ::mkdir("folder", 0777);
    ::syncfs(open_file("file"));
  });
  const std::string before = owner_of(state_ + "/file") + owner_of(state_ + "/folder");
  EXPECT_EQ(run([] { say(::unlink("file") + ::rmdir("folder")); }), "0");
  lose_power();
  EXPECT_EQ(owner_of(state_ + "/file") + owner_of(state_ + "/folder"), before);
}

TEST_F(AsOnLinux, AFailedSynchronousWriteLeavesTheOffset) {
  supervisor().order(node::FailingDisk{true, DiskCalls::sync, 2});
  EXPECT_EQ(run([] {
              const int fd = open_file("wal", O_DSYNC);
              for (const char* record : {"one", "two", "two"}) {
                say(put(fd, record));
                say(::lseek(fd, 0, SEEK_CUR));
              }
            }),
            "3 3 EIO 3 3 6");
  lose_power();
  EXPECT_EQ(content_of(state_ + "/wal"), "onetwo");
}

TEST_F(AsOnLinux, MsyncSyncsAFileThatIsOpenForWriting) {
  for (const char* name : {"/synced", "/later", "/read_only"})
    put_file(state_ + name, "old");
  const auto write_and_msync = [](const char* name, int access, int flags) {
    put_file(name, "new");
    say(::msync(::mmap(nullptr, 3, PROT_READ, MAP_SHARED, ::open(name, access), 0), 3, flags));
  };
  EXPECT_EQ(run([&] {
              write_and_msync("synced", O_RDWR, MS_SYNC);
              write_and_msync("later", O_RDWR, MS_ASYNC);
              write_and_msync("read_only", O_RDONLY, MS_SYNC);
            }),
            "0 0 0");
  lose_power();
  EXPECT_EQ(tree_of(state_), (Tree{{"synced", "new"}, {"later", "old"}, {"read_only", "old"}}));
  supervisor().order(node::FailingDisk{true, DiskCalls::sync});
  EXPECT_EQ(run([&] { write_and_msync("synced", O_RDWR, MS_SYNC); }), "EIO");
}

TEST_F(AsOnLinux, CopiesBetweenFilesMoveTheirOffsetsAndCanBeLost) {
  compare([] {
    put_file("from", "0123456789");
    const int from = open_file("from");
    const int to = open_file("to");
    ::fsync(from);
    ::fsync(to);
    off_t in = 6;
    off_t out = 20;
    say(::sendfile(to, from, nullptr, 3));
    say(::sendfile(to, from, &in, 2));
    say(::copy_file_range(from, &in, to, &out, 100, 0));
    say(::copy_file_range(from, nullptr, to, nullptr, 100, 0));
    say(::copy_file_range(from, nullptr, to, nullptr, 100, 0));
    for (const off_t offset : {in, out, ::lseek(from, 0, SEEK_CUR), ::lseek(to, 0, SEEK_CUR)})
      say(offset);
    in = 0;
    say(::copy_file_range(from, &in, to, nullptr, 1, 99));
    say(::copy_file_range(from, &in, open_file("to", O_APPEND), nullptr, 1, 0));
    say(::sendfile(open_file("to", O_APPEND), from, &in, 1));
    say(::sendfile(to, ::open("from", O_WRONLY), &in, 1));
    say(::sendfile(to, 999, nullptr, 1));
  });
  lose_power();
  EXPECT_EQ(content_of(state_ + "/to"), "");
}

TEST_F(AsOnLinux, SpliceEmptiesAPipeIntoAFile) {
  compare([] {
    int ends[2] = {-1, -1};
    say(::pipe(ends));
    const int to = open_file("to");
    ::fsync(to);
    off_t out = 10;
    say(::splice(ends[0], nullptr, to, nullptr, 9, SPLICE_F_NONBLOCK));
    put(ends[1], "abcdef");
    say(::splice(ends[0], nullptr, to, nullptr, 2, 0));
    say(::splice(ends[0], nullptr, open_file("to", O_APPEND), nullptr, 2, 0));
    say(::splice(ends[0], nullptr, to, &out, 100, 0));
    ::close(ends[1]);
    say(::splice(ends[0], nullptr, to, nullptr, 100, 0));
    say(out);
    say(::lseek(to, 0, SEEK_CUR));
  });
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("2 writes of 6 bytes to `to`")));
}

TEST_F(AsOnLinux, SpliceMeetsAFullDiskAndLeavesTheRestInThePipe) {
  supervisor().order(node::FullDisk{true, 4});
  EXPECT_EQ(run([] {
              int ends[2] = {-1, -1};
              say(::pipe(ends));
              put(ends[1], "abcdef");
              const int to = open_file("to");
              say(::splice(ends[0], nullptr, to, nullptr, 6, 0));
              say(::splice(ends[0], nullptr, to, nullptr, 6, 0));
              std::string rest(6, ' ');
              say(::read(ends[0], rest.data(), rest.size()));
            }),
            "0 4 ENOSPC 2");
}

TEST_F(AsOnLinux, TheCallersLimitOfFileSizesHolds) {
  const std::string said = compare([] {
    const rlimit limit{5, 5};
    ::setrlimit(RLIMIT_FSIZE, &limit);
    std::signal(SIGXFSZ, [](int) { say("SIGXFSZ"); });
    const int fd = open_file("file");
    say(put(fd, "12345678"));
    say(put(fd, "9"));
    say(::ftruncate(fd, 6));
    say(::truncate("file", 6));
    say(::fallocate(fd, 0, 0, 6));
    say(::ftruncate(fd, 4));
  });
  EXPECT_THAT(said, testing::StartsWith("5 SIGXFSZ EFBIG"));
}

TEST_F(AsOnLinux, ALargeWriteArrivesWhole) {
  std::string bytes(3'500'000, '\0');
  for (std::size_t i = 0; i < bytes.size(); ++i)
    bytes[i] = static_cast<char>(i % 251);
  compare([&bytes] {
    const iovec parts[] = {{bytes.data(), 7}, {bytes.data(), 0}, {bytes.data(), bytes.size()}};
    const int fd = open_file("file");
    say(::writev(fd, parts, 3));
    say(put(open_file("file", O_APPEND), bytes));
    say(::lseek(fd, 0, SEEK_CUR));
  });
}

TEST_F(AsOnLinux, ASparseFileComesBackWithItsHoles) {
  constexpr off_t kSize = off_t{1} << 36;
  for (const char* name : {"/removed", "/cut"}) {
    const proxy::Descriptor file(open_file(state_ + name), name);
    put(file.get(), "head");
    ASSERT_EQ(::ftruncate(file.get(), kSize), 0);
  }
  ASSERT_EQ(::pwrite(open_file(state_ + "/removed"), "tail", 4, kSize / 2), 4);
  EXPECT_EQ(run([] { say(::unlink("removed") + ::truncate("cut", 0)); }), "0");
  lose_power();
  for (const char* name : {"/removed", "/cut"}) {
    EXPECT_EQ(stat_of(state_ + name).st_size, kSize);
    EXPECT_LT(stat_of(state_ + name).st_blocks, 10'000);
  }
  std::string tail(4, ' ');
  EXPECT_EQ(::pread(open_file(state_ + "/removed"), tail.data(), 4, kSize / 2), 4);
  EXPECT_EQ(tail, "tail");
  supervisor().order(node::CorruptFile{"removed"});
  EXPECT_THAT(lose_power(), Contains(HasSubstr("flipped")));
}

TEST_F(AsOnLinux, TheAttributeForSynchronousUpdatesIsNamedAsADifference) {
  run([] {
    const int attributes = FS_SYNC_FL;
    ::ioctl(open_file("file"), FS_IOC_SETFLAGS, &attributes);
  });
  EXPECT_THAT(await_report(node::DiskEffect::differed), HasSubstr("chattr +S"));
}

TEST_F(Supervised, APowerLossSaysThatItMetNoWrite) {
  run([] { put_file("../state2/data", "x"); });
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("no write at all")));
  run([] { put_file("pid", "7"); });
  supervisor().write_back();
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("no write since the cluster was formed")));
  run([] { put(open_file("data", O_DSYNC), "x"); });
  EXPECT_THAT(lose_power(), IsEmpty());
}

TEST_F(Supervised, APowerLossNamesDataThatCameFromOutside) {
  run([] {
    put_file("../state2/unsynced", "x");
    ::rename("../state2/unsynced", "unsynced");
    put_file("../state2/synced", "x");
    sync_path("../state2/synced");
    ::rename("../state2/synced", "synced");
    put_file("linked", "x");
    ::link("linked", "../state2/linked");
  });
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("`linked` with its link outside"),
                                        HasSubstr("creation of `linked`"),
                                        HasSubstr("`unsynced` from before its move")));
}

}  // namespace
}  // namespace cluster
