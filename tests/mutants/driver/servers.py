# SPDX-License-Identifier: Apache-2.0
"""Measures the soak and the scenarios on wrong Rafts that run as unmodified servers."""
import collections
import dataclasses
import functools
import hashlib
import json
import subprocess
import tempfile
from pathlib import Path

from . import motifs
from .mutant import ROOT, GalleryError

PROGRAM = "raft_server"
KIND = ROOT / "tests/servers/raft_server/raft_server.yaml"
HALVES = ("tuning", "held_out")
# The values of --wire, each with its title and its options for the kind.
MODES = {"on": ("with decoding", []), "off": ("without decoding", ["WIRE=off"])}
HARNESS_ERROR = 3  # the last exit code with which a soak may have run seeds


def half_of(mutant):
    """The name alone decides, so a new mutant moves no other one."""
    return HALVES[hashlib.sha256(mutant.name.encode()).digest()[0] % 2]


@dataclasses.dataclass
class Hunt:
    """The soak of one mutant, up to the seed that caught it."""
    seeds: int = 0
    catch: dict = None  # the line `soaked` of that seed
    # Counts the earlier seeds that neither passed nor caught it, by their verdict.
    others: collections.Counter = dataclasses.field(default_factory=collections.Counter)

    def cells(self):
        notes = [f"{verdict}: {count}" for verdict, count in sorted(self.others.items())]
        if not self.catch:
            return [f"> {self.seeds}", "; ".join(notes)]
        found = "{} (seed {seed}, {motif})".format(", ".join(self.catch["rules"]), **self.catch)
        return [self.seeds, "; ".join([found, *notes])]


class Soaks:
    """Soaks in one mode. `correct` is the folder of the unmodified programs."""

    def __init__(self, correct, kind_options):
        self.correct = correct
        self.kind_options = kind_options

    def hunt(self, programs, seeds):
        """Only a failure counts, and only if the correct server passes the same seed."""
        hunt = Hunt()
        while hunt.seeds < len(seeds) and not hunt.catch:
            for run in self._soak(programs, seeds[hunt.seeds:]):
                hunt.seeds += 1
                verdict = run["verdict"]
                if verdict == "fail":
                    control = self._control(run["seed"])
                    if control == "pass":
                        hunt.catch = run
                        break
                    verdict = f"seed {run['seed']} with the correct server is '{control}'"
                if verdict != "pass":
                    hunt.others[verdict] += 1
        return hunt

    @functools.cache
    def _control(self, seed):
        return self._soak(self.correct, [seed])[0]["verdict"]

    def scenario_outcome(self, programs, file):
        """The verdict and the rules. A failure counts unless the correct server fails too."""
        run = self._play(programs, file)[-1]
        verdict = run.get("verdict", "error")
        if verdict == "fail":
            control = self._play(self.correct, file, "--seed", str(run["seed"]))[-1]
            if control.get("verdict") == "fail":
                return "fails without the mutant too", run["rules"]
        return verdict, run["rules"]

    def applies(self, file):
        return bool(self._play(self.correct, file, "--seed", "1"))

    def _kind(self, programs):
        program = str(programs / PROGRAM).replace(" ", "\\ ")
        return " ".join([f"{KIND}:{program}", *self.kind_options])

    @functools.cache
    def _play(self, programs, file, *flags):
        with tempfile.TemporaryDirectory(prefix="squall-gallery-") as out:
            done = subprocess.run(
                [self.correct / "squall", "run", "--simulate", file, "--kind", self._kind(programs),
                 "--json", "--out", out, *flags], capture_output=True, text=True)
        lines = map(json.loads, done.stdout.splitlines())
        return [line for line in lines if line["event"] == "result"]

    def _soak(self, programs, seeds):
        """The runs up to the first one that stops the soak. One job keeps them in order."""
        kind = self._kind(programs)
        with tempfile.TemporaryDirectory(prefix="squall-gallery-") as out:
            done = subprocess.run(
                [self.correct / "squall", "soak", "--simulate", "--kind", kind, "--json",
                 "--seeds", f"{seeds[0]}..{seeds[-1]}", "--jobs", "1", "--no-shrink",
                 "--out", out], capture_output=True, text=True)
            lines = map(json.loads, done.stdout.splitlines())
            runs = [line for line in lines if line["event"] == "soaked"]
            for run in runs:
                if run["verdict"] == "fail":
                    run["motif"] = motifs.motif_at_failure(Path(run["folder"]))
        if not runs or not 0 <= done.returncode <= HARNESS_ERROR:
            raise GalleryError(f"the soak ended with {done.returncode}: {done.stderr.strip()}")
        return runs


def row(cells):
    return "| " + " | ".join(map(str, cells)) + " |"


def heading(modes):
    heads = ["mutant", "half"]
    for mode in modes:
        heads += [f"seeds {MODES[mode][0]}", "rules"]
    return f"{row(heads)}\n{row(['---'] * len(heads))}"


def shares(results, modes):
    """`results` has a pair for each mutant: it, and its hunts by mode."""
    for mode in modes:
        for half in (*HALVES, None):
            hunts = [by_mode[mode] for mutant, by_mode in results
                     if half in (None, half_of(mutant))]
            caught = sum(bool(hunt.catch) for hunt in hunts)
            if hunts:
                yield (f"{half or 'all'}, {MODES[mode][0]}: {caught} of {len(hunts)} caught "
                       f"({100 * caught // len(hunts)}%)")
