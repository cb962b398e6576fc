# SPDX-License-Identifier: Apache-2.0
"""Today's squall-node starts from the files of each release."""
import ctypes
import ctypes.util
import json
import pathlib
import subprocess
import time

from interface import HARNESS_ERROR
from stored import RELEASES, SECOND, SQUALL, Case

ZMQ_ROUTER = 6


def events(log, name):
    lines = log.read_text().split("\n")[:-1] if log.exists() else []
    return [event for event in map(json.loads, lines) if event["event"] == name]


class Files(Case):
    def setUp(self):
        """Binds the sockets of the proxy and the orchestrator, for which a node waits."""
        super().setUp()
        zmq = ctypes.CDLL(ctypes.util.find_library("zmq"))
        zmq.zmq_ctx_new.restype = zmq.zmq_socket.restype = ctypes.c_void_p
        context = ctypes.c_void_p(zmq.zmq_ctx_new())
        self.addCleanup(zmq.zmq_ctx_term, context)
        for name in ("network", "control"):
            socket = ctypes.c_void_p(zmq.zmq_socket(context, ZMQ_ROUTER))
            self.addCleanup(zmq.zmq_close, socket)
            self.assertEqual(zmq.zmq_bind(socket, f"ipc://{self.folder}/{name}".encode()), 0)

    def start(self, run, log):
        started = events(run / "nodes/n1.jsonl", "started")[-1]
        node = subprocess.Popen(
            [pathlib.Path(SQUALL).with_name("squall-node"), "--node", "n1", "--incarnation", "9",
             "--network", "ipc://network", "--control", "ipc://control", "--seed", "1",
             "--state", run / "nodes/n1", "--log", log,
             "--cluster", str(int(started.get("cluster", "7"), 16)),
             "--settings", json.dumps(started["settings"])],
            cwd=self.folder, text=True, stderr=subprocess.PIPE)
        self.addCleanup(node.stderr.close)
        self.addCleanup(node.wait)
        self.addCleanup(node.kill)
        return node

    def test_a_node_recovers_what_it_had_made_durable(self):
        for release in RELEASES:
            run = self.run_of(release, "on_processes")
            log = self.folder / f"{release}.jsonl"
            node = self.start(run, log)
            deadline = time.monotonic() + 60
            while not events(log, "recovered"):
                self.assertLess(time.monotonic(), deadline, "the node does not start")
                if node.poll() is not None:
                    self.fail(node.stderr.read())
                time.sleep(0.01)
            node.kill()
            (recovered,) = events(log, "recovered")
            persisted = events(run / "nodes/n1.jsonl", "persisted")[-1]
            self.assertGreater(recovered["snapshot_index"], 0)
            for field in ("term", "voted_for", "log_index", "digest", "snapshot_index"):
                self.assertEqual(recovered[field], persisted[field], field)

    def test_a_node_refuses_a_newer_file_and_leaves_it_alone(self):
        run = self.run_of(SECOND, "on_processes")
        for name in ("snapshot", "wal"):
            file = run / "nodes/n1" / name
            newer = file.read_bytes()[:8] + b"\3" + file.read_bytes()[9:]
            file.write_bytes(newer)
            node = self.start(run, self.folder / "n1.jsonl")
            complaint = node.communicate()[1]
            self.assertEqual(node.returncode, HARNESS_ERROR)
            self.assertRegex(complaint, f"{name} has version 3, .* up to 2")
            self.assertNotIn("corrupt", complaint)
            self.assertTrue(file.read_bytes() == newer)
