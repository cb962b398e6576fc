# SPDX-License-Identifier: Apache-2.0
"""A lack of memory, of room for output or of streams is no verdict, and hides none."""
import json
import subprocess

from kit import FAIL, HARNESS_ERROR, PASS, ROOT, SQUALL, USAGE, Case, mark, needs_namespaces

FAILING = ROOT / "tests/scenarios/must_fail/lease_on_a_late_clock.yaml"
ONLY_CRASHES = "checks: [no_crash]\nfinish: {converge: false}"


class Shell(Case):
    def exit_code(self, line):
        return subprocess.run(["sh", "-c", line, SQUALL], cwd=self.folder, timeout=120,
                              stdout=subprocess.DEVNULL, stderr=subprocess.DEVNULL).returncode

    def server(self, script):
        kind = self.kind(speaks="ip", command=["sh", "-c", script + "; exec sleep 600"],
                         ready={"text": "up"}, time_scale=1)
        return self.scenario(kind, "sleep: 1s", ONLY_CRASHES, "nodes: 1")


class Streams(Shell):
    def test_a_failure_and_a_mistake_keep_their_exit_codes(self):
        for streams in ">/dev/full 2>&1", "<&- >&- 2>&-":
            for words, code in [(f"run --simulate {FAILING}", FAIL), ("check", FAIL),
                                ("check absent", USAGE), ("logs absent", USAGE), ("rum", USAGE),
                                ("run --nope", USAGE), ("logs", HARNESS_ERROR)]:
                self.assertEqual(self.exit_code(f'"$0" {words} {streams}'), code, (words, streams))

    @needs_namespaces
    def test_the_pass_of_a_server_needs_its_output(self):
        scenario = self.server("echo up")
        for streams, code in [("--json >/dev/full", HARNESS_ERROR), ("<&- 2>&-", PASS),
                              ("<&- >&- 2>&-", HARNESS_ERROR)]:
            self.assertEqual(self.exit_code(f'"$0" run --simulate {scenario} {streams}'), code)


class Memory(Shell):
    @mark(tier="all")
    def test_a_correct_cluster_does_not_fail_when_squall_has_none(self):
        scenario = self.scenario("squall-node", "sleep: 10s",
                                 "workload: {type: register, rate: 200, value_size: 1000000}")
        if self.exit_code('ulimit -v 400000; "$0" --version') != PASS:
            self.skipTest("a sanitizer needs more address space: use a build without one")
        for kilobytes in 400_000, 500_000:
            line = f'ulimit -v {kilobytes}; "$0" run --simulate --keep never {scenario}'
            self.assertEqual(self.exit_code(line), HARNESS_ERROR)
        self.assertEqual(self.exit_code(f'ulimit -v 130000; "$0" run {scenario}'), HARNESS_ERROR)


class Stored(Case):
    @mark(tier="all")
    def test_a_scenario_that_outgrows_the_limit_of_a_file_is_read_again(self):
        steps = ", ".join(f"put: {{key: k, value: v{number}}}" for number in range(7000))
        self.squall(PASS, "run", "--simulate", self.scenario("squall-node", steps, ""))
        self.assertGreater((self.folder / "runs/latest/scenario.yaml").stat().st_size, 1 << 20)
        self.squall(PASS, "check")
        self.squall(PASS, "run", "--simulate", "runs/latest/scenario.yaml")


@needs_namespaces
class CutLogs(Shell):
    def search(self, text):
        done = subprocess.run([SQUALL, "logs", "runs/latest", "--json", "--grep", text], text=True,
                              cwd=self.folder, capture_output=True, check=True)
        return [json.loads(line) for line in done.stdout.splitlines()], done.stderr

    def test_a_late_error_is_found_and_the_cut_is_named(self):
        for lines, is_cut in (10, False), (60_000, True):
            script = f"echo up; yes {'x' * 450} | head -{lines}; echo ERROR late; echo INFO later"
            self.squall(PASS, "run", "--simulate", self.server(script))
            self.assertEqual(len(self.search("ERROR late")[0]), 1)
            found, said = self.search("INFO later")
            self.assertEqual((not found, "n1.stderr" in said), (is_cut, is_cut))
