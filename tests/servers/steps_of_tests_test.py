# SPDX-License-Identifier: Apache-2.0
"""The user's tests take steps: from a shell, from pytest, simulated and on processes."""
import json
import os
import subprocess

from kit import FAIL, PASS, SQUALL, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import CounterCase, needs_debians_etcd

PRELUDE = """#!/bin/bash
ask() { exec 3<>"/dev/tcp/$1/7000" && echo "$2" >&3 && head -n1 <&3; }
"""
KILL = "squall step '{fault: kill, target: n1}'"
PYTEST_OF_ETCD = """
import base64, json, pytest, subprocess, urllib.request

def step(text):
    return json.loads(subprocess.check_output(["squall", "step", "--json", text]))

def call(node, path, **keys):
    body = json.dumps({name: base64.b64encode(text).decode() for name, text in keys.items()})
    return json.load(urllib.request.urlopen(f"http://{node}:2379/v3/kv/{path}", body.encode(), 10))

def test_keeps_a_write():
    call(step("wait_for: {leader: stable}")["leader"], "put", key=b"x", value=b"1")
    step("{fault: power_loss, target: all, restart_after: 0ms}")
    assert "kvs" in call(step("wait_for: {leader: stable}")["leader"], "range", key=b"x")

def test_leaves_a_mess():
    step("[{fault: kill, target: n1}, {fault: partition, isolate: n2}]")

def test_finds_it_healed():
    for node in ("n1", "n2", "n3"):
        call(node, "put", key=b"y", value=b"1")

@pytest.fixture(scope="class")
def n3_is_down():
    step("{fault: kill, target: n3}")
    yield
    step("restart: n3")

@pytest.mark.usefixtures("n3_is_down")
class TestFixture:
    @pytest.mark.parametrize("turn", [1, 2])
    def test_lasts(self, turn):
        step("[expect: {down: n3}, wait_for: {leader: one}, fault: blackout]")
"""


class StepCase(CounterCase):
    def script(self, text, name="t.sh"):
        self.write(name, PRELUDE + text + "\n")
        (self.folder / name).chmod(0o755)
        return ["--test", "./" + name]

    def runs(self, verdict, text, *more, **keys):
        self.squall(verdict, "run", "--simulate", "--kind", self.counter(**keys), *more,
                    *self.script(text))

    def news(self, what):
        return [line for line in self.events("test") if line["what"] == what]

    def result(self):
        return json.loads(self.text_of("result.json"))


@needs_namespaces
class Steps(StepCase):
    def test_a_lost_write_fails_and_a_kept_one_passes(self):
        test = f"set -e; ask n1 add; [[ $({KILL}) == n1 ]]; squall step 'restart: n1'\n"
        self.runs(PASS, test + "[[ $(ask n1 get) == 1 ]]")
        self.squall(PASS, "check")
        self.runs(FAIL, test + "[[ $(ask n1 get) == 1 ]]", forgets=True)
        self.assertEqual(self.result()["cause"], "tests")

    @mark(tier="all", load="waits")
    def test_faults_are_healed_between_tests_and_between_commands(self):
        for mode in (["--simulate"], []):
            first = self.script(f"set -e; export SQUALL_TEST=one; {KILL}; squall step --end\n"
                                f"ask n1 get; SQUALL_TEST=two {KILL}", "a.sh")
            self.squall(PASS, "run", *mode, "--kind", self.counter(), *first,
                        *self.script("ask n1 get", "b.sh"))
            self.assertEqual([line["name"] for line in self.news("step")],
                             ["one", "one", "two", "two"])

    def test_a_refused_step_accuses_nobody_and_an_ignored_one_is_no_pass(self):
        for test in ["squall step 'slep: 1s'", f"{KILL}; {KILL}; true"]:
            self.runs(UNKNOWN, test)
            self.assertEqual(len(self.news("step_refused")), 1)
            self.assertEqual(self.result()["cause"], "tests")
        never = "squall step 'wait_for: {down: n1, timeout: 1s}'"
        self.runs(FAIL, never)
        self.runs(UNKNOWN, never + "; true")
        self.assertEqual(len(self.news("step_failed")), 1)

    def test_a_test_that_dies_in_a_step_hangs_nothing(self):
        self.runs(PASS, "timeout -s KILL 1 squall step 'sleep: 24h'\n"
                        "squall step 'sleep: 24h' & sleep 1")
        self.assertEqual(len(self.news("step_abandoned")), 2)

    def test_an_id_may_be_used_again(self):
        self.runs(PASS, "set -e; for i in 1 2; do squall step '{fault: pause, id: p, target: n2}'\n"
                        "squall step 'heal: p'; done")
        self.assertEqual(len(self.events("fault_ended")), 2)

    @mark(tier="all")
    def test_the_faults_of_the_scenario_outlast_a_test(self):
        scenario = self.scenario(self.counter(), "{fault: pause, id: own, target: n2}, sleep: 1s, "
                                 "{fault: kill, target: n1}, heal: own", "")
        self.squall(PASS, "run", "--simulate", scenario, *self.script(f"sleep 0.2; {KILL}"))
        self.squall(PASS, "check")
        self.squall(UNKNOWN, "run", "--simulate", scenario, *self.script(f"sleep 20; {KILL}"))
        self.assertEqual(len(self.news("step_refused")), 1)

    def test_only_the_tests_can_take_steps(self):
        spy = (f"(until [ -s {self.folder}/socket ]; do sleep 0.05; done; "
               f"SQUALL_STEP_SOCKET=$(cat {self.folder}/socket) {SQUALL} step 'sleep: 1ms'; "
               f"echo $? >>{self.folder}/codes) & true")
        self.runs(PASS, f"echo $SQUALL_STEP_SOCKET >{self.folder}/socket; squall step 'sleep: 1s'",
                  before=spy)
        self.assertEqual((self.folder / "codes").read_text().split(), [str(USAGE)] * 3)
        self.assertEqual(len(self.news("step")), 2)

    def test_outside_a_run_it_is_refused(self):
        done = subprocess.run([SQUALL, "step", "--json", "sleep: 1s"], capture_output=True,
                              env={"PATH": os.environ["PATH"]}, check=False)
        self.assertEqual((done.returncode, json.loads(done.stdout)["refused"]), (USAGE, True))
        self.squall(USAGE, "run")


@needs_namespaces
@needs_debians_etcd
class Etcd(StepCase):
    @mark(tier="all", load="busy")
    def test_pytest_passes_in_either_time_and_finds_a_lost_write(self):
        self.write("test_etcd.py", PYTEST_OF_ETCD)
        test = ["--test", "/usr/bin/python3 -m pytest test_etcd.py"]
        for mode in (["--simulate"], []):
            self.squall(PASS, "run", *mode, "--kind", "etcd", *test)
            self.assertIn("test_etcd.test_leaves_a_mess",
                          {line.get("name") for line in self.news("step")})
        self.squall(FAIL, "run", "--simulate", "--kind", "etcd:--unsafe-no-fsync", *test)
