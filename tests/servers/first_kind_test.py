# SPDX-License-Identifier: Apache-2.0
"""A kind without a driver, and the keys that servers with habits of their own need."""
import json
import os
import pathlib
import shutil
import tempfile

from kit import FAIL, PASS, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import ONLY_CRASHES, CounterCase, needs_own_root

RESTART = "{fault: kill, target: n1, restart_after: 100ms}, sleep: 1s"


class FirstKindCase(CounterCase):
    def simulate(self, verdict, steps, says="", flags=("--simulate",), **keys):
        scenario = self.scenario(self.counter(**keys), steps, "")
        return self.squall(verdict, "run", *flags, scenario, says=says)


@needs_namespaces
class WithoutDriver(FirstKindCase):
    def test_a_pass_says_what_it_did_not_check(self):
        self.simulate(PASS, RESTART, "does not check for lost writes")
        self.assertIn("linearizable", self.checks("not_applicable"))

    @mark(tier="all")
    def test_nodes_that_never_talk_pass_only_with_clients(self):
        def judge(verdict, kind, nodes=3):
            scenario = self.scenario(kind, RESTART, ONLY_CRASHES, f"nodes: {nodes}")
            self.squall(verdict, "run", "--simulate", scenario)
            return json.loads(self.text_of("result.json")).get("no_peer_traffic")

        self.assertTrue(judge(UNKNOWN, self.counter(peers="127.0.0.1")))
        self.assertEqual(list(self.checks("unknown")), ["service_met_faults"])
        self.squall(UNKNOWN, "check")
        self.assertIsNone(judge(PASS, self.counter(peers="127.0.0.1"), nodes=1))
        self.assertIsNone(judge(PASS, self.counter()))
        self.assertTrue(judge(PASS, self.server()))  # its drivers share a folder

    @mark(tier="all")
    def test_a_crash_after_the_last_restart_fails(self):
        self.simulate(FAIL, "{fault: kill, target: n1}", "no_crash.crashed",
                      before="[ ! -e began ] || (sleep 1; kill -ABRT $$) & touch began")

    def test_steps_that_need_a_driver_are_refused(self):
        self.simulate(USAGE, "put: {key: a, value: b}", "has no driver")
        self.simulate(USAGE, "sleep: 1s", "'evidence' needs a 'driver'", evidence=["leader"])

    @mark(tier="all")
    def test_the_default_soak_injects_faults(self):
        self.squall(PASS, "soak", "--simulate", "--kind", self.counter(), "--seeds", 2,
                    says=r"2 passed.* [1-9]\d* faults.*does not check for lost writes")


@mark(tier="all")
@needs_namespaces
class ServiceHabits(FirstKindCase):
    """From its second start on, the server ends after a second, up to LIMIT times."""
    ENDS = ('echo >>starts; n=$(wc -l <starts); if [ $n -gt 1 -a $n -le {limit} ]; then '
            'sleep 1; echo "{words}"; exit {code}; fi')

    def ends(self, verdict, says="", limit=3, words="no quorum", code=1):
        self.simulate(verdict, RESTART + ", sleep: 4s", says,
                      before=self.ENDS.format(limit=limit, words=words, code=code),
                      restart_on=[{"exit_code": 1, "text": "no quorum"}, {"exit_code": 2}])

    def test_an_exit_by_design_is_restarted(self):
        self.ends(PASS, limit=2)
        self.assertIn("exited_by_design", self.text_of("nodes/n1.jsonl"))

    @mark(tier="default")
    def test_any_other_exit_fails(self):
        self.ends(FAIL, "no_crash.crashed", words="corrupt log")
        self.ends(FAIL, "no_crash.crashed", code=2, words="panic: no quorum\n\ngoroutine 1 "
                  "[running]:\nmain.main()\n\t/src/main.go:7 +0x1d")

    def test_a_server_that_keeps_exiting_in_a_healthy_cluster_fails(self):
        self.ends(FAIL, "no_crash.needless_exit", limit=1000)

    def test_after_start_follows_initiate_and_each_restart(self):
        self.simulate(PASS, RESTART, initiate=[["sh", "-c", "sleep 1; echo key >{shared}/key"]],
                      after_start=["sh", "-c", "cat {shared}/key && echo {name} >>{shared}/done"])
        self.assertEqual(sorted(self.text_of("nodes/shared/done").split()),
                         ["n1", "n1", "n2", "n3"])

    def test_an_after_start_that_never_succeeds_is_no_pass(self):
        self.simulate(UNKNOWN, RESTART, "`after_start` ended with exit code 1.*File exists",
                      after_start=["mkdir", "{state}/once"])

    @mark(tier="default")
    def test_a_placeholder_that_cannot_work_is_rejected(self):
        self.simulate(USAGE, RESTART, "works only in 'final_check'", formed=["ls", "{states}"])


@mark(tier="all", load="waits")
@needs_namespaces
@needs_own_root
class PrivateDirs(FirstKindCase):
    DATA = f"/var/lib/squall-test-{os.getpid()}"
    DIRS = ["/tmp", DATA]
    FLAGS = (["--simulate"], [])

    def test_nodes_share_nothing_there_and_the_machine_is_untouched(self):
        own = f"/tmp/squall-test-{os.getpid()}"
        for flags in self.FLAGS:
            self.simulate(PASS, RESTART, flags=flags, private_dirs=self.DIRS,
                          setup=[["mkdir", own, self.DATA + "/db"]], before=f"ls {own} || exit 9")
            self.assertFalse(any(map(os.path.exists, (own, self.DATA))))
            self.assertTrue((self.folder / "counter.py").exists())

    def test_the_neighbours_of_a_program_are_private_too(self):
        theirs = pathlib.Path(tempfile.mkdtemp(dir="/var/tmp"))
        self.addCleanup(shutil.rmtree, theirs)
        (theirs / "db").mkdir()
        (theirs / "db/file").write_text("the user's")
        (theirs / "db/init").write_text(f"#!/bin/sh\necho >{theirs}/db/file\n")
        (theirs / "db/init").chmod(0o755)
        steps = "{fault: wipe, target: n1, restart_after: 0ms}"
        for flags in self.FLAGS:
            self.simulate(PASS, steps, flags=flags, private_dirs=[str(theirs)],
                          setup=[[f"{theirs}/db/init"]])
            self.assertEqual((theirs / "db/file").read_text(), "the user's")

    def test_a_power_loss_takes_what_was_not_synced(self):
        steps = (f"run: {{target: n1, command: [sh, -c, 'cd {self.DATA}; echo a >kept; "
                 "sync kept .; echo b >lost']}, "
                 "{fault: power_loss, target: n1, restart_after: 0ms, loses: all}")
        for flags in self.FLAGS:
            self.simulate(PASS, steps, flags=flags, private_dirs=self.DIRS)
            data = self.folder / "runs/latest/nodes/n1/work/private" / self.DATA[1:]
            self.assertEqual({file.name: file.read_text() for file in data.iterdir()
                              if file.stat().st_size}, {"kept": "a\n"})

    def test_verify_suggests_the_key_and_then_no_longer(self):
        shared = pathlib.Path(f"/var/tmp/squall-test-{os.getpid()}")
        self.addCleanup(shared.unlink, missing_ok=True)
        self.squall(PASS, "kinds", "--verify", self.counter(before=f"echo >{shared}"),
                    says=r"private_dirs: \[/var/tmp\]")
        said = self.squall(PASS, "kinds", "--verify", "--nodes", 4,
                           self.counter(before=f"echo >{shared}", private_dirs=["/var/tmp"]))
        self.assertNotIn("private_dirs", said)

    @mark(load="computes")
    def test_bad_folders_are_rejected(self):
        for dirs, says in ((["data"], "absolute path"), (["/"], "absolute path"),
                           (["/proc/x"], "outside /dev"), (["/a", "/a/b/"], "within another")):
            self.simulate(USAGE, RESTART, says, private_dirs=dirs)


@mark(tier="all")
@needs_namespaces
class VerifyHints(FirstKindCase):
    @mark(load="waits")
    def test_each_action_is_tried(self):
        kind = self.counter(actions={"fine": {"command": ["true"]},
                                     "typo": {"command": ["sh", "-c", "echo bad flag; exit 1"]}})
        self.squall(UNKNOWN, "kinds", "--verify", kind,
                    says="ok step 3: the action fine works FAILED step 4.*bad flag")

    def test_the_hint_follows_the_cause(self):
        said = self.squall(3, "kinds", "--verify", self.counter(setup=[["false"]]),
                           says="Check `command`, `setup` and `ready`")
        self.assertNotIn("find each other", said)
