// SPDX-License-Identifier: Apache-2.0
// Writes and syncs through io_submit, as a real process feels them.
#include <algorithm>
#include <array>

#include <fcntl.h>
#include <linux/aio_abi.h>
#include <sys/syscall.h>
#include <sys/uio.h>
#include <unistd.h>

#include "tests/supervisor/supervised.h"

namespace cluster {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;

iocb write_block_of(int fd, std::string_view bytes, off_t offset = 0, int flags = 0) {
  iocb block{};
  block.aio_lio_opcode = IOCB_CMD_PWRITE;
  block.aio_fildes = static_cast<std::uint32_t>(fd);
  block.aio_buf = reinterpret_cast<std::uintptr_t>(bytes.data());
  block.aio_nbytes = bytes.size();
  block.aio_offset = offset;
  block.aio_rw_flags = flags;
  return block;
}

iocb sync_block_of(int fd) {
  iocb block = write_block_of(fd, {});
  block.aio_lio_opcode = IOCB_CMD_FDSYNC;
  return block;
}

// Says the error of the call, or the result of each block.
void submit_blocks(std::vector<iocb> blocks) {
  aio_context_t context = 0;
  ::syscall(SYS_io_setup, blocks.size(), &context);
  std::vector<iocb*> pointers;
  for (iocb& block : blocks) {
    block.aio_data = pointers.size();
    pointers.push_back(&block);
  }
  if (::syscall(SYS_io_submit, context, pointers.size(), pointers.data()) < 0) return say(-1);
  std::vector<io_event> events(blocks.size());
  ::syscall(SYS_io_getevents, context, events.size(), events.size(), events.data(), nullptr);
  std::ranges::sort(events, {}, &io_event::data);
  for (const io_event& event : events)
    say(std::to_string(event.res));
}

class Submitted : public Supervised {
 protected:
  void SetUp() override {
    Supervised::SetUp();
    if (IsSkipped()) return;
    // Without the feature, the error is another one.
    if (::syscall(SYS_io_setup, 0, nullptr) < 0 && errno != EFAULT) GTEST_SKIP() << "no io_setup";
    for (const char* name : {"/a", "/b"})
      put_file(state_ + name, "old");
  }
};

TEST_F(Submitted, AnUnsyncedWriteIsLost) {
  EXPECT_EQ(run([] { submit_blocks({write_block_of(open_file("a"), "newer")}); }), "5");
  EXPECT_EQ(content_of(state_ + "/a"), "newer");
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("to `a` was not synced")));
  EXPECT_EQ(content_of(state_ + "/a"), "old");
}

TEST_F(Submitted, EachWayToSyncKeepsItsOwnFileAlone) {
  EXPECT_EQ(run([] {
              const int later = open_file("later");
              submit_blocks({write_block_of(open_file("flag"), "1", 0, RWF_DSYNC),
                             write_block_of(open_file("opened", O_DSYNC), "22"),
                             write_block_of(later, "333"), sync_block_of(later),
                             write_block_of(later, "4444"), write_block_of(open_file("a"), "new")});
            }),
            "1 2 3 0 4 3");
  lose_power();
  EXPECT_EQ(tree_of(state_),
            (Tree{{"a", "old"}, {"b", "old"}, {"flag", "1"}, {"later", "333"}, {"opened", "22"}}));
}

TEST_F(Submitted, ADirectWriteOfSeveralBuffersIsDurableOnlyWithASync) {
  const std::string said = run([] {
    alignas(4096) static std::array<char, 8192> pages;
    pages.fill('x');
    const std::array<iovec, 2> parts{{{pages.data(), 4096}, {&pages[4096], 4096}}};
    for (const auto& [name, flags] : {std::pair("a", O_DSYNC), std::pair("b", 0)}) {
      const int fd = open_file(name, O_DIRECT | flags);
      if (fd < 0) return say("unavailable");
      iocb block = write_block_of(fd, {reinterpret_cast<const char*>(parts.data()), parts.size()});
      block.aio_lio_opcode = IOCB_CMD_PWRITEV;
      submit_blocks({block});
    }
  });
  if (said == "unavailable") GTEST_SKIP() << "this file system has no O_DIRECT";
  EXPECT_EQ(said, "8192 8192");
  lose_power();
  EXPECT_EQ(tree_of(state_), (Tree{{"a", std::string(8192, 'x')}, {"b", "old"}}));
}

TEST_F(Submitted, AnAppendHappensOnceAndIsSpared) {
  EXPECT_EQ(run([] { submit_blocks({write_block_of(open_file("a", O_APPEND), "er")}); }), "2");
  EXPECT_THAT(lose_power(), ElementsAre(HasSubstr("`a` by appending through io_submit")));
  EXPECT_EQ(content_of(state_ + "/a"), "older");
}

TEST_F(Submitted, AFailedWriteChangesNothingAndIsKnownToDifferFromLinux) {
  supervisor().order(node::FailingDisk{true, node::DiskCalls::write});
  EXPECT_EQ(run([] { submit_blocks({write_block_of(open_file("a"), "new")}); }), "EIO");
  EXPECT_THAT(await_report(node::DiskEffect::differed), HasSubstr("in the completion"));
  EXPECT_EQ(content_of(state_ + "/a"), "old");
}

TEST_F(Submitted, AFullDiskTakesNoMoreThanItsRoom) {
  supervisor().order(node::FullDisk{true, 2});
  EXPECT_EQ(run([] { submit_blocks({write_block_of(open_file("a"), "12345", 3)}); }), "ENOSPC");
  EXPECT_EQ(content_of(state_ + "/a"), "old12");
}

TEST_F(Submitted, AHeldCallGoesOnAtTheBlockThatWaited) {
  supervisor().order(
      node::FailingDisk{true, node::DiskCalls::write, 3});  // a repetition would fail
  supervisor().order(node::SlowDisk{.active = true, .calls = node::DiskCalls::sync, .file = "b"});
  Child child(&supervisor(), state_, [] {
    submit_blocks({write_block_of(open_file("a"), "one", 0, RWF_DSYNC),
                   write_block_of(open_file("b"), "two", 0, RWF_DSYNC)});
  });
  EXPECT_THAT(await_report(node::DiskEffect::delayed), HasSubstr("`b`"));
  supervisor().order(node::SlowDisk{});
  EXPECT_EQ(child.words(), "3 3");
  lose_power();
  EXPECT_EQ(tree_of(state_), (Tree{{"a", "one"}, {"b", "two"}}));
}

}  // namespace
}  // namespace cluster
