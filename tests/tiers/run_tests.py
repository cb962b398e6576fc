# SPDX-License-Identifier: Apache-2.0
"""`squall test`: runs a tier or its parts with ctest. CONTRIBUTING.md describes them."""
import argparse
import contextlib
import json
import math
import os
import signal
import subprocess
import sys
import time
from pathlib import Path
from xml.etree import ElementTree

import checkout
import parts
import results
from journal import Journal
from results import Results

HARNESS_ERROR, USAGE, TESTS_FAILED = 3, 4, 8  # the last is ctest's code
# A test in real time takes one of ctest's slots, and any other those of a whole core.
SLOTS_PER_CORE = 3
# ctest takes a stop time that has just passed for that of tomorrow.
MIN_SECONDS_TO_START = 2


def usable_cores() -> int:
    """A container may be limited to fewer cores than the machine has."""
    cores = len(os.sched_getaffinity(0))
    with contextlib.suppress(OSError, ValueError):
        quota, period = map(int, Path("/sys/fs/cgroup/cpu.max").read_text().split())
        return max(1, min(quota // period, cores))
    return cores


class Runner:
    def __init__(self, build: Path, user_words: list[str]) -> None:
        self.build = build
        self.user_words = user_words
        self.stop_at = float(os.environ.pop("SQUALL_STOP_AT", math.inf))
        self.results = Results()
        self.exit_code = 0

    def tests_due(self, ctest: list[str]) -> dict[str, float]:
        listing = json.loads(subprocess.check_output([*ctest, "--show-only=json-v1"]))
        return {test["name"]: float(one["value"]) for test in listing["tests"]
                for one in test["properties"] if one["name"] == "TIMEOUT"}

    def run_ctest(self, selection: list[str], variables: dict[str, str]) -> Results:
        report = self.build / "Testing/results.xml"
        report.unlink(missing_ok=True)
        ctest = ["ctest", "--test-dir", str(self.build), *selection]
        words = ["--progress", "--output-on-failure", "--no-label-summary", "--output-junit",
                 str(report), "--test-output-truncation", "head"]
        if not any(word.startswith(("-j", "--parallel")) for word in self.user_words):
            # The extra slot lets a test in real time run beside those that use all cores.
            words.append(f"-j{usable_cores() * SLOTS_PER_CORE + 1}")
            variables = {**variables, "SQUALL_SLOTS_PER_CORE": str(SLOTS_PER_CORE)}
        due = {}
        if self.stop_at < math.inf:
            due = self.tests_due(ctest + self.user_words)
            if self.stop_at < time.time() + MIN_SECONDS_TO_START:
                return Results(left_out=sorted(due))
            words += ["--stop-time", time.strftime("%H:%M:%S", time.localtime(self.stop_at))]
        sys.stdout.flush()
        code = subprocess.call(ctest + words + self.user_words, env=os.environ | variables)
        ran = results.read(ElementTree.parse(report).getroot(), due) if report.exists() else None
        # The tests that the stop time has ended are no failures, though ctest counts them so.
        if not (ran and ran.left_out and code == TESTS_FAILED):
            self.exit_code = self.exit_code or (code if code >= 0 else 128 - code)
        if code not in (0, TESTS_FAILED):
            sys.exit(self.exit_code)  # ctest has not come to its end, so the part has not either
        return ran or Results()

    def run_selection(self, selection: list[str]) -> None:
        self.results.add(self.run_ctest([*selection, "--no-tests=error"], {}))

    def run_part(self, part: str, journal: Journal) -> str:
        """Returns a line about it."""
        began = time.monotonic()
        ended = journal.begin()
        print(f"Part {part} goes on after the {len(ended)} tests that have already ended." if ended
              else f"Part {part} begins.")
        excluded = journal.folder / "excluded"
        excluded.write_text("".join(f"{name}\n" for name in ended))
        ran = self.run_ctest(["-C", "all", "-L", f"^part_{part}$", "--exclude-from-file",
                              str(excluded), f"--no-tests={'ignore' if ended else 'error'}"],
                             {"SQUALL_JOURNAL": str(journal.ends)})
        ran.failed |= {name: "It failed before the interruption. Run it alone to see why."
                       for name, is_good in ended.items() if not is_good}
        self.results.add(ran)
        has_run_any = bool(ended or ran.passed or ran.skipped)
        if not ran.left_out:
            journal.finish(has_run_any and not ran.failed)
        minutes, seconds = divmod(round(time.monotonic() - began), 60)
        earlier = f", after {len(ended)} tests of an earlier run" if ended else ""
        return (f"Part {part} {journal.verdict() or 'was stopped'} in {minutes} min {seconds} s"
                f"{earlier}.")

    def run_parts(self, names: tuple[str, ...]) -> list[str]:
        """Leaves out those that have passed, unless all have."""
        source = f"{checkout.fingerprint()} {checkout.seed()}"
        journals = {part: Journal(self.build, part, source) for part in names}
        if all(journal.verdict() == "passed" for journal in journals.values()):
            for journal in journals.values():
                journal.clear()
        return [f"Part {part} has already passed on these sources." if journal.verdict() == "passed"
                else self.run_part(part, journal) for part, journal in journals.items()]


def chosen_parts(part: str | None) -> tuple[str, ...]:
    if part is None:
        return parts.PARTS
    if part == "slice":
        chosen = parts.slice_after(checkout.commit_times())
        print(f"The slice of this commit is part {' and part '.join(chosen)}.")
        return chosen
    if part not in parts.PARTS:
        print(f"squall: there is no part '{part}'. Name one of {', '.join(parts.PARTS)}, or slice.",
              file=sys.stderr)
        sys.exit(USAGE)
    return (part,)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("build", type=Path)
    parser.add_argument("--all", action="store_true")
    parser.add_argument("--part")
    parser.add_argument("--ctest", action="append", default=[], metavar="WORD")
    options = parser.parse_args()
    runner = Runner(options.build, options.ctest)
    lines = []
    if not options.all and options.part is None:
        runner.run_selection([])
    else:
        names = chosen_parts(options.part)
        seed = f"The random tests of the tier all use {checkout.SEED}={checkout.seed()}."
        print(seed)
        if options.ctest:  # some tests of a part say nothing about the whole
            runner.run_selection(["-C", "all", "-L", f"^part_({'|'.join(names)})$"])
        else:
            lines = runner.run_parts(names)
        lines += [seed] * bool(runner.results.failed)
    if lines or runner.results != Results():
        # Off a terminal, ctest prints two lines for each test, among which a failure gets lost.
        print("", *lines, *results.summary(runner.results, not sys.stdout.isatty()), sep="\n")
    return runner.exit_code or TESTS_FAILED * bool(runner.results.failed)


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    signal.signal(signal.SIGPIPE, signal.SIG_DFL)
    try:
        sys.exit(main())
    except (OSError, subprocess.CalledProcessError) as error:
        print(f"squall: cannot run the tests: {error}", file=sys.stderr)
        sys.exit(HARNESS_ERROR)
