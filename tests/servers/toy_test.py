# SPDX-License-Identifier: Apache-2.0
"""The checks of the workloads pass the correct toy server, and find the bugs planted in it.
toy/prove.py shows the same with the default soak and many seeds."""
import json
import random
import re
import sys

from kit import FAIL, PASS, ROOT, SQUALL, Case, mark, needs_namespaces, seed_of_commit

sys.path.insert(0, str(ROOT / "tests/servers/toy"))
import matrix  # noqa: E402
from cases import PLANTS, Run, kind, soak  # noqa: E402

WORKLOADS = ["set", "transactions", "locks", "watch", "queue"]


class Toy(Case):
    def each(self, check, cases):
        for case in cases:
            with self.subTest(case):
                check(*case)

    def failover(self, workload):
        load = {"clients": 12, "rate": 300, "keys": 3, "reads_from": "any",
                "request_timeout": "300ms", "give_up_after": "900ms"}
        return self.write("s.yaml", json.dumps({
            "version": 1, "name": "toy", "cluster": {"nodes": 3}, "promises": "kind",
            "workload": {"type": workload, **load},
            "steps": [*matrix.served("begun", 80), *matrix.FAULTS["partition"],
                      *matrix.served("healed", 80)]}))

    def tells_apart(self, scenario, plant):
        """The scenario fails with the plant, and passes without it."""
        self.squall(FAIL, "run", "--simulate", scenario, "--kind", kind(plant), "--until-fail",
                    "--repeat", matrix.SEEDS, "--jobs", 1)
        self.assertRegex(Run.read(0, "fail", self.folder / "runs/latest").messages(),
                         PLANTS[plant].says)
        self.squall(PASS, "run", "--simulate", scenario, "--kind", kind())


@mark(tier="all")
@needs_namespaces
class EachWorkload(Toy):
    def check(self, workload, plant):
        self.tells_apart(self.failover(workload), plant)
        self.assertIn(workload, self.checks("pass"))

    def test_set(self):
        self.check("set", "set_lost")

    def test_transactions(self):
        self.check("transactions", "aborted_read")

    def test_locks(self):
        self.check("locks", "token_goes_back")

    def test_watch(self):
        self.check("watch", "event_repeated")

    def test_queue(self):
        self.check("queue", "queue_forgets_ack")


@mark(tier="all")
@needs_namespaces
class Plants(Toy):
    """Has a case for each plant: the soak finds it, and names its rule."""

    def check(self, plant):
        if "queue" in PLANTS[plant].workloads:  # their soaks are slow, and left to prove.py
            self.assertEqual(matrix.objection_to(matrix.Cell(plant, None), SQUALL, self.folder), "")
            return
        runs = soak(SQUALL, self.folder, kind(plant), "--simulate", "--workload",
                    PLANTS[plant].workloads[0], "--seeds", 40, "--jobs", 1)
        self.assertEqual(runs[-1].verdict, "fail", f"{plant} has escaped")
        self.assertRegex(runs[-1].messages(), PLANTS[plant].says)


for name in PLANTS:
    setattr(Plants, f"test_{name}", lambda case, plant=name: case.check(plant))


@mark(tier="all")
@needs_namespaces
class Broker(Toy):
    def test_a_kind_without_reads_is_soaked_on_its_queues(self):
        runs = soak(SQUALL, self.folder, f"{kind()}:BROKER=yes", "--simulate", "--seeds", 2)
        self.assertEqual([run.verdict for run in runs], ["pass", "pass"])
        runs = soak(SQUALL, self.folder, kind("queue_loses") + " BROKER=yes", "--simulate",
                    "--seeds", 20, "--jobs", 1)
        self.assertTrue(runs[-1].shows("queue_loses"))

    def test_registers_are_refused(self):
        self.squall(4, "run", "--simulate", self.failover("register"), "--kind",
                    f"{kind()}:BROKER=yes")


class Cells(Toy):
    def check(self, cell):
        self.assertEqual(matrix.objection_to(cell, SQUALL, self.folder), "")


@needs_namespaces
class Lag(Cells):
    @mark(tier="all")
    def test_the_finish_waits_for_a_lagging_key_and_fails_a_node_that_stays_empty(self):
        self.each(self.check, [(matrix.Cell(plant, "stale_reads"),)
                               for plant in ("sets_lag", "values_lag", "replica_emptied")])


@mark(tier="all")
@needs_namespaces
class WeakerPromises(Cells):
    SAMPLE = 60

    def test_a_sample_of_the_matrix(self):
        cells = [cell for cell in matrix.cells() if cell.promise and cell.expected()]
        allowed = [cell for cell in cells if cell.expected() == "pass"]
        draw = random.Random(seed_of_commit())
        sample = draw.sample(cells, self.SAMPLE) + draw.sample(allowed, self.SAMPLE // 5)
        self.each(self.check, [(cell,) for cell in dict.fromkeys(sample)])

    def test_a_failover_excuses_no_message_that_was_delivered_long_after_it(self):
        self.check(matrix.Cell("queue_strands", "loses_at_failover", "partition", "long after"))

    def test_a_late_release_shows_a_release_that_ignores_its_owner(self):
        self.check(matrix.Cell("release_ignores_owner", None))

    def test_a_server_that_takes_every_liberty_passes(self):
        for promise in ("weak", "weakest"):
            runs = soak(SQUALL, self.folder / promise, kind("liberties", promise), "--simulate",
                        "--seed", seed_of_commit(), "--seeds", self.SAMPLE // 5, "--keep", "always")
            self.assertEqual({run.verdict for run in runs}, {"pass"},
                             [run.messages() for run in runs])
            self.assertTrue(any(run.amounts() for run in runs))


@needs_namespaces
class ShippedScenarios(Toy):
    @mark(tier="all")
    def test_each_passes_and_finds_the_plant_that_it_names(self):
        cases = [(path, plant) for path in sorted(ROOT.glob("scenarios/blackbox/*.yaml"))
                 for plant in re.findall(r"# Fails with the plant: (\w+)", path.read_text())]
        self.assertGreaterEqual(len(cases), len(WORKLOADS))
        self.each(self.tells_apart, cases)
