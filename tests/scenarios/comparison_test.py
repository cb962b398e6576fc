# SPDX-License-Identifier: Apache-2.0
"""`squall run` with lists of values, and the hints for near misses."""
import statistics

from daily import Daily
from kit import FAIL, PASS, USAGE

FAILOVER = """version: 1
name: failover
workload: {rate: 40, request_timeout: 100ms}
steps: [{sleep: 2s}, {fault: kill, target: leader, restart_after: 3s}]
"""
TIMEOUTS = ["{min: 150ms, max: 300ms}", "{min: 700ms, max: 1s}"]


class Comparison(Daily):
    def setUp(self):
        super().setUp()
        self.write("s.yaml", FAILOVER)

    def figures_of(self, folder):
        wins = sorted(event["mono_us"] for node in "123"
                      for event in self.file_of_run(f"nodes/n{node}.jsonl", folder)
                      if event["event"] == "role_changed" and event["role"] == "leader")
        kill = next(event["mono_us"] for event in self.file_of_run("faults.jsonl", folder)
                    if event["event"] == "node_killed")
        result = self.file_of_run("result.json", folder)[0]
        latency = result["latency"][0]
        return {**{f"{name}_ms": latency[name]["ms"] for name in ("p50", "p99", "max")},
                "elections": len(wins), "failover_seconds": (wins[1] - kill) / 1e6,
                "outage_seconds": result["longest_outage"]["seconds"]}

    def test_each_figure_follows_from_the_runs_of_its_variant(self):
        events = self.events("run", "--simulate", "--repeat", 4, "s.yaml",
                             "--set", "cluster.election_timeout=" + ",".join(TIMEOUTS))
        rows = events[-1]["scenarios"]
        self.assertEqual([row["variant"] for row in rows],
                         [[f"cluster.election_timeout={one}"] for one in TIMEOUTS])
        for row in rows:
            runs = [self.figures_of(event["folder"]) for event in events
                    if event["event"] == "result" and event["variant"] == row["variant"]]
            self.assertEqual((len(runs), row["passed"]), (4, 4))
            for name in runs[0]:
                values = [run[name] for run in runs]
                self.assertAlmostEqual(row[name]["mean"], statistics.mean(values), 2)
                self.assertAlmostEqual(row[name]["deviation"], statistics.stdev(values), 2)
                self.assertAlmostEqual(row[name]["max"], max(values), 2)
        self.assertLess(rows[0]["outage_seconds"]["max"], rows[1]["outage_seconds"]["min"])
        self.assertIn('"settings":[', (self.folder / "runs/suite.html").read_text())

    def test_lists_multiply_and_a_failure_keeps_to_its_row(self):
        self.write("s.yaml", "version: 1\nname: s\nvariables: {seen: a}\n"
                             "steps: [put: {key: x, value: a}, get: {key: x, value: $seen}]")
        words = ["run", "--simulate", "s.yaml", "--set", "cluster.nodes=1,3",
                 "--set", 'seen=a,"b,c"']
        self.assertEqual([row["failed"] for row in self.events(*words)[-1]["scenarios"]],
                         [0, 1, 0, 1])
        self.squall(FAIL, *words)
        for wrong in "cluster.nodes=3,", "cluster.nodes=3,3", "cluster.nodes=3,many":
            self.squall(USAGE, "run", "--simulate", "s.yaml", "--set", wrong)


class NearMisses(Daily):
    def test_each_leads_to_the_right_word(self):
        self.write("s.yaml", "version: 1\nname: s\nsteps: [{at: 3s, heal: all}]")
        self.squall(USAGE, "validate", "s.yaml", says="sleep")
        self.write("h.edn", "".join(
            f"{{:process 0 :type :{end} :f :{f} :value {value}}}\n" for number in (7, 8)
            for f, value in (("write", number), ("read", f'"{number}"'))
            for end in ("invoke", "ok")))
        self.squall(USAGE, "check", "h.edn", says="check-history")
        self.assertNotIn("--initial", self.squall(FAIL, "check-history", "h.edn"))
        for word in "outage", "elections", "restarts", "seed", "coverage points", "grammar":
            self.squall(PASS, "explain", word)
