#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Proves the checks of the workloads on the toy server, and prints a table for each part.

  correct   the server passes the default soak; no seed fails, and under 5% are unknown
  plants    the default soak finds each planted bug, and names its rule
  promises  a plant that a weaker promise allows passes with an amount; another one still fails

Exits with 1 if a part does not hold. The folders of the runs stay in --out.
"""
import argparse
import collections
import os
import pathlib
import sys
import time

sys.dont_write_bytecode = True
from cases import PLANTS, WEAKNESSES, kind, soak  # noqa: E402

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


def find(options, plant, promise=None, *more):
    """Returns whether the soak's first failure is the plant, that seed, and the seconds."""
    runs, seconds = timed_soak(options, kind(plant, promise), options.seeds, *more)
    failed = next((run for run in runs if run.verdict == "fail"), None)
    complain(run for run in runs if run.verdict != "pass" and not run.shows(plant))
    if failed is None:
        return False, "escaped", seconds
    return failed.shows(plant), failed.seed if failed.shows(plant) else "another rule", seconds


def correct(options):
    runs, seconds = timed_soak(options, kind(), options.seeds, "--keep-going")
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
    head("promise", "workload", "allowed plant", "seeds that pass", "amount", "forbidden plant",
         "seed")
    holds = True
    for weakness in WEAKNESSES:
        if options.only and weakness.allowed not in options.only:
            continue
        workload = "--workload", weakness.workload
        runs, _ = timed_soak(options, kind(weakness.allowed, weakness.promise),
                             options.promise_seeds, *workload, "--keep-going", "--keep", "always")
        complain(run for run in runs if run.verdict != "pass")
        passed = [run for run in runs if run.verdict == "pass"]
        amounts = collections.Counter()
        for amount in (amount for run in passed for amount in run.amounts(weakness)):
            amounts[amount["what"]] += amount["count"]
        found, seed, _ = find(options, weakness.forbidden, weakness.promise, *workload)
        row(f"`{weakness.promise}`", weakness.workload, f"`{weakness.allowed}`",
            f"{len(passed)} of {len(runs)}",
            "; ".join(f"{count} {what}" for what, count in amounts.items()) or "none",
            f"`{weakness.forbidden}`", seed)
        holds &= found and bool(amounts) and all(run.verdict != "fail" for run in runs)
    return holds


PARTS = {"correct": correct, "plants": plants, "promises": promises}


def main():
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to soak.",
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False)
    parser.add_argument("part", choices=[*PARTS, "all"])
    parser.add_argument("--only", action="append", choices=PLANTS, metavar="PLANT",
                        help="only this plant; may be repeated")
    parser.add_argument("--seeds", type=int, default=200,
                        help="of the correct server, and the limit for a plant (default: 200)")
    parser.add_argument("--promise-seeds", type=int, default=10,
                        help="of each allowed plant (default: 10)")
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
