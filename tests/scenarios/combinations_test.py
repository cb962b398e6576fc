# SPDX-License-Identifier: Apache-2.0
"""A file with `parts`, through each command that takes a scenario."""
import json
import subprocess

from kit import FAIL, PASS, SQUALL, USAGE, Case

PARTS = """
version: 1
name: mine
parts:
  fault:
    none: {}
    crash:
      tags: [crashes]
      steps: [{fault: kill, target: n3}]
  asks:
    truth: {variables: {value: a}}
    lie: {variables: {value: b}}
    much: {variables: {value: a}, steps: [delete: {key: y}]}
steps:
  - put: {key: x, value: a}
  - $fault
  - $asks
  - get: {key: x, value: $value}
"""


class Combinations(Case):
    def setUp(self):
        super().setUp()
        self.write("mine.yaml", PARTS)

    def printed(self, *words):
        return subprocess.run([SQUALL, *words], cwd=self.folder, text=True, check=False,
                              stdout=subprocess.PIPE).stdout

    def verdicts(self, *words):
        events = map(json.loads, self.printed("run", "--simulate", "--json", *words).splitlines())
        return {one["scenario"]: one["verdict"] for one in events if "verdict" in one
                and one["event"] == "result"}

    def test_a_kind_runs_those_that_it_supports(self):
        self.assertEqual(self.verdicts("mine.yaml"),
                         {"mine: none, truth": "pass", "mine: crash, truth": "pass",
                          "mine: none, lie": "fail", "mine: crash, lie": "fail"})
        self.squall(USAGE, "run", "--simulate", "mine/none-much.yaml")

    def test_a_name_chooses_one(self):
        for listed in ".", "mine.yaml", "mine/":
            self.assertIn("crash-much.yaml", self.lines("ls", listed))
        self.assertEqual(list(self.verdicts("mine/crash-truth.yaml")), ["mine: crash, truth"])
        self.assertEqual(list(self.verdicts(".", "--filter", "none-lie")), ["mine: none, lie"])
        self.assertEqual(len(self.verdicts(".", "--tag", "crashes")), 2)
        for wrong in "mine/crash.yaml", "mine/crash-lies.yaml", "mine/crash-lie-.yaml":
            self.squall(USAGE, "run", "--simulate", wrong)

    def test_known_takes_a_combination_or_its_file(self):
        def run(exit_code, *names):
            known = [f"--known=when {name}: expectations.unmet" for name in names]
            self.squall(exit_code, "run", "--simulate", "mine.yaml", *known)

        run(FAIL, "mine/none-lie.yaml")
        run(PASS, "mine/none-lie.yaml", "mine/crash-lie.yaml")
        run(PASS, "mine.yaml")

    def test_a_run_has_a_plain_scenario(self):
        self.squall(FAIL, "run", "--simulate", "mine/crash-lie.yaml")
        self.write("plain.yaml", (self.folder / "runs/latest/scenario.yaml").read_text())
        (self.folder / "mine.yaml").unlink()
        self.assertEqual(self.verdicts("plain.yaml"), {"mine: crash, lie": "fail"})

    def test_a_mistake_is_told_once_with_its_line(self):
        for old, new, line in (("target: n3", "target: n9", 8), ("  - $fault\n", "", 4),
                               ("- $fault", "- $faults", 15), ("- $fault", "- '$fault'", 15),
                               ("tags:", "tag:", 7), ("crash:", "Crash-1:", 6),
                               ("parts:", "exhaustive: [faults]\nparts:", 3)):
            with self.subTest(new):
                self.write("mine.yaml", PARTS.lstrip().replace(old, new))
                self.squall(USAGE, "run", "--simulate", "mine.yaml")
                errors = json.loads(self.printed("validate", "--json", "mine.yaml"))["errors"]
                self.assertEqual([error["line"] for error in errors], [line])
