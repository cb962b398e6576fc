# SPDX-License-Identifier: Apache-2.0
"""`squall logs --why` on a server: its messages tell a committed entry from an abandoned one."""
import json

import designs_test
from kit import PASS, USAGE, mark

SCENARIO = """version: 1
name: s
steps:
  - elect: {node: n1, keep: true}
  - put: {client: ann, key: x, at: n1}
  - agree: {nodes: 3}
  - {fault: hold, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, at: n1, retry: false, may_fail: true, timeout: 50ms}
  - {fault: kill, target: n1, machine: down}
  - heal: all
  - put: {client: cid, key: x}
"""


@mark(tier="all")
class WhyEntry(designs_test.Designs):
    def test_only_a_committed_entry_is_told_as_one(self):
        self.simulate(PASS, "PEERS=lines", self.write("s.yaml", SCENARIO))
        kept = self.squall(PASS, "logs", "--why", "ann/1")
        self.assertIn("n1 announced its commit", kept)
        index = kept.split("Entry ")[1].split()[0]
        self.assertEqual(self.squall(PASS, "logs", "--why", f"n2:{index}"), kept)
        self.assertNotIn("announced its commit", self.squall(PASS, "logs", "--why", "bob/1"))
        self.squall(USAGE, "logs", "--why", "n2:1000")

    def why(self, question):
        lines = self.lines("logs", "runs/latest", "--json", "--why", question).splitlines()
        return [json.loads(line) for line in lines]

    def test_an_acknowledged_entry_is_told_before_its_replacement(self):
        self.simulate(PASS, "PEERS=lines", self.write("s.yaml", """version: 1
name: s
cluster: {nodes: 5}
steps:
  - elect: {node: n1, keep: true}
  - agree: {nodes: 5}
  - {fault: partition, groups: [[n1, n2], [n3, n4, n5]]}
  - put: {client: bob, key: x, at: n1, retry: false, may_fail: true, timeout: 50ms}
  - {fault: kill, target: n1}
  - elect: n3
  - put: {client: cid, key: x, at: n3}
  - heal: all
  - restart: n1
  - wait_for: {caught_up: [n1, n2]}
"""))
        old, new = self.why(f"n2:{self.why('bob/1')[0]['entry']['index']}")
        self.assertEqual((old["operation"]["name"], old["entry"]["acknowledged_by"]),
                         ("bob/1", ["n2"]))
        self.assertEqual([one["entry"]["is_seen_committed"] for one in (old, new)], [False, True])
        self.assertEqual([(one["node"], one["source"]) for one in self.why("leaders")[0]["leaders"]
                          ][-2:], [("n1", "wire"), ("n3", "wire")])
        self.assertEqual([one["means"] for one in self.why("n1")[0]["catch_ups"]], ["log"])
        self.squall(PASS, "logs", "--grep", "becomes leader", says="n3")
