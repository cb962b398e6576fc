# SPDX-License-Identifier: Apache-2.0
"""A limit on a scheduled outage passes only if the clients have seen that it holds, and fails only
if they have seen that it does not.

SQUALL_DRAWS=FIRST:END runs more draws, and prints how many are needlessly `unknown`."""
import dataclasses
import json
import os
import random

from kit import PASS, UNKNOWN, needs_namespaces
from server_kit import HERE, ONLY_CRASHES, PYTHON, ClockCase, ToyCase

REQUEST_OF = {"writes": "write", "reads": "read"}
CLASS_OF = {"put": "writes", "get": "reads"}
SLACK = 0.02


@dataclasses.dataclass
class Schedule:
    workload: dict
    classes: list  # that are out
    node: str  # empty: all
    how: str
    start: float
    length: float
    is_endless: bool
    limited: str  # the class
    limit: float

    @property
    def end(self):
        return self.start + self.length


def drawn(seed):
    draw = random.Random(seed)
    timeout, reads = draw.choice([200, 500, 3000]), draw.choice([5, 50, 90, 97])
    workload = {"clients": draw.choice([1, 3, 6]), "rate": draw.choice([15, 40]),
                "private_keys": True, "mix": {"read": reads, "put": 100 - reads},
                "request_timeout": f"{timeout}ms",
                "give_up_after": f"{timeout * draw.choice([1, 3])}ms"}
    node = draw.choice(["", "", "", "n2"])
    if node:
        workload |= {"clients": 4, "rate": 120, "at": ["n1", "n2"]}
    both = ["writes", "reads"]
    return Schedule(workload, draw.choice([[], both[:1], both[1:], both, both]), node,
                    draw.choice(["refuses", "hangs"]), draw.uniform(2, 3),
                    draw.choice([draw.uniform(0.2, 1), draw.uniform(1, 7)]), draw.random() < 0.2,
                    draw.choice(both), draw.choice([1, 2, 3]))


@needs_namespaces
class OutageLimits(ClockCase, ToyCase):
    def play_schedule(self, one, seed):
        environment = {"START": str(one.start), "END": str(one.end + 1000 * one.is_endless),
                       "TYPES": ",".join(map(REQUEST_OF.get, one.classes)) or "none",
                       "HOW": one.how, "SELF": "{name}", "NODE": one.node or "{name}"}
        kind = self.server(command=["sh", "-c", "echo up; exec sleep 1000"], ready={"text": "up"},
                           driver=[*PYTHON, str(HERE / "outage_driver.py")],
                           environment=environment)
        seconds = one.end if one.is_endless else one.end + 10
        rest = {"workload": one.workload, "checks": ["liveness"], "finish": {"converge": False},
                "thresholds": {"availability_gap": [f"max < {one.limit}s for {one.limited}"]}}
        scenario = self.scenario(
            kind, f"sleep: {seconds * 1000:.0f}ms",
            "\n".join(f"{key}: {json.dumps(value)}" for key, value in rest.items()),
            f"nodes: {2 if one.node else 1}")
        self.squall(None, "run", "--simulate", "--keep", "always", "--seed", str(seed), scenario)
        return json.loads(self.text_of("result.json"))

    def requests(self, node):
        """The class, start, end and success of each request to the node."""
        invoked = {}
        for line in map(json.loads, self.text_of("history.jsonl").splitlines()):
            if not line.get("client", "")[1:].isdigit() or node not in ("", line["node"]):
                continue
            if line["event"] == "invoke":
                invoked[line["client"]] = line["mono_us"] / 1e6
            else:
                yield (CLASS_OF[line["op"]], invoked.pop(line["client"]), line["mono_us"] / 1e6,
                       line["event"] == "ok")

    def check_draw(self, seed):
        """Returns whether the verdict is `unknown` although the outage is far from the limit."""
        one = drawn(seed)
        result = self.play_schedule(one, seed)
        requests = list(self.requests(one.node))
        is_hit = one.limited in one.classes
        # It is no outage before a client meets it.
        met_at = min((began for of, began, _, _ in requests
                      if of in one.classes and one.start <= began < one.end), default=one.end)
        shortest = one.end - met_at - SLACK
        was_met = is_hit and shortest > 0
        # For the clients it lasts until one of them is served again.
        back = min((ended for of, _, ended, ok in requests
                    if of == one.limited and ok and ended >= one.end), default=one.end + 10)
        longest = back - one.start if is_hit else 0
        for outage in result["outages"]:
            if outage["class"] != one.limited:
                continue
            self.assertLessEqual(outage["seconds"], longest + 0.1)
            if was_met and not one.is_endless:
                self.assertGreaterEqual(outage["max_seconds"], shortest)
                self.assertNotIn("unended_from", outage)

        judged = self.events("expectation")[-1]
        if judged["met"]:
            self.assertFalse(was_met and (shortest > one.limit or one.is_endless and shortest > 1))
        elif judged["about"] == "time":
            self.assertGreater(longest + 0.1, one.limit)
        is_far = longest < one.limit / 2 or (is_hit and shortest > 2 * one.limit)
        return is_far and not one.is_endless and judged["about"] == "scenario"

    def test_drawn_schedules(self):
        seeds = range(*map(int, os.environ.get("SQUALL_DRAWS", "0:6").split(":")))
        unknown = []
        for seed in seeds:
            with self.subTest(seed=seed, schedule=drawn(seed)):
                unknown += [seed] * self.check_draw(seed)
        print("needlessly unknown:", unknown)
        self.assertLessEqual(len(unknown), len(seeds) / 50)


SILENT_ON_STATUS = """
import json, os, sys
for line in sys.stdin:
    op = json.loads(line)["body"]
    reply = {"type": op["type"] + "_ok", "leader": "n1", "term": 1, "value": "x"}
    if op["type"] == "status" and os.path.exists(sys.argv[1] + "/mute"):
        reply = {"type": "error", "code": 13}
    print(json.dumps({"body": reply | {"in_reply_to": op["msg_id"]}}), flush=True)
"""


class UnaskedLeader(ClockCase, ToyCase):
    def test_a_leader_whose_driver_cannot_ask_it_is_neither_there_nor_gone(self):
        self.write("mute.py", SILENT_ON_STATUS)
        kind = self.server(driver=[*PYTHON, "{here}/mute.py", "{shared}"],
                           evidence=["leader", "terms"])
        for leader in "none", "one":
            steps = ("wait_for: {leader: one}, run: {command: [touch, '{shared}/mute']}, "
                     f"sleep: 1s, expect: {{leader: {leader}}}")
            self.squall(UNKNOWN, "run", "--simulate",
                        self.scenario(kind, steps, ONLY_CRASHES, "nodes: 1"))
            self.assertTrue(self.events("expectation")[-2]["met"])

    def test_it_is_not_elected_again_when_its_driver_can_ask_again(self):
        self.write("mute.py", SILENT_ON_STATUS)
        kind = self.server(driver=[*PYTHON, "{here}/mute.py", "{shared}"],
                           evidence=["leader", "terms"])
        steps = ("wait_for: {leader: one}, run: {command: [touch, '{shared}/mute']}, sleep: 1s, "
                 "run: {command: [rm, '{shared}/mute']}, sleep: 1s")
        self.squall(PASS, "run", "--simulate", self.scenario(kind, steps, ONLY_CRASHES, "nodes: 1"))
        lines = map(json.loads, self.text_of("nodes/n1.jsonl").splitlines())
        self.assertEqual([(line["from_role"], line["role"]) for line in lines
                          if line["event"] == "role_changed"],
                         [("follower", "leader"), ("leader", None), ("leader", "leader")])
