# SPDX-License-Identifier: Apache-2.0
"""A driver that begins as those of release 9c9e08b did still runs beside the shipped modules."""
import json
import subprocess
import sys
import unittest
from pathlib import Path

ADAPTERS = Path(__file__).resolve().parents[2] / "node/adapters"
OLD_START = 'import gc, sys\ngc.disable()\nsys.modules["asyncio"] = __import__("lean_asyncio")\n'
INIT = {"type": "init", "msg_id": 1, "node_id": "n1", "address": "127.0.0.1", "addresses": {}}


class CopiedDriver(unittest.TestCase):
    def test_answers_init(self):
        source = OLD_START + (ADAPTERS / "etcd/etcd_driver.py").read_text()
        with subprocess.Popen([sys.executable, "-SB", "-c", source], cwd=ADAPTERS / "etcd",
                              stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as driver:
            print(json.dumps({"src": "c0", "dest": "n1", "body": INIT}), file=driver.stdin,
                  flush=True)
            self.assertEqual(json.loads(driver.stdout.readline())["body"]["type"], "init_ok")
        self.assertEqual(driver.returncode, 0)


if __name__ == "__main__":
    unittest.main()
