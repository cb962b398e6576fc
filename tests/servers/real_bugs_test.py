# SPDX-License-Identifier: Apache-2.0
"""The Go server with the features of a library, and the bugs of tests/real_bugs."""
import json
import re
import shutil
import sys
import unittest

from kit import FAIL, PASS, ROOT, UNKNOWN, Case, mark, needs_namespaces

sys.path.insert(0, str(ROOT / "tests/real_bugs"))
import measure  # noqa: E402

WITHOUT_LEASES = f"{measure.LIBRARY} DESIGN=pre_vote,check_quorum"


@needs_namespaces
@unittest.skipUnless(shutil.which("go"), "the server needs Go")
class Library(Case):
    def results(self, exit_code, setup, *arguments):
        kind = measure.setups.write_kind(setup, self.folder / "kind.yaml")
        output = self.squall(exit_code, "run", "--simulate", "--json", "--kind", kind, *arguments)
        decoder = json.JSONDecoder()
        return [decoder.raw_decode(output, found.start())[0]
                for found in re.finditer(r'\{"event":"result"', output)]

    def latest(self, name):
        return (self.folder / "runs/latest" / name).read_text()

    def steps(self, *steps, cluster="nodes: 3"):
        return self.write("s.yaml", f"version: 1\nname: s\ncluster: {{{cluster}}}\n"
                                    f"steps: [{', '.join(steps)}]\n")


class Members(Library):
    def test_a_voter_that_joins_as_a_learner_is_started_and_counts_as_a_change(self):
        [result] = self.results(PASS, measure.LIBRARY, "membership/grow_three_to_five")
        self.assertIn("members.change", result["points"])

    def test_a_quorum_is_judged_after_a_change_that_no_message_shows(self):
        scenario = self.steps(
            "add: {nodes: n4, as: learner}", "add: {nodes: n5, as: learner}", "elect: n1",
            "agree: {nodes: 5}", "{fault: partition, groups: [[n1, n4, n5]]}",
            "start: {target: n1, wait: false}", "sleep: 100ms",
            cluster="nodes: 5, voters: [n1, n2, n3]")
        self.results(PASS, measure.LIBRARY, scenario)
        self.results(FAIL, f"{measure.LIBRARY} BUG=learners_commit", scenario)
        self.assertIn("commit_safety.no_quorum",
                      [rule for check in json.loads(self.latest("result.json"))["checks"]
                       for rule in check.get("rules", [])])

    def test_a_new_leaders_old_list_does_not_bring_a_removed_node_back(self):
        """The restart of n3 makes its driver's cache expire later than that of n1."""
        self.results(PASS, f"{measure.LIBRARY} SETUP=cached_members", self.steps(
            "elect: n1", "sleep: 700ms", "{fault: kill, target: n3}", "restart: n3",
            "{fault: kill, target: n2}", "remove: n2", "{fault: freeze_timers, target: n1}",
            "{fault: kill, target: n1}", "restart: n1", "put: {key: x}", "sleep: 100ms"))
        leaders_lists = [line["voters"] for line in map(json.loads, self.latest(
            "nodes/n3.jsonl").splitlines()) if "voters" in line and line["role"] == "leader"]
        self.assertEqual(leaders_lists, [["n1", "n3"]])  # so it has led with the old one

    @mark(tier="all")
    def test_each_file_on_membership_runs_or_is_listed_as_skipped(self):
        self.results(FAIL, f"{measure.LIBRARY} BUG=never_forgets_leader", "membership",
                     "--fail-fast", "--junit", "junit.xml")
        for name in "change_waits_for_a_commit", "remove_the_leader":
            self.assertIn(f"membership/{name}.yaml", (self.folder / "junit.xml").read_text())

    @mark(tier="all")
    def test_a_leader_may_give_up_a_transfer_after_its_own_election_timeout(self):
        self.results(PASS, WITHOUT_LEASES, "handover/lagging-idle")


class Leases(Library):
    FROZEN = ("elect: n1", "{fault: freeze_timers, target: [n2, n3]}")

    def test_elections_are_steered_without_a_wrong_clock(self):
        self.results(PASS, measure.LIBRARY, "guide/longer_log_is_not_newer")
        faults = [*map(json.loads, self.latest("faults.jsonl").splitlines())]
        clocks = [line for line in faults if line.get("fault") == "clock"]
        self.assertTrue(clocks)
        self.assertEqual({line["rate_ppm"] for line in clocks}, {10**6})
        self.results(FAIL, f"{measure.LIBRARY} BUG=ignores_logs", "guide/longer_log_is_not_newer")

    @mark(tier="all")
    def test_a_step_fails_only_while_no_frozen_timer_has_fired(self):
        self.results(FAIL, measure.LIBRARY,
                     self.steps(*self.FROZEN, "wait_for: {role: leader, of: n2, timeout: 1s}"))
        [result] = self.results(UNKNOWN, measure.LIBRARY, "--seed=1", self.steps(
            *self.FROZEN, "{fault: kill, target: n1}", "sleep: 400ms",
            "expect: {role: follower, of: n2}"))
        self.assertTrue(result["not_reached"])


@mark(tier="all")
class DiskContexts(Library):
    def test_a_tour_runs_again_for_each_context(self):
        tour, *others = self.results(PASS, measure.LIBRARY, "--jobs=1", "disk/tour/the_log")
        self.assertEqual({one["verdict"] for one in (tour, *others)}, {"pass"})
        names = [one["scenario"] for one in others]
        self.assertCountEqual(names, set(names))
        for call in "create", "write", "sync", "resize", "remove", "rename", "sync_folder":
            self.assertTrue([name for name in names if f" before {call} " in name], call)

    def test_the_folder_of_a_failure_repeats_it_alone(self):
        setup = f"{measure.LIBRARY} BUG=commit_ahead_of_log"
        failure = self.results(FAIL, setup, "--jobs=1", "--fail-fast", "disk/tour/the_log")[-1]
        [again] = self.results(FAIL, setup, self.folder / failure["folder"] / "scenario.yaml")
        self.assertEqual(again["rule"], failure["rule"])


def with_a_test_for_each_bug(case):
    for bug in measure.planted():
        setattr(case, f"test_{bug}", lambda self, bug=bug: self.does_harm(bug))
    return case


@mark(tier="all")
@with_a_test_for_each_bug
class Planted(Library):
    def does_harm(self, bug):
        setup, harm = measure.planted()[bug], measure.HERE / f"harm/{bug}.yaml"
        self.results(PASS, setup, harm)
        self.results(FAIL, f"{setup} BUG={bug}", harm)
        if scenario := measure.catchers()[bug]:
            self.results(FAIL, f"{setup} BUG={bug}", "--fail-fast", scenario)
