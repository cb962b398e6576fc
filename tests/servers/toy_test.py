# SPDX-License-Identifier: Apache-2.0
"""The checks of the workloads pass the correct toy server, and find the bugs planted in it.
toy/prove.py shows the same with the default soak and many seeds."""
import concurrent.futures
import json
import re
import subprocess

from kit import ROOT, SQUALL, Case, needs_namespaces
from toy.cases import PLANTS, WEAKNESSES, Run, kind, soak

WORKLOADS = ["set", "transactions", "locks", "watch"]
FAILOVER = {"fault": "partition", "isolate": "leader", "duration": "600ms"}
POWER_LOSS = {"fault": "power_loss", "target": "all", "loses": "all", "restart_after": "0ms"}
ATTEMPTS = 12


def served(mark, operations):
    until = {"acknowledged": {"by": "all", "since": mark, "at_least": operations}}
    return [{"mark": mark}, {"repeat": {"duration": "60s", "required": True, "until": until,
                                        "steps": [{"sleep": "20ms"}]}}]


class Toy(Case):
    def side_by_side(self, check, cases, at_once):
        with concurrent.futures.ThreadPoolExecutor(at_once) as pool:
            futures = [pool.submit(check, *case) for case in cases]
        for case, future in zip(cases, futures):
            with self.subTest(case):
                future.result()

    def runs(self, workload, plant=None, promise=None):
        """Yields runs with one fault, each with a new seed."""
        name = f"{workload}.{plant}.{promise}"
        fault = POWER_LOSS if plant in ("lost_at_power_loss", "set_never_written") else FAILOVER
        load = {"clients": 12, "rate": 300, "keys": 3, "reads_from": "any",
                "request_timeout": "300ms", "give_up_after": "900ms"}
        scenario = self.write(f"{name}.yaml", json.dumps({
            "version": 1, "name": "toy", "cluster": {"nodes": 3}, "promises": "kind",
            "workload": load if workload == "register" else {"type": workload, **load},
            "steps": [*served("begun", 80), fault, {"sleep": "600ms"}, *served("healed", 80)]}))
        return self.runs_of(scenario, name, plant, promise)

    def runs_of(self, scenario, name, plant=None, promise=None):
        for seed in range(1, ATTEMPTS + 1):
            done = subprocess.run([SQUALL, "run", scenario, "--kind", kind(plant, promise),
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


@needs_namespaces
class WeakerPromises(Toy):
    def check(self, weakness, is_allowed):
        plant = weakness.allowed if is_allowed else weakness.forbidden
        runs = self.runs(weakness.workload, plant, weakness.promise)
        if is_allowed:
            return self.passes(runs, lambda run: run.amounts(weakness))
        self.fails(runs, plant)

    def test_documented_behaviour_is_measured_and_hides_no_other_bug(self):
        self.side_by_side(self.check, [(weakness, is_allowed) for weakness in WEAKNESSES
                                       for is_allowed in (True, False)], 4)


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
