# SPDX-License-Identifier: Apache-2.0
"""Draws a system, a command and options for them."""
import collections
import functools

import systems
from options import NONE, UNRELATED, options
from refusals import must_be_refused
from results import Session
from tables import ROOT
from use import Use

COMMANDS = {"raft": {"run": 4, "soak": 6, "idle": 2, "suite": 1, "sweep": 1},
            "library": {"run": 2, "soak": 2, "suite": 1, "verify": 1},
            "program": {"run": 2, "soak": 1, "suite": 1},
            "designs": {"run": 6, "suite": 8, "soak": 2, "idle": 1, "verify": 1},
            "toy": {"run": 3, "soak": 1, "idle": 1}}


@functools.cache
def shipped():
    """The scenarios of the suite, each with its weight. A workload makes one slow."""
    files = {str(file.relative_to(ROOT / "scenarios").with_suffix("")): file.read_text()
             for file in sorted((ROOT / "scenarios").glob("*/*.yaml"))
             if file.parent.name not in ("servers", "soak", "parts")}
    return {name: 1 if "\nworkload:" in text or name.startswith("lab/") else 6
            for name, text in files.items() if "\nparts:" not in text}


def draw_bare(dice, family=None):
    system = systems.System(systems.draw(dice, family))
    commands = {"run": 1, "suite": 1} if system.has_scenario else COMMANDS[system.family]
    command = dice.choices(list(commands), list(commands.values()))[0]
    count = 4 if command == "suite" and not system.has_scenario else 0
    scenarios = dict.fromkeys(dice.choices(list(shipped()), list(shipped().values()), k=count))
    return Use(system.text, command, dice.randrange(1, 1 << 20), shipped=tuple(scenarios))


def applicable(use):
    """By name, the values. A bug meets only what cannot hide it."""
    return {name: list(values) for name, option in options().items()
            if (not use.system.bug or option.effect in (NONE, UNRELATED))
            and (values := option.values(use))}


def with_accepted(use, wanted, folder):
    """Adds each of these options that squall accepts beside the earlier ones. Also returns a use
    for each that `validate` refuses, since that refusal must be right too."""
    refused = []

    def added(use, names):
        more = use.changed(options=use.options | {name: wanted[name] for name in names})
        is_listed = must_be_refused(more)
        if not is_listed and not Session(more, folder).validate(with_grammar=False):
            return more
        if len(names) > 1:
            return added(added(use, names[:len(names) // 2]), names[len(names) // 2:])
        refused.extend([] if is_listed else [more])
        return use

    return added(use, list(wanted)), refused


def group_of(name):
    if name in ("grammar", "comparison"):
        return name
    if " --" in name or name.startswith("--"):
        return "flags" if name.startswith("--") else "flags of a later command"
    if name.startswith(("scenario cluster.", "promises.")):
        return name.partition(".")[0]
    return name.partition(" ")[0] if " " in name else "keys"


def draw_use(dice, folder, family=None):
    """Each group of options gets its turn, although there are far more keys than grammars."""
    use = draw_bare(dice, family)
    values = applicable(use)
    groups = collections.defaultdict(list)
    for name in values:
        groups[group_of(name)].append(name)
    most = dice.choice([1, 1, 2, 4, 8])
    names = [name for group in groups.values() for name in
             dice.sample(group, min(len(group), dice.randint(0, most if len(group) > 1 else 1)))]
    dice.shuffle(names)
    return with_accepted(use, {name: dice.choice(values[name]) for name in names}, folder)
