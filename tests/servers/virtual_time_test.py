# SPDX-License-Identifier: Apache-2.0
"""Unmodified programs with a clock of squall's: in the simulator, and with clock faults."""
import json
import pathlib
import re
import sys
import unittest

HERE = pathlib.Path(__file__).resolve().parent
sys.path.insert(0, str(HERE.parent / "kinds"))
from kit import FAIL, HARNESS_ERROR, PASS, ROOT, mark  # noqa: E402
from server_kit import TOY, ClockCase  # noqa: E402

WAITS = {"sleep", "futex", "select", "poll", "epoll", "timerfd", "date", "sigtimedwait", "alarm",
         "timer", "shell"}
PLAIN = ROOT / "tests/kinds/plain.py"
DIALER = """import socket, sys, time
listener, dialed = socket.create_server(("", 7000), backlog=1000), []
while sys.argv[1] == "n2":
    if listener.accept()[1][0] == "10.77.0.1":
        print("accepted", time.time(), file=sys.stderr)
time.sleep(5)
for _ in range(900):
    dialed.append(socket.socket(type=socket.SOCK_STREAM | socket.SOCK_NONBLOCK))
    dialed[-1].connect_ex(("10.77.0.2", 7000))
    time.sleep(0.1)
time.sleep(1000)
"""


@mark(tier="all")
class Waits(ClockCase):
    @mark(tier="default")
    def test_each_wait_takes_its_virtual_time(self):
        self.squall(PASS, "run", "--simulate", self.waiting("20"))
        said = self.said()
        self.assertEqual(said.keys(), WAITS)
        for name, seconds in said.items():
            self.assertTrue(20 <= float(seconds) < (21.3 if name == "date" else 20.3), said)

    def test_calls_that_block_wait_for_other_threads_and_processes(self):
        self.squall(PASS, "run", "--simulate", self.waiting("3", "block_on_streams"))
        said = self.said()
        for name in ("receive", "flock", "signalfd", "terminate"):
            self.assertAlmostEqual(float(said[name]), 3, delta=0.3, msg=name)

    @mark(load="waits")
    def test_a_signal_interrupts_only_the_thread_that_gets_it(self):
        self.squall(PASS, "run", "--simulate", self.waiting("0", "signal_another_thread"))
        self.assertEqual(self.said(), {})

    def test_a_loop_over_the_clock_ends(self):
        self.squall(PASS, "run", "--simulate", self.waiting("0", "watch_the_clock"))

    def test_the_seed_decides_all_that_a_program_sees(self):
        def seen(seed, out):
            self.squall(PASS, "run", "--simulate", "--seed", seed, "--out", out,
                        self.waiting("0", "show_surroundings"))
            return self.said(out)

        first, other = seen(1, "a"), seen(2, "a")
        self.assertEqual(seen(1, "a folder with a long name"), first)
        self.assertNotEqual(other["random"], first["random"])
        self.assertNotEqual(other["order"], first["order"])

    def test_a_wait_that_squall_does_not_model_is_named(self):
        self.squall(HARNESS_ERROR, "run", "--simulate", self.waiting("0", "wait_for_a_requeue"),
                    says=r"n1: thread \d+ \(python3\) .* system call futex.* no verdict")


@mark(load="waits")
class ClockFaults(ClockCase):
    def test_waits_follow_a_clock_that_leaps_while_they_last(self):
        # A wait that begins after a leap needs the next one. The last one meets a serving node.
        leaps = ("mark: begun, repeat: {times: 100, "
                 "until: {acknowledged: {by: all, since: begun, at_least: 1}}, steps: ["
                 "{fault: clock, target: n1, skew: 1h, duration: 100ms}, sleep: 200ms, "
                 "get: {key: k1, retry: false, may_fail: true}]}, "
                 "{fault: clock, target: n1, skew: 1h}, sleep: 100ms")
        for cluster in ([], ["--simulate"]):
            with self.subTest(cluster):
                self.squall(PASS, "run", *cluster, self.waiting("3500", first=leaps))
                said = self.said()
                self.assertEqual(said.keys(), WAITS)
                self.assertGreaterEqual(min(map(float, said.values())), 3500)

    @mark(tier="all")
    def test_a_jump_changes_the_wall_clock_alone(self):
        jump = "{fault: clock, target: n1, jump: -1h}, sleep: 500ms"
        for cluster in ([], ["--simulate"]):
            with self.subTest(cluster):
                scenario = self.waiting("3600", "show_the_date", first=jump)
                self.squall(PASS, "run", *cluster, scenario)
                self.assertEqual(self.said(), {"back": "3600"})

    @mark(tier="all")
    def test_a_signalfd_keeps_its_events(self):
        fault = "{fault: clock, target: n1, jump: 1h}, sleep: 500ms"
        self.squall(PASS, "run", self.waiting("20", "poll_for_a_signal", first=fault))
        self.assertEqual(self.said(), {"events": "1"})

    @mark(load="computes")
    def test_a_fast_clock_shortens_waits(self):
        fast = "{fault: clock, target: n1, rate: 10}"
        self.squall(PASS, "run", "--simulate", self.waiting("200", first=fast))
        self.assertEqual(self.said().keys(), WAITS)


class LongPause(ClockCase):
    @mark(tier="all")
    def test_no_answer_to_the_waiting_packets_is_lost(self):
        self.write("dialer.py", DIALER)
        self.kind(speaks="ip", command=["/usr/bin/python3", "{here}/dialer.py", "{host}"],
                  ready={"port": 7000}, time_scale=1)
        self.squall(PASS, "run", "--simulate", self.scenario(
            "kind.yaml", "{fault: pause, target: n2, duration: 100s}, sleep: 102s",
            "time_limit: 5m", "nodes: 2"))
        text = (self.folder / "runs/latest/nodes/n2.stderr").read_text()
        times = [float(at) for at in re.findall(r"accepted (.*)", text)]
        # The others would have waited for a retransmit of their SYN.
        self.assertGreaterEqual(sum(at < times[0] + 0.3 for at in times), 900)


class EtcdTwice(ClockCase):
    def test_a_seed_gives_the_same_run_again(self):
        steps = ("sleep: 300ms, {fault: loss, percent: 20, duration: 300ms}, "
                 "{fault: clock, target: follower, rate: 2, duration: 300ms}, "
                 "{fault: pause, target: leader, duration: 1s}, sleep: 1s, "
                 "{fault: power_loss, target: majority, restart_after: 0ms}, sleep: 1s")
        scenario = self.scenario("etcd", steps, "scaled_by: 1\nworkload: {rate: 50}")
        # Only with a trace are Go's calls on non-blocking sockets trapped.
        for out, traces in (("a", "false"), ("another folder", "true")):
            self.squall(PASS, "run", "--simulate", "--out", out, scenario,
                        "--set", f"log_syscalls={traces}")
        self.assertEqual(self.evidence("a"), self.evidence("another folder"))
        self.assertGreater(self.evidence("a")[0].count(b'"event":"ok"'), 30)


class EtcdRejoins(ClockCase):
    @mark(tier="all")
    def test_a_node_that_missed_its_removal_joins_anew_and_can_leave_again(self):
        for fault in ("kill, target", "partition, isolate"):
            with self.subTest(fault):
                steps = (f"put: {{key: k1}}, {{fault: {fault}: n3}}, "
                         "remove: {nodes: n3, timeout: 20s}, add: {nodes: n3, timeout: 20s}, "
                         "heal: all, restart: all, get: {key: k1, at: n3, timeout: 20s}, "
                         "remove: {nodes: n3, timeout: 20s}, sleep: 4s")
                self.squall(PASS, "run", "--simulate", self.scenario("etcd", steps, "scaled_by: 1"))
                log = (self.folder / "runs/latest/nodes/n3.jsonl").read_text()
                self.assertNotIn("before it had joined", log)


@mark(tier="all")
class Searches(ClockCase):
    def test_a_server_that_computes_for_ever_does_not_stop_time(self):
        loop = "sh -c 'sleep 0.2; while :; do n=$((n + 1)); done' >/dev/null &"
        self.squall(PASS, "run", "--simulate",
                    self.waiting("0", "run_program", "sh", "-c", loop + " sleep 0.5"),
                    says="preempted its thread sh, so this run may not repeat")

    def test_a_failure_of_a_server_reproduces_and_shrinks(self):
        output = self.squall(FAIL, "soak", "--simulate", "--kind", f"{TOY}:PLANT=set_lost",
                             "--workload", "set", "--seeds", 10, "--confirm", 0,
                             "--shrink-for", "30s", says="It reproduces")
        shrunk = re.search(r"--simulate (\S+shrunk.yaml)", output)[1]
        self.squall(FAIL, "run", "--simulate", shrunk)

    def test_a_server_that_refuses_a_smaller_cluster_is_still_shrunk(self):
        server = (f"test {{nodes}} = 3 && mkdir once && exec /usr/bin/python3 -SB {TOY.parent}"
                  "/server.py {name} {config}/../../ledger {peers:{address}}")
        kind = self.kind(speaks="ip", time_scale=1, ready={"text": "the toy is up"},
                         command=["sh", "-c", server], environment={"CONFIG": "{config}"},
                         driver=["/usr/bin/python3", "-SB", str(TOY.parent / "driver.py")],
                         evidence=["leader"])
        scenario = self.scenario(kind, "sleep: 10ms, {fault: kill, target: n1}", "")
        self.squall(FAIL, "shrink", "--simulate", "--confirm", 0, scenario,
                    says="to 1 step, 1 fault, 3 nodes")

    def test_a_sweep_visits_each_disk_call_of_a_server(self):
        steps = "put: {key: k1, value: one}, put: {key: k1, value: two}"
        scenario = self.scenario("etcd", steps, "scaled_by: 1", "nodes: 1")
        lines = map(json.loads, self.lines("sweep", "--simulate", "--json", scenario).splitlines())
        points = [line for line in lines if line.get("event") == "point"]
        self.assertEqual({point["verdict"] for point in points}, {"pass"})
        self.assertLessEqual({1, 2}, {point["nth"] for point in points if point["call"] == "sync"})

    def test_verify_runs_a_seed_of_a_plain_program_twice(self):
        kind = self.kind(speaks="maelstrom", time_scale=1,
                         command=["/usr/bin/python3", "-B", str(PLAIN), "0.2"])
        self.squall(PASS, "kinds", "--verify", kind, says="two runs with one seed are equal")

    def test_verify_names_the_first_difference(self):
        starts = self.folder / "starts"
        node = f"echo x >>{starts}; cat {starts} >&2; exec /usr/bin/python3 -B {PLAIN} 0.2"
        kind = self.kind(speaks="maelstrom", time_scale=1, command=["sh", "-c", node])
        self.squall(FAIL, "kinds", "--verify", kind,
                    says=r"differ at nodes/n\d.jsonl:\d.* first call that differs is at "
                         r"nodes/n\d.syscalls:\d+: `\d+ \d+ (read|copy_file_range)\(")


if __name__ == "__main__":
    unittest.main()
