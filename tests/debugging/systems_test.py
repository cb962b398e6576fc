# SPDX-License-Identifier: Apache-2.0
"""`squall debug` on each sort of node, and the stacks that a failure saves."""
import os
import re
import shutil
import subprocess
import sys
import unittest.mock

from debug_test import TOY, DebugCase, batch, needs
from kit import FAIL, PASS, ROOT, SQUALL, USAGE, mark

sys.path.insert(0, str(ROOT / "tests/lab"))
from course import lay_out  # noqa: E402
from mistakes import LEADS  # noqa: E402

# The toy stops working after three seconds, for so many.
HANGS = f"""import runpy, signal, sys, time
sys.path.insert(0, "{TOY}")
signal.signal(signal.SIGALRM, lambda *_: time.sleep(%d))
signal.alarm(3)
runpy.run_path("{TOY / "server.py"}", run_name="__main__")"""


def needs_kind(name):
    listed = subprocess.run([SQUALL, "kinds"], text=True, stdout=subprocess.PIPE).stdout
    return unittest.skipUnless(re.search(rf"(?m)^{name}: .*\n +runs +on ", listed), f"needs {name}")


@mark(tier="all")
class SavedStacks(DebugCase):
    def hang(self, verdict, seconds, steps, *flags):
        server = self.folder / self.write("hangs.py", HANGS % seconds)
        scenario = self.scenario(self.toy(server=[server]), steps,
                                 "workload: {rate: 10}\nfinish: {timeout: 3s}")
        return self.squall(verdict, "run", *flags, scenario)

    def saved(self):
        return [path.read_text() for path in self.folder.glob("runs/latest/nodes/*.stacks")]

    def check_saved(self, output, pattern):
        self.assertIn("nodes/*.stacks", output)
        self.assertEqual([bool(re.search(pattern, text)) for text in self.saved()], [True] * 3,
                         self.saved())
        self.assertNotIn("no_crash", self.checks("fail"))

    @mark(load="waits")
    @needs("gdb")
    def test_a_cluster_that_does_not_converge_in_either_time(self):
        for flags in ["--simulate"], []:
            self.check_saved(self.hang(FAIL, 999, "sleep: 4s", *flags), r"serve_clients \(")
            self.assertIn("convergence", self.checks("fail"))

    @needs("gdb")
    def test_a_long_outage_that_ends(self):
        self.check_saved(self.hang(FAIL, 20, "sleep: 30s", "--simulate"), r"serve_clients \(")
        self.assertEqual(list(self.checks("fail")), ["liveness"])

    def lose_driver(self, name, *flags):
        """A shipped kind, whose drivers get no request after the first for the key `fatal`."""
        shutil.copytree(ROOT / "node/adapters" / name, self.folder, dirs_exist_ok=True)
        kind = self.folder / f"{name}.yaml"
        kind.write_text(kind.read_text().replace(
            "driver: [", """driver: [sh, -c, 'sed -u "/fatal/,\\$d" | "$@"', sh, """))
        gets = ", ".join(f"get: {{key: fatal, at: n{i}, may_fail: true, timeout: 200ms}}"
                         for i in (1, 2, 3))
        return self.squall(FAIL, "run", *flags,
                           self.scenario(kind.name, gets, "finish: {timeout: 3s}"))

    @mark(load="waits")
    @needs_kind("etcd")
    def test_a_stripped_go_server_in_real_time(self):
        self.check_saved(self.lose_driver("etcd"), r"raftNode.* at \S+/raft.go:\d+")

    @mark(load="waits")
    @needs_kind("zookeeper")
    def test_a_jvm_in_either_time(self):
        for flags in ["--simulate"], []:
            self.check_saved(self.lose_driver("zookeeper", *flags),
                             r"at org.apache.zookeeper.\S+\(\w+.java:\d+\)")

    def test_a_short_outage_passes_and_saves_nothing(self):
        self.hang(PASS, 2, "sleep: 7s", "--simulate")
        self.assertEqual(self.saved(), [])

    def test_the_verdict_and_the_evidence_do_not_depend_on_gdb(self):
        def outcome():
            return self.checks("fail"), (self.folder / "runs/latest/nodes/n1.jsonl").read_text()

        self.hang(FAIL, 999, "sleep: 4s", "--simulate")
        expected = outcome()
        (self.folder / "bin").mkdir()
        (self.folder / "bin/sh").symlink_to(shutil.which("sh"))
        for pattern in r"need gdb.*\n.*is in \w+", "gdb could not get its stacks":
            with unittest.mock.patch.dict(os.environ, PATH=str(self.folder / "bin")):
                self.check_saved(self.hang(FAIL, 999, "sleep: 4s", "--simulate"), pattern)
            self.assertEqual(outcome(), expected)
            (self.folder / "bin/gdb").unlink(missing_ok=True)
            (self.folder / "bin/gdb").symlink_to(shutil.which("false"))


@mark(tier="all")
@needs("gdb")
class InProcess(DebugCase):
    ELECTIONS = "elect: n1, sleep: 300ms, {fault: kill, target: n1}, elect: n3, sleep: 300ms"

    def test_a_breakpoint_in_squalls_own_raft_on_one_node(self):
        self.squall(PASS, "run", "--simulate", self.scenario("squall-node", self.ELECTIONS))
        self.debug(PASS, "--at", "0.01", "--node", "n2", *batch(
            "print (int)squall_node", "break raft::Raft::become_leader if (int)squall_node == 3",
            "continue", "delete", "continue"),
            says=r"\$1 = 2 .*Breakpoint 2, .*become_leader.*with the recorded evidence")

    @needs("dlv")
    def test_delve_is_only_for_go(self):
        self.squall(PASS, "run", "--simulate", self.scenario("squall-node"))
        self.debug(USAGE, "--dlv", says="runs in squall's own process; use --gdb")

    def test_the_files_grow_with_the_time(self):
        self.squall(PASS, "run", "--simulate", self.scenario("squall-node", "sleep: 1s"))
        count = ["--", "sh", "-c", r"cat * | tr -d '\0' | wc -c"]
        early, late = (int(self.debug(PASS, "--at", at, *count).split()[-1]) for at in ("0.5", "1"))
        self.assertTrue(0 < early < late)

    def test_a_library_stops_at_its_crash(self):
        subprocess.run([os.environ.get("CXX", "c++"), "-x", "c", "-g", "-shared", "-fPIC", "-I",
                        ROOT / "node/kind", ROOT / "tests/kinds/single.c", "-o",
                        self.folder / "single.so", "-DON_REQUEST=*(volatile int*)0=1"], check=True)
        kind = self.kind(speaks="server", library="single.so", operations=["read", "put"])
        self.squall(FAIL, "run", "--simulate", self.scenario(kind))
        self.debug(PASS, *batch("continue"), says=r"no_crash.*SIGSEGV.* request \(.*single.c:\d+")


@mark(tier="all")
@needs("go")
class Lab(DebugCase):
    def fail_with(self, changes, scenario):
        os.environ["GOCACHE"] = subprocess.check_output(["go", "env", "GOCACHE"], text=True).strip()
        os.environ["XDG_CACHE_HOME"] = os.environ["XDG_CONFIG_HOME"] = str(self.folder / "cache")
        lay_out(self.folder / "mine", 2025, changes)
        self.squall(FAIL, "run", "--simulate", "--kind", "lab:mine", scenario)

    @needs("dlv")
    def test_a_student_stops_in_their_own_code_at_the_first_wrong_step(self):
        self.fail_with([("!rf.isQuorum(*votes)", "*votes > 1")],
                       self.scenario("squall-node", "{fault: partition, isolate: n1}, sleep: 3s, "
                                     "{fault: partition, isolate: n2}, sleep: 3s", rest=""))
        self.write("script", "break election.go:12\ncontinue\nnext\nclearall\ncontinue\nexit\n")
        output = self.debug(PASS, "--dlv", "--", "--init", "script")
        self.assertRegex(output, r"just before nodes/n\d.*campaign\(\) \S*mine/src/raft1/"
                                 "election.go.*with the recorded evidence")

    def test_a_deadlock_shows_its_line(self):
        self.fail_with([(LEADS, LEADS + "\trf.mu.Lock()\n")],
                       ROOT / "scenarios/lab/basic_agree.yaml")
        self.debug(PASS, "--stacks",
                   says=r"sync.\(\*Mutex\).Lock at .* \S+countVote at \S+/election.go:\d+")


@needs_kind("etcd")
@needs("etcdctl")
class Chapter(DebugCase):
    @mark(tier="all")
    def test_the_commands_lead_to_the_lines_of_etcd_that_the_chapter_shows(self):
        section = (ROOT / "docs/debugging.md").read_text().split("\n## ")[-1]
        run, *looks = re.findall(r"(?m)^\$ (.*)\n((?:[^$`].*\n)*)", section)
        for name, target in ("squall", SQUALL), ("scenarios", ROOT / "scenarios"):
            (self.folder / name).symlink_to(target)
        output = self.shell(run[0])
        if "etcd 3.4.23" not in output:
            self.skipTest("the chapter has the lines of etcd 3.4.23")
        self.assertIn("locks.lease_ends_early", output)
        # The seed's leader and times depend on the machine.
        began, leader = re.search(r"([\d.]+) slow_disk 'fault-1': (n\d)", output).groups()
        actual = {"3.3s": f"{float(began) + 2.13:.2f}s", "n1": leader, leader: "n1"}
        self.assertEqual(len(looks), 3)
        for command, shown in looks:
            output = self.shell(re.sub(r"3\.3s|\bn\d", lambda m: actual.get(m[0], m[0]), command))
            expected = re.findall(r"\S+ at \S+\.go:\d+|kB, true", shown)
            self.assertTrue(expected, shown)
            for text in expected:
                self.assertIn(text, output)

    def shell(self, command):
        return " ".join(subprocess.run(command, shell=True, cwd=self.folder, text=True,
                                       capture_output=True).stdout.split())
