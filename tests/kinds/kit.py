# SPDX-License-Identifier: Apache-2.0
"""Runs squall as its user does. SQUALL names the program, CXX the compiler."""
import ctypes
import json
import os
import pathlib
import subprocess
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
SQUALL = os.path.abspath(os.environ.get("SQUALL", ROOT / "build/bin/squall"))
PASS, FAIL, UNKNOWN, HARNESS_ERROR, USAGE = range(5)
WITH_OWN_MOUNTS = ["unshare", "--map-root-user", "--mount"]
NO_NAMESPACES = ("this machine refuses namespaces: start a container with --privileged, or see "
                 "docs/install.md#permissions")


def seed_of_commit():
    """The first seed of a random test in the tier `all`, which ctest changes with each commit."""
    return int(os.environ.get("SQUALL_TEST_SEED", 1))


def mark(tier=None, load=None):
    """Gives a case, or all cases of a class, another tier or load: see CONTRIBUTING.md."""
    def marked(case):
        case.squall_tier, case.squall_load = tier, load
        return case
    return marked


def needs_namespaces(case):
    as_root = ["--map-root-user"] if os.getuid() else []
    allowed = subprocess.call(["unshare", "--net", *as_root, "true"],
                              stderr=subprocess.DEVNULL) == 0
    return unittest.skipUnless(allowed, NO_NAMESPACES)(case)


def needs_mounts(case):
    allowed = subprocess.call([*WITH_OWN_MOUNTS, "true"], stderr=subprocess.DEVNULL) == 0
    return unittest.skipUnless(allowed, NO_NAMESPACES)(case)


def needs_tracing(case):
    """Docker withholds pidfd_getfd, by which squall follows a program's files."""
    pidfd_getfd = 438
    own = os.pidfd_open(os.getpid())
    copy = ctypes.CDLL(None).syscall(pidfd_getfd, own, own, 0)
    os.close(own)
    if copy >= 0:
        os.close(copy)
    return unittest.skipUnless(copy >= 0, "this machine refuses to trace processes: start a "
                                          "container with --privileged")(case)


class Case(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)

    def write(self, name, text):
        (self.folder / name).write_text(text)
        return name

    def kind(self, **keys):
        return self.write("kind.yaml", json.dumps({"name": "mine", **keys}))

    def scenario(self, kind, steps="sleep: 300ms", rest="workload: {}", cluster="nodes: 3"):
        return self.write("s.yaml", f"version: 1\nname: s\ncluster: {{kind: {kind}, {cluster}}}\n"
                                    f"steps: [{steps}]\n{rest}\n")

    def squall(self, exit_code, *arguments, says=""):
        """Returns the output on one line. With None as the exit code, any verdict will do."""
        done = subprocess.run([SQUALL, *map(str, arguments)], cwd=self.folder, text=True,
                              env={**os.environ, "TMPDIR": str(self.folder)},
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertIn(done.returncode, [PASS, FAIL, UNKNOWN] if exit_code is None else [exit_code],
                      done.stdout)
        output = " ".join(done.stdout.split())
        if says:
            self.assertRegex(output, says)
        return output

    def exit_code(self, *arguments):
        return subprocess.run([SQUALL, *map(str, arguments)], cwd=self.folder, check=False,
                              capture_output=True).returncode

    def lines(self, *arguments):
        return subprocess.run([SQUALL, *arguments], cwd=self.folder, text=True, check=True,
                              stdout=subprocess.PIPE).stdout

    def checks(self, verdict):
        """The checks of the latest run with this verdict, and their messages."""
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        return {c["name"]: c.get("message") for c in result["checks"] if c["verdict"] == verdict}
