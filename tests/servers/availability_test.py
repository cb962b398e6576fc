# SPDX-License-Identifier: Apache-2.0
"""Who owes service, and when. Each broken store has a correct one beside it."""
import json

from kit import FAIL, PASS, UNKNOWN, mark
from server_kit import HeartbeatCase

LEADER_DIES = "sleep: 1s, {fault: kill, target: leader}, sleep: 14s"
CURE = "{fault: blackout, restart_after: 0ms}, sleep: 1s"
WATCH = "workload: {type: watch, keys: 1, rate: 20}"
SLOW_ACTION = "run: {action: compact, target: all, timeout: 900ms, may_fail: true}"


@mark(tier="all")
class Failover(HeartbeatCase):
    def longest_outage(self):
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        return result["longest_outage"]

    def test_a_majority_owes_service(self):
        self.play(PASS, "Correct", LEADER_DIES)
        # The failover is so short that it may fall between two requests.
        self.assertLess(self.longest_outage()["seconds"], 1)
        self.breaks("liveness.unavailable", "NoFailover", LEADER_DIES)
        self.assertGreater(self.longest_outage()["seconds"], 13)
        self.assertEqual(self.longest_outage()["fault"], "kill of n1")

    def test_a_kind_may_promise_that_a_leader_resigns(self):
        steps = "sleep: 1s, {fault: partition, isolate: n1}, sleep: 6s"
        self.play(PASS, "Correct", steps, promises={"leader_resigns": True})
        self.play(PASS, "NeverResigns", steps)
        self.breaks("liveness.leader_stays", "NeverResigns", steps,
                    promises={"leader_resigns": True})

    def test_a_kind_may_promise_less(self):
        self.play(PASS, "NoFailover", LEADER_DIES, promises={"available": "all"},
                  says=r"longest outage: 1\d\.\d s")


@mark(tier="all")
class Outages(HeartbeatCase):
    def test_a_measured_failover_is_a_promise(self):
        def run(verdict, mode, scale):
            file = self.folder / self.store(mode, evidence=["replicas"])
            keys = json.loads(file.read_text())
            del keys["time_scale"]
            steps = "sleep: 1s, {fault: kill, target: n1}, sleep: 30s"
            self.simulate(verdict, self.kind(**keys), steps,
                          f"{self.FEW_REQUESTS}\ntime_limit: 10m\n{scale}")
            return (self.folder / "runs/latest/scenario.yaml").read_text()

        self.assertIn("fails_over: true", run(PASS, "Correct", "needs: [time_scale]"))
        run(FAIL, "NoFailover", "fails_over: true")
        run(UNKNOWN, "NoFailover", "scaled_by: 1")

    def test_nobody_owes_service_without_a_quorum(self):
        self.play(PASS, "Correct", "sleep: 1s, {fault: partition, isolate: all}, sleep: 14s")
        self.breaks("liveness.unavailable", "NeedsAllNodes",
                    "sleep: 1s, {fault: partition, isolate: follower}, sleep: 14s")

    def test_a_few_writes_that_end_at_absent_nodes_are_no_outage(self):
        def run(verdict, mode, load, says):
            rest = f"workload: {{keys: 2, give_up_after: 900ms, {load}}}\nseed: 9"
            steps = "{fault: pause, target: [n1, n2]}, sleep: 30s"
            self.squall(verdict, "run", "--simulate",
                        self.scenario(self.store(mode), steps, rest, "nodes: 5"), says=says)

        run(PASS, "OnlyTheLeaderServes", "clients: 200, rate: 1.5, mix: {put: 100}", "")
        run(FAIL, "SuccessorOnlyReads", "clients: 8, rate: 10, mix: {read: 50, put: 50}",
            "no write succeeded")
        run(FAIL, "NoFailover", "clients: 8, rate: 10, mix: {put: 100}", "liveness.unavailable")

    def test_a_stated_timer_extends_the_grace_by_no_more(self):
        timer = {"recovers_within": "13s"}
        self.breaks("liveness.unavailable", "SlowFailover", LEADER_DIES)
        self.play(PASS, "SlowFailover", LEADER_DIES + ", sleep: 4s", promises=timer)
        self.breaks("liveness.unavailable", "NoFailover", LEADER_DIES + ", sleep: 4s",
                    promises=timer)

    def test_small_delays_instant_actions_and_empty_polls_excuse_nothing(self):
        steps = ("{fault: delay, latency: 1ms}, "
                 "repeat: {times: 3, steps: [sleep: 5s, run: compact]}, " + CURE)
        self.play(PASS, "Correct", steps, WATCH)
        self.breaks("liveness.unavailable", "Wedged", steps, WATCH)

    def test_partial_service_fails(self):
        self.breaks("liveness.unavailable", "ReadOnly", "sleep: 15s, " + CURE)
        self.breaks("liveness.mostly_fails", "MostlyFails", self.RESTART + ", sleep: 25s",
                    "workload: {rate: 60, mix: {put: 100}, give_up_after: 900ms}")
        self.breaks("liveness.endless_elections", "EndlessElections",
                    "{fault: partition, isolate: leader, duration: 1s}, sleep: 20s")
        self.breaks("watch.silent", "WatchStalls", "sleep: 8s, " + CURE, WATCH)

    def test_an_action_excuses_only_the_time_that_it_takes(self):
        self.play(PASS, "SlowAction", f"sleep: 1s, {SLOW_ACTION}, sleep: 28s")
        self.breaks("liveness.unavailable", "SlowActionWedges",
                    f"sleep: 1s, {SLOW_ACTION}, sleep: 28s")

    def test_the_default_soak_finds_what_never_recovers(self):
        soak = ["soak", "--simulate", "--no-shrink", "--kind"]
        self.squall(PASS, *soak, self.store("Correct"), "--seeds", 5,
                    says="seconds to recover, median/worst")
        soak[1:1] = ["--seeds", 30]  # the first failure ends it
        self.squall(FAIL, *soak, self.store("NoFailover"), says="liveness.unavailable")
        self.squall(FAIL, *soak, self.store("NeverCatchesUp"), says="convergence.member_behind")


@mark(tier="all")
class Rejoining(HeartbeatCase):
    def test_a_member_serves_and_catches_up(self):
        steps = "sleep: 2s, " + self.RESTART
        self.play(PASS, "Correct", steps)
        self.breaks("convergence.member_behind", "NeverCatchesUp", steps)
        self.breaks("convergence.member_down", "DeadFollower", steps)
        self.breaks("convergence.members_differ", "ForgetsMember", steps)
        self.breaks("convergence.members_differ", "KnowsOnlyItself", steps)

    def test_member_lists_are_compared_before_the_end(self):
        self.play(PASS, "ForgetsMemberOnce", "sleep: 8s")
        self.breaks("convergence.members_differ", "ForgetsMemberOnce",
                    f"sleep: 1s, {self.RESTART}, sleep: 10s, {self.RESTART}")

    def test_a_survived_disk_error_excuses_no_later_segfault(self):
        error = "{fault: disk_error, target: n2, calls: sync, nth: 1, duration: 1s}, sleep: 5s"
        self.play(PASS, "SurvivesDiskErrors", error)
        self.breaks("no_crash.crashed", "SurvivesDiskErrors",
                    error + ", run: {action: compact, target: n2, may_fail: true, timeout: 1s}")

    def test_one_late_answer_does_not_excuse_a_later_hang(self):
        steps = "put: {key: x}, {fault: blackout, restart_after: 0ms}, sleep: 2s"
        self.play(UNKNOWN, "Slow", steps, load="", says="still catching up")
        self.play(FAIL, "LateOnceThenHangs", steps, load="")

    def test_a_final_read_that_is_aborted_is_tried_again(self):
        steps = "sleep: 2s, {fault: kill, target: n3}, sleep: 1s"
        keys = {"workloads": ["transactions"],
                "load": "workload: {type: transactions, clients: 1, rate: 10}"}
        self.play(PASS, "Conflicts", steps, variables={"CONFLICTS": "2"}, **keys)
        self.breaks("convergence.member_down", "Conflicts", steps, variables={"CONFLICTS": "99999"},
                    **keys)

    def test_a_member_starts_and_stops_in_time(self):
        stop = "sleep: 1s, {fault: terminate, target: n3, restart_after: 0ms}, sleep: 1s"
        self.play(PASS, "Correct", stop, stop_timeout="2s")
        self.breaks("no_crash.hung", "HangsAtStop", stop, stop_timeout="2s")
        self.assertRegex((self.folder / "runs/latest/nodes/n3.stacks").read_text(),
                         "(?s)^In its shutdown.*nanosleep")
        self.breaks("no_crash.crashed", "PanicsAtStop", stop)
        self.breaks("no_crash.hung_at_start", "HangsAtRestart", self.RESTART)

    def test_replicas_count_only_after_the_last_fault(self):
        for verdict, mode in ((FAIL, "Diverges"), (UNKNOWN, "ReplicaUnreadable"),
                              (UNKNOWN, "ConstantDigest"), (UNKNOWN, "NeverApplies")):
            self.play(verdict, mode, "sleep: 2s, " + self.RESTART)

    def test_a_change_that_cannot_be_seen_is_no_failure(self):
        steps, keys = "sleep: 1s, remove: n3", {"serves": ["members"]}
        self.play(UNKNOWN, "IgnoresChanges", steps, says="names no `voters`", **keys)
        self.play(FAIL, "IgnoresChanges", steps, variables={"VOTERS": "1"}, **keys)
