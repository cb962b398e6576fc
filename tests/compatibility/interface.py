# SPDX-License-Identifier: Apache-2.0
"""The stored runs of each release, with the commands that made them."""
import glob
import pathlib
import shlex
import subprocess

PASS, FAIL, UNKNOWN, HARNESS_ERROR, USAGE = range(5)

RELEASES = ["352fe76", "158627f", "6794225", "8042863", "9c9e08b", "7542ff7", "d921395", "514c8ba",
            "124ddaa"]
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
# By the name of the stored run: the toy's plant, and the exit code.
OPERATED_RUNS = {"operated_passing": ("", PASS),
                 "operated_diverged": ("snapshot_drops_entry", FAIL),
                 "operated_crashed": ("crashes_while_draining", FAIL)}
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
# The same for the seventh release.
SEVENTH_RUNS = {
    "queue_passing": ("queues/failover.yaml --kind toy/toy.yaml", PASS),
    "queue_failing": ("queues/failover.yaml --kind toy/toy.yaml:PLANT=queue_loses", FAIL),
    "queue_administered": ("queues/administration.yaml --kind toy/toy.yaml", PASS),
    "groups": ("queues/groups.yaml", PASS),
    "suspended": ("ledger/suspended.yaml", PASS),
    "probes": ("ledger/probes.yaml --kind toy/toy.yaml", PASS),
}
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
# The same for the ninth release.
NINTH_RUNS = {
    "unclear_replies": ("own_raft/failover.yaml --kind own_raft/unclear.yaml", PASS),
    "frozen_timers": ("own_raft/frozen.yaml --kind own_raft/mapped.yaml", PASS),
}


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
