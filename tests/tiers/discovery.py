# SPDX-License-Identifier: Apache-2.0
"""Expands the programs, Python modules and commands that CMake has declared into single tests."""
import dataclasses
import json
import os
import subprocess
import sys
from collections.abc import Iterator
from pathlib import Path

TESTS = Path(__file__).resolve().parents[1]
RUN_CASES = [sys.executable, "-B", str(TESTS / "tiers/run_cases.py")]


@dataclasses.dataclass(frozen=True)
class Test:
    name: str
    folder: str
    command: list[str]
    properties: list[str]  # for ctest: name, value, name, value
    gtest_case: str = ""
    # A program or folder whose cases cannot be listed. The command then shows the reason.
    is_unlisted: bool = False

    @property
    def default_row(self) -> str:
        """Cases of GoogleTest are many and short, so a suite shares one row of the manifest."""
        return self.name.rpartition(".")[0] if self.gtest_case else self.name


def cached_lines(command: list[str], folder: str, inputs: list[Path], cache: Path) -> list[str]:
    """The command's output, or nothing if it fails. It runs again when an input changes."""
    try:
        key = json.dumps([command, [path.stat().st_mtime_ns for path in inputs]])
        if cache.exists() and (lines := cache.read_text().splitlines())[:1] == [key]:
            return lines[1:]
        output = subprocess.run(command, cwd=folder, check=True, capture_output=True, text=True,
                                errors="replace").stdout
    except (OSError, subprocess.CalledProcessError):
        return []
    replace_file(cache, f"{key}\n{output}")
    return output.splitlines()


def replace_file(file: Path, text: str) -> None:
    """Another ctest may be reading it."""
    unfinished = file.with_name(f"{file.name}.{os.getpid()}")
    unfinished.write_text(text)
    unfinished.replace(file)


def gtest_cases(program: Test, cache: Path) -> Iterator[Test]:
    # Some programs have a case for each scenario or golden script.
    data = [folder for top in (TESTS.parent / "scenarios", TESTS / "scenarios", TESTS / "golden")
            for folder in sorted(top.glob("**"))]
    suite = ""
    for line in cached_lines([*program.command, "--gtest_list_tests"], program.folder,
                             [Path(program.command[0]), *data], cache):
        word = line.partition("#")[0].strip()
        if not line.startswith(" "):
            suite = word
            continue
        case = suite + word
        yield dataclasses.replace(program, name=f"{program.name}.{case}", gtest_case=case,
                                  command=[*program.command, f"--gtest_filter={case}"])


def python_cases(listing: Test, cache: Path) -> Iterator[Test]:
    sources = sorted(Path(listing.folder).rglob("*.py"))
    for case in cached_lines(listing.command, listing.folder, sources, cache):
        module, kind, method = case.split(".")
        name = [listing.name, module.removesuffix("_test"), kind, method.removeprefix("test_")]
        yield dataclasses.replace(listing, name=".".join(name), command=[*RUN_CASES, case])


def tests_of(build: Path) -> Iterator[Test]:
    """tiers.cmake describes the file that this reads."""
    home = build / "tests/tiers"
    for line in (home / "declared.tsv").read_text().splitlines():
        kind, name, folder, *words = line.split("\t")
        end = words.index("PROPERTIES")
        declared = Test(name, folder, words[:end], words[end + 1:])
        cache = home / f"{name}.cases"
        if kind == "gtest":
            cases = list(gtest_cases(declared, cache))
        elif kind == "python":
            declared = dataclasses.replace(declared, command=[*RUN_CASES, "--list", *words[:end]])
            cases = list(python_cases(declared, cache))
        else:
            cases = [declared]
        yield from cases or [dataclasses.replace(declared, is_unlisted=True)]
