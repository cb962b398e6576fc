# SPDX-License-Identifier: Apache-2.0
"""No server with a bug passes because evidence is missing, or because an excuse reaches too far."""
import json
import random
import shutil
import sys
import unittest

from kit import (FAIL, HARNESS_ERROR, PASS, ROOT, UNKNOWN, USAGE, Case, mark, needs_namespaces,
                 seed_of_commit)

sys.path.insert(0, str(ROOT / "tests/servers/designs"))
import setups  # noqa: E402

RESTART = "sleep: 300ms, {fault: kill, target: follower, restart_after: 500ms}, sleep: 1s"
LIGHT = "seed: 1\nworkload: {clients: 2, rate: 10, keys: 2}"


@needs_namespaces
@unittest.skipUnless(shutil.which("go"), "the server needs Go")
class Server(Case):
    def play(self, exit_code, kind, steps=RESTART, rest=LIGHT):
        self.squall(exit_code, "run", "--simulate", self.scenario(self.kind(**kind), steps, rest))

    def result(self):
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def breaks(self, rule, *arguments):
        self.play(FAIL, *arguments)
        self.assertIn(rule, [one for check in self.result()["checks"]
                             for one in check.get("rules", [])])

    def is_unknown(self, check, *arguments):
        self.play(UNKNOWN, *arguments)
        self.assertIn(check, self.checks("unknown"))


def elsewhere(kind):
    return kind | {"command": ["sh", "-c", 'cd "$0" && exec "$@"', "{config}", *kind["command"]]}


def with_wire(kind, **keys):
    return kind | {"wire": kind["wire"] | keys}


def with_status(kind, **keys):
    return kind | {"client": kind["client"] | {"status": kind["client"]["status"] | keys}}


MISTAKES = [
    lambda kind, dice: with_wire(kind, port=dice.choice([7001, 8000, dice.randint(1024, 6999)])),
    lambda kind, dice: with_wire(kind, port=dice.randint(1024, 6999), protocol="etcd"),
    lambda kind, dice: with_wire(kind, protocol=dice.choice(["etcd", "hashicorp", "nats",
                                                             "ovsdb"])),
    lambda kind, dice: with_wire(kind, framing=dice.choice(["grpc", "http", "net_rpc", "lines"]),
                                 encoding=dice.choice(["msgpack", "json", "gob"])),
    lambda kind, dice: with_wire(kind, first_byte=dice.randint(1, 9), protocol="hashicorp"),
    lambda kind, dice: with_wire(kind, ignore=[dice.choice(["*", "*ppend*", "*eply*"])]),
    lambda kind, dice: with_wire(kind, log_files=[dice.choice(["*.log", "wal/*", "raft.WAL"])]),
    lambda kind, dice: with_wire(kind, main_group="other"),
    lambda kind, dice: elsewhere(kind),
]


class Mistakes(Server):
    SEED, ROUNDS = 1, 1

    @mark(tier="all")
    def test_none_in_the_kind_lets_a_bug_pass(self):
        dice = random.Random(self.SEED)
        for mistake in MISTAKES * self.ROUNDS:
            setup = (f"BUG={dice.choice(['no_sync', 'no_files', 'early_reply'])} "
                     f"PEERS={dice.choice(setups.PEERS)} CLIENT={dice.choice(['http', 'lines'])}")
            kind = mistake(setups.kind(setup), dice)
            with self.subTest(setup=setup, wire=kind["wire"], command=kind["command"][0]):
                file = self.scenario(self.kind(**kind), RESTART, LIGHT)
                self.assertIn(self.exit_code("run", "--simulate", file),
                              [FAIL, UNKNOWN, HARNESS_ERROR, USAGE])


class ManyMistakes(Mistakes):
    SEED, ROUNDS = seed_of_commit(), 12


@mark(tier="all")
class Declared(Server):
    def test_a_correct_server_is_not_accused_of_its_kinds_mistake(self):
        kind = setups.kind("CLIENT=http DESIGN=forward")
        self.play(PASS, kind)
        for wrong in (with_wire(kind, protocol="etcd"), with_wire(kind, log_files=["*.log"]),
                      elsewhere(kind), with_status(kind, http="GET /state"),
                      with_status(kind, leader="head")):
            with self.subTest(wrong):
                self.is_unknown("declared_evidence", wrong)

    @mark(tier="default")
    def test_a_run_that_ends_between_two_polls_has_asked_for_the_status(self):
        keys = setups.kind("DESIGN=slow_timers")
        del keys["wire"]
        scenario = self.write("s.yaml", "version: 1\nname: s\ncluster: {nodes: 1}\nscaled_by: 1\n"
                                        "steps: [sleep: 1ms]")
        self.squall(PASS, "run", "--simulate", "--kind", self.kind(**keys), scenario)

    def test_the_files_of_the_host_are_not_the_servers(self):
        for bug in ("no_sync", "no_files"):
            kind = self.kind(**setups.kind(f"BUG={bug}"))
            self.squall(FAIL, "run", self.scenario(kind, "sleep: 100ms", LIGHT))
            self.assertIn("acknowledged_when_durable", self.checks("fail"))

    def test_a_server_that_writes_no_file_fails_unless_it_says_so(self):
        self.breaks("acknowledged_when_durable.early_ack", setups.kind("BUG=no_files"))
        self.play(PASS, setups.kind("DESIGN=no_disk"), "sleep: 500ms")


class Service(Server):
    CUT = "sleep: 300ms, {fault: partition, isolate: leader, duration: 10s}, sleep: 10s"
    # Without pre-vote, the restarted node may force an election, and the new leader repairs it.
    SKIPS = "DESIGN=forward,pre_vote SNAPSHOT=2000 BUG=skips_ahead"

    def test_a_member_catches_up_by_the_end(self):
        self.play(PASS, setups.kind("DESIGN=forward,slow_backup,one_entry SNAPSHOT=2000"))
        self.breaks("convergence.member_behind", setups.kind(self.SKIPS))

    @mark(tier="all")
    def test_a_later_election_hides_no_member_that_stayed_behind(self):
        steps = RESTART + ", sleep: 12s, {fault: blackout, restart_after: 100ms}, sleep: 1s"
        self.play(PASS, setups.kind("DESIGN=forward SNAPSHOT=2000"), steps)
        self.breaks("convergence.member_behind", setups.kind(self.SKIPS), steps)

    @mark(tier="all")
    def test_a_silent_majority_passes_only_if_the_kind_needs_all_nodes(self):
        kind = setups.kind("DESIGN=forward KIND=no_status BUG=no_failover")
        del kind["wire"]
        steps = "sleep: 300ms, " + ", ".join(
            f"{{fault: partition, isolate: {node}, duration: 10s}}, sleep: 11s"
            for node in ("n1", "n2", "n3"))
        self.is_unknown("liveness", kind, steps)
        self.breaks("liveness.unavailable", kind | {"promises": {"available": "majority"}}, steps)
        self.play(PASS, kind | {"promises": {"available": "all"}}, steps)
        self.play(PASS, kind | {"environment": {}}, steps)

    def test_no_answer_is_no_resignation(self):
        self.play(PASS, setups.kind("DESIGN=check_quorum"), self.CUT)
        self.is_unknown("liveness", setups.kind("DESIGN=check_quorum BUG=status_hangs"), self.CUT)


class Losses(Server):
    def weak(self, bugs):
        return setups.kind(f"BUG={bugs}") | {"promises": {"survives": ["failover"]}}

    def test_one_followers_loss_excuses_no_commit_without_a_quorum(self):
        # The bug needs a write at a leader that has long heard no quorum. By then the workload's
        # clients may all be waiting for a paused node.
        steps = ("put: {key: y, value: lost}, sleep: 300ms, "
                 "{fault: power_loss, target: follower, loses: all, "
                 "restart_after: 100ms}, sleep: 300ms, {fault: blackout, restart_after: 100ms}, "
                 "put: {key: x, value: old}, {fault: pause, target: followers, duration: 2s}, "
                 "sleep: 1s, "
                 "put: {key: x, value: new, at: leader, retry: false, may_fail: true, "
                 "timeout: 500ms}, sleep: 2s")
        self.play(PASS, self.weak("no_sync"), steps)
        self.breaks("commit_safety.no_quorum", self.weak("no_sync,commits_alone"), steps)

    @mark(tier="all")
    def test_one_followers_loss_excuses_no_stale_read_of_a_later_write(self):
        steps = ("put: {key: y, value: lost}, sleep: 1s, "
                 "{fault: power_loss, target: follower, loses: all, "
                 "restart_after: 100ms}, {fault: partition, id: cut, isolate: leader}, sleep: 2s, "
                 "put: {key: x, value: new}, get: {key: x, at: cut, may_fail: true, timeout: 1s}")
        for setup, verdict in ("", PASS), ("SETUP=local_reads", FAIL):
            keys = setups.kind(f"BUG=no_sync {setup}") | {"promises": {"survives": ["failover"]}}
            del keys["wire"]
            self.play(verdict, keys, steps)

    @mark(tier="all")
    def test_a_loss_excuses_nothing_while_its_node_is_down(self):
        steps = ("put: {key: x, value: old}, {fault: partition, id: cut, isolate: leader}, "
                 "sleep: 2s, put: {key: x, value: new}, "
                 "{fault: power_loss, target: leader, loses: all, restart_after: 1s}, "
                 "get: {key: x, at: cut, retry: false, may_fail: true, timeout: 500ms}")
        self.play(PASS, self.weak("no_sync"), steps)
        self.play(FAIL, setups.kind("BUG=no_sync SETUP=local_reads")
                  | {"promises": {"survives": ["failover"]}}, steps, "")


class Folders(Case):
    def test_a_scenario_of_the_users_is_not_skipped_for_its_missing_server(self):
        self.write("kind.yml", "name: mine\nspeaks: ip\ncommand: [absent]\nready: {port: 7000}\n")
        self.scenario("kind.yml", rest="")
        self.write("other.yaml", "version: 1\nname: other\nsteps: [sleep: 100ms]\n")
        self.assertIn(self.exit_code("run", "--simulate", "."), [HARNESS_ERROR, USAGE])

    def test_a_run_says_that_no_client_wrote(self):
        for rest, has_note in [("", True), ("workload: {mix: {read: 100}}", True),
                               ("workload: {}", False)]:
            self.squall(PASS, "run", "--simulate", self.scenario("squall-node", "sleep: 1s", rest))
            result = json.loads((self.folder / "runs/latest/result.json").read_text())
            self.assertEqual(result.get("no_client_writes", False), has_note, rest)
