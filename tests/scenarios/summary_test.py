# SPDX-License-Identifier: Apache-2.0
"""Each number and node name of a summary must follow from the run's logs.

SQUALL_DRAWS=FIRST:END runs more draws. SQUALL_KIND names the kind that takes each fault."""
import json
import os
import random
import re
import subprocess

from kit import FAIL, PASS, ROOT, SQUALL, UNKNOWN, USAGE, Case, mark

BACKGROUND = [
    {"fault": "delay", "latency": "5ms"},
    {"fault": "delay", "latency": "30ms", "duration": "300ms"},
    {"fault": "duplicate", "percent": 50, "duration": "400ms"},
    {"fault": "slow_disk", "target": "all", "calls": "sync", "latency": "10ms"},
    {"fault": "kill", "target": "follower", "restart_after": "100ms"}]
ENDINGS = [[], [], [{"fault": "corrupt_file", "target": "n3", "part": "body",
                     "restart_after": "0ms", "may_not_match": True}, {"sleep": "300ms"}],
           [{"fault": "kill", "target": "n3"}, {"fault": "pause", "target": "n3"}]]


def drawn(seed):
    """One fault takes the quorum away. Returns the scenario, that fault and its seconds."""
    draw = random.Random(seed)
    ms = draw.choice([draw.randint(700, 1500), draw.randint(2000, 5000)])
    cause = draw.choice([
        {"fault": "kill", "target": "majority", "restart_after": f"{ms}ms"},
        {"fault": "blackout", "restart_after": f"{ms}ms"},
        {"fault": "pause", "target": "all", "duration": f"{ms}ms"},
        {"fault": "loss", "percent": 100, "duration": f"{ms}ms"}])
    reads = draw.choice([0, 50, 90, 97])
    limit = f"max < {draw.choice([300, 2000, 9000])}ms{draw.choice(['', ' for writes'])}"
    steps = [{"wait_for": {"leader": "stable"}}, {"sleep": "300ms"},
             *draw.sample(BACKGROUND, draw.randint(0, 2)), {"sleep": "1200ms"}, cause,
             {"sleep": f"{ms + 2500}ms"}, *draw.choice(ENDINGS)]
    return {"version": 1, "name": "drawn", "seed": seed, "steps": steps,
            "cluster": {"nodes": draw.choice([3, 5])}, "thresholds": {"availability_gap": [limit]},
            "workload": {"clients": draw.choice([1, 3, 8]), "rate": draw.choice([30, 80]),
                         "mix": {"read": reads, "put": 100 - reads}}}, cause["fault"], ms / 1000


class Summaries(Case):
    def log(self, name, event=None):
        lines = map(json.loads, (self.folder / "runs/latest" / name).read_text().splitlines())
        return [line for line in lines if event in (None, line["event"])]

    def assert_nodes(self, said, nodes):
        names = [f"n{i + 1}" for i in range(nodes)]
        logs = {name: self.log(f"nodes/{name}.jsonl") for name in names}
        for name, term in re.findall(r"(n\d) leads term (\d+)", said):
            self.assertIn(("leader", int(term)), {(e["role"], e["term"]) for e in logs[name]})
        for who, count in re.findall(r"(all nodes|(?:n\d ?)+) have applied (\d+) entries", said):
            for name in names if who == "all nodes" else who.split():
                applied = [e["entries"][-1][0] for e in logs[name] if e["event"] == "applied"]
                self.assertEqual(applied[-1], int(count), name)
        return max(e["commit_index"] for log in logs.values() for e in log
                   if e["event"] == "commit_advanced")

    def assert_totals(self, said, nodes, commits):
        messages = self.log("network.jsonl", "network_total")[0]["sent"]["messages"]
        self.assertRegex(said, f"(on|between) {nodes} nodes")
        self.assertIn(f" {messages:,} messages", said)
        self.assertRegex(said, f" {commits:,} (commits|entries committed)")

    def assert_outage(self, said, result, fault, seconds):
        longest = result["longest_outage"]
        self.assertEqual(longest["fault"].split()[0], fault)
        self.assertRegex(said, rf"longest outage: (at least )?{longest['seconds']:.1f} .*?"
                               rf"from {longest['from']:.1f} s, after {longest['fault']}")
        for outage in result["outages"]:
            self.assertLessEqual(outage["seconds"], outage["max_seconds"])
            self.assertGreater(outage["max_seconds"], seconds - 0.1, outage)

    def check_draw(self, seed):
        scenario, fault, seconds = drawn(seed)
        self.write("s.yaml", json.dumps(scenario))
        said = self.squall(None, "run", "--simulate", "--keep", "always", "s.yaml")
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        nodes = scenario["cluster"]["nodes"]
        self.assert_totals(said, nodes, self.assert_nodes(said, nodes))
        self.assert_outage(said, result, fault, seconds)
        self.assertEqual(result["ended"], self.log("faults.jsonl", "run_ended")[0]["reason"])
        started = [line["fault"] for line in self.log("faults.jsonl", "fault_started")]
        for name, count in result["effects"].items():
            self.assertLessEqual(count, started.count(name))
        self.assertIn(fault, result["effects"])

        limit = scenario["thresholds"]["availability_gap"][0]
        if int(re.search(r"\d+", limit)[0]) / 1000 < seconds - 0.1:
            self.assertNotEqual(result["verdict"], "pass")
        if "9000" in limit:
            self.assertNotEqual(result["verdict"], "fail")
        if result["verdict"] != "pass":
            first = f"{result['verdict']} {result['cause']}"
            self.assertEqual(re.search(r" ((fail|unknown) [a-z_]+)", said)[1], first)
            self.assertIn(first, self.squall(PASS, "ls", "runs/latest/.."))
        subprocess.run(["rm", "-r", self.folder / "runs"], check=True)

    def test_drawn_scenarios(self):
        for seed in range(*map(int, os.environ.get("SQUALL_DRAWS", "0:6").split(":"))):
            with self.subTest(seed=seed, drawn=drawn(seed)):
                self.check_draw(seed)


class Limits(Case):
    def play(self, exit_code, steps, rest=""):
        self.write("s.yaml", f"version: 1\nname: s\nworkload: {{rate: 60}}\n{rest}\n"
                             f"steps: [{steps}]\n")
        self.squall(exit_code, "run", "--simulate", "s.yaml")

    def test_errors_count_from_the_first_service_or_a_mark(self):
        outage = "sleep: 2s, {fault: kill, target: majority, restart_after: 2s}"
        for exit_code, before, limit in [
                (PASS, "sleep: 2s", "at_most: 0"), (UNKNOWN, "sleep: 100ms", "at_most: 0"),
                (FAIL, f"{outage}, sleep: 1900ms", "at_most: 0"),
                (PASS, f"{outage}, sleep: 4s, mark: m, sleep: 1s", "at_most: 0, since: m"),
                (PASS, f"{outage}, sleep: 4s", "at_most_percent: 5"),
                (FAIL, f"{outage}, sleep: 4s", "at_most_percent: 0.5%")]:
            with self.subTest(before=before, limit=limit):
                self.play(exit_code, f"{before}, expect: {{errors: {{{limit}}}}}")

    def test_start_up_is_no_outage_and_the_last_one_is_followed_to_its_end(self):
        limit = 'thresholds: {availability_gap: ["max < 2s"]}\n'
        self.play(PASS, "sleep: 7s", limit + "cluster: {election_timeout: {min: 3s, max: 4s}}")
        self.play(UNKNOWN, "{fault: kill, target: all}, sleep: 1s", limit)
        self.play(PASS, "sleep: 1s, {fault: kill, target: all}, sleep: 1s", limit)
        self.play(FAIL, "sleep: 1s, {fault: kill, target: all}, sleep: 1900ms", limit)
        self.play(FAIL, "sleep: 1s, {fault: kill, target: all}, sleep: 3s", limit)

    def test_a_fault_right_after_the_election_is_no_start_up(self):
        self.play(FAIL, "wait_for: {leader: stable}, {fault: pause, target: all, duration: 3s}, "
                        "sleep: 5s", 'thresholds: {availability_gap: ["max < 2s"]}')
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        self.assertGreater(result["longest_outage"]["seconds"], 3)


@mark(tier="all")
class NamedFaults(Case):
    SOAK = ["soak", "--simulate", "--jobs", "1", "--no-shrink", "--json"]

    def soak(self, faults, *options):
        done = subprocess.run([SQUALL, *self.SOAK, "--faults", faults, *options], cwd=self.folder,
                              text=True, capture_output=True)
        summary = json.loads(done.stdout.splitlines()[-1]) if done.stdout else {}
        return done.returncode, summary.get("effects", {}), done.stderr

    def test_each_fault_alone_takes_effect_or_is_refused(self):
        kind = os.environ.get("SQUALL_KIND")
        page = (ROOT / "docs/reference/faults.md").read_text()
        for fault in re.findall(r"(?m)^### fault: (\w+)", page):
            with self.subTest(fault=fault):
                for seed in range(1, 11):
                    code, effects, _ = self.soak(fault, "--seeds", f"{seed}..{seed}",
                                                 *(["--kind", kind] if kind else []))
                    if code == USAGE or fault in effects:
                        break
                is_supported = fault not in ("dns", "resolver",
                                             "long_reordering" if kind else "reset")
                self.assertEqual(fault in effects, is_supported)
                # A real server may have real bugs.
                verdicts = [PASS, FAIL] if kind else [PASS]
                self.assertIn(code, verdicts if is_supported else [USAGE])

    def test_a_fault_that_the_kind_lacks_leaves_the_others(self):
        code, effects, warnings = self.soak("kill,disk_full,reset", "--seeds", "3")
        self.assertEqual((code, sorted(effects)), (PASS, ["disk_full", "kill"]))
        self.assertIn("reset", warnings)

    def test_a_fault_that_needs_a_peer_is_refused_for_one_node(self):
        self.assertEqual(self.soak("partition", "--nodes", "1")[0], USAGE)
