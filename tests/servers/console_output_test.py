# SPDX-License-Identifier: Apache-2.0
"""What squall says about a run of a server is in its evidence."""
import json
import shutil

from kit import FAIL, PASS, ROOT, Case, mark, needs_namespaces


@mark(load="waits")
@needs_namespaces
class Account(Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/compatibility/server", self.folder, dirs_exist_ok=True)

    def events(self, file):
        return list(map(json.loads, (self.folder / "runs/latest" / file).read_text().splitlines()))

    def test_a_lost_write_cites_the_power_loss_that_took_it(self):
        """Another power loss comes before the read that misses the write, and a third after it."""
        self.write("lost_write.yaml", (self.folder / "lost_write.yaml").read_text() +
                   "  - put: {key: last, value: d}\n"
                   "  - {fault: power_loss, target: all, loses: all, restart_after: 0ms}\n")
        output = self.squall(FAIL, "run", "lost_write.yaml", says="Lost write .section 5.3.")
        self.assertNotIn("Read-only", output)
        faults = self.events("faults.jsonl")
        ends = [event["seq"] for event in faults
                if event.get("how") == "power_lost" and event["node"] == "n1"]
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        (check,) = [one for one in result["checks"] if one["name"] == "no_stale_read"]
        cited = [line["line"] for line in check["lines"] if line["file"] == "faults.jsonl"]
        self.assertEqual([faults[line - 1]["event"] for line in cited], ["node_killed", "disk"])
        self.assertTrue(ends[0] <= min(cited) and max(cited) < ends[1], (cited, ends))
        self.assertNotIn("acknowledged_writes_survive", self.checks("pass"))
        self.assertEqual(self.lines("logs", "--why", "clerk/2").count(" not synced"), 1)

    @mark(tier="all")
    def test_an_operation_names_its_node_whatever_its_outcome(self):
        steps = ("wait_for: {leader: stable}, {fault: kill, target: n1}, "
                 "put: {key: x, at: n2, retry: false, may_fail: true, timeout: 1s}")
        self.squall(PASS, "run", self.scenario("toy.yaml", steps, "", cluster="nodes: 2"))
        invoked, ended, *others = self.events("history.jsonl")
        self.assertEqual((invoked["node"], ended["event"], ended["node"]), ("n2", "fail", "n2"))
        self.assertEqual([event for event in others if "node" not in event], [])
        self.assertIn('put of "x" on n2 fails: refused', self.lines("logs", "--node", "n2"))
        operations = json.loads(self.lines("report", "--json"))["operations"]
        self.assertEqual((operations["sent_to"][0], operations["node"][0]), (2, 0))

    @mark(tier="all")
    def test_a_server_without_terms_is_shown_without(self):
        server = (self.folder / "server.py").read_text()
        self.write("server.py", server.replace('"term":', '"no term":'))
        shown = [self.squall(PASS, "run", "faults.yaml", says="n2 leads"),
                 self.lines("logs"), self.lines("logs", "--columns"),
                 self.lines("logs", "--format", "perfetto")]
        for text in shown:
            self.assertNotRegex(text, r"\bterm \d|\bt0\b|entries committed")
