# SPDX-License-Identifier: Apache-2.0
"""One finding for each of the kinds zookeeper, dqlite and redis-sentinel."""
import re
import unittest

from server_kit import PASS, SERVERS, ServerCase


class ZooKeeper(ServerCase):
    def test_a_read_after_sync_is_stale_as_documented(self):
        for _ in range(3):  # the deposed leader may step down before it answers
            output = self.squall(PASS, "run", SERVERS / "zookeeper/stale_read_after_sync.yaml")
            if "as documented" in output:
                break
        self.assertRegex(output, "as documented: [^.]*stale")


class Dqlite(ServerCase):
    def test_the_go_client_repeats_a_write(self):
        self.finds("linearizable", SERVERS / "dqlite/write_twice.yaml", tries=2)


class RedisSentinel(ServerCase):
    def test_the_writes_that_a_failover_loses_are_counted(self):
        output = self.squall(PASS, "run", SERVERS / "redis-sentinel/leader_in_a_minority.yaml")
        amount = re.search(r"(\d+) of (\d+) acknowledged writes lost", output.replace(",", ""))
        self.assertTrue(amount, output)
        self.assertLess(0, int(amount[1]))
        self.assertLess(int(amount[1]), int(amount[2]))


if __name__ == "__main__":
    unittest.main()
