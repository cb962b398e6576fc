# SPDX-License-Identifier: Apache-2.0
"""The checks of the workloads pass the correct toy server, and find the bugs planted in it.
toy/prove.py shows the same with the default soak and many seeds."""
import concurrent.futures
import json
import random
import re
import subprocess
import sys

from kit import ROOT, SQUALL, Case, needs_namespaces

sys.path.insert(0, str(ROOT / "tests/servers/toy"))
import matrix  # noqa: E402
from cases import PLANTS, Run, kind, soak  # noqa: E402

WORKLOADS = ["set", "transactions", "locks", "watch"]
ATTEMPTS = 12


class Toy(Case):
    def side_by_side(self, check, cases, at_once):
        with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            futures = [pool.submit(check, *case) for case in cases]
        for case, future in zip(cases, futures):
            with self.subTest(case):
                future.result()

    def runs(self, workload, plant=None):
        """Yields runs with one failover, each with a new seed."""
        name = f"{workload}.{plant}"
        load = {"clients": 12, "rate": 300, "keys": 3, "reads_from": "any",
                "request_timeout": "300ms", "give_up_after": "900ms"}
        scenario = self.write(f"{name}.yaml", json.dumps({
            "version": 1, "name": "toy", "cluster": {"nodes": 3}, "promises": "kind",
            "workload": {"type": workload, **load},
            "steps": [*matrix.served("begun", 80), *matrix.FAULTS["partition"],
                      *matrix.served("healed", 80)]}))
        return self.runs_of(scenario, name, plant)

    def runs_of(self, scenario, name, plant=None):
        for seed in range(1, ATTEMPTS + 1):
            done = subprocess.run([SQUALL, "run", scenario, "--kind", kind(plant),
                                   "--seed", str(seed), "--out", name], cwd=self.folder, text=True,
                                  stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            self.assertIn(done.returncode, range(3), done.stdout)
            verdict = ["pass", "fail", "unknown"][done.returncode]
            yield Run.read(seed, verdict, self.folder / name / "latest")

    def passes(self, runs, is_enough):
        for run in runs:
            self.assertNotEqual(run.verdict, "fail", run.messages())
            if run.verdict == "pass" and is_enough(run):
                return
        self.fail(f"no run showed it; the last one is {run.verdict}: {run.checks}")

    def fails(self, runs, plant):
        failed = next((run for run in runs if run.verdict == "fail"), None)
        self.assertIsNotNone(failed, f"{plant} has escaped")
        self.assertRegex(failed.messages(), PLANTS[plant].says)


@needs_namespaces
class EachWorkload(Toy):
    def check(self, workload, plant):
        if plant:
            return self.fails(self.runs(workload, plant), plant)
        self.passes(self.runs(workload), lambda run: any(
            (check["name"], check["verdict"]) == (workload, "pass") for check in run.checks))

    def test_the_correct_server_passes_and_a_wrong_one_fails(self):
        wrong = ["set_lost", "aborted_read", "token_goes_back", "event_repeated"]
        self.side_by_side(self.check, [*zip(WORKLOADS, wrong), *zip(WORKLOADS, [None] * 4)], 4)


@needs_namespaces
class Plants(Toy):
    def check(self, plant):
        self.fails(soak(SQUALL, self.folder / plant, kind(plant), "--workload",
                        PLANTS[plant].workloads[0], "--seeds", 40, "--jobs", 1), plant)

    def test_the_soak_finds_each_plant_and_names_its_rule(self):
        self.side_by_side(self.check, [(plant,) for plant in PLANTS], 5)


class Cells(Toy):
    def check(self, cell):
        self.assertEqual(matrix.objection_to(cell, SQUALL, self.folder), "")


@needs_namespaces
class Lag(Cells):
    def test_the_finish_waits_for_a_lagging_key_and_fails_a_node_that_stays_empty(self):
        self.side_by_side(self.check, [(matrix.Cell(plant, "stale_reads"),) for plant in
                                       ("sets_lag", "values_lag", "replica_emptied")], 2)


@needs_namespaces
class WeakerPromises(Cells):
    SAMPLE = 10

    def test_a_sample_of_the_matrix(self):
        cells = [cell for cell in matrix.cells() if cell.promise and cell.expected()]
        allowed = [cell for cell in cells if cell.expected() == "pass"]
        draw = random.Random(1)
        sample = draw.sample(cells, self.SAMPLE) + draw.sample(allowed, self.SAMPLE // 5)
        self.side_by_side(self.check, [(cell,) for cell in dict.fromkeys(sample)], 2)

    def test_a_late_release_shows_a_release_that_ignores_its_owner(self):
        self.check(matrix.Cell("release_ignores_owner", None))

    def test_a_server_that_takes_every_liberty_passes(self):
        for promise in ("weak", "weakest"):
            runs = soak(SQUALL, self.folder / promise, kind("liberties", promise), "--simulate",
                        "--seeds", self.SAMPLE // 5, "--keep", "always")
            self.assertEqual({run.verdict for run in runs}, {"pass"},
                             [run.messages() for run in runs])
            self.assertTrue(any(run.amounts() for run in runs))


class MoreWeakerPromises(WeakerPromises):
    SAMPLE = 60


@needs_namespaces
class ShippedScenarios(Toy):
    def check(self, path, plant):
        self.passes(self.runs_of(path, path.stem), lambda run: True)
        self.fails(self.runs_of(path, f"{path.stem}.{plant}", plant), plant)

    def test_each_passes_and_finds_the_plant_that_it_names(self):
        cases = [(path, plant) for path in sorted(ROOT.glob("scenarios/blackbox/*.yaml"))
                 for plant in re.findall(r"# Fails with the plant: (\w+)", path.read_text())]
        self.assertGreaterEqual(len(cases), len(WORKLOADS))
        self.side_by_side(self.check, cases, 4)
