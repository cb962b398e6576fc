# SPDX-License-Identifier: Apache-2.0
"""Each planted bug under each promise, before and after each fault that the promise permits. A cell
must fail, unless it is listed here."""
import json
import pathlib
import subprocess
from typing import NamedTuple

from cases import PLANTS, Run, kind

# The promise allows exactly this behaviour. The run passes, and counts it.
ALLOWED = {
    "stale_reads": {"stale_reads", "stale_value", "set_resurrected", "sets_lag", "values_lag"},
    "loses_at_power_loss": {"lost_at_power_loss"},
    "loses_at_failover": {"lost_at_power_loss", "lost_at_failover"},
    "writes_at_least_once": {"set_duplicated", "set_keeps_failed_add", "aborted_read",
                             "cas_repeated", "queue_duplicates", "queue_keeps_failed",
                             "queue_forgets_ack"},
    "serializable": {"stale_transaction"},
    "snapshot_isolation": {"stale_transaction", "write_skew"},
    "read_committed": {"stale_transaction", "write_skew", "lost_update"},
    "events_at_least_once": {"event_repeated", "event_repeated_at_reconnection"},
    "events_at_most_once": {"event_missing", "event_missing_at_reconnection"},
}
# No client can tell these from the promised behaviour, so the run need not fail.
UNDECIDABLE = {
    # A refused acquire may have taken the lock.
    "writes_at_least_once": {"lease_never_ends", "release_ignored"},
    # The cut-off leader is deposed while it answers.
    "loses_at_failover": {"stale_reads"},
}
# Just after a permitted loss, a forgotten write would look the same. They must fail later.
LIKE_A_LOSS = {
    "set_lost", "set_resurrected", "replica_emptied", "write_dropped", "stale_value",
    "sets_lag", "values_lag", "cas_repeated", "cas_never_compares", "append_dropped",
    "stale_transaction",
    "lease_ends_early", "token_goes_back", "outdated_token", "release_ignores_owner",
    "release_ignored", "queue_loses", "queue_reuses_position", "queue_strands",
    "queue_forgets_ack", "queue_keeps_removed",
    "event_missing", "event_missing_at_reconnection", "events_reordered",
    "events_reordered_at_reconnection", "watchers_disagree", "stream_stalls"}

FAILOVER = {"fault": "partition", "isolate": "leader", "duration": "600ms"}
POWER_LOSS = {"fault": "power_loss", "target": "all", "loses": "all", "restart_after": "0ms"}
FAULTS = {
    "power_loss": [POWER_LOSS],
    "kill": [{"fault": "kill", "target": "leader", "restart_after": "100ms"}],
    "partition": [FAILOVER, {"sleep": "600ms"}],
    "fast_clock": [{"fault": "clock", "target": "all", "rate": 1.001}],
}
PERMITS = {"loses_at_power_loss": ["power_loss"],
           "loses_at_failover": ["power_loss", "kill", "partition"]}
# Longer than a loss can take new writes, at the toy's time scale.
SETTLING = {"loses_at_power_loss": "1s", "loses_at_failover": "4s"}
# These plants need a fault of their own. All others strike on a cue.
OWN_FAULT = {"stale_reads": "partition", "lost_at_failover": "partition",
             "lost_at_power_loss": "power_loss"}
# The toy's weaker promises leave out what these break.
OUTSIDE = {"queue_reorders", "queue_redelivers_early"}
SEEDS = 12  # a plant strikes only a few times, and no client may be looking


class Cell(NamedTuple):
    plant: str
    promise: str | None
    fault: str | None = None
    when: str | None = None  # the plant strikes "before", "after" or "long after" the fault

    def expected(self):
        """The verdict, or None if any is right."""
        if self.plant in ALLOWED.get(self.promise, ()):
            return "pass"
        if (self.plant, self.fault, self.when) == ("stream_stalls", "power_loss", "before"):
            return None  # all streams end, and the new ones deliver every event: late, not missing
        if self.plant in ("queue_loses", "queue_strands") and self.when == "before":
            return None  # only the drain shows them, and by then the fault may have taken them
        is_like_a_loss = self.when == "after" and self.promise in PERMITS and (
            self.plant in LIKE_A_LOSS or self.plant in OWN_FAULT)
        return None if is_like_a_loss or self.plant in UNDECIDABLE.get(self.promise, ()) else "fail"

    def __str__(self):
        return f"{self.plant} under {self.promise or 'all promises'}" + (
            f", {self.when} a {self.fault}" if self.fault else "")


def cells():
    for plant in (one for one in PLANTS if one not in OUTSIDE):
        yield from (Cell(plant, promise) for promise in [None, *ALLOWED] if promise not in PERMITS)
        for promise, faults in PERMITS.items():
            times = ["before", "after"] + ["long after"] * (plant in LIKE_A_LOSS | set(OWN_FAULT))
            yield from (Cell(plant, promise, fault, when) for fault in faults for when in times)
        if "locks" in PLANTS[plant].workloads:  # no promise can rule out a fast clock
            yield from (Cell(plant, None, "fast_clock", when) for when in ("before", "after"))


def served(mark, operations):
    until = {"acknowledged": {"by": "all", "since": mark, "at_least": operations}}
    return [{"mark": mark}, {"repeat": {"duration": "60s", "required": True, "until": until,
                                        "steps": [{"sleep": "20ms"}]}}]


def scenario_of(cell):
    workload = PLANTS[cell.plant].workloads[0]
    load = {"clients": 12, "rate": 300, "keys": 3, "reads_from": "any",
            "request_timeout": "300ms", "give_up_after": "900ms"}
    if workload != "register":
        load = {"type": workload, **load, **({"ttl": "300ms"} if workload == "locks" else {})}
    if workload == "queue":
        load |= {"ttl": "300ms", "administration": {"trim": 5 * ("removed" in cell.plant)}}
    strike = [{"put": {"key": "cue", "value": "on"}}, *served("struck", 80),
              {"sleep": PLANTS[cell.plant].needs}, {"put": {"key": "cue", "value": "off"}}]
    if cell.plant in OWN_FAULT:
        strike = [*FAULTS[OWN_FAULT[cell.plant]], *served("struck", 80)]
    fault = [*FAULTS[cell.fault], *served("recovered", 20)] if cell.fault else []
    if cell.when == "long after":
        fault.append({"sleep": SETTLING[cell.promise]})
    steps = strike + fault if cell.when == "before" else fault + strike
    return {"version": 1, "name": "matrix", "cluster": {"nodes": 3}, "promises": "kind",
            "workload": load, "steps": [*served("begun", 60), *steps], "finish": {"timeout": "3s"}}


def runs_of(cell, squall, out):
    folder = pathlib.Path(out, str(cell).replace(",", "").replace(" ", "_"))
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "matrix.yaml").write_text(json.dumps(scenario_of(cell)))
    words = kind(cell.plant, cell.promise) + " STRIKE=on_cue"
    for seed in range(1, SEEDS + 1):
        done = subprocess.run([squall, "run", "--simulate", folder / "matrix.yaml", "--kind", words,
                               "--seed", str(seed), "--out", folder], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        if done.returncode not in range(3):
            raise OSError(f"{cell}: exit code {done.returncode}\n{done.stdout}")
        yield Run.read(seed, ["pass", "fail", "unknown"][done.returncode], folder / "latest")


def objection_to(cell, squall, out):
    """Empty if the cell has its expected verdict, for the right reason."""
    for run in runs_of(cell, squall, out):
        if run.verdict == "fail":
            is_right = cell.expected() == "fail" and run.shows(cell.plant)
            return "" if is_right else f"seed {run.seed} fails: {run.messages()}"
        if cell.expected() == run.verdict == "pass" and run.amounts():
            return ""
    return f"no {cell.expected()} in {SEEDS} seeds"
