# SPDX-License-Identifier: Apache-2.0
"""Servers as they are deployed: several processes, a founding, host names, and another user."""
import json
import os
import pathlib
import socket
import subprocess
import unittest

from kit import FAIL, HARNESS_ERROR, PASS, SQUALL, UNKNOWN, Case, mark, needs_namespaces
from server_kit import DRIVER

PYTHON = ["/usr/bin/python3", "-SB"]
# Prints its words when it is up. Then it notes the time a hundred times a second, in {here}.
PROCESS = """
import os, signal, sys, threading, time
here, name = sys.argv[1:3]
if "deaf" in sys.argv:
    signal.signal(signal.SIGTERM, signal.SIG_IGN)
if "aborts" in sys.argv:
    signal.signal(signal.SIGTERM, lambda *_: os.abort())
print("up", *sys.argv[3:], flush=True)
with open(f"{here}/{name}.ticks", "a", buffering=1) as ticks:
    while not threading.Event().wait(0.01):
        print(time.monotonic_ns() // 1000, os.getpid(), file=ticks)
        if "fragile" in sys.argv and os.path.exists(f"{here}/key_last"):
            sys.exit("out of luck")
"""
ONLY_CRASHES = "checks: [no_crash]\nfinish: {converge: false}"


def command(name, *words):
    return [*PYTHON, "{here}/process.py", "{here}", name, *words]


def shell(script):
    return ["sh", "-c", script]


def process(name, *words, **keys):
    return {"command": command(name, *words), "ready": {"text": "up"}, **keys}


def both(*words_of_guard):
    return {"processes": {"db": process("db"), "guard": process("guard", *words_of_guard)}}


def script(text):
    return {"command": shell(text + "; echo up; exec sleep 60"), "ready": {"text": "up"}}


class Deployment(Case):
    def play(self, keys, steps="sleep: 1ms", exit_code=PASS, says="", nodes=1, rest=ONLY_CRASHES):
        self.write("process.py", PROCESS)
        self.write("driver.py", DRIVER)
        kind = self.kind(speaks="ip", driver=[*PYTHON, "{here}/driver.py", "{here}"], time_scale=1,
                         operations=["read", "put"], ignores=["all"], **keys)
        scenario = self.scenario(kind, steps, rest, f"nodes: {nodes}")
        return self.squall(exit_code, "run", scenario, "--keep", "always", says=says)

    def log(self, name):
        return list(map(json.loads, (self.folder / "runs/latest" / name).read_text().splitlines()))

    def printed(self, node="n1"):
        return [e["text"] for e in self.log(f"nodes/{node}.jsonl") if e["event"] == "printed"]

    def span_of(self, fault):
        times = [e["mono_us"] for e in self.log("faults.jsonl") if e.get("id") == fault]
        return times[0], times[-1]

    def ticks(self, name, start=0, end=float("inf")):
        """The process ids of the ticks in this time."""
        lines = (self.folder / f"{name}.ticks").read_text().splitlines()
        return [pid for at, pid in map(str.split, lines) if start < int(at) < end]


@mark(load="waits")
@needs_namespaces
class Processes(Deployment):
    @mark(tier="all")
    def test_a_fault_hits_only_the_process_that_it_names(self):
        self.play(both(), "{fault: kill, target: n1, process: guard, id: k}, sleep: 100ms, "
                          "heal: all, {mark: healed}, sleep: 100ms, restart: n1, "
                          "{fault: pause, target: n1, process: db, id: p}, "
                          "{fault: pause, target: n1, id: whole}, heal: whole, sleep: 200ms, "
                          "heal: p, {fault: terminate, target: n1, process: guard, id: t}, "
                          "sleep: 100ms",
                  rest="checks: [no_crash]")
        killed, paused = self.span_of("k"), self.span_of("p")
        self.assertEqual(self.ticks("guard", killed[0], killed[0] + 200_000), [])
        self.assertTrue(self.ticks("db", *killed))
        self.assertEqual(self.ticks("db", paused[0], paused[0] + 200_000), [])
        self.assertTrue(self.ticks("guard", *paused))
        self.assertEqual(self.printed(), ["db: up"] + ["guard: up"] * 3)
        self.squall(PASS, "check", "runs/latest")

    @mark(tier="all")
    def test_a_crash_names_its_process(self):
        self.play(both("fragile"), "put: {key: last, may_fail: true}, sleep: 30s", FAIL,
                  "with exit code 1: the process guard: out of luck")

    def test_a_power_loss_covers_the_files_of_all_processes(self):
        writes = "cat $0; while :; do echo lost > $0.new; mv $0.new $0; echo up; sleep 0.02; done"
        each = {name: {"command": [*shell(writes), name], "ready": {"text": "up"}} for name in "ab"}
        self.play({"processes": each},
                  "sleep: 200ms, {fault: power_loss, target: n1, loses: all, may_not_match: true}")
        lost = " ".join(e["text"] for e in self.log("faults.jsonl") if e.get("effect") == "lost")
        self.assertRegex(lost, "`a.*`b|`b.*`a")


@mark(tier="all", load="waits")
@needs_namespaces
class MoreProcesses(Deployment):
    def test_each_process_waits_for_the_one_before(self):
        slow = {"command": shell("sleep 0.2; touch first; echo up; exec sleep 60"),
                "ready": {"text": "up"}}
        self.play({"processes": {"a": slow, "b": script("ls")}})
        self.assertEqual(self.printed(), ["a: up", "b: first", "b: up"])

    def test_a_process_that_is_not_ready_is_named(self):
        keys = {"processes": {"db": process("db"), "guard": process("g", ready={"port": 9})},
                "ready": {"timeout": "1s"}}
        self.play(keys, exit_code=HARNESS_ERROR, says="the process guard was not ready within 1 s")

    def test_a_process_that_ignores_sigterm_is_killed_after_its_time(self):
        self.play(both("deaf") | {"stop_timeout": "200ms"},
                  "{fault: terminate, target: n1, process: guard, restart_after: 0ms}, "
                  "restart: all", FAIL, "no_crash.hung.* its process guard")

    @mark(load="computes")
    def test_an_abort_on_sigterm_is_a_crash_of_that_process(self):
        for aim in ", process: guard", "":
            self.play(both("aborts"), f"{{fault: terminate, target: n1{aim}}}", FAIL,
                      "the process guard")

    def test_the_next_start_of_a_node_ends_the_faults_of_its_processes(self):
        self.play(both(), "{fault: kill, target: all, process: guard, id: k}, "
                          "{fault: pause, target: n1, process: db, id: p}, "
                          "{fault: kill, target: n1}, restart: n1, heal: p, put: {key: a}", nodes=2)
        self.assertEqual(self.printed("n1"), ["db: up", "guard: up"] * 2)
        self.assertEqual(self.printed("n2"), ["db: up", "guard: up"])

    def test_a_later_round_leaves_the_processes_of_an_earlier_one_down(self):
        self.play(both(), "{for_each: all, steps: [{fault: kill, target: node, process: guard}]}, "
                          "sleep: 300ms", nodes=2)
        self.assertEqual(self.printed("n1"), ["db: up", "guard: up"])

    @mark(load="computes")
    def test_corrupt_file_keeps_to_the_data_files(self):
        keys = script("mkdir -p d; for f in d/1.wal a b c e f g; do echo data > $f; done")
        self.play(keys | {"data_files": ["d/*.wal"]}, "{fault: corrupt_file, target: n1}")
        self.assertEqual([e["file"] for e in self.log("faults.jsonl") if e["event"] == "disk"],
                         ["d/1.wal"])


@mark(tier="all", load="waits")
@needs_namespaces
class Founding(Deployment):
    def test_the_first_step_waits_for_one_initiation_and_for_each_node(self):
        keys = process("db", "usual", command_of_first=command("db", "first"),
                       bootstrap=command("db", "new"))
        keys["initiate"] = [shell("echo {name} >> {here}/initiated")]
        keys["formed"] = shell("test -e {here}/initiated && test -e asked && touch {here}/{name} "
                               "|| { touch asked; exit 1; }")
        self.play(keys, "{fault: wipe, target: n1}, restart: n1, put: {key: a}", nodes=2)
        self.assertEqual((self.folder / "initiated").read_text(), "n1\n")
        self.assertTrue((self.folder / "n1").exists() and (self.folder / "n2").exists())
        starts = {n: [t for t in self.printed(n) if t.startswith("up")] for n in ("n1", "n2")}
        self.assertEqual(starts, {"n1": ["up new", "up first"], "n2": ["up usual"]})

    def test_a_failed_initiation_accuses_no_server(self):
        self.play(process("db", initiate=[shell("echo no quorum; exit 4")]),
                  exit_code=HARNESS_ERROR, says="`initiate` ended with exit code 4.*no quorum")


@mark(tier="all", load="waits")
@needs_namespaces
class FailedFoundings(Deployment):
    def test_an_initiation_that_hangs_is_quoted(self):
        keys = process("db", initiate=[shell("echo waiting; sleep 60")],
                       ready={"text": "up", "timeout": "1s"})
        self.play(keys, exit_code=HARNESS_ERROR, says="did not end within 1 s.*waiting")

    def test_a_cluster_that_does_not_form_meets_no_fault(self):
        keys = process("db", formed=shell("echo 0 replicas; test {name} = n1"),
                       ready={"text": "up", "serves_within": "1s"})
        self.play(keys, "{fault: kill, target: n1}", UNKNOWN,
                  "on n2, `formed` ended.*0 replicas", nodes=2)
        self.assertNotIn("node_killed", [e["event"] for e in self.log("faults.jsonl")])

    def test_a_wipe_of_all_nodes_is_not_held_against_the_server(self):
        self.play(process("db", initiate=[["true"]]), "{fault: wipe, target: all}", UNKNOWN,
                  "run only once")


@needs_namespaces
class Identity(Deployment):
    @mark(tier="all", load="waits")
    def test_each_node_has_a_name_that_all_resolve(self):
        if " / " not in pathlib.Path("/proc/self/mounts").read_text():
            self.skipTest("a chroot has no host names")
        before = socket.gethostname(), pathlib.Path("/etc/hosts").read_text()
        self.play(script("uname -n; for h in {first_host} {host}; do getent hosts $h; done"),
                  nodes=2)
        self.assertEqual([line.split() for line in self.printed("n2")],
                         [["n2"], ["10.77.0.1", "n1"], ["10.77.0.2", "n2"], ["up"]])
        self.assertEqual((socket.gethostname(), pathlib.Path("/etc/hosts").read_text()), before)

    @mark(tier="all", load="waits")
    def test_a_server_that_refuses_root_owns_its_files_in_a_private_folder(self):
        self.folder = self.folder / "a b"
        self.folder.mkdir(mode=0o700)
        keys = script("test $(id -u) != 0 && touch {state}/f && test -O . -a -O f "
                      "-a -r {here}/s.yaml || { echo will not run as root; exit 1; }")
        if os.getuid() == 0:
            self.play(keys, exit_code=HARNESS_ERROR, says="add `user: nobody`")
        self.play(keys | {"user": "nobody"},
                  "{fault: power_loss, target: n1, may_not_match: true}, restart: n1")

    @unittest.skipIf(subprocess.call(["unshare", "--map-root-user", "true"]), "no user namespaces")
    def test_the_root_of_a_user_namespace_can_be_another_user_too(self):
        self.play(script("test $(id -u) != 0 && touch f || exit 1") | {"user": "nobody"})
        done = subprocess.run(["unshare", "--map-root-user", SQUALL, "run", "s.yaml"], text=True,
                              cwd=self.folder, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, PASS, done.stdout)
