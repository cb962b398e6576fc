# SPDX-License-Identifier: Apache-2.0
"""The simulator and clock faults against Linux itself, and with what developers bring: sanitizers,
certificates and races."""
import datetime
import json
import os
import pathlib
import re
import shutil
import subprocess
import unittest

from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, UNKNOWN, USAGE, mark
from server_kit import HERE, ClockCase, Operations

PROGRAMS = pathlib.Path(SQUALL).parent.parent / "tests/servers"
BEHAVIOURS = str(PROGRAMS / "linux_behaviours")
FLAWS = str(PROGRAMS / "planted_flaws")


class DifferentialCase(ClockCase):
    """Each program of linux/ has the same result natively and under squall."""

    def natively(self):
        (self.folder / "native").mkdir()
        done = subprocess.run([BEHAVIOURS], cwd=self.folder / "native", text=True, check=True,
                              stderr=subprocess.PIPE)
        results = dict(re.findall(r"^(\w+): (.*)$", done.stderr, re.MULTILINE))
        self.assertEqual(set(results.values()), {"ok"}, done.stderr)
        self.assertGreater(len(results), 50)
        return {**results, "status": "0"}

    def simulate(self, out, *flags):
        output = self.squall(PASS, "run", "--simulate", "--out", out, *flags,
                             self.waiting("0", "run_program", BEHAVIOURS))
        # One program leaves no room for the patch on purpose.
        self.assertNotRegex(output, "(?<!reads the real clock, which squall )does not model"
                                    "|preempted")

    def check_under(self, fault):
        step = f"{{fault: clock, target: n1, {fault}}}"
        self.squall(PASS, "run", self.waiting("3600", "run_program", BEHAVIOURS, first=step))
        self.assertEqual(self.said(), self.natively())


@mark(tier="all")
class Differential(DifferentialCase):
    def test_in_the_simulator(self):
        self.simulate("runs")
        self.assertEqual(self.said(), self.natively())

    @mark(load="waits")
    def test_after_a_clock_jump(self):
        self.check_under("jump: -1h")


@mark(tier="all")
class MoreDifferential(DifferentialCase):
    def test_a_trace_repeats_and_does_not_change_the_run(self):
        for out, traces in (("plain", "false"), ("a", "true"), ("b", "true")):
            self.simulate(out, "--set", f"log_syscalls={traces}")
        self.assertEqual(self.evidence("plain"), self.evidence("a"))
        one, other = ((self.folder / out / "latest/nodes/n1.syscalls").read_text() for out in "ab")
        self.assertEqual(one.splitlines(), other.splitlines())
        self.assertRegex(one, r'(?m)^\d+ \d+ openat\(-100, "locked", \d+\) = \d+$')

    @mark(load="waits")
    def test_on_a_fast_clock(self):
        self.check_under("jump: -1h, rate: 2")


@mark(tier="all")
class Limits(Operations):
    LINGER = ("/usr/bin/python3 -SBc 'import socket, struct; socket.socket().setsockopt("
              "socket.SOL_SOCKET, socket.SO_LINGER, struct.pack(\"2i\", 1, %d))'")

    def run_toy(self, verdict, before, steps="sleep: 1s", says=""):
        return self.simulate(verdict, self.toy_with(before=before), steps, "", says)

    def result(self):
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def test_a_failure_after_an_unmodelled_feature_names_it(self):
        crash = "; (sleep 0.5; kill -ABRT $$) & true"
        self.run_toy(UNKNOWN, self.LINGER % 5 + crash,
                     says="python3 uses SO_LINGER with a timeout, which squall does not model")
        self.run_toy(FAIL, self.LINGER % 0 + crash)
        self.run_toy(PASS, self.LINGER % 5)

    def test_a_failure_after_a_real_rdtsc_names_its_file(self):
        crash = "; (sleep 0.5; kill -ABRT $$) & true"
        self.run_toy(UNKNOWN, f"{BEHAVIOURS} counter_is_read_far_from_any_free_page" + crash,
                     says=r"code in linux_behaviours whose \w+ reads the real clock")
        self.assertIn("not_deterministic", self.result())
        self.run_toy(FAIL, f"{BEHAVIOURS} adjtimex_reads_the_clock" + crash)
        self.assertNotIn("not_deterministic", self.result())

    def test_an_earlier_failure_stands(self):
        late = f"(sleep 0.5; echo ERROR: AddressSanitizer; sleep 0.3; {self.LINGER % 5}) & true"
        self.run_toy(FAIL, late, "sleep: 2s")

    @mark(tier="default")
    def test_a_restarted_server_has_a_new_pid(self):
        self.run_toy(PASS, "test -e pid && kill -0 $(cat pid) && exit 1; echo $$ >pid",
                     "{fault: kill, target: all, restart_after: 100ms}, sleep: 1s")

    def test_a_spin_that_counts_is_marked(self):
        scenario = self.waiting("0", "run_program", FLAWS, "counting_spin")
        self.squall(PASS, "run", "--simulate", scenario,
                    says="preempted its thread planted_flaws, so this run may not repeat")
        self.assertEqual(self.said(), {"status": "0"})
        self.assertIn("not_deterministic", self.result())

    @mark(tier="default")
    def test_a_stop_is_named(self):
        self.run_toy(HARNESS_ERROR, "kill -STOP $$",
                     says=r"thread \d+ \(sh\) .* SIGSTOP.* no verdict")


@mark(tier="all")
class IdleNode(Operations):
    """It has no peer, no client and no status to report, so squall sets no timer for it."""

    def idle(self, verdict, before, steps, says=""):
        scenario = self.scenario(json.dumps(self.toy_with(before=before)), steps,
                                 "checks: [no_crash]\nfinish: {converge: false}\ntime_limit: 1h",
                                 "nodes: 1")
        self.squall(verdict, "run", "--simulate", scenario, says=says)

    def test_its_late_crash_ends_the_run(self):
        self.idle(FAIL, "(sleep 600; kill -ABRT $$) & true", "sleep: 3000s")
        end = (self.folder / "runs/latest/faults.jsonl").read_text().splitlines()[-1]
        self.assertLess(json.loads(end)["mono_us"], 602e6)

    def test_a_command_still_times_out(self):
        self.idle(UNKNOWN, "true", "sleep: 600s, run: {command: [sleep, '100'], timeout: 2s}",
                  says="did not end in time")


@mark(tier="all")
@unittest.skipUnless(shutil.which("go"), "needs Go")
class GoRuntime(ClockCase):
    """The simulator lets the runtime's sysmon thread doze."""

    def simulate(self, *arguments, **keys):
        subprocess.run(["go", "build", "-o", self.folder / "program", HERE / "linux/go_runtime.go"],
                       check=True)
        self.squall(PASS, "run", "--simulate", "--set", "log_syscalls=true",
                    self.waiting("0", "run_program", str(self.folder / "program"), *arguments,
                                 **keys))
        return self.said()

    def test_a_goroutine_that_holds_the_processor_soon_loses_it(self):
        delays = self.simulate()
        self.assertEqual(delays.pop("status"), "0")
        self.assertEqual(delays.keys(), {"sleep", "poll", "read", "loop"})
        self.assertLess(max(map(int, delays.values())), 200, delays)

    def idle_waits(self, **keys):
        self.assertEqual(self.simulate("idle", **keys), {"status": "0"})
        trace = (self.folder / "runs/latest/nodes/n1.syscalls").read_text()
        return len(re.findall(r" (?:epoll_pwait|nanosleep|futex(?=\(\w+, 12[89],))", trace))

    def test_a_timer_of_an_idle_program_costs_about_one_syscall(self):
        self.assertIn(self.idle_waits(), range(200, 400))

    def test_a_kind_can_keep_sysmon_awake(self):
        self.assertGreaterEqual(self.idle_waits(sysmon_doze=False), 400)
        provenance = (self.folder / "runs/latest/provenance.json").read_text()
        self.assertIn('"sysmon_doze":false', provenance)


class LocalConnections(Operations):
    @mark(tier="all")
    def test_they_carry_no_timestamps_of_the_real_clock(self):
        """With them, the size of a large read differs between two runs of a seed."""
        self.write("ask.py", """
import socket, sys
listener = socket.create_server(("", 0))
ends = [socket.create_connection((host, listener.getsockname()[1])) for host in sys.argv[1:]]
print("stamped", [end.getsockopt(socket.IPPROTO_TCP, socket.TCP_INFO, 8)[5] & 1 for end in ends])
""")
        asking = self.toy_with(before="/usr/bin/python3 -S {here}/ask.py 127.0.0.1 {address}")
        self.simulate(PASS, asking, "sleep: 10ms", "", "")
        self.assertIn("stamped [0, 0]", (self.folder / "runs/latest/nodes/n1.jsonl").read_text())


@mark(tier="all")
class EndlessSpin(Operations):
    def test_virtual_time_goes_on_beside_it(self):
        spinning = self.toy_with(before="(while :; do :; done) & true")
        self.simulate(PASS, spinning, "sleep: 300ms", "", "")

    def test_it_still_gets_turns(self):
        spinning = self.toy_with(before="(trap 'echo has $((6 * 7)) turns; exit' USR1; "
                                        "while :; do :; done) & (sleep 0.1; kill -USR1 $!) & true")
        self.simulate(PASS, spinning, "sleep: 300ms", "", "")
        self.assertIn("has 42 turns", (self.folder / "runs/latest/nodes/n1.jsonl").read_text())


class Chaos(ClockCase):
    @mark(tier="all")
    def test_some_seeds_find_a_race_that_needs_starvation(self):
        for flaw in ("late_helper", "stall"):
            self.waiting("0", "run_program", FLAWS, flaw)
            kind = json.loads((self.folder / "kind.yaml").read_text())
            self.kind(**{**kind, "time_scale": 10, "settings": ["election_timeout"]})
            statuses = set()
            for seed in range(1, 60):
                self.squall(PASS, "run", "--simulate", "--seed", seed, "s.yaml")
                statuses.add(self.said()["status"])
                if len(statuses) == 2:
                    break
            self.assertEqual(statuses, {"0", "1"}, flaw)


class Sanitizers(Operations):
    def check(self, sanitizers, reports):
        program = self.folder / "sanitized"
        subprocess.run([os.environ.get("CXX", "c++"), "-std=c++23", f"-fsanitize={sanitizers}",
                        "-pthread", HERE / "planted_flaws.cpp", "-o", program], check=True)
        for flaw, report in {"none": "", **reports}.items():
            with self.subTest(flaw):
                kind = self.toy_with(before=f"test {{name}} != n1 || {program} {flaw}")
                self.simulate(FAIL if report else PASS, kind, "sleep: 100ms", "",
                              report and f"forbidden_output.*{report}")

    @mark(tier="all")
    def test_address_and_undefined_behaviour(self):
        self.check("address,undefined", {"leak": "LeakSanitizer", "overrun": "heap-buffer-overflow",
                                         "overflow": "signed integer overflow"})

    @mark(tier="all")
    def test_threads(self):
        self.check("thread", {"race": "ThreadSanitizer: data race"})

    def test_a_recovered_panic_of_go_is_no_report(self):
        lines = ("echo 'panic: runtime error: nil'; echo 'main.go:12: runtime error: nil'; "
                 "echo 'http: panic serving n2:54321: runtime error: nil'; "
                 "echo 'recovered 10.77.0.2:54321: runtime error: nil'")
        self.simulate(PASS, self.toy_with(before=lines), "sleep: 100ms", "")


@mark(tier="all")
class StartDate(Operations):
    def date_of_run(self):
        first = json.loads((self.folder / "runs/latest/faults.jsonl").read_text().splitlines()[0])
        return first["time"][:19] + "Z"

    def test_the_scenario_overrides_the_kind_and_the_default(self):
        cases = (({}, "", "2000"), ({"start_date": "2031-05-06"}, "", "2031"),
                 ({"start_date": "now"}, "start_date: 1999-12-31T12:00:00Z", "1999"))
        for of_kind, of_scenario, year in cases:
            kind = self.toy_with(before="date +year:%Y", **of_kind)
            self.simulate(PASS, kind, "sleep: 1ms", of_scenario)
            self.assertIn(f"year:{year}", self.lines("logs"))
            self.assertEqual(self.date_of_run()[:4], year)

    def test_now_is_recorded_and_repeated(self):
        before = datetime.datetime.now(datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M:%SZ")
        kind = self.toy_with(before="echo ERROR: LeakSanitizer", start_date="now")
        output = self.simulate(FAIL, kind, "sleep: 1ms", "")
        date = self.date_of_run()
        self.assertGreaterEqual(date, before)
        self.assertIn(f"--set start_date={date}", output)
        self.assertIn(date, (self.folder / "runs/latest/scenario.yaml").read_text())
        self.squall(FAIL, "soak", "--simulate", "--kind", kind, "--seeds", 1, "--no-shrink",
                    says=r"--start-date 2\S+Z --seed 1")

    def test_a_wrong_date_is_refused(self):
        for date in ("2026-02-30", "1900-01-01", "tomorrow", "2026-03-01 12:00"):
            self.simulate(USAGE, self.toy_with(), "sleep: 1ms", f"start_date: {date}",
                          "expected now, or a date")
        self.squall(USAGE, "soak", "--start-date", "soon", says="expected now, or a date")

    @mark(tier="default")
    @unittest.skipUnless(shutil.which("openssl"), "openssl is not installed")
    def test_a_complaint_about_a_certificate_names_the_setting(self):
        command = "openssl req -x509 -newkey ed25519 -nodes -subj /CN=n1 -keyout k.pem -out c.pem"
        subprocess.run(command.split(), cwd=self.folder, check=True, stderr=subprocess.DEVNULL)
        kind = self.toy_with(before="openssl verify -CAfile {here}/c.pem {here}/c.pem || exit 1")
        self.simulate(HARNESS_ERROR, kind, "sleep: 1ms", "", "add `start_date: now`")
        self.simulate(PASS, kind, "sleep: 1ms", "start_date: now")

    @unittest.skipUnless(shutil.which("openssl"), "openssl is not installed")
    def test_etcd_with_tls(self):
        self.squall(PASS, "run", "--simulate", ROOT / "scenarios/servers/etcd/tls.yaml")
        output = (self.folder / "runs/latest/nodes/n1.stderr").read_text()
        self.assertIn("https://10.77.0.2:2380", output)


if __name__ == "__main__":
    unittest.main()
