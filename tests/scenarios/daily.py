# SPDX-License-Identifier: Apache-2.0
"""Reads what a command prints as JSON, and the files of a run."""
import json
import subprocess

from kit import SQUALL, Case


class Daily(Case):
    def events(self, *words):
        done = subprocess.run([SQUALL, *map(str, words), "--json"], cwd=self.folder, text=True,
                              check=False, capture_output=True)
        return [json.loads(line) for line in done.stdout.splitlines()]

    def file_of_run(self, name, run="runs/latest"):
        return [json.loads(line) for line in (self.folder / run / name).read_text().splitlines()]
