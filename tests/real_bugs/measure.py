#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the planted bugs, and prints a row for each: what failed first, after how much CPU time.

  harm   its own scenario, on the server with the bug and without
  suite  the whole suite, until the first failure
  soak   the default soak, until the first failure or for five minutes on one core
"""
import argparse
import concurrent.futures
import csv
import json
import os
import pathlib
import subprocess
import sys
import tempfile
from typing import NamedTuple

HERE = pathlib.Path(__file__).resolve().parent
sys.dont_write_bytecode = True
sys.path.insert(0, str(HERE.parent / "servers/designs"))
import setups  # noqa: E402

LIBRARY = ("FEATURE=members,segments,pool DESIGN=pre_vote,lease,forward,pipeline,chunks "
           "KIND=deletes,sessions SNAPSHOT=20")


class Outcome(NamedTuple):
    exit_code: int
    cpu_seconds: float
    failures: list[str]


def column(name: str) -> dict[str, str]:
    with open(HERE / "planted.tsv", encoding="utf-8") as file:
        return {row["bug"]: row[name] or "" for row in csv.DictReader(file, delimiter="\t")
                if row["bug"] != "-"}


def planted() -> dict[str, str]:
    """Maps each bug to the setup of the correct server."""
    return {bug: f"{LIBRARY} {words}" for bug, words in column("setup").items()}


def catchers() -> dict[str, str]:
    return column("caught_by")


def simulate(squall: str, setup: str, command: list[str], folder: pathlib.Path) -> Outcome:
    """Each call has a cache of its own, so it includes protocol detection, as a first try does."""
    folder.mkdir(parents=True, exist_ok=True)
    kind = setups.write_kind(setup, folder / "kind.yaml")
    with (tempfile.TemporaryDirectory() as cache, open(folder / "console.txt", "w") as console,
          open(folder / "results.jsonl", "w+") as results):
        child = subprocess.Popen(
            [squall, *command, "--simulate", "--jobs=1", "--json", "--kind", kind, "--out", folder],
            stdout=results, stderr=console, env={**os.environ, "XDG_CACHE_HOME": cache})
        _, status, used = os.wait4(child.pid, 0)
        child.returncode = os.waitstatus_to_exitcode(status)
        results.seek(0)
        failures = [f"{line.get('rule')} in {line.get('scenario', line.get('seed'))}"
                    for line in map(json.loads, results)
                    if line.get("verdict") == "fail" and "seed" in line]
    return Outcome(child.returncode, used.ru_utime + used.ru_stime, failures)


def measure(bug: str, options: argparse.Namespace) -> bool:
    setup, folder = planted()[bug], options.out.resolve() / bug
    command = {"harm": ["run", str(HERE / f"harm/{bug}.yaml")],
               "suite": ["run", "--fail-fast", "--keep=failed", *options.scenarios],
               "soak": ["soak", "--for=5m", "--no-shrink"]}[options.what]
    wrong = simulate(options.squall, f"{setup} BUG={bug}", command, folder)
    row = [bug, f"exit {wrong.exit_code}", f"{wrong.cpu_seconds:.0f} s", *wrong.failures[:1]]
    passes_without = True
    if options.what == "harm":
        right = simulate(options.squall, setup, command, folder / "correct")
        passes_without = right.exit_code == 0
        row.append(f"exit {right.exit_code} without the bug")
    print("\t".join(row), flush=True)
    return wrong.exit_code == 1 and passes_without


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("what", choices=["harm", "suite", "soak"])
    parser.add_argument("bugs", nargs="*", help="Default: all")
    parser.add_argument("--scenarios", nargs="+", default=["builtin:all"])
    parser.add_argument("--squall",
                        default=os.environ.get("SQUALL", setups.ROOT / "build/bin/squall"))
    parser.add_argument("--out", type=pathlib.Path, default="runs/real_bugs")
    options = parser.parse_intermixed_args()
    bugs = options.bugs or list(planted())
    with concurrent.futures.ThreadPoolExecutor(os.cpu_count()) as pool:
        caught = sum(pool.map(lambda bug: measure(bug, options), bugs))
    print(f"{caught} of {len(bugs)}")
    return int(caught < len(bugs))


if __name__ == "__main__":
    sys.exit(main())
