#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures `squall soak` on wrong Rafts, and prints the tables of docs/benchmarks.md.

  find     the first failing seed from seed 1; exits with 1 if a mutant escapes
  compare  the median number of seeds until a failure, random and guided by coverage
  same     whether runs in memory and with files have equal verdicts; exits with 1 if not
  shrink   the fault steps before and after shrinking; exits with 1 if more than 5 remain
"""
import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile

sys.dont_write_bytecode = True
from driver.build import Build
from driver.mutant import ROOT, GalleryError, all_mutants, select
from driver.trial import check_names

LAB_CATCHES = "efhikmnsty"  # the classics that fail a test of the MIT 6.5840 Raft lab


def soak(squall, options, *more):
    """Returns the soak's JSON lines by event, and its processor time in seconds."""
    with tempfile.TemporaryDirectory() as out:
        before = sum(os.times()[2:4])
        done = subprocess.run([squall, "soak", "--simulate", "--json", "--out", out,
                               "--jobs", str(options.jobs),
                               "--seeds", str(options.seeds), *options.soak, *more],
                              capture_output=True, text=True)
    if done.returncode not in (0, 1, 2):
        raise GalleryError(done.stderr)
    lines = list(map(json.loads, done.stdout.splitlines()))
    last = {line["event"]: line for line in lines}
    last["verdicts"] = [(line["verdict"], sorted(line["signatures"]))
                        for line in lines if line["event"] == "soaked"]
    return last, sum(os.times()[2:4]) - before


def find(mutant, squall, options):
    last, seconds = soak(squall, options, "--no-shrink", "--keep", "never")
    run = last["soaked"]
    caught = run["verdict"] == "fail"
    letter = mutant.fields.get("Classic")
    lab = "" if not letter else "yes" if letter in LAB_CATCHES else "no"
    return caught, [lab, run["seed"] if caught else "escaped", f"{seconds:.2f}", run["check"]]


def compare(_, squall, options):
    cells = []
    for mode in ([], ["--guided"]):
        runs = [soak(squall, options, "--no-shrink", "--keep", "never", "--seed",
                     str(1 + 1000000 * start), *mode) for start in range(options.starts)]
        needed = statistics.median_low(last["summary"]["seeds"] + 1 - last["summary"]["failed"]
                                       for last, _ in runs)
        cells += [needed if needed <= options.seeds else f"> {options.seeds}",
                  f"{statistics.median_low(seconds for _, seconds in runs):.2f}"]
    return True, cells


def same(_, squall, options):
    memory, files = (soak(squall, options, "--no-shrink", "--keep-going", "--keep", keep)[0]
                     for keep in ("never", "always"))
    is_same = memory["verdicts"] == files["verdicts"]
    return is_same, [memory["summary"]["failed"], files["summary"]["failed"], is_same]


def shrink(_, squall, options):
    last, seconds = soak(squall, options, "--confirm", str(options.confirm))
    if "shrunk" not in last:
        return False, ["escaped"]
    shrunk, real = last["shrunk"], last.get("confirmed")
    return shrunk["faults"] <= 5, [
        shrunk["faults_before"], shrunk["faults"], shrunk["steps"], shrunk["trials"],
        f"{seconds:.0f}", f"{shrunk['failed']} of {shrunk['runs']}",
        f"{real['confirmed']} of {real['runs']}" if real else ""]


TABLES = {
    "find": (find, ["the lab catches it", "seed", "CPU s", "check"]),
    "compare": (compare, ["random: seeds", "CPU s", "guided: seeds", "CPU s"]),
    "same": (same, ["failures in memory", "with files", "equal"]),
    "shrink": (shrink, ["faults before", "after", "steps", "runs", "CPU s", "other seeds fail",
                        "processes fail"]),
}


def row(cells):
    print("| " + " | ".join(map(str, cells)) + " |", flush=True)


def main():
    parser = argparse.ArgumentParser(description=__doc__, epilog="Other options go to soak.",
                                     formatter_class=argparse.RawDescriptionHelpFormatter,
                                     allow_abbrev=False)
    parser.add_argument("table", choices=TABLES)
    parser.add_argument("mutants", nargs="*",
                        help="names, families, letters, 'classics', 'tuning' or 'held_out' "
                             "(default: all wrong Rafts)")
    parser.add_argument("--build", default=os.environ.get("SQUALL_BUILD", ROOT / "build"))
    parser.add_argument("--seeds", type=int, default=1000, help="give up after so many")
    parser.add_argument("--jobs", type=int, default=1, help="of each soak")
    parser.add_argument("--starts", type=int, default=5, help="soaks for each median")
    parser.add_argument("--confirm", type=int, default=0, help="replays on processes")
    parser.add_argument("--without", default="", help="leave out these checks: conformance")
    options, rest = parser.parse_known_args()
    options.soak = rest
    if options.without:
        names = check_names()
        rest += ["--checks", ",".join(n for n in names if n not in options.without.split(","))]
    measure, columns = TABLES[options.table]
    programs = ("squall", "squall-node") if options.confirm else ("squall",)
    build = Build(options.build)
    row(["mutant"] + columns)
    row(["---"] * (1 + len(columns)))
    all_good = True
    chosen = [mutant for word in options.mutants for mutant in select(word)]
    for mutant in chosen or [mutant for mutant in all_mutants() if "Scenario" in mutant.fields]:
        good, cells = measure(mutant, build.mutate(mutant, programs) / "squall", options)
        row([f"`{mutant.name}`"] + cells)
        all_good &= good
    return 0 if all_good else 1


if __name__ == "__main__":
    try:
        sys.exit(main())
    except GalleryError as error:
        print(error, file=sys.stderr)
        sys.exit(3)
