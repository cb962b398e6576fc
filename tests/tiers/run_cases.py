# SPDX-License-Identifier: Apache-2.0
"""usage: run_cases.py [--list] MODULE[.CLASS[.CASE]]...

Like `python3 -m unittest`, but exits with ctest's skip code if a case or a part of one is skipped.
--list prints each case with its tier and its load.
"""
import inspect
import os
import pathlib
import sys
import unittest
from collections.abc import Iterator

SKIPPED = 77


def cases_in(suite: unittest.TestSuite) -> Iterator[unittest.TestCase]:
    for test in suite:
        yield from cases_in(test) if isinstance(test, unittest.TestSuite) else [test]


def mark_of(case: unittest.TestCase, key: str) -> str:
    """The nearest value of kit.mark(): a class overrides what it inherits, also on methods."""
    method = case.id().rpartition(".")[2]
    for owner in type(case).__mro__:
        for marked in vars(owner).get(method), owner:
            if value := getattr(marked, "__dict__", {}).get(f"squall_{key}"):
                return str(value)
    return ""


def never_runs(case: unittest.TestCase) -> bool:
    """unittest would only create the coroutine or generator, and call that a pass."""
    method = getattr(case, case.id().rpartition(".")[2])
    is_awaited = isinstance(case, unittest.IsolatedAsyncioTestCase)
    return (inspect.isgeneratorfunction(method) or inspect.isasyncgenfunction(method)
            or (inspect.iscoroutinefunction(method) and not is_awaited))


def fail_on_early_exit() -> None:
    """A child that a case has forked may still exit as it likes."""
    own, real_exit = os.getpid(), os._exit
    setattr(os, "_exit", lambda code: real_exit(1 if os.getpid() == own else code))


def main() -> int | str:
    sys.path[:1] = [os.getcwd(), str(pathlib.Path(__file__).resolve().parents[1] / "kinds")]
    loader = unittest.TestLoader()
    suite = loader.loadTestsFromNames([word for word in sys.argv[1:] if word != "--list"])
    if loader.errors or suite.countTestCases() == 0:
        return "\n".join(map(str, loader.errors)) or "there is no such case"
    if "--list" in sys.argv:
        # A module also has the cases of the classes that it imports.
        for name, case in {case.id(): case for case in cases_in(suite)}.items():
            print(name, mark_of(case, "tier"), mark_of(case, "load"), sep="\t")
        return 0
    if idle := [case.id() for case in cases_in(suite) if never_runs(case)]:
        return f"unittest does not run the body of a coroutine or generator: {', '.join(idle)}"
    fail_on_early_exit()
    result = unittest.TextTestRunner(verbosity=2).run(suite)
    if not result.wasSuccessful():
        return 1
    for _, cause in result.skipped:
        print("SKIPPED:", cause)
    return SKIPPED if result.skipped else 0


sys.exit(main())
