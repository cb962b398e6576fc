#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Proves the checks of the workloads on the toy server, and prints a table for each part.

  correct   the server passes the default soak; no seed fails, and under 5% are unknown
  plants    the default soak finds each planted bug, and names its rule
  promises  each plant fails under each promise that does not allow it, before and after each
            fault that the promise permits; matrix.py lists the other cells
  liberties a server that takes every liberty of a weak promise passes the default soak

Exits with 1 if a part does not hold. The folders of the runs stay in --out.
"""
import argparse
import collections
import concurrent.futures
import os
import pathlib
import sys
import time

sys.dont_write_bytecode = True
import matrix  # noqa: E402
from cases import PLANTS, kind, soak  # noqa: E402

ROOT = pathlib.Path(__file__).resolve().parents[3]
BUILD = pathlib.Path(os.environ.get("SQUALL_BUILD", ROOT / "build"))


def row(*cells):
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


def head(*columns):
    print()
    row(*columns)
    row(*["---"] * len(columns))


def complain(runs):
    for run in runs:
        print(f"seed {run.seed} is {run.verdict}: {run.folder}\n  {run.messages()}",
              file=sys.stderr)


def timed_soak(options, kind, seeds, *more):
    began = time.monotonic()
    runs = soak(options.squall, options.out, kind, "--seeds", seeds, *options.soak, *more)
    return runs, f"{time.monotonic() - began:.0f}"


def find(options, plant):
    """Returns whether the soak's first failure is the plant, that seed, and the seconds."""
    runs, seconds = timed_soak(options, kind(plant), options.seeds)
    failed = next((run for run in runs if run.verdict == "fail"), None)
    complain(run for run in runs if run.verdict != "pass" and not run.shows(plant))
    if failed is None:
        return False, "escaped", seconds
    return failed.shows(plant), failed.seed if failed.shows(plant) else "another rule", seconds


def correct(options, server=kind()):
    runs, seconds = timed_soak(options, server, options.seeds, "--keep-going")
    verdicts = collections.Counter(run.verdict for run in runs)
    complain(run for run in runs if run.verdict != "pass")
    head("seeds", "pass", "fail", "unknown", "seconds")
    row(len(runs), verdicts["pass"], verdicts["fail"], verdicts["unknown"], seconds)
    return verdicts["fail"] == 0 and verdicts["pass"] > 0.95 * options.seeds


def plants(options):
    head("plant", "seed", "seconds")
    holds = True
    for plant in options.only or PLANTS:
        found, *cells = find(options, plant)
        row(f"`{plant}`", *cells)
        holds &= found
    return holds


def promises(options):
    cells = [cell for cell in matrix.cells() if not options.only or cell.plant in options.only]
    decided = [cell for cell in cells if cell.expected()]
    counts = collections.defaultdict(collections.Counter)
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        objections = pool.map(lambda cell: matrix.objection_to(cell, options.squall, options.out),
                              decided)
        for cell, objection in zip(decided, objections):
            counts[cell.promise]["wrong" if objection else cell.expected()] += 1
            if objection:
                print(f"{cell}: {objection}", file=sys.stderr, flush=True)
    head("promise", "fail", "allowed", "not decided", "wrong")
    for promise, count in counts.items():
        undecided = sum(cell.promise == promise and not cell.expected() for cell in cells)
        row(f"`{promise or 'all'}`", count["fail"], count["pass"], undecided, count["wrong"])
    return not any(count["wrong"] for count in counts.values())


def liberties(options):
    return all([correct(options, kind("liberties", promise)) for promise in ("weak", "weakest")])


PARTS = {"correct": correct, "plants": plants, "promises": promises, "liberties": liberties}


def main():
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to soak.",
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False)
    parser.add_argument("part", choices=[*PARTS, "all"])
    parser.add_argument("--only", action="append", choices=PLANTS, metavar="PLANT",
                        help="only this plant; may be repeated")
    parser.add_argument("--seeds", type=int, default=200,
                        help="of the correct server, and the limit for a plant (default: 200)")
    parser.add_argument("--squall", default=BUILD / "bin/squall")
    parser.add_argument("--out", default="runs")
    options, rest = parser.parse_known_args()
    options.soak = rest
    parts = PARTS.values() if options.part == "all" else [PARTS[options.part]]
    return 0 if all([part(options) for part in parts]) else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except OSError as error:
        print(error, file=sys.stderr)
        sys.exit(3)
