# SPDX-License-Identifier: Apache-2.0
"""Runs squall in a user's folder, and reads what it has written."""
import json
import os
import subprocess
from typing import NamedTuple

from options import project_of
from tables import SQUALL

PASS, FAIL, UNKNOWN, HARNESS_ERROR, USAGE, NO_MATCH = range(6)
# It only ends a command that would never end, and no verdict depends on it.
MOST_CPU_SECONDS = 200


class Done(NamedTuple):
    words: list
    code: int
    lines: list  # of JSON
    console: str

    def events(self, *names):
        return [line for line in self.lines if line.get("event") in names]

    def runs(self):
        return self.events("result", "soaked")

    def failures(self):
        return [run for run in self.runs() if run.get("verdict") == "fail"]

    def verdicts(self):
        """What must stay if nothing that matters has changed. A soak may cut its last seeds off."""
        if self.failures() and "--fail-fast" in self.words:  # of several jobs, any may come first
            return self.code, []
        runs = self.failures()[:1] if self.events("soaked") and self.failures() else self.runs()
        return self.code, sorted((run.get("scenario", ""), str(run.get("variant")), run["seed"],
                                  run.get("verdict", ""), run.get("rule", "")) for run in runs)

    def is_refused(self):
        return self.code in (USAGE, NO_MATCH) and not self.events("run_started", "soaked")


def call(folder, words, shell=False):
    environment = {name: value for name, value in os.environ.items()
                   if name not in ("CI", "GITHUB_ACTIONS")}
    environment |= {"PATH": f"{SQUALL.parent}:{os.environ['PATH']}", "TMPDIR": str(folder)}
    command = ["sh", "-c", words] if shell else ["squall", *map(str, words)]
    done = subprocess.run(["prlimit", f"--cpu={MOST_CPU_SECONDS}", *command], cwd=folder,
                          env=environment, stdin=subprocess.DEVNULL, capture_output=True,
                          encoding="utf-8", errors="replace")
    if "--json" not in command:
        return Done(command, done.returncode, [], done.stdout + done.stderr)
    return Done(command, done.returncode, list(map(json.loads, done.stdout.splitlines())),
                done.stderr)


class Session:
    """The folder of one use."""

    def __init__(self, use, folder):
        self.use, self.folder = use, folder
        self.project = project_of(use)
        self.files = self.project.write(folder)

    def call(self, *words):
        return call(self.folder, words)

    def validate(self, with_grammar=True):
        """Returns its errors. A suite runs those of its scenarios that apply."""
        files = [name for name in self.files if with_grammar or name != "grammar.yaml"]
        for kind in self.project.kind_words(), []:  # --kind refuses a file with errors
            if lines := files and self.call("validate", "--json", *kind, *files).lines:
                return [error for line in lines for error in line["errors"]]
        return []

    def run(self):
        reports = ["--junit", "junit.xml", "--markdown", "summary.md"]
        outputs = {"verify": [], "sweep": ["--json"]}.get(self.use.command, ["--json", *reports])
        return self.call(*self.project.words(), *outputs)

    def text_of(self, name):
        file = self.folder / name
        return file.read_text() if file.exists() else None

    def out(self):
        return self.project.flags.get("--out", "runs")
