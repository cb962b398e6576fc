# SPDX-License-Identifier: Apache-2.0
"""A pass of a server claims that a working cluster met the faults, whatever its habits are."""
import concurrent.futures
import json
import pathlib
import random
import re
import subprocess

from kit import FAIL, PASS, ROOT, SQUALL, UNKNOWN, Case, mark, needs_namespaces, seed_of_commit

HERE = pathlib.Path(__file__).resolve().parent
PYTHON = ["/usr/bin/python3", "-SB"]
POWER_LOSS = "{fault: power_loss, target: all, loses: all, restart_after: 0ms}"
WAYS_TO_SYNC = ["fsync", "fdatasync", "other_descriptor", "o_dsync", "o_sync", "rwf_dsync", "msync",
                "rename"]
HABITS = ["slow_start", "slow_answers", "children", "locks", "late_exit"]


def one_node(way, *habits):
    server = [*PYTHON, str(HERE / "habits_server.py")]
    return {"speaks": "ip", "command": [*server, "7000", way, *habits], "ready": {"port": 7000},
            "driver": [*server, "--driver", "7000"], "ignores": ["all"], "time_scale": 1,
            "environment": {"ELSEWHERE": "{config}"}}


@needs_namespaces
class Habits(Case):
    SEED = 1
    ROUNDS = 1
    FLAGS = []
    STEPS = ("sleep: 200ms, {fault: pause, target: n1, duration: 100ms}, sleep: 200ms, "
             "{fault: terminate, target: n1}, restart: all, put: {key: x}, {clients: finish}, "
             "put: {key: y}, " + POWER_LOSS)

    def run_with(self, number, words):
        kind = self.write(f"k{number}.yaml", json.dumps({"name": "mine", **one_node(*words)}))
        file = self.write(f"s{number}.yaml", f"version: 1\nname: s{number}\nsteps: [{self.STEPS}]\n"
                          f"cluster: {{kind: {kind}, nodes: 1}}\n"
                          "workload: {clients: 2, rate: 10, keys: 3}\n")
        return subprocess.run([SQUALL, "run", *self.FLAGS, file], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT)

    @mark(tier="all", load="busy")
    def test_no_correct_combination_fails_and_no_wrong_one_passes(self):
        draw, cases = random.Random(self.SEED), []
        for way in WAYS_TO_SYNC * self.ROUNDS:
            habits = [habit for habit in HABITS if draw.random() < 0.5]
            loss = draw.choice(["never_syncs", "syncs_late"])
            cases += [((way, *habits), PASS), ((way, *habits, loss), FAIL)]
        for unused in sorted(set(HABITS) - {word for words, _ in cases for word in words}):
            cases += [((way, unused), PASS), ((way, unused, loss), FAIL)]
        with concurrent.futures.ThreadPoolExecutor(6) as pool:
            runs = pool.map(self.run_with, range(len(cases)), [words for words, _ in cases])
        for (words, right), run in zip(cases, runs):
            with self.subTest(words):
                self.assertEqual(run.returncode, right, run.stdout)


@mark(load="computes")
class ManyHabits(Habits):
    SEED = seed_of_commit()
    ROUNDS = 3
    FLAGS = ["--simulate"]


@mark(tier="all")
@needs_namespaces
class OneNode(Case):
    def run_steps(self, exit_code, habits, steps, rest="", says=""):
        kind = self.kind(**one_node("fsync", *habits))
        self.squall(exit_code, "run", "--simulate", self.scenario(kind, steps, rest, "nodes: 1"),
                    says=says)

    def test_the_first_write_can_be_lost_and_the_finish_reads_its_key(self):
        self.run_steps(FAIL, ["never_syncs"], "put: {key: x}, " + POWER_LOSS)

    def test_later_puts_do_not_hide_a_lost_one(self):
        self.run_steps(FAIL, ["never_syncs"], f"sleep: 300ms, {POWER_LOSS}, sleep: 600ms",
                       "workload: {clients: 1, rate: 200, keys: 4, mix: {put: 1}}")

    def test_a_power_loss_needs_a_write_before_it_and_a_read_after_it(self):
        self.run_steps(UNKNOWN, ["never_syncs"], POWER_LOSS, says="no write was acknowledged")
        self.run_steps(UNKNOWN, [], "put: {key: x}, " + POWER_LOSS,
                       "finish: {converge: false}", says="no read was answered")

    def test_a_write_that_is_overwritten_unread_tests_no_power_loss(self):
        self.run_steps(UNKNOWN, [], f"put: {{key: x}}, {POWER_LOSS}, put: {{key: x}}",
                       says="still had its write")

    def test_reads_without_an_acknowledged_write_are_no_pass(self):
        self.run_steps(UNKNOWN, ["takes_no_writes"], "sleep: 1s",
                       "workload: {rate: 100, give_up_after: 50ms, request_timeout: 50ms}",
                       says="no write was acknowledged before the final reads")

    def test_a_log_in_the_state_folder_is_not_the_data(self):
        self.run_steps(UNKNOWN, ["never_syncs", "logs_here"], "put: {key: x}, " + POWER_LOSS,
                       says="no sync since the cluster was formed .is the node's data outside")

    def test_writes_that_squall_could_not_undo_are_no_pass(self):
        self.run_steps(UNKNOWN, ["never_syncs", "many_files"], "put: {key: x}, " + POWER_LOSS,
                       says="too many were unsynced")

    def test_the_mapped_index_of_sqlite_hides_no_data(self):
        self.run_steps(PASS, ["maps_an_index"], "put: {key: x}, " + POWER_LOSS)

    def test_a_port_that_opens_late_extends_the_limits_after_a_restart(self):
        self.run_steps(PASS, ["opens_late"],
                       f"put: {{key: x}}, {POWER_LOSS}, get: {{key: x, timeout: 700ms}}")

    def test_a_pause_that_the_finish_ends_at_once_tests_nothing(self):
        self.run_steps(UNKNOWN, [], "put: {key: x}, {fault: pause, target: n1}",
                       says="add a `sleep`")

    @mark(tier="default")
    def test_a_refused_cas_of_an_absent_key_is_judged(self):
        create = 'cas: {key: x, from: "", to: a}, cas: {key: x, from: "", to: b}'
        self.run_steps(FAIL, ["never_creates"], create)
        self.run_steps(PASS, [], create + ', put: {key: y, value: ""}, '
                       'cas: {key: y, from: "", to: c}')

    def test_a_server_may_refuse_writes_after_a_disk_error_until_the_finish_restarts_it(self):
        steps = "put: {key: x}, {fault: disk_full, target: n1, duration: 200ms}, sleep: 300ms"
        self.run_steps(PASS, [], steps, "workload: {clients: 1, rate: 100, mix: {put: 1}}")
        self.squall(PASS, "check", "--deep")


class SharedStore(Case):
    def cluster(self, rule, **keys):
        driver = [*PYTHON, str(HERE / "shared_store.py"), "{config}/../../store", rule]
        return self.kind(**{"speaks": "ip", "command": ["sh", "-c", "echo up; exec sleep 1d"],
                            "ready": {"text": "up"}, "driver": driver, "ignores": ["all"],
                            "operations": ["read", "put"], **keys})

    def run_steps(self, exit_code, rule, steps="sleep: 100ms", rest="workload: {}", says="",
                  **keys):
        kind = self.cluster(rule, time_scale=1, **keys)
        return self.squall(exit_code, "run", "--simulate", self.scenario(kind, steps, rest),
                           says=says)


@mark(tier="all")
@needs_namespaces
class Forming(SharedStore):
    SOON = {"text": "up", "serves_within": "1500ms"}

    @mark(tier="default")
    def test_the_faults_wait_for_the_last_node(self):
        rule = ("'refuse' if node == 'n3' and age < 1.5 else "
                "'forget' if node == 'n3' and min(silent) > 0.2 else 'serve'")
        self.run_steps(FAIL, rule, "{fault: partition, isolate: n3, duration: 600ms}, sleep: 700ms",
                       "workload: {rate: 200, reads_from: any}\ntime_limit: 1s")

    def test_a_node_that_never_serves_is_named(self):
        self.run_steps(UNKNOWN, "'refuse' if node == 'n2' else 'serve'", ready=self.SOON,
                       says="n2 refused each read. No fault was injected")

    def test_followers_may_leave_the_clients_to_the_leader(self):
        rule = "'serve' if node == 'n1' else 'refuse'"
        self.run_steps(PASS, rule, evidence=["leader"], says="n1 served after")
        self.run_steps(PASS, rule, ready=self.SOON, says="the others refuse")

    def test_followers_that_only_were_late_are_noticed_at_the_finish(self):
        self.run_steps(UNKNOWN, "'serve' if node == 'n1' or op['key'] != 'squall_formed' "
                       "else 'refuse'", ready=self.SOON, says="only n1 served then")

    def test_a_node_that_never_comes_back_is_no_pass(self):
        self.run_steps(FAIL, "'refuse' if restarted else 'serve'", "{fault: kill, target: n2}",
                       "workload: {}\nfinish: {timeout: 700ms}", says="n2 answered no final read")

    def test_the_finish_waits_for_only_one_of_two_lost_nodes(self):
        self.run_steps(FAIL, "'refuse' if restarted else 'serve'",
                       "{fault: kill, target: [n2, n3]}", "workload: {}\nfinish: {timeout: 700ms}",
                       says="n2 answered no final read")

    def test_a_slow_start_extends_the_limits_after_a_restart(self):
        steps = ("{fault: kill, target: all}, restart: all, get: {key: x, timeout: 700ms}, "
                 "{fault: kill, target: all}")
        self.run_steps(PASS, "'refuse' if age < 1.3 else 'serve'", steps,
                       "finish: {timeout: 700ms}")

    def test_a_required_wait_that_runs_out_is_no_pass(self):
        wait = ("mark: m, repeat: {duration: 200ms, required: true, steps: [sleep: 50ms], "
                "until: {acknowledged: {by: all, since: m, at_least: 1000}}}")
        self.run_steps(UNKNOWN, "'serve'", wait, says="could not go on")


@needs_namespaces
class RepeatedPuts(SharedStore):
    STEPS = 'put: {key: x, value: "1"}, put: {key: x, value: "2"}, get: {key: x}'

    def test_a_slow_answer_is_awaited(self):
        rule = "{'1': 0.7, '2': 'forget'}.get(op.get('value') if op['key'] == 'x' else 0, 'serve')"
        self.run_steps(FAIL, rule, self.STEPS, "")

    @mark(tier="all")
    def test_a_node_that_is_down_gets_no_copy(self):
        steps = "{fault: kill, target: all, restart_after: 0ms}, " + self.STEPS
        self.run_steps(FAIL, "'forget' if op.get('value') == '2' and op['key'] == 'x' else 'serve'",
                       steps, "")

    @mark(tier="all")
    def test_a_read_that_only_a_copy_explains_is_no_pass(self):
        rule = ("'serve' if op['key'] != 'x' else 'forget' if op.get('value') == '2' else "
                "'ignore' if node == 'n1' and op['type'] == 'write' else 'serve'")
        steps = self.STEPS.replace('"1"', '"1", timeout: 2s')
        self.run_steps(UNKNOWN, rule, "get: {key: y, at: n1}, " + steps, "",
                       says="only if a `put` that squall had to repeat")


@needs_namespaces
class TimeScale(SharedStore):
    CALM = "sleep: 1ms", "needs: [time_scale]"

    @mark(tier="all", load="waits")
    def test_slow_answers_do_not_hide_a_failover(self):
        kind = self.cluster("'refuse' if any(0.05 < s < 1.2 for s in silent) else 0.3")
        output = self.squall(PASS, "run", self.scenario(kind, *self.CALM))
        self.assertIn(int(re.search(r"time scale is (\d+)", output)[1]), range(3, 13))


@needs_namespaces
class NoTimeScale(SharedStore):
    @mark(tier="all", load="busy")
    def test_without_a_failover_squall_asks_and_keeps_the_run(self):
        kind = self.cluster("'refuse' if any(s > 0.3 for s in silent) else 'serve'")
        output = self.squall(UNKNOWN, "run", "--kind", kind,
                             ROOT / "scenarios/blackbox/isolated_leader.yaml",
                             says="did not serve clients again.*State `time_scale`")
        self.squall(PASS, "logs", re.search(r"logs (\S+) shows", output)[1], says="partition")
