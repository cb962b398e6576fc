# SPDX-License-Identifier: Apache-2.0
"""A driver that the simulator forks after its imports behaves like one that it starts anew."""
import json
import signal
import subprocess
import unittest

from kit import HARNESS_ERROR, PASS, SQUALL, mark
from server_kit import DRIVER, ONLY_CRASHES, PYTHON, ClockCase, ToyCase

# The module notes each of its imports outside the run.
HELPER = """
with open(__file__ + ".imports", "a") as file:
    file.write("x")
starts = []
"""
# The fork server imports ctypes, whose libffi keeps a descriptor in some distributions.
REPORT = """
import ctypes, helper, json, os, random, socket, sys, threading, time
thread = threading.Thread(target=helper.starts.append, args=[1])
thread.start()
thread.join()
print(json.dumps({
    "starts": len(helper.starts), "name": __name__, "file": __file__, "argv": sys.argv,
    "folder": os.getcwd(), "environment": dict(os.environ), "host": socket.gethostname(),
    "pid": os.getpid(), "fds": os.listdir("/proc/self/fd"), "year": time.gmtime().tm_year,
    "capabilities": [line for line in open("/proc/self/status") if "CapEff" in line],
    "random": [random.random(), hash("text")],
}), file=open(sys.argv[1] + "/seen", "a"), flush=True)
"""
STEPS = "put: {key: a, value: b}, {fault: kill, target: n1}, restart: n1, get: {key: a, value: b}"


@mark(tier="all")
class Preload(ClockCase, ToyCase):
    def prepare(self, helper=HELPER, option=("-Xsquall_preload",)):
        kind = self.server(driver=[*PYTHON, *option, "{here}/driver.py", "{here}", "{name}", ""],
                           environment={"NODE": "{name}=é"}, inherits=[])
        self.write("helper.py", helper)
        self.write("helper.py.imports", "")
        self.write("seen", "")
        self.write("driver.py", REPORT + DRIVER)
        return self.scenario(kind, STEPS, ONLY_CRASHES, "nodes: 2")

    def reports(self, **how):
        self.squall(PASS, "run", "--simulate", self.prepare(**how))
        lines = (self.folder / "seen").read_text().splitlines()
        return sorted(map(json.loads, lines), key=lambda one: (one["host"], one["pid"]))

    def imports(self):
        return len((self.folder / "helper.py.imports").read_text())

    @mark(tier="default")
    def test_imports_once_and_gives_each_start_a_fresh_process(self):
        forked = self.reports()
        self.assertEqual(self.imports(), 1)
        self.assertEqual(self.reports(), forked)
        plain = self.reports(option=())
        self.assertEqual(self.imports(), 3)
        self.assertEqual(len({one.pop("random")[0] for one in forked}), 3)
        for one in plain:
            del one["random"]
        self.assertEqual(forked, plain)

    def test_an_import_that_keeps_a_descriptor_runs_in_each_node(self):
        self.assertEqual(len(self.reports(helper=HELPER + "kept = open(__file__)")), 3)
        self.assertEqual(self.imports(), 1 + 3)

    def test_a_failed_import_is_named(self):
        self.squall(HARNESS_ERROR, "run", "--simulate", self.prepare("import no_such_module"),
                    says="no_such_module")

    def test_a_signal_ends_an_import_that_hangs(self):
        subprocess.run(["mkfifo", self.folder / "helper.py.fifo"], check=True)
        scenario = self.prepare(
            'import signal\nkept = open(__file__ + ".fifo", "w")\nsignal.pause()')
        with subprocess.Popen([SQUALL, "run", "--simulate", scenario], cwd=self.folder,
                              stdout=subprocess.DEVNULL) as squall:
            with open(self.folder / "helper.py.fifo") as fifo:
                squall.send_signal(signal.SIGINT)
                self.assertIn(squall.wait(), (128 + signal.SIGINT, -signal.SIGINT))
                self.assertEqual(fifo.read(), "")  # no writer is left


if __name__ == "__main__":
    unittest.main()
