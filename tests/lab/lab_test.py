# SPDX-License-Identifier: Apache-2.0
"""The kind lab, as a student uses it."""
import os
import subprocess
import sys
import unittest.mock

from course import EDITIONS, SOURCE, lay_out
from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, USAGE, Case, mark
from mistakes import LEADS, MISTAKES

LAB = ROOT / "scenarios/lab"
OWN_PERSISTER = """package raft
import "sync"
type Persister struct { mu sync.Mutex; raftstate, snapshot []byte }
func (own *Persister) Keep(state []byte) { own.mu.Lock(); defer own.mu.Unlock(); own.Set(state) }
func (own *Persister) Set(state []byte) { own.raftstate = state }
func (rf *Raft) SaveAll(state []byte) { rf.persister.Keep(state) }
func (own *Persister) ReadRaftState() []byte { return own.raftstate }
func (own *Persister) ReadSnapshot() []byte { return nil }
"""
TESTER_WITH_HELPERS = """package raft
import "testing"
import (
    crand "crypto/rand"
    "strings"
    "6.5840/absent"
)
const letters = 20
func randstring() string { return strings.Repeat("x", letters) }
type config struct{ t testing.T; n absent.Network }
func (cfg *config) begin() { crand.Read(nil) }
"""


class LabCase(Case):
    def setUp(self):
        super().setUp()
        # Go keeps its own cache, which holds the compiled runtime.
        os.environ["GOCACHE"] = subprocess.check_output(["go", "env", "GOCACHE"], text=True).strip()
        os.environ["XDG_CACHE_HOME"] = str(self.folder / "cache")

    def run_lab(self, exit_code, scenario, *more, changes=(), year=2025, says=""):
        lay_out(self.folder / f"my {year}", year, changes)
        return self.squall(exit_code, "run", "--kind", f"lab:my {year}", LAB / f"{scenario}.yaml",
                           *more, says=says)


@mark(tier="all")
class Solutions(LabCase):
    def test_each_edition_restarts_from_its_persister(self):
        for year in EDITIONS:
            scenario = "snapshot_init" if year > 2020 else "persist1"
            self.run_lab(PASS, scenario, "--simulate", year=year, says=f"of the edition[^,]*{year}")
        self.run_lab(USAGE, "kv_speed", year=2020, says="'needs: speed' does not apply")

    @mark(load="busy")
    def test_it_builds_once_repeats_its_runs_and_leaves_the_folder_alone(self):
        folder = lay_out(self.folder / "my 2025")
        before = sorted(folder.parent.rglob("*"))
        self.run_lab(PASS, "snapshot_install_unreliable", "--simulate", says="Building")
        first = (self.folder / "runs/latest/nodes/n1.jsonl").read_text()
        timeline = " ".join(self.lines("logs").split())
        for text in ("AppendEntries {Term:", "peer starts"):
            self.assertTrue(text in timeline, text)
        output = self.run_lab(PASS, "snapshot_install_unreliable", "--simulate")
        self.assertNotIn("Building", output)
        self.assertTrue(first == (self.folder / "runs/latest/nodes/n1.jsonl").read_text())
        self.assertEqual(sorted(folder.parent.rglob("*")), before)
        self.squall(PASS, "run", "--kind", f"lab:{folder}", LAB / "persist3.yaml")
        self.squall(PASS, "soak", "--kind", f"lab:{folder.parent}", "--simulate", "--seeds", "4")

    def test_an_unfinished_solution_is_told_what_it_lacks(self):
        forgets = [("rf.persister.SaveRaftState(state)", "")]
        self.run_lab(USAGE, "persist1", changes=forgets, year=2020,
                     says="never calls the persister's Save.* has no Snapshot.* persists nothing")
        self.run_lab(PASS, "re_election", "--simulate", changes=forgets, year=2020)

    def test_a_solution_that_only_elects_passes_the_first_part(self):
        skeleton = [("\tif rf.role != leader {\n\t\treturn -1, rf.term, false",
                     "\tif true {\n\t\treturn -1, -1, true")]
        folder = lay_out(self.folder, changes=skeleton)
        self.squall(PASS, "run", "--kind", f"lab:{folder}", "--simulate", LAB, "--tag", "part_a",
                    says="3 of 3 passed")

    def test_a_compile_error_points_into_the_students_file(self):
        self.run_lab(USAGE, "count", changes=[(LEADS, "\trf.role = boss\n")],
                     says="my 2025/src/raft1/election.go:\\d+:\\d+: undefined: boss")

    def test_a_wrong_folder_is_named(self):
        scenario = LAB / "count.yaml"
        self.squall(USAGE, "run", "--kind", "lab:absent", scenario, says="no folder /.*/absent")
        self.squall(USAGE, "run", "--kind", "lab:.", scenario, says="has func Make")
        self.squall(HARNESS_ERROR, "run", "--kind", "lab", scenario, says="--kind lab:PATH")

    def test_validate_builds_nothing(self):
        lay_out(self.folder / "mine")
        self.squall(PASS, "validate", self.scenario('"lab:mine"'))
        self.assertFalse((self.folder / "cache").exists())


@mark(tier="all")
class UnusualSolutions(LabCase):
    def test_it_builds_with_gocache_in_place_of_home(self):
        with unittest.mock.patch.dict(os.environ):
            for name in ("HOME", "GOPATH", "GOMODCACHE"):
                os.environ.pop(name, None)
            self.run_lab(PASS, "basic_agree", "--simulate", says="Building")

    def test_a_node_without_snapshots_of_its_own_restarts_from_its_leaders(self):
        folder = lay_out(self.folder)
        file = self.write("s.yaml", """version: 1
name: s
cluster: {snapshot_threshold: 3, node_settings: {n3: {snapshot_threshold: 0}}}
steps: [disconnect: n3, agree: {nodes: 2, times: 8}, heal: all, agree: {nodes: 3},
        {fault: kill, target: n3, restart_after: 0ms}]
""")
        self.squall(PASS, "run", "--simulate", "--kind", f"lab:{folder}", file)

    def test_a_solution_may_insist_on_a_new_log_file(self):
        (lay_out(self.folder / "my 2025") / "own_log.go").write_text("""package raft
import "os"
func init() { if _, err := os.OpenFile("my.log", os.O_CREATE|os.O_EXCL, 0666); err != nil {
panic(err) } }
""")
        self.run_lab(PASS, "persist1", "--simulate")

    def test_a_persister_that_the_student_has_changed_is_used(self):
        changes = [("rf.persister.Save(state, rf.snapshot)", "rf.SaveAll(state)")]
        (lay_out(self.folder / "my 2023", 2023, changes) / "persister.go").write_text(OWN_PERSISTER)
        self.run_lab(PASS, "persist1", "--simulate", changes=changes, year=2023)

    def test_a_solution_may_use_the_helpers_of_the_tester(self):
        folder = lay_out(self.folder, 2023, [(LEADS, LEADS + "\t_ = randstring()\n")])
        (folder / "config.go").write_text(TESTER_WITH_HELPERS)
        self.squall(PASS, "run", "--kind", f"lab:{folder}", "--simulate", LAB / "basic_agree.yaml")

    def test_a_missing_module_is_named_with_the_remedy(self):
        (lay_out(self.folder / "my 2025") / "ids.go").write_text(
            'package raft\nimport _ "example.invalid/ids"\n')
        self.run_lab(USAGE, "count", says="example.invalid/ids.* `go mod download`")


@mark(tier="all")
class Failures(LabCase):
    def test_a_panic_has_its_message_and_line(self):
        self.run_lab(FAIL, "count", "--simulate", changes=[(LEADS, "\trf.log[7].Term++\n")],
                     says="panic: runtime error: index out of range .* at /.*/election.go:\\d+")

    def test_a_deadlock_shows_who_waits_where(self):
        self.run_lab(FAIL, "snapshot_basic", "--simulate",
                     changes=MISTAKES["applies_with_the_lock"],
                     says="is stuck: .* to send on a channel at raft.go:\\d+ applier .* "
                          "for a lock at replication.go:\\d+ takeSnapshot")

    def test_a_run_ends_although_the_terms_were_lost(self):
        folder = lay_out(self.folder, changes=MISTAKES["term_not_persisted"])
        steps = ("repeat: {times: 3, steps: [{fault: pause, target: leader, duration: 1s}, "
                 "{sleep: 1200ms}]}, {fault: blackout, restart_after: 0ms}, sleep: 1s")
        file = self.write("s.yaml", f"version: 1\nname: s\nchecks: [no_crash]\nsteps: [{steps}]\n")
        self.squall(PASS, "run", "--simulate", "--kind", f"lab:{folder}", file)
        self.assertLess((self.folder / "runs/latest/history.jsonl").read_text().count("\n"), 20)

    def test_a_failure_beyond_the_labs_network_says_so(self):
        folder = lay_out(self.folder, changes=MISTAKES["every_append_truncates"])
        steps = "{fault: duplicate, percent: 50, latency: 300ms}, sleep: 10s"
        self.squall(FAIL, "run", "--simulate", self.scenario(f'"lab:{folder}"', steps),
                    says="never delivers a request twice")


@mark(tier="all")
class Thorough(LabCase):
    def test_all_tests_of_the_raft_lab_pass(self):
        folder = lay_out(self.folder)
        self.squall(PASS, "run", "--kind", f"lab:{folder}", "--simulate", LAB, "--tag", "raft",
                    "--jobs", "2", says="28 of 28 passed")

    def test_the_key_value_service_runs_on_it(self):
        folder = lay_out(self.folder)
        self.squall(PASS, "run", "--kind", f"lab:{folder}", "--simulate", LAB / "kv_basic.yaml")

    def test_a_solution_that_spins_is_sent_to_processes(self):
        self.run_lab(HARNESS_ERROR, "count", "--simulate",
                     changes=[("time.Sleep(20 * time.Millisecond)", "")],
                     says="spins at /.*raft.go:\\d+.* without --simulate")

    @mark(load="waits")
    def test_a_data_race_fails(self):
        unlocked = [("(int, bool) {\n\trf.mu.Lock()\n\tdefer rf.mu.Unlock()\n", "(int, bool) {\n")]
        for cluster in ([], ["--simulate"]):
            self.run_lab(FAIL, "re_election", "--race", *cluster, changes=unlocked,
                         says="data race, at /.*\\.go:\\d+ and /.*\\.go:\\d+")
            self.run_lab(PASS, "persist1", "--race", *cluster)

    def test_a_soak_finds_the_mistakes_of_the_lecture(self):
        subprocess.run([sys.executable, SOURCE.parent / "mistakes.py", "lock_held_during_rpc",
                        "leads_without_a_second_look"], check=True,
                       env={**os.environ, "SQUALL": SQUALL})
