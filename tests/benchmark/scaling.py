#!/usr/bin/python3 -B
# SPDX-License-Identifier: Apache-2.0
"""Times each subcommand at a usual size and at ten times that, and prints the ratios of CPU time
and of peak memory. Exits with 1 if one is above 15. Each run draws its own seed, so that nothing is
tuned to its inputs."""
import argparse
import json
import os
import random
import re
import shlex
import signal
import subprocess
import sys
import tempfile
import time
import urllib.request
from collections.abc import Callable, Iterator
from functools import partial
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
LIMIT = 15
LOAD = {"clients": 8, "rate": 500, "keys": 100}
RUN = ["run", "--simulate", "--keep", "always"]
# What reads a finished run, through the console, --json and the page.
READERS = [["check", "--deep"], ["check", "--json"], ["logs"], ["logs", "--json"], ["report"]]
Cost = tuple[float, int]  # CPU seconds and peak KiB
Scenario = dict[str, object]
Ask = Callable[[str, bytes | None], bytes]  # a path, and the body of a POST


class Bench(NamedTuple):
    squall: str
    folder: Path
    seed: int

    def start(self, words: list[str], stdout: int) -> "subprocess.Popen[str]":
        return subprocess.Popen([self.squall, *words], cwd=self.folder, text=True, stdout=stdout,
                                stdin=subprocess.DEVNULL, stderr=subprocess.DEVNULL)

    def cost(self, *words: str, expected: int = 0) -> Cost:
        return cost_of(self.start(list(words), subprocess.DEVNULL), expected)

    def write(self, name: str, scenario: Scenario) -> str:
        whole = {"version": 1, "name": name, "seed": self.seed, "time_limit": "1h",
                 "cluster": {"nodes": 3}, "workload": LOAD, "steps": [{"sleep": "2s"}], **scenario}
        (self.folder / f"{name}.yaml").write_text(json.dumps(whole))
        return f"{name}.yaml"


def cost_of(process: "subprocess.Popen[str]", expected: int | None) -> Cost:
    _, status, usage = os.wait4(process.pid, 0)
    process.returncode = os.waitstatus_to_exitcode(status)
    if expected is not None and process.returncode != expected:
        sys.exit(f"{process.args!r} exits with {process.returncode}")
    return usage.ru_utime + usage.ru_stime, usage.ru_maxrss


def failovers(rounds: int) -> list[Scenario]:
    return [{"fault": "kill", "target": "leader"}, {"restart": "all"},
            {"wait_for": {"leader": "stable"}}] * rounds


# By the factor 1 or 10.
SIZES: dict[str, Callable[[int], Scenario]] = {
    "nodes": lambda n: {"cluster": {"nodes": 5 * n}},
    "keys": lambda n: {"workload": {**LOAD, "rate": 2000, "keys": 400 * n}},
    "value size": lambda n: {"workload": {**LOAD, "rate": 100, "value_size": 50_000 * n}},
    "operations": lambda n: {"steps": [{"sleep": f"{6 * n}s"}]},
    "steps": lambda n: {"workload": {**LOAD, "rate": 20}, "steps": failovers(30 * n)},
    "membership changes": lambda n: {
        "cluster": {"nodes": 4, "voters": ["n1", "n2", "n3"]}, "workload": {**LOAD, "rate": 5},
        "steps": [{"repeat": {"times": 200 * n, "steps": [{"add": "n4"}, {"remove": "n4"},
                                                          {"sleep": "400ms"}]}}]},
    # Without snapshots, Raft itself replays the whole log at each restart.
    "leader kills": lambda n: {
        "cluster": {"nodes": 3, "snapshot_threshold": 100}, "workload": {**LOAD, "rate": 5},
        "steps": [{"repeat": {"times": 300 * n, "steps": failovers(1)}}]},
    "log lines": lambda n: {"log_network": "all", "steps": [{"sleep": f"{2 * n}s"}]},
}
SERVER_SIZES: dict[str, Callable[[int], Scenario]] = {
    "a server's operations": lambda n: {"workload": {**LOAD, "rate": 100},
                                        "steps": [{"sleep": f"{n}s"}]},
    "a server's keys": lambda n: {"workload": {**LOAD, "rate": 100, "keys": 10 * n},
                                  "steps": [{"sleep": "1s"}]},
}


def of_a_run(bench: Bench, scenario: Scenario, *flags: str) -> Iterator[tuple[str, Cost]]:
    file = bench.write("sized", scenario)
    yield "validate", bench.cost("validate", file)
    yield "run --keep never --json", bench.cost(*RUN[:-1], "never", "--json", *flags, file)
    yield "run", bench.cost(*RUN, *flags, file)
    for words in READERS:
        yield " ".join(words), bench.cost(*words, "runs/latest")
    yield "check-history", bench.cost("check-history", "--model", "kv", "runs/latest/history.jsonl")


def of_a_history(bench: Bench, factor: int) -> Iterator[tuple[str, Cost]]:
    writes = 13_000 * factor
    with open(bench.folder / "history.jsonl", "w", encoding="utf-8") as file:
        for value in [*range(1, writes + 1), None]:
            read = value or writes - 1 - bench.seed % 1000
            events = [("write", "invoke", value), ("write", "ok", value)] if value else []
            for name, phase, shown in [*events, ("read", "invoke", None), ("read", "ok", read)]:
                print(json.dumps({"process": 1, "type": phase, "f": name, "value": shown}),
                      file=file)
    for flags in ([], ["--json"]):
        yield " ".join(["check-history", *flags]), bench.cost("check-history", *flags,
                                                              "history.jsonl", expected=1)


def served(bench: Bench, words: list[str], use: Callable[[Ask], object]) -> Cost:
    with bench.start(words, subprocess.PIPE) as server:
        assert server.stdout
        found = next(filter(None, (re.search(r"(http://[^/]+)\S*#token=(\S+)", line)
                                   for line in server.stdout)))

        def ask(path: str, body: bytes | None) -> bytes:
            request = urllib.request.Request(found[1] + path, body,
                                             {"Authorization": f"Bearer {found[2]}"})
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with direct.open(request) as reply:
                return bytes(reply.read())

        use(ask)
        server.send_signal(signal.SIGTERM)
        return cost_of(server, None)


def of_play(bench: Bench, factor: int) -> Iterator[tuple[str, Cost]]:
    def play(ask: Ask) -> None:
        for step in [b"{fault: partition, isolate: n1}", b"heal: all"] * 15 * factor:
            ask("/play/do", step)
            ask("/play.json", None)
        ask("/play/finish", b"")
        while not json.loads(ask("/play.json", None))["verdict"]:
            time.sleep(0.08)  # as the page does

    yield "play", served(bench, ["play", "--simulate", "--seed", str(bench.seed)], play)


def of_a_suite(bench: Bench, factor: int) -> Iterator[tuple[str, Cost]]:
    files = [bench.write(f"s{n}", {"steps": [{"sleep": "50ms"}]}) for n in range(100 * factor)]
    yield "run --list", bench.cost("run", "--list", *files)
    yield "run --markdown, with suite.html", bench.cost(*RUN, "--markdown", "suite.md", *files)


def of_a_test(bench: Bench, factor: int, kind: str) -> Iterator[tuple[str, Cost]]:
    steps = "squall step '{fault: kill, target: n3}' && squall step 'restart: n3'"
    script = f"for i in $(seq {3 * factor}); do {steps} || exit 1; done"
    yield "run --test", bench.cost(*RUN, "--kind", kind, "--test", shlex.join(["sh", "-c", script]))


def of_many_runs(bench: Bench, factor: int) -> Iterator[tuple[str, Cost]]:
    file = bench.write("short", {"steps": [{"sleep": "50ms"}]})
    runs = str(30 * factor)
    yield "run --repeat --junit", bench.cost(*RUN, "--repeat", runs, "--junit", "junit.xml", file)
    yield "ls", bench.cost("ls", "runs")
    yield "serve", served(bench, ["serve", "runs"], lambda ask: ask("/runs.json", None))
    yield "soak", bench.cost("soak", "--simulate", "--seed", str(bench.seed), "--seeds", runs,
                             "--out", "soaked")
    yield "merge", bench.cost("merge", "soaked")
    yield "confirm", bench.cost("confirm", "--simulate", "--failed", f"15/{runs}", file)


def of_a_failure(bench: Bench, factor: int) -> Iterator[tuple[str, Cost]]:
    puts: list[Scenario] = [{"put": {"key": "x", "value": f"v{n}"}} for n in range(4 * factor)]
    quiet = {"workload": {**LOAD, "rate": 1}}
    yield "sweep", bench.cost("sweep", "--simulate", bench.write("swept", {**quiet, "steps": puts}))
    wrong: Scenario = {"expect": {"leader": "none"}}
    file = bench.write("failing", {**quiet, "steps": [*puts * 5, wrong]})
    yield "run", bench.cost(*RUN, file, expected=1)
    yield "shrink", bench.cost("shrink", "runs/latest", expected=1)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--squall", default=str(ROOT / "build/bin/squall"),
                        help="the program, such as an installed one")
    parser.add_argument("--kind", default="example", help="the server")
    parser.add_argument("--seed", type=int, default=random.randrange(1, 10**6))
    parser.add_argument("sizes", nargs="*", help="only those whose name has one of these texts")
    options = parser.parse_args()
    print(f"seed {options.seed}\n\n| ten times the | command | CPU s | ratio | MB | ratio |")
    print("|---|---|--:|--:|--:|--:|")

    def rows(size: str, bench: Bench, factor: int) -> Iterator[tuple[str, Cost]]:
        if size in SIZES:
            return of_a_run(bench, SIZES[size](factor))
        if size in SERVER_SIZES:
            return of_a_run(bench, SERVER_SIZES[size](factor), "--kind", options.kind)
        return others[size](bench, factor)

    others: dict[str, Callable[[Bench, int], Iterator[tuple[str, Cost]]]] = {
        "history before a stale read": of_a_history, "runs in a folder": of_many_runs,
        "steps of a failure": of_a_failure, "scenarios of a suite": of_a_suite,
        "steps in play": of_play, "steps of a test": partial(of_a_test, kind=options.kind)}
    worst = 0.0
    for size in [*SIZES, *SERVER_SIZES, *others]:
        if options.sizes and not any(text in size for text in options.sizes):
            continue
        costs = []
        for factor in (1, 10):
            with tempfile.TemporaryDirectory() as folder:
                bench = Bench(os.path.abspath(options.squall), Path(folder), options.seed)
                costs.append(list(rows(size, bench, factor)))
        for (command, usual), (_, large) in zip(*costs):
            cpu, memory = large[0] / usual[0], large[1] / usual[1]
            worst = max(worst, cpu, memory)
            print(f"| {size} | `{command}` | {large[0]:.2f} | {cpu:.1f} | {large[1] >> 10} | "
                  f"{memory:.1f} |", flush=True)
    print(f"\nworst ratio: {worst:.1f}")
    return int(worst > LIMIT)


if __name__ == "__main__":
    sys.exit(main())
