# SPDX-License-Identifier: Apache-2.0
"""The words and scenarios of squall's own Raft, on a server whose traffic is decoded."""
import json
import pathlib
import re
import sys

from kit import FAIL, PASS, ROOT, SQUALL, UNKNOWN, USAGE, mark
from server_kit import HERE, Operations

sys.path.insert(0, str(ROOT / "tests/mutants"))
from driver import servers  # noqa: E402
from driver.build import Build  # noqa: E402
from driver.mutant import select  # noqa: E402

BUILD = pathlib.Path(SQUALL).parents[1]
KIND = f"{HERE}/raft_server/raft_server.yaml:{BUILD}/bin/raft_server"
SCENARIOS = ROOT / "scenarios"
UNREACHED = "{expect: {down: n1}, premise: true}"


@mark(tier="all")
class Words(Operations):
    def play(self, verdict, steps, kind=KIND, says=""):
        self.simulate(verdict, kind, steps, "seed: 1", says)

    @mark(tier="default")
    def test_elect_agree_and_conditions(self):
        self.play(PASS, """
          elect: n1, agree: {nodes: 3}, {fault: partition, isolate: n1},
          start: {target: n1, accepted: true, as: lonely},
          expect: {entry: {commands: lonely, committed: false}},
          elect: n3, expect: {role: leader, of: n3}, mark: won, agree: {nodes: 2},
          expect: {term_unchanged: won}, expect: {messages: {type: request_vote, at_least: 1}}""")

    @mark(tier="default")
    def test_a_scenario_for_one_server_runs_on_another_only_if_it_is_named(self):
        (self.folder / "all/servers/db").mkdir(parents=True)
        head = "version: 1\ntags: [db]\n"
        self.write("all/any.yaml", head + "name: any\nsteps: [agree: {nodes: 3}]")
        self.write("all/servers/db/own.yaml", head + "name: own\nsteps: [expect: {down: n1}]")
        self.squall(PASS, "run", "--simulate", "--kind", "squall-raft", "all")
        self.squall(FAIL, "run", "--simulate", "--kind", "squall-raft", "all/servers/db")
        self.squall(FAIL, "run", "--simulate", "all")

    def test_a_needless_election_fails(self):
        self.play(FAIL, "elect: n1, mark: calm, elect: n2, expect: {term_unchanged: calm}")
        self.assertEqual(self.check("expectations")["rule"], "expectations.unmet")

    def test_a_node_whose_log_is_behind_is_not_elected(self):
        self.play(UNKNOWN, "elect: n1, {fault: kill, target: n3}, agree: {nodes: 2}, "
                  "{fault: kill, target: n1}, restart: n3, elect: {node: n3, timeout: 2s}")

    def test_a_lost_message_does_not_arrive_and_the_link_recovers(self):
        self.play(PASS, """
          elect: n1, agree: {nodes: 3},
          {fault: loss, id: lost, percent: 100, dst: n3, messages: [append_entries], entries: some},
          start: {target: n1, as: missed}, sleep: 100ms,
          {only_if: {entry: {commands: missed, in: n3}}, expect: {down: n1}},
          heal: lost, agree: {nodes: 3}, expect: {entry: {commands: missed, in: n3}}""")

    @mark(tier="default")
    def test_a_stall_names_the_node_that_lags(self):
        self.play(FAIL, """
          elect: n1, agree: {nodes: 3},
          {fault: hold, dst: n3, messages: [append_entries], entries: some},
          agree: {nodes: 3, timeout: 2s}""")
        clues = json.loads((self.folder / "runs/latest/result.json").read_text())["why"]
        self.assertIn(("lagging", "n3"), [(clue["clue"], clue.get("node")) for clue in clues])

    @mark(tier="default")
    def test_logs_select_an_incarnation(self):
        self.play(PASS, "elect: n1, {fault: kill, target: n2}, restart: n2, agree: {nodes: 3}")
        printed = self.lines("logs", "--json", "--node", "n2.2")
        self.assertEqual({line["evidence"]["inc"] for line in map(json.loads, printed.splitlines())
                          if line["file"].startswith("nodes/")}, {2})

    def test_a_large_value(self):
        self.play(PASS, "put: {key: x, value_size: 100000}, expect: {bytes: {at_least: 100000}}")

    def test_without_decoded_messages_nothing_is_agreed(self):
        self.play(UNKNOWN, "{fault: kill, target: n3}, agree: {nodes: 3}", "etcd:TLS=peers")

    def test_a_learner_owes_no_final_read(self):
        self.play(PASS, "remove: n3, add: {nodes: n3, as: learner}, put: {key: x, at: n1}", "etcd")

    def test_the_refusal_names_the_key_that_is_missing(self):
        self.play(USAGE, "agree: {nodes: 3}", KIND + " WIRE=off", says="`wire`")


@mark(tier="all")
class Points(Operations):
    def result(self):
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    @mark(tier="default")
    def test_a_pass_needs_its_points_on_both_kinds_of_evidence(self):
        for kind in (KIND, "squall-node"):
            self.simulate(UNKNOWN, kind, "agree: {nodes: 3}", "points: [log.shorter]")
            self.assertEqual(self.check("points")["verdict"], "unknown")
            self.squall(PASS, "run", "--simulate", "--kind", kind,
                        SCENARIOS / "guide/shorter_log_of_the_same_term.yaml")
            self.assertIn("log.shorter", self.result()["points"])

    def test_a_frozen_follower_with_a_lease_votes_and_does_not_campaign(self):
        self.simulate(PASS, KIND + " EXTENSIONS=all", """
          elect: n1, agree: {nodes: 3}, {fault: freeze_timers, target: n2},
          {fault: kill, target: n1}, wait_for: {role: leader, of: n3, timeout: 1200ms},
          {fault: kill, target: n3}, restart: n1, {fault: freeze_timers, target: n1},
          sleep: 8s, expect: {leader: none}""", "seed: 1")

    def test_a_command_that_no_message_has_shown_has_no_entry(self):
        self.simulate(UNKNOWN, KIND + " EXTENSIONS=none", """
          elect: n1, {fault: partition, isolate: n1}, sleep: 1s, start: {target: n1, as: unsent},
          expect: {entry: {commands: unsent, in: n1}}""", "seed: 1")

    def test_a_fixed_threshold_makes_a_scenario_write_more(self):
        text = pathlib.Path(f"{HERE}/raft_server/raft_server.yaml").read_text()
        text = text.replace("{here}", f"{HERE}/raft_server").replace("{snapshot_threshold}", "40")
        text = text.replace(" snapshot_threshold,", "").replace("[check_quorum, ", "[")
        scenario = SCENARIOS / "snapshots/installed_then_elected.yaml"
        for verdict, more in ((USAGE, ""), (PASS, "fixed: {snapshot_threshold: 40}\n")):
            kind = self.write("fixed.yaml", text + more)
            self.squall(verdict, "run", "--simulate", "--kind", f"{kind}:{BUILD}/bin/raft_server",
                        scenario)
        self.assertIn("snapshot.installed", self.result()["points"])

    def test_a_step_that_the_kind_does_not_support_is_left_out(self):
        steps = "agree: {nodes: 3}, {expect: {log_bytes: {at_most: 1}}, if_supported: true}"
        self.simulate(PASS, KIND, steps)
        self.simulate(FAIL, "squall-node", steps)

    def test_a_soak_counts_them(self):
        self.squall(PASS, "soak", "--simulate", "--seeds", "3", "--coverage", "coverage.json")
        coverage = json.loads((self.folder / "coverage.json").read_text())
        self.assertIn("rule: election.won", coverage["reached"])


@mark(tier="all")
class Suite(Operations):
    @mark(tier="default")
    def test_a_missed_premise_gets_three_seeds_and_no_pass(self):
        file = self.write("s.yaml", f"version: 1\nname: s\nsteps: [{UNREACHED}]")
        for flags, seeds in (([], [1, 2, 3]), (["--seed", 7], [7])):
            out = self.folder / f"from_{seeds[0]}"
            self.squall(UNKNOWN, "run", "--simulate", file, "--out", out, *flags)
            results = [json.loads(one.read_text()) for one in out.glob("s/2*/result.json")]
            self.assertEqual(sorted(result["seed"] for result in results), seeds)

    def test_each_format_has_the_table(self):
        (self.folder / "suite").mkdir()
        for name, step in {"passes": "agree: {nodes: 3}", "fails<b>": "expect: {down: n1}",
                           "misses": UNREACHED, "skips": "wait_for: {converged: true}"}.items():
            self.write(f"suite/{name}.yaml",
                       f"version: 1\nname: {name}\ntags: [election]\nsteps: [{step}]")
        self.squall(FAIL, "run", "--simulate", "--kind", KIND, "suite", "--junit", "junit.xml",
                    "--markdown", "table.md", says=r"elections +1 +1 +1 +1\b")
        self.assertNotIn("fails<b>", (self.folder / "runs/suite.html").read_text())
        for file in ("junit.xml", "table.md"):
            text = (self.folder / file).read_text()
            self.assertRegex(re.sub(r"<[^>]*>|\|", " ", text), r"elections +1 +1 +1 +1\b")
            self.assertNotIn("fails<b>", re.sub(r"(?s)\n```text\n.*?\n```\n", "", text))

    def test_a_scenario_catches_its_mutant_in_a_server(self):
        wrong = Build(BUILD).mutate(select("up_to_date_by_length")[0], [servers.PROGRAM])
        _, rules = servers.Soaks(BUILD / "bin", []).scenario_outcome(
            wrong, SCENARIOS / "guide/longer_log_is_not_newer.yaml")
        self.assertIn("conformance.up_to_date", rules)

    def test_a_check_that_is_named_and_suspended_throughout_is_unknown(self):
        for cause, checks in (("declared_evidence", "all"),
                              ("commit_safety", "[commit_safety, linearizable]")):
            self.simulate(UNKNOWN, "etcd:TLS=peers", "put: {key: x}", f"checks: {checks}")
            self.assertEqual("commit_safety" in self.checks("unknown"), cause == "commit_safety")
            self.assertIn(cause, self.checks("unknown"))
            ledger = json.loads((self.folder / "runs/latest/result.json").read_text())["ledger"]
            states = {entry["rule"]: entry["state"] for entry in ledger}
            self.assertEqual(states["commit_safety.no_quorum"], "suspended")

    def test_a_suite_whose_premises_are_all_refused_is_no_pass(self):
        self.squall(UNKNOWN, "run", "--simulate", "--kind", "etcd",
                    SCENARIOS / "membership/demote_and_promote.yaml",
                    SCENARIOS / "membership/grow_three_to_five.yaml", says=r"all +0 +0 +0 +2\b")
