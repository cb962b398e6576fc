# SPDX-License-Identifier: Apache-2.0
"""usage: run_cases.py [--list] MODULE[.CLASS[.CASE]]...

Like `python3 -m unittest`, but exits with ctest's skip code if a case or a part of one is skipped.
"""
import os
import pathlib
import sys
import unittest
from collections.abc import Iterator

SKIPPED = 77


def ids_in(suite: unittest.TestSuite) -> Iterator[str]:
    for test in suite:
        yield from ids_in(test) if isinstance(test, unittest.TestSuite) else [test.id()]


def main() -> int | str:
    sys.path[:1] = [os.getcwd(), str(pathlib.Path(__file__).resolve().parents[1] / "kinds")]
    loader = unittest.TestLoader()
    suite = loader.loadTestsFromNames([word for word in sys.argv[1:] if word != "--list"])
    if loader.errors or suite.countTestCases() == 0:
        return "\n".join(map(str, loader.errors)) or "there is no such case"
    if "--list" in sys.argv:
        # A module also has the cases of the classes that it imports.
        print(*dict.fromkeys(ids_in(suite)), sep="\n")
        return 0
    result = unittest.TextTestRunner(verbosity=2).run(suite)
    if not result.wasSuccessful():
        return 1
    for _, cause in result.skipped:
        print("SKIPPED:", cause)
    return SKIPPED if result.skipped else 0


sys.exit(main())
