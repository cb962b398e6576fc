#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures the soak of an unmodified program in the simulator: its seeds a minute against those of
the same soak in real time, where the processor time goes, and how many seeds repeat."""
import argparse
import json
import os
import re
import resource
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
# A Maelstrom node in Python with elections of 2 to 4 s.
SLOW_NODE = {"name": "slow", "speaks": "maelstrom", "time_scale": 15,
             "command": ["/usr/bin/python3", "-B", str(ROOT / "tests/kinds/plain.py"), "2"]}
COSTS = re.compile(r'"(.*)" has ended after (\d+) ms of processor time and (\d+) trapped calls')


def soak(options, kind, out, *more):
    """Returns the seeds a minute, and the diagnostics."""
    began = time.monotonic()
    done = subprocess.run([options.squall, "soak", "--kind", kind, "--seeds", str(options.seeds),
                           "--keep-going", "--no-shrink", "--out", out, *more], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode > 2:
        sys.exit(done.stdout)
    return 60 * options.seeds / (time.monotonic() - began), done.stdout


def processor_seconds():
    used = resource.getrusage(resource.RUSAGE_CHILDREN)
    return used.ru_utime + used.ru_stime


def runs_by_seed(out):
    return {run.name.rpartition("-")[2]: run for run in out.glob("soak/*Z-*")}


def history(run):
    logs = [log.read_bytes() for log in sorted(run.glob("history.jsonl*"))]
    if not any(logs):
        sys.exit(f"{run.name} has no history, so it cannot show that a seed repeats")
    return logs


def seconds_until_served(run):
    with open(run / "history.jsonl") as lines:
        return next(line["mono_us"] for line in map(json.loads, lines)
                    if line["event"] == "ok") / 1e6


def measure_speed(options, kind, folder):
    before = processor_seconds()
    simulated, diagnostics = soak(options, kind, folder / "simulated", "--simulate", "--keep",
                                  "always", "--log-level", "info")
    in_all = processor_seconds() - before
    real, _ = soak(options, kind, folder / "real")
    runs = runs_by_seed(folder / "simulated").values()
    virtual = sum(json.loads((run / "result.json").read_text())["numbers"]["seconds"]
                  for run in runs)
    programs = COSTS.findall(diagnostics)
    calls = sum(int(count) for _, _, count in programs)
    python, others = (sum(int(ms) for name, ms, _ in programs if ("python" in name) == wanted)
                      / 1000 / in_all for wanted in (True, False))
    return (f"{real:.1f} | {simulated:.1f} | {simulated / real:.1f} | {calls / virtual:,.0f} "
            f"| {others:.0%} | {python:.0%} | {1 - others - python:.0%} "
            f"| {statistics.median(map(seconds_until_served, runs)):.2f}")


def measure_repetition(options, kind, folder):
    spinners = [subprocess.Popen(["sh", "-c", "while :; do :; done"])
                for _ in os.sched_getaffinity(0)]
    try:
        for out in ("one", "another"):
            soak(options, kind, folder / out, "--simulate", "--keep", "always")
    finally:
        for spinner in spinners:
            spinner.kill()
            spinner.wait()
    one, another = runs_by_seed(folder / "one"), runs_by_seed(folder / "another")
    return f"{sum(history(one[seed]) == history(another[seed]) for seed in one)} of {len(one)}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("kinds", nargs="*", default=["etcd", "nats", "slow"],
                        help="`slow` is a Maelstrom node with elections of 2 to 4 s")
    parser.add_argument("--squall", default=os.environ.get("SQUALL", ROOT / "build/bin/squall"))
    parser.add_argument("--seeds", type=int, default=20)
    parser.add_argument("--repeat", action="store_true",
                        help="run each seed twice beside busy loops, and compare the histories")
    options = parser.parse_args()

    columns = ["seeds that repeat"] if options.repeat else [
        "real time, seeds/min", "simulated", "ratio", "trapped calls per virtual s",
        "share of servers", "of Python", "of squall", "virtual s until it serves"]
    print(f"| kind | {' | '.join(columns)} |\n|---|{'--:|' * len(columns)}")
    for name in options.kinds:
        with tempfile.TemporaryDirectory() as folder:
            slow = Path(folder, "slow.yaml")
            slow.write_text(json.dumps(SLOW_NODE))
            measure = measure_repetition if options.repeat else measure_speed
            cells = measure(options, slow if name == "slow" else name, Path(folder))
            print(f"| {name} | {cells} |", flush=True)


if __name__ == "__main__":
    main()
