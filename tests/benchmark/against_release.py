#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures this build against the built checkout of a release, in turn and on the same scenarios.

    tests/benchmark/against_release.py CHECKOUT
"""
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
REPETITIONS = 3
SEEDS = 500
VIRTUAL_SECONDS = 30
LOADED = f"""version: 1
name: loaded
cluster: {{nodes: 5}}
workload: {{clients: 16, rate: 1000}}
steps: [{{sleep: {VIRTUAL_SECONDS}s}}]
"""


def seconds_of(checkout: Path, arguments: list[str]) -> float:
    with tempfile.TemporaryDirectory() as folder:
        Path(folder, "loaded.yaml").write_text(LOADED)
        began = time.monotonic()
        subprocess.run([str(checkout / "build/bin/squall"), *arguments], cwd=folder, check=True,
                       capture_output=True)
        return time.monotonic() - began


def main(release: Path) -> None:
    grammar = str(release / "scenarios/soak/default.yaml")
    rows = {
        "simulated soak of the release's grammar, seeds a minute":
            (60 * SEEDS, ["soak", grammar, "--simulate", "--seeds", str(SEEDS)]),
        "1,000 op/s with its verdict, folder not kept, times real time":
            (VIRTUAL_SECONDS, ["run", "--simulate", "--keep", "never", "loaded.yaml"]),
    }
    print("| wall time | release | this build | ratio |\n|---|---:|---:|---:|")
    for name, (work, arguments) in rows.items():
        pairs = [(work / seconds_of(release, arguments), work / seconds_of(ROOT, arguments))
                 for _ in range(REPETITIONS)]
        old, new = (statistics.median(column) for column in zip(*pairs))
        ratios = sorted(ours / theirs for theirs, ours in pairs)
        print(f"| {name} | {old:,.0f} | {new:,.0f} | {new / old:.2f} "
              f"({ratios[0]:.2f} to {ratios[-1]:.2f}) |")


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve())
