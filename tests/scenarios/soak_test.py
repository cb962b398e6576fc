# SPDX-License-Identifier: Apache-2.0
"""soak, merge, shrink and confirm, as their user runs them."""
import json
import os
import pty
import re
import select
import signal
import subprocess

from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, UNKNOWN, USAGE, Case, mark

SOAK = ["soak", "--simulate", "--jobs", "1"]
FAILING = [*SOAK, ROOT / "tests/scenarios/late_clock_grammar.yaml"]


class Terminal(Case):
    def test_the_status_is_redrawn_and_ctrl_c_prints_the_summary(self):
        ours, theirs = pty.openpty()
        self.addCleanup(os.close, ours)
        soak = subprocess.Popen([SQUALL, *SOAK, "--for", "2m"], cwd=self.folder, stdout=theirs,
                                stderr=theirs, env={"TERM": "xterm"})
        self.addCleanup(soak.kill)
        os.close(theirs)
        screen = b""

        def read_until(pattern):
            nonlocal screen
            while not re.search(pattern, screen, re.S):
                self.assertTrue(select.select([ours], [], [], 100)[0], screen)
                screen += os.read(ours, 1 << 16)

        read_until(rb"last violation: none.*\x1b\[.*[1-9]\d* seeds done")
        soak.send_signal(signal.SIGINT)
        read_until(rb"passed, 0 failed.*--resume continues")
        self.assertEqual(soak.wait(), 130)
        lines = re.sub(rb"\x1b\[[0-9;?]*[a-zA-Z]", b"", screen).decode().splitlines()
        self.assertLessEqual(max(map(len, lines)), 80)


class Signals(Case):
    @mark(load="waits")
    def test_a_failure_is_reported_if_the_signal_comes_while_its_files_are_written(self):
        grammar = self.write("g.yaml", """
            grammar: late
            scenario: {cluster: {nodes: 3}, workload: {clients: 8, rate: 1000}}
            motif_count: 1
            motifs: {a: {steps: [{sleep: 20s}, {expect: {leader: none}}]}}""")
        with subprocess.Popen([SQUALL, *SOAK, grammar, "--keep", "failed"], cwd=self.folder,
                              text=True, stdout=subprocess.PIPE) as soak:
            while soak.poll() is None and not list(self.folder.glob("runs/soak/*")):
                os.sched_yield()
            soak.terminate()
            self.assertIn("seed 1 fails", soak.stdout.read())
        self.assertEqual(soak.returncode, 143)


@mark(tier="all")
class Grammars(Case):
    def grammar(self, steps, rest=""):
        return self.write("g.yaml", f"grammar: g\nmotifs: {{a: {{steps: [{steps}]}}}}\n{rest}\n")

    @mark(tier="default")
    def test_a_kind_does_not_hide_a_misspelt_key(self):
        file = self.grammar("{fault: kill, targt: n1}", "scenario: {cluster: {kind: squall-raft}}")
        self.squall(USAGE, "validate", file, says="targ")

    def test_changes_of_the_default_grammar_that_a_release_took_stay_valid(self):
        for change in ("scenario: {workload: ~}",
                       "scenario: {cluster: {election_timeout: {min: 0.27T, max: 1T}}}",
                       "rules: {strike: {sleep: 1T}, related: {sleep: 1T}, outage: {sleep: 1T}}"):
            file = self.write("g.yaml", f"grammar: g\nextends: default\n{change}\n")
            self.squall(PASS, *SOAK, file, "--seeds", 10)

    def test_the_option_faults_also_limits_steps_that_use_a_fault(self):
        self.squall(PASS, *SOAK, "--faults", "kill", "--seeds", 15, "--keep", "always")
        faults = [file.read_text() for file in self.folder.glob("runs/soak/*/faults.jsonl")]
        self.assertEqual(len(faults), 15)
        self.assertNotIn("freeze_timers", "".join(faults))

    def test_faults_that_the_kind_lacks_are_refused(self):
        kind = self.kind(speaks="maelstrom", command=["cat"])
        self.squall(USAGE, "soak", "--kind", kind, "--faults", "membership", says="none of these")

    @mark(tier="default")
    def test_a_list_of_one_node_is_a_minority(self):
        self.squall(PASS, *SOAK, self.grammar("{fault: kill, target: [n1]}"), "--seeds", 1,
                    says="[3-6] restarts")

    def test_rules_cannot_expand_without_a_limit(self):
        rules = "".join(f", r{i + 1}: [{f'$r{i}, ' * 10}]" for i in range(9))
        self.squall(USAGE, "validate", self.grammar("$r9", f"rules: {{r0: {{sleep: 1ms}}{rules}}}"),
                    says="expand to more than")

    def test_a_rare_mistake_does_not_cost_the_verdict(self):
        file = self.grammar("{fault: kill, target: n5}, expect: {role: leader, of: n1}",
                            "scenario: {cluster: {nodes: {one_of: [{weight: 60, value: 5}, 3]}}}")
        self.squall(FAIL, *SOAK, file, "--keep-going", "--keep", "never", "--seeds", 300,
                    says=r"'n5'.*\(seed \d+\)")


class Campaigns(Case):
    def test_merge_refuses_shards_of_different_lengths(self):
        self.squall(PASS, *SOAK, "--seeds", 4, "--shard", "1/2")
        self.squall(PASS, *SOAK, "--seeds", 2, "--shard", "2/2")
        self.squall(USAGE, "merge", "runs", says="number of shards or seeds")

    @mark(tier="all")
    def test_a_failure_survives_a_new_soak_and_a_damaged_file(self):
        self.squall(FAIL, *FAILING, "--no-shrink")
        self.squall(FAIL, *FAILING, "--no-shrink")
        file, = self.folder.glob("runs/*.old")
        self.squall(FAIL, "merge", file)
        file.write_text(file.read_text().replace('"fail"', '"fall"'))
        self.squall(USAGE, "merge", file, says="groups are impossible")

    def test_no_soak_overwrites_the_record_of_another(self):
        for seeds in 4, 3, 2:
            self.squall(PASS, *SOAK, "--seeds", seeds)
        self.squall(PASS, *SOAK, "--seeds", 5, "--resume")
        seeds = {file.name.partition(".")[2]: json.loads(file.read_text())["seeds"]
                 for file in self.folder.glob("runs/campaign*")}
        self.assertEqual(seeds, {"json.old": 4, "json.2.old": 3, "json": 5})
        self.squall(PASS, "merge", "runs")

    def test_a_wrong_path_shows_before_the_first_seed(self):
        self.assertNotIn("seed", self.squall(HARNESS_ERROR, *FAILING, "--coverage", "."))

    @mark(tier="all")
    def test_an_unknown_verdict_has_a_reason(self):
        kind = self.kind(speaks="log", library="builtin")
        self.squall(UNKNOWN, *SOAK, "--kind", kind, "--checks", "conformance", "--seeds", 1,
                    says="none of the chosen checks applies")

    @mark(tier="all")
    def test_resume_shrinks_and_later_commands_stay_in_the_simulator(self):
        briefly = "--shrink-for", "1ms", "--confirm", 0
        self.squall(FAIL, *FAILING, "--no-shrink")
        self.squall(FAIL, *FAILING, "--resume", *briefly)
        shrunk, = self.folder.glob("runs/soak/*/shrunk.yaml")
        self.squall(USAGE, "confirm", shrunk, says="give --failed")  # it had no time for a rate
        shrunk.write_text("# It fails in 3 of 20 simulated runs.\n" + shrunk.read_text())
        self.squall(FAIL, "confirm", shrunk, "--failed", "9/20", says="9 of 20 simulated runs")
        self.squall(FAIL, "shrink", shrunk.parent, *briefly, says=r"shrunk: \S+ run --simulate")
        shrunk.write_text(re.sub(r"\d+ of 20 simulated runs", "0 of 3 runs on processes",
                                 shrunk.read_text()))
        self.squall(USAGE, "confirm", shrunk, says="would prove nothing")
