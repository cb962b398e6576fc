# SPDX-License-Identifier: Apache-2.0
"""SIGSTOP ends a write to a full pipe early, and the reference node must write the rest."""
import json
import os
import select
import signal
import subprocess
import sys
import unittest

from kit import HERE

SENDS = "from raft import Raft; Raft.name = 'n1'; Raft.send(Raft, 'n2', text='x' * 2_000_000)"


class ShortWrite(unittest.TestCase):
    def test_a_pause_does_not_cut_a_line(self):
        with subprocess.Popen([sys.executable, "-uBc", SENDS], cwd=HERE,
                              stdout=subprocess.PIPE) as node:
            select.select([node.stdout], [], [])
            node.send_signal(signal.SIGSTOP)
            os.waitpid(node.pid, os.WUNTRACED)
            node.send_signal(signal.SIGCONT)
            self.assertEqual(len(json.load(node.stdout)["body"]["text"]), 2_000_000)
