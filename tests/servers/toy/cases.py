# SPDX-License-Identifier: Apache-2.0
"""What squall must say about each plant, and a soak of the toy server that tells what it said."""
import json
import pathlib
import re
import subprocess
from typing import NamedTuple

KIND = pathlib.Path(__file__).resolve().with_name("toy.yaml")


class Plant(NamedTuple):
    workloads: tuple[str, ...]  # those that can show it
    says: str  # a regular expression for the rules and the message of a failed check
    needs: str = "1ms"  # more time to strike, beside that of some operations


SET, TRANSACTIONS, LOCKS, WATCH = ("set",), ("transactions",), ("locks",), ("watch",)
REGISTER, QUEUE = ("register",), ("queue",)
SAME_STREAM, RECONNECTION = ".*on the same stream", ".*across a reconnection"
NO_ORDER = "linearizable.no_order"
MISSED = f"lost_write|stale_read|{NO_ORDER}"
PLANTS = {
    "set_lost": Plant(SET, "set.lost_write"),
    "set_duplicated": Plant(SET, "set.duplicated"),
    "set_resurrected": Plant(SET, "set.resurrected"),
    "set_keeps_failed_add": Plant(SET, "set.failed_add"),
    "set_never_written": Plant(SET, "set.never_written.*#torn"),
    "replica_emptied": Plant(SET, "set.lost_on_node|set.stale_read"),
    "sets_lag": Plant(SET, "set.stale_read|set.resurrected|set.lost_write"),
    "write_skew": Plant(TRANSACTIONS, "transactions.cycle.*G2"),
    "lost_update": Plant(TRANSACTIONS, "transactions.cycle.*G-single"),
    "stale_transaction": Plant(TRANSACTIONS, "transactions.real_time_cycle"),
    "aborted_read": Plant(TRANSACTIONS, "transactions.aborted_read"),
    "append_dropped": Plant(TRANSACTIONS, "transactions.lost_append|transactions.real_time_cycle"),
    "list_garbled": Plant(TRANSACTIONS, "transactions.never_written"),
    "lease_ends_early": Plant(LOCKS, "locks.lease_ends_early", "500ms"),
    "lease_never_ends": Plant(LOCKS, "locks.lease_never_ends", "1s"),
    "token_goes_back": Plant(LOCKS, "locks.token_goes_back"),
    "outdated_token": Plant(LOCKS, "locks.outdated_token"),
    "release_ignores_owner": Plant(LOCKS, "locks.lease_ends_early", "1s"),
    "release_ignored": Plant(LOCKS, "locks.release_ignored"),
    "event_missing": Plant(WATCH, "watch.missing_event" + SAME_STREAM),
    "event_repeated": Plant(WATCH, "watch.repeated_event" + SAME_STREAM),
    "events_reordered": Plant(WATCH, "watch.out_of_order" + SAME_STREAM),
    "event_missing_at_reconnection": Plant(WATCH, "watch.missing_event" + RECONNECTION, "500ms"),
    "event_repeated_at_reconnection": Plant(WATCH, "watch.repeated_event" + RECONNECTION, "500ms"),
    "events_reordered_at_reconnection": Plant(WATCH, "watch.out_of_order" + RECONNECTION),
    "stream_stalls": Plant(WATCH, "watch.silent|watch.missing_event.*never got it", "3500ms"),
    "watchers_disagree": Plant(WATCH, "watch.disagreement"),
    "queue_loses": Plant(QUEUE, "queue.lost_message"),
    "queue_invents": Plant(QUEUE, "queue.never_written"),
    "queue_keeps_failed": Plant(QUEUE, "queue.failed_publish"),
    "queue_duplicates": Plant(QUEUE, "queue.duplicated"),
    "queue_reuses_position": Plant(QUEUE, "queue.shared_position"),
    "queue_reorders": Plant(QUEUE, "queue.out_of_order"),
    "queue_strands": Plant(QUEUE, "queue.never_redelivered"),
    "queue_redelivers_early": Plant(QUEUE, "queue.early_redelivery"),
    "queue_forgets_ack": Plant(QUEUE, "queue.forgotten_ack"),
    "queue_keeps_removed": Plant(QUEUE, "queue.resurrected"),
    "queue_stalls": Plant(QUEUE, "queue.unavailable"),
    "queue_diverges": Plant(QUEUE, "queue.replicas_differ"),
    "queue_loses_member": Plant(QUEUE, "queue.members_differ"),
    "stale_reads": Plant(("register", "set"), f"stale_read|set.resurrected|{NO_ORDER}"),
    "stale_value": Plant(REGISTER, MISSED),
    "values_lag": Plant(REGISTER, MISSED),
    "value_garbled": Plant(REGISTER, f"never_written|{NO_ORDER}"),
    "write_dropped": Plant(REGISTER, MISSED),
    "cas_repeated": Plant(REGISTER, f"repeated_write|{NO_ORDER}"),
    "cas_never_compares": Plant(REGISTER, NO_ORDER),
    "lost_at_failover": Plant(("set", "register"), MISSED),
    "lost_at_power_loss": Plant(("set", "register"), MISSED),
}


def kind(plant=None, promise=None):
    words = [f"PLANT={plant}"] * bool(plant) + [f"PROMISE={promise}"] * bool(promise)
    return f"{KIND}:{' '.join(words)}" if words else str(KIND)


class Run(NamedTuple):
    seed: int
    verdict: str
    folder: str
    checks: list[dict]  # empty if the folder was not kept

    @classmethod
    def read(cls, seed, verdict, folder):
        result = json.loads(pathlib.Path(folder, "result.json").read_text()) if folder else {}
        return cls(seed, verdict, folder, result.get("checks", []))

    def messages(self):
        return " ".join(f"{' '.join(check.get('rules', [check['name']]))}: {check['message']}"
                        for check in self.checks
                        if check["verdict"] == self.verdict and check.get("message"))

    def shows(self, plant):
        return self.verdict == "fail" and bool(re.search(PLANTS[plant].says, self.messages()))

    def amounts(self):
        return [amount for check in self.checks for amount in check.get("documented", [])
                if amount["count"]]


def soak(squall, out, kind, *options):
    """Returns the runs of a soak that keeps its folders in `out`."""
    done = subprocess.run([squall, "soak", "--kind", kind, "--no-shrink", "--json", "--out", out,
                           *map(str, options)], capture_output=True, text=True)
    if done.returncode not in (0, 1, 2):
        raise OSError(f"the soak ended with exit code {done.returncode}:\n{done.stderr}")
    return [Run.read(line["seed"], line["verdict"], line["folder"])
            for line in map(json.loads, done.stdout.splitlines()) if line["event"] == "soaked"]
