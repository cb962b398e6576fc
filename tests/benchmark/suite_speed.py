#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Measures the CPU time of a server's suite, with this build and with the built checkout of a
release, each on its own scenarios. Both run at once on one core, as in server_speed.py, and neither
has a survey in its cache. With --fail-fast, each kind has a bug, and the time is that until its
first failure."""
import argparse
import os
import statistics
import tempfile
from pathlib import Path

from server_speed import side_by_side, timed
from virtual_time import ROOT

VERDICTS = ("pass", "fail", "unknown")


def suite(checkout: Path, kind: str, flags: list[str]) -> tuple[int, float]:
    with tempfile.TemporaryDirectory() as out:
        code, _, seconds = timed("env", f"XDG_CACHE_HOME={out}", checkout / "build/bin/squall",
                                 "run", "--simulate", "--jobs", "1", "--keep", "failed", "--out",
                                 f"{out}/runs", "--kind", kind, *flags, checkout / "scenarios")
    return code, seconds


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("release", type=Path)
    parser.add_argument("kinds", nargs="+")
    parser.add_argument("--fail-fast", action="store_true")
    options = parser.parse_args()
    os.sched_setaffinity(0, {min(os.sched_getaffinity(0))})
    print("| kind | release, CPU s | this build | ratio |\n|---|--:|--:|--:|")
    pairs = []
    for kind in options.kinds:
        (old_code, old), (code, new) = side_by_side(
            [options.release.resolve(), ROOT], suite, kind=kind,
            flags=["--fail-fast"] if options.fail_fast else [])
        pairs.append((old, new))
        print(f"| {kind} | {old:.1f} {VERDICTS[old_code]} | {new:.1f} {VERDICTS[code]} | "
              f"{new / old:.2f} |", flush=True)
    old, new = map(statistics.median, zip(*pairs))
    print(f"| median | {old:.1f} | {new:.1f} | {new / old:.2f} |")


if __name__ == "__main__":
    main()
