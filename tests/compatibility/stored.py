# SPDX-License-Identifier: Apache-2.0
"""Unpacks what the releases stored. SQUALL names today's program, CXX the compiler."""
import os
import pathlib
import tarfile
import tempfile
import unittest

import interface

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
SQUALL = os.path.abspath(os.environ.get("SQUALL", ROOT / "build/bin/squall"))
RELEASES = interface.RELEASES
FIRST, SECOND, THIRD, FOURTH, FIFTH, SIXTH, SEVENTH, EIGHTH, NINTH = RELEASES[:9]


class Case(unittest.TestCase):
    """The working folder has a folder for each of `releases`."""

    releases = RELEASES  # unpacking them is most of the time of a short case

    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        for release in self.releases:
            with tarfile.open(HERE / release / "stored.tar.xz") as archive:
                archive.extractall(self.folder / release)

    def run_of(self, release, name):
        (run,) = (self.folder / release / "runs" / name).iterdir()
        return run

    def name_of(self, path):
        return path.relative_to(self.folder)

    def squall(self, exit_code, words):
        """Returns stdout."""
        return interface.output_of(SQUALL, self.folder, words, exit_code)

    def complaint(self, exit_code, words):
        """Returns stdout and stderr on one line."""
        done = interface.call(SQUALL, self.folder, words)
        self.assertEqual(done.returncode, exit_code, f"{words}: {done.stdout}{done.stderr}")
        return " ".join((done.stdout + done.stderr).split())
