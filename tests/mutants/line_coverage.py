#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Prints the lines and branches of the simulated node that a soak reaches, by g++'s coverage.

    tests/mutants/line_coverage.py [OPTION OF SOAK...]

The default is 1,000 seeds. Exits with 1 if they reach less than 97% of the lines.
"""
import collections
import json
import os
import subprocess
import sys
import tempfile
from pathlib import Path

sys.dont_write_bytecode = True
from driver.build import Build  # noqa: E402
from driver.mutant import ROOT  # noqa: E402

FOLDERS = ("raft", "node/server", "node/storage")
ON_PROCESSES_ONLY = ("node/storage/posix_file.cpp",)
GOAL = 97


def reach(objects):
    """Whether each line and each branch of the .cpp files ran, by file and place."""
    lines, branches = collections.defaultdict(bool), collections.defaultdict(bool)
    reports = subprocess.run(["gcov", "--json-format", "--stdout", "--branch-probabilities",
                              *objects], check=True, capture_output=True, text=True).stdout
    for file in (file for report in reports.splitlines() for file in json.loads(report)["files"]):
        path = Path(file["file"]).resolve()
        if path.suffix != ".cpp":
            continue
        name, text = str(path.relative_to(ROOT)), path.read_text().splitlines()
        for line in file["lines"]:
            number = line["line_number"]
            if text[number - 1].strip() == "}":  # only an exception leaves through it
                continue
            lines[name, number] |= line["count"] > 0
            for nth, branch in enumerate(line["branches"]):
                if not branch["throw"]:
                    branches[name, number, nth] |= branch["count"] > 0
    return lines, branches


def percent(places, folder=""):
    ran = [has_run for place, has_run in places.items() if place[0].startswith(folder)]
    return 100 * sum(ran) / len(ran)


def main(options):
    sources = [source for folder in FOLDERS for source in sorted((ROOT / folder).glob("*.cpp"))]
    squall, objects = Build(os.environ.get("SQUALL_BUILD", ROOT / "build")).instrument(sources)
    for counts in squall.parent.rglob("*.gcda"):
        counts.unlink()
    with tempfile.TemporaryDirectory() as out:
        # Only a run with files formats its lines.
        with_files = ["--seeds", "901..1000", "--keep", "always"]
        for more in (options or ["--seeds", "1..900"], with_files):
            subprocess.run([squall, "soak", "--simulate", "--out", out, *more], check=True,
                           stdout=subprocess.DEVNULL)
    lines, branches = reach([one for one, source in zip(objects, sources)
                             if str(source.relative_to(ROOT)) not in ON_PROCESSES_ONLY])
    for (name, number), has_run in sorted(lines.items()):
        if not has_run:
            print(f"{name}:{number}: {(ROOT / name).read_text().splitlines()[number - 1].strip()}")
    print("\n| folder | lines | branches |\n|---|---:|---:|")
    for folder in (*FOLDERS, ""):
        print(f"| {folder or 'all'} | {percent(lines, folder):.1f}% "
              f"| {percent(branches, folder):.0f}% |")
    return 0 if percent(lines) >= GOAL else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
