# SPDX-License-Identifier: Apache-2.0
"""The options by which an operator steers a soak, and its end by Ctrl-C."""
import json
import signal
import subprocess

from daily import Daily
from kit import PASS, SQUALL, USAGE, mark

SOAK = ["soak", "--simulate", "--jobs", "1"]
SLOW = "cluster.election_timeout={min: 1s, max: 2s}"


@mark(tier="all")
class Settings(Daily):
    def settings_of_all_nodes(self):
        starts = [event for log in self.folder.glob("runs/soak/*/nodes/n*.jsonl")
                  for event in map(json.loads, log.read_text().splitlines())
                  if event["event"] == "started"]
        self.assertTrue(starts)
        return [start["settings"] for start in starts]

    def test_every_node_of_every_seed_has_the_fixed_ones(self):
        self.squall(PASS, *SOAK, "--seeds", 8, "--keep", "always", "--rate", 5, "--set", SLOW,
                    "--set", "cluster.leader_stickiness=false")
        self.assertEqual({(one["election_timeout_min_us"], one["leader_stickiness"])
                          for one in self.settings_of_all_nodes()}, {(1_000_000, False)})

    @mark(tier="default")
    def test_a_limit_is_not_stretched_for_a_slow_kind(self):
        kind = self.kind(speaks="log", library="builtin", time_scale=2)
        self.squall(None, *SOAK, "--seeds", 1, "--keep", "always", "--kind", kind,
                    "--set", 'thresholds.latency=["max < 9s"]')
        scenario, = self.folder.glob("runs/soak/*/scenario.yaml")
        self.assertRegex(scenario.read_text(), "(?s)max < 9s.*scaled_by: 2")

    def test_a_setting_that_cannot_hold_is_refused(self):
        for wrong in ["cluster.pre_vot=false"], ["seed=3"], [SLOW, "cluster.heartbeat_interval=5s"]:
            self.squall(USAGE, *SOAK, *(f"--set={one}" for one in wrong))

    def test_a_grammar_extends_any_other_with_its_own_cluster(self):
        for base, cluster in (("default", "nodes: 5"), ("default", "nodes: 2"),
                              ("brutal", "heartbeat_interval: 400ms"),
                              ("gentle", "election_timeout: {min: 40ms, max: 80ms}")):
            with self.subTest(cluster):
                self.write("g.yml", f"grammar: g\nextends: {base}\n"
                                    f"scenario: {{cluster: {{{cluster}}}}}")
                self.squall(PASS, *SOAK, "--seeds", 12, "--faults", "kill", "--rate", 2, "g.yml")

    def test_a_long_run_keeps_its_pace_and_its_limit(self):
        self.squall(PASS, *SOAK, "--faults", "kill,blackout", "--length", "2m", "--seeds", 1,
                    "--nodes", 5, "--rate", 2, "--fault-interval", "4s", "--max-down", 2,
                    "--down-for", "0ms..50ms")
        down, most, kills = set(), 0, []
        for event in self.file_of_run("faults.jsonl"):
            if event["event"] == "node_killed":
                down.add(event["node"])
            if event["event"] == "node_started":
                down.discard(event["node"])
            if event["event"] == "fault_started":
                kills.append(event["mono_us"] / 1e6)
            most = max(most, len(down))
        self.assertEqual(most, 2)
        self.assertTrue(all(2 <= b - a <= 6.1 for a, b in zip(kills, kills[1:])), kills)
        self.assertEqual({one["pre_vote"] for one in self.settings_of_all_nodes()}, {True})

    def downtimes(self, *words):
        self.squall(PASS, *SOAK, "--seeds", 1, *words)
        return [one["from"] - one["down_since"] for node in ("n1", "n2", "n3")
                for one in self.events("logs", "--why", node)[0]["catch_ups"]
                if one["cause"] == "restart"]

    def test_nodes_stay_down_briefly_and_long_and_past_a_snapshot(self):
        for pace in ["--fault-interval", "3s"], []:
            times = self.downtimes("--faults", "kill", "--length", "5m", "--rate", 10, *pace,
                                   "--set", "cluster.snapshot_threshold=300",
                                   "--set", "cluster.trailing_entries=10")
            self.assertLess(min(times), 1)
            self.assertGreater(sorted(times)[-2], 3)
            self.assertGreater(self.file_of_run("result.json")[0]["restarts"]["snapshot"], 0)
            self.squall(PASS, "validate", "runs/latest/scenario.yaml")

    @mark(tier="default")
    def test_down_for_sets_all_downtimes(self):
        times = self.downtimes("--faults", "kill,terminate", "--rate", 2, "--down-for", "20s..30s")
        self.assertTrue(len(times) > 5 and all(20 <= time <= 30.1 for time in times), times)
        for wrong in ["5"], ["2s..1s"], ["1s", "--faults", "partition"]:
            self.squall(USAGE, *SOAK, "--down-for", *wrong)
        self.downtimes("--rate", 2, "--length", "2m")
        self.squall(PASS, "check", "runs/latest")  # without room for a snapshot

    def test_a_pass_leaves_one_run(self):
        self.squall(PASS, *SOAK, "--seeds", 3, "--faults", "kill")
        self.assertEqual(len(list(self.folder.glob("runs/soak/*"))), 1)
        self.squall(PASS, "logs", "--tail", 1)


@mark(tier="all")
class Interruption(Daily):
    def interrupt(self, has_begun, *words):
        with subprocess.Popen([SQUALL, *SOAK, "--json", *words], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as soak:
            while not has_begun(soak):
                self.assertIsNone(soak.poll())
            soak.send_signal(signal.SIGINT)
            summary = json.loads(soak.stdout.readlines()[-1])
        self.assertEqual(soak.returncode, 130)
        return summary

    def test_a_long_run_gets_its_verdict(self):
        def has_killed(_):
            return any("node_killed" in log.read_text()
                       for log in self.folder.glob("runs/soak/*/faults.jsonl"))

        long_run = ["--faults", "kill", "--length", "24h", "--fault-interval", "5s"]
        self.assertEqual(self.interrupt(has_killed, *long_run)["passed"], 1)
        self.squall(PASS, "check", "runs/latest")
        self.squall(USAGE, *SOAK, *long_run, "--resume")

        self.write("calm.yml", "grammar: calm\nscenario: {workload: {}}\n"
                               "motifs: {rest: {steps: [sleep: 1s]}}")
        with subprocess.Popen([SQUALL, *SOAK, "calm.yml", "--length", "24h", "--out", "calm"],
                              cwd=self.folder, text=True, stdout=subprocess.PIPE) as soak:
            while not any(log.stat().st_size for log in self.folder.glob("calm/*/*/history.jsonl")):
                self.assertIsNone(soak.poll())
            soak.send_signal(signal.SIGINT)
            self.assertEqual(soak.stdout.read().split()[-1], "UNKNOWN", "no fault was tested")

    def test_resume_alone_continues_and_starts_no_other_soak(self):
        self.squall(USAGE, "soak", "--resume")
        before = self.interrupt(lambda soak: soak.stdout.readline(), "--faults", "kill",
                                "--rate", "1", "--seeds", "150")
        self.squall(USAGE, *SOAK, "--resume", "--seeds", 2)
        *seeds, summary = self.events("soak", "--resume")
        self.assertEqual((seeds[0]["seed"], summary["seeds"]), (before["seeds"] + 1, 150))
        self.assertEqual(list(summary["effects"]), ["kill"])
