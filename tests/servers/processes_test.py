# SPDX-License-Identifier: Apache-2.0
"""The processes of a server or program: their children, ends, output, environment and paths."""
import contextlib
import os
import pathlib
import select
import shutil
import signal
import subprocess
import unittest.mock

from kit import FAIL, HARNESS_ERROR, PASS, SQUALL, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import ONLY_CRASHES, PYTHON, ToyCase

# All drivers of a run keep the data in one folder.
# A daemon in a session of its own, whose parent is gone. It logs the time a hundred times a second.
DAEMON = """
import os, sys, threading, time
os.setsid()
ticks = open(sys.argv[1], "a", buffering=1)
print(time.monotonic_ns() // 1000, file=ticks)
if os.fork() == 0:
    while not threading.Event().wait(0.01):
        print(time.monotonic_ns() // 1000, file=ticks)
"""
TERMINATE = "{fault: terminate, target: n1}"


@mark(load="waits")
@needs_namespaces
class Children(ToyCase):
    START = " ".join(PYTHON) + " '{here}/daemon.py' '{here}/ticks' >&2"

    def expect_faults_to_reach_the_daemon(self, kind):
        self.write("daemon.py", DAEMON)
        self.play(kind, "{fault: pause, target: n1, duration: 400ms}, sleep: 400ms, "
                        "{fault: kill, target: n1}, sleep: 100ms")
        ticks = list(map(int, (self.folder / "ticks").read_text().split()))
        paused = self.events("fault_started")[0]["mono_us"]
        self.assertLess(ticks[0], paused)
        self.assertEqual([tick for tick in ticks if paused < tick < paused + 300_000], [])
        self.assertLess(ticks[-1], self.events("node_exited")[0]["mono_us"])

    @mark(tier="all")
    def test_pause_and_kill_reach_the_daemon_of_a_server(self):
        script = f"{self.START}; exec {' '.join(PYTHON)} '{{here}}/server.py'"
        self.expect_faults_to_reach_the_daemon(self.server(command=["sh", "-c", script]))

    def test_pause_and_kill_reach_the_daemon_of_a_program(self):
        self.expect_faults_to_reach_the_daemon(self.program(self.START))

    @mark(load="computes")
    def test_a_paused_daemon_ends_with_a_killed_squall(self):
        self.write("daemon.py", DAEMON)
        os.mkfifo(self.folder / "ticks")
        scenario = self.scenario(self.program(self.START), "{fault: pause, target: n1}, sleep: 1m",
                                 ONLY_CRASHES, "nodes: 1")
        with subprocess.Popen([SQUALL, "run", "--json", scenario], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as squall:
            with open(self.folder / "ticks") as ticks:
                self.assertTrue(any("fault_started" in line for line in squall.stdout))
                squall.kill()
                self.assertTrue(ticks.read())  # returns when no process has the pipe open

    @mark(tier="all")
    def test_a_server_below_a_shell_may_finish_its_work(self):
        command = ["sh", "-c", " ".join(PYTHON) + " '{here}/server.py'; true"]
        code = "on_term(lambda: (wait(0.2), print('flushed'), sys.exit()))"
        self.play(self.server(code, command=command), TERMINATE)
        self.assertIn("flushed", self.text_of("nodes/n1.stderr"))


@mark(tier="all", load="waits")
@needs_namespaces
class Ends(ToyCase):
    def test_the_exit_code_is_the_servers_own_and_no_crash(self):
        self.play(self.server("on_term(lambda: sys.exit('bye'))"), TERMINATE)
        self.assertEqual(self.first_exit(), (1, 0, "bye"))

    @mark(tier="default")
    def test_an_abort_is_a_crash_with_the_lines_before_it(self):
        code = "on_term(lambda: (print('one\\ntwo\\nthree', flush=True), os.abort()))"
        self.play(self.server(code), TERMINATE, FAIL, "being stopped, with SIGABRT")
        self.assertEqual(self.first_exit(), (-1, 6, "three; before that: one | two"))

    def test_a_server_that_does_not_stop_is_killed_after_the_time_of_its_kind(self):
        self.play(self.server("signal.signal(15, signal.SIG_IGN)", stop_timeout="100ms"), TERMINATE,
                  FAIL, "no_crash.hung")
        self.assertEqual(self.first_exit(), (
            -1, 9, "squall sent SIGKILL to the processes that still ran 100ms after SIGTERM"))

    def test_so_is_a_program(self):
        self.play(self.program("trap '' TERM", stop_timeout="100ms"), TERMINATE, FAIL)
        self.assertEqual(self.first_exit()[:2], (-1, 9))

    @mark(tier="default", load="computes")
    def test_a_driver_that_answers_twice_is_not_the_servers_failure(self):
        self.play(self.server(), "put: {key: twice, value: a}, sleep: 1m", HARNESS_ERROR,
                  "answers a request for the second time")

    def test_a_reset_without_a_connection_tested_nothing(self):
        steps = "{fault: reset, target: n1, may_not_match: %s}, put: {key: x, value: a}"
        self.play(self.server(), steps % "false", UNKNOWN, "met no open connection", rest="")
        self.play(self.server(), steps % "true", rest="")


@mark(tier="all", load="waits")
@needs_namespaces
class SlowEnds(ToyCase):
    def test_a_server_may_take_longer_than_a_fault_takes_to_confirm(self):
        self.play(self.server("on_term(lambda: (wait(11), sys.exit(7)))"), TERMINATE)
        self.assertEqual(self.first_exit()[:2], (7, 0))

    def test_a_server_that_cannot_join_is_started_again(self):
        self.write("join.yaml", """
version: 1
name: join
cluster: {kind: etcd, nodes: 4, voters: [n1, n2, n3]}
steps:
  - wait_for: {leader: stable}
  - {fault: partition, id: away, isolate: n4}
  - add: {nodes: n4, as: learner}
  - sleep: 6s
  - heal: away
""")
        self.squall(PASS, "run", "join.yaml")
        self.assertIn("before it had joined", self.text_of("nodes/n4.jsonl"))


@mark(tier="all", load="waits")
@needs_namespaces
class Surroundings(ToyCase):
    @mark(load="computes")
    def test_a_server_may_lock_its_folder(self):
        self.play(self.server("import fcntl\nfcntl.flock(os.open('.', 0), 2 | fcntl.LOCK_NB)"))

    def test_a_server_has_only_the_proxies_of_its_kind(self):
        names = ["http_proxy", "HTTPS_PROXY", "All_Proxy", "no_proxy", "USE_PROXY"]
        code = f"print([name for name in {names} if name in os.environ], flush=True)"
        with unittest.mock.patch.dict(os.environ, dict.fromkeys(names, "http://127.0.0.1:9")):
            self.play(self.server(code, inherits=["*"], environment={"no_proxy": "*"}))
        self.assertIn("['no_proxy', 'USE_PROXY']", self.text_of("nodes/n1.stderr"))

    def test_an_endless_line_is_cut_with_a_mark(self):
        self.play(self.server("print('x' * (20 << 20), 'the end', flush=True)"))
        text = self.text_of("nodes/n1.stderr")
        self.assertLess(len(text), 17 << 20)
        self.assertIn("x\nsquall: the output is too long, and is cut here\n", text)
        self.assertTrue(text.endswith("x the end\n"))

    def test_paths_need_no_quotes_in_a_kinds_files_and_scripts(self):
        script = f"touch {{state}}/mark && exec {' '.join(PYTHON)} {{here}}/server.py"
        self.server(command=["sh", "-c", script])
        odd = self.folder / "a #1: it's"
        odd.mkdir()
        for name in "kind.yaml", "server.py", "driver.py":
            shutil.move(self.folder / name, odd)
        scenario = self.scenario("squall-node", "sleep: 10ms", ONLY_CRASHES, "nodes: 1")
        for change in "", ":A=1":
            self.squall(PASS, "run", scenario, "--kind", f"{odd}/kind.yaml{change}", "--out", odd)
        self.assertTrue((odd / "latest/nodes/n1/work/mark").exists())

    def test_a_binary_may_have_a_tilde_and_a_space(self):
        (self.folder / "new build").mkdir()
        (self.folder / "new build/python").symlink_to(PYTHON[0])
        kind = self.server("print(sys.executable, sys.argv[1:], flush=True)")
        with unittest.mock.patch.dict(os.environ, HOME=str(self.folder)):
            self.play(f"'~/{kind}:~/new build/python --fast'")
        self.assertIn("new build/python ['--fast']", self.text_of("nodes/n1.stderr"))

    @mark(tier="default", load="computes")
    def test_a_relative_path_gets_its_remedy(self):
        for keys in {"command": [*PYTHON, "server.py"]}, {"command": ["./server.py"]}:
            self.play(self.server(**keys), exit_code=HARNESS_ERROR, says='write "{here}/server.py"')
        self.play(self.kind(speaks="maelstrom", command=[*PYTHON, "driver.py"], time_scale=1),
                  exit_code=HARNESS_ERROR, says='write "{here}/driver.py"')

    def test_a_kind_file_among_scenarios_is_none_of_them(self):
        self.scenario(self.server(), "sleep: 10ms", ONLY_CRASHES, "nodes: 1")
        self.squall(PASS, "run", ".")
        self.squall(PASS, "run", "kind.yaml", "s.yaml")


class KindFiles(ToyCase):
    def test_validate_checks_a_kind_as_a_kind(self):
        self.squall(PASS, "validate", self.server(), says="a kind that speaks ip")
        self.squall(USAGE, "validate", self.server(stop_timout="1s"),
                    says="^kind.yaml:1:.*did you mean 'stop_timeout'")

    def test_a_wrong_way_in_is_the_only_error(self):
        output = self.squall(USAGE, "validate", self.server(speaks="IP"), says="'IP'")
        self.assertNotIn("unknown key", output)

    def test_run_does_not_take_a_kind_for_a_scenario(self):
        self.squall(USAGE, "run", self.server(), says="is a kind and no scenario")

    def test_a_placeholder_without_quotes_gets_its_remedy(self):
        for command in ("[python3, {here}/node.py]", "[node, {name}]", "[node, --at={state}/x]",
                        "\n  - {here}/node", "\n  - node\n  - {peers}", "[node,\n  -d={state}]"):
            kind = self.write("k.yaml", f"name: k\nspeaks: maelstrom\ncommand: {command}\n")
            self.squall(USAGE, "validate", kind, says="put the whole word in quotes")

    def test_a_command_on_one_line_gets_its_remedy(self):
        self.squall(USAGE, "validate", self.server(command="db --fast"), says="db, --fast")


@needs_namespaces
class KilledSquall(ToyCase):
    def processes_of_nodes(self):
        for process in pathlib.Path("/proc").glob("[0-9]*"):
            try:
                if (process / "cwd").readlink().is_relative_to(self.folder / "runs"):
                    yield os.pidfd_open(int(process.name))
            except OSError:
                pass

    @mark(load="waits")
    def test_no_process_of_a_supervised_node_stays(self):
        script = f"setsid {' '.join(PYTHON)} '{{here}}/server.py'; true"
        kind = self.server(command=["sh", "-c", script], promises={"clocks": ["rate"]})
        steps = ("{fault: clock, target: all, rate: 1.1}, {fault: pause, target: n1}, "
                 "run: {command: [touch, '{here}/paused'], target: n2}, sleep: 50s, "
                 "{fault: disk_error, target: all, calls: read}")
        squall = subprocess.Popen([SQUALL, "run", self.scenario(kind, steps, ONLY_CRASHES,
                                                                "nodes: 2")],
                                  cwd=self.folder, env={**os.environ, "TMPDIR": str(self.folder)},
                                  stdout=subprocess.DEVNULL)
        while not (self.folder / "paused").exists():
            with self.assertRaises(subprocess.TimeoutExpired):
                squall.wait(0.02)
        processes = list(self.processes_of_nodes())
        squall.kill()
        squall.wait()
        left = []
        for process in processes:
            self.addCleanup(os.close, process)
            if not select.select([process], [], [], 0 if left else 10)[0]:
                left.append(process)
        for process in left:
            with contextlib.suppress(ProcessLookupError):
                signal.pidfd_send_signal(process, signal.SIGKILL)
        self.assertGreaterEqual(len(processes), 6)
        self.assertEqual(left, [])
