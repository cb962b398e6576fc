# SPDX-License-Identifier: Apache-2.0
"""Types the tutorial's commands in an empty folder, as a reader without the checkout does."""
import os
import pathlib
import re
import subprocess

from kit import ROOT, SQUALL, Case, needs_namespaces

PROGRAMS = pathlib.Path(SQUALL).parent


def pattern_of(abridged):
    """Numbers may differ, apart from those of nodes."""
    parts = (re.escape(" ".join(part.split())) for part in re.split(r"(?m)^ *\.\.\.$", abridged))
    return re.sub(r"(?<![\dn])\d+", r"\\d+", ".*".join(parts))


@needs_namespaces
class Tutorial(Case):
    def test_each_command_prints_what_the_page_shows(self):
        blocks = re.findall(r"(?s)```console\n(.*?)```", (ROOT / "docs/tutorial.md").read_text())
        steps = re.findall(r"(?ms)^\$ (.*?)\n(.*?)(?=^\$ |\Z)", "".join(blocks))
        self.assertGreater(len(steps), 8)
        term = "4"
        for command, shown in steps:
            typed = command.replace("/usr/lib", str(PROGRAMS.parent / "lib"))
            done = subprocess.run(
                typed.replace("term=4", f"term={term}"), shell=True, cwd=self.folder, text=True,
                env={**os.environ, "PATH": f"{PROGRAMS}:{os.environ['PATH']}"},
                stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
            output = " ".join(done.stdout.split())
            self.assertEqual(done.returncode, int("FAIL" in shown), done.stdout)
            self.assertRegex(output, pattern_of(shown) or "^$", command)
            if vote := re.search(r"n3 voted in term (\d+)", output):
                term = vote[1]
