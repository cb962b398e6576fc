# SPDX-License-Identifier: Apache-2.0
"""A correct Raft passes, whatever its design, and a bug in the same situation still fails.
designs/simulate.py shows any of these runs."""
import json
import re
import shutil
import sys
import unittest

from kit import FAIL, PASS, ROOT, UNKNOWN, USAGE, Case, mark, needs_namespaces

sys.path.insert(0, str(ROOT / "tests/servers/designs"))
import setups  # noqa: E402

sys.path.insert(0, str(ROOT / "tests/real_bugs"))
import measure  # noqa: E402

AVOIDED_POINT, FAILOVER, FIRST_CALL, NO_LEADER, UNREAD_TERM, WARMING_UP = (
    setups.HERE / f"scenarios/{name}.yaml" for name in
    ("avoided_point", "failover", "first_call", "no_leader", "unread_term", "warming_up"))
OLDER_LOG = "guide/longer_log_is_not_newer"


class Switches(unittest.TestCase):
    def test_each_is_drawn(self):
        source = (setups.HERE / "switches.go").read_text()
        for function, drawn in ("design", setups.DESIGNS), ("habit", setups.HABITS):
            self.assertCountEqual(re.findall(rf'\b{function}\("(\w+)"\)', source), drawn)
        lists = [re.findall(r'"(\w+)"', one) for one in re.findall(r'oneOf\(("[^)]*)', source)]
        self.assertEqual({name: choices for name, *choices in lists},
                         {"PEERS": setups.PEERS, "BATCH": setups.BATCHES, **setups.REPLY_STYLES})


@needs_namespaces
@unittest.skipUnless(shutil.which("go"), "the server needs Go")
class Designs(Case):
    def kind_of(self, setup):
        return setups.write_kind(setup, self.folder / "kind.yaml").name

    def simulate(self, exit_code, setup, scenario):
        self.squall(exit_code, "run", "--simulate", "--kind", self.kind_of(setup), scenario)
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def recorded_mapping(self):
        lines = (self.folder / "runs/latest/nodes/n1.jsonl").read_text().splitlines()
        return next(line for line in map(json.loads, lines) if "mapping" in line)

    def passes(self, setup, scenario, judged=None):
        """A pass that looked away would not do, so `judged` names a rule that it must have held."""
        with self.subTest(setup):
            result = self.simulate(PASS, setup, scenario)
            if judged:
                states = {entry["rule"]: entry["state"] for entry in result["ledger"]}
                self.assertEqual(states[judged], "judged")

    def breaks(self, rule, setup, scenario):
        """`rule` is a rule's id, or a check."""
        with self.subTest(setup):
            checks = self.simulate(FAIL, setup, scenario)["checks"]
            self.assertIn(rule, [name for check in checks if check["verdict"] == "fail"
                                 for name in (check["name"], *check["rules"])])

    def tells_apart(self, setup, bug, rule, scenario):
        self.passes(setup, scenario, judged=rule if "." in rule else None)
        self.breaks(rule, f"{setup} BUG={bug}", scenario)


@mark(tier="all")
class Transports(Designs):
    def is_decoded(self, setup, framing, encoding):
        self.passes(setup, OLDER_LOG, judged="conformance.up_to_date")
        self.assertLessEqual({"conformance", "commit_safety", "acknowledged_when_durable",
                              "election_safety"}, set(self.checks("pass")))
        recorded = self.recorded_mapping()
        self.assertEqual((recorded["framing"], recorded["encoding"]), (framing, encoding))
        self.breaks("conformance.up_to_date", f"{setup} BUG=ignores_logs", OLDER_LOG)
        self.assertRegex(self.checks("fail")["conformance"], "(?i)granted: true.*last_?log_?term")

    @mark(tier="default")
    def test_lines_with_json(self):
        self.is_decoded("PEERS=lines CLIENT=http", "lines", "json")

    @mark(tier="default")
    def test_net_rpc_with_gob(self):
        self.is_decoded("PEERS=gob", "net_rpc", "gob")

    @mark(tier="default")
    def test_a_stream_of_gob(self):
        self.is_decoded("PEERS=gob_stream", "stream", "gob")

    @mark(tier="default")
    def test_votes_in_the_query(self):
        self.is_decoded("PEERS=http_query HABIT=upgrade,head CLIENT=http VALUE=keyed", "http",
                        "json")

    @mark(tier="default")
    def test_each_message_of_a_batch_counts(self):
        for style in setups.BATCHES:
            self.passes(f"PEERS=posts BATCH={style} DESIGN=pipeline", FAILOVER,
                        "commit_safety.no_quorum")
        self.breaks("commit_safety.no_quorum", "PEERS=posts BATCH=list BUG=failure_is_ack",
                    WARMING_UP)

    def test_the_values_show_the_index_of_an_acknowledgement_on_its_own(self):
        self.passes("PEERS=posts HABIT=odd_names", FAILOVER, "commit_safety.no_quorum")
        self.assertEqual(self.recorded_mapping()["mapping"]["append_entries_reply"]["log_index"],
                         "flushed")

    def test_a_large_value_as_a_list_of_bytes_takes_no_election_timeout(self):
        scenario = self.write("s.yaml", """version: 1
name: s
seed: 9041
cluster: {nodes: 3}
steps:
  - {wait_for: {leader: stable, as: first}}
  - put: {key: x, value_size: 1200000, retry: false, timeout: 150ms}
""")
        self.passes("HABIT=byte_lists", scenario, "commit_safety.early_reply")

    def test_a_slow_clock_does_not_slow_the_disk(self):
        steps = """version: 1
name: s
cluster: {nodes: 3}
steps:
  - elect: {node: n1, keep: true}
  - {fault: slow_disk, target: [n2, n3], latency: 10ms}
  - put: {key: x, at: n1, retry: false, timeout: %s}
  - sleep: 200ms
"""
        self.passes("", self.write("s.yaml", steps % "80ms"), "acknowledged_when_durable.early_ack")
        self.assertNotEqual(self.exit_code("run", "--simulate", "--kind", self.kind_of(""),
                                           self.write("s.yaml", steps % "9ms")), PASS)

    @mark(tier="default")
    def test_0_is_an_id(self):
        self.passes("PEERS=jsonrpc", FIRST_CALL, "commit_safety.no_quorum")
        self.breaks("commit_safety.no_quorum", "PEERS=jsonrpc BUG=failure_is_ack", WARMING_UP)

    def test_a_message_without_a_line_break_arrives_with_its_last_byte(self):
        self.passes("PEERS=one_shot", "guide/two_leaders_in_one_term", "commit_safety.no_quorum")
        self.breaks("commit_safety.no_quorum", "PEERS=one_shot BUG=failure_is_ack", WARMING_UP)

    def test_a_503_with_json_is_no_reply(self):
        self.tells_apart("PEERS=http HABIT=warm_up,json_errors,reject,zeros", "failure_is_ack",
                         "commit_safety.no_quorum", WARMING_UP)

    def test_an_error_of_json_rpc_is_no_reply(self):
        self.tells_apart("PEERS=jsonrpc HABIT=warm_up,reject", "failure_is_ack",
                         "commit_safety.no_quorum", WARMING_UP)

    def test_a_kind_may_name_an_outcome_that_only_a_rejection_has(self):
        self.tells_apart("PEERS=http HABIT=reject", "ignores_logs", "conformance.up_to_date",
                         OLDER_LOG)

    def test_the_order_of_a_map_is_no_content(self):
        self.passes("PEERS=gob HABIT=maps", FAILOVER, "log_matching.logs_differ")

    def test_a_failure_quotes_the_index_that_was_sent(self):
        self.breaks("conformance.persistent_state", "PEERS=http HABIT=zeros BUG=lost_last_term",
                    "lab/persist1")
        self.assertRegex(self.checks("fail")["conformance"], r"last_log_index: [1-9]")


@mark(tier="all")
class Replies(Designs):
    AS_FIRST_WRITTEN = "CLIENT=http DESIGN=redirect KIND=no_refused,no_cas"

    def is_not_written(self, style):
        self.tells_apart(f"{self.AS_FIRST_WRITTEN} LATE={style}", "timeout_is_success",
                         "linearizable", FAILOVER)

    @mark(tier="default")
    def test_202_is_not_written(self):
        self.is_not_written("202")

    def test_committed_false_is_not_written(self):
        self.is_not_written("uncommitted")

    def test_a_text_that_no_list_has_is_not_written(self):
        self.is_not_written("text")

    def test_404_without_a_leader_is_not_missing(self):
        self.tells_apart(f"{self.AS_FIRST_WRITTEN} NO_LEADER=404", "missing_without_leader",
                         "linearizable", NO_LEADER)

    def test_an_error_for_a_missing_key_and_for_a_failure_is_neither(self):
        for design in "redirect", "forward":
            self.passes(f"CLIENT=http NO_LEADER=one_error DESIGN={design}", NO_LEADER)
        self.breaks("commit_safety.early_reply",
                    "CLIENT=http NO_LEADER=one_error BUG=timeout_is_success", FAILOVER)

    def test_a_reply_after_an_append_is_not_proposed_as_a_refusal(self):
        self.simulate(PASS, "CLIENT=http", self.write("s.yaml", """version: 1
name: s
steps:
  - put: {key: x}
  - {fault: hold, messages: [append_entries_reply], duration: 400ms}
  - put: {key: x, at: leader, retry: false, may_fail: true, timeout: 2s}
"""))
        advice = [one["text"] for one in self.indeterminate()]
        self.assertTrue(advice)
        self.assertFalse([one for one in advice if "`refused" in one])

    def indeterminate(self):
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        return result["indeterminate"]

    def test_a_read_without_its_value_is_no_refusal(self):
        setup = f"{self.AS_FIRST_WRITTEN},states_missing"
        self.passes(setup, "blackbox/isolated_leader")
        result = self.simulate(None, f"{setup} BUG=no_values", "blackbox/isolated_leader")
        self.assertNotEqual(result["verdict"], "pass")
        self.assertFalse(result.get("not_reached"))

    def test_a_json_string_is_its_content(self):
        self.tells_apart(f"{self.AS_FIRST_WRITTEN} VALUE=string", "timeout_is_success",
                         "linearizable", FAILOVER)


@mark(tier="all")
class Behaviour(Designs):
    def test_msync_makes_durable_only_if_it_waits(self):
        self.tells_apart("DESIGN=mmap", "no_sync", "acknowledged_when_durable.early_ack",
                         NO_LEADER)

    @mark(tier="default")
    def test_without_a_client_the_wire_shows_the_leader(self):
        keys = setups.kind("PEERS=lines")
        del keys["client"]
        self.squall(PASS, "run", "--simulate", "--kind", self.kind(**keys), "lab/re_election")
        self.assertIn("election_safety", self.checks("pass"))

    def test_a_term_that_was_never_read_deposes_nobody(self):
        self.passes("PEERS=lines", UNREAD_TERM)

    def test_a_short_deadline_misses_at_most_the_point(self):
        result = self.simulate(None, "PEERS=http HABIT=short_deadline",
                               "availability/candidate_meets_the_old_leader")
        self.assertTrue(result["verdict"] == "pass" or result.get("not_reached"), result["checks"])

    def test_a_resignation_that_nothing_shows_is_no_doubt(self):
        self.passes("DESIGN=check_quorum KIND=no_status", "lab/initial_election")

    def test_a_run_with_frozen_timers_can_be_checked_again(self):
        self.passes("PEERS=lines", OLDER_LOG)
        self.squall(PASS, "check", "runs/latest")

    def test_a_design_may_avoid_a_point(self):
        self.assertIs(self.simulate(UNKNOWN, "SNAPSHOT=20", AVOIDED_POINT).get("not_reached"), True)
        self.assertTrue((self.folder / "runs/latest/report.html").exists())
        self.assertFalse(self.simulate(PASS, "SNAPSHOT=100", AVOIDED_POINT).get("not_reached"))


class Situations(Designs):
    """On a design with pipelining, PreVote and CheckQuorum."""
    DESIGN = ("PEERS=lines DESIGN=heartbeat_rpc,pipeline,parallel_fsync,pre_vote,sticky,"
              "check_quorum,forward,save_commit")

    def test_a_mismatch_is_named_before_data_is_lost(self):
        self.tells_apart("PEERS=lines", "ignores_prev_term", "conformance.previous_entry",
                         "guide/heartbeats_are_not_special")
        self.breaks("conformance.match_index", "PEERS=lines BUG=acks_stale_tail",
                    "guide/conflict_removes_the_tail")

    @mark(tier="all")
    def test_a_snapshot_that_the_kind_ignores_is_no_mismatch(self):
        keys = setups.kind("PEERS=lines SNAPSHOT=20")
        keys["wire"]["ignore"] = ["InstallSnapshot*"]
        scenario = self.write("s.yaml", "version: 1\nname: s\nsteps:\n- elect: n1\n"
                                        "- {fault: kill, target: n3}\n"
                                        "- put: {key: k, past_snapshot: true}\n"
                                        "- restart: n3\n- agree: {nodes: 3}")
        self.squall(PASS, "run", "--simulate", "--kind", self.kind(**keys), scenario)
        ledger = json.loads((self.folder / "runs/latest/result.json").read_text())["ledger"]
        states = {entry["rule"]: entry["state"] for entry in ledger}
        self.assertEqual(states["conformance.previous_entry"], "suspended")

    @mark(tier="all")
    def test_each_finds_the_bug_that_it_names(self):
        paths = [path for path in sorted(ROOT.glob("scenarios/*/*.yaml"))
                 if "# Fails with the bug: " in path.read_text()]
        self.assertTrue(paths)
        for path in paths:
            bug, combination, design = re.search(
                r"# Fails with the bug: (\w+)(?:, in ([\w-]+))?(?:, on (.*))?",
                path.read_text()).groups()
            design = {None: measure.planted().get(bug, self.DESIGN),
                      "the library": measure.LIBRARY}.get(design, design)
            with self.subTest(path.stem):
                scenario = path.with_suffix("") / f"{combination}.yaml" if combination else path
                for exit_code, setup in (PASS, design), (FAIL, f"{design} BUG={bug}"):
                    self.squall(exit_code, "run", "--simulate", "--fail-fast", "--kind",
                                self.kind_of(setup), scenario)


@mark(tier="all")
class Handlers(Designs):
    """Each bug needs a message that meets a state which it was not sent for."""
    ONE_WAY = "PEERS=posts BATCH=lines SNAPSHOT=20"

    @mark(tier="default")
    def test_an_acknowledgement_of_an_earlier_term(self):
        self.tells_apart(self.ONE_WAY, "counts_old_ack", "commit_safety.no_quorum",
                         "guide/acknowledgement_from_an_old_term")

    def test_a_reply_to_a_deposed_leader(self):
        self.tells_apart("PEERS=http", "replies_revive", "election_safety.two_leaders",
                         "handlers/late_reply/append_entries_reply-follower_older")

    def test_an_old_snapshot_is_named_as_the_cause(self):
        scenario = "handlers/late_request/install_snapshot-leader_older"
        self.passes(self.ONE_WAY, scenario)
        result = self.simulate(FAIL, f"{self.ONE_WAY} BUG=obeys_old_snapshot", scenario)
        self.assertIn("snapshot", [clue["clue"] for clue in result["why"]])

    def test_a_reply_after_its_callers_timeout_reaches_no_cell(self):
        result = self.simulate(PASS, "PEERS=http", self.write("s.yaml", """version: 1
name: s
steps:
  - wait_for: {leader: stable, as: first}
  - {fault: hold, id: late, src: first+1, dst: first, messages: [append_entries_reply]}
  - sleep: 100ms
  - {fault: hold, src: first, messages: [append_entries]}
  - wait_for: {role: follower, of: first}
  - {name: the calls time out, sleep: 1s}
  - heal: late
  - sleep: 20ms
"""))
        logs = (self.folder / "runs/latest/nodes").glob("n?.jsonl")
        self.assertTrue(any('"after_close":true' in log.read_text() for log in logs))
        self.assertNotIn("append_entries_reply.follower_older", result["points"])

    def test_a_wrong_order_names_the_retry(self):
        kind = self.kind_of(f"{self.ONE_WAY} KIND=deletes,sessions BUG=forgets_requests")
        self.squall(FAIL, "run", "--simulate", "--fail-fast", "--jobs=1", "--kind", kind,
                    "sessions/retries")
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        self.assertIn("repeated_write", [clue["clue"] for clue in result["why"]])

    def test_a_delete_is_marked_in_the_history(self):
        self.passes("KIND=deletes", self.write(
            "s.yaml", "version: 1\nname: s\nsteps: [put: {key: x}, delete: {key: x}]"))
        lines = map(json.loads, (self.folder / "runs/latest/history.jsonl").open())
        self.assertEqual([line.get("deletes", False) for line in lines
                          if (line["event"], line["client"]) == ("ok", "clerk")], [False, True])

    def test_a_stale_final_read_is_no_lost_write(self):
        kind = self.kind_of("SETUP=local_reads")
        self.squall(FAIL, "run", "--simulate", "--kind", kind, self.write(
            "s.yaml", "version: 1\nname: s\npromises: all\nsteps: [put: {key: x}]"))
        self.assertIn("no_stale_read", self.checks("fail"))
        self.assertNotIn("acknowledged_writes_survive", self.checks("fail"))


@mark(tier="all")
class Verify(Designs):
    def test_a_proposed_wire_can_be_pasted(self):
        keys = setups.kind("PEERS=jsonrpc")
        for key in ("wire", "client", "fixed"):
            del keys[key]
        wire = re.search(r"(?ms)^wire:.*?\n\n",
                         self.lines("kinds", "--verify", "--simulate", self.kind(**keys)))
        rest = "".join(f"{key}: {json.dumps(keys[key])}\n" for key in keys)
        self.write("pasted.yaml", rest + wire[0])
        self.squall(PASS, "run", "--simulate", "--kind", "pasted.yaml", "lab/re_election")
        self.assertEqual(self.recorded_mapping()["mapping"]["append_entries"]["log_index"],
                         "params.0.PrevLogIndex")

    def test_a_server_without_a_disk_keeps_its_promises(self):
        """It also has small values, and no reply that says only that a key is missing."""
        keys = setups.kind("DESIGN=no_disk CLIENT=http NO_LEADER=one_error")
        keys["fixed"]["max_value_size"] = 112
        kind = self.kind(**keys)
        self.squall(PASS, "kinds", "--verify", "--simulate", kind)
        for size, code in (112, PASS), (113, USAGE):
            scenario = self.scenario(kind, rest=f"workload: {{value_size: {size}}}")
            self.squall(code, "validate", scenario)

    def test_a_stall_gets_the_clue_from_the_wire(self):
        self.squall(FAIL, "kinds", "--verify", "--simulate", self.kind_of("BUG=no_failover"),
                    says="FAILED.*Why, from the servers' messages")

    def test_a_reply_before_the_commit_is_the_fault_of_the_server(self):
        """--verify has no JSON, so only its words show whom it suspects."""
        self.squall(None, "kinds", "--verify", "--simulate", self.kind_of("BUG=early_reply"),
                    says=r"FAILED.*(server is at fault|before [a-z ]*(commit|appl))")
