# SPDX-License-Identifier: Apache-2.0
"""Each case has a correct system that must not fail, and a broken one in the same situation that
must not pass."""
import json
import re
import shutil
import subprocess
import unittest

import designs_test
from kit import FAIL, PASS, ROOT, SQUALL, UNKNOWN, Case, mark, needs_namespaces
from server_kit import HERE, ONLY_CRASHES, PYTHON

CHANGING_RAFT = [*PYTHON, str(HERE / "changing_raft.py")]
DECODER = """
import collections, json, sys
unread, offered = collections.defaultdict(bytes), {}
for line in sys.stdin:
    piece = json.loads(line)
    end = piece["connection"], piece["from"]
    *whole, unread[end] = (unread[end] + bytes.fromhex(piece["hex"])).split(b"\\n")
    for m in map(json.loads, whole):
        if m["type"] == "request_vote":
            said = dict(log_index=m["last_log_index"], log_term=m["last_log_term"])
        elif m["type"] == "request_vote_reply":
            said = dict(success=m["granted"])
        elif m["type"] == "append_entries":
            offered[end[0]] = m["prev_log_index"] + len(m["entries"])
            said = dict(log_index=m["prev_log_index"], log_term=m["prev_log_term"],
                        commit_index=m["leader_commit"],
                        entries=[dict(term=one["term"]) for one in m["entries"]])
        else:
            said = dict(success=m["success"], log_index=offered[end[0]])
        print(json.dumps({"type": m["type"], "term": m["term"], **said}))
    print(flush=True)
"""
REPLAYS = """
import json, os, sys
log = [json.loads(line) for line in open("log")] if os.path.exists("log") else []
file = open("log", "a")
def send(dest, **body): print(json.dumps({"src": "n1", "dest": dest, "body": body}))
def apply(index, digest): send("squall", type="applied", log_index=index, term=1, digest=digest)
for line in sys.stdin:
    for message in json.loads(line)["body"]["messages"]:
        client, request = message["src"], message["body"]
        reply = {"type": request["type"] + "_ok", "in_reply_to": request["msg_id"]}
        if request["type"] == "init":
            send(client, **reply)
            send("squall", type="role", role="leader", term=2 if log else 1, leader="n1")
            for index in log:
                apply(index, index + (index == int(sys.argv[1])))
            continue
        log.append(len(log) + 1)
        print(len(log), file=file)
        send(client, type="accepted", in_reply_to=request["msg_id"], log_index=len(log))
        apply(len(log), len(log))
        send(client, **reply, log_index=len(log))
    file.flush()
    send("squall", type="step_ok", wake_us=None)
    sys.stdout.flush()
"""


class Verdicts(Case):
    def simulate_steps(self, exit_code, kind, steps, rest="", cluster="nodes: 3"):
        self.squall(exit_code, "run", "--simulate", self.scenario(kind, steps, rest, cluster))

    def result(self):
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def broken(self):
        return {rule for check in self.result()["checks"] if check["verdict"] == "fail"
                for rule in check["rules"]}

    def ledger(self):
        return {entry["rule"]: entry for entry in self.result()["ledger"]}


class Outages(Verdicts):
    def limit(self, exit_code, steps, threshold, workload="clients: 4"):
        self.simulate_steps(
            exit_code, "squall-node", "wait_for: {leader: stable}, sleep: 1s, " + steps,
            f"workload: {{{workload}}}\nthresholds: {{{threshold}: ['max < 300ms']}}",
            "election_timeout: {min: 1s, max: 2s}")

    def test_a_limit_follows_what_the_last_step_begins(self):
        for threshold in "outage", "election_duration":
            self.limit(FAIL, "{fault: kill, target: leader, restart_after: 50ms}", threshold)
            self.assertEqual(self.broken(), {"expectations.unmet"})
        self.limit(PASS, "{fault: kill, target: follower, restart_after: 50ms}", "outage")

    def test_an_open_election_does_not_count_with_a_part_of_its_length(self):
        self.simulate_steps(
            PASS, "squall-node", "wait_for: {leader: stable}, {fault: kill, target: leader}",
            "thresholds: {election_duration: ['min > 50ms']}")

    def test_a_time_without_requests_is_no_outage(self):
        limit = "mark: m, sleep: 2s, expect: {outage: {since: m, at_most: 500ms}}"
        for exit_code, before in (UNKNOWN, "clients: pause"), (FAIL, "{fault: kill, target: all}"):
            self.simulate_steps(exit_code, "squall-node", f"sleep: 1s, {before}, {limit}",
                                "workload: {clients: 4}")
        self.simulate_steps(UNKNOWN, "squall-node", "sleep: 1s",
                            "thresholds: {outage: ['max < 50ms']}")

    def test_a_wait_at_a_follower_proves_no_outage(self):
        for fault in "fault: pause, target", "fault: partition, isolate":
            for target, verdicts in ("follower", (PASS, UNKNOWN)), ("leader", (FAIL,)):
                self.limit(None, f"{{{fault}: {target}, duration: 3s}}, sleep: 4s", "outage",
                           "clients: 4, reads_from: any")
                words = [("pass", "fail", "unknown")[verdict] for verdict in verdicts]
                self.assertIn(self.result()["verdict"], words, (fault, target))


@needs_namespaces
class Crashes(Verdicts):
    @unittest.skipIf(shutil.disk_usage("/tmp").free < 9 << 30, "it needs 9 GiB of free space")
    def test_words_about_a_full_disk_excuse_no_crash(self):
        kind = self.kind(speaks="ip", ready={"text": "up"}, time_scale=1, command=[
            "sh", "-c", "echo up; sleep 1; echo 'panic: log: disk full' >&2; exit 1"])
        self.simulate_steps(FAIL, kind, "sleep: 2s", ONLY_CRASHES, "nodes: 1")
        self.assertEqual(self.broken(), {"no_crash.crashed"})


class LongRuns(Verdicts):
    @mark(tier="all")
    def test_a_different_entry_at_an_old_index_fails(self):
        self.write("node.py", REPLAYS)
        for wrong, exit_code in (0, PASS), (5, FAIL):
            kind = self.kind(speaks="maelstrom", lockstep=True, evidence=["roles", "applied"],
                             operations=["read", "put"], time_scale=1,
                             command=[*PYTHON, "{here}/node.py", str(wrong)])
            self.simulate_steps(
                exit_code, kind, "{clients: finish, timeout: 60s}, "
                "{fault: kill, target: n1, restart_after: 100ms}, sleep: 500ms",
                "workload: {clients: 10, rate: 0, operations: 3000, mix: {put: 1}}\n"
                "checks: [state_machine_safety]\nfinish: {converge: false}", "nodes: 1")
        self.assertEqual(self.broken(), {"state_machine_safety.entries_differ"})


@mark(tier="all")
@needs_namespaces
class ChangingRaft(Verdicts):
    def raft(self, variables=None, **keys):
        usual = dict(
            speaks="ip", command=[*CHANGING_RAFT, "{address}", "{members:{address}}"],
            join=[*CHANGING_RAFT, "{address}"], driver=[*CHANGING_RAFT, "driver"],
            ready={"port": 7001}, operations=["read", "put"], evidence=["leader"],
            serves=["members", "transfer", "learners"], stop_removed=True, ignores=["all"],
            time_scale=1, promises={"clocks": ["rate"]}, environment=variables or {},
            wire={"port": 7000, "mapping": {"timeout_now": {"call": "take_over", "term": "term"}},
                  "ignore": ["take_over_reply"]})
        return self.kind(**usual | keys)

    def built_in(self, exit_code, scenario, **variables):
        self.squall(exit_code, "run", "--simulate", "--kind", self.raft(variables), scenario)

    def test_a_node_starts_that_its_own_addition_needs(self):
        steps = "put: {key: x}, {fault: kill, target: follower}, add: {nodes: n4, timeout: 5s}"
        cluster = "nodes: 4, voters: [n1, n2, n3]"
        self.simulate_steps(PASS, self.raft(), steps, cluster=cluster)
        self.simulate_steps(FAIL, self.raft({"BUG": "deaf_learner"}), steps, cluster=cluster)

    def test_a_wipe_after_a_removal_excuses_nothing(self):
        self.built_in(PASS, "faults/replace_a_disk")
        self.built_in(FAIL, "faults/replace_a_disk", BUG="deaf_learner")
        self.assertEqual(self.broken(), {"expectations.unmet"})

    def test_an_old_leader_may_forward_a_read_after_a_transfer(self):
        self.built_in(PASS, "production/lease_after_a_transfer")

    @mark(tier="default")
    def test_a_cluster_has_its_time_to_converge_without_a_status(self):
        """Its followers refuse clients, and only their messages show that they follow."""
        self.write("decoder.py", DECODER)
        kind = self.kind(
            speaks="ip", command=[*CHANGING_RAFT, "{address}", "{members:{address}}"], time_scale=1,
            ready={"port": 7001}, environment={"FORWARDS": "no"},
            wire={"port": 7000, "decoder": [*PYTHON, "{here}/decoder.py"]},
            client={"refused": {"code": 11}, "read": {"line": {"type": "read", "key": "{key}"}},
                    "write": {"line": {"type": "write", "key": "{key}", "value": "{value}"},
                              "ok": {"ok": True}}})
        self.simulate_steps(PASS, kind, "{fault: kill, target: leader}, put: {key: x}")

    def test_frozen_timers_break_no_limit_and_hide_no_slow_leader(self):
        steps = ("elect: {node: n1, keep: true}, mark: began, put: {key: x, times: 20}, "
                 "expect: {elapsed: {since: began, at_most: 600ms}}")
        self.simulate_steps(UNKNOWN, self.raft({"ANSWER_AFTER": "0.005"}), steps)
        self.simulate_steps(FAIL, self.raft({"ANSWER_AFTER": "0.001", "BUG": "slow_leader"}), steps)

    def test_a_kind_that_may_lose_writes_keeps_its_limits(self):
        kind = self.raft(promises={"survives": []})
        for fault in "delay, latency: 1ms", "partition, isolate: follower":
            self.simulate_steps(FAIL, kind,
                                f"put: {{key: x}}, {{fault: {fault}, duration: 100ms}}, "
                                "sleep: 3s, mark: idle, sleep: 1s, "
                                "expect: {messages: {since: idle, at_most: 5}}")
            self.assertEqual(self.broken(), {"expectations.unmet"})
        self.assertEqual(self.ledger()["commit_safety.early_reply"]["evidence"],
                         "survives_failover")


class Designs(Verdicts, designs_test.Designs):
    def design(self, setup, *without):
        keys = designs_test.setups.kind(setup)
        return self.kind(**{key: keys[key] for key in keys if key not in without})

    def test_lost_writes_do_not_pass_as_stale_reads(self):
        steps = "sleep: 500ms, {fault: partition, isolate: leader, duration: 1s}, sleep: 2s"
        load = "workload: {type: register, clients: 4, keys: 2, rate: 50, mix: {read: 1, put: 1}}"
        self.simulate_steps(PASS, self.design("SETUP=local_reads", "wire"), steps, load)
        self.simulate_steps(FAIL, self.design("SETUP=local_reads BUG=early_reply", "wire"), steps,
                            load)
        self.assertIn("acknowledged_writes_survive.lost_write", self.broken())

    def test_a_run_says_that_it_has_left_out_unwritten_keys(self):
        self.simulate_steps(PASS, self.design("CLIENT=http NO_LEADER=one_error"),
                            "{fault: pause, target: follower, duration: 200ms}, clients: finish",
                            "workload: {clients: 1, operations: 2, mix: {put: 1}}")
        self.assertEqual(self.ledger()["only_written_values.never_written"]["state"], "suspended")


class BuiltInScenarios(Case):
    def test_none_that_runs_on_a_server_names_a_term(self):
        """A server has held elections before the first step, so no scenario knows its terms."""
        kind = f"{HERE}/raft_server/raft_server.yaml:/bin/true"
        listed = subprocess.run([SQUALL, "run", "--list", "--kind", kind, "builtin:all"], text=True,
                                cwd=self.folder, stdout=subprocess.PIPE, check=True).stdout.split()
        self.assertGreater(len(listed), 100)
        for file in (ROOT / "scenarios").rglob("*.y*ml"):
            is_part = file.suffix == ".yml"
            if is_part or any(str(file.with_suffix("")) in path for path in listed):
                self.assertFalse(re.search(r"^[^#\n]*\bterm: \d", file.read_text(), re.M), file)
