#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A correct Raft passes, whatever its design.

Draws legal setups of the server, and for each some scenarios of the program's suite that apply to
it, and simulates them. A draw is bad unless it passes, or only misses its points or premises.
Prints each bad draw with the command that repeats it, and then exits with 1.

With --setup it draws nothing, and shows the runs of that setup:

  draw.py --setup 'DESIGN=pipeline PEERS=gob BUG=forgets_vote' guide/one_vote_per_term
"""
import argparse
import collections
import concurrent.futures
import dataclasses
import hashlib
import json
import os
import pathlib
import random
import shlex
import shutil
import subprocess
import sys
import textwrap
from collections.abc import Iterator
from typing import Any

sys.dont_write_bytecode = True
import setups  # noqa: E402

GOOD = ("pass", "not reached")
OUTCOMES = (*GOOD, "fail", "other unknown", "question", "harness error")
BY_EXIT_CODE = {0: "pass", 1: "fail", 2: "other unknown", 4: "question"}
SUITE = [folder.name for folder in sorted((setups.ROOT / "scenarios").iterdir())
         if folder.is_dir() and folder.name not in ("servers", "soak")]


@dataclasses.dataclass
class Draw:
    setup: str
    scenario: str
    seed: int
    outcome: str
    why: str


def call(squall: str, folder: pathlib.Path, *words: str) -> "subprocess.CompletedProcess[str]":
    return subprocess.run([squall, *words, "--json", "--kind", "kind.yaml"], cwd=folder, text=True,
                          capture_output=True, check=False)


def applicable(squall: str, folder: pathlib.Path, scenarios: list[str]) -> list[str]:
    done = call(squall, folder, "validate", *scenarios)
    files = [line["file"] for line in map(json.loads, done.stdout.splitlines()) if line["valid"]]
    if not files:
        sys.exit(f"no scenario applies to {folder}/kind.yaml:\n{done.stdout[:500]}{done.stderr}")
    return files


def name_of(file: str) -> str:
    """As the command line takes it: a shipped scenario needs no path."""
    _, is_shipped, name = file.rpartition("/scenarios/")
    return name.removesuffix(".yaml") if is_shipped else file


def files_of(name: str) -> set[str]:
    """Where a scenario may be. A combination's path lies below that of its file."""
    parent = name.rpartition("/")[0]
    return {name, parent, parent + ".yaml"}


def summary(check: dict[str, Any]) -> str:
    return textwrap.shorten(check.get("message", ""), 300)


def why_not_passed(run: pathlib.Path) -> str:
    if not (run / "result.json").exists():
        return str(run)
    result = json.loads((run / "result.json").read_text())
    if "error" in result:
        return f"{result['error']}\n{run}"
    checks = result["checks"]
    return "".join(f"{' '.join(check.get('rules') or [check['name']])}: {summary(check)}\n"
                   for check in checks if check["verdict"] in ("fail", "unknown")) + str(run)


def simulate(squall: str, folder: pathlib.Path, setup: str, files: list[str],
             seed: int) -> Iterator[Draw]:
    """One command runs them all, because each command surveys the wire."""
    done = call(squall, folder, "run", "--simulate", "--jobs", "1", "--keep", "failed",
                "--seed", str(seed), *files)
    names = {name_of(file) for file in files}
    left = set(names)
    for line in map(json.loads, done.stdout.splitlines()):
        if line["event"] == "run_started":  # a result names its scenario only by the title
            name = next(name for name in map(name_of, shlex.split(line["run_again"]))
                        if names & files_of(name))
        elif line["event"] == "result":
            left -= files_of(name)
            outcome = BY_EXIT_CODE.get(line["exit_code"], "harness error")
            is_unknown = line.get("verdict") == "unknown"  # a harness error has no verdict
            if is_unknown and (line.get("not_reached") or line.get("skipped")):
                outcome = "not reached"
            why = "" if outcome in GOOD else why_not_passed(pathlib.Path(line["folder"]))
            yield Draw(setup, name, seed, outcome, why)
    for name in sorted(left):
        yield Draw(setup, name, seed, "question" if done.returncode == 4 else "harness error",
                   "\n".join(done.stderr.strip().splitlines()[-8:]))


def draw_batch(options: argparse.Namespace, first: int) -> list[Draw]:
    """The draws from number `first` on that share a setup."""
    label = f"{options.seed}-{first // options.per_setup}"
    dice = random.Random(label)
    setup = setups.draw(dice)
    folder = setups.write_kind(setup, options.out / label / "kind.yaml").parent
    # By a hash of each name, so that a new scenario changes few draws of a seed.
    files = sorted(applicable(options.squall, folder, options.scenarios or SUITE),
                   key=lambda file: hashlib.sha256(f"{label} {name_of(file)}".encode()).digest())
    count = min(options.per_setup, options.draws - first)
    draws = list(simulate(options.squall, folder, setup, files[:count], dice.randrange(1, 1000)))
    if all(draw.outcome in GOOD for draw in draws):
        shutil.rmtree(folder)
    return draws


def draw_all(options: argparse.Namespace) -> int:
    counts: collections.Counter[str] = collections.Counter()
    with concurrent.futures.ThreadPoolExecutor(options.jobs) as pool:
        for batch in pool.map(lambda first: draw_batch(options, first),
                              range(0, options.draws, options.per_setup)):
            for draw in batch:
                counts[draw.outcome] += 1
                if draw.outcome not in GOOD:
                    again = [sys.argv[0], "--squall", options.squall, "--seed", str(draw.seed),
                             "--setup", draw.setup, draw.scenario]
                    print(f"{draw.outcome}: {draw.scenario}", *draw.why.splitlines(),
                          shlex.join(again), sep="\n  ", flush=True)
    print(", ".join(f"{counts[outcome]} {outcome}" for outcome in OUTCOMES))
    return int(any(outcome not in GOOD for outcome in counts))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__,
                                     formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("scenarios", nargs="*", help="files or folders. Default: the whole suite")
    parser.add_argument("--squall",
                        default=os.environ.get("SQUALL", setups.ROOT / "build/bin/squall"))
    parser.add_argument("--draws", type=int, default=100, help="runs in all")
    parser.add_argument("--per-setup", type=int, default=4, help="scenarios for each setup")
    parser.add_argument("--seed", type=int, default=1)
    parser.add_argument("--jobs", type=int, default=1)
    parser.add_argument("--out", type=pathlib.Path, default="runs/draws",
                        help="keeps the kind files and runs of bad draws")
    parser.add_argument("--setup", help="as setups.py describes it")
    parser.add_argument("--fail-fast", action="store_true", help="with --setup")
    options = parser.parse_args()
    options.squall, options.out = os.path.abspath(options.squall), options.out.resolve()
    options.scenarios = [os.path.abspath(one) if os.path.exists(one) else one
                         for one in options.scenarios]
    if options.setup is None:
        return draw_all(options)
    kind = setups.write_kind(options.setup, options.out / "kind.yaml")
    return subprocess.call([options.squall, "run", "--simulate", "--kind", kind, "--out",
                            options.out, "--seed", str(options.seed), "--jobs", str(options.jobs),
                            *(["--fail-fast"] if options.fail_fast else []),
                            *(options.scenarios or SUITE)])


if __name__ == "__main__":
    sys.exit(main())
