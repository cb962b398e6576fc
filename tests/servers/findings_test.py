# SPDX-License-Identifier: Apache-2.0
"""The shipped kinds of unmodified servers, with the findings of docs/findings.md."""
import shutil
import subprocess

from kit import FAIL, PASS, ROOT, SQUALL, Case, mark, needs_namespaces
from server_kit import HAS_OWN_ROOT, HERE, SERVERS, ClockCase, needs_debians_etcd, provide_consul

# What squall says of each finding, so that another failure does not pass for it.
SIGNS = {
    "consul/own_vote_twice.yaml": "fail election_safety.no_quorum",
    "consul/swapped_addresses.yaml": "fail expectations.unmet",
    "dqlite/damaged_segment.yaml": "fail no_stale_read.* with no value",
    "dqlite/write_twice.yaml": "fail linearizable",
    "etcd/ack_from_page_cache.yaml": "fail acknowledged_when_dur.* fail no_stale_read",
    "etcd/delete_lost_at_compaction.yaml": "fail watch.missing_event.* got a delete",
    "etcd/early_progress.yaml": "fail watch.early_progress",
    "etcd/power_loss_at_first_start.yaml": "fail no_crash.*snap/db. was not synced",
    "etcd/progress_before_start.yaml": "fail watch.* revisions went back",
    "etcd/range_at_compacted_revision.yaml": "fail state_machine_safety.replicas_differ",
    "etcd/watch_across_snapshot.yaml": "fail watch.repeated_event.* on the same stream",
    "etcd/lease_after_clock_jump.yaml": "fail locks.* Lease never ends",
    "etcd/lease_after_stalled_disk.yaml": "fail locks.* Lease ends early",
    "etcd/stale_read_after_pause.yaml": "fail no_stale_read.* Stale read",
    "etcd/stop_after_a_peer_moved.yaml": "fail no_crash.hung",
    "nats/diverged_replica.yaml": "fail state_machine_safety.replicas_differ",
    "nats/double_swap.yaml": "fail linearizable",
    "nats/failed_write.yaml": "fail watch.* Watchers disagree",
    "nats/flipped_bit.yaml": r"^(?=.*fail acknowledged_writes_survive).*\.blk` has bit \d of byte",
    "nats/overlapping_changes.yaml": "fail configuration_changes.too_early",
    "nats/power_loss.yaml": "fail acknowledged_writes_survive.lost_write.* That is documented",
    "nats/stale_direct_read.yaml": "fail no_stale_read.* Stale read",
    "nats/stale_leader_read.yaml": "fail no_stale_read.* Stale read",
    "ovsdb/ack_after_truncation.yaml": "fail acknowledged_when_durable.early_ack",
    "ovsdb/compaction_while_joining.yaml": "fail no_crash.* SIGSEGV.*compacting",
    "ovsdb/flipped_bit.yaml": "fail leader_completeness.* flipped.* fail no_stale_read",
    "ovsdb/full_disk.yaml": "fail no_crash.* error reading record",
    "ovsdb/power_loss_while_joining.yaml": "fail no_crash.* does not belong to cluster",
    "ovsdb/stale_leader_read.yaml": "fail no_stale_read.* Stale read",
    "ovsdb/truncated_leader.yaml": "fail no_crash.* assertion raft->commit_index",
    "ovsdb/write_twice.yaml": "fail linearizable",
    "redis-sentinel/lookups_hang.yaml": "fail expectations.unmet.* Expected: .*switch-master",
    "zookeeper/hole_after_disk_error.yaml": "fail forbidden_output.* set.lost_on_node",
    "zookeeper/power_loss_before_snapshot_sync.yaml": "fail no_crash.* No snapshot found",
    "nats/set_power_loss.yaml": r"as documented: [1-9][\d,]* of [\d,]+ acknowledged writes lost",
    "redis-sentinel/leader_in_a_minority.yaml": r" ([1-9][\d,]*) of (?!\1 )\S+ acknowledged writes",
    "zookeeper/stale_read_after_sync.yaml": "as documented: [^.]*stale",
}


@mark(tier="all")
class Shipped(ClockCase):
    """Has a case for each scenario in scenarios/servers that Debian's versions can run."""

    def play(self, path):
        if path.parent.name == "consul":
            provide_consul(self)
        kind = subprocess.run([SQUALL, "kinds", path.parent.name], text=True,
                              stdout=subprocess.PIPE).stdout
        if "not here" in kind:
            self.skipTest(f"{path.parent.name} is not installed")
        if "etcdctl" in path.read_text() and not shutil.which("etcdctl"):
            self.skipTest("etcd-client is not installed")
        needs_names = "PEERS=names" in path.read_text() or "address:" in path.read_text()
        if needs_names and not HAS_OWN_ROOT:
            self.skipTest("a chroot gives a node no host names")
        name = str(path.relative_to(SERVERS))
        if "known_bug" in path.read_text():
            self.squall(FAIL, "run", "--simulate", path, says=SIGNS[name])
        else:
            self.squall(PASS, "run", "--simulate", path, says=SIGNS.get(name, ""))


for shipped in SERVERS.glob("*/*.yaml"):
    if "needs_newer_version" not in shipped.read_text():
        setattr(Shipped, f"test_{shipped.parent.name}_{shipped.stem}",
                lambda case, path=shipped: case.play(path))


@mark(tier="all")
class Variants(ClockCase):
    def finds(self, check, *arguments):
        self.squall(FAIL, "run", "--simulate", *arguments)
        self.assertIn(check, self.checks("fail"))

    def test_etcd_loses_writes_without_a_sync(self):
        self.finds("linearizable", "--kind", "etcd:--unsafe-no-fsync",
                   SERVERS / "etcd/power_loss.yaml")
        self.assertRegex(self.checks("fail")["no_stale_read"], "^Lost write.*had a power loss")

    def test_serializable_reads_of_etcd_are_stale(self):
        self.finds("linearizable", "--kind", "etcd:READS=serializable",
                   ROOT / "scenarios/blackbox/isolated_leader.yaml")

    def test_a_read_of_ovsdb_that_also_writes_is_fresh(self):
        self.squall(PASS, "run", "--simulate", "--kind", "ovsdb",
                    SERVERS / "ovsdb/stale_leader_read.yaml")

    def test_the_crash_of_an_ovsdb_that_is_added_later_is_no_harness_error(self):
        steps = """remove: n3, parallel: [add: {nodes: n3, may_fail: true},
          {when: {event: {type: printed, text: added to configuration, by: n3}},
           fault: power_loss, target: n3, loses: all, restart_after: 0ms}], sleep: 1s"""
        self.finds("no_crash", self.scenario("ovsdb", steps, "seed: 1"))

    @needs_debians_etcd
    def test_a_generated_scenario_meets_the_stale_read_of_the_readme(self):
        self.finds("no_stale_read", HERE / "generated_stale_read.yaml")


@mark(tier="all", load="waits")
@needs_namespaces
class InRealTime(Case):
    """Each shipped kind works outside the simulator too. None of these depends on luck."""

    @mark(tier="default")
    def test_etcd_survives_a_power_loss(self):
        self.squall(PASS, "run", SERVERS / "etcd/power_loss.yaml")
        self.assertIn("linearizable", self.checks("pass"))

    @mark(load="busy")
    def test_etcd_changes_members_and_hands_over(self):
        self.squall(PASS, "run", SERVERS / "etcd/members.yaml")

    def test_a_restarted_follower_of_nats_does_not_lead(self):
        restart = ("{fault: kill, target: first+1}, restart: first+1, sleep: 30ms, "
                   "expect: {leader: one, is: first}, sleep: 500ms")
        steps = ("wait_for: {leader: stable, timeout: 30s}, sleep: 2s, "
                 "wait_for: {leader: stable, as: first, timeout: 30s}, "
                 f"repeat: {{times: 3, steps: [{restart}]}}")
        self.squall(PASS, "run", self.scenario("nats", steps, "scaled_by: 1\nworkload: {rate: 10}"))

    def test_ovsdb_never_starts_after_a_full_disk(self):
        self.squall(FAIL, "run", SERVERS / "ovsdb/full_disk.yaml")
        self.assertIn("no_crash", self.checks("fail"))

    @mark(load="busy")
    def test_the_other_kinds_serve(self):
        for kind in ("dqlite", "redis-sentinel", "zookeeper"):
            with self.subTest(kind):
                self.squall(PASS, "run", self.scenario(kind, "put: {key: x}, get: {key: x}", ""))
