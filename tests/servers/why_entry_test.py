# SPDX-License-Identifier: Apache-2.0
"""`squall logs --why` on a server: its messages tell a committed entry from an abandoned one."""
import designs_test
from kit import PASS, USAGE

SCENARIO = """version: 1
name: s
steps:
  - elect: {node: n1, keep: true}
  - put: {client: ann, key: x, at: n1}
  - agree: {nodes: 3}
  - {fault: hold, src: n1, messages: [append_entries], entries: some}
  - put: {client: bob, key: x, at: n1, retry: false, may_fail: true, timeout: 50ms}
  - {fault: kill, target: n1}
  - heal: all
  - put: {client: cid, key: x}
"""


class WhyEntry(designs_test.Designs):
    def test_only_a_committed_entry_is_told_as_one(self):
        self.simulate(PASS, "PEERS=lines", self.write("s.yaml", SCENARIO))
        kept = self.squall(PASS, "logs", "--why", "ann/1")
        self.assertIn("n1 announced its commit", kept)
        index = kept.split("Entry ")[1].split()[0]
        self.assertEqual(self.squall(PASS, "logs", "--why", f"n2:{index}"), kept)
        self.assertNotIn("announced its commit", self.squall(PASS, "logs", "--why", "bob/1"))
        self.squall(USAGE, "logs", "--why", "n2:1000")
