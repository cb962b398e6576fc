# SPDX-License-Identifier: Apache-2.0
"""The samples of a server's resources, the note on a leak, and the thresholds."""
import csv
import json

from kit import FAIL, PASS, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import ONLY_CRASHES, ToyCase

LEAK = """
def leak():
    while True:
        os.dup(1), wait(0.25)
open("data", "w").write("x" * 5000)
threading.Thread(target=leak, daemon=True).start()
"""
SHARES = """
open("data", "w").write("x" * 5000)
os.link("data", "checkpoint")
spool = os.open("spool", os.O_CREAT | os.O_WRONLY)
os.write(spool, b"x" * 300)
os.unlink("spool")
pages = b"x" * 40_000_000
for _ in range(3):
    os.fork() or signal.pause()
"""


@mark(tier="all")
@needs_namespaces
class Resources(ToyCase):
    def leaking(self, time, threshold):
        return self.scenario(self.server(LEAK), f"sleep: {time}",
                             f"{ONLY_CRASHES}\nthresholds: {{{threshold}}}", "nodes: 1")

    @mark(load="waits")
    def test_only_the_server_counts(self):
        for flags in [], ["--simulate"]:
            self.squall(PASS, "run", *flags, self.leaking("1100ms", "threads: [max <= 2]"))
            row = next(csv.DictReader(self.text_of("resources.csv").splitlines()))
            self.assertEqual((row["threads"], row["disk"]), ("2", "5000"))
            self.assertGreater(int(row["memory"]), 1_000_000)

    def test_what_is_shared_counts_once_and_a_deleted_file_too(self):
        scenario = self.scenario(self.server(SHARES), "sleep: 1100ms", ONLY_CRASHES, "nodes: 1")
        self.squall(PASS, "run", "--simulate", scenario)
        row = next(csv.DictReader(self.text_of("resources.csv").splitlines()))
        self.assertEqual(row["disk"], "5300")
        self.assertIn(int(row["memory"]), range(40_000_000, 80_000_000))

    def test_a_leak_is_noted_and_the_run_replays(self):
        note = "keeps growing: descriptors of n1"
        self.squall(PASS, "run", "--simulate", self.leaking("15s", "memory: [max < 1GB]"),
                    says=note)
        growth, = json.loads(self.text_of("result.json"))["growth"]
        self.assertEqual((growth["resource"], growth["nodes"]), ("descriptors", ["n1"]))
        self.squall(PASS, "check", says=note)
        self.squall(PASS, "debug", "--", "true")

        rows = self.text_of("resources.csv").splitlines(keepends=True)
        self.write("runs/latest/resources.csv", "".join([*rows[:4], "<b>,-1\n", *rows[4:]]))
        self.assertEqual(json.loads(self.lines("report", "--json"))["resources"]["count"], 3)

    @mark(tier="default")
    def test_thresholds(self):
        for code, time, threshold, says in [
                (FAIL, "5s", "descriptors: [growth < 5]", r"it is \d+ on n1"),
                (UNKNOWN, "10ms", "descriptors: [max < 500]", "too few samples"),
                (USAGE, "1s", "memory: [max < 500]", "max < 200MB"),
                (USAGE, "1s", "threads: [max < nan]", "max < 200")]:
            self.squall(code, "run", "--simulate", self.leaking(time, threshold), says=says)
