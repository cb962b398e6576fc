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
    says: str  # a regular expression for the message of a failed check


SET, TRANSACTIONS, LOCKS, WATCH = ("set",), ("transactions",), ("locks",), ("watch",)
SAME_STREAM, RECONNECTION = ".*on the same stream", ".*across a reconnection"
PLANTS = {
    "set_lost": Plant(SET, "Lost write: an acknowledged write"),
    "set_duplicated": Plant(SET, "Duplicated element"),
    "set_resurrected": Plant(SET, "Resurrected element: an element does not leave"),
    "set_keeps_failed_add": Plant(SET, "Resurrected element: an add that has failed"),
    "set_never_written": Plant(SET, "Never written.*#torn"),
    "write_skew": Plant(TRANSACTIONS, "Cycle.*G2"),
    "lost_update": Plant(TRANSACTIONS, "Cycle.*G-single"),
    "stale_transaction": Plant(TRANSACTIONS, "Cycle.*real time"),
    "aborted_read": Plant(TRANSACTIONS, "Aborted read"),
    "lease_ends_early": Plant(LOCKS, "Lease ends early"),
    "lease_never_ends": Plant(LOCKS, "Lease never ends"),
    "token_goes_back": Plant(LOCKS, "Token goes back"),
    "outdated_token": Plant(LOCKS, "Outdated token"),
    "event_missing": Plant(WATCH, "Missing event" + SAME_STREAM),
    "event_repeated": Plant(WATCH, "Repeated event" + SAME_STREAM),
    "events_reordered": Plant(WATCH, "Event out of order" + SAME_STREAM),
    "event_missing_at_reconnection": Plant(WATCH, "Missing event" + RECONNECTION),
    "event_repeated_at_reconnection": Plant(WATCH, "Repeated event" + RECONNECTION),
    "events_reordered_at_reconnection": Plant(WATCH, "Event out of order" + RECONNECTION),
    "stream_stalls": Plant(WATCH, "Missing event.*never got it"),
    "watchers_disagree": Plant(WATCH, "Watchers disagree"),
    "stale_reads": Plant(("register", "set"), "Stale read|Resurrected|Linearizability"),
    "cas_repeated": Plant(("register",), "Linearizability|Repeated write"),
    "lost_at_failover": Plant(("set", "register"), "[Ll]ost write|Linearizability"),
    "lost_at_power_loss": Plant(("set", "register"), "[Ll]ost write|Linearizability"),
}


class Weakness(NamedTuple):
    promise: str  # an option of toy.yaml
    workload: str
    allowed: str  # a plant that must pass, with an amount
    amount: str  # a regular expression for the thing that is counted
    forbidden: str  # a plant that must still fail


WEAKNESSES = [
    Weakness("stale_reads", "register", "stale_reads", "stale", "cas_repeated"),
    Weakness("stale_reads", "set", "stale_reads", "stale", "set_lost"),
    Weakness("loses_at_power_loss", "register", "lost_at_power_loss", "missed",
             "lost_at_failover"),
    Weakness("loses_at_power_loss", "set", "lost_at_power_loss", "lost", "lost_at_failover"),
    Weakness("loses_at_failover", "set", "lost_at_failover", "lost", "set_never_written"),
    Weakness("writes_at_least_once", "register", "cas_repeated", "twice", "lost_at_failover"),
    Weakness("writes_at_least_once", "set", "set_duplicated", "duplicated", "set_lost"),
    Weakness("serializable", "transactions", "stale_transaction", "cycles", "write_skew"),
    Weakness("snapshot_isolation", "transactions", "write_skew", "cycles", "lost_update"),
    Weakness("events_at_least_once", "watch", "event_repeated_at_reconnection", "repeated",
             "event_missing"),
    Weakness("events_at_most_once", "watch", "event_missing_at_reconnection", "missing",
             "event_repeated"),
]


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
        return " ".join(f"{check['name']}: {check['message']}" for check in self.checks
                        if check["verdict"] == self.verdict and check.get("message"))

    def shows(self, plant):
        return self.verdict == "fail" and bool(re.search(PLANTS[plant].says, self.messages()))

    def amounts(self, weakness):
        return [amount for check in self.checks for amount in check.get("documented", [])
                if amount["count"] and re.search(weakness.amount, amount["what"])]


def soak(squall, out, kind, *options):
    """Returns the runs of a soak that keeps its folders in `out`."""
    done = subprocess.run([squall, "soak", "--kind", kind, "--no-shrink", "--json", "--out", out,
                           *map(str, options)], capture_output=True, text=True)
    if done.returncode not in (0, 1, 2):
        raise OSError(f"the soak ended with exit code {done.returncode}:\n{done.stderr}")
    return [Run.read(line["seed"], line["verdict"], line["folder"])
            for line in map(json.loads, done.stdout.splitlines()) if line["event"] == "soaked"]
