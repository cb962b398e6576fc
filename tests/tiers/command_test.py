# SPDX-License-Identifier: Apache-2.0
"""`squall test`, in a build directory with one test."""
import os
import shutil
import signal
import subprocess

from kit import HARNESS_ERROR, SQUALL, Case


class Command(Case):
    def start(self, script, **options):
        (self.folder / "bin").mkdir(exist_ok=True)
        if not (self.folder / "bin/squall").exists():
            shutil.copy(SQUALL, self.folder / "bin")
        self.write("CTestTestfile.cmake", f'add_test(one sh -c "{script}")\n')
        return subprocess.Popen([self.folder / "bin/squall", "test"], **options)

    def test_a_signal_ends_even_a_process_that_left_its_session(self):
        os.mkfifo(self.folder / "alive")
        for number in (signal.SIGTERM, signal.SIGKILL):
            with self.start("trap '' TERM; setsid sleep 1h >alive & wait") as squall:
                with open(self.folder / "alive") as held_by_the_test:
                    squall.send_signal(number)
                    self.assertEqual((squall.wait(), held_by_the_test.read()), (-number, ""))

    def test_the_exit_code_is_that_of_ctest(self):
        self.assertEqual(self.start("true").wait(), 0)
        self.assertEqual(self.start("false").wait(), 8)
        self.assertEqual(self.start("true", env={"PATH": self.folder}).wait(), HARNESS_ERROR)
