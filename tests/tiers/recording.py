# SPDX-License-Identifier: Apache-2.0
"""Compares the manifest with the tests of a build, and updates it from the times of a run."""
import collections
import dataclasses
import os
from collections.abc import Iterator

import manifest
from discovery import Test
from manifest import Row, Rows

MIN_SECONDS = 0.01  # 0 means that nobody has measured the row


def cases_by_row(tests: list[Test], rows: Rows) -> dict[str, list[str]]:
    found = collections.defaultdict(list)
    for test in tests:
        if not test.is_unlisted:
            row = manifest.row_of(test.name, rows)
            found[row.name if row else test.default_row].append(test.name)
    return dict(found)


def obsolete(tests: list[Test], rows: Rows) -> set[str]:
    """Nothing is known about the cases of a program that is not built."""
    unlisted = tuple(test.name + "." for test in tests if test.is_unlisted)
    return {name for name in rows.keys() - cases_by_row(tests, rows).keys()
            if not name.startswith(unlisted)}


def mismatches(tests: list[Test], rows: Rows) -> Iterator[str]:
    for name, cases in cases_by_row(tests, rows).items():
        if name not in rows:
            yield f"{name} has no row"
        elif len(cases) != rows[name].cases:
            yield f"{name} has {len(cases)} cases, but the cost of {rows[name].cases} is recorded"
    yield from (f"{name} is no test" for name in sorted(obsolete(tests, rows)))


def nearest(name: str, rows: Rows) -> Row:
    return max(rows.values(), key=lambda row: len(os.path.commonprefix([name, row.name])))


def is_noise(recorded: float, measured: float) -> bool:
    return recorded > 0 and abs(measured - recorded) <= 0.2 + recorded / 3


def updated(tests: list[Test], rows: Rows, seconds: dict[str, float | None]) -> Rows:
    """`seconds` has the tests that passed, and None for those that skipped."""
    result = {name: rows[name] for name in rows.keys() - obsolete(tests, rows)}
    for name, cases in cases_by_row(tests, rows).items():
        if not all(case in seconds for case in cases):
            continue
        times = [seconds[case] for case in cases]
        ran = [time for time in times if time is not None]
        measured = max(round(sum(ran), 2), MIN_SECONDS) if ran else 0
        old = rows.get(name)
        if old and old.cases == len(cases) and (None in times or is_noise(old.seconds, measured)):
            continue
        result[name] = dataclasses.replace(old or nearest(name, rows), name=name, cases=len(cases),
                                           seconds=measured)
    return result
