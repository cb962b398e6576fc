# SPDX-License-Identifier: Apache-2.0
"""A server has an outage by a drawn schedule. squall must measure that one, and judge by it.

SQUALL_DRAWS=FIRST:END runs more draws."""
import dataclasses
import json
import os
import random

from kit import FAIL, PASS, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import HERE, PYTHON, ToyCase

GRACE = 8  # of the default election timeout, in seconds
CLASS_OF = {"put": "writes", "get": "reads", "publish": "publishes", "fetch": "fetches"}
REQUEST_OF = {"writes": "write", "reads": "read", "publishes": "publish", "fetches": "fetch",
              "acks": "ack"}


@dataclasses.dataclass
class Schedule:
    workload: dict
    classes: list  # that are out
    queue: str = ""  # empty: all
    how: str = "refuses"
    start: float = 2
    length: float = 0

    @property
    def end(self):
        return self.start + self.length

    def hits(self, name, queue):
        return name in self.classes and self.queue in ("", queue)


def drawn(seed):
    draw = random.Random(seed)
    timeout = draw.choice([200, 1000, 3000, 10000])
    workload = {"clients": draw.choice([1, 2, 6]), "rate": draw.choice([1, 4, 15]),
                "keys": draw.choice([1, 2]), "request_timeout": f"{timeout}ms",
                "give_up_after": f"{timeout * draw.choice([1, 2])}ms"}
    if draw.random() < 0.5:
        workload |= {"type": "queue", "ttl": "200ms"}
        classes, queue = ["publishes", "fetches"], draw.choice(["", "q1"])
    else:
        reads = draw.choice([20, 50, 80])
        workload |= {"mix": {"read": reads, "put": 100 - reads}}
        classes, queue = ["writes", "reads"], ""
    return Schedule(workload, draw.choice([[], classes[:1], classes[1:], classes]), queue,
                    draw.choice(["refuses", "hangs"]), draw.uniform(2, 4),
                    draw.choice([draw.uniform(0.5, 6), draw.uniform(10, 30)]))


@needs_namespaces
class Outages(ToyCase):
    def play_schedule(self, schedule, exit_code=None, rest="", seed=1):
        types = ",".join(REQUEST_OF[name] for name in schedule.classes) or "none"
        environment = {"START": str(schedule.start), "END": str(schedule.end), "TYPES": types,
                       "HOW": schedule.how} | ({"KEY": schedule.queue} if schedule.queue else {})
        kind = self.server(command=["sh", "-c", "echo up; exec sleep 1000"], ready={"text": "up"},
                           driver=[*PYTHON, str(HERE / "outage_driver.py")], workloads=["queue"],
                           environment=environment)
        scenario = self.scenario(kind, f"sleep: {round(schedule.end) + 12}s",
                                 f"workload: {json.dumps(schedule.workload)}\n{rest}", "nodes: 1")
        self.squall(exit_code, "run", "--simulate", "--seed", str(seed), scenario)
        return json.loads(self.text_of("result.json")) if exit_code != USAGE else None

    def requests_by_class(self):
        """When each request of the workload began and ended."""
        found, invoked = {}, {}
        for line in map(json.loads, self.text_of("history.jsonl").splitlines()):
            client, at = line.get("client", ""), line["mono_us"] / 1e6
            if not client[1:].isdigit() or line["op"] not in CLASS_OF:
                continue
            if line["event"] == "invoke":
                invoked[client] = at, line["key"] if line["op"] in ("publish", "fetch") else ""
            else:
                began, queue = invoked.pop(client)
                found.setdefault((CLASS_OF[line["op"]], queue), []).append((began, at))
        return {of: sorted(requests) for of, requests in found.items()}

    def assert_measured(self, outage, schedule, requests):
        """It begins with the first request in the scheduled time, and ends around the last."""
        within = [began for began, _ in requests if schedule.start <= began < schedule.end - 0.01]
        later = [ended for began, ended in requests if began >= schedule.end]
        if len(within) < 2:
            return
        self.assertGreaterEqual(outage["from"], schedule.start - 0.01)
        self.assertLessEqual(outage["from"], within[1])
        self.assertGreaterEqual(outage["from"] + outage["seconds"], within[-2])
        if later:
            self.assertLessEqual(outage["from"] + outage["seconds"], later[0] + 0.01)

    def check_draw(self, seed):
        schedule = drawn(seed)
        result = self.play_schedule(schedule, seed=seed)
        outages = {(one["class"], one.get("queue", "")): one for one in result["outages"]}
        is_proven = False
        for of, requests in self.requests_by_class().items():
            if not schedule.hits(*of):
                self.assertLess(outages[of]["seconds"], 0.1, of)
                continue
            self.assert_measured(outages[of], schedule, requests)
            # One pause between two requests proves nothing.
            times = [began for began, _ in requests if schedule.start <= began < schedule.end]
            pauses = sorted(b - a for a, b in zip(times, times[1:]))
            is_proven = is_proven or sum(pauses[:-1]) > GRACE + 0.5
        broken = {one["rule"] for one in result["checks"] if one["verdict"] == "fail"}
        if is_proven:
            self.assertEqual(broken, {"liveness.unavailable"})
        elif schedule.length < GRACE or not schedule.classes:
            self.assertEqual(broken, set())

    def test_drawn_schedules(self):
        for seed in range(*map(int, os.environ.get("SQUALL_DRAWS", "0:12").split(":"))):
            with self.subTest(seed=seed, schedule=drawn(seed)):
                self.check_draw(seed)

    def test_a_queue_that_hangs_is_no_pass_under_a_long_timeout(self):
        workload = {"type": "queue", "rate": 10, "ttl": "200ms", "request_timeout": "30s",
                    "give_up_after": "30s"}
        for exit_code, length in [(UNKNOWN, 30), (PASS, 0)]:
            self.play_schedule(Schedule(workload, ["publishes", "fetches"], how="hangs",
                                        length=length), exit_code)

    def test_refused_acks_are_an_outage(self):
        workload = {"type": "queue", "keys": 1, "rate": 10, "ttl": "200ms"}
        self.play_schedule(Schedule(workload, ["acks"], length=14), FAIL)
        self.assertEqual(set(self.checks("fail")), {"liveness"})

    @mark(tier="all")
    def test_a_threshold_names_a_class_or_a_queue(self):
        # Clients that are stuck in fetches would leave the other classes unobserved.
        schedule = Schedule({"type": "queue", "keys": 2, "rate": 40, "ttl": "200ms",
                             "request_timeout": "100ms", "give_up_after": "100ms"},
                            ["fetches"], "q1", length=5)
        for exit_code, selector in [(FAIL, ""), (FAIL, " for fetches"), (FAIL, " for q1"),
                                    (PASS, " for publishes"), (PASS, " for fetches of q2"),
                                    (UNKNOWN, " for q9"), (USAGE, " for fetching")]:
            with self.subTest(selector=selector):
                self.play_schedule(schedule, exit_code,
                                   f'thresholds: {{availability_gap: ["max < 2s{selector}"]}}')
