# SPDX-License-Identifier: Apache-2.0
"""`squall test`, in a build directory with a few tests."""
import ctypes
import os
import shutil
import signal
import subprocess
import time

import parts
from kit import HARNESS_ERROR, ROOT, SQUALL, USAGE, Case, mark

FAILED = 8


class InBuild(Case):
    def setUp(self):
        super().setUp()
        (self.folder / "bin").mkdir()
        shutil.copy(SQUALL, self.folder / "bin")
        self.home = self.folder / "tests/tiers"
        self.home.mkdir(parents=True)
        (self.home / "run_tests.py").symlink_to(ROOT / "tests/tiers/run_tests.py")
        generated = (ROOT / SQUALL).parents[1]
        self.write("CTestTestfile.cmake", (generated / "tests/tiers/tests.cmake").read_text()
                   .replace(f'"{generated}"', f'"{self.folder}"'))
        # A checkout of its own keeps edits of the real one from discarding the journal.
        self.variables = {**os.environ, "GIT_DIR": str(self.folder / "git"),
                          "GIT_WORK_TREE": str(self.folder / "source")}
        self.variables.pop("SQUALL_TEST_SEED", None)
        (self.folder / "source").mkdir()
        self.git("init")
        self.commit()

    def git(self, *words):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words],
                       env=self.variables, check=True, capture_output=True)

    def commit(self):
        self.git("commit", "--allow-empty", "--message", "Change")

    def declare(self, part="", **scripts):
        """Each test runs after the one before it, and notes its name in the file `ran`."""
        with open(self.home / "declared.tsv", "a") as declared:
            for before, (name, script) in zip(["", *scripts], scripts.items()):
                print("command", name, self.folder, "tests", "", "", part, before, "sh", "-c",
                      f"echo {name} >>ran; {script}", sep="\t", file=declared)

    def start(self, *words, **variables):
        return subprocess.Popen([self.folder / "bin/squall", "test", *words], text=True,
                                env={**self.variables, **variables}, stdout=subprocess.PIPE,
                                stderr=subprocess.STDOUT)

    def ends(self, exit_code, *words, **variables):
        """Returns the tests that ran."""
        self.write("ran", "")
        with self.start(*words, **variables) as squall:
            self.said = squall.communicate()[0]
        self.assertEqual(squall.returncode, exit_code, self.said)
        return (self.folder / "ran").read_text().split()

    def interrupt(self, *words, number=signal.SIGTERM):
        """Ends squall as soon as a test opens the pipe `alive`, and returns when that has ended."""
        os.mkfifo(self.folder / "alive")
        with self.start(*words) as squall, open(self.folder / "alive") as held_by_the_test:
            squall.send_signal(number)
            self.assertEqual((squall.wait(), held_by_the_test.read()), (-number, ""))
        (self.folder / "alive").unlink()


class Command(InBuild):
    @mark(load="waits")
    def test_a_signal_ends_even_a_process_that_left_its_session(self):
        self.declare(one="trap '' TERM; setsid sleep 1h >alive & wait")
        for number in (signal.SIGTERM, signal.SIGKILL):
            self.interrupt(number=number)

    def test_a_keeper_that_was_stopped_still_cleans_up(self):
        # Below a subreaper, the kernel does not wake the stopped processes that lose their parent.
        set_child_subreaper = 36
        ctypes.CDLL(None).prctl(set_child_subreaper, 1, 0, 0, 0)
        self.declare(one="exec sleep 1h >alive")
        os.mkfifo(self.folder / "alive")
        with self.start() as squall, open(self.folder / "alive") as held_by_the_test:
            with open(f"/proc/{squall.pid}/task/{squall.pid}/children") as children:
                os.kill(int(children.read()), signal.SIGSTOP)
            squall.kill()
            self.assertEqual(held_by_the_test.read(), "")

    def test_the_exit_code_is_that_of_ctest(self):
        self.declare(good="true", bad="false")
        self.ends(0, "-R", "good")
        self.ends(FAILED)
        self.ends(FAILED, "-R", "none")
        self.ends(HARNESS_ERROR, PATH=str(self.folder))

    def test_the_tests_see_the_users_variables(self):
        self.declare(one="test $HOME,$SQUALL_BUILD = /home/me,mine")
        self.ends(0, HOME="/home/me", SQUALL_BUILD="mine")

    def test_the_summary_groups_the_skips_by_cause(self):
        self.declare(a="echo SKIPPED: no Go; exit 77", c="echo SKIPPED: no jq; exit 77",
                     b="seq 9999; echo SKIPPED: no Go; exit 77")
        self.ends(0)
        self.assertRegex(" ".join(self.said.split()),
                         "2 no Go [ab] [ab] 1 no jq c 0 passed, 0 failed, 3 skipped$")

    def test_a_skip_without_a_cause_is_a_failure(self):
        self.declare(one="exit 77", blank="echo 'SKIPPED:  '; exit 77")
        self.ends(FAILED, "-R", "one")
        self.ends(FAILED, "-R", "blank")

    def test_the_output_of_a_test_is_not_counted(self):
        self.declare(one="echo ' 2/2 Test #2: inner ....   Passed    0.01 sec'; false")
        self.ends(FAILED)
        self.assertTrue(self.said.endswith("\n0 passed, 1 failed, 0 skipped\n"), self.said)


WAITS = "test ! -p alive || exec sleep 1h >alive"


class Parts(InBuild):
    def test_a_part_runs_only_its_own_tests(self):
        self.declare(plain="true")
        self.declare("fuzz", slow="true")
        self.assertEqual(self.ends(0), ["plain"])
        self.assertEqual(self.ends(0, "--part", "fuzz"), ["slow"])
        self.assertEqual(self.ends(0, "--all", "-R", "slow"), ["slow"])
        self.ends(FAILED, "--part", "asan")
        self.ends(USAGE, "--part", "fuz")
        self.ends(USAGE, "--part", "fuzz", "--all")

    def test_an_interrupted_part_goes_on_and_a_finished_one_starts_afresh(self):
        self.declare("fuzz", a="true", b=WAITS, c="true")
        self.interrupt("--part", "fuzz", number=signal.SIGKILL)
        self.assertEqual(self.ends(0, "--part", "fuzz"), ["b", "c"])
        self.assertEqual(self.ends(0, "--part", "fuzz"), ["a", "b", "c"])

    def test_a_failure_before_the_interruption_is_not_lost(self):
        self.declare("fuzz", a="test ! -p alive", b=WAITS)
        self.interrupt("--part", "fuzz")
        self.assertEqual(self.ends(FAILED, "--part", "fuzz"), ["b"])

    def test_a_skip_without_a_cause_still_fails_after_an_interruption(self):
        self.declare("fuzz", a="exit 77", b=WAITS)
        self.interrupt("--part", "fuzz")
        self.assertEqual(self.ends(FAILED, "--part", "fuzz"), ["a", "b"])

    def test_an_edit_or_a_commit_starts_the_part_afresh(self):
        self.declare("fuzz", a="true", b=WAITS)
        for change in self.commit, lambda: self.write("source/new.cpp", ""):
            self.interrupt("--part", "fuzz")
            change()
            self.assertEqual(self.ends(0, "--part", "fuzz"), ["a", "b"])

    def test_a_slice_leaves_out_the_part_that_has_passed(self):
        for day in range(1, parts.SLICES.index(("tsan", "fuzz")) + 1):
            self.variables["GIT_AUTHOR_DATE"] = f"2001-01-0{day}T12:00:00"
            self.commit()
        self.declare("tsan", a="true")
        self.declare("fuzz", b=WAITS)
        self.interrupt("--part", "slice")
        self.assertEqual(self.ends(0, "--part", "slice"), ["b"])
        self.assertEqual(self.ends(0, "--part", "slice"), ["a", "b"])

    def test_only_the_tier_all_has_a_seed_and_each_commit_a_new_one(self):
        self.declare(plain="test -z $SQUALL_TEST_SEED")
        self.declare("fuzz", slow="echo $SQUALL_TEST_SEED {seed} >>ran")
        self.ends(0)
        _, first, in_command = self.ends(0, "--part", "fuzz")
        self.assertEqual(first, in_command)
        self.assertIn(f"SQUALL_TEST_SEED={first}.", self.said)
        self.commit()
        self.assertNotEqual(self.ends(0, "--part", "fuzz")[1], first)
        self.assertEqual(self.ends(0, "--part", "fuzz", SQUALL_TEST_SEED=first)[1], first)

    def test_a_stop_time_in_the_past_leaves_out_all(self):
        self.declare("fuzz", slow="true")
        self.assertEqual(self.ends(0, "--part", "fuzz", SQUALL_STOP_AT="1"), [])
        self.assertIn("\n  slow\n", self.said)

    @mark(tier="all", load="waits")
    def test_the_stop_time_ends_a_test_without_failing_it(self):
        self.declare("fuzz", a=WAITS, b="true")
        os.mkfifo(self.folder / "alive")
        self.ends(0, "--part", "fuzz", SQUALL_STOP_AT=str(time.time() + 5))
        self.assertTrue(self.said.endswith("\n  a\n  b\n0 passed, 0 failed, 0 skipped\n"),
                        self.said)
        (self.folder / "alive").unlink()
        self.assertEqual(self.ends(0, "--part", "fuzz"), ["a", "b"])
