# SPDX-License-Identifier: Apache-2.0
"""Sets the CPU time of each motif of the soak against the mutants that it catches."""
import collections
import itertools
import json
import subprocess
import tempfile
import time
from pathlib import Path

import yaml

FRAME = "(start and finish)"


class Follower:
    """Knows the motif in force, from the events of a run. A motif names its first step."""

    def __init__(self, run):
        steps = yaml.safe_load((run / "scenario.yaml").read_text())["steps"]
        self.names, is_in_opening = set(), False
        for step in steps:
            if "name" in step and not is_in_opening:
                self.names.add(step["name"])
            is_in_opening = step["clients"] == "pause" if "clients" in step else is_in_opening
        self.motif = FRAME

    def begins_motif(self, event):
        name = event.get("text", "").partition(":")[0]
        if begins := event["event"] == "step" and name in self.names:
            self.motif = name.replace(" ", "_")
        return begins


def _events(log):
    with open(log) as lines:
        yield from map(json.loads, lines)


def motif_at_failure(run):
    """The one in force at the first violation. Damage that shows late counts for a later motif."""
    def time_of(file, line):
        return next(itertools.islice(_events(run / file), line - 1, None))["mono_us"]

    checks = json.loads((run / "result.json").read_text())["checks"]
    cited = [[time_of(**line) for line in check["lines"] if (run / line["file"]).exists()]
             for check in checks if check["verdict"] == "fail"]
    failed_at = min((max(times) for times in cited if times), default=float("inf"))
    follower = Follower(run)
    for event in _events(run / "faults.jsonl"):
        if event["mono_us"] <= failed_at:
            follower.begins_motif(event)
    return follower.motif


def costs(squall, kind, seeds):
    """By motif, its draws and seconds. A simulation keeps one core busy, so on an idle machine the
    time between two of its events is CPU time."""
    draws, seconds = collections.Counter({FRAME: len(seeds)}), collections.Counter()
    with tempfile.TemporaryDirectory(prefix="squall-gallery-") as out:
        subprocess.run([squall, "soak", "--simulate", "--kind", kind, "--jobs", "1", "--no-shrink",
                        "--seeds", f"{seeds[0]}..{seeds[-1]}", "--keep-going", "--keep", "always",
                        "--out", out], capture_output=True)
        for run in list(Path(out).glob("soak/*Z-*")):
            follower, since = Follower(run), time.monotonic()
            with subprocess.Popen([squall, "run", "--simulate", "--json", "--keep", "never",
                                   "--out", out, run / "scenario.yaml"], stdout=subprocess.PIPE,
                                  stderr=subprocess.DEVNULL) as replay:
                for event in map(json.loads, replay.stdout):
                    now = time.monotonic()
                    seconds[follower.motif] += now - since
                    since = now
                    if follower.begins_motif(event):
                        draws[follower.motif] += 1
                    elif event["event"] == "finishing":
                        follower.motif = FRAME
    return draws, seconds


def table(draws, seconds, caught):
    """`caught` has the names of the mutants, by motif."""
    yield "| motif | draws | seconds each | share of the time | catches |\n|---|--:|--:|--:|---|"
    for motif in sorted({*seconds, *caught}, key=lambda one: (-seconds[one], one)):
        each = f"{seconds[motif] / draws[motif]:.2f}" if draws[motif] else ""
        yield (f"| {motif} | {draws[motif]} | {each} | {seconds[motif] / seconds.total():.1%} "
               f"| {', '.join(caught.get(motif, []))} |")
