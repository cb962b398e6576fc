#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Measures what squall costs an unmodified server: etcd's puts per second through squall, against
those of the same three etcd commands and the same driver on loopback. The two ways alternate, so
that a drift of the machine meets both."""
import argparse
import json
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

import yaml

ROOT = Path(__file__).resolve().parents[2]
KINDS = ROOT / "node/adapters/etcd"
ADDRESSES = {f"n{number}": f"127.77.0.{number}" for number in (1, 2, 3)}
GOALS = {1: 0.75, 64: 0.9}  # by the number of clients: the share of the direct rate
WARM_UP_SECONDS = 1
VALUE_BYTES = 256
KEYS = 1000
ELECTION_TIMEOUT_MS = 1000
SNAPSHOT_THRESHOLD = 100_000


def expand(word, name, folder):
    word = re.sub(r"\{members:(.*)\}",
                  lambda found: ",".join(expand(found[1], each, folder) for each in ADDRESSES),
                  word)
    return word.format(name=name, address=ADDRESSES[name], state=folder / name, here=KINDS,
                       election_timeout_ms=ELECTION_TIMEOUT_MS, pre_vote="true",
                       snapshot_threshold=SNAPSHOT_THRESHOLD)


@contextmanager
def running(command, **options) -> Iterator[subprocess.Popen]:
    with subprocess.Popen(command, **options) as process:
        try:
            yield process
        finally:
            process.kill()


def send(driver, name, body):
    driver.stdin.write(json.dumps({"src": "c1", "dest": name, "body": body}).encode() + b"\n")
    driver.stdin.flush()


def ask(driver, name, **body):
    send(driver, name, {"msg_id": 0, **body})
    return json.loads(driver.stdout.readline())["body"]


def find_leader(drivers):
    deadline = time.monotonic() + 30
    while time.monotonic() < deadline:
        if leader := ask(drivers["n1"], "n1", type="status")["leader"]:
            return leader
        time.sleep(0.1)
    sys.exit("etcd elected no leader on loopback")


def load(driver, clients, seconds):
    """Keeps so many puts open. It avoids JSON, because its own work would slow the direct way."""
    line = (b'{"src":"c1","dest":"n","body":{"type":"write","msg_id":%d,"key":"k%d","value":"'
            + b"v" * VALUE_BYTES + b'"}}\n')
    begin = time.monotonic() + WARM_UP_SECONDS
    sent = counted = 0
    free = clients
    while time.monotonic() < begin + seconds:
        driver.stdin.write(b"".join(line % (n, n % KEYS) for n in range(sent, sent + free)))
        driver.stdin.flush()
        sent += free
        answers = driver.stdout.read1()
        if not answers:
            sys.exit("the driver has ended")
        free = answers.count(b"\n")
        if begin <= time.monotonic() < begin + seconds:
            counted += answers.count(b"write_ok")
    return counted / seconds


def direct(options, folder, clients):
    kind = yaml.safe_load((KINDS / "etcd.yaml").read_text())
    with ExitStack() as stack:
        drivers = {}
        for name, address in ADDRESSES.items():
            command, driver = ([expand(word, name, folder) for word in kind[key]]
                               for key in ("command", "driver"))
            stack.enter_context(running([options.etcd, *command[1:]], stderr=subprocess.DEVNULL))
            drivers[name] = stack.enter_context(
                running(driver, stdin=subprocess.PIPE, stdout=subprocess.PIPE))
            ask(drivers[name], name, type="init", node_id=name, node_ids=list(ADDRESSES),
                address=address, addresses=ADDRESSES)
        return load(drivers[find_leader(drivers)], clients, options.seconds)


def through_squall(options, folder, clients):
    scenario = folder / "puts.yaml"
    scenario.write_text(json.dumps({
        "version": 1, "name": "puts", "scaled_by": 1,
        "cluster": {"kind": f"etcd:{options.etcd} WIRE=off", "nodes": len(ADDRESSES),
                    "election_timeout": f"{ELECTION_TIMEOUT_MS}ms",
                    "snapshot_threshold": SNAPSHOT_THRESHOLD},
        "workload": {"clients": clients, "rate": 0, "keys": KEYS, "mix": {"put": 1},
                     "value_size": VALUE_BYTES, "request_timeout": "5s"},
        "steps": [{"wait_for": {"leader": "stable", "timeout": "30s"}},
                  {"sleep": f"{WARM_UP_SECONDS + options.seconds + 1}s"}],
        "finish": {"converge": False}}))
    done = subprocess.run([options.squall, "run", scenario, "--out", folder], text=True,
                          stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
    if done.returncode:
        sys.exit(done.stdout)
    with open(folder / "latest/history.jsonl") as history:
        times = [line["mono_us"] / 1e6 for line in map(json.loads, history)
                 if line["event"] == "ok"]
    begin = times[0] + WARM_UP_SECONDS
    return sum(begin <= moment < begin + options.seconds for moment in times) / options.seconds


def main():
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--squall", default=os.environ.get("SQUALL", ROOT / "build/bin/squall"))
    parser.add_argument("--etcd", type=os.path.abspath,
                        default=shutil.which("etcd") or ROOT / "build/programs/usr/bin/etcd")
    parser.add_argument("--folder", default=ROOT / "build", help="on the disk to use")
    parser.add_argument("--repetitions", type=int, default=5)
    parser.add_argument("--seconds", type=int, default=4, help="of each measurement")
    options = parser.parse_args()

    print("| clients | direct, puts/s | through squall | ratio (least to most) | goal |")
    print("|---|---|---|---|---|")
    for clients, goal in GOALS.items():
        rates = {direct: [], through_squall: []}
        for repetition in range(options.repetitions):
            for way in list(rates)[::-1 if repetition % 2 else 1]:
                with tempfile.TemporaryDirectory(dir=options.folder) as folder:
                    rates[way].append(way(options, Path(folder).resolve(), clients))
        ratios = [ours / theirs for ours, theirs in zip(rates[through_squall], rates[direct])]
        alone, tested = statistics.median(rates[direct]), statistics.median(rates[through_squall])
        print(f"| {clients} | {alone:.0f} | {tested:.0f} "
              f"| {tested / alone:.2f} ({min(ratios):.2f} to {max(ratios):.2f}) "
              f"| {goal} |", flush=True)


if __name__ == "__main__":
    main()
