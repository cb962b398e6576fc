#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs a soak and measures whether its processes and its folder grow.

  watch_soak.py SQUALL FOLDER [OPTION OF SOAK]...

Prints the median and the maximum of each quantity, for each sixth of the soak. Exits with 1 if a
seed fails, if 1% of the seeds are unknown, or if a quantity grows.
"""
import json
import os
import statistics
import subprocess
import sys
from collections import defaultdict
from pathlib import Path

PARTS = 6
INTERVAL = 0.5  # seconds between two samples


def descendants(pid):
    try:
        lists = [path.read_text() for path in Path(f"/proc/{pid}/task").glob("*/children")]
    except OSError:
        return
    for child in " ".join(lists).split():
        yield child
        yield from descendants(child)


def sample(soak_pid, folder):
    """Returns each quantity by name. Of equal programs, the largest counts."""
    found = defaultdict(float)
    for pid in [soak_pid, *descendants(soak_pid)]:
        try:
            name = Path(f"/proc/{pid}/comm").read_text().strip()
            pages = int(Path(f"/proc/{pid}/statm").read_text().split()[1])
            descriptors = len(os.listdir(f"/proc/{pid}/fd"))
        except OSError:
            continue  # the process has just ended
        if pid == soak_pid:
            name = "squall soak"
        for unit, value in ("MB", pages * os.sysconf("SC_PAGE_SIZE") / 1e6), ("fds", descriptors):
            found[f"{name}, {unit}"] = max(found[f"{name}, {unit}"], value)
    size = subprocess.run(["du", "-sk", folder], capture_output=True, text=True).stdout
    found["folder, MB"] = int(size.split()[0]) / 1000
    return found


def print_table(samples):
    """Returns the names of the quantities that grow."""
    print("| |" + "".join(f" {part + 1}/{PARTS} |" for part in range(PARTS)))
    print("|---" * (PARTS + 1) + "|")
    length = len(samples) // PARTS
    growing = []
    for name in sorted(set().union(*samples)):
        parts = [[one[name] for one in samples[part * length:][:length] if name in one] or [0]
                 for part in range(PARTS)]
        print(f"| {name} |", *(f"{statistics.median(p):.0f} ({max(p):.0f}) |" for p in parts))
        # Caches fill in the first part, and the size of a run varies from seed to seed.
        if statistics.median(parts[-1]) > 1.2 * statistics.median(parts[1]) + 2:
            growing.append(name)
    return growing


def main(squall, folder, *options):
    os.makedirs(folder, exist_ok=True)
    lines = Path(folder, "soak.jsonl")
    samples = []
    with lines.open("w") as out:
        soak = subprocess.Popen([squall, "soak", "--json", "--keep", "failed", "--keep-going",
                                 "--no-shrink", "--out", folder, *options], stdout=out)
    while soak.returncode is None:
        try:
            soak.wait(INTERVAL)
        except subprocess.TimeoutExpired:
            samples.append(sample(soak.pid, folder))
    if soak.returncode not in (0, 1, 2) or len(samples) < 5 * PARTS:
        return f"the soak ended with exit code {soak.returncode} after {len(samples)} samples"
    growing = print_table(samples)
    events = map(json.loads, lines.read_text().splitlines())
    verdicts = [event["verdict"] for event in events if event["event"] == "soaked"]
    failed, unknown = verdicts.count("fail"), verdicts.count("unknown")
    print(f"\n{len(verdicts)} seeds, {failed} failed, {unknown} unknown")
    if growing:
        return "these grow: " + "; ".join(growing)
    return int(failed > 0 or 100 * unknown >= len(verdicts))


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]) if len(sys.argv) >= 3 else __doc__)
