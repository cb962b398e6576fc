# SPDX-License-Identifier: Apache-2.0
"""The systems whose truth is known: correct, weaker just as their kind declares, or with one bug.

A system is named by a text such as 'designs weaker=local_reads PEERS=gob' or 'toy bug=set_lost'.
The words in capitals are those of tests/servers/designs/setups.py."""
import json
import pathlib
import random
import sys
from typing import NamedTuple

import yaml

from tables import ROOT

sys.path[:0] = [str(ROOT / "tests/servers/designs"), str(ROOT / "tests/servers/toy")]
import matrix  # noqa: E402
import setups  # noqa: E402
from cases import PLANTS  # noqa: E402

PYTHON = ["/usr/bin/python3", "-SB"]
# Without a driver, the heartbeat store sends nothing that they could match.
HARMLESS = [{"fault": "delay", "latency": "1ms", "may_not_match": True},
            {"fault": "duplicate", "percent": 30, "may_not_match": True}]


class Weakness(NamedTuple):
    switch: str
    promises: dict


WEAKNESSES = {
    "local_reads": Weakness("SETUP=local_reads", {"stale": ["read"]}),
    "early_reply": Weakness("BUG=early_reply", {"stale": ["read"], "survives": []}),
    "no_sync": Weakness("BUG=no_sync", {"survives": ["failover"]}),
}
# Any workload shows these, whatever the seed.
DESIGN_BUGS = {"early_reply": "early_reply|stale_read|no_order",
               "no_sync": "acknowledged_when_durable"}


class StoreBug(NamedTuple):
    """A bug of the heartbeat store. A number among the steps is a wait, in seconds."""
    rule: str  # a regular expression
    steps: list
    workload: str = "register"
    needs_driver: bool = True


CURE = {"fault": "blackout", "restart_after": "0ms"}
RESTART = {"fault": "kill", "target": "n3", "restart_after": "200ms"}
FAILOVER = {"fault": "partition", "isolate": "n1", "duration": "1s"}
STORE_BUGS = {
    "NoFailover": StoreBug("liveness.unavailable", [1, {"fault": "pause", "target": "n1"}, 12]),
    "Wedged": StoreBug("liveness.unavailable", [14, CURE]),
    "ReadOnly": StoreBug("liveness.unavailable", [14, CURE]),
    "AbortsEverything": StoreBug("liveness.unavailable", [14, CURE], "transactions"),
    "ServesRarely": StoreBug("liveness.(mostly_fails|unavailable)", [24, CURE]),
    "EndlessElections": StoreBug("liveness.endless_elections", [FAILOVER, 20]),
    "NeverCatchesUp": StoreBug("convergence.member_behind", [3, RESTART, 1]),
    "CrashesAtRestart": StoreBug("no_crash.crashed", [1, RESTART, 1], needs_driver=False),
}


class System:
    def __init__(self, text):
        self.text = text
        self.family, *words = text.split()
        self.words = dict(word.split("=") for word in words)
        self.bug, self.weakness = self.words.get("bug"), self.words.get("weaker")
        self.is_server = self.family in ("designs", "toy", "store")
        # A twin is correct, and gets the scenario of that bug.
        self.has_scenario = bool(self.words.keys() & {"bug", "twin"})
        self.is_correct = not self.bug and not self.weakness

    def has(self, variable, switch):
        return switch in self.words.get(variable, "").split(",")

    def kind(self):
        """What its author would write. squall's own Raft needs no file."""
        return {"raft": lambda: None, "library": self.library, "program": self.program,
                "designs": self.designs, "toy": self.toy, "store": self.store}[self.family]()

    def library(self):
        return yaml.safe_load((ROOT / "node/adapters/squall/squall-raft.yaml").read_text())

    def program(self):
        return kind_in(ROOT / "tests/kinds/raft.yaml")

    def designs(self):
        words = {name: value for name, value in self.words.items() if name.isupper()}
        weakness = WEAKNESSES.get(self.weakness, Weakness(f"BUG={self.bug or ''}", {}))
        variable, switch = weakness.switch.split("=")
        words[variable] = ",".join(filter(None, [words.get(variable), switch]))
        kind = setups.kind(" ".join(f"{name}={value}" for name, value in words.items() if value))
        kind["promises"] |= weakness.promises
        if self.has("WIRE", "off"):
            del kind["wire"]
        elif self.has("WIRE", "unmapped"):  # its author waits for squall's questions
            kind["wire"].pop("mapping", None)
        return kind

    def toy(self):
        kind = kind_in(ROOT / "tests/servers/toy/toy.yaml")
        options = kind.pop("options")
        if self.weakness:
            kind |= options[f"PROMISE={self.weakness}"]
            kind["environment"] |= {"PROMISE": self.weakness, "PLANT": "liberties"}
        elif self.bug:
            kind["environment"] |= {"PLANT": self.bug, "STRIKE": "on_cue"}
        elif self.has("OPERATED", "yes"):
            kind |= options["OPERATED=yes"]
            kind["environment"]["OPERATED"] = "yes"
        return kind

    def store(self):
        here = ROOT / "tests/servers/heartbeat"
        kind = {"name": "store", "speaks": "ip", "time_scale": 1, "ignores": ["all"],
                "command": [*PYTHON, f"{here}/modes.py", "{name}", "{config}/../../ledger",
                            "{peers:{address}}"],
                "environment": {"MODE": self.bug or "Correct"},
                "ready": {"text": "the store is up"}}
        if self.has("DRIVER", "no"):
            return kind
        return kind | {"driver": [*PYTHON, f"{here}/driver.py"], "workloads": ["transactions"],
                       "evidence": ["leader", "terms", "replicas"]}

    def rule(self):
        """A regular expression for the rules and messages with which its bug fails."""
        if self.family == "toy":
            return PLANTS[self.bug].says
        return STORE_BUGS[self.bug].rule if self.family == "store" else DESIGN_BUGS[self.bug]

    def seeds(self):
        """A plant of the toy strikes only a few times, and no client may be looking."""
        return matrix.SEEDS if self.family == "toy" and self.bug else 1

    def showing_scenario(self, dice):
        """The scenario that shows its bug, or that of its `twin`, under drawn clients."""
        bug = self.bug or self.words.get("twin")
        if not bug:
            return None
        if self.family == "toy":
            return toy_scenario(bug, dice)
        if self.family == "store":
            return store_scenario(STORE_BUGS[bug], not self.has("DRIVER", "no"), dice)
        return {"version": 1, "name": "mine", "workload": {"rate": dice.choice([30, 100])},
                "steps": [{"sleep": "300ms"}]}


def kind_in(file: pathlib.Path):
    kind = json.dumps(yaml.safe_load(file.read_text()))
    return json.loads(kind.replace("{here}", str(file.parent)))


def timeouts(dice, *milliseconds):
    timeout = dice.choice(milliseconds)
    return {"request_timeout": f"{timeout}ms", "give_up_after": f"{timeout * dice.randint(1, 3)}ms"}


def toy_scenario(plant, dice):
    scenario = matrix.scenario_of(matrix.Cell(plant, None))
    scenario["workload"] |= {"clients": dice.choice([8, 12, 24]),
                             "rate": dice.choice([200, 300, 500]), **timeouts(dice, 200, 300, 1000)}
    scenario["cluster"] |= dice.choice([{}, {"election_timeout": "300ms"}])
    refused = {"cas": {"key": "nobody", "from": "a", "to": "b", "may_fail": True}}
    scenario["steps"][:0] = dice.sample([*HARMLESS, refused], dice.randint(0, 2))
    return scenario


def respelt(steps, dice):
    """The same waits, as one step, as several or as a loop."""
    second = {"sleep": "1s"}
    for step in steps:
        yield from [step] if not isinstance(step, int) else dice.choice([
            [{"sleep": f"{step}s"}], [second] * step,
            [{"repeat": {"times": step, "steps": [second]}}]])


def store_scenario(bug, has_driver, dice):
    steps = [*dice.sample(HARMLESS, dice.randint(0, 2)), *respelt(bug.steps, dice)]
    scenario = {"version": 1, "name": "mine", "steps": steps, "time_limit": "10m",
                "cluster": {"nodes": 3, **dice.choice([{}, {"election_timeout": "300ms"}])}}
    load = {"clients": dice.choice([1, 3, 20]), "rate": dice.choice([4, 10, 30]), "keys": 2,
            **timeouts(dice, 100, 500, 4000, 15000)}
    if bug.workload == "register":
        load["mix"] = dice.choice([{"put": 100}, {"read": 30, "put": 70}, {"put": 70, "cas": 30}])
    else:
        load["type"] = bug.workload
    return scenario | ({"workload": load} if has_driver else {})


# These switches would hide a bug, or need other promises.
HIDING = {"no_disk", "mmap", "dsync"}


def draw_designs(dice):
    truth = dice.choice(["", "", "", "weaker", "weaker", "bug"])
    setup = System("designs " + setups.draw(dice))
    # Local reads are a weakness, and no switch of a correct system.
    for variable, left_out in {"SETUP": {"local_reads"}, "DESIGN": HIDING if truth else ()}.items():
        switches = setup.words.get(variable, "").split(",")
        setup.words[variable] = ",".join(one for one in switches if one not in left_out)
    if truth:
        setup.words[truth] = dice.choice(list(DESIGN_BUGS if truth == "bug" else WEAKNESSES))
    elif dice.random() < 0.15:
        setup.words["KIND"] = "no_client"
    elif dice.random() < 0.1:
        setup.words["WIRE"] = "off"
    elif dice.random() < 0.3:
        setup.words["WIRE"] = "unmapped"
    words = (f"{name}={value}" for name, value in setup.words.items() if value)
    return " ".join(["designs", *words])


def draw_toy(dice):
    plant = dice.choice(list(PLANTS))
    return dice.choice(["toy", "toy OPERATED=yes", "toy OPERATED=yes", f"toy twin={plant}",
                        f"toy bug={plant}", f"toy bug={plant}", "toy weaker=weak",
                        "toy weaker=weakest"])


def draw_store(dice):
    name, bug = dice.choice(list(STORE_BUGS.items()))
    driver = "" if bug.needs_driver or dice.random() < 0.5 else " DRIVER=no"
    return f"store {dice.choice(['bug', 'twin'])}={name}{driver}"


# How often each is drawn. The slow ones are rare.
FAMILIES = {"raft": 50, "library": 10, "program": 8, "designs": 27, "toy": 4, "store": 1}


def draw(dice: random.Random, family=None):
    family = family or dice.choices(list(FAMILIES), list(FAMILIES.values()))[0]
    drawn = {"designs": draw_designs, "toy": draw_toy, "store": draw_store}
    return drawn[family](dice) if family in drawn else family
