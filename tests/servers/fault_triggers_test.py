# SPDX-License-Identifier: Apache-2.0
"""Faults that strike at an event of a server, or during the first start of the nodes."""
import json
import unittest

from kit import HARNESS_ERROR, PASS, USAGE, mark
from server_kit import ClockCase

EARLY = "while_starting: [{fault: power_loss, target: n2, after: {call: create}}]"


class Strikes(ClockCase):
    def logged(self, file, event):
        lines = (self.folder / "runs/latest" / file).read_text().splitlines()
        return [line for line in map(json.loads, lines) if line["event"] == event]

    @mark(tier="all")
    def test_a_server_is_struck_as_it_starts_and_at_a_line(self):
        steps = (EARLY + ", sleep: 300ms, {fault: kill, target: leader}, "
                 "{when: {event: {type: printed, text: Became Candidate}, as: eager}, "
                 "fault: pause, target: eager, duration: 100ms}, sleep: 200ms")
        self.squall(PASS, "run", "--simulate",
                    self.scenario("etcd", steps, "scaled_by: 1\nworkload: {rate: 50}"))
        self.squall(PASS, "check")
        loss, _, pause = self.logged("faults.jsonl", "fault_started")
        self.assertLess(loss["mono_us"], self.logged("faults.jsonl", "node_ready")[0]["mono_us"])
        waits = [pause["mono_us"] - line["mono_us"]
                 for line in self.logged(f"nodes/{pause['targets'][0]}.jsonl", "printed")
                 if "became candidate" in line["text"]]
        self.assertTrue(any(0 <= wait < 2000 for wait in waits), waits)

    @mark(tier="all")
    def test_any_fault_strikes_at_a_disk_call(self):
        steps = ("{when: {event: {type: disk_call, text: .snap}, as: busy}, "
                 "fault: partition, isolate: busy, duration: 200ms}, sleep: 300ms")
        self.squall(PASS, "run", "--simulate",
                    self.scenario("'etcd:--snapshot-count=30'", steps, "workload: {rate: 200}"))
        calls = self.logged("faults.jsonl", "disk")
        first = next(call for call in calls if call["file"].endswith(".snap"))
        cut, = self.logged("faults.jsonl", "fault_started")
        self.assertEqual(cut["targets"], [first["node"]])
        self.assertIn(cut["mono_us"] - first["mono_us"], range(2000))
        self.assertLess(len(calls), 50, "only the first call of each sort is evidence")

    @mark(load="waits")
    def test_a_node_survives_the_loss_of_its_first_files(self):
        for cluster in ([], ["--simulate"]):
            self.squall(PASS, "run", *cluster,
                        self.scenario("squall-node", EARLY + ", agree: {nodes: 3}"))
            ready = self.logged("faults.jsonl", "node_ready")
            self.assertEqual([line["inc"] for line in ready if line["node"] == "n2"], [2])

    def test_a_server_that_is_set_up_wrongly_is_not_accused(self):
        kind = self.kind(speaks="ip", time_scale=1, ready={"text": "up"}, driver=["cat"],
                         command=["sh", "-c", "sleep 1; echo no such flag; exit 2"])
        steps = "while_starting: [{fault: kill, target: all, restart_after: 0ms}]"
        self.squall(HARNESS_ERROR, "run", "--simulate", self.scenario(kind, steps),
                    says="no such flag")

    @mark(tier="all")
    def test_mistakes_are_named(self):
        for kind, steps, says in [
                ("etcd", "sleep: 1s, " + EARLY, "only the first step"),
                ("etcd", "while_starting: [put: {key: x}]", "takes only fault"),
                ("dqlite", EARLY, "run only once"),
                ("etcd", "wait_for: {event: {type: applied}}", "reports no such events"),
                ("squall-node", "wait_for: {event: {type: printed}}", "is no server"),
                ("squall-node", "wait_for: {event: {type: disk_call}}", "is no server"),
                ("squall-node", "wait_for: {event: {type: applied, text: x}}", "type: printed")]:
            with self.subTest(says):
                self.squall(USAGE, "validate", self.scenario(kind, steps), says=says)
        self.squall(USAGE, "sweep", "--simulate", self.scenario("squall-node", EARLY),
                    says="remove the step while_starting")


if __name__ == "__main__":
    unittest.main()
