# SPDX-License-Identifier: Apache-2.0
"""What follows a failure: known lists, shrinking, issue.md and confirm."""
import os
import re
import shutil
import subprocess

from kit import FAIL, PASS, SQUALL, UNKNOWN, USAGE, mark
from server_kit import HeartbeatCase

COMPACT = "run: {action: compact, may_fail: true}, sleep: 500ms"


@mark(tier="all")
class Triage(HeartbeatCase):
    def test_a_known_failure_is_narrowed_by_options_and_faults(self):
        self.play(FAIL, "CrashesAtRestart", self.RESTART)
        run = ["run", "--simulate", "s.yaml", "--kind", "kind.yaml:SIZE=big", "--known"]
        for verdict, words in (PASS, "kill SIZE=big"), (FAIL, "pause"), (FAIL, "kill SIZE=small"):
            self.squall(verdict, *run, f"when {words}: no_crash.crashed")
        self.squall(USAGE, *run, "when kill no_crash.crashed", says="write it as in")

    def test_a_run_without_its_trigger_confirms_nothing(self):
        actions = {name: {"request": "compact"} for name in ("compact", "unused")}
        self.play(FAIL, "CompactionCrashes", COMPACT, actions=actions)
        confirm = ["confirm", "s.yaml", "--simulate", "--failed", "6/6", "--kind"]
        self.squall(PASS, *confirm, "kind.yaml:MODE=Correct")
        self.squall(UNKNOWN, *confirm, "kind.yaml:MODE=ActionFails", says="confirms nothing")

    def test_a_soak_whose_action_never_works_is_no_pass(self):
        self.play(PASS, "ActionFails", COMPACT, says="compact worked 0 of 1")
        self.write("g.yaml", "grammar: g\nscenario: {cluster: {kind: kind.yaml}, workload: {}}\n"
                             f"motif_count: 1\nmotifs: {{mine: {{steps: [{COMPACT}]}}}}")
        self.squall(UNKNOWN, "soak", "--simulate", "--seeds", 2, "g.yaml", says="never worked")

    def test_no_report_of_a_server_is_dropped_or_invented(self):
        self.play(FAIL, "AssertsInLatin1", "sleep: 1s", forbidden=[{"assertion": "*"}])
        for verdict, place in (PASS, "localhost:7001"), (FAIL, "raft.c:70:1"):
            self.play(verdict, "Says", "sleep: 1s",
                      variables={"TEXT": place + ": runtime error: index 3 out of bounds"})

    def test_the_commands_of_an_issue_repeat_the_failure_elsewhere(self):
        self.play(FAIL, "CrashesAtRestart", self.RESTART)
        self.squall(FAIL, "shrink", "runs/latest", "--shrink-for", "8s")
        issue = (self.folder / "runs/latest/issue.md").read_text()
        self.assertNotIn(str(self.folder), issue)
        reader = self.folder / "reader"
        reader.mkdir()
        for attached in "kind.yaml", "modes.py", "store.py", "driver.py":
            shutil.move(self.folder / attached, reader)
        blocks = re.findall(r"^```\w*\n(.*?)^```$", issue, re.DOTALL | re.MULTILINE)
        (reader / "shrunk.yaml").write_text(blocks[-2])
        commands = blocks[-1].replace("FIXED_BINARY", "/usr/bin/python3")
        path = os.path.dirname(SQUALL) + os.pathsep + os.environ["PATH"]
        done = subprocess.run(["sh", "-c", commands], cwd=reader, text=True, check=False,
                              capture_output=True, env={**os.environ, "PATH": path})
        self.assertEqual(done.returncode, FAIL, commands + done.stdout + done.stderr)
        self.assertIn("cannot replay the log", " ".join(done.stdout.split()))

    def test_a_whole_backup_passes_what_was_shrunk_for_a_short_one(self):
        backup = "head -n -$DROPS ../../ledger > {shared}/backup; sleep 0.5"
        kind = self.store(
            "Correct", {"DROPS": "2"}, evidence=["leader"],
            actions={"backup": {"command": ["sh", "-c", backup]}},
            recoveries={"restore": {"setup": [["cp", "{shared}/backup", "../../ledger"]]}})
        self.scenario(kind, "sleep: 500ms, clients: finish, run: backup, recover: {by: restore}",
                      "workload: {type: set, keys: 1, rate: 40}\nseed: 1", "nodes: 1")
        self.squall(FAIL, "shrink", "--simulate", "s.yaml", "--shrink-for", "10s")
        self.assertNotIn("{shared}", (self.folder / "runs/latest/issue.md").read_text())
        self.squall(PASS, "run", "--simulate", "runs/latest/shrunk.yaml", "--kind",
                    "kind.yaml:DROPS=0", "--out", "fixed")
