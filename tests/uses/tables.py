# SPDX-License-Identifier: Apache-2.0
"""squall's flags, keys and faults, from what its own tables generate: the completion for zsh, and
the reference, which a unit test keeps current."""
import functools
import os
import pathlib
import re
import subprocess
from typing import NamedTuple

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
SQUALL = pathlib.Path(os.environ.get("SQUALL", ROOT / "build/bin/squall")).absolute()


class Key(NamedTuple):
    name: str
    expected: str  # "a number from 1 to 101"
    default: str

    def values(self):
        """Each word of a closed set, or the ends of a range. Empty for any other value."""
        if self.expected == "true or false":
            return [True, False]
        if self.expected == "a percentage":
            return [0, 100]
        if words := re.fullmatch(r"one of ([\w, ]+)", self.expected):
            return words[1].split(", ")
        if words := re.fullmatch(r"a list of (\w+(?:, \w+)+)", self.expected):
            return [[], *([word] for word in words[1].split(", ")), words[1].split(", ")]
        ends = re.match(r"a (?:decimal )?(?:number|duration) from ([-\w.]+)(?: to ([\w.]+))?",
                        self.expected)
        return [yaml.safe_load(end) for end in ends.groups() if end] if ends else []

    def defaults(self):
        """The default as a file would state it, if there is one."""
        return [yaml.safe_load(self.default.strip("`"))] if self.default.startswith("`") else []


@functools.cache
def flags():
    """By command, each flag with the type of its value. That of a switch is empty."""
    spec = subprocess.check_output([SQUALL, "--completion-zsh"], text=True)
    commands = re.findall(r"(?ms)^    ([\w-]+)\)\n(.*?);;$", spec)
    return {command: dict(re.findall(r"(?m)^ +'(--[\w-]+)\[.*\](?::([^:]+):.*)?' \\$", options))
            for command, options in commands}


@functools.cache
def sections(page):
    parts = re.split(r"(?m)^#{2,3} (.*)\n", (ROOT / f"docs/reference/{page}.md").read_text())
    return dict(zip(parts[1::2], parts[2::2]))


def keys(page, section):
    table = sections(page)[section].partition("| key | value | default | |\n")[2].split("\n\n")[0]
    return [Key(*row) for row in re.findall(r"(?m)^\| `(\w+)` \| (.*?) \| (.*?) \|", table)]


def kind_keys():
    """By a name such as `time_scale`, `ready.port` or `request.ok`."""
    found = {}
    for section in sections("kinds"):
        if heading := re.fullmatch(r"(?:any kind|a program|a server)(?:, under (?:an? )?(\w+))?",
                                   section):
            prefix = f"{heading[1]}." if heading[1] else ""
            found |= {prefix + key.name: key for key in keys("kinds", section)}
    return found


def faults():
    """By name: its examples in the reference, and the first one with each value of each key."""
    found = {}
    for section, text in sections("faults").items():
        if not section.startswith("fault: "):
            continue
        name = section.removeprefix("fault: ")
        shown = [yaml.safe_load(line) for line in re.findall(r"(?m)^ *- (\{fault: .*)$", text)]
        examples = [step for step in shown if step["fault"] == name]
        found[name] = examples + [{**examples[0], key.name: value}
                                  for key in keys("faults", section) for value in key.values()]
    return found
