#!/usr/bin/env python3
# SPDX-License-Identifier: Apache-2.0
"""Lists the headers that rebuild most of the product, with their shares of its compile time.

The times are those of Ninja's log, so build with an empty compiler cache first.
"""
import argparse
import functools
import re
import subprocess
from collections import Counter
from pathlib import Path

PRODUCT_FOLDERS = ("raft", "proxy", "node", "orchestrator")
PRECOMPILED_SUFFIXES = (".gch", ".pch")


def ninja_tool(build: Path, *arguments: str) -> list[str]:
    return subprocess.run(["ninja", "-C", str(build), "-t", *arguments], check=True, text=True,
                          stdout=subprocess.PIPE).stdout.splitlines()


def source_root(build: Path) -> Path:
    cache = (build / "CMakeCache.txt").read_text()
    return Path(re.findall(r"^CMAKE_HOME_DIRECTORY:INTERNAL=(.*)", cache, re.M)[0]).resolve()


def compile_times(build: Path) -> dict[str, int]:
    """The milliseconds of the latest compilation of each of the product's units."""
    times = {}
    for line in (build / ".ninja_log").read_text().splitlines()[1:]:
        start, end, _, output, _ = line.split("\t")
        if output.endswith((".o", *PRECOMPILED_SUFFIXES)) and not output.startswith("tests/"):
            times[output] = int(end) - int(start)
    return times


def parsed_headers(build: Path) -> dict[str, set[str]]:
    """The headers of the product that the compiler has reported for each unit."""
    root = source_root(build)

    @functools.cache
    def product_header(dependency: str) -> str:
        path = (build / dependency).resolve()  # A library sees its headers through links.
        is_own = any(path.is_relative_to(root / folder) for folder in PRODUCT_FOLDERS)
        return str(path.relative_to(root)) if is_own and path.suffix == ".h" else ""

    headers: dict[str, set[str]] = {}
    unit = ""
    for line in ninja_tool(build, "deps"):
        if ": #deps" in line:
            unit = line.partition(": #deps")[0]
            headers[unit] = set()
        elif header := product_header(line.strip()):
            headers[unit].add(header)
    return headers


def precompiled_inputs(build: Path, unit: str) -> list[str]:
    return [line.split()[-1] for line in ninja_tool(build, "query", unit)
            if line.lstrip().startswith("| ") and line.endswith(PRECOMPILED_SUFFIXES)]


def rebuilt_shares(build: Path) -> list[tuple[str, float]]:
    """Each header with the percentage of the compile time that an edit costs, largest first."""
    parsed = parsed_headers(build)
    times = {unit: time for unit, time in compile_times(build).items() if unit in parsed}
    rebuilt: Counter[str] = Counter()
    for unit, time in times.items():
        # The compiler does not report the headers inside a precompiled one.
        hidden = (parsed[one] for one in precompiled_inputs(build, unit))
        rebuilt.update(dict.fromkeys(sorted(parsed[unit].union(*hidden)), time))
    total = sum(times.values())
    return [(header, 100 * time / total) for header, time in rebuilt.most_common()]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path, help="a directory that Ninja has built")
    parser.add_argument("--over", type=float, default=50, metavar="PERCENT",
                        help="list the headers above this share (default: 50)")
    options = parser.parse_args()
    if not (options.build / ".ninja_log").exists():
        parser.error(f"Ninja has built nothing in {options.build}")
    listed = [row for row in rebuilt_shares(options.build) if row[1] > options.over]
    for header, share in listed:
        print(f"{share:5.1f}%  {header}")
    print(f"{len(listed)} headers each rebuild over {options.over:g}% of the product")


if __name__ == "__main__":
    main()
