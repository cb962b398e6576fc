# SPDX-License-Identifier: Apache-2.0
"""Replicas, watches that do more, operators' work, and forbidden output. Each correct system has a
broken counterpart in the same situation."""
import json
import re
import subprocess
import unittest

from kit import FAIL, PASS, SQUALL, UNKNOWN, USAGE, mark
from server_kit import TOY, Operations

DIVERGENCES = ["entry_skipped", "healed_by_snapshot", "replayed_twice", "snapshot_drops_entry",
               "local_clock_in_state"]
LAG = "sleep: 500ms, {fault: partition, isolate: follower, duration: 600ms}, sleep: 2500ms"


def toy(plant=""):
    return f"{TOY}:OPERATED=yes" + f" PLANT={plant}" * bool(plant)


@mark(tier="all")
class Replicas(Operations):
    def test_lag_is_no_violation(self):
        self.simulate(PASS, toy(), LAG)
        self.assertRegex(json.dumps(self.check("state_machine_safety")), r"\d\d comparisons")
        self.assertIn("election_safety", self.checks("pass"))
        self.assertNotIn("last reported", self.check("state_machine_safety")["saw"])
        term = re.search(r"leader of term (\d+)", self.lines("logs"))[1]
        self.squall(PASS, "logs", "--why", f"term={term}", says=f"that it leads term {term}")

    def test_a_replica_that_never_catches_up_is_named(self):
        self.simulate(FAIL, toy("replica_stuck"), "sleep: 1s",
                      says=r"member_behind.* n2 stayed at position \d+ of \d+")

    def test_a_divergence_that_heals_names_its_replica_and_fault(self):
        self.simulate(FAIL, toy("healed_by_snapshot"), LAG)
        self.assertEqual(list(self.checks("fail")), ["state_machine_safety"])
        odd = re.search(r"follower is (n\d)", self.lines("logs"))[1]
        self.assertRegex(self.checks("fail")["state_machine_safety"],
                         rf"{odd} has diverged.*{odd} last agreed at position.*partition")
        self.squall(FAIL, "check")
        picture = json.loads(self.lines("report", "--json"))["replicas"]
        self.assertEqual(picture["lanes"], ["n1", "n2", "n3"])

    @mark(tier="default")
    def test_a_driver_that_reports_no_replica_does_not_pass(self):
        self.simulate(UNKNOWN, self.toy_with(evidence=["replicas"]), "sleep: 300ms",
                      says="no replicas were compared")

    def test_one_server_that_reports_no_replica_does_not_pass(self):
        self.simulate(UNKNOWN, toy("replica_withheld"), "sleep: 500ms",
                      says="n2 never answered `replica`")

    def test_two_leaders_of_one_term_fail(self):
        self.simulate(FAIL, toy("term_reused"),
                      "{fault: partition, isolate: leader, duration: 1s}, sleep: 1200ms")
        self.assertEqual(self.check("election_safety")["rules"], ["election_safety.two_leaders"])

    def test_the_final_check_gets_each_folder_and_decides(self):
        script = 'test $# = 3 && for f; do test -s "$f" || exit; done && echo all there; exit {}'
        for code, verdict in [(0, PASS), (1, FAIL)]:
            check = ["sh", "-c", script.replace("{}", str(code)), "sh", "{states}/journal"]
            self.simulate(verdict, self.toy_with(final_check=check), "sleep: 200ms")
            self.assertIn("all there", self.lines("logs"))
        self.simulate(UNKNOWN, self.toy_with(final_check=["no-such-tool"]), "sleep: 200ms",
                      says="no-such-tool")


class Watches(Operations):
    STEPS = ("repeat: {times: 12, steps: [sleep: 150ms, run: {action: compact, target: all}]}, "
             "{fault: delay, dst: clients, latency: 300ms, duration: 300ms}, sleep: 600ms")
    LOAD = ("workload: {type: watch, clients: 8, keys: 1, rate: 150, deletes: 40, jumps: 30, "
            "progress_requests: 30, through_proxy: true}")

    def test_deletes_jumps_progress_and_compaction_pass(self):
        self.simulate(PASS, toy(), self.STEPS, self.LOAD)
        history = (self.folder / "runs/latest/history.jsonl").read_text()
        for word in ("deleted", "compacted", "progress", "subscription"):
            self.assertIn(word, history)

    @mark(tier="all")
    def test_each_wrong_watch_fails(self):
        for plant, rule in [("delete_lost_at_compaction", "watch.missing_event"),
                            ("early_progress", "watch.early_progress"),
                            ("progress_goes_back", "watch.revision_goes_back")]:
            with self.subTest(plant):
                self.simulate(FAIL, toy(plant), self.STEPS, self.LOAD)
                self.assertEqual(self.check("watch")["rules"], [rule])

    def test_what_a_kind_lacks_is_refused(self):
        for key, says in [("deletes", "has no delete"), ("jumps", "any_revision"),
                          ("progress_requests", "progress"), ("slow_reads", "slow_reads")]:
            file = self.scenario(TOY, rest=f"workload: {{type: watch, {key}: 5}}")
            self.squall(USAGE, "validate", file, says=says)


@mark(tier="all")
class Maintenance(Operations):
    def test_a_command_is_logged_and_its_text_stays_text(self):
        self.simulate(PASS, toy(), "run: {command: [echo, '{name} $(id) <b>'], target: n3}")
        self.assertIn("run echo: n3 $(id) <b>", self.lines("logs"))

    def test_a_command_that_fails_or_hangs_accuses_nobody(self):
        self.simulate(UNKNOWN, toy(), "run: {command: [sh, -c, 'echo no luck; exit 4']}",
                      says="no luck")
        self.simulate(UNKNOWN, toy(), "run: {command: [sleep, '60'], timeout: 200ms}",
                      says="did not end in time")
        self.simulate(PASS, toy(), "run: {command: ['false'], may_fail: true}")

    def test_a_drained_server_is_restarted_unless_it_crashes(self):
        steps = "run: {action: stop, target: n2}, sleep: 300ms"
        self.simulate(PASS, toy(), steps)
        self.assertEqual(self.lines("logs", "--node", "n2").count("the toy is up"), 2)
        self.simulate(FAIL, toy("crashes_while_draining"), steps)
        self.assertIn("no_crash", self.checks("fail"))

    def test_a_leader_that_an_action_has_stopped_did_not_step_down(self):
        self.simulate(PASS, toy(),
                      "wait_for: {leader: stable}, run: {action: stop, target: leader}")
        leaders = json.loads(self.lines("logs", "--json", "--why", "leaders"))["leaders"]
        self.assertEqual(leaders[0]["end"], "maintained")

    def test_the_finish_waits_for_a_drain_that_outlasts_its_step(self):
        kind = self.toy_with(before="test ! -e journal || sleep 15",
                             actions={"stop": {"signal": "SIGTERM", "stops": True}})
        self.simulate(PASS, kind, "run: {action: stop, target: all, timeout: 1ms, may_fail: true}",
                      "finish: {timeout: 2s}")

    def test_a_server_that_never_ends_its_drain_is_killed_and_restarted(self):
        kind = self.toy_with(before="trap '' USR1", stop_timeout="1s",
                             actions={"stop": {"signal": "SIGUSR1", "stops": True}})
        self.simulate(FAIL, kind, "run: {action: stop, target: n2, timeout: 1ms, may_fail: true}",
                      "", says="no_crash.hung")
        self.assertEqual(self.lines("logs", "--node", "n2").count("the toy is up"), 2)

    def test_a_shrunk_scenario_keeps_only_the_guilty_action(self):
        steps = ("sleep: 400ms, run: compact, run: {action: snapshot, target: n2}, run: compact, "
                 "sleep: 400ms")
        self.simulate(FAIL, toy("snapshot_drops_entry"), steps, says="snapshot of n2")
        self.squall(FAIL, "shrink", "--simulate", "--confirm", 0, "s.yaml")
        small = next(self.folder.glob("runs/**/shrunk.yaml")).read_text()
        self.assertIn("snapshot", small)
        self.assertNotIn("compact", small)

    def test_mistakes_are_named(self):
        for steps, says in [("run: compcat", "has the actions compact, snapshot, stop"),
                            ("run: {target: n1}", "either 'action' or 'command'"),
                            ("recover: {by: restore}", "has no recoveries")]:
            self.squall(USAGE, "validate", self.scenario(json.dumps(toy()), steps), says=says)
        for keys, says in [({"actions": {"a": {}}}, "exactly one of"),
                           ({"actions": {"a": {"request": "a", "stops": True}}}, "only a 'signal'"),
                           ({"forbidden": [{"text": "x", "explained_by": ["kil"]}]}, "kil"),
                           ({"evidence": ["terms"]}, "leader")]:
            self.squall(USAGE, "validate", self.toy_with(**keys), says=says)


@mark(tier="all")
class ForbiddenOutput(Operations):
    RESTART = "sleep: 200ms, {fault: %s, target: n2, restart_after: 0ms}, sleep: 300ms"

    def test_only_a_listed_fault_explains_a_line(self):
        kind = self.toy_with(
            before="test ! -e journal || echo oops: digest mismatch",
            forbidden=[{"text": "digest mismatch", "explained_by": ["power_loss"]}])
        self.simulate(FAIL, kind, self.RESTART % "kill", says="n2 printed.*oops: digest mismatch")
        self.simulate(PASS, kind, self.RESTART % "power_loss")
        self.assertEqual(len(self.check("forbidden_output")["excused"]), 1)

    def test_a_fault_of_another_node_explains_a_line_only_if_it_destroys_data(self):
        kind = self.toy_with(forbidden=[{"text": "leads term 2",
                                         "explained_by": ["power_loss", "kill"]}],
                             evidence=["leader"])
        for fault, verdict in [("kill", FAIL), ("power_loss", PASS)]:
            self.simulate(verdict, kind,
                          f"sleep: 300ms, {{fault: {fault}, target: leader}}, sleep: 1s")
            self.assertIn("forbidden_output", self.checks(["pass", "fail"][verdict]))

    def test_only_a_failed_antithesis_assertion_counts(self):
        for hit, assert_type, verdict in [(False, "always", PASS), (True, "sometimes", PASS),
                                          (True, "always", FAIL)]:
            line = json.dumps({"antithesis_assert": {
                "hit": hit, "must_hit": True, "assert_type": assert_type, "condition": False,
                "message": "one leader", "location": {"file": "raft.go", "begin_line": 7}}})
            kind = self.toy_with(before=f"echo '{line}' > \"$ANTITHESIS_SDK_LOCAL_OUTPUT\"",
                                 forbidden=[{"assertion": "*"}])
            self.simulate(verdict, kind, "sleep: 100ms")
        self.assertRegex(self.checks("fail")["forbidden_output"], "'one leader', at raft.go:7")


@mark(tier="all")
class EtcdOperated(Operations):
    def test_each_action_works_and_the_replicas_agree(self):
        self.simulate(PASS, "etcd", "sleep: 200ms, run: compact, run: defragment, run: snapshot, "
                      "run: step_down, run: drain", "workload: {rate: 30}")
        self.assertLessEqual({"election_safety", "state_machine_safety"}, set(self.checks("pass")))

    def test_a_single_member_has_nothing_to_compare(self):
        self.squall(PASS, "run", "--simulate",
                    self.scenario("etcd", "put: {key: x}", "", "nodes: 2, voters: [n1]"))
        self.assertNotIn("state_machine_safety", self.checks("pass"))

    def test_a_recovery_excuses_no_divergence_and_no_loss_that_it_does_not_declare(self):
        steps = ("put: {key: x, value: '1'}, {fault: partition, isolate: n1}, sleep: 1s, "
                 "put: {key: x, value: '2', at: [n2, n3]}, "
                 "recover: {by: force_new_cluster, nodes: n1%s}, heal: all, "
                 "get: {key: x, at: n1}")
        self.simulate(FAIL, "etcd", steps % "", "")
        self.simulate(PASS, "etcd", steps % ", may_lose: true", "")
        self.assertIn("recovery", json.dumps(self.check("no_stale_read")["excused"]))


class Sweep(Operations):
    @mark(tier="all")
    def test_a_sweep_visits_the_disk_calls_of_an_action(self):
        self.scenario("etcd", "put: {key: x}, run: {action: defragment, target: n1}", "")
        self.assertIn("defragment", self.squall(PASS, "sweep", "--simulate", "s.yaml"))


class Members(Operations):
    @mark(tier="all")
    def test_a_member_leaves_and_joins_again(self):
        steps = ("sleep: 500ms, remove: n3, wait_for: {voters: [n1, n2]}, add: n3, "
                 "wait_for: {voters: [n1, n2, n3]}, {fault: kill, target: n1}, put: {key: x}")
        for kind in ("ovsdb", "zookeeper"):
            with self.subTest(kind):
                self.simulate(PASS, kind, steps, "workload: {rate: 30}")
                self.assertIn("state_machine_safety", self.checks("pass"))


@mark(tier="all")
class DefaultSoak(Operations):
    def soak(self, kind, seeds):
        return subprocess.run([SQUALL, "soak", "--simulate", "--kind", kind, "--no-shrink",
                               "--seeds", str(seeds)], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    def test_it_finds_each_divergence_that_no_client_sees(self):
        for plant in DIVERGENCES:
            with self.subTest(plant):
                done = self.soak(toy(plant), 40)
                self.assertEqual(done.returncode, FAIL, done.stdout)
                self.assertEqual(list(self.checks("fail")), ["state_machine_safety"])

    def test_the_correct_server_passes(self):
        done = self.soak(toy(), 20)
        self.assertEqual(done.returncode, PASS, done.stdout)


if __name__ == "__main__":
    unittest.main()
