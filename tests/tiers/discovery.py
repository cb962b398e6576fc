# SPDX-License-Identifier: Apache-2.0
"""Expands the programs, Python modules and commands that CMake has declared into single tests."""
import dataclasses
import functools
import json
import os
import re
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
RUN_CASES = [sys.executable, "-B", str(TESTS / "tiers/run_cases.py")]
TIERS = ("quick", "default", "all")
LOADS = ("computes", "waits", "busy", "alone")

# The line above a case or an instantiation of GoogleTest, as in `// Tier: all. Load: waits.`
MARKED = re.compile(r"(?m)^//(?= (?:Tier|Load):)(.*)\n(?:(\w+)\(\s*(\w+),\s*(\w+))?")
MARK = re.compile(r"(?: Tier: (\w+)\.)?(?: Load: (\w+)\.)?")

Case = list[str]  # its id, its tier and its load; the last two are empty if it has no mark


@dataclasses.dataclass(frozen=True)
class Test:
    name: str
    command: list[str]
    working_directory: str = "."
    folder: str = "tests"  # of its declaration, from the top of the source tree
    tier: str = "default"
    load: str = "computes"
    part: str = ""  # only if it names one
    after: str = ""
    gtest_case: str = ""

    def __post_init__(self) -> None:
        for value, known in (self.tier, TIERS), (self.load, LOADS):
            if value not in known:
                raise SystemExit(f"{self.name}: '{value}' is none of {', '.join(known)}")


def cached(declared: Test, find: Callable[[], list[Case]], inputs: list[Path],
           cache: Path) -> list[Case]:
    """The cases, or none if they cannot be listed. They are listed again when an input changes."""
    try:
        key = [declared.command, [[str(path), path.stat().st_mtime_ns] for path in inputs]]
        if cache.exists() and (stored := json.loads(cache.read_text()))["key"] == key:
            return list(stored["cases"])
        cases = find()
    except (OSError, subprocess.CalledProcessError):
        return []
    unfinished = cache.with_name(f"{cache.name}.{os.getpid()}")  # another ctest may be reading
    unfinished.write_text(json.dumps({"key": key, "cases": cases}))
    unfinished.replace(cache)
    return cases


@functools.cache
def marks_in(source: Path) -> dict[str, tuple[str, str]]:
    """The tier and load of each marked `Suite.case` and `Prefix/Suite`."""
    marks = {}
    text = source.read_text()
    for found in MARKED.finditer(text):
        words, macro, first, second = found.groups("")
        mark = MARK.fullmatch(words)
        if not mark or macro not in ("TEST", "TEST_F", "TEST_P", "INSTANTIATE_TEST_SUITE_P"):
            line = text.count("\n", 0, found.start()) + 1
            raise SystemExit(f"{source}:{line}: a mark has the form `// Tier: all. Load: waits.`, "
                             "and stands directly above a TEST, TEST_F, TEST_P or "
                             "INSTANTIATE_TEST_SUITE_P")
        separator = "." if macro.startswith("TEST") else "/"
        marks[first + separator + second] = (mark[1] or "", mark[2] or "")
    return marks


def list_gtest_cases(program: Test, build: Path) -> list[Case]:
    with tempfile.NamedTemporaryFile("r", suffix=".json", errors="replace") as listing:
        subprocess.run([*program.command, "--gtest_list_tests",
                        f"--gtest_output=json:{listing.name}"],
                       cwd=program.working_directory, check=True, capture_output=True)
        suites = json.load(listing)["testsuites"]
    cases = []
    for suite in suites:
        for case in suite["testsuite"]:
            # The compiler names a source from the top of the tree, or with ccache from the build.
            marks = marks_in((build if case["file"].startswith("..") else TESTS.parent)
                             / case["file"])
            declared = f"{suite['name'].rpartition('/')[2]}.{case['name'].partition('/')[0]}"
            tier, load = marks.get(declared, marks.get(suite["name"], ("", "")))
            cases.append([f"{suite['name']}.{case['name']}", tier, load])
    return cases


def gtest_cases(program: Test, build: Path, cache: Path) -> Iterator[Test]:
    # Some programs have a case for each scenario or golden script.
    data = [folder for top in (TESTS.parent / "scenarios", TESTS / "scenarios", TESTS / "golden")
            for folder in sorted(top.glob("**"))]
    inputs = [Path(program.command[0]), *data]
    cases = cached(program, lambda: list_gtest_cases(program, build), inputs, cache)
    for case, tier, load in cases:
        yield dataclasses.replace(program, name=f"{program.name}.{case}", gtest_case=case,
                                  command=[*program.command, f"--gtest_filter={case}"],
                                  tier=tier or program.tier, load=load or program.load)


def python_cases(listing: Test, cache: Path) -> Iterator[Test]:
    def find() -> list[Case]:
        printed = subprocess.run(listing.command, cwd=listing.working_directory, check=True,
                                 capture_output=True, text=True).stdout
        return [line.split("\t") for line in printed.splitlines()]

    sources = sorted(Path(listing.working_directory).rglob("*.py"))
    shipped = sorted((TESTS.parent / "scenarios").glob("**"))  # some have a case each
    for case, tier, load in cached(listing, find, [*sources, *shipped], cache):
        module, kind, method = case.split(".")
        name = [listing.name, module.removesuffix("_test"), kind, method.removeprefix("test_")]
        yield dataclasses.replace(listing, name=".".join(name), command=[*RUN_CASES, case],
                                  tier=tier or listing.tier, load=load or listing.load)


def tests_of(build: Path) -> Iterator[Test]:
    """tiers.cmake describes the file that this reads."""
    home = build / "tests/tiers"
    for line in (home / "declared.tsv").read_text().splitlines():
        kind, name, directory, folder, tier, load, part, after, *words = line.split("\t")
        unmarked = "all" if part else "quick" if kind == "gtest" else "default"
        command = [*RUN_CASES, "--list", *words] if kind == "python" else words
        declared = Test(name, command, directory, folder, tier or unmarked, load or "computes",
                        part, after)
        cache = home / f"{name}.json"
        cases = (list(gtest_cases(declared, build, cache)) if kind == "gtest" else
                 list(python_cases(declared, cache)) if kind == "python" else [])
        # If the cases cannot be listed, the command itself runs, and fails with the reason.
        yield from cases or [declared]
