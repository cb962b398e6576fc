# SPDX-License-Identifier: Apache-2.0
"""`squall test`, in a build directory with one test."""
import os
import shutil
import signal
import subprocess

from kit import HARNESS_ERROR, ROOT, SQUALL, Case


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

    def test_the_tests_see_the_users_variables(self):
        mine = {**os.environ, "HOME": "/home/me", "SQUALL_BUILD": "mine"}
        self.assertEqual(self.start("test $HOME,$SQUALL_BUILD = /home/me,mine", env=mine).wait(), 0)

    def test_the_summary_groups_the_skips_by_cause(self):
        (self.folder / "tests/tiers").mkdir(parents=True)
        shutil.copy(ROOT / "tests/tiers/skips.py", self.folder / "tests/tiers")
        self.start("true").wait()
        self.write("skip.sh", 'printf "$1"; exit 77')
        causes = {"a": "SKIPPED: no Go", "b": r"b.cpp:7: Skipped\\nno Go", "c": "SKIPPED: no jq"}
        self.write("CTestTestfile.cmake", "".join(
            f'add_test({name} sh skip.sh "{cause}")\n'
            f"set_tests_properties({name} PROPERTIES SKIP_RETURN_CODE 77)\n"
            for name, cause in causes.items()))
        said = subprocess.check_output([self.folder / "bin/squall", "test"], text=True)
        self.assertRegex(" ".join(said.split()),
                         "2 no Go [ab] [ab] 1 no jq c 0 passed, 0 failed, 3 skipped$")
