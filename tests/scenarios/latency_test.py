# SPDX-License-Identifier: Apache-2.0
"""Latency counts from when an operation was due, and a limit on it is judged on both bounds."""
import math
import random

from daily import Daily
from kit import FAIL, PASS, UNKNOWN, mark, seed_of_commit

FREEZE = "{fault: pause, target: all, duration: 4s}"


def scenario(steps, workload="{clients: 4, rate: 200}", rest=""):
    return (f"version: 1\nname: s\nworkload: {workload}\n{rest}\n"
            f"steps: [wait_for: {{leader: stable}}, {steps}]")


def expected_figures(history, start):
    """By class and statistic: the lower and the upper bound in microseconds, as the manual says."""
    invoked, sent, unsent = {}, [], []
    for line in history:
        if not line["client"][1:].isdigit():
            continue
        if line["event"] == "invoke":
            invoked[line["client"]] = line.get("due_us", line["mono_us"])
            continue
        if invoked[line["client"]] >= start:
            sent.append(("reads" if line["op"] == "get" else "writes",
                         line["mono_us"] - invoked[line["client"]], line["event"] == "ok"))
        unsent += [line["mono_us"] - due for first, interval, count in line.get("unsent", [])
                   for due in range(first, first + count * interval, interval) if due >= start]
    unsent.sort()
    figures = {}
    for name in {"operations"} | {one[0] for one in sent}:
        own = [one for one in sent if name in ("operations", one[0])]
        share = [time for i, time in enumerate(unsent)
                 if (i + 1) * len(own) // len(sent) > i * len(own) // len(sent)]
        lower = sorted([one[1] for one in own] + share)
        upper = sorted(one[1] for one in own if one[2]) + [None] * len(lower)
        for statistic, percent in ("p50", 50), ("p99", 99), ("max", 100):
            rank = math.ceil(percent * len(lower) / 100) - 1
            figures[name, statistic] = lower[rank], upper[rank]
    return figures


def drawn_scenario(draw):
    def fault():
        time = f"{draw.randrange(50, 2500)}ms"
        return draw.choice([
            f"{{fault: pause, target: {draw.choice(['all', 'n1'])}, duration: {time}, "
            "may_not_match: true}",
            f"{{fault: kill, target: {draw.choice(['all', 'one'])}, restart_after: {time}, "
            "may_not_match: true}",
            f"set: {{rate: {draw.choice([0, 30, 300])}}}, sleep: 20ms, set: {{rate: 100}}",
            f"clients: pause, sleep: {time}, clients: resume"])

    steps = ", ".join(f"sleep: {draw.randrange(1, 900)}ms, {fault()}" for _ in range(3))
    workload = (f"{{clients: {draw.randint(1, 8)}, rate: {draw.choice([5, 50, 200])}, "
                f"give_up_after: {draw.choice(['600ms', '5s'])}"
                f"{draw.choice(['', '', ', operations: 300'])}}}")
    limit = draw.choice(["", "thresholds: {latency: [count > 0]}"])
    return scenario(f"sleep: 1s, {steps}, sleep: 500ms", workload, limit)


class Figures(Daily):
    def compare(self, seeds):
        unsent = 0
        for seed in seeds:
            text = drawn_scenario(random.Random(seed))
            self.squall(PASS, "run", "--simulate", "--seed", seed, self.write("s.yaml", text))
            history = self.file_of_run("history.jsonl")
            start = next(line["mono_us"] for line in history if line["event"] == "ok")
            measured = {(one["class"], name): tuple(
                round(1000 * one[name][key]) if key in one[name] else None
                for key in ("ms", "max_ms"))
                for one in self.file_of_run("result.json")[0]["latency"]
                for name in ("p50", "p99", "max")}
            self.assertEqual(measured, expected_figures(history, start), text)
            unsent += any("unsent" in line for line in history)
        self.assertGreater(unsent, len(seeds) / 4)

    def test_equal_a_separate_calculation(self):
        self.compare(range(1, 13))

    @mark(tier="all")
    def test_equal_it_in_200_runs(self):
        self.compare(range(seed_of_commit(), seed_of_commit() + 200))

    def test_no_arrival_is_lost_and_check_repeats_them(self):
        for limit in "", "thresholds: {latency: [max < 5s]}":
            self.write("s.yaml", scenario(f"sleep: 3s, {FREEZE}, sleep: 7s", rest=limit))
            self.squall(PASS, "run", "--simulate", "s.yaml", says="latency: p50")
            latency = self.file_of_run("result.json")[0]["latency"]
            self.assertAlmostEqual(latency[0]["answered"] + latency[0]["unsent"], 2000, delta=150)
            self.assertAlmostEqual(latency[0]["p99"]["ms"], 4100, delta=300)
            self.assertEqual(latency[0]["unsent"] == 0, bool(limit))
            self.assertEqual(self.events("check", "runs/latest")[-1]["latency"], latency)

    def test_a_closed_loop_says_so(self):
        self.write("s.yaml", scenario("sleep: 50ms", "{rate: 0}"))
        self.squall(PASS, "run", "--simulate", "s.yaml")
        self.assertFalse(self.file_of_run("result.json")[0]["latency"][0]["open_loop"])


class Limits(Daily):
    def judge(self, code, steps, limit, **keys):
        rest = f'thresholds: {{latency: ["{limit}"]}}' if limit else ""
        self.write("s.yaml", scenario(steps, rest=rest, **keys))
        self.squall(code, "run", "--simulate", "s.yaml")

    def test_a_freeze_counts_and_the_start_up_does_not(self):
        self.judge(PASS, "sleep: 2s", "max < 20ms")
        self.judge(PASS, "sleep: 2s", "max < 20ms", workload="{clients: 6, operations: 500}")
        self.judge(PASS, f"sleep: 3s, {FREEZE}, sleep: 7s", "max < 5s")
        self.judge(FAIL, f"{FREEZE}, sleep: 5s", "p(99) < 20ms")
        self.judge(FAIL, "sleep: 3s, {fault: pause, target: all}, sleep: 1s",
                   "p(90) < 20ms for reads")

    def test_a_missed_limit_points_at_its_operations(self):
        steps = f"sleep: 3s, {FREEZE}, sleep: 7s"
        for threshold in 'latency: ["p(99) < 20ms"]', 'outage: ["max < 1s"]':
            self.write("s.yaml", scenario(steps, rest=f"thresholds: {{{threshold}}}"))
            self.squall(FAIL, "run", "--simulate", "s.yaml")
            check, = (one for one in self.file_of_run("result.json")[0]["checks"]
                      if one["verdict"] == "fail")
            self.assertEqual(check["lines"][0]["file"], "history.jsonl")
            cited = self.file_of_run("history.jsonl")[check["lines"][0]["line"] - 1]
            paused = next(line["mono_us"] for line in self.file_of_run("faults.jsonl")
                          if line["event"] == "fault_started")
            self.assertTrue(-5000 <= cited["mono_us"] - paused <= 4_500_000, cited)

    def test_a_timeout_has_no_upper_bound(self):
        steps = "sleep: 1s, {fault: kill, target: all}, sleep: 1200ms"
        workload = "{rate: 20, clients: 30, give_up_after: 1s}"
        self.judge(FAIL, steps, "max < 500ms", workload=workload)
        self.judge(UNKNOWN, steps, "max < 1m", workload=workload)
        self.judge(PASS, steps, "p(10) < 20ms", workload=workload)

    def test_reads_and_writes_are_limited_apart(self):
        steps = "{fault: slow_disk, target: all, latency: 30ms}, sleep: 3s"
        for code, name in (PASS, "reads"), (FAIL, "writes"):
            keys = {"workload": "{clients: 16, rate: 20, mix: {read: 1, put: 1}}"}
            self.judge(code, "sleep: 1s, " + steps, f"med < 20ms for {name}", **keys)
            self.judge(code, f"sleep: 1s, {steps}, expect: {{latency: "
                             f"{{percentile: 50, at_most: 20ms, for: {name}}}}}", "", **keys)

    def test_an_operation_in_flight_decides_nothing_before_its_answer(self):
        slow = "sleep: 1s, {fault: delay, latency: 50ms}, sleep: 2s"
        workload = "{clients: 40, rate: 100}"
        self.judge(PASS, slow, "max < 400ms", workload=workload)
        self.judge(PASS, slow + ", expect: {latency: {at_most: 400ms}}", "", workload=workload)
        self.judge(FAIL, "sleep: 1s, {fault: pause, target: all}, sleep: 100ms, "
                         "expect: {latency: {at_most: 400ms}}", "", workload=workload)

    def test_a_stall_from_before_the_mark_counts(self):
        self.judge(FAIL, "sleep: 1s, {fault: pause, target: all}, sleep: 1s, mark: late, "
                         "sleep: 1s, expect: {latency: {at_most: 100ms, since: late}}", "")

    def test_too_few_clients_are_not_the_fault_of_the_cluster(self):
        self.judge(UNKNOWN, "sleep: 1s, {fault: delay, latency: 20ms}, sleep: 2s", "p(99) < 200ms")
