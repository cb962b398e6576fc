# SPDX-License-Identifier: Apache-2.0
"""The shipped kinds and the reference node, with the findings of docs/findings.md."""
import importlib.util
import pathlib
import re
import unittest

from kit import FAIL, HERE, PASS, ROOT, SQUALL, USAGE, Case, mark

SCENARIOS = ROOT / "scenarios"
LAB = SCENARIOS / "lab"
ADAPTER = pathlib.Path(SQUALL).parent.parent / "lib/squall/kinds/libraft_kind.so"
SOAK = ["soak", "--simulate", "--jobs", 1, "--no-shrink", "--kind"]
needs_libraft = unittest.skipUnless(ADAPTER.exists(), "libraft 0.15 is not installed")


class OwnRaft(Case):
    @mark(tier="all")
    def test_scenarios_and_random_runs_pass_behind_the_c_interface(self):
        suites = [SCENARIOS / name for name in ("membership", "reads", "snapshots", "transfer")]
        self.squall(PASS, "run", "--simulate", "--kind", "squall-raft", *suites)
        self.assertIn("conformance", self.checks("pass"))
        self.squall(PASS, *SOAK, "squall-raft", "--seeds", 20)

    def test_a_read_is_no_transition(self):
        self.squall(PASS, "run", "--simulate", HERE / "read_after_a_term.yaml")

    def test_the_shipped_libraries_are_deterministic(self):
        self.squall(PASS, "kinds", "--verify", says="squall-raft: two runs")


@needs_libraft
class Libraft(Case):
    def applied_only(self):
        text = ADAPTER.with_name("libraft.yaml").read_text().replace(ADAPTER.name, str(ADAPTER))
        return self.write("kind.yaml", text.replace("[roles, applied, commits]", "[applied]"))

    def test_a_suite_runs_the_scenarios_that_apply(self):
        self.squall(PASS, "run", "--simulate", "--kind", self.applied_only(),
                    SCENARIOS / "transfer/transfer.yaml", SCENARIOS / "transfer/handover.yaml",
                    LAB / "snapshot_init.yaml",
                    LAB / "snapshot_install.yaml", SCENARIOS / "membership/remove_the_leader.yaml",
                    says="skipped .*remove_the_leader")

    def test_the_example_of_the_guide_runs(self):
        guide = (ROOT / "docs/bring-your-own-raft.md").read_text()
        self.write("mine.yaml", re.search(r"name: mine\nspeaks: log[^`]*", guide)[0])
        (self.folder / "mine.so").symlink_to(ADAPTER)
        self.squall(PASS, "run", "--simulate", "--kind", "mine.yaml", LAB / "re_election.yaml")

    @mark(tier="all")
    def test_a_sole_voter_may_keep_its_term(self):
        self.squall(PASS, *SOAK, "libraft", "--nodes", 1, "--seeds", 15)

    def test_elect_does_not_apply(self):
        self.squall(USAGE, "run", "--simulate", self.scenario("libraft", "elect: n1, elect: n2"),
                    says="timers are frozen")

    def test_the_scenario_of_figure_8_fails(self):
        self.squall(FAIL, "run", "--simulate", "--kind", "libraft", "lab/figure8",
                    says="commit_safety.old_term")

    @mark(tier="all")
    def test_soak_finds_figure_8(self):
        self.squall(FAIL, *SOAK, "libraft", "--seeds", 50, "--checks", "commit_safety",
                    says="by counting its replicas")

    @mark(tier="all")
    def test_soak_finds_acknowledgements_of_other_entries(self):
        # An earlier seed may fail to converge, after the damage of Figure 8.
        self.squall(FAIL, *SOAK, "libraft", "--seeds", 60, "--keep-going", "--checks",
                    "acknowledged_when_durable", says="by counting the copy on")

    @mark(tier="all")
    def test_soak_finds_the_damage_without_reports(self):
        self.squall(FAIL, *SOAK, self.applied_only(), "--seeds", 1000, "--checks",
                    "state_machine_safety", says="first entry that differs")


@mark(load="busy")
class OnProcesses(Case):
    def test_a_rolling_upgrade_passes(self):
        self.squall(PASS, "run", HERE / "rolling_upgrade.yaml")

    @needs_libraft
    def test_libraft_agrees(self):
        self.squall(PASS, "run", "--kind", "libraft", LAB / "basic_agree.yaml")
        self.assertIn("files", self.checks("pass"))

    def test_the_reference_node_persists(self):
        self.squall(PASS, "run", "--kind", HERE / "raft.yaml", LAB / "persist1.yaml")


@mark(tier="all", load="busy")
class InPython(Case):
    def test_the_reference_node_passes_tests_of_the_lab(self):
        for name in "re_election", "fail_no_agree", "rejoin", "backup", "persist3":
            self.squall(PASS, "run", "--kind", HERE / "raft.yaml", LAB / f"{name}.yaml")

    @unittest.skipUnless(importlib.util.find_spec("pysyncobj"), "PySyncObj is not installed")
    def test_pysyncobj_forgets_its_term(self):
        self.squall(PASS, "run", self.scenario("pysyncobj", "wait_for: {leader: stable}"))
        again = "wait_for: {leader: one}, {fault: kill, target: all}, restart: all"
        file = self.scenario("pysyncobj", f"repeat: {{times: 20, steps: [{again}]}}", "")
        self.squall(FAIL, "run", file)
        self.assertRegex(self.checks("fail")["election_safety"], "both .* became leader")
