# SPDX-License-Identifier: Apache-2.0
"""Asks a squall for its flags and for the fields of its JSON.

record.py asks a release, and the tests ask today's program in the same way.
"""
import glob
import json
import pathlib
import re
import shlex
import subprocess
from collections.abc import Iterator

PASS, FAIL, UNKNOWN, HARNESS_ERROR, USAGE = range(5)

# Commands with the exit code that they must have. They run in a folder with the scenarios of the
# fixtures, in this order.
FIRST_COMMANDS = [
    ("run --simulate --json --out failed stale_read.yaml", FAIL),
    ("check --json failed/latest", FAIL),
    ("check-history --json --model kv failed/latest/history.jsonl", FAIL),
    ("run --simulate --json --out passed faults.yaml", PASS),
    ("check --deep --json passed/latest", PASS),
    ("check-history --json --model kv passed/latest/history.jsonl", PASS),
    ("soak --simulate --json --seeds 1 --length 2s --out soaked", PASS),
]
SECOND_COMMANDS = FIRST_COMMANDS + [
    ("logs --json passed/latest", PASS),
    ("report --json passed/latest", PASS),
    ("soak --simulate --json --seeds 2 --length 2s --shard 1/2 --out shards", PASS),
    ("merge --json shards", UNKNOWN),
    ("validate --json faults.yaml", PASS),
]
# Runs on processes differ in their events, so the fields of those come from the stored runs.
THIRD_COMMANDS = SECOND_COMMANDS + [
    ("run --simulate --json --out disks disks.yaml", PASS),
    ("sweep --simulate --json --jobs 1 --out swept sweep.yaml", PASS),
    ("check --json 6794225/runs/server_failing/*", FAIL),
    *((f"{command} --json 6794225/runs/{run}/*", PASS) for command in ("logs", "report")
      for run in ("server_passing", "server_failing", "disks", "lab")),
]
WORKLOADS = ["set", "transactions", "locks", "watch"]
# By the name of the stored run: the scenario, the workload, the words after the toy's colon, and
# the exit code.
WORKLOAD_RUNS = {
    **{f"{workload}_passing": ("failover", workload, "", PASS) for workload in WORKLOADS},
    "set_failing": ("failover", "set", "PLANT=set_lost", FAIL),
    "transactions_failing": ("failover", "transactions", "PLANT=aborted_read", FAIL),
    "locks_failing": ("failover", "locks", "PLANT=token_goes_back", FAIL),
    "watch_failing": ("failover", "watch", "PLANT=event_repeated", FAIL),
    "register_documented": ("failover", "register", "PLANT=stale_reads PROMISE=stale_reads", PASS),
    "set_documented": ("power_loss", "set",
                       "PLANT=lost_at_power_loss PROMISE=loses_at_power_loss", PASS),
    "transactions_documented": ("failover", "transactions",
                                "PLANT=stale_transaction PROMISE=serializable", PASS),
    "watch_documented": ("power_loss", "watch",
                         "PLANT=event_repeated_at_reconnection PROMISE=events_at_least_once", PASS),
}
FOURTH_COMMANDS = THIRD_COMMANDS + [
    *((f"check --json 8042863/runs/{name}/*", run[-1]) for name, run in WORKLOAD_RUNS.items()),
    *((f"{command} --json 8042863/runs/{workload}_failing/*", PASS)
      for command in ("logs", "report") for workload in WORKLOADS),
    ("merge --json 8042863/failed_campaign", FAIL),
]
# By the name of the stored run: the toy's plant, and the exit code.
OPERATED_RUNS = {"operated_passing": ("", PASS),
                 "operated_diverged": ("snapshot_drops_entry", FAIL),
                 "operated_crashed": ("crashes_while_draining", FAIL)}
FIFTH_COMMANDS = FOURTH_COMMANDS + [
    *((f"check --json 9c9e08b/runs/{name}/*", run[-1]) for name, run in OPERATED_RUNS.items()),
    *((f"{command} --json 9c9e08b/runs/{name}/*", PASS)
      for command in ("logs", "report") for name in OPERATED_RUNS),
    ("merge --json 9c9e08b/failed_campaign", FAIL),
    ("merge --json --known-file 9c9e08b/known.txt 9c9e08b/failed_campaign", PASS),
]
# By the name of the stored run: the words after `run --simulate`, and the exit code.
SIXTH_RUNS = {
    "wire_passing": ("wire/failover.yaml", PASS),
    "wire_failing": ("wire/failover.yaml --kind etcd:--unsafe-no-fsync", FAIL),
    "wire_external": ("wire/failover.yaml --kind wire/ovsdb.yaml", PASS),
    "tests_passing": ("own_tests/restart.yaml --test own_tests/template", PASS),
    "tests_failing": ("own_tests/restart.yaml --test own_tests/template "
                      "--kind own_tests/counter.yaml:FORGETS=yes", FAIL),
    "resources": ("own_tests/leak.yaml", FAIL),
}
SIXTH_COMMANDS = FIFTH_COMMANDS + [
    *((f"check --json 7542ff7/runs/{name}/*", run[-1]) for name, run in SIXTH_RUNS.items()),
    *((f"{command} --json 7542ff7/runs/{name}/*", PASS)
      for command in ("logs --messages", "report") for name in SIXTH_RUNS),
]
# The same for the seventh release.
SEVENTH_RUNS = {
    "queue_passing": ("queues/failover.yaml --kind toy/toy.yaml", PASS),
    "queue_failing": ("queues/failover.yaml --kind toy/toy.yaml:PLANT=queue_loses", FAIL),
    "queue_administered": ("queues/administration.yaml --kind toy/toy.yaml", PASS),
    "groups": ("queues/groups.yaml", PASS),
    "suspended": ("ledger/suspended.yaml", PASS),
    "probes": ("ledger/probes.yaml --kind toy/toy.yaml", PASS),
}
SEVENTH_COMMANDS = SIXTH_COMMANDS + [
    *((f"check --json d921395/runs/{name}/*", run[-1]) for name, run in SEVENTH_RUNS.items()),
    *((f"{command} --json d921395/runs/{name}/*", PASS)
      for command in ("logs --messages", "report") for name in SEVENTH_RUNS),
]
# The same for the eighth release.
EXAMPLE = "own_raft/example/example.yaml"
EIGHTH_RUNS = {
    "surveyed_passing": (f"own_raft/older_log.yaml --kind {EXAMPLE}", PASS),
    "surveyed_failing": (f"own_raft/older_log.yaml --kind {EXAMPLE}:BUG=longer_log_wins", FAIL),
    "mapped_passing": ("own_raft/failover.yaml --kind own_raft/mapped.yaml", PASS),
    "mapped_failing": ("own_raft/older_log.yaml --kind own_raft/mapped.yaml:BUG=longer_log_wins",
                       FAIL),
    "client_http": ("own_raft/failover.yaml --kind own_raft/http.yaml", PASS),
    "client_redis": ("own_raft/failover.yaml --kind own_raft/redis.yaml", PASS),
    "point_missed": ("own_raft/missed_point.yaml --kind own_raft/mapped.yaml", UNKNOWN),
    "addresses_passing": ("addresses/moves.yaml --kind toy/toy.yaml:PEERS=names", PASS),
    "addresses_failing": ("addresses/moves.yaml "
                          "--kind 'toy/toy.yaml:PEERS=names PLANT=caches_address'", FAIL),
}
EIGHTH_COMMANDS = SEVENTH_COMMANDS + [
    *((f"check --json 514c8ba/runs/{name}/*", run[-1]) for name, run in EIGHTH_RUNS.items()),
    *((f"{command} --json 514c8ba/runs/{name}/*", PASS)
      for command in ("logs --messages", "report") for name in EIGHTH_RUNS),
]
# The same for the ninth release.
NINTH_RUNS = {
    "unclear_replies": ("own_raft/failover.yaml --kind own_raft/unclear.yaml", PASS),
    "frozen_timers": ("own_raft/frozen.yaml --kind own_raft/mapped.yaml", PASS),
}
NINTH_COMMANDS = EIGHTH_COMMANDS + [
    *((f"check --json 124ddaa/runs/{name}/*", run[-1]) for name, run in NINTH_RUNS.items()),
    *((f"{command} --json 124ddaa/runs/{name}/*", PASS)
      for command in ("logs --messages", "report") for name in NINTH_RUNS),
]
COMMANDS = {"352fe76": FIRST_COMMANDS, "158627f": SECOND_COMMANDS, "6794225": THIRD_COMMANDS,
            "8042863": FOURTH_COMMANDS, "9c9e08b": FIFTH_COMMANDS, "7542ff7": SIXTH_COMMANDS,
            "d921395": SEVENTH_COMMANDS, "514c8ba": EIGHTH_COMMANDS, "124ddaa": NINTH_COMMANDS}


def call(squall: str, folder: pathlib.Path, words: str) -> "subprocess.CompletedProcess[str]":
    """A word with a star stands for the paths that it matches."""
    arguments = [path for word in shlex.split(words)
                 for path in (glob.glob(word, root_dir=folder) if "*" in word else [word])]
    return subprocess.run([squall, *arguments], cwd=folder, text=True, check=False,
                          capture_output=True)


def output_of(squall: str, folder: pathlib.Path, words: str, exit_code: int = PASS) -> str:
    done = call(squall, folder, words)
    if done.returncode != exit_code:
        raise AssertionError(f"'{words}' exits with {done.returncode}, not {exit_code}:\n"
                             f"{done.stdout[-2000:]}{done.stderr}")
    return done.stdout


def flags_of(squall: str, folder: pathlib.Path, command: str) -> set[str]:
    """Lines such as 'run --seed'."""
    text = output_of(squall, folder, f"{command} --help")
    names = re.findall(r"^ {2,6}(-[^ ]+(?: -[^ ]+)*)", text, re.MULTILINE)
    return {f"{command} {flag}" for flag in re.findall(r"--?[a-zA-Z][\w-]*", " ".join(names))}


def paths_in(value: object, path: str) -> Iterator[str]:
    if isinstance(value, dict):
        for name, inner in value.items():
            yield from paths_in(inner, f"{path}.{re.sub(r'^n[0-9]+$', 'NODE', name)}")
    elif isinstance(value, list):
        for inner in value:
            yield from paths_in(inner, f"{path}[]")
    elif isinstance(value, bool):
        yield f"{path} flag"
    elif value is not None:
        yield f"{path} {'text' if isinstance(value, str) else 'number'}"


def fields_of(squall: str, folder: pathlib.Path, release: str) -> set[str]:
    """Lines such as 'check .checks[].name text'. The path begins with the line's event, if any."""
    fields: set[str] = set()
    for words, exit_code in COMMANDS[release]:
        for line in output_of(squall, folder, words, exit_code).splitlines():
            value = json.loads(line)
            fields.update(paths_in(value, f"{words.split()[0]} {value.get('event', '')}"))
    return fields
