# SPDX-License-Identifier: Apache-2.0
"""A server's lines keep their structure, and `squall logs` filters by it."""
import json
import os
import unittest.mock

from kit import PASS, USAGE, needs_namespaces
from server_kit import ONLY_CRASHES, ToyCase

LINES = [json.dumps({"level": "fatal", "msg": "flat\x1b[2J", "pad": "x " * 400,
                     "tyre": {"colour": "mauve", "bar": 0.5, "nuts": [4, 5]}}),
         'level=warning msg="low fuel" tank.id=2 event=refill',
         "2000/01/01 00:00:00 [DBG] no ERROR"]


@needs_namespaces
class StructuredLogs(ToyCase):
    def chosen(self, *flags):
        lines = self.lines("logs", "--json", "--event", "printed", *flags).splitlines()
        return [json.loads(line)["evidence"]["msg"] for line in lines]

    def test_servers_and_programs(self):
        self.write("lines", "\n".join([*LINES, ""]))
        lines = self.folder / "lines"
        for kind in (lambda: self.server(f"print(*{LINES!r}, sep='\\n', flush=True)"),
                     lambda: self.program(f"cat '{lines}' >&2")):
            self.squall(PASS, "run", self.scenario(kind(), "sleep: 10ms", ONLY_CRASHES, "nodes: 1"))
            self.assertEqual(self.chosen("--level", "info"), ["flat\x1b[2J", "low fuel"])
            self.assertEqual(self.chosen("--field=role=follower"), [])
            self.assertEqual(self.chosen("--field=term=0"), [])
        for flag in ("--level=ERROR", "--grep=mauve", "--field=tyre", "--field=tyre.colour=mauve",
                     "--field=tyre.bar=0.5", "--field=tyre.nuts=5"):
            self.assertEqual(self.chosen(flag), ["flat\x1b[2J"], flag)
        for flags in (["--field=tank.id=2", "--field=node=n1"], ["--field=event=refill"],
                      ["--level=warn", "--tail=1"], ["--level=warn", "--tail=1", "--follow",
                                                     "runs/latest"]):
            self.assertEqual(self.chosen(*flags), ["low fuel"], flags)
        self.assertEqual(self.chosen("--field=tyre", "--field=tank.id"), [])
        self.assertEqual(self.chosen("--grep=FUEL"), [])
        self.assertEqual(self.chosen("--grep=FUEL", "-i"), ["low fuel"])
        self.squall(USAGE, "logs", "--level", "loud", says="debug, info, warn, error")
        self.squall(PASS, "logs", "--log-level", "error", says="--level filters")

        with unittest.mock.patch.dict(os.environ, COLUMNS=""):
            piped = self.lines("logs")
        self.assertIn(LINES[0], piped)
        self.assertEqual(piped.count("\n"), self.lines("logs", "--json").count("\n"))
