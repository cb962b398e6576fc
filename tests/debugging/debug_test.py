# SPDX-License-Identifier: Apache-2.0
"""`squall debug` on a server: the toy, with ticker.cpp beside it on each node."""
import hashlib
import os
import pathlib
import pty
import re
import select
import shutil
import signal
import subprocess
import unittest.mock

from kit import HARNESS_ERROR, PASS, ROOT, SQUALL, UNKNOWN, USAGE, Case, mark, needs_namespaces

TICKER = pathlib.Path(SQUALL).parent.parent / "tests/debugging/ticker"
TOY = ROOT / "tests/servers/toy"
PYTHON = ["/usr/bin/python3", "-SB"]
ASKS = """import socket, sys
try:
    print(socket.create_connection((sys.argv[1], 7000), timeout=float(sys.argv[2])).recv(99))
except TimeoutError:
    print("no answer")"""
N1 = "10.77.0.1"  # in a chroot, nodes have no host names
CUT = "sleep: 1s, {fault: partition, isolate: n2, duration: 300ms}, sleep: 1s"


def needs(*tools):
    return unittest.skipUnless(all(map(shutil.which, tools)), f"needs {' and '.join(tools)}")


def ask(address, timeout=60):
    return ["--", *PYTHON, "-c", ASKS, address, str(timeout)]


def batch(*commands):
    return ["--gdb", "--", "-nx", "-batch", *(word for one in commands for word in ("-ex", one))]


@needs_namespaces
class DebugCase(Case):
    def toy(self, habit="", server=(TOY / "server.py",)):
        return self.kind(
            speaks="ip", time_scale=1, ignores=["all"], ready={"text": "the toy is up"},
            operations=["read", "put", "cas"], driver=[*PYTHON, str(TOY / "driver.py")],
            command=["sh", "-c", f'"$0" {{address}} {habit} & exec "$@"', str(TICKER), *PYTHON,
                     *map(str, server), "{name}", "{config}/../../ledger", "{peers:{address}}"])

    def record(self, steps=CUT, habit=""):
        scenario = self.scenario(self.toy(habit), steps, "workload: {rate: 10}")
        self.squall(PASS, "run", "--simulate", scenario)

    def debug(self, exit_code, *arguments, says=""):
        """Also checks that the run's folder stays as it is, and that the replay leaves nothing."""
        before = self.digests()
        output = self.squall(exit_code, "debug", *arguments, says=says)
        self.assertEqual(self.digests(), before)
        self.assertEqual(list(self.folder.glob("squall-debug-*")), [])
        return output

    def digests(self):
        return {path: hashlib.sha1(path.read_bytes()).digest()
                for path in (self.folder / "runs").rglob("*") if path.is_file()}

    def line_of(self, file, text):
        lines = (self.folder / "runs/latest" / file).read_text().splitlines()
        return f"{file}:{next(i for i, line in enumerate(lines, 1) if text in line)}"


class Commands(DebugCase):
    def test_a_command_has_the_files_the_server_and_the_faults_of_the_moment(self):
        self.record()
        self.write("ask.py", ASKS)
        ask_py = f"{' '.join(PYTHON)} $OLDPWD/ask.py"
        faults = (self.folder / "runs/latest/faults.jsonl").read_text()
        stop = int(re.search(r'"mono_us":(\d+),"event":"fault_ended"', faults)[1]) / 1e6 - 0.01
        output = self.debug(
            7, "--at", f"{stop:.6f}", "--node", "n2", "--", "sh", "-c",
            f"hostname; cat ticks; {ask_py} 127.0.0.1 60; {ask_py} {N1} 1; rm ticks; exit 7")
        shown = re.search(r"n2 (\d+) b'ticks (\d+)\\n' no answer", output)
        self.assertTrue(shown, output)
        kept, told = map(int, shown.groups())
        self.assertIn(int(stop * 10) - kept, (0, 1, 2))
        self.assertIn(told - kept, (0, 1))
        # So the partition has outlasted its duration.
        self.assertGreater(float(re.search(r"ran until ([\d.]+) s", output)[1]), stop + 0.01)


@mark(tier="all")
class Mistakes(DebugCase):
    def test_bad_requests_are_refused_before_the_replay(self):
        self.debug(USAGE, says="runs/latest is not the folder of a run")
        self.record("sleep: 300ms")
        self.write("mine", "precious")
        for arguments, message in {
                "--at 1h": r"--at 1h is after the end of the run, which is at \d",
                "--at soon": "'soon' is no time such as 4.7s, and no line",
                "--at history.jsonl:9999": "the run has no line history.jsonl:9999",
                "--node n4": "no node 'n4', only n1 to n3",
                "--gdb --dlv": "excludes"}.items():
            self.assertNotIn("Replaying", self.debug(USAGE, *arguments.split(), says=message))
        self.debug(127, "--at", "0.2", "--", "no-such-program", says="cannot run no-such-program")

    @mark(load="waits")
    def test_a_run_in_real_time_has_no_replay(self):
        self.squall(PASS, "run", self.scenario("squall-node"))
        self.debug(USAGE, says="ran in real time, so it cannot be replayed")

    def test_a_missing_debugger_is_named(self):
        self.record("sleep: 300ms")
        (self.folder / "bin").mkdir()
        (self.folder / "bin/sh").symlink_to(shutil.which("sh"))
        with unittest.mock.patch.dict(os.environ, PATH=str(self.folder / "bin")):
            self.debug(HARNESS_ERROR, "--gdb", says="--gdb needs gdb, which is not on PATH")
            self.debug(HARNESS_ERROR, "--dlv", says="Debian's package is delve")
            self.debug(HARNESS_ERROR, "--core", "c", says="--core needs gdb")

    def test_a_replay_that_diverges_says_where_and_what_has_changed(self):
        self.record()
        kind = self.folder / "kind.yaml"
        kind.write_text(kind.read_text().replace("& exec", "& echo changed; exec"))
        output = self.debug(UNKNOWN, "--at", "1s", "--", "echo", "at the stop")
        self.assertRegex(output, r"may not repeat.*kind.*diverges from the recorded run at 0\.\d+ "
                                 r"s, in nodes/n\d.jsonl:\d+ recorded: \{.* replayed: \{.*changed")
        self.assertNotIn("at the stop", output)


@mark(tier="all")
class Stops(DebugCase):
    def test_time_moves_only_for_a_command_that_waits_for_a_server(self):
        self.record()
        self.assertNotIn("The nodes ran", self.debug(PASS, "--at", "0.7", "--", "sleep", "0.5"))
        self.debug(PASS, "--at", "0.75", "--node", "n2", *ask(N1), says=r"ticks 7.* until 0\.7")

    def test_a_node_that_is_down_or_paused_has_its_files(self):
        self.record("sleep: 1s, {fault: kill, target: n1}, {fault: pause, target: n2}, sleep: 1s")
        at = ["--at", self.line_of("faults.jsonl", "finishing")]
        self.debug(PASS, *at, "--node", "n1", "--", "sh", "-c", "hostname; cat ticks",
                   says=r"n1 is down. n1 1\d$")
        self.debug(PASS, *at, "--node", "n2", *ask("127.0.0.1", 1), says="n2 is paused.*no answer")

    @mark(load="waits")
    def test_a_signal_ends_everything(self):
        self.record()
        deaf = ["sh", "-c", "trap '' INT TERM; echo up; cat"]
        for number in signal.SIGINT, signal.SIGTERM, signal.SIGKILL:
            with subprocess.Popen(
                    [SQUALL, "debug", "--at", "1", "--", *deaf], cwd=self.folder,
                    env={**os.environ, "TMPDIR": str(self.folder)}, stdin=subprocess.PIPE,
                    stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as squall:
                self.assertEqual(squall.stdout.readline(), b"up\n")
                squall.send_signal(number)
                self.assertEqual(squall.stdout.read(), b"")  # the command has ended too
            if number != signal.SIGKILL:
                self.assertEqual(squall.returncode, 128 + number)
                self.assertEqual(list(self.folder.glob("squall-debug-*")), [])


@mark(tier="all")
@needs("gdb")
class Gdb(DebugCase):
    AT = ["--at", "0.75", "--node", "n2", "--process", "ticker"]

    def test_stacks_have_all_threads_of_the_server_and_none_of_the_driver(self):
        self.record("sleep: 500ms", habit="spin")
        output = self.debug(PASS, "--at", "0.5", "--node", "n2", "--stacks")
        self.assertEqual(re.findall("==== (.*?) ====", output), ["n2: python3", "n2: ticker"])
        for frame in "serve_clients", "main", "spin_forever":
            self.assertRegex(output, rf"{frame} \([^#]*ticker.cpp:\d+")

    def test_a_core_has_the_state_of_the_moment(self):
        self.record()
        self.debug(PASS, *self.AT, "--core", "my core")
        shown = subprocess.check_output(
            ["gdb", "-nx", "-batch", "-ex", "print *(int*)&ticks", TICKER, self.folder / "my core"],
            text=True, stderr=subprocess.DEVNULL)
        self.assertIn("$1 = 7", shown)
        self.debug(USAGE, *self.AT, "--core", "my core", says="my core exists")

    def test_breakpoints_and_a_long_pause_do_not_change_the_run(self):
        self.record()
        output = self.debug(PASS, *self.AT, *batch(
            "break on_tick if count % 5 == 0", "continue", "shell sleep 3", "next", "next",
            "continue", "delete", "continue"))
        self.assertRegex(output, r"on_tick \(count=10\).*on_tick \(count=15\).*"
                                 "the scenario has ended at .* with the recorded evidence")
        self.assertNotIn("departs", output)

    def test_a_change_by_the_user_is_a_departure(self):
        self.record()
        self.debug(PASS, *self.AT, *batch(
            "break on_tick", "continue", r'call (long)write(2, "hello\n", 6)', "delete",
            "continue"),
            says=r"departs from the recorded one at 0\.8\d+ s, in nodes/n2.jsonl.*hello")

    def test_a_server_with_a_blocking_accept_serves_under_the_debugger(self):
        asks = self.write("asks.sh", "sleep 1; exec 3</dev/tcp/$1/7000; cat <&3; sleep 99")
        scenario = self.scenario(self.toy(f"& bash {self.folder / asks} {{address}}"), CUT)
        self.squall(PASS, "run", "--simulate", scenario)
        output = self.debug(PASS, *self.AT, *batch("tbreak answer_client", "continue", "continue"))
        self.assertRegex(output, r"answer_client \(client=\d.*with the recorded evidence")

    def test_the_end_of_the_process_ends_the_replay(self):
        self.record("sleep: 1s, {fault: kill, target: n2}, sleep: 500ms")
        self.debug(PASS, *self.AT, *batch("continue"), says="SIGKILL")
        self.debug(USAGE, "--at", "0.5", "--process", "x", "--gdb",
                   says=r"only python3 \(\d+\), ticker")
        self.debug(USAGE, "--at", self.line_of("faults.jsonl", "finishing"), "--node", "n2",
                   "--gdb", says="n2 has no process at that moment")


@mark(tier="all")
class Terminal(DebugCase):
    def start(self, *arguments):
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            os.chdir(self.folder)
            os.execve(SQUALL, [SQUALL, "debug", *arguments], {
                **os.environ, "TMPDIR": str(self.folder), "HOME": str(self.folder), "TERM": "dumb",
                "SHELL": "/bin/bash"})
        self.addCleanup(os.close, self.terminal)

    def type(self, keys, until):
        os.write(self.terminal, keys.encode())
        shown = ""
        while not re.search(until, shown, re.DOTALL):
            self.assertTrue(select.select([self.terminal], [], [], 120)[0], shown)
            shown += os.read(self.terminal, 4096).decode(errors="replace")

    def exit_code(self):
        return os.waitstatus_to_exitcode(os.waitpid(self.pid, 0)[1])

    def test_ctrl_c_in_the_shell_ends_only_its_command(self):
        self.record()
        self.start("--at", "0.75", "--node", "n3")
        self.type("", "This shell is on n3.*[$#] $")
        self.type("sh -c 'echo $SQUALL_NODE; exec sleep 999'\n", "n3\r\n")
        self.type("\x03", "[$#] $")
        self.type("cat ticks; exit 5\n", "7\r\n")
        self.assertEqual(self.exit_code(), 5)

    @needs("gdb")
    def test_ctrl_c_in_gdb_stops_the_cluster_and_sigterm_ends_squall(self):
        self.record("sleep: 40s")
        self.start("--gdb", *Gdb.AT)
        self.type("", r"\(gdb\) $")
        self.type('dprintf on_tick,"tick %d\\n",count\ncontinue\n', r"tick \d")
        self.type("\x03", r"SIGINT.*\(gdb\) $")
        self.type("continue\n", r"tick \d")
        os.kill(self.pid, signal.SIGTERM)
        self.assertEqual(self.exit_code(), 128 + signal.SIGTERM)


@needs("gdb", "setpriv")
@unittest.skipUnless(os.getuid() == 0, "the other tests run without root already")
class Unprivileged(DebugCase):
    def as_nobody(self, *arguments):
        return subprocess.run(
            ["setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", *arguments],
            env={"PATH": os.environ["PATH"], "HOME": str(self.folder)}, cwd=self.folder, text=True,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    @mark(tier="all")
    def test_nothing_needs_root(self):
        self.folder.chmod(0o777)
        if self.as_nobody("unshare", "--map-root-user", "--net", "cksum", TOY / "driver.py", TICKER
                          ).returncode != 0:
            self.skipTest("nobody cannot read the checkout, or gets no user namespace")
        self.as_nobody(SQUALL, "run", "--simulate", self.scenario(self.toy(), CUT))
        for arguments, expected in ((["--stacks"], "serve_clients"), (ask(N1), "ticks 7"),
                                    (batch("break on_tick", "continue"), "count=8")):
            done = self.as_nobody(SQUALL, "debug", *Gdb.AT, *arguments)
            self.assertEqual(done.returncode, PASS, done.stdout)
            self.assertIn(expected, done.stdout)
