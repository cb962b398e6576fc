# SPDX-License-Identifier: Apache-2.0
"""A use of squall as data, and the files and the command line that a user would write for it."""
import dataclasses
import functools
import json
import random

from systems import System

# `suite` is a run of several scenarios, and `idle` one that only starts and stops a cluster.
SUBCOMMANDS = {"run": "run", "suite": "run", "idle": "run", "soak": "soak", "sweep": "sweep",
               "verify": "kinds"}


@dataclasses.dataclass(frozen=True)
class Use:
    system_text: str
    command: str
    seed: int
    options: dict = dataclasses.field(default_factory=dict)  # by name, the value
    shipped: tuple = ()  # the scenarios of a suite

    @functools.cached_property
    def system(self):
        return System(self.system_text)

    def changed(self, **fields):
        return dataclasses.replace(self, **fields)

    def only(self, names):
        return self.changed(options={name: value for name, value in self.options.items()
                                     if name in names})

    def text(self):
        return json.dumps(dataclasses.asdict(self))

    @classmethod
    def from_text(cls, text):
        fields = json.loads(text)
        return cls(**fields | {"shipped": tuple(fields.get("shipped", ()))})


def put(tree, path, value):
    *above, key = path.split(".")
    for name in above:
        tree = tree.setdefault(name, {})
    tree[key] = value


class Project:
    """The options of a use write themselves into it."""

    def __init__(self, use):
        self.use, self.system = use, use.system
        self.kind = self.system.kind()
        self.after_colon = []  # of --kind
        self.showing = self.system.showing_scenario(random.Random(use.seed))
        self.scenario = self.showing or {"version": 1, "name": "mine"}
        self.faults = []
        self.grammar = None
        self.settings = {}  # by path
        self.flags = {}  # of the command; None for a switch
        self.later = {}  # the same for each command that reads the result
        self.files = {}

    def set(self, path, value):
        """A key of the scenario, or of those that a soak draws."""
        put(self.scenario, path, value)
        self.settings[path] = value

    def steps(self):
        if self.use.command in ("idle", "soak"):
            return [{"sleep": "20ms"}]
        serves = self.kind is None or not self.system.is_server or bool(
            {"client", "driver"} & set(self.kind))
        write = [{"put": {"key": "x", "value": "7"}}] * serves
        read = [{"get": {"key": "x", "value": "7"}}] * serves
        if self.system.family == "program":  # it has no sessions
            write = read = [{"agree": {"nodes": 1}}]
        if self.use.command == "sweep":
            return write
        has_roles = not (self.system.has("WIRE", "off") and self.system.has("KIND", "no_status"))
        steps = [{"wait_for": {"leader": "stable", "as": "first"}}] * has_roles + write
        faulty, healthy = ("200ms", "500ms") if len(self.faults) <= 8 else ("50ms", "100ms")
        for number, fault in enumerate(self.faults, 1):
            steps += [{**fault, "may_not_match": True}, {"sleep": faulty}]
            if number % 2 == 0 or number == len(self.faults):
                steps += [{"heal": "all"}, {"restart": "all"}, {"sleep": healthy}]
        return steps + read

    def write(self, folder):
        """Returns the names of the files that `validate` takes."""
        documents = {"kind.yaml": self.kind, "grammar.yaml": self.grammar}
        if self.grammar is not None:
            for path, value in self.settings.items():
                put(self.grammar, f"scenario.{path}", value)
        # A soak's settings must suit a scenario of their own, too.
        if self.use.command in ("run", "idle", "sweep") or self.showing or self.settings:
            documents["mine.yaml"] = self.showing or self.scenario | {"steps": self.steps()}
        if self.use.command == "suite" and self.showing:
            documents["other.yaml"] = self.showing | {"name": "other"}
        documents = {name: one for name, one in documents.items() if one is not None}
        folder.mkdir(parents=True, exist_ok=True)
        for name, document in documents.items():
            (folder / name).write_text(json.dumps(document, indent=1) + "\n")
        for name, content in self.files.items():
            (folder / name).write_bytes(content)
            (folder / name).chmod(0o755)
        return list(documents)

    def kind_words(self):
        source = "kind.yaml" + (":" + " ".join(self.after_colon)) * bool(self.after_colon)
        return [] if self.kind is None else ["--kind", source]

    def words(self):
        command, flags = self.use.command, dict(self.flags)
        if command == "verify":
            return ["kinds", "--verify", "--simulate", self.kind_words()[1], *words_of(flags)]
        words = [SUBCOMMANDS[command], "--simulate", *self.kind_words()]
        flags.setdefault("--jobs", 1)
        if command == "soak":
            words += ["grammar.yaml"] * (self.grammar is not None)
            needs_campaign = "merge" in self.later or "--resume" in flags  # one seed leaves none
            flags.setdefault("--seeds", 3 if self.system.family == "raft" else 1 + needs_campaign)
            flags.setdefault("--seed", self.use.seed)
            if self.system.is_server and not any("workload.rate" in one for one in self.settings):
                flags.setdefault("--rate", 20)
            if not {"--shrink-for", "--confirm"} & set(flags):
                flags["--no-shrink"] = None
            if self.faults:
                flags["--faults"] = ",".join(fault["fault"] for fault in self.faults)
            for path, value in self.settings.items() if self.grammar is None else ():
                words += ["--set", f"{path}={json.dumps(value)}"]
            return words + words_of(flags)
        if self.system.seeds() > 1:
            flags |= {"--repeat": self.system.seeds(), "--fail-fast": None}
        if command != "sweep":
            flags.setdefault("--seed", self.use.seed)
        own = ["mine.yaml", "other.yaml"] if command == "suite" else ["mine.yaml"]
        return words + list(self.use.shipped or own) + words_of(flags)


def words_of(flags):
    return [flag if value is None else f"{flag}={value}" for flag, value in flags.items()]
