# SPDX-License-Identifier: Apache-2.0
"""A team's suite of pytest or Go runs from its project, and has a result for each test."""
import json
import shutil
import subprocess
import xml.etree.ElementTree as ElementTree

from kit import FAIL, HERE, PASS, SQUALL, UNKNOWN, mark, needs_namespaces
from server_kit import CounterCase

GRAMMAR = """grammar: one restart
scenario: {cluster: {nodes: 3}}
motif_count: 1
motifs:
  crash: {steps: [{sleep: 3s}, {fault: kill, target: n1, restart_after: 2s}, {sleep: 3s}]}
"""
PYTEST = "/usr/bin/python3 -m pytest"
NODE_SUITE = """const {describe, it} = require('node:test');
require('child_process').execFileSync('bash', ['-c', 'echo >/dev/tcp/n1/7000']);
describe('store', () => { %s });
"""


@mark(tier="all")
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

    @mark(load="busy")
    def test_one_test_by_its_id_in_either_time(self):
        for mode in (["--simulate"], []):
            self.squall(PASS, "run", *mode, self.scenario("kind.yaml", "sleep: 10ms", ""),
                        "--test", PYTEST + " checks/test_counter.py::test_adds")
            (test,) = json.loads(self.text_of("result.json"))["tests"]
            self.assertEqual(test["outcome"], "passed")

    def outcomes_of(self, exit_code, command):
        self.squall(exit_code, "run", "--simulate", self.scenario("kind.yaml", "sleep: 10ms", ""),
                    "--test-timeout", "5s", "--test", command)
        tests = json.loads(self.text_of("result.json")).get("tests", [])
        return {test["name"]: test["outcome"] for test in tests}

    def test_a_failure_stands_if_the_runner_then_hangs(self):
        self.write("test_hang.py", "import time\ndef test_a(): assert 0\n"
                                   "def test_b(): time.sleep(99)\n")
        self.assertEqual(self.outcomes_of(FAIL, PYTEST + " test_hang.py"),
                         {"test_hang.test_a": "failed"})
        command = "SQUALL_PROJECT=. sh -c 'cp old.xml r.xml; sleep 9'"
        self.assertEqual(self.outcomes_of(FAIL, command),
                         {"old": "failed"})
        self.outcomes_of(UNKNOWN, "sleep 9")

    def node_suite(self, body):
        """Returns commands that run it: by squall's own words, behind npm, and with a reporter."""
        if not shutil.which("npm"):
            self.skipTest("this needs Node.js")
        self.write("package.json", '{"scripts": {"test": "node --test"}}')
        self.write(".npmrc", "update-notifier=false\n")
        self.write("store.test.js", NODE_SUITE % body)
        return ["node --test", "npm test", "node --test --test-reporter=spec"]

    def test_node_names_each_test(self):
        for command in self.node_suite("it('answers', () => {}); it.skip('later');"
                                       "it('keeps', () => { throw Error('lost a write'); });"):
            with self.subTest(command):
                self.assertEqual(self.outcomes_of(FAIL, command),
                                 {"store > answers": "passed", "store > later": "skipped",
                                  "store > keeps": "failed"})
                self.assertIn("lost a write", "".join(
                    test.get("output", "")
                    for test in json.loads(self.text_of("result.json"))["tests"]))

    def test_node_passes_only_if_a_test_has_run(self):
        for exit_code, body in [(PASS, "it('prints', () => console.log('\\u2716 retry (1ms)'));"),
                                (PASS, "it('has', (t) => t.test('more', {skip: true}));"),
                                (UNKNOWN, ""),
                                (UNKNOWN, "it('later', (t) => t.skip('too old'));")]:
            for command in self.node_suite(body)[::2]:
                with self.subTest(command=command, body=body):
                    self.outcomes_of(exit_code, command)
        self.node_suite("it('answers', () => {});")
        self.outcomes_of(UNKNOWN, "node --test --test-name-pattern=typo")

    def test_a_doubtful_result_is_no_pass(self):
        for exit_code, script in [(PASS, 'echo "<testsuite/>" >r.xml'),
                                  (UNKNOWN, 'echo "<testsuite>" >r.xml'),
                                  (UNKNOWN, ": >junit.xml"), (UNKNOWN, "echo test a ... FAILED")]:
            with self.subTest(script):
                self.outcomes_of(exit_code, f"bash -c 'echo >/dev/tcp/n1/7000; {script}'")

    def test_the_copy_has_environments_and_built_programs(self):
        programs = [".venv/bin/check", "target/debug/check"]
        for name in [*programs, ".venv/pyvenv.cfg", "target/CACHEDIR.TAG",
                     "target/.rustc_info.json"]:
            (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.folder / name).write_text("#!/bin/bash\necho >/dev/tcp/n1/7000\n")
            (self.folder / name).chmod(0o755)
        self.outcomes_of(PASS, f"SQUALL_PROJECT=. sh -ec '{'; '.join(programs)}; "
                               "rm -r .venv/* target/*'")
        self.assertTrue(all((self.folder / name).exists() for name in programs))
