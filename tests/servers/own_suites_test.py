# SPDX-License-Identifier: Apache-2.0
"""A team's suite of pytest or Go runs from its project, and has a result for each test."""
import json
import shutil
import subprocess
import xml.etree.ElementTree as ElementTree

from kit import FAIL, HERE, PASS, SQUALL, needs_namespaces
from server_kit import CounterCase

GRAMMAR = """grammar: one restart
scenario: {cluster: {nodes: 3}}
motif_count: 1
motifs:
  crash: {steps: [{sleep: 3s}, {fault: kill, target: n1, restart_after: 2s}, {sleep: 3s}]}
"""
PYTEST = "/usr/bin/python3 -m pytest"


@needs_namespaces
class Suites(CounterCase):
    def setUp(self):
        super().setUp()
        shutil.copytree(HERE.parent / "servers/project", self.folder, dirs_exist_ok=True)
        self.write("g.yaml", GRAMMAR)
        self.write("old.xml", '<testsuite><testcase name="old"><failure/></testcase></testsuite>')
        self.counter(forgets=True)

    def tree(self):
        return {path: path.read_bytes() for path in self.folder.rglob("*")
                if path.is_file() and "runs" not in path.parts}

    def finds_two_groups(self, command, *names):
        before = self.tree()
        done = subprocess.run(
            [SQUALL, "soak", "--simulate", "g.yaml", "--kind", "kind.yaml", "--seeds", "1",
             "--no-shrink", "--json", "--junit", "runs/r.xml", "--test", command],
            cwd=self.folder, text=True, capture_output=True, check=False)
        self.assertEqual(done.returncode, FAIL, done.stderr)
        summary = json.loads(done.stdout.splitlines()[-1])
        self.assertEqual(summary.get("failed"), 1, done.stderr)
        self.assertCountEqual([(group["rule"], group["detail"]) for group in summary["failures"]],
                              [("tests.exit_code", name) for name in names])
        report = ElementTree.parse(self.folder / "runs/r.xml")
        lost = report.find(f".//testcase[@name='{names[-1]}, seed 1'][failure]")
        self.assertIn("lost a write", lost.findtext("system-out"))
        self.assertEqual(self.tree(), before)
        kept = (self.folder / "runs/latest/nodes/client/project1").rglob("*")
        self.assertEqual([path.name for path in kept if path.is_file()], ["written"])

    def test_pytest(self):
        self.finds_two_groups(PYTEST + " checks", "checks.test_counter.test_answers_quickly",
                              "checks.test_counter.test_keeps_writes")

    def test_go(self):
        if not shutil.which("go"):
            self.skipTest("this needs Go")
        self.finds_two_groups("go test ./...", "shop/checks.TestAnswersQuickly",
                              "shop/checks.TestKeepsWrites")

    def test_one_test_by_its_id_in_either_time(self):
        for mode in (["--simulate"], []):
            self.squall(PASS, "run", *mode, self.scenario("kind.yaml", "sleep: 10ms", ""),
                        "--test", PYTEST + " checks/test_counter.py::test_adds")
            (test,) = json.loads(self.text_of("result.json"))["tests"]
            self.assertEqual(test["outcome"], "passed")
