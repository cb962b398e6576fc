# SPDX-License-Identifier: Apache-2.0
"""Every call by which Linux makes data durable counts, and no other: syncing_node.py has them."""
import json

from kit import FAIL, PASS, mark
from server_kit import HERE, PYTHON, Operations
from syncing_node import DURABLE, HALF_SEEN, PORT, VOLATILE

NODE = [*PYTHON, str(HERE / "syncing_node.py")]


class Simulated(Operations):
    FLAGS = ["--simulate"]

    def store(self, verdict, ways, may_not_match=False):
        """Returns the ways that count as a sync of the log, and those that survive a power loss."""
        kind = self.kind(
            speaks="ip", time_scale=1, inherits=[], command=[*NODE, "follow", *ways],
            ready={"port": PORT}, environment={"OUTSIDE": "{config}"},
            wire={"port": PORT, "decoder": [*NODE, "decode"], "log_files": ["log", "*.log"]})
        steps = [
            {"fault": "disk_error", "target": "n2", "calls": "sync", "file": "failed_*",
             "may_not_match": True},
            {"run": {"target": "n1", "command": [*NODE, "lead", "{peers:{address}}", *ways],
                     "timeout": "5m"}},
            {"fault": "power_loss", "target": "n2", "loses": "all", "may_not_match": may_not_match},
            {"restart": "n2"}]
        scenario = self.scenario(
            kind, json.dumps(steps)[1:-1],
            "checks: [acknowledged_when_durable]\nfinish: {converge: false}\ntime_limit: 10m",
            "nodes: 2")
        self.squall(verdict, "run", "--keep", "always", *self.FLAGS, scenario)
        follower = self.folder / "runs/latest/nodes/n2"
        counted, way = set(), None
        for line in map(json.loads, follower.with_suffix(".jsonl").read_text().splitlines()):
            if line["event"] == "wire_message":
                is_request = line["message"]["type"] == "append_entries"
                way = list(ways)[line["message"]["log_index"]] if is_request else None
            elif line["event"] == "log_synced" and way:
                counted.add(way)
        _, has_restarted, kept = follower.with_suffix(".stderr").read_text().partition("kept:")
        self.assertTrue(has_restarted)
        return counted, set(kept.split())

    def test_durable_calls_pass(self):
        self.assertEqual(self.store(PASS, DURABLE), (DURABLE.keys(), DURABLE.keys()))
        self.assertEqual(self.check("acknowledged_when_durable")["verdict"], "pass")

    @mark(tier="all")
    def test_other_calls_are_caught(self):
        self.assertEqual(self.store(FAIL, VOLATILE), (set(), set()))
        self.assertEqual(self.check("acknowledged_when_durable")["rules"],
                         ["acknowledged_when_durable.early_ack"])

    @mark(tier="all")
    def test_hidden_effects_favour_the_node(self):
        self.assertEqual(self.store(FAIL, HALF_SEEN, may_not_match=True),
                         ({"msync_of_other_part", "aio_append_o_dsync"},
                          {"aio_append", "aio_append_o_dsync"}))


@mark(tier="all", load="waits")
class OnProcesses(Simulated):
    FLAGS = []
