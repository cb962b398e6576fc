// SPDX-License-Identifier: Apache-2.0
#include <gtest/gtest.h>

#include "orchestrator/search/shrink/guided/draft.h"
#include "orchestrator/search/shrink/tracker/tracker_report.h"

namespace search {
namespace {

TEST(PlainSteps, need_no_word_of_the_scenario_language) {
  const Tree tree = tree_from(R"(version: 1
name: x
scaled_by: 1
cluster: {kind: etcd}
workload: {type: watch, clients: 6, rate: 30, keys: 1, progress_requests: 20}
steps:
  - while_starting: [{fault: power_loss, target: n2, after: {call: sync, nth: 3}}]
  - repeat:
      times: 4
      steps:
        - {mark: old_2, nodes: leader}
        - {fault: hold, id: late, src: old_2+1, dst: old_2}
        - {fault: partition, isolate: {of: all, except: old_2}, direction: from, duration: 2s}
        - when: {event: {type: printed, text: "<b>*"}, as: actor}
          fault: kill
          target: actor
          restart_after: 0ms
        - run: compact
        - heal: late
        - wait_for: {leader: one, is_not: old_2}
        - get: {key: k, at: old_2}
        - restart: old_2
        - sleep: {min: 1s, max: 2s}
        - {fault: slow_disk, target: n1, file: raft_log, latency: 3ms}
)");
  EXPECT_EQ(plain_steps(scenario_of(tree).value()),
            "1. Start a new cluster of 3 nodes, n1 to n3.\n"
            "2. During that first start:\n"
            "    1. Cut the power of n2 (writes without an fsync may be lost) just after fsync "
            "number 3 from now, of the files that match \\*.\n"
            "3. Start again any node that is down.\n"
            "4. Start 6 clients that write keys and watch them. Watchers ask for progress "
            "notifications. They use 1 key at a time, send about 30 requests a second in all, and "
            "keep going during the next steps.\n"
            "5. Repeat 4 times:\n"
            "    1. Pick the leader, called old\\_2 below.\n"
            "    2. Until the fault ends, hold back packets from the next node after old\\_2 to "
            "old\\_2 (this fault and its nodes are called late).\n"
            "    3. Partition the network: cut off all nodes except old\\_2, but only for outbound "
            "packets. End that after 2s, but go on meanwhile.\n"
            "    4. As soon as a node logs a line with \"\\<b\\>\\*\": kill actor with SIGKILL, "
            "restart after 0ms (actor is that node).\n"
            "    5. Request the maintenance operation \"compact\" on any one node.\n"
            "    6. End the fault late.\n"
            "    7. Wait until a node other than old\\_2 leads.\n"
            "    8. The client \"clerk\" gets a value from 'k' at old\\_2.\n"
            "    9. Start old\\_2 again, if down.\n"
            "    10. Wait 1s to 2s.\n"
            "    11. Slow down the disk of n1: file raft\\_log, latency 3ms.\n"
            "6. If nothing has failed yet: end all faults, start any node that is down, and read "
            "all data.\n");
}

}  // namespace
}  // namespace search
