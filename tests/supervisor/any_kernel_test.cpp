// SPDX-License-Identifier: Apache-2.0
// What two kernels or file systems give a program must come out the same.
#include <algorithm>
#include <cstring>
#include <string>
#include <vector>

#include <dirent.h>
#include <elf.h>
#include <gmock/gmock.h>
#include <linux/rtnetlink.h>
#include <sys/socket.h>

#include "orchestrator/supervisor/code/process_code.h"
#include "orchestrator/supervisor/route_dumps.h"
#include "orchestrator/supervisor/serial/address_layout.h"
#include "orchestrator/supervisor/serial/packet_backlog.h"
#include "orchestrator/supervisor/serial/unseen_calls.h"

namespace supervisor {
namespace {

// An offline CPU has no line.
TEST(AnyKernel, each_cpu_has_its_own_backlog_of_packets) {
  std::string counters;
  for (int column = 0; column < 11; ++column)
    counters += "000000ff ";
  const std::string text = counters + "00000000 00000000\n" + counters + "0000001a 00000002\n";
  EXPECT_EQ(backlog_of(text, 0), 0U);
  EXPECT_EQ(backlog_of(text, 1), 0U);
  EXPECT_EQ(backlog_of(text, 2), 26U);
}

TEST(AnyKernel, the_initial_stack_loses_the_entries_of_later_kernels) {
  constexpr std::uint64_t kRseqSize = 27;
  std::vector<std::uint64_t> stack{1,         100, 0,         kRseqSize, 0, AT_PAGESZ, 4096,
                                   kRseqSize, 28,  AT_RANDOM, 9,         0, 0,         77};
  EXPECT_EQ(trim_auxiliary_vector(stack), 2U);
  EXPECT_THAT(stack, testing::ElementsAre(0, 0, 1, 100, 0, kRseqSize, 0, AT_PAGESZ, 4096, AT_RANDOM,
                                          9, 0, 0, 77));
  EXPECT_EQ(trim_auxiliary_vector(std::span(stack).subspan(2)), 0U);
}

TEST(AnyKernel, a_mapping_goes_into_the_highest_gap_below_the_vdso) {
  const std::string maps =
      "1000-2000 r-xp 0 0:0 1 /bin/a\n9000-a000 rw-p 0 0:0 0\nc000-d000 r-xp 0 0:0 0 [vdso]\n"
      "f0000-f1000 rw-p 0 0:0 0 [stack]\n";
  EXPECT_EQ(highest_gap(maps, 0x2000), 0xa000U);
  EXPECT_EQ(highest_gap(maps, 0x3000), 0x6000U);
  EXPECT_EQ(highest_gap(maps, 0x8000), std::nullopt);
}

std::vector<std::string> shuffled_names(std::vector<std::string> names) {
  std::vector<dirent64> entries(names.size());
  for (std::size_t i = 0; i < names.size(); ++i) {
    entries[i].d_reclen = sizeof(dirent64);
    entries[i].d_off = static_cast<off64_t>(i + 1);
    std::ranges::copy(names[i], entries[i].d_name);
  }
  shuffle_directory_entries(
      {reinterpret_cast<char*>(entries.data()), entries.size() * sizeof(dirent64)});
  EXPECT_EQ(entries.back().d_off, static_cast<off64_t>(names.size()));
  std::ranges::transform(entries, names.begin(), [](const dirent64& one) { return one.d_name; });
  return names;
}

TEST(AnyKernel, a_directory_has_one_order_that_is_not_alphabetical) {
  const std::vector<std::string> names{".", "..", "1", "2", "3", "4", "5", "6", "7", "8"};
  const std::vector<std::string> listed = shuffled_names(names);
  EXPECT_EQ(listed, shuffled_names({names.rbegin(), names.rend()}));
  EXPECT_THAT(listed, testing::UnorderedElementsAreArray(names));
  EXPECT_NE(listed, names);
}

std::string route_message(std::uint16_t type, const std::string& body) {
  return bytes_of(nlmsghdr{static_cast<std::uint32_t>(sizeof(nlmsghdr) + body.size()), type,
                           NLM_F_MULTI, 1, 0}) +
         body;
}

std::string link_message(std::initializer_list<std::uint16_t> attributes) {
  std::string body = bytes_of(ifinfomsg{});
  for (const std::uint16_t type : attributes)
    body += bytes_of(rtattr{sizeof(rtattr) + 4, type}) + "data";
  return route_message(RTM_NEWLINK, body);
}

// What the receives return if the kernel has queued these datagrams.
std::vector<std::string> gathered(const std::vector<std::string>& datagrams, std::size_t room) {
  int ends[2] = {-1, -1};
  ::socketpair(AF_UNIX, SOCK_DGRAM | SOCK_NONBLOCK, 0, ends);
  const OpenFile reader{Handle(ends[0])};
  const Handle writer(ends[1]);
  for (const std::string& datagram : datagrams)
    ::send(writer.get(), datagram.data(), datagram.size(), 0);
  std::vector<std::string> received;
  std::string buffer(room, '\0');
  for (ssize_t got = 0; (got = ::recv(reader.get(), buffer.data(), room, 0)) > 0;) {
    const std::size_t size = gather_route_dump(reader, buffer, static_cast<std::size_t>(got));
    received.push_back(buffer.substr(0, size));
  }
  return received;
}

TEST(AnyKernel, a_netlink_dump_comes_in_one_part_and_its_end_in_another) {
  const std::string link = link_message({IFLA_IFNAME, IFLA_MTU});
  const std::string newer = link_message({IFLA_IFNAME, IFLA_STATS64, IFLA_MTU, IFLA_MAX + 1});
  const std::string done = route_message(NLMSG_DONE, "zero");
  EXPECT_THAT(gathered({link + link, done}, 4096), testing::ElementsAre(link + link, done));
  EXPECT_THAT(gathered({newer, newer, done}, 4096), testing::ElementsAre(link + link, done));
  EXPECT_THAT(gathered({newer, newer, done}, newer.size()), testing::ElementsAre(link, link, done));
}

}  // namespace
}  // namespace supervisor
