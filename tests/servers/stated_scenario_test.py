# SPDX-License-Identifier: Apache-2.0
"""A scenario on servers runs as its file states it: its faults, its settings, its conditions."""
import re

from kit import FAIL, PASS, UNKNOWN, mark
from server_kit import ONLY_CRASHES, PYTHON, Operations, ToyCase, needs_debians_etcd

TICKER = """
import time
def tick():
    offset = time.time() - time.monotonic()
    while True:
        time.sleep(0.1)
        print("jumped" if time.time() - time.monotonic() > offset + 60 else "true", flush=True)
threading.Thread(target=tick).start()
"""
SYNCER = """
import time
def sync():
    with open("log", "w") as log:
        while True:
            time.sleep(0.1)
            began = time.monotonic()
            os.fsync(log.fileno())
            print(f"took {time.monotonic() - began:.1f}", flush=True)
threading.Thread(target=sync).start()
"""
# It reads its leader from a file, and keeps that for ever unless it is told not to.
CACHING_DRIVER = """
import json, os, sys
leader = "n1"
for line in sys.stdin:
    op = json.loads(line)["body"]
    if op.get("fresh") and os.path.exists(sys.argv[1] + "/resigned"):
        leader = None
    reply = {"type": op["type"] + "_ok", "in_reply_to": op["msg_id"],
             "leader": leader, "value": None}
    print(json.dumps({"body": reply}), flush=True)
"""


class Case(ToyCase, Operations):
    def alone(self, verdict, kind, steps):
        self.squall(verdict, "run", "--simulate",
                    self.scenario(kind, steps, ONLY_CRASHES, "nodes: 1"))
        return self.text_of("nodes/n1.stderr")


class Overlaps(Case):
    def test_a_jump_leaves_the_rate_of_a_clock(self):
        said = self.alone(PASS, self.server(TICKER),
                          "{fault: clock, target: n1, rate: 0.5}, "
                          "{fault: clock, target: n1, jump: 1h, duration: 2s}")
        self.assertIn(said.count("jumped"), (9, 10, 11))

    def test_two_rates_are_refused(self):
        self.alone(UNKNOWN, self.server(), "{fault: clock, target: n1, rate: 0.5}, "
                                           "{fault: clock, target: n1, rate: 2}")

    def test_the_latencies_of_a_disk_add_up_until_one_ends(self):
        said = self.alone(PASS, self.server(SYNCER),
                          "{fault: slow_disk, target: n1, latency: 200ms, duration: 1s}, "
                          "{fault: slow_disk, target: n1, latency: 300ms, duration: 3s}")
        took = re.findall(r"took (\S+)", said)
        self.assertIn("0.3", took[took.index("0.5"):])
        self.assertNotIn("0.2", took)


class Conditions(Case):
    def test_they_see_what_the_step_before_has_done(self):
        self.write("caching.py", CACHING_DRIVER)
        kind = self.server(driver=[*PYTHON, "{here}/caching.py", "{here}"], evidence=["leader"])
        resign = "run: {command: [touch, '{here}/resigned'], target: n1}, "
        for verdict, condition in ((PASS, "leader: none"), (FAIL, "leader: one"),
                                   (PASS, "count: {of: leader, at_most: 0}")):
            with self.subTest(condition):
                (self.folder / "resigned").unlink(missing_ok=True)
                self.alone(verdict, kind, f"{resign}expect: {{{condition}}}")

    @mark(tier="all")
    @needs_debians_etcd
    def test_they_see_a_committed_removal(self):
        steps = "elect: n1, remove: n1, expect: {voters: [n2, n3]}"
        self.squall(PASS, "run", "--simulate", "--repeat", "10", self.scenario("etcd", steps, ""))


class Settings(Case):
    def timeout_for(self, stated):
        """What the server gets, and what squall says."""
        kind = self.server("print('timeout', sys.argv[1], flush=True)", time_scale=2,
                           command=[*PYTHON, "{here}/server.py", "{election_timeout_ms}"],
                           settings=["election_timeout"])
        scenario = self.scenario(kind, "sleep: 10ms", ONLY_CRASHES,
                                 f"nodes: 1, election_timeout: {stated}")
        said = " ".join(self.squall(PASS, "run", "--simulate", scenario).split())
        return int(re.search(r"timeout (\d+)", self.text_of("nodes/n1.stderr"))[1]), said

    def test_a_timeout_has_the_value_of_the_file(self):
        for stated, real in ("1s", 1000), ("200ms", 200):
            self.assertEqual(self.timeout_for(stated)[0], real)

    def test_a_rounded_one_is_named_with_its_new_value(self):
        given, said = self.timeout_for("700500us")
        self.assertEqual(given, 700)
        self.assertRegex(said, "warning.* election_timeout .* 700ms")
