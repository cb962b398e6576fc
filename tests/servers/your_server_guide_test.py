# SPDX-License-Identifier: Apache-2.0
"""A server that squall does not ship: the files of docs/your-server.md, and wrong ones."""
import json
import re
import struct

from kit import HARNESS_ERROR, PASS, ROOT, USAGE, Case, mark, needs_namespaces

PYTHON = ["/usr/bin/python3", "-SB", "-c"]
LISTENS = ("import signal, socket, sys; s = socket.create_server((sys.argv[1], 7000)); "
           "print('my last words', flush=True); signal.pause()")
ANSWERS_INIT = ("import json, sys; m = json.loads(input()); print(json.dumps({'body': "
                "{'type': 'init_ok', 'in_reply_to': m['body']['msg_id']}}), flush=True); ")


class FilesOfPage(Case):
    def setUp(self):
        super().setUp()
        page = (ROOT / "docs/your-server.md").read_text()
        self.rungs = [re.search(f"## {rung}\\. .*?```yaml\n(.*?)```", page, re.S)[1]
                      for rung in (1, 3, 4)]
        self.write("mine.yaml", self.rungs[0] + self.rungs[1])
        self.write("writes.sh", re.search("```sh\n(#!.*?)```", page, re.S)[1])
        (self.folder / "writes.sh").chmod(0o755)
        self.write("driver.py", re.search("```python\n(.*?)```", page, re.S)[1])


@needs_namespaces
class WrongDriver(FilesOfPage):
    @mark(tier="all", load="busy")
    def test_a_wrong_driver_fails_at_the_step_that_shows_it(self):
        driver = (self.folder / "driver.py").read_text()
        self.write("driver.py", driver.replace('op["to"]', '"wrong"'))
        self.squall(1, "kinds", "--verify", "mine.yaml", says="FAILED step 3.*answered 'wrong'")


@mark(tier="all")
@needs_namespaces
class Rungs(FilesOfPage):
    @mark(load="busy")
    def test_a_command_and_a_script_are_enough(self):
        self.write("mine.yaml", self.rungs[0])
        self.squall(PASS, "kinds", "--verify", "mine.yaml", says="ok step 2")
        self.squall(PASS, "soak", "--kind", "mine.yaml", "--simulate", "--test", "./writes.sh",
                    "--seeds", 1, says="1 test run")

    def test_the_script_fails_if_etcd_loses_its_data(self):
        self.write("mine.yaml", self.rungs[0].replace("{state}/data", "/dev/shm/data"))
        steps = "sleep: 3s, {fault: kill, target: all, restart_after: 0ms}, sleep: 1s"
        self.squall(1, "run", "--simulate", "--test", "./writes.sh",
                    self.scenario("mine.yaml", steps, ""), says="tests.exit_code.*k[0-9]")

    @mark(load="busy")
    def test_the_wire_needs_no_driver(self):
        self.write("mine.yaml", self.rungs[0] + self.rungs[2])
        self.squall(PASS, "kinds", "--verify", "mine.yaml", says="ok step 3: the Raft messages")


@mark(tier="all", load="waits")
@needs_namespaces
class Page(FilesOfPage):
    def test_its_files_pass_each_step(self):
        self.squall(PASS, "kinds", "--verify", "mine.yaml", says="ok step 5: all nodes restart")

    def test_packets_are_selected_by_port_reset_and_captured(self):
        steps = ("put: {key: x, value: a}, {fault: delay, port: 2380, latency: 5ms}, "
                 "{fault: reset, target: n1, port: 2380}, get: {key: x, value: a}")
        self.squall(PASS, "run", "--pcap", self.scenario("mine.yaml", steps, ""))
        self.assertIn("elected leader", self.lines("logs"))
        packets, at = (self.folder / "runs/latest/nodes/n1.pcap").read_bytes(), 24
        resets = 0
        while at < len(packets):
            resets += packets[at + 16 + 20 + 13] >> 2 & 1
            at += 16 + struct.unpack_from("<I", packets, at + 8)[0]
        self.assertEqual(at, len(packets))
        self.assertGreater(resets, 0)


@needs_namespaces
class BadInput(Case):
    def refused(self, says, exit_code=HARNESS_ERROR, **keys):
        usual = {"speaks": "ip", "command": [*PYTHON, LISTENS, "{address}"], "time_scale": 1,
                 "ready": {"port": 7000}, "driver": [*PYTHON, ANSWERS_INIT + "sys.stdin.read()"]}
        self.squall(exit_code, "run", self.scenario(self.kind(**usual | keys), "sleep: 1m"),
                    says=says)

    def test_a_missing_binary(self):
        self.refused("needs the program no-such-server", command=["no-such-server"])

    def test_a_server_that_ends_at_once(self):
        self.refused("exit code 2 before it was ready.*bad flag",
                     command=["sh", "-c", "echo bad flag; exit 2"])

    @mark(tier="all", load="waits")
    def test_a_server_that_never_gets_ready(self):
        self.refused("has not printed 'hello'", ready={"text": "hello", "timeout": "300ms"})

    def test_a_server_that_daemonizes(self):
        self.refused("daemonizes", command=["sh", "-c", "tail -f /dev/null &"])

    @mark(tier="all", load="waits")
    def test_a_server_on_the_wrong_address(self):
        self.refused("wrong address.*127.0.0.1:7000.*my last words",
                     command=[*PYTHON, LISTENS, "127.0.0.1"])

    @mark(tier="all", load="waits")
    def test_a_failing_setup(self):
        self.refused("setup command 'false' ended", setup=[["false"]])

    @mark(tier="all", load="waits")
    def test_a_dying_driver_is_not_the_servers_failure(self):
        self.refused("the driver ended.*ZeroDivisionError",
                     driver=[*PYTHON, ANSWERS_INIT + "input(); 1 / 0"])
        result = next(self.folder.glob("runs/s/*/result.json"))
        self.assertEqual(json.loads(result.read_text())["verdict"], "unknown")

    @mark(tier="all", load="waits")
    def test_a_driver_that_prints_junk(self):
        self.refused("logs belong on stderr", driver=[*PYTHON, "print('hi', flush=True); input()"])

    def test_a_kind_without_a_sign_of_readiness(self):
        self.refused("ready needs 'port' or 'text'", USAGE, ready={})
