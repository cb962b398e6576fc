#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Measures fixed scenarios on simulated servers, with this build and the built checkout of a
release: the CPU time, and the shares of server, driver and squall in it.

The speed of a virtual CPU varies by a fifth from one second to the next. So the two builds run at
once on one core, where that affects them alike."""
import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from functools import partial
from pathlib import Path

from virtual_time import COSTS, ROOT, runs_by_seed

# No cas: a bug of NATS 2.9 would end the run early.
LOAD = {"clients": 8, "rate": 200, "mix": {"read": 50, "put": 50}}
RESTART = [{"fault": "kill", "target": "follower"}, {"restart": "all"}, {"sleep": "20ms"}]
FIXED = {"idle": {"steps": [{"sleep": "20s"}]},
         "busy": {"workload": LOAD, "steps": [{"sleep": "4s"}]},
         "restarts": {"steps": [{"repeat": {"times": 10, "steps": RESTART}}]}}


def timed(*command):
    """The exit code, the output and the CPU seconds."""
    with subprocess.Popen(command, text=True, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT) as process:
        output = process.stdout.read()
        _, status, usage = os.wait4(process.pid, 0)
    if not 0 <= (code := os.waitstatus_to_exitcode(status)) <= 2:
        sys.exit(output)
    return code, output, usage.ru_utime + usage.ru_stime


def side_by_side(builds, work, **arguments):
    with ThreadPoolExecutor() as pool:
        return list(pool.map(partial(work, **arguments), builds))


def soak(squall, kind, seeds, out):
    *_, seconds = timed(squall, "soak", "--simulate", "--kind", kind, "--seeds", seeds, "--jobs",
                        "1", "--keep-going", "--no-shrink", "--keep", "always", "--out", out)
    return runs_by_seed(out).values(), seconds


def own_raft(squall, seeds):
    with tempfile.TemporaryDirectory() as out:
        return timed(squall, "soak", "--simulate", "--seeds", seeds, "--jobs", "1", "--out", out)[2]


def scenarios(release, kind, seeds, folder):
    for name, parts in FIXED.items():
        file = folder / f"{name}.yaml"
        file.write_text(json.dumps({"version": 1, "name": name, "cluster": {"nodes": 3}, **parts}))
        yield name, [file]
    yield "the release's seeds", [
        run / "scenario.yaml" for run in soak(release, kind, seeds, folder)[0]]


def measure(squall, kind, file):
    """The CPU seconds in all, of the servers and of the drivers. None if it did not pass."""
    with tempfile.TemporaryDirectory() as out:
        code, output, in_all = timed(squall, "run", "--simulate", "--kind", kind, file, "--out",
                                     out, "--log-level", "info")
    parts = [sum(int(ms) for name, ms, _ in COSTS.findall(output)
                 if ("python" in name) == is_driver) / 1000 for is_driver in (False, True)]
    return (in_all, *parts) if code == 0 else None


def effective_faults(run):
    """The steps whose fault began and, on a link, met a packet. One in a loop counts once, and the
    means of `elect` and of maintenance do not count."""
    def events(log):
        text = subprocess.check_output(["zstdcat", "-f", *sorted(run.glob(f"{log}.jsonl*"))])
        return map(json.loads, text.splitlines())

    idle = {one["rule"] for one in events("network")
            if one["event"] == "rule_total" and one["affected"] == 0}
    return len({one["id"] for one in events("faults") if one["event"] == "fault_started"
                and one["fault"] != "maintenance" and not one["id"].startswith("elect")} - idle)


def faults_per_minute(squall, kind, seeds):
    with tempfile.TemporaryDirectory() as out:
        runs, seconds = soak(squall, kind, seeds, Path(out))
        return 60 * sum(map(effective_faults, runs)) / seconds


def cells(in_all, server, driver):
    shares = (server, driver, in_all - server - driver)
    return f"{in_all:.1f} | {' / '.join(f'{part / in_all:.0%}' for part in shares)}"


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("checkout", type=Path)
    parser.add_argument("kinds", nargs="*", default=["etcd", "nats"])
    parser.add_argument("--seeds", default="1..4")
    parser.add_argument("--faults", action="store_true",
                        help="instead, count the faults per CPU-minute of each default soak")
    options = parser.parse_args()
    builds = [root.resolve() / "build/bin/squall" for root in (options.checkout, ROOT)]
    os.sched_setaffinity(0, {max(os.sched_getaffinity(0))})
    if options.faults:
        for kind in options.kinds:
            old, new = side_by_side(builds, faults_per_minute, kind=kind, seeds=options.seeds)
            print(f"{kind}, faults per CPU-minute: {old:.1f} and {new:.1f}, ratio {new / old:.2f}")
        return

    print("| kind | scenario | release: CPU s | server / driver / squall | this build: CPU s "
          "| server / driver / squall | speed |\n|---|---|--:|--:|--:|--:|--:|")
    old, new = side_by_side(builds, own_raft, seeds="1..300")
    print(f"| squall | 300 seeds | {old:.1f} | | {new:.1f} | | {old / new:.2f} |")
    for kind in options.kinds:
        ratios = []
        with tempfile.TemporaryDirectory() as folder:
            for name, files in scenarios(builds[0], kind, options.seeds, Path(folder)):
                pairs = [side_by_side(builds, measure, kind=kind, file=file) for file in files]
                # A run that fails may end early, and would not have done the same work.
                if not (passed := list(filter(all, pairs))):
                    print(f"| {kind} | {name}: no run passed with both builds | | | | | |")
                    continue
                old, new = ([sum(part) for part in zip(*runs)] for runs in zip(*passed))
                ratios.append(old[0] / new[0])
                name += f" ({len(passed)} of {len(pairs)})" * (len(pairs) > 1)
                print(f"| {kind} | {name} | {cells(*old)} | {cells(*new)} | {ratios[-1]:.2f} |",
                      flush=True)
        print(f"| {kind} | geometric mean | | | | | {statistics.geometric_mean(ratios):.2f} |")


if __name__ == "__main__":
    main()
