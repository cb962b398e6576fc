# SPDX-License-Identifier: Apache-2.0
"""Drawn uses of squall keep the relations of relations.py. draw.py draws more of them."""
import contextlib
import io
import json
import os
import random
import shutil
import unittest
import unittest.mock

import yaml

import tables
from draw import Campaign, shrunk
from drawing import applicable, draw_bare
from kit import Case, mark, needs_namespaces, seed_of_commit
from options import FLAGS, IMPLIED_FLAGS, KEYS, NOT_DRAWN, options, project_of
from refusals import REFUSALS
from relations import Violation, judge, merge
from results import FAIL, NO_MATCH, PASS, UNKNOWN, USAGE, Session, call
from use import Use, words_of

# How the keys below these are named in tables.kind_keys().
ITEMS = {"processes": "process", "actions": "action", "recoveries": "recovery"}


def keys_in(kind):
    for name, value in kind.items():
        yield name
        maps = list(value.values()) if name in ITEMS else value if isinstance(value, list) else [
            value]
        for key, inner in (item for one in maps if isinstance(one, dict) for item in one.items()):
            yield f"{ITEMS.get(name, name)}.{key}"
            if name == "client" and isinstance(inner, dict):
                yield from (f"request.{part}" for part in inner)


def drawn_words():
    """The flags, keys and faults that the options really write."""
    dice, words, left = random.Random(1), set(IMPLIED_FLAGS), set(options())
    for use in (draw_bare(dice) for _ in range(400)):
        values = applicable(use)
        with_one = [use.changed(options={name: value}) for name in left & values.keys()
                    for value in values[name]]
        left -= values.keys()
        for project in map(project_of, [use, *with_one]):
            words |= {*keys_in(project.kind or {}), *project.flags,
                      *(flag for flags in project.later.values() for flag in flags),
                      *(f"fault {step['fault']}" for step in project.faults)}
    return words


class Tables(unittest.TestCase):
    def test_each_word_is_drawn_or_has_a_reason(self):
        flags = {flag for of_command in tables.flags().values() for flag in of_command}
        words = {*flags, *tables.kind_keys(), *(f"fault {name}" for name in tables.faults())}
        self.assertEqual(words - drawn_words(), set(NOT_DRAWN))
        self.assertLessEqual({*FLAGS, *KEYS}, words)
        self.assertLess(len(NOT_DRAWN), len(words) / 10)

    def test_a_range_gives_its_ends(self):
        keys = tables.kind_keys()
        self.assertEqual(keys["fixed.nodes"].values(), [1, 101])
        self.assertEqual(keys["stop_timeout"].values(), ["1ms", "600s"])


class Shrinking(unittest.TestCase):
    def test_it_keeps_the_options_that_the_violation_needs(self):
        def violations_of(use):
            return [Violation("both" if {"c", "q"} <= use.options.keys() else "another", "")]

        use = Use("raft", "run", 1, dict.fromkeys("abcdefghijklmnopqrst"))
        self.assertEqual(list(shrunk(use, Violation("both", ""), violations_of)[0].options),
                         ["c", "q"])


@needs_namespaces
@unittest.skipUnless(shutil.which("go"), "the server needs Go")
class Uses(Case):
    def setUp(self):
        super().setUp()
        self.campaign = Campaign(self.folder)
        self.enterContext(contextlib.redirect_stdout(io.StringIO()))

    def has_no_violation(self):
        self.assertFalse(self.campaign.reports, "\n".join(self.campaign.reports))
        self.assertGreater(self.campaign.counts["uses ran"], 0)

    def holds(self, *fields, **more):
        self.campaign.shrinks = False
        self.campaign.try_use(Use(*fields, **more), self.folder / "use")
        self.has_no_violation()

    def session(self, *fields, **more):
        return Session(Use(*fields, **more), self.folder / "use")


class Draws(Uses):
    def test_a_sample(self):
        for number in range(8):
            self.campaign.try_draw(f"1-{number}")
        self.has_no_violation()

    @mark(tier="all")
    def test_every_pair_of_options_meets(self):
        pairs = self.campaign.try_pairs(seed=seed_of_commit())
        self.has_no_violation()
        self.assertGreater(pairs.met, 50 * len(pairs.refused))


class Relations(Uses):
    """They must be able to fail."""

    def relations_of(self, *fields, **more):
        return {one.relation for one in judge(Use(*fields, **more), self.folder).violations}

    def test_a_bug_that_is_taken_for_correct(self):
        self.assertIn("a correct system fails expectations.unmet",
                      self.relations_of("designs BUG=early_reply", "run", 4))

    @mark(tier="all")
    def test_a_bug_that_no_check_may_see(self):
        self.assertIn("a bug passes", self.relations_of(
            "designs bug=no_sync", "run", 4, {"promises.survives": ["failover"]}))

    def test_a_refusal_that_is_not_listed(self):
        self.assertEqual(self.relations_of("raft", "soak", 4, {"--workload": "locks"}),
                         {"refused without a listed reason"})

    def test_each_listed_pair_of_flags_is_refused(self):
        use = Use("designs", "soak", 1)
        values = applicable(use)
        for refusal in REFUSALS:
            is_pair = sum("--" in name for name in values.keys() & refusal.patterns) == 2
            if refusal.is_certain and is_pair:
                both = {name: values[name][0] for name in refusal.patterns}
                session = self.session("designs", "soak", 1, both)
                flags = session.project.later.get("logs")
                done = session.call("logs", *words_of(flags)) if flags else session.run()
                self.assertTrue(done.is_refused(), both)
                self.assertTrue(not flags or all(flag in done.console for flag in flags), both)


class Found(Uses):
    """The shrunk uses of violations, where a sample would rarely get to them."""
    KILL = {"fault": "kill", "target": "leader"}
    SLOW = {"scenario cluster.election_timeout": {"min": "5s", "max": "10s"}}

    def test_default_timeouts_follow_the_timers(self):
        kill = {"fault kill": self.KILL}
        self.assertEqual(self.session("raft", "run", 1, self.SLOW | kill).run().code, PASS)
        self.holds("raft", "soak", 4, self.SLOW | {
            "--seeds": 12, "--rate": 2, "fault partition": {"fault": "partition"}})

    def test_a_stated_timeout_stays(self):
        self.write("s.yaml", "version: 1\nname: s\ncluster: {election_timeout: {min: 5s, max: 10s}}"
                             "\nsteps: [wait_for: {leader: one, timeout: 900ms}]")
        self.squall(FAIL, "run", "--simulate", "s.yaml")

    def test_a_grammar_draws_only_sizes_that_the_kind_has(self):
        session = self.session("designs", "soak", 1, {"fixed.nodes": 3, "grammar": "servers"})
        session.project.grammar["scenario"] = {"cluster": {"nodes": {"one_of": [5, 7]}}}
        session.project.write(session.folder)
        self.assertEqual(session.validate(), [])
        self.assertTrue(self.session("designs", "soak", 1, {
            "fixed.nodes": 3, "--nodes": "3,3,3,5", "--seeds": 9}).run().is_refused())

    def test_a_fixed_setting_rules_out_only_the_motifs_that_change_it(self):
        self.holds("raft", "soak", 4, {"grammar": "brutal", "--seeds": 1,
                                       "scenario cluster.max_append_entries": 8})

    def test_a_grammar_draws_nothing_against_the_users_workload(self):
        for chosen in ({"private_keys": True, "clients": 30}, {"give_up_after": "100ms",
                                                               "request_timeout": "50ms"},
                       {"reads_from": "any"}):
            session = self.session("raft", "soak", 1, {"grammar": "default"})
            session.project.grammar["scenario"] = {"workload": chosen}
            session.project.write(session.folder)
            self.assertEqual(session.validate(), [], chosen)
        session.project.grammar["scenario"] = {"workload": {"private_keys": True, "clients": "x"}}
        session.project.write(session.folder)
        self.assertGreater(session.validate()[0]["line"], 1)

    def test_a_motif_for_other_kinds_leaves_a_grammar_valid(self):
        for action, code in ("run: $action", PASS), ("rnu: $action", USAGE):
            self.write("g.yaml", "grammar: g\nscenario: {cluster: {nodes: 3}}\nmotifs:\n"
                                 "  crash: {steps: [{fault: kill, target: leader}]}\n"
                                 f"  other: {{only_for: actions, steps: [{action}]}}\n")
            self.squall(code, "validate", "g.yaml")

    def test_a_summary_counts_repeated_runs_and_keeps_that_of_a_step(self):
        summary = self.folder / "step.md"
        summary.write_text("earlier")
        with unittest.mock.patch.dict(os.environ, GITHUB_STEP_SUMMARY=str(summary)):
            self.squall(PASS, "run", "--simulate", "--repeat=3", "--markdown", summary,
                        "guide/walkthrough")
        self.assertRegex(summary.read_text(), r"^earlier\n\n.* 3 of 3 ")

    def test_a_duration_beyond_its_range_is_refused_at_once(self):
        for flag in "--time-limit", "--test-timeout":
            done = self.session("designs", "run", 1, {flag: "240h"}).run()
            self.assertTrue(done.is_refused())
            self.assertIn(flag, done.console)

    def test_a_disk_that_the_simulator_lacks_is_refused_at_once(self):
        logged = {"scenario log_disk": True}
        drawn = {"--disk-faults": "yes"}
        for command, chosen in ("run", logged), ("soak", logged), ("soak", drawn):
            self.assertTrue(self.session("program", command, 1, chosen).run().is_refused())

    def test_an_empty_value_takes_no_other_argument(self):
        done = call(self.folder, ["run", "--simulate", "--json", "--filter=", "guide/walkthrough"])
        self.assertEqual([run["scenario"] for run in done.runs()], ["walkthrough"])

    @mark(tier="all")
    def test_the_reports_name_a_variant(self):
        self.holds("designs bug=early_reply", "run", 4, {"comparison": "deliver_stale=false,true"})

    @mark(tier="all")
    def test_the_reports_exist_if_no_scenario_has_run(self):
        self.holds("designs", "run", 4, {"--test": "true", "fault kill": self.KILL})

    def test_a_stated_reply_for_a_missing_key_wins(self):
        self.holds("designs CLIENT=http NO_LEADER=one_error KIND=states_missing", "suite", 4,
                   shipped=("blackbox/leader_crashes", "disk/slow_syncs"))

    def test_check_agrees_after_a_step_that_the_kind_lacks(self):
        self.holds("designs KIND=no_client", "suite", 4,
                   shipped=("guide/candidate_asked_in_an_old_term",))

    @mark(tier="all")
    def test_the_survey_suits_a_long_recovery(self):
        self.holds("designs", "idle", 4, {"promises.recovers_within": "1h"})

    def test_a_summary_draws_a_counterexample_whole(self):
        self.holds("toy bug=cas_never_compares", "suite", 4)

    def test_a_run_draws_a_long_counterexample_whole_or_not_at_all(self):
        self.holds("toy bug=cas_repeated", "run", 781284)

    def test_a_suite_skips_the_scenarios_that_a_setting_does_not_suit(self):
        def run(*words):
            return call(self.folder, ["run", "--simulate", "--json", "situations/third_candidate",
                                      "guide/walkthrough", *words])

        done = run("--set=cluster.nodes=3")
        self.assertEqual((done.code, len(done.runs())), (PASS, 1))
        self.assertEqual(done.events("summary")[0]["skipped"], 1)
        self.assertEqual(run("--set=cluster.nodes=3", "--filter=walkthrough").code, PASS)
        self.assertEqual(run("--set=cluster.nodez=3").code, USAGE)
        self.assertEqual(self.session("designs", "suite", 1, {"--alias": "db=n2"}, (
            "membership/remove_the_leader", "disk/full_segment")).run().code, NO_MATCH)

    def test_all_reports_count_a_skipped_scenario_for_each_variant(self):
        session = self.session("designs", "suite", 1, {"comparison": "deliver_stale=false,true"},
                               ("guide/walkthrough", "lab/initial_election"))
        self.assertEqual(session.run().events("summary")[0]["skipped"], 2)
        self.assertEqual(session.text_of("summary.md").count("| skipped | "), 2)
        self.assertEqual(session.text_of("junit.xml").count("<skipped"), 2)

    def test_an_operation_that_may_fail_needs_no_receiver(self):
        for may_fail, code in ("true", PASS), ("false", UNKNOWN):
            self.write("s.yaml", "version: 1\nname: s\ncluster: {nodes: 1}\nsteps: [put: {key: x, "
                                 f"at: {{of: all, except: leader}}, may_fail: {may_fail}}}]")
            self.squall(code, "run", "--simulate", "s.yaml")

    @mark(tier="all")
    def test_a_permitted_loss_may_stop_a_raft(self):
        def run(system):
            session = self.session(system, "verify", 1)
            (session.folder / "s.yaml").write_text(json.dumps({
                "version": 1, "name": "s", "finish": {"timeout": "1s"}, "steps": [
                    {"put": {"key": "x", "times": 5}}, {"sleep": "100ms"},
                    {"fault": "power_loss", "target": "followers", "loses": "all",
                     "restart_after": "0ms"},
                    {"put": {"key": "x", "timeout": "2s"}}]}))
            return session.call("run", "--simulate", "--kind", "kind.yaml", "s.yaml").code

        self.assertEqual(run("designs weaker=no_sync"), UNKNOWN)
        self.assertEqual(run("designs BUG=no_sync"), FAIL)

    def test_a_shrunk_scenario_keeps_a_comma(self):
        self.write("s.yaml", 'version: 1\nname: s\nsteps: [get: {key: x, value: "a,b"}]')
        call(self.folder, ["shrink", "--simulate", "--confirm=0", "--shrink-for=100ms", "s.yaml"])
        (shrunk_file,) = self.folder.glob("runs/s/2*/shrunk.yaml")
        self.squall(FAIL, "run", "--simulate", shrunk_file)

    @mark(tier="all")
    def test_check_agrees_after_a_kill_of_a_server_without_a_disk(self):
        self.holds("designs DESIGN=no_disk", "suite", 4, {"--keep": "always"},
                   ("guide/late_duplicate_of_an_append", "membership/replace_a_node"))

    @mark(tier="all")
    def test_the_slow_clock_of_elect_gets_no_server_accused(self):
        system = ("designs PEERS=http CLIENT=http SNAPSHOT=50 LATE=xml NO_LEADER=503 VALUE=counted "
                  "DESIGN=no_noop,heartbeat_rpc,exit_on_error,save_commit,commit_in_vote,"
                  "recovers_temp,backoff,lazy_sync KIND=no_status,no_cas,deletes HABIT=reject,maps,"
                  "json_errors,short_deadline,odd_names,names_vote weaker=local_reads")
        rest = ("run", 1017281, {"fixed.election_tick": "1ms", "settings": True},
                ("guide/shorter_log_of_the_same_term",))
        self.holds(system, *rest)
        self.assertEqual(self.session(f"{system} BUG=no_sync", *rest).run().code, FAIL)

    def test_a_client_without_status_gets_advice_that_suits_it(self):
        self.holds("designs KIND=no_status WIRE=off", "run", 4)

    def test_stale_reads_rule_out_the_scenarios_of_leases(self):
        session = self.session("designs", "suite", 1, {"promises.stale": ["read"]},
                               ("production/lease_from_a_late_answer",))
        self.assertTrue(session.run().is_refused())


@mark(tier="all")
class EarlyReplies(Uses):
    SCENARIOS = ("guide/lab_2b_replication", "guide/shorter_log_of_the_same_term")

    @mark(tier="default")
    def test_a_kind_that_declares_them_is_skipped(self):
        done = self.session("designs weaker=early_reply", "suite", 1, shipped=self.SCENARIOS).run()
        self.assertIn(done.code, (PASS, UNKNOWN))
        self.assertTrue(done.runs()[0]["skipped"])

    def test_a_minority_may_acknowledge_them(self):
        self.holds("designs weaker=early_reply", "suite", 77, shipped=("network/swizzle",))

    def test_verify_demands_no_more(self):
        self.assertEqual(self.session("designs weaker=early_reply", "verify", 1).run().code, PASS)

    @mark(tier="default")
    def test_a_kind_that_promises_to_survive_a_failover_fails(self):
        done = self.session("designs BUG=early_reply", "suite", 1, {
            "promises.survives": ["failover"]}, self.SCENARIOS[:1]).run()
        self.assertIn("expectations.unmet", done.failures()[0]["rules"])

    def after_a_pause(self, step):
        session = self.session("designs", "verify", 1, {"promises.survives": []})
        (session.folder / "s.yaml").write_text(json.dumps({"version": 1, "name": "s", "steps": [
            {"put": {"key": "x", "value": "7"}},
            {"fault": "pause", "target": "follower", "duration": "50ms"}, {"sleep": "100ms"},
            step]}))
        return session.call("run", "--simulate", "--kind", "kind.yaml", "s.yaml").code

    def test_they_excuse_no_limit_on_time(self):
        self.assertEqual(self.after_a_pause(
            {"expect": {"elapsed": {"at_most": "1ms"}}, "unless": {"leader": "none"}}), FAIL)

    def test_they_excuse_no_value_without_a_failover(self):
        self.assertEqual(self.after_a_pause({"get": {"key": "x", "value": "8"}}), FAIL)

    def test_they_excuse_no_other_bug(self):
        done = self.session("designs weaker=early_reply BUG=ignores_logs", "suite", 1,
                            shipped=("guide/longer_log_is_not_newer",)).run()
        self.assertIn("conformance.up_to_date", done.failures()[0]["rules"])


class Advice(Uses):
    def errors(self, session, *files):
        lines = session.call("validate", "--json", "--kind", "kind.yaml", *files).lines
        return [(line["file"], error) for line in lines for error in line["errors"]]

    @mark(tier="all")
    def test_each_line_for_the_suite_validates_and_ends_its_error(self):
        applied = 0
        for system in "designs KIND=no_status,no_cas", "designs KIND=no_client", "toy":
            errors = self.errors(self.session(system, "verify", 1), "builtin:all")
            by_advice = {json.dumps(error["add"]): (file, error) for file, error in errors
                         if all("value" in line for line in error.get("add", [{}]))}
            for file, error in by_advice.values():
                session = self.session(system, "verify", 1)
                for line in error["add"]:
                    apply(session.project.kind, line)
                session.project.write(session.folder)
                self.assertEqual(session.validate(), [], error)
                self.assertNotIn(error["add"], [one.get("add") for _, one in self.errors(
                    session, file)])
                applied += 1
        self.assertGreater(applied, 5)

    def test_a_change_of_members_needs_all_of_its_requests(self):
        (_, error), *_ = self.errors(self.session("designs", "verify", 1),
                                     "membership/replace_a_node")
        self.assertEqual([line["key"] for line in error["add"]],
                         ["client.add_member", "client.remove_member", "client.status"])


def apply(kind, line):
    change = yaml.safe_load(line["value"])
    for key in reversed(line["key"].split(".")):
        change = {key: change}
    merge(kind, change)
    if "replaces" in line:
        above, key = line["replaces"].split(".")
        del kind[above][key]
