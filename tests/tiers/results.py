# SPDX-License-Identifier: Apache-2.0
"""Reads ctest's JUnit report, and sums up a run."""
import dataclasses
import re
import textwrap
from collections import defaultdict
from collections.abc import Iterator
from xml.etree import ElementTree

# Without this line, the exit code of a skip may be that of a program that has failed.
CAUSE = re.compile(r"(?m)^SKIPPED: +(\S.*)$")
MAX_NAMES = 2
LAST_LINES = 30


@dataclasses.dataclass
class Results:
    passed: int = 0
    failed: dict[str, str] = dataclasses.field(default_factory=dict)  # with their output
    skipped: dict[str, str] = dataclasses.field(default_factory=dict)  # with their cause
    left_out: list[str] = dataclasses.field(default_factory=list)

    def add(self, other: "Results") -> None:
        self.passed += other.passed
        self.failed |= other.failed
        self.skipped |= other.skipped
        self.left_out += other.left_out


def read(report: ElementTree.Element, due: dict[str, float]) -> Results:
    """`due` is for a run with a stop time: all of its tests, each with its own timeout."""
    results = Results()
    ended = set()
    for case in report.iter("testcase"):
        name, output = case.attrib["name"], case.findtext("system-out", "")
        end = case.find("*[@message]")
        how = "" if end is None else end.attrib["message"]
        was_stopped = how == "Timeout" and float(case.attrib["time"]) < due.get(name, 0)
        if was_stopped:
            continue
        ended.add(name)
        if case.get("status") == "run":
            results.passed += 1
        elif how.startswith("SKIP_") and (stated := CAUSE.search(output)):
            results.skipped[name] = stated[1]
        elif how.startswith("SKIP_"):
            results.failed[name] = f"{output}\nIt has skipped without a line `SKIPPED: the cause`."
        else:
            results.failed[name] = output
    results.left_out = sorted(due.keys() - ended)
    return results


def skips_by_cause(results: Results) -> Iterator[str]:
    skips = defaultdict(list)
    for name, cause in results.skipped.items():
        skips[cause].append(name)
    for cause, names in sorted(skips.items(), key=lambda item: (-len(item[1]), item[0])):
        yield from textwrap.wrap(cause, 100, initial_indent=f"{len(names):5}  ",
                                 subsequent_indent=" " * 7, break_on_hyphens=False)
        yield from (" " * 9 + name for name in names[:MAX_NAMES])
        yield from [" " * 9 + "..."] * (len(names) > MAX_NAMES)


def summary(results: Results, repeats_output: bool) -> Iterator[str]:
    if results.skipped:
        yield "Skipped, by cause:"
        yield from skips_by_cause(results)
    if results.left_out:
        yield f"The time ran out, so these were stopped or left out ({len(results.left_out)}):"
        yield from (f"  {name}" for name in results.left_out)
    for name, output in results.failed.items():
        yield f"Failed: {name}"
        if repeats_output:
            yield from (f"    {line}" for line in output.splitlines()[-LAST_LINES:])
    yield f"{results.passed} passed, {len(results.failed)} failed, {len(results.skipped)} skipped"
