# SPDX-License-Identifier: Apache-2.0
"""Kinds that speak Maelstrom's protocol."""
import os
import select
import subprocess
import sys

from kit import FAIL, HARNESS_ERROR, HERE, PASS, SQUALL, USAGE, Case, mark

INIT_OK = """read l; echo '{"dest":"c0","body":{"type":"init_ok"}}'; """
SINGLE = f"exec {sys.executable} {HERE}/single.py"


@mark(tier="all", load="waits")
class Contract(Case):
    def shell(self, script):
        return self.kind(speaks="maelstrom", command=["sh", "-c", script])

    @mark(tier="default")
    def test_a_plain_node_keeps_its_state_and_may_pass_requests_on(self):
        steps = "sleep: 300ms, {fault: kill, target: n1}, restart: n1, sleep: 300ms"
        self.squall(PASS, "run", self.scenario(self.shell(SINGLE), steps))
        self.assertIn("acknowledged_writes_survive", self.checks("pass"))
        self.squall(PASS, "check", "--deep")
        self.squall(PASS, "logs")
        self.squall(PASS, "report")

    def test_a_plain_node_gets_integers_from_the_probes_of_an_outage(self):
        steps = "sleep: 300ms, {fault: pause, target: n1, duration: 2s}, sleep: 2500ms"
        self.squall(PASS, "run", self.scenario(self.shell(SINGLE), steps))

    def test_a_cas_must_succeed_if_it_finds_its_value(self):
        load = "sleep: 1s", "workload: {type: cas, clients: 1, keys: 1}"
        self.squall(PASS, "run", self.scenario(self.shell(SINGLE), *load))
        self.assertIn('"swapped":true', (self.folder / "runs/latest/history.jsonl").read_text())
        self.write("refuses.py", (HERE / "single.py").read_text().replace('op["from"]', "None"))
        kind = self.shell(f"exec {sys.executable} {self.folder}/refuses.py")
        self.squall(FAIL, "run", self.scenario(kind, *load))
        self.assertIn("linearizable", self.checks("fail"))

    def test_a_plain_node_gets_neither_strings_nor_copies(self):
        kind = self.shell(SINGLE)
        self.squall(USAGE, "run", self.scenario(kind, rest="workload: {value_size: 600}"),
                    says="values are integers")
        self.squall(USAGE, "run", self.scenario(kind, "{fault: duplicate, percent: 50}"),
                    says="forwarded request twice")

    def test_a_node_without_a_store_never_passes(self):
        for script in f"exec {HERE}/echo.sh", INIT_OK + "exec tail -f /dev/null":
            file = self.scenario(self.shell(script), "sleep: 1ms", "finish: {timeout: 200ms}")
            self.squall(FAIL, "run", file, says="the probe was not committed")

    def test_a_broken_contract_is_a_harness_error(self):
        for script, words in [
                ("echo {name} of {peers} >&2; exit 7", "init_ok with exit code 7: n. of n.,n."),
                ("echo hello; cat", "line 1 of its stdout is not a JSON object.*: hello"),
                (INIT_OK + "echo {}; cat", "line 2 of its stdout .*'body' not found"),
                (INIT_OK + INIT_OK[8:].replace("c0", "n9") + "cat", "is for no node or client"),
                ("tr '\\0' x </dev/zero", "no newline within 16 MiB")]:
            self.squall(HARNESS_ERROR, "run", self.scenario(self.shell(script)), says=words)
        missing = self.kind(speaks="maelstrom", command=["/no/program"])
        self.squall(HARNESS_ERROR, "run", self.scenario(missing), says="cannot run /no/program")

    def test_a_node_that_dies_later_fails_no_crash(self):
        self.squall(FAIL, "run", self.scenario(self.shell(INIT_OK + "read l; echo oh >&2; exit 3")))
        self.assertIn("exit code 3: oh", self.checks("fail")["no_crash"])

    def stubborn(self, steps):
        """A node that ignores SIGTERM and starts a daemon. All of them hold the returned pipe."""
        os.mkfifo(self.folder / "pipe")
        pipe = os.open(self.folder / "pipe", os.O_RDONLY | os.O_NONBLOCK)
        self.addCleanup(os.close, pipe)
        daemon = "(setsid sh -c 'echo >&3; exec tail -f /dev/null' &); "
        kind = self.shell("trap '' TERM HUP; exec 3>{here}/pipe; " + daemon + SINGLE)
        return self.scenario(kind, steps, cluster="nodes: 1"), pipe

    def next_bytes(self, pipe):
        self.assertTrue(select.select([pipe], [], [], 60)[0], "a process is left")
        return os.read(pipe, 100)

    def test_no_child_outlives_the_run(self):
        file, pipe = self.stubborn(
            "mark: begun, repeat: {duration: 30s, steps: [sleep: 50ms], until: {acknowledged: "
            "{by: all, since: begun, at_least: 20}}}, {fault: kill, target: n1}, restart: n1")
        self.squall(PASS, "run", file)
        self.assertTrue(self.next_bytes(pipe))
        self.assertFalse(self.next_bytes(pipe))

    def test_no_child_outlives_a_killed_squall(self):
        file, pipe = self.stubborn("sleep: 100s")
        with subprocess.Popen([SQUALL, "run", file], cwd=self.folder, stdout=subprocess.DEVNULL,
                              env={**os.environ, "TMPDIR": str(self.folder)}) as squall:
            self.assertTrue(self.next_bytes(pipe))
            squall.kill()
        self.assertFalse(self.next_bytes(pipe))


class Silence(Case):
    @mark(tier="all", load="waits")
    def test_a_node_that_never_answers_init_is_a_harness_error(self):
        kind = self.kind(speaks="maelstrom", command=["tail", "-f", "/dev/null"])
        self.squall(HARNESS_ERROR, "run", self.scenario(kind), says="did not answer init")


@mark(tier="all", load="waits")
class WrongRafts(Case):
    def caught(self, bug, check, words, steps, rest=""):
        kind = self.kind(speaks="maelstrom", evidence=["roles", "applied"],
                         command=[sys.executable, "-B", f"{HERE}/wrong.py", bug])
        self.squall(FAIL, "run", self.scenario(kind, steps, f"checks: [{check}]\n{rest}"))
        self.assertRegex(self.checks("fail")[check], words)

    def test_acknowledges_before_it_replicates(self):
        self.caught("AcknowledgesEarly", "acknowledged_writes_survive", "acknowledged the write",
                    "wait_for: {leader: stable}, sleep: 300ms, "
                    "{fault: partition, isolate: leader}, sleep: 500ms, agree: {nodes: 2}",
                    "workload: {mix: {put: 1}, keys: 30}")

    def test_two_leaders(self):
        self.caught("TwoLeaders", "election_safety", "both n. .* and n. .* became leader",
                    "wait_for: {leader: stable}, {fault: partition, isolate: all}, sleep: 5s")

    def test_loses_its_log_on_restart(self):
        self.caught("ForgetsItsLog", "state_machine_safety", "first entry that differs is 1",
                    "agree: {nodes: 3}, {fault: kill, target: all}, restart: all")

    @mark(tier="default")
    def test_reads_on_a_stale_follower(self):
        self.caught("ReadsOnFollowers", "no_stale_read", "Later n. answered the read",
                    "{fault: partition, isolate: follower}, sleep: 10s",
                    "workload: {reads_from: any}")
