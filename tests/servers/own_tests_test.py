# SPDX-License-Identifier: Apache-2.0
"""The test commands that a user already has, on the client host."""
import json
import xml.etree.ElementTree as ElementTree

from kit import FAIL, HARNESS_ERROR, PASS, UNKNOWN, USAGE, mark, needs_namespaces
from server_kit import CounterCase, needs_own_root

KILL = "sleep: 1s, {fault: kill, target: n1, restart_after: 100ms, machine: up}, sleep: 1s"
# Adds to the counter of n1 for three seconds, and then expects at least the acknowledged ones.
COUNTS = """
before=$(ask get); acked=0
for i in $(seq 30); do ask add >/dev/null && acked=$((acked + 1)); sleep 0.1; done
until after=$(ask get); do sleep 0.1; done
echo "acknowledged $acked, counted $((after - before))"
[ $((after - before)) -ge $acked ]
"""
GRAMMAR = """grammar: kills
scenario: {cluster: {nodes: 3}}
motif_count: 2
motifs:
  crash: {steps: [{sleep: 500ms}, {fault: kill, target: n1, restart_after: 100ms}]}
  idle: {steps: [{fault: pause, target: n3, duration: 100ms}, {sleep: 200ms}]}
"""


def assertion(kind, message, condition, hit=True):
    line = {"antithesis_assert": {"assert_type": kind, "message": message, "hit": hit,
                                  "must_hit": True, "condition": condition}}
    return f"echo '{json.dumps(line)}' >>$ANTITHESIS_SDK_LOCAL_OUTPUT"


class TestCommandCase(CounterCase):
    def script(self, name, body, connects=True):
        """`ask` sends a word to the first node, and prints its answer."""
        path = self.folder / name
        path.parent.mkdir(exist_ok=True)
        path.write_text('#!/bin/bash\nask() { (exec 3<>/dev/tcp/${2:-${SQUALL_NODES%% *}}/7000 && '
                        'echo $1 >&3 && read -t 1 answer <&3 && echo $answer) 2>/dev/null; }\n'
                        + 'ask get 10.77.0.2 >/dev/null\n' * connects + body)
        path.chmod(0o755)
        return name

    def run_test(self, verdict, test, *flags, steps=KILL, says="", **keys):
        scenario = self.scenario(self.counter(**keys), steps, "")
        return self.squall(verdict, "run", "--simulate", scenario, "--test", test, *flags,
                           says=says)

    def started(self):
        return [line["command"] for line in self.events("test") if line["what"] == "started"]


@mark(tier="all")
@needs_namespaces
class Verdicts(TestCommandCase):
    def test_a_lost_write_fails_with_the_last_lines_and_a_correct_server_passes(self):
        test = self.script("my count.sh", COUNTS)
        self.run_test(PASS, test, says="squall itself does not check")
        self.run_test(FAIL, test, "--junit", "r.xml", forgets=True,
                      says=r"tests.exit_code.*my count.sh failed.*acknowledged \d+, counted")
        failure = ElementTree.parse(self.folder / "r.xml").findtext(".//failure")
        self.assertIn("my count.sh", failure)

    def test_a_test_that_fails_without_faults_is_reported_as_that(self):
        said = self.run_test(FAIL, self.script("t", "sleep 1.5; exit 3"),
                             says="fail without any fault.*tests.without_faults.*exit code 3")
        self.assertNotIn("killed", said)
        self.run_test(FAIL, "t", "--json", says='"event":"result".*"verdict":"fail"')

    def test_a_server_that_does_not_start_is_not_blamed_on_the_tests(self):
        kind = self.write("dead.yaml", "name: dead\nspeaks: ip\ncommand: [/bin/false]\n"
                          "ready: {port: 7000}\n")
        said = self.squall(HARNESS_ERROR, "soak", "--simulate", "--kind", kind, "--seeds", 1,
                           "--test", self.script("t", "true"), says="had a harness error")
        self.assertNotIn("tests do not pass", said)

    def test_the_last_run_of_a_repeated_test_meets_the_restarted_node(self):
        test = self.script("serial_driver_t", "n=$(ask get) || exit 0; touch seen\n"
                           "[ $n -ge $(wc -l <seen) ] || exit 1; ask add && echo >>seen; :")
        for forgets, verdict in ((False, PASS), (True, FAIL)):
            self.run_test(verdict, test, steps="sleep: 2s, {fault: kill, target: n1, machine: up}",
                          forgets=forgets, before="sleep 1")

    def test_shell_syntax_is_refused_and_not_passed_on(self):
        test = self.script("serial_driver_t", '[ "$*" = "a&&b" ]')
        self.run_test(USAGE, f"{test} && false", says="no shell reads a test command")
        self.run_test(PASS, f"{test} 'a&&b'")

    def test_a_replay_keeps_the_arguments_and_logs_show_the_output(self):
        test = self.script("serial_driver_t", "echo got $1; [ $1 = history.jsonl ]")
        self.run_test(PASS, f"/bin/bash {test} history.jsonl")
        self.squall(PASS, "run", "--simulate", "runs/latest/scenario.yaml")
        for flags in ([], ["--node", "client"]):
            self.squall(PASS, "logs", "--just", "stderr", *flags, says="got history.jsonl")

    def test_a_missing_program_is_a_usage_error(self):
        self.run_test(USAGE, "python3 typo.py", says="'typo.py' does not exist")
        self.run_test(USAGE, "no-such-test", says="no file, no folder, and not in PATH")
        self.run_test(USAGE, self.script("t", "no-such-tool"), says="no-such-tool: command not")
        self.run_test(USAGE, "./" + self.write("plain", "true"), says="chmod")
        self.run_test(USAGE, self.write("t", "#!/bin/sh\r\ntrue\r\n"), says="CRLF")
        (self.folder / "empty").mkdir()
        self.run_test(USAGE, "empty", says="no file in .* begins with first_")

    def test_a_test_that_does_not_end_is_no_pass(self):
        test = self.script("t", "for i in $(seq 30); do ask get || sleep 1h; sleep 0.05; done")
        self.run_test(UNKNOWN, test, "--test-timeout", "5s", says="did not run to its end")

    def test_a_test_that_meets_no_fault_is_no_pass_unless_it_repeats(self):
        self.run_test(UNKNOWN, self.script("t", "true"), says="ended before the first fault")
        self.run_test(PASS, self.script("serial_driver_t", "true"))
        self.run_test(UNKNOWN, self.script("t", "sleep 0.5"), says="ended before the first fault",
                      steps="run: {command: ['true']}, " + KILL)

    def test_a_test_that_reaches_no_node_is_no_pass(self):
        self.script("t/first_t", "true")
        for name, body in (("closed", "echo >/dev/tcp/10.77.0.1/9; sleep 3"),
                           ("t/serial_driver_t", "true")):
            self.script(name, body, connects=False)
        for test in ("sleep 60", "closed", "t", self.script("early", "sleep 60")):
            self.run_test(UNKNOWN, test, says="no test reached a node")

    def test_a_fault_counts_before_it_is_confirmed_but_not_before_its_step(self):
        self.counter(before="trap 'kill $!; sleep 1; exit' TERM; \"$@\" & wait")
        kind = json.loads((self.folder / "kind.yaml").read_text())
        process = {key: kind.pop(key) for key in ("command", "ready")}
        slow_to_stop = self.kind(**kind, processes={"db": process, "idle": {
            "command": ["sh", "-c", "echo up; exec sleep 1000"], "ready": {"text": "up"}}})
        test = self.script("anytime_t", "ask get")
        for keys in ("", ", process: db"):
            scenario = self.scenario(slow_to_stop, f"{{fault: terminate, target: n1{keys}}}", "")
            self.squall(FAIL, "run", "--simulate", scenario, "--test", test, says="tests.exit_code")
        late = self.script("anytime_t", "sleep 1; echo >>runs; [ $(wc -l <runs) -lt 8 ]")
        self.run_test(FAIL, late, steps="sleep: 20s, {fault: terminate, target: n1}",
                      says="They pass.*tests.without_faults")

    def test_a_run_step_fails_only_if_it_asserts(self):
        for keys, verdict in (("", UNKNOWN), ("may_fail: true", PASS), ("assert: true", FAIL),
                              ("assert: true, may_fail: true", FAIL)):
            steps = f"run: {{command: [sh, -c, 'echo lost 3; exit 1'], {keys}}}"
            self.squall(verdict, "run", "--simulate", self.scenario(self.counter(), steps, ""),
                        says="" if verdict == PASS else "sh succeeds.*lost 3")

    @mark(load="waits")
    def test_a_missing_program_of_a_run_step_is_named_and_asserts_nothing(self):
        for mode in (["--simulate"], []):
            for keys, verdict in (("may_fail: true", PASS),
                                  ("assert: true, may_fail: true", UNKNOWN)):
                steps = f"run: {{command: [no-such-tool], {keys}}}"
                self.squall(verdict, "run", *mode, self.scenario(self.counter(), steps, ""),
                            says="no-such-tool")


@mark(tier="all")
@needs_namespaces
class Templates(TestCommandCase):
    def test_each_prefix_has_its_turn_and_helpers_have_none(self):
        for name in ("first_a", "parallel_driver_a", "anytime_a", "eventually_a"):
            self.script("t/" + name, f"touch {name}")
        self.script("t/finally_a", "ask get && ls first_a parallel_driver_a anytime_a")
        self.script("t/helper_a", "exit 1")
        self.run_test(PASS, "t")
        started = self.started()
        self.assertEqual([started[0], *started[-2:]], ["first_a", "finally_a", "eventually_a"])
        self.assertGreater(started.count("parallel_driver_a"), 1)

    def test_a_failed_assertion_fails_although_the_command_exits_with_0(self):
        test = self.script("anytime_t", "ask get || " + assertion("always", "it answers", False))
        self.run_test(FAIL, test, steps="{fault: kill, target: n1, machine: up}, sleep: 2s",
                      says="tests.assertion.*anytime_t failed its assertion 'it answers'")

    def test_the_assertions_of_the_server_count_too(self):
        test = self.script("anytime_t", "ask get; :")
        for holds, verdict in ((True, PASS), (False, FAIL)):
            self.run_test(verdict, test, before=assertion("always", "it holds", holds))
        self.assertEqual(list(self.checks("fail")), ["forbidden_output"])

    def test_an_assertion_that_a_second_program_erases_is_no_pass(self):
        bad, good = (assertion("always", "it holds", held).replace(">>", ">") + "\n"
                     for held in (False, True))
        other = "ANTITHESIS_SDK_LOCAL_OUTPUT=$ANTITHESIS_OUTPUT_DIR/other.jsonl\n"
        for verdict, body in ((PASS, good), (UNKNOWN, bad + good), (FAIL, good + "sleep 1\n" + bad),
                              (FAIL, good + other + bad), (PASS, good + other + good)):
            self.run_test(verdict, self.script("anytime_t", body), steps="sleep: 100ms")

    def test_the_tests_of_a_grammar_lie_beside_it(self):
        self.script("sub/anytime_t", "true")
        grammar = GRAMMAR.replace("3}}", "3}, tests: {commands: [./anytime_t]}}")
        self.squall(PASS, "soak", "--simulate", self.write("sub/g.yaml", grammar), "--seeds", 1,
                    "--kind", self.counter(), says="test runs")

    def test_a_soak_lists_what_no_seed_reached(self):
        test = self.script("anytime_t", "\n".join([
            assertion("sometimes", "it rains", False), assertion("sometimes", "it is up", False),
            assertion("sometimes", "it is up", True), assertion("always", "it adds", False, False),
            assertion("always", "Go application under test compiled with CGO enabled", False)]))
        said = self.squall(PASS, "soak", "--simulate", self.write("g.yaml", GRAMMAR), "--seeds", 2,
                           "--kind", self.counter(), "--test", test,
                           says="no seed reached the assertion 'it adds'.*'it rains'")
        self.assertNotIn("it is up", said)

    @needs_own_root
    def test_aliases_and_a_tmp_of_its_own(self):
        test = self.script("t", "mkdir /tmp/squall-own && ask get db-2 && [ $PEERS = n1,n2,n3 ] && "
                           "! ls -A | grep .")
        for _ in range(2):
            self.run_test(PASS, "PEERS={members:{host}} ./" + test, "--alias", "db-2=n3",
                          steps="sleep: 1s")


@mark(tier="all")
@needs_namespaces
class OwnTestsFollowUp(TestCommandCase):
    def test_a_soak_finds_and_shrinks_the_failure_and_its_seed_repeats(self):
        test = self.script("count.sh", COUNTS)
        self.squall(FAIL, "soak", "--simulate", self.write("g.yaml", GRAMMAR), "--seeds", 5,
                    "--jobs", 1, "--kind", self.counter(forgets=True), "--test", test,
                    "--shrink-for", "20s", "--confirm", 0, says="tests.exit_code: count.sh")
        found = (self.folder / "runs/latest").resolve()
        self.assertIn("count.sh", (found / "issue.md").read_text())
        self.squall(FAIL, "run", "--simulate", found / "scenario.yaml")
        self.assertEqual(self.text_of("nodes/client.jsonl"),
                         (found / "nodes/client.jsonl").read_text())
        self.squall(FAIL, "run", "--simulate", "--until-fail", found / "shrunk.yaml")
        self.squall(PASS, "debug", found, "--node", "n1", "--", "true")
        self.counter()
        self.squall(PASS, "confirm", "--simulate", "--failed", "6/6", found / "shrunk.yaml")

    @mark(load="waits")
    def test_in_real_time(self):
        test = self.script("count.sh", COUNTS)
        for forgets, verdict in ((False, PASS), (True, FAIL)):
            scenario = self.scenario(self.counter(forgets=forgets), KILL, "")
            self.squall(verdict, "run", scenario, "--test", test)

    def test_beside_the_clients_of_a_driver_that_pass_the_proxy_too(self):
        test = self.script("anytime_t", "(echo >/dev/tcp/${SQUALL_NODES%% *}/7000) && touch met; :")
        self.script("finally_t", "ls met")
        scenario = self.scenario(self.server(), "{fault: delay, dst: clients, latency: 5ms}, "
                                 "sleep: 1s", "workload: {through_proxy: true, rate: 20}\n"
                                 f"checks: [no_crash]\ntests: {{commands: [./{test}, finally_t]}}")
        for flags in (["--simulate"], []):
            self.squall(PASS, "run", *flags, scenario)
