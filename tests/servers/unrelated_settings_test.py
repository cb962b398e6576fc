# SPDX-License-Identifier: Apache-2.0
"""A seeded property test: a planted bug fails and the correct build passes, whatever the clients,
their rate and timeouts, the time scale, the spelling of waits, the driver, harmless faults and
refused operations.

SQUALL_DRAWS=1..2000 selects the draws of `Draws.many`."""
import json
import os
import random
import shutil
import subprocess
import sys
from typing import NamedTuple

from kit import ROOT, SQUALL
from server_kit import HeartbeatCase

sys.path.insert(0, str(ROOT / "tests/servers/toy"))
import matrix  # noqa: E402
from cases import PLANTS, Run, kind  # noqa: E402

# Without a driver, the heartbeat store sends nothing that they could match.
HARMLESS = [{"fault": "delay", "latency": "1ms", "may_not_match": True},
            {"fault": "duplicate", "percent": 30, "may_not_match": True}]
CURE = {"fault": "blackout", "restart_after": "0ms"}
RESTART = {"fault": "kill", "target": "n3", "restart_after": "200ms"}
FAILOVER = {"fault": "partition", "isolate": "n1", "duration": "1s"}


class Mode(NamedTuple):
    """A bug of the heartbeat store. A number among the steps is a wait, in seconds."""
    rule: str  # a regular expression
    steps: list
    workload: str = "register"
    needs_driver: bool = True


MODES = {
    "NoFailover": Mode("liveness.unavailable", [1, {"fault": "pause", "target": "n1"}, 12]),
    "Wedged": Mode("liveness.unavailable", [14, CURE]),
    "ReadOnly": Mode("liveness.unavailable", [14, CURE]),
    "AbortsEverything": Mode("liveness.unavailable", [14, CURE], "transactions"),
    "ServesRarely": Mode("liveness.(mostly_fails|unavailable)", [24, CURE]),
    "EndlessElections": Mode("liveness.endless_elections", [FAILOVER, 20]),
    "NeverCatchesUp": Mode("convergence.member_behind", [3, RESTART, 1]),
    "CrashesAtRestart": Mode("no_crash.crashed", [1, RESTART, 1], needs_driver=False),
}


def respell(steps, draw):
    """The same waits, as one step, as several or as a loop."""
    for step in steps:
        if not isinstance(step, int):
            yield step
            continue
        second = {"sleep": "1s"}
        yield from draw.choice([[{"sleep": f"{step}s"}], [second] * step,
                                [{"repeat": {"times": step, "steps": [second]}}]])


def timeouts(draw, *milliseconds):
    timeout = draw.choice(milliseconds)
    return {"request_timeout": f"{timeout}ms", "give_up_after": f"{timeout * draw.randint(1, 3)}ms"}


class Draws(HeartbeatCase):
    def run_of(self, scenario, server, seed):
        shutil.rmtree(self.folder / "runs", ignore_errors=True)
        file = self.write("s.yaml", json.dumps(scenario))
        done = subprocess.run([SQUALL, "run", "--simulate", file, "--kind", server, "--seed",
                               str(seed)], cwd=self.folder, capture_output=True, text=True)
        self.assertIn(done.returncode, range(3), done.stdout + done.stderr)
        return Run.read(seed, ["pass", "fail", "unknown"][done.returncode],
                        self.folder / "runs/latest")

    def try_the_toy(self, draw, is_planted):
        plant = draw.choice(list(PLANTS))
        scenario = matrix.scenario_of(matrix.Cell(plant, None))
        scenario["workload"] |= {"clients": draw.choice([8, 12, 24]),
                                 "rate": draw.choice([200, 300, 500]),
                                 **timeouts(draw, 200, 300, 1000)}
        scenario["cluster"] |= draw.choice([{}, {"election_timeout": "300ms"}])
        refused = {"cas": {"key": "nobody", "from": "a", "to": "b", "may_fail": True}}
        scenario["steps"][:0] = draw.sample([*HARMLESS, refused], draw.randint(0, 2))
        first = draw.randrange(1, 1 << 20)
        if not is_planted:
            run = self.run_of(scenario, kind(), first)
            return self.assertEqual(run.verdict, "pass", (scenario, first, run.messages()))
        # A plant strikes only a few times, and no client may be looking.
        runs = (self.run_of(scenario, kind(plant) + " STRIKE=on_cue", seed)
                for seed in range(first, first + matrix.SEEDS))
        failed = next((run for run in runs if run.verdict == "fail"), None)
        self.assertTrue(failed and failed.shows(plant),
                        (plant, scenario, first, failed and failed.messages()))

    def try_the_store(self, draw, is_planted):
        name, mode = draw.choice(list(MODES.items()))
        scale = draw.choice([1, 1, 1, 2])
        steps = [*draw.sample(HARMLESS, draw.randint(0, 2)), *respell(mode.steps, draw)]
        scenario = {"version": 1, "name": "s", "steps": steps, "time_limit": "10m",
                    "cluster": {"nodes": 3, **draw.choice([{}, {"election_timeout": "300ms"}])}}
        load = {"clients": draw.choice([1, 3, 20]), "rate": draw.choice([4, 10, 30]), "keys": 2,
                **timeouts(draw, 100, 500, 4000, 15000)}
        if mode.workload == "register":
            load["mix"] = draw.choice([{"put": 100}, {"read": 30, "put": 70},
                                       {"put": 70, "cas": 30}])
        else:
            load["type"] = mode.workload
        server = self.store(name if is_planted else "Correct", time_scale=scale,
                            operations=["read", "put", "cas"], workloads=["transactions"])
        if mode.needs_driver or draw.random() < 0.5:
            scenario["workload"] = load
        else:
            keys = json.loads((self.folder / server).read_text())
            of_driver = {"driver", "operations", "workloads", "evidence", "actions"}
            server = self.kind(**{key: keys[key] for key in keys if key not in of_driver})
        run = self.run_of(scenario, server, draw.randrange(1, 1 << 20))
        about = (name, scale, scenario, run.seed, run.messages())
        self.assertEqual(run.verdict, "fail" if is_planted else "pass", about)
        if is_planted:
            rules = [rule for check in run.checks for rule in check.get("rules", [])]
            self.assertRegex(" ".join(rules), mode.rule, about)

    def try_draws(self, first, last):
        for number in range(first, last + 1):
            with self.subTest(draw=number):
                family = self.try_the_store if number % 11 == 1 else self.try_the_toy
                family(random.Random(number), is_planted=number % 2 == 1)

    def test_a_sample(self):
        self.try_draws(1, 3)

    def test_many(self):
        self.try_draws(*map(int, os.environ.get("SQUALL_DRAWS", "4..40").split("..")))
