# SPDX-License-Identifier: Apache-2.0
"""A correct node is never accused, and missing evidence is never stated as a fact."""
import json
import os
import pathlib
import subprocess
import sys

from kit import FAIL, HARNESS_ERROR, HERE, PASS, ROOT, SQUALL, UNKNOWN, USAGE, Case, mark

BUILD = pathlib.Path(SQUALL).parent.parent
CALM = "sleep: 300ms", "workload: {clients: 3, rate: 50}"
TIMEOUTS = ["election_timeout", "heartbeat_interval"]
SERVES = ["message_types", "log_indexes", "terms", "elect", "duplicates"]


@mark(tier="all", load="waits")
class Habits(Case):
    def node(self, habit, **keys):
        return self.kind(speaks="maelstrom", ignores=["all"],
                         command=[sys.executable, "-B", f"{HERE}/habits.py", habit], **keys)

    def test_whatever_maelstrom_allows_passes(self):
        for habit in "untyped", "unique_ids", "needs_id", "strict_init":
            with self.subTest(habit):
                self.squall(PASS, "run", self.scenario(self.node(habit), *CALM))

    def test_names_may_begin_at_n0(self):
        self.squall(HARNESS_ERROR, "run", self.scenario(self.node("n0"), *CALM),
                    says="names_from: 0")
        self.squall(PASS, "run", self.scenario(self.node("n0", names_from=0), *CALM))

    def test_a_service_is_refused_by_its_name(self):
        self.squall(HARNESS_ERROR, "run", self.scenario(self.node("service"), *CALM),
                    says="service lin-kv")

    def test_a_node_slower_than_its_clients_passes(self):
        busy = ("workload: {clients: 2, rate: 0, mix: {put: 1}, keys: 1, "
                "request_timeout: 20ms, give_up_after: 20ms}")
        # `liveness` waits for 2.4 s with these timeouts.
        cluster = "nodes: 1, election_timeout: {min: 10ms, max: 20ms}, heartbeat_interval: 1ms"
        self.squall(PASS, "run", self.scenario(self.node("late"), "sleep: 3s", busy, cluster))
        self.assertIn("convergence", self.checks("pass"))
        faults = (self.folder / "runs/latest/faults.jsonl").read_text()
        self.assertIn('"event":"answered_late"', faults)

    def test_faults_that_meet_no_service_are_no_pass(self):
        script = """read l; echo '{"dest":"c0","body":{"type":"init_ok"}}'; cat >/dev/null"""
        kind = self.kind(speaks="maelstrom", command=["sh", "-c", script])
        rest = "workload: {}\nfinish: {converge: false}"
        self.squall(UNKNOWN, "run", self.scenario(kind, rest=rest), says="no operation succeeded")

    def test_its_stderr_and_its_messages_are_the_log_of_a_plain_node(self):
        self.squall(PASS, "run", self.scenario(self.node("typed"), *CALM))
        logs = self.squall(PASS, "logs", "--messages", says=r"n2 stderr prints: n2 is up")
        self.assertRegex(logs, r'sends to n1: \{"client":"c\d+".* relay n.\.1\.\d+ to n1')
        self.assertNotRegex(logs, "absent|\x1b")
        self.squall(PASS, "logs", "--why", "c1/1", says="does not report its way through the logs")
        self.squall(USAGE, "logs", "--why", "term=1", says="does not report terms")
        self.squall(USAGE, "logs", "--why", "n1:1", says="does not report the entries")
        self.squall(PASS, "report", "--out", "page.html")
        page = (self.folder / "page.html").read_text()
        self.assertIn("prints: n2 is up", page)
        self.assertNotIn("<b>", page.split("prints: n2 is up")[1][:30])

    def test_a_crash_is_quoted_by_its_cause(self):
        script = """read l; echo '{"dest":"c0","body":{"type":"init_ok"}}'; read l
            printf 'panic: the reason\\n\\ngoroutine 1:\\n\\tmain.go:9 +0x1\\n' >&2; exit 2"""
        kind = self.kind(speaks="maelstrom", command=["sh", "-c", script])
        self.squall(FAIL, "run", self.scenario(kind), says="prints: .*main.go:9")
        self.assertIn("exit code 2: panic: the reason", self.checks("fail")["no_crash"])


class Scripts(Case):
    def play(self, script, **keys):
        subprocess.run([os.environ.get("CXX", "c++"), "-x", "c", "-shared", "-fPIC",
                        f"-DSCRIPT={script}", "-I", ROOT / "node/kind", HERE / "script.c", "-o",
                        self.folder / "script.so"], check=True)
        kind = self.kind(speaks="log", library="script.so", ignores=["all"], **keys)
        self.squall(FAIL, "run", "--simulate", self.scenario(kind, "sleep: 1s", "", "nodes: 1"))
        return self.checks("fail")

    def test_candidacies_count_without_reported_timeouts(self):
        self.assertRegex(self.play("kCampaignsForEver")["convergence"],
                         r"n1 asked for votes \d+ times.* does not report")

    def test_every_log_kind_is_judged_by_its_roles(self):
        self.assertIn("from term 3 back to term 1", self.play("kTermFalls")["election_safety"])

    def test_a_deposed_leader_may_truncate_before_it_saves_its_term(self):
        self.play("kTruncatesBeforeItsTerm", evidence=["roles", "applied", "commits"])
        self.assertIn("log_matching", self.checks("pass"))
        self.assertIn("Leader Append-Only", self.play("kTruncatesAsLeader")["no_crash"])


class OwnRaft(Case):
    def test_votes_may_split_for_ever_once_the_timeouts_are_equal(self):
        steps = "{fault: terminate, target: n2}, set: {target: all, election_timeout: 200ms}"
        cluster = "nodes: 3, voters: [n1, n3], profile: figure2, election_timeout: 60ms"
        rest = "seed: 300\ntime_limit: 15s"
        scenario = self.scenario("squall-node", steps, rest, cluster)
        self.squall(FAIL, "run", "--simulate", scenario)
        self.assertEqual(list(self.checks("fail")), ["expectations"])  # of `finish`, not of Raft

    def test_a_rejection_may_cost_a_window_of_small_messages(self):
        steps = "agree: {nodes: 2}, {fault: hold, kind: request, entries: some}, sleep: 10s"
        rest = "workload: {keys: 1}\nchecks: [within_limits]\nfinish: {converge: false}"
        self.squall(PASS, "run", "--simulate",
                    self.scenario("squall-node", steps, rest, "nodes: 2, max_append_bytes: 7"))


class Figure2(Case):
    """Every shipped scenario passes or is skipped on a Raft without any extension."""

    def run_all(self, kind, least, *flags, verdicts=(PASS,)):
        done = subprocess.run([SQUALL, "run", "--json", "--keep", "never", "--kind", kind, *flags,
                               ROOT / "scenarios"], cwd=self.folder, text=True, capture_output=True)
        results = [line for line in map(json.loads, done.stdout.splitlines())
                   if line["event"] == "result"]
        self.assertEqual([r["scenario"] for r in results if r["exit_code"] not in verdicts], [])
        self.assertGreaterEqual(sum(r["exit_code"] == PASS for r in results), least, done.stderr)


@mark(tier="all")
class Figure2Libraries(Figure2):
    def library(self, speaks, *evidence):
        return self.kind(speaks=speaks, library=str(BUILD / f"tests/kinds/figure2_{speaks}.so"),
                         settings=TIMEOUTS, ignores=["all"], serves=SERVES, evidence=evidence)

    def test_a_log_kind(self):
        self.run_all(self.library("log", "roles", "applied", "commits"), 100, "--simulate")

    def test_a_server_kind(self):
        self.run_all(self.library("server", "roles", "applied"), 55, "--simulate")

    def test_a_kind_with_slow_elections_that_states_no_scale(self):
        kind = self.kind(speaks="server", library=str(BUILD / "tests/kinds/figure2_slow.so"),
                         ignores=["all"], evidence=["roles", "applied"])
        self.run_all(kind, 30, "--simulate")

    def test_a_scenario_that_needs_check_quorum_says_so(self):
        self.squall(USAGE, "run", "--simulate", "--kind", self.library("log", "applied"),
                    ROOT / "scenarios/network/halves.yaml", says="needs: check_quorum")


@mark(tier="all", load="busy")
class Figure2Programs(Figure2):
    """On processes a busy machine may leave a verdict unknown."""

    def test_a_program(self):
        kind = self.kind(speaks="maelstrom", command=[sys.executable, "-B", f"{HERE}/raft.py"],
                         settings=TIMEOUTS, ignores=["all"], evidence=["roles", "applied"])
        self.run_all(kind, 25, "--jobs", "6", verdicts=(PASS, UNKNOWN))

    def test_a_kind_with_the_sockets_of_squall_node(self):
        flags = "pre_vote|check_quorum|leader_stickiness|noop_on_election"
        off = (rf"""s/("({flags})":)true/\1false/g;"""
               r"""s/("reads":)"\w+"/\1"log"/; s/("snapshot_threshold":)[0-9]+/\10/""")
        script = 'plain=$(echo "$1" | sed -E "$0"); shift; exec "$@" --settings "$plain"'
        command = ["sh", "-c", script, off, "{settings}", "{bin}/squall-node", "--node", "{name}"]
        for key in "incarnation", "network", "control", "state", "log", "seed", "cluster":
            command += [f"--{key}", f"{{{key}}}"]
        kind = self.kind(speaks="squall", command=command, settings=TIMEOUTS, ignores=["all"],
                         serves=SERVES, evidence=["roles", "applied", "commits", "causes"])
        self.run_all(kind, 60, "--jobs", "8", verdicts=(PASS, UNKNOWN))
