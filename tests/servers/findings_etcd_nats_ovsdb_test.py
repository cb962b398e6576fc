# SPDX-License-Identifier: Apache-2.0
"""The shipped kinds of unmodified servers, with the findings of docs/findings.md."""
import pathlib
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "kinds"))
from kit import PASS, ROOT  # noqa: E402
from server_kit import SERVERS, ServerCase  # noqa: E402


class Etcd(ServerCase):
    def test_acknowledged_writes_survive_a_power_loss(self):
        self.squall(PASS, "run", SERVERS / "etcd/power_loss.yaml")
        self.assertIn("linearizable", self.checks("pass"))


class EtcdFindings(ServerCase):
    def test_members_change_and_hand_over(self):
        self.squall(PASS, "run", SERVERS / "etcd/members.yaml")

    def test_writes_without_a_sync_are_lost(self):
        self.finds("linearizable", "--kind", "etcd:--unsafe-no-fsync",
                   SERVERS / "etcd/power_loss.yaml", tries=3)
        self.assertRegex(self.checks("fail")["no_stale_read"], "^Lost write.*had a power loss")

    def test_serializable_reads_are_stale(self):
        self.finds("linearizable", "--kind", "etcd:READS=serializable",
                   ROOT / "scenarios/blackbox/isolated_leader.yaml", tries=3)

    def test_a_repeated_read_index_gives_a_stale_read(self):
        self.finds("linearizable", SERVERS / "etcd/stale_read_after_pause.yaml", tries=6)

    def test_without_the_repetition_the_read_is_fresh(self):
        self.squall(PASS, "run", SERVERS / "etcd/fresh_read_after_pause.yaml")

    def test_a_lease_outlives_its_time_after_a_jump_of_the_leaders_clock(self):
        output = self.finds("locks", SERVERS / "etcd/lease_after_clock_jump.yaml", tries=2)
        self.assertIn("Lease never ends", output)

    def test_a_jump_of_a_followers_clock_does_no_harm(self):
        self.squall(PASS, "run", SERVERS / "etcd/lease_after_follower_clock_jump.yaml")


class Nats(ServerCase):
    def test_a_kill_loses_nothing(self):
        self.squall(PASS, "run", SERVERS / "nats/kill_all.yaml")

    def test_a_restarted_follower_does_not_lead(self):
        restart = ("{fault: kill, target: first+1}, restart: first+1, sleep: 30ms, "
                   "expect: {leader: one, is: first}, sleep: 500ms")
        steps = ("wait_for: {leader: stable, timeout: 30s}, sleep: 2s, "
                 "wait_for: {leader: stable, as: first, timeout: 30s}, "
                 f"repeat: {{times: 3, steps: [{restart}]}}")
        self.squall(PASS, "run", self.scenario("nats", steps, "scaled_by: 1\nworkload: {rate: 10}"))

    def test_a_power_loss_does_and_that_is_documented(self):
        output = self.finds("linearizable", SERVERS / "nats/power_loss.yaml", tries=2)
        self.assertIn("That is documented", output)

    def test_a_deposed_leader_keeps_messages_that_were_never_committed(self):
        self.finds("state_machine_safety", SERVERS / "nats/diverged_replica.yaml", tries=2)

    def test_direct_reads_are_stale(self):
        self.finds("linearizable", SERVERS / "nats/stale_direct_read.yaml", tries=2)

    def test_an_isolated_leader_serves_a_stale_read(self):
        self.finds("no_stale_read", SERVERS / "nats/stale_leader_read.yaml", tries=2)

    def test_two_swaps_from_one_revision_succeed(self):
        self.finds("linearizable", SERVERS / "nats/double_swap.yaml", tries=2)
        history = (self.folder / "runs/latest/history.jsonl").read_text()
        self.assertEqual(history.count('"swapped":true'), 2)

    def test_a_flipped_bit_on_one_follower_loses_writes(self):
        output = self.finds("no_stale_read", SERVERS / "nats/flipped_bit.yaml", tries=2)
        self.assertRegex(output, r"\.blk` has bit \d of byte \d+ flipped")


class Ovsdb(ServerCase):
    def test_a_deposed_leader_serves_a_stale_read(self):
        self.finds("linearizable", SERVERS / "ovsdb/stale_leader_read.yaml", tries=3)

    def test_a_read_that_also_writes_is_fresh(self):
        self.squall(PASS, "run", "--kind", "ovsdb", SERVERS / "ovsdb/stale_leader_read.yaml")

    def test_a_forwarded_write_takes_effect_twice(self):
        self.finds("linearizable", SERVERS / "ovsdb/write_twice.yaml", tries=2)

    def test_a_joining_server_never_starts_again(self):
        self.finds("no_crash", SERVERS / "ovsdb/power_loss_while_joining.yaml")

    def test_that_is_no_harness_error_when_the_server_is_added_later(self):
        steps = """remove: n3, parallel: [add: {nodes: n3, may_fail: true},
          {when: {event: {type: printed, text: added to configuration, by: n3}},
           fault: power_loss, target: n3, loses: all, restart_after: 0ms}], sleep: 1s"""
        self.finds("no_crash", "--simulate", self.scenario("ovsdb", steps, "seed: 1"))

    def test_a_joining_server_crashes_in_a_compaction(self):
        self.finds("no_crash", SERVERS / "ovsdb/compaction_while_joining.yaml")

    def test_a_follower_never_starts_after_a_full_disk(self):
        self.finds("no_crash", SERVERS / "ovsdb/full_disk.yaml")


if __name__ == "__main__":
    unittest.main()
