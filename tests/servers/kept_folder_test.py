# SPDX-License-Identifier: Apache-2.0
"""The folder of a server that preallocates its files is small, and the manual restores them."""
import filecmp
import re
import shutil
import subprocess
import unittest

from kit import FAIL, ROOT, mark, needs_namespaces
from server_kit import ToyCase

# The server writes the same files into its state folder and into the test's folder.
FILES = """
import pathlib, random
for folder in pathlib.Path("."), pathlib.Path(__file__).parent / "expected":
    (folder / "a b").mkdir(parents=True, exist_ok=True)
    data = random.Random(1).randbytes(300_000)
    with open(folder / "a b/-preallocated", "wb") as file:
        file.write(data[:5000])
        os.posix_fallocate(file.fileno(), 0, 16_000_001)
    with open(folder / "sparse", "wb") as file:
        file.seek(9_437_180)
        file.write(data[:100])
        file.truncate(32 << 20)
    (folder / "sparse").chmod(0o640)
    (folder / "random").write_bytes(data)
    (folder / "small").write_bytes(bytes(1000))
    for name in "twin", "twin.zst", "two\\nlines":
        (folder / name).write_bytes(bytes(300_000))
"""


def files_in(folder):
    return {str(file.relative_to(folder)) for file in folder.rglob("*") if file.is_file()}


@needs_namespaces
@unittest.skipUnless(shutil.which("zstd"), "needs the program zstd")
class KeptFolder(ToyCase):
    @mark(tier="all", load="waits")
    def test_a_failed_run_is_small_and_loses_no_byte(self):
        served = "acknowledged: {by: all, since: m, after: 0ms"
        steps = (f"mark: m, repeat: {{until: {{{served}, at_least: 1}}}}, steps: [sleep: 10ms]}}, "
                 f"expect: {{{served}, at_most: 0}}}}")
        self.play(self.server(FILES), steps, FAIL, rest="workload: {mix: {read: 1}}")
        run, expected = self.folder / "runs/latest", self.folder / "expected"
        work = run / "nodes/n1/work"
        self.assertLess(sum((run / name).stat().st_size for name in files_in(run)), 2_000_000)
        self.assertLessEqual({"small", "random", "sparse.zst"}, files_in(work))
        self.squall(FAIL, "check", "--deep")

        command, = re.findall(r"^zstd .*", (ROOT / "docs/failures.md").read_text(), re.M)
        subprocess.run(command, shell=True, cwd=run, check=True, capture_output=True)
        self.assertEqual(files_in(work), files_in(expected))
        for name in files_in(expected):
            self.assertTrue(filecmp.cmp(work / name, expected / name, shallow=False), name)
        self.assertEqual((work / "sparse").stat().st_mode & 0o777, 0o640)
