# SPDX-License-Identifier: Apache-2.0
"""Clients hang up, sit beside one node, and reach their servers through the network."""
import json

from kit import FAIL, PASS, UNKNOWN, USAGE, mark, needs_namespaces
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

# Only n3 serves. With the plant, it forgets the value "two".
LEADER = """
import socket, sys
listener, value = socket.create_server(("", 7000)), b""
is_broken = "forgets" in sys.argv
beacon = socket.socket(type=socket.SOCK_DGRAM)
listener.settimeout(0.02)
while True:
    for peer in () if "silent" in sys.argv else ("n1", "n2", "n3"):
        beacon.sendto(b"here", (peer, 7001))
    try:
        with listener.accept()[0] as link:
            words = link.recv(1000).split()
            if words[:1] == [b"SET"] and not (words[2] == b"two".hex().encode() and is_broken):
                value = words[2]
            link.sendall((b"OK " + value if value else b"NO") if "n3" in sys.argv else b"FOLLOWS")
    except OSError:
        pass
"""
# It tries the members of a file in turn.
ROAMING_CLIENT = """
file=$1; shift
for member in $(<"$file"); do
  { exec 3<>"/dev/tcp/$member/7000"; } 2>/dev/null || continue
  echo "$*" >&3
  read -r reply <&3
  [[ $reply == FOLLOWS ]] || { echo "$reply"; exit; }
done
echo FOLLOWS; exit 1
"""


@mark(tier="all")
@needs_namespaces
class RoamingClient(ToyCase):
    def play_under(self, exit_code, fault, plant="none", then="", mode=("--simulate",)):
        self.write("leader.py", LEADER)
        self.write("client.sh", ROAMING_CLIENT)
        client = ["bash", "{here}/client.sh", "{config}/members"]
        kind = self.kind(
            speaks="ip", command=[*PYTHON, "{here}/leader.py", "{name}", plant], time_scale=1,
            ready={"port": 7000}, files={"members": "{member_lines:{address}}"}, client={
                "value_encoding": "hex", "refused": {"$text": "FOLLOWS"},
                "read": {"command": [*client, "GET", "{key}"], "value": {"$text": "OK *"},
                         "missing": {"$text": "NO"}},
                "write": {"command": [*client, "SET", "{key}", "{value}"], "ok": {"$text": "OK*"}}})
        steps = (f"put: {{key: x, value: one, at: n3}}, {{fault: {fault}}}, sleep: 100ms, {then}"
                 "put: {key: x, value: two, at: n3, timeout: 2s}, "
                 "get: {key: x, at: n3, timeout: 2s}")
        rest = "checks: [linearizable]\nfinish: {converge: false}"
        self.squall(exit_code, "run", *mode, self.scenario(kind, steps, rest))

    def test_no_fault_of_another_node_holds_it_up(self):
        for fault in ("partition, isolate: n1", "hold, src: n1", "loss, dst: n1, percent: 100",
                      "corrupt, src: n1, percent: 100", "delay, src: n1, latency: 10s",
                      "delay, latency: 240ms", "pause, target: n1",
                      "kill, target: n1, machine: down"):
            with self.subTest(fault):
                self.play_under(PASS, fault)

    @mark(tier="default")
    def test_a_broken_server_still_fails(self):
        self.play_under(FAIL, "partition, isolate: n1", "forgets")
        self.assertIn("linearizable", self.checks("fail"))

    def test_a_fault_that_drops_only_its_packets_has_taken_effect(self):
        for fault in "partition, isolate: n1", "loss, dst: n1, percent: 100":
            with self.subTest(fault):
                self.play_under(PASS, fault, "silent")
        self.play_under(UNKNOWN, "delay, latency: 240ms", "silent")

    def test_it_stays_on_its_side_of_a_partition(self):
        self.play_under(PASS, "partition, isolate: n1",
                        then="put: {key: x, value: far, at: n1, timeout: 1s, may_fail: true}, "
                             "get: {key: x, at: n3, value: one}, ")

    @mark(load="busy")
    def test_on_processes(self):
        self.play_under(PASS, "partition, isolate: n1", mode=())


@mark(tier="all")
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

    @mark(tier="default")
    def test_errors_are_those_that_a_real_client_would_see(self):
        no_errors = "sleep: 3s, expect: {errors: {at_most: 0}}"
        self.play_on_store(PASS, "abandon: 30", no_errors)
        self.play_on_store(FAIL, "at: [n1], mix: {read: 100}",
                           "{fault: kill, target: n1, restart_after: 1s}, " + no_errors)

    @mark(load="busy")
    def test_remote_drivers_on_processes(self):
        self.play_on_store(PASS, "remote_drivers: true",
                           "{fault: delay, src: clients, latency: 1ms}, put: {key: a}", mode=())

    def test_a_value_may_have_16_mib(self):
        for exit_code, kind, size in [(PASS, self.server(), 16 << 20),
                                      (USAGE, self.server(), (16 << 20) + 1),
                                      (USAGE, "squall-node", 2 << 20)]:
            steps = f"put: {{key: a, value_size: {size}}}, get: {{key: a}}"
            self.squall(exit_code, "run", "--simulate", self.scenario(kind, steps, "", "nodes: 1"))
