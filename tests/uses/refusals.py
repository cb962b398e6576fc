# SPDX-License-Identifier: Apache-2.0
"""The combinations that `validate` cannot see, and that the command line refuses before any run."""
import fnmatch
import itertools
from collections.abc import Callable
from typing import NamedTuple


class Refusal(NamedTuple):
    patterns: tuple  # an option of the use must match each
    reason: str
    applies: Callable = lambda use: True
    is_certain: bool = True  # False: it depends on the kind and the grammar, so it is drawn

    def covers(self, use):
        return all(fnmatch.filter(use.options, one) for one in self.patterns) and self.applies(use)


PACE = ("--length", "--fault-interval", "--max-down", "--down-for")
DISK_FAULTS = [f"fault {name}" for name in ("power_loss", "slow_disk", "disk_error", "disk_full",
                                            "corrupt_file")]
BEYOND = "240h"
REFUSALS = [
    Refusal((), "a duration is beyond its flag's range",
            lambda use: BEYOND in (use.options.get("--time-limit"),
                                   use.options.get("--test-timeout")), False),
    Refusal(("--keep-going", "--until-fail"), "one stops at a failure, and the other does not"),
    Refusal(("--resume", "--seeds"), "the cluster of one long run has stopped",
            lambda use: use.options["--seeds"] == 1, False),
    *(Refusal((f"logs {one}", f"logs {other}"), "both choose what `logs` prints")
      for one, other in [*itertools.product(("--columns", "--follow", "--tail"),
                                            ("--why", "--format")), ("--around", "--tail")]),
    *(Refusal((name,), "the simulator has no disk for a program in lockstep",
              lambda use, name=name: use.system.family == "program" and (
                  use.command != "soak" or not name.startswith("fault ")))
      for name in ("scenario log_disk", "--disk-faults", *DISK_FAULTS)),
    Refusal(("scenario workload.rate", "scenario workload.value_size"), "no disk holds the logs",
            lambda use: use.options["scenario workload.rate"] * use.options[
                "scenario workload.value_size"] > 10 ** 9),
    Refusal(("scenario workload.private_keys",), "a seed may draw a workload that lacks this key",
            lambda use: use.command == "soak" and use.system.family == "toy", False),
    Refusal(("--guided", "--vary"), "both choose what is mutated"),
    *(Refusal(("--upgrade-from", flag), "an upgrade has its own length and pace") for flag in PACE),
    Refusal(("--nodes", "scenario cluster.nodes"), "both give the size",
            lambda use: "grammar" not in use.options),
    Refusal(("--without", "fault *"), "it names a fault that --faults names", lambda use: any(
        f"fault {name}" in use.options for name in use.options["--without"].split(","))),
    Refusal(("ignores", "scenario cluster.*"), "the kind ignores a key of a soak's --set",
            lambda use: use.command == "soak", False),
    Refusal(("--nodes",), "the kind has another size",
            lambda use: "fixed.nodes" in use.options or "SETUP" in use.system.words, False),
    Refusal(("--down-for",), "no fault of --faults ends a node",
            lambda use: any(name.startswith("fault ") for name in use.options), False),
    Refusal(("fault *",), "the kind, the grammar or the pace rules out all of --faults",
            lambda use: use.command == "soak" and "fault pause" not in use.options, False),
]


def may_be_refused(use):
    return any(one.covers(use) for one in REFUSALS)


def must_be_refused(use):
    return any(one.is_certain and one.covers(use) for one in REFUSALS)


def suspects_in(use):
    """The options for which the use may have been refused."""
    return {name for one in REFUSALS if one.covers(use)
            for name in fnmatch.filter(use.options, (*one.patterns, "")[0])}
