# SPDX-License-Identifier: Apache-2.0
"""Runs one scenario with one squall, judged by all checks or by some of them."""
import dataclasses
import enum
import functools
import json
import re
import subprocess
import tempfile
import time
from pathlib import Path

import yaml

from .mutant import ROOT, GalleryError

SCENARIOS = ROOT / "scenarios"
HISTORY_CHECKS = ["linearizable", "no_stale_read", "monotonic_sessions"]
CLIENT_CONDITIONS = {"acknowledged", "gap", "latency"}
# How squall words an unmet expectation of a clerk's operation, or of one of these conditions.
CLIENT_TEXT = re.compile(r"Expected: (\w+ (gets|puts|appends) |[^.]* acknowledged "
                         r"|the longest time without an answer|\S+% of the operations)")


class Judges(enum.Enum):
    ALL = "all checks"
    HARM = "without conformance"
    CLIENTS = "clients alone"


@dataclasses.dataclass
class Outcome:
    verdict: str  # pass, fail or unknown
    failures: dict  # check -> its message and the sentences of the log lines that it cites
    seed: int
    seconds: float  # of wall time


def scenario_file(name):
    return SCENARIOS / f"{name}.yaml"


def file_of(scenario: str) -> str:
    """A combination has no file of its own."""
    with_parts = f"{scenario.rpartition('/')[0]}.yaml"
    return with_parts if (ROOT / "scenarios" / with_parts).is_file() else f"{scenario}.yaml"


def claims():
    """Maps each shipped scenario to the mutants of its line '# Fails with:'."""
    found = {}
    for path in sorted(SCENARIOS.rglob("*.yaml")):
        name = str(path.relative_to(SCENARIOS).with_suffix(""))
        if re.search("# Fails with the (plant|bug): ", path.read_text()):  # of tests/servers
            continue
        if not name.startswith(("soak/", "servers/")):  # grammars, and those for other kinds
            for line in re.findall(r"^# Fails with: (.*)", path.read_text(), re.M) or [""]:
                mutants, _, combination = line.partition(", in ")  # of a file with parts
                scenario = f"{name}/{combination}" if combination else name
                found.setdefault(scenario, []).extend(re.findall(r"\w+", mutants))
    return found


class Bench:
    """Runs scenarios in one cluster. `correct` is the folder of the unmodified programs."""

    def __init__(self, correct, simulate):
        self.correct = correct
        self.simulate = simulate

    def run(self, programs, name, judges, seed):
        scenario = self._variant(name, judges)
        with tempfile.TemporaryDirectory(prefix="squall-gallery-") as out:
            file = Path(out, "variant.yaml")
            file.write_text(yaml.safe_dump(scenario, sort_keys=False, width=1 << 20))
            start = time.monotonic()
            folder = _play(programs, file, seed, self.simulate, out)
            seconds = time.monotonic() - start
            result = json.loads((folder / "result.json").read_text())
            failures = {check["name"]: [check["message"]] + _cited(folder, check)
                        for check in result["checks"] if check["verdict"] == "fail"}
            if judges is Judges.CLIENTS:
                failures = _seen_by_clients(failures)
        return Outcome(result["verdict"], failures, seed, seconds)

    @functools.cache
    def control(self, name, judges, seed):
        """The same run with the unmodified node. A catch counts only if this one does not fail."""
        return self.run(self.correct, name, judges, seed)

    @functools.cache
    def _as_run(self, name):
        """The scenario with its includes and variables resolved, as a run's folder has it. Also
        the checks that are suspended in it: asking for one by name would make the run unknown."""
        with tempfile.TemporaryDirectory(prefix="squall-gallery-") as out:
            folder = _play(self.correct, scenario_file(name), 1, True, out)
            ledger = json.loads((folder / "result.json").read_text())["ledger"]
            suspended = {one["rule"].split(".")[0] for one in ledger if one["state"] == "suspended"}
            suspended -= {one["rule"].split(".")[0] for one in ledger if one["judged"]}
            return yaml.safe_load((folder / "scenario.yaml").read_text()), suspended

    def _variant(self, name, judges):
        resolved, suspended = self._as_run(name)
        scenario = dict(resolved)
        if judges is Judges.HARM:
            # A scenario leaves out the checks that a correct node could not meet in it.
            chosen = check_names() if scenario["checks"] == "all" else scenario["checks"]
            scenario["checks"] = [one for one in chosen if one not in {"conformance", *suspended}]
        if judges is Judges.CLIENTS:
            scenario["checks"] = HISTORY_CHECKS
            scenario["steps"] = _without_inside_views(scenario["steps"])
        return scenario


@functools.cache
def check_names():
    """The checks that a scenario can select."""
    source = (ROOT / "orchestrator/catalog/check_traits.h").read_text()
    return re.findall(r'"([a-z_]+)", about::\w+}', source)


def _play(programs, file, seed, simulate, out):
    command = [programs / "squall", "run", file, "--seed", str(seed), "--out", out, "--no-color"]
    done = subprocess.run(command + ["--simulate"] * simulate, capture_output=True, text=True)
    if done.returncode not in (0, 1, 2):
        raise GalleryError(f"{command[0]} ended with {done.returncode}: {done.stderr.strip()}")
    return Path(out, "latest")


def _without_inside_views(steps):
    """Drops each `expect` that looks into a node: it would stop the run before a client suffers."""
    return [step for step in steps
            if "expect" not in step or CLIENT_CONDITIONS & step["expect"].keys()]


def _seen_by_clients(failures):
    """Keeps wrong answers, and unmet expectations of a client's step: answers that never came."""
    seen = {check: failures[check] for check in HISTORY_CHECKS if check in failures}
    if "expectations" in failures and CLIENT_TEXT.search(failures["expectations"][0]):
        seen["expectations"] = failures["expectations"]
    return seen


def _cited(folder, check):
    """The log lines on which a failure rests, each as its place and its sentence."""
    cited = []
    for place in check["lines"]:
        if place["file"].startswith("nodes/"):
            line = (folder / place["file"]).read_text().splitlines()[place["line"] - 1]
            cited.append(f"{place['file']}:{place['line']}  {json.loads(line).get('msg', '')}")
    return cited
