# SPDX-License-Identifier: Apache-2.0
"""In the user's project, a command tests what it names: that checkout, and that suite."""
import json
import shutil

from kit import FAIL, PASS, USAGE, Case

WRONG = """version: 1
name: too slow
workload: {clients: 2, rate: 50}
steps: [sleep: 500ms, {fault: kill, target: leader}, sleep: 1s, expect: {gap: {at_most: 20ms}}]
"""


class OwnProject(Case):
    def results(self, exit_code, *arguments):
        self.squall(exit_code, "run", "--simulate", *arguments)
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def test_no_folder_hides_a_built_in_name(self):
        (self.folder / "scenarios").mkdir()
        self.write("scenarios/first_light.yaml", WRONG)
        self.write("first_light", WRONG)
        self.results(FAIL, "scenarios", "--filter", "first_light")
        self.results(PASS, "builtin:all", "--filter", "first_light")
        self.results(PASS, "builtin:first_light")
        self.squall(USAGE, "run", "builtin:none_such")

    def test_a_shrunk_scenario_tests_the_checkout_that_it_is_in(self):
        top, self.folder = self.folder, self.folder / "first"
        (self.folder / "regressions").mkdir(parents=True)
        (self.folder / ".git").mkdir()
        found = self.results(FAIL, "--kind", self.kind(speaks="log", library="builtin"),
                             self.write("s.yaml", WRONG))
        self.squall(None, "shrink", "--jobs", 1, "--confirm", 0)
        shutil.copy(self.folder / "runs/latest/shrunk.yaml", self.folder / "regressions")
        self.folder = shutil.copytree(self.folder, top / "second", symlinks=True)
        self.kind(name="other", speaks="log", library="builtin")
        again = self.results(FAIL, "regressions")
        self.assertNotEqual(again["scenario"], found["scenario"])
        started = (self.folder / "runs/latest/faults.jsonl").read_text().partition("\n")[0]
        self.assertEqual(json.loads(started)["kind"], "other")


class PastSnapshot(Case):
    def test_a_follower_that_has_missed_it_needs_the_snapshot(self):
        steps = ("wait_for: {leader: stable}, {fault: kill, id: gone, target: follower}, "
                 "put: {key: x, past_snapshot: true}, restart: gone, wait_for: {converged: true}")
        scenario = self.scenario("squall-node", steps, "points: [snapshot.installed]",
                                 "snapshot_threshold: 20, trailing_entries: 100")
        self.squall(PASS, "run", "--simulate", scenario)
