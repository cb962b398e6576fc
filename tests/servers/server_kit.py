# SPDX-License-Identifier: Apache-2.0
"""The base classes and small servers that the tests of this folder share."""
import fcntl
import json
import os
import pathlib
import re
import shutil
import subprocess
import unittest.mock

from kit import FAIL, PASS, ROOT, SQUALL, Case, needs_namespaces

HERE = pathlib.Path(__file__).resolve().parent
TOY = HERE / "toy/toy.yaml"
PYTHON = ["/usr/bin/python3", "-SB"]
SERVER = """
import os, signal, socket, sys, threading
def wait(seconds): threading.Event().wait(seconds)
def on_term(act): signal.signal(signal.SIGTERM, lambda *_: act())
{code}
listener = socket.create_server(("", 7000))
signal.pause()
"""
DRIVER = """
import json, os, pathlib, sys
for line in sys.stdin:
    op = json.loads(line)["body"]
    reply = {"type": op["type"] + "_ok", "in_reply_to": op["msg_id"]}
    file = pathlib.Path(sys.argv[1], "key_" + op.get("key", ""))
    if op["type"] == "write":
        file.write_text(op["value"])
    if op["type"] == "read":
        reply["value"] = file.read_text() if file.exists() else None
    for _ in range(2 if op.get("key") == "twice" else 1):
        print(json.dumps({"body": reply}), flush=True)
"""
COUNTER = """
import os, socket, sys
for peer in filter(None, sys.argv[1].split(",")):
    socket.socket(type=socket.SOCK_DGRAM).sendto(b"hello", (peer, 7000))
listener = socket.create_server(("", 7000))
with open("count", "w" if "forgets" in sys.argv else "a", buffering=1) as file:
    while True:
        with listener.accept()[0] as link:
            try:
                if link.recv(9).startswith(b"add"):
                    file.write("\\n")
                    os.fsync(file.fileno())
                link.send(b"%d\\n" % os.path.getsize("count"))
            except OSError:
                pass
"""
ONLY_CRASHES = "checks: [no_crash]\nfinish: {converge: false}"
SERVERS = ROOT / "scenarios/servers"
LOAD = "workload: {rate: 60}"


@needs_namespaces
class ClockCase(Case):
    def waiting(self, *arguments, first="sleep: 1ms", **keys):
        """A scenario that lasts until the node has done its work."""
        self.kind(speaks="maelstrom", time_scale=1, **keys,
                  command=["/usr/bin/python3", "-B", str(HERE / "waiting_node.py"), *arguments])
        return self.scenario("kind.yaml", first + ", get: {key: k1, timeout: 50s}",
                             "checks: [no_crash]\nfinish: {converge: false}", "nodes: 1")

    def said(self, out="runs"):
        text = (self.folder / out / "latest/nodes/n1.stderr").read_text()
        self.assertNotIn("Traceback", text)
        return dict(re.findall(r"^(\w+): (.*)$", text, re.MULTILINE))

    def evidence(self, out):
        run = self.folder / out / "latest"
        logs = [run / "history.jsonl", run / "network.jsonl", *sorted(run.glob("nodes/*.jsonl"))]
        return [log.read_bytes() for log in logs]


class ToyCase(Case):
    def server(self, code="", **keys):
        self.write("server.py", SERVER.format(code=code))
        self.write("driver.py", DRIVER)
        usual = {"speaks": "ip", "command": [*PYTHON, "{here}/server.py"], "ready": {"port": 7000},
                 "driver": [*PYTHON, "{here}/driver.py", "{here}"], "time_scale": 1,
                 "operations": ["read", "put"], "ignores": ["all"]}
        return self.kind(**usual | keys)

    def program(self, script, **keys):
        """The shell runs `script` before it becomes a node of Maelstrom."""
        command = f"{script}; exec {' '.join(PYTHON)} '{ROOT}/tests/kinds/single.py'"
        return self.kind(speaks="maelstrom", command=["sh", "-c", command], time_scale=1, **keys)

    def play(self, kind, steps="sleep: 10ms", exit_code=PASS, says="", rest=ONLY_CRASHES):
        scenario = self.scenario(kind, steps, rest, "nodes: 1")
        return self.squall(exit_code, "run", scenario, says=says)

    def text_of(self, name):
        return (self.folder / "runs/latest" / name).read_text()

    def events(self, name):
        lines = map(json.loads, self.text_of("faults.jsonl").splitlines())
        return [line for line in lines if line["event"] == name]

    def first_exit(self):
        line = self.events("node_exited")[0]
        return line["exit_code"], line["signal"], line["reason"]


HAS_OWN_ROOT = " / " in pathlib.Path("/proc/self/mounts").read_text()


def needs_own_root(case):
    return unittest.skipUnless(HAS_OWN_ROOT, "a chroot gives a node no root or host names")(case)


def provide_consul(case):
    """Puts it on the PATH of this test. Debian has no package, so it comes from conda-forge."""
    prefix = pathlib.Path(SQUALL).parents[1] / "consul"
    path = f"{os.environ['PATH']}:{prefix}/bin"
    case.enterContext(unittest.mock.patch.dict(os.environ, PATH=path))
    with open(f"{prefix}.lock", "w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)  # another test may be installing it
        if shutil.which("consul"):
            return
        if not shutil.which("micromamba"):
            case.skipTest("Debian has no Consul, and micromamba is not installed")
        subprocess.run(["micromamba", "create", "--quiet", "--yes", "--prefix", prefix,
                        "--override-channels", "--channel", "conda-forge", "consul"], check=True)


def needs_debians_etcd(case):
    path = f"{os.environ['PATH']}:{pathlib.Path(SQUALL).parents[1]}/programs/usr/bin"
    etcd = shutil.which("etcd", path=path)
    is_there = etcd and "3.4.23" in subprocess.check_output([etcd, "--version"], text=True)
    return unittest.skipUnless(is_there, "this needs etcd 3.4.23, as in Debian 12")(case)


class CounterCase(ToyCase):
    def counter(self, *, before="true", forgets=False, peers="{peers:{address}}", **keys):
        """A kind without a driver. Each node greets its peers, and has a counter that may reset."""
        self.write("counter.py", COUNTER)
        command = ["sh", "-c", before + '; exec "$@"', "sh", *PYTHON, "{here}/counter.py", peers]
        return self.kind(speaks="ip", time_scale=1, inherits=[], ready={"port": 7000},
                         command=command + ["forgets"] * forgets, **keys)


class Operations(ClockCase):
    def simulate(self, verdict, kind, steps, rest=LOAD, says=""):
        return self.squall(verdict, "run", "--simulate",
                           self.scenario(json.dumps(kind), steps, rest), says=says)

    def check(self, name):
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        return next(check for check in result["checks"] if check["name"] == name)

    def toy_with(self, *, before="true", **keys):
        """The toy server, after a shell command."""
        return self.kind(
            speaks="ip", time_scale=1, ignores=["all"], ready={"text": "the toy is up"},
            operations=["read", "put", "cas"],
            command=["sh", "-c", before + '; exec "$@"', "sh", "/usr/bin/python3", "-SB",
                     str(TOY.with_name("server.py")), "{name}", "{config}/../../ledger",
                     "{peers:{address}}"],
            driver=["/usr/bin/python3", "-SB", str(TOY.with_name("driver.py"))], **keys)


class HeartbeatCase(Operations):
    """Runs a mode of heartbeat/modes.py, whose nodes serve only while they hear a leader."""
    RESTART = "{fault: kill, target: n3, restart_after: 200ms}, sleep: 1s"
    FEW_REQUESTS = "workload: {keys: 2, rate: 10, mix: {read: 50, put: 50}, give_up_after: 900ms}"

    def store(self, mode, variables=None, **keys):
        shutil.copytree(HERE / "heartbeat", self.folder, dirs_exist_ok=True)
        usual = {
            "speaks": "ip", "time_scale": 1, "ignores": ["all"], "inherits": [],
            "command": [*PYTHON, "{here}/modes.py", "{name}", "{config}/../../ledger",
                        "{peers:{address}}"],
            "environment": {"MODE": mode, **(variables or {})},
            "ready": {"text": "the store is up"}, "driver": [*PYTHON, "{here}/driver.py"],
            "operations": ["read", "put"], "workloads": ["set", "watch"],
            "evidence": ["leader", "terms", "replicas"],
            "actions": {"compact": {"request": "compact"}}}
        return self.kind(**usual | keys)

    def play(self, verdict, mode, steps, load=FEW_REQUESTS, says="", **keys):
        rest = f"{load}\nseed: 1\ntime_limit: 10m"
        return self.simulate(verdict, self.store(mode, **keys), steps, rest, says)

    def breaks(self, rule, *arguments, **keys):
        self.play(FAIL, *arguments, **keys)
        self.assertIn(rule, self.check(rule.split(".")[0]).get("rules", []), self.checks("fail"))
