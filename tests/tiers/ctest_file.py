# SPDX-License-Identifier: Apache-2.0
"""Prints the CMake code that gives ctest the tests of a build."""
import argparse
import dataclasses
import hashlib
import itertools
import os
import zlib
from collections.abc import Iterator
from pathlib import Path

import checkout
import discovery
import parts
from discovery import Test

SKIPPED = 77
# The share of a core that ctest reserves for a test. CONTRIBUTING.md explains the loads.
CORES = {"computes": 1.0, "busy": 1 / 3, "waits": 1 / 3, "alone": 1.0}
NOTE_END = Path(__file__).resolve().with_name("note_end")


@dataclasses.dataclass(frozen=True)
class Settings:
    slots_per_core: int = 1
    is_sanitized: bool = False
    seed: int = 1
    journal: str = ""  # the file in which each test notes its end


def in_one_process(tests: list[Test]) -> Iterator[Test]:
    """Under ASan a program needs half a second to start, longer than most of its cases take."""
    def program_of(test: Test) -> str:
        return test.name.partition(".")[0] if test.gtest_case and test.tier == "quick" else ""

    for program, group in itertools.groupby(sorted(tests, key=program_of), program_of):
        members = list(group)
        if not program:
            yield from members
            continue
        cases = ":".join(test.gtest_case for test in members)
        command = [members[0].command[0], f"--gtest_filter={cases}", "--gtest_brief=1"]
        load = max((test.load for test in members), key=discovery.LOADS.index)
        yield dataclasses.replace(members[0], name=program, command=command, load=load)


def in_order(tests: list[Test], seed: int) -> list[Test]:
    """ctest keeps this order until it has measured the tests in this build folder.

    Those that are likely to be long come first. The tier `all` is also shuffled, so that a slice
    that runs out of time does not always leave out the same tests."""
    def place(test: Test) -> tuple[object, ...]:
        if test.tier == "all":
            return test.load != "busy", 0, hashlib.sha256(f"{seed} {test.name}".encode()).digest()
        is_short = bool(test.gtest_case) or test.name.startswith("scenario.simulated.")
        return test.load != "busy", 1, test.tier == "quick", is_short

    return sorted(tests, key=place)


def seconds_until_it_hangs(test: Test, settings: Settings) -> int:
    if test.part or settings.is_sanitized:
        return 7200
    return 1800 if test.tier == "all" else 600


def quoted(words: list[str]) -> str:
    return " ".join(f"[==[{word}]==]" for word in words)


def entry(test: Test, settings: Settings) -> str:
    is_in_real_time = test.load != "computes"
    properties = {
        "WORKING_DIRECTORY": test.working_directory,
        "LABELS": f"{test.tier};{test.folder};part_{parts.part_of(test)}",
        "PROCESSORS": max(1, round(CORES[test.load] * settings.slots_per_core)),
        "RUN_SERIAL": test.load == "alone" or (settings.is_sanitized and is_in_real_time),
        "TIMEOUT": seconds_until_it_hangs(test, settings),
        "SKIP_RETURN_CODE": SKIPPED,
    }
    if test.load == "busy":
        properties["RESOURCE_LOCK"] = "busy"
    if test.load == "waits":
        # ctest prefers a test that fits the free slots, so without a limit these would take all.
        lanes = len(os.sched_getaffinity(0)) + 1
        properties["RESOURCE_LOCK"] = f"waits_{zlib.crc32(test.name.encode()) % lanes}"
    if test.after:
        properties["DEPENDS"] = test.after
    command = test.command
    if test.tier == "all":
        properties["ENVIRONMENT"] = f"{checkout.SEED}={settings.seed}"
        command = [word.replace("{seed}", str(settings.seed)) for word in command]
    if not is_in_real_time:  # a cluster in real time misses its deadlines if it waits for a core
        command = ["nice", *command]
    if settings.journal:
        command = [str(NOTE_END), settings.journal, test.name, *command]
    words = [str(word) for pair in properties.items() for word in pair]
    return (f"add_test({quoted([test.name, *command])})\n"
            f"set_tests_properties({quoted([test.name])} PROPERTIES {quoted(words)})")


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--configuration", default="", help="of ctest: 'all' adds that tier")
    parser.add_argument("--sanitizers", default="")
    options = parser.parse_args()
    tests = [test for test in discovery.tests_of(options.build)
             if test.tier != "all" or options.configuration.lower() == "all"]
    if "address" in options.sanitizers:
        tests = list(in_one_process(tests))
    settings = Settings(int(os.environ.get("SQUALL_SLOTS_PER_CORE", "1")), bool(options.sanitizers),
                        checkout.seed(), os.environ.get("SQUALL_JOURNAL", ""))
    for test in in_order(tests, settings.seed):
        print(entry(test, settings))


if __name__ == "__main__":
    main()
