# SPDX-License-Identifier: Apache-2.0
"""Clients hang up, sit beside one node, and reach their servers through the network."""
import json

from kit import FAIL, PASS, USAGE, needs_namespaces
from server_kit import PYTHON, ToyCase

# Its nodes share their files. With the plant, it dies of a client that has gone.
STORE = """
import os, pathlib, select, socket, sys, threading
def serve(link):
    with link:
        try:
            words = link.makefile().readline().split()
            if not words or select.select([link], [], [], 0.02)[0]:
                raise OSError("the client has gone")
            file = pathlib.Path("../..", "key_" + words[1])
            if words[0] == "SET":
                own = file.with_name(os.urandom(8).hex())
                own.write_text(words[2])
                own.replace(file)
            link.sendall((b"OK " + file.read_bytes() if file.exists() else b"NO") + b"\\n")
        except OSError:
            if "dies_of_hangup" in sys.argv:
                os._exit(1)
listener = socket.create_server(("", 7000))
while True:
    threading.Thread(target=serve, args=[listener.accept()[0]]).start()
"""


@needs_namespaces
class RemoteClients(ToyCase):
    def play_on_store(self, exit_code, workload, steps, plant="none", mode=("--simulate",)):
        self.write("store.py", STORE)
        kind = self.kind(speaks="ip", command=[*PYTHON, "{here}/store.py", plant],
                         ready={"port": 7000}, time_scale=1, client={
            "port": 7000, "value_encoding": "hex",
            "read": {"line": "GET {key}", "value": {"$text": "OK *"}, "missing": {"$text": "NO"}},
            "write": {"line": "SET {key} {value}", "ok": {"$text": "OK*"}}})
        self.squall(exit_code, "run", *mode, "--seed", "1",
                    self.scenario(kind, steps, f"workload: {{rate: 100, {workload}}}"))

    def test_a_client_hangs_up(self):
        resets = "repeat: {times: 9, steps: [sleep: 50ms, {fault: reset, target: all, " \
                 "may_not_match: true}]}"
        self.play_on_store(PASS, "keys: 2", resets, "dies_of_hangup")
        for workload in ("abandon: 30", "abandon: 0, request_timeout: 10ms",
                         "remote_drivers: true"):
            with self.subTest(workload):
                self.play_on_store(PASS, workload, resets)
                self.play_on_store(FAIL, workload, resets, "dies_of_hangup")

    def test_a_link_fault_hits_the_clients_of_one_node(self):
        for exit_code, link in [(FAIL, "src: clients, dst: n2"), (FAIL, "src: n2, dst: clients"),
                                (PASS, "src: clients, dst: n3, may_not_match: true")]:
            with self.subTest(link):
                self.play_on_store(exit_code, "remote_drivers: true, at: [n1, n2]",
                                   f"{{fault: loss, percent: 100, {link}}}, sleep: 6s, "
                                   "expect: {errors: {at_most: 0}}")
        history = map(json.loads, self.text_of("history.jsonl").splitlines())
        self.assertEqual({line["node"] for line in history if line.get("client") == "c2"}, {"n2"})

    def test_errors_are_those_that_a_real_client_would_see(self):
        no_errors = "sleep: 3s, expect: {errors: {at_most: 0}}"
        self.play_on_store(PASS, "abandon: 30", no_errors)
        self.play_on_store(FAIL, "at: [n1], mix: {read: 100}",
                           "{fault: kill, target: n1, restart_after: 1s}, " + no_errors)

    def test_remote_drivers_on_processes(self):
        self.play_on_store(PASS, "remote_drivers: true",
                           "{fault: delay, src: clients, latency: 1ms}, put: {key: a}", mode=())

    def test_a_value_may_have_16_mib(self):
        for exit_code, kind, size in [(PASS, self.server(), 16 << 20),
                                      (USAGE, self.server(), (16 << 20) + 1),
                                      (USAGE, "squall-node", 2 << 20)]:
            steps = f"put: {{key: a, value_size: {size}}}, get: {{key: a}}"
            self.squall(exit_code, "run", "--simulate", self.scenario(kind, steps, "", "nodes: 1"))
