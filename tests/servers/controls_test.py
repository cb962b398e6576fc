# SPDX-License-Identifier: Apache-2.0
"""An experiment decides what a server means. Each legal habit has a bug that resembles it."""
import json
import os
import shutil
import subprocess
from unittest import mock

import designs_test
from designs_test import FAILOVER, NO_LEADER, OLDER_LOG, setups
from kit import FAIL, PASS, SQUALL, UNKNOWN, USAGE, mark

EARLY_ACK = "acknowledged_when_durable.early_ack"
VOLATILE_VOTE = "election_safety.vote_not_durable"
AT_THE_REPLY = "blackbox/power_loss_at_the_reply"


@mark(tier="all")
class Syncs(designs_test.Designs):
    def test_a_sync_must_cover_a_later_write(self):
        self.passes("PEERS=lines", NO_LEADER, EARLY_ACK)
        for bug in ("syncs_first", "syncs_other_file", "no_flush"):
            self.breaks(EARLY_ACK, f"BUG={bug}", NO_LEADER)

    def test_a_power_loss_shows_each_mistake_without_the_wire(self):
        for bug in ("", "no_sync", "syncs_first", "syncs_other_file", "no_flush", "syncs_counter"):
            with self.subTest(bug):
                keys = setups.kind(f"BUG={bug}")
                del keys["wire"], keys["client"]["status"]
                self.squall(FAIL if bug else PASS, "run", "--simulate", "--kind",
                            self.kind(**keys), AT_THE_REPLY)

    def test_a_rename_needs_a_sync_of_its_folder(self):
        self.tells_apart("DESIGN=state_file", "no_folder_sync", VOLATILE_VOTE, NO_LEADER)
        self.breaks(VOLATILE_VOTE, "DESIGN=state_file SETUP=loopback BUG=no_folder_sync", NO_LEADER)

    @mark(tier="default")
    def test_a_power_loss_shows_a_forgotten_vote_without_the_wire(self):
        for bug in ("", "no_folder_sync"):
            keys = setups.kind(f"DESIGN=state_file BUG={bug}")
            del keys["wire"]
            self.squall(FAIL if bug else PASS, "run", "--simulate", "--kind", self.kind(**keys),
                        "blackbox/power_loss_at_the_vote")


@mark(tier="all")
class Experiments(designs_test.Designs):
    def judged_by_experiment(self, setup):
        self.simulate(PASS, setup, "blackbox/power_loss")
        lines = (self.folder / "runs/latest/faults.jsonl").read_text().splitlines()
        self.squall(PASS, "check", "runs/latest")
        return json.loads(lines[0])["promises"]["judged_by_experiment"]

    def test_a_durable_index_may_have_any_name(self):
        setup = "DESIGN=lazy_sync HABIT=odd_names"
        self.assertEqual(self.judged_by_experiment(setup), [EARLY_ACK])
        self.breaks(EARLY_ACK, f"{setup} BUG=no_sync", NO_LEADER)
        self.squall(PASS, "kinds", "--verify", "--simulate", self.kind_of(setup))

    def test_an_experiment_may_have_fewer_copies_than_the_survey(self):
        self.passes("CLIENT=http LATE=copies DESIGN=lazy_sync,redirect HABIT=odd_names",
                    "blackbox/bridge")

    def test_with_local_reads_only_a_sync_that_never_comes_fails(self):
        setup = "DESIGN=lazy_sync HABIT=odd_names SETUP=local_reads"
        self.simulate(UNKNOWN, setup, "blackbox/leader_crashes")
        self.breaks(EARLY_ACK, f"{setup} BUG=no_sync", "blackbox/leader_crashes")

    def test_a_restart_may_finish_a_rename(self):
        for more in ("", ",pre_vote SETUP=loopback", " SETUP=joins"):
            self.assertEqual(self.judged_by_experiment(f"DESIGN=state_file,recovers_temp{more}"),
                             [VOLATILE_VOTE])

    def test_a_voter_with_leases_is_not_cleared_by_its_own_campaign(self):
        for more, verdict in ("", UNKNOWN), (",pre_vote", FAIL):
            self.simulate(verdict, f"DESIGN=state_file,lease{more} BUG=no_folder_sync", NO_LEADER)

    @mark(tier="default")
    def test_without_the_experiment_it_asks(self):
        keys = setups.kind("DESIGN=state_file,recovers_temp,lease")
        self.squall(UNKNOWN, "run", "--simulate", "--kind", self.kind(**keys), NO_LEADER,
                    says="departs_from")
        keys["wire"]["departs_from"] = [VOLATILE_VOTE]
        self.squall(PASS, "run", "--simulate", "--kind", self.kind(**keys), NO_LEADER)


@mark(tier="all")
class RoutineViolations(designs_test.Designs):
    def test_a_misreading_without_harm_is_a_question(self):
        for bug, verdict in ("", UNKNOWN), ("early_reply", FAIL):
            keys = setups.kind(f"BUG={bug}")
            keys["wire"]["mapping"] = {"append_entries": {"commit_index": "leaderCommit + 1"}}
            self.squall(verdict, "run", "--simulate", "--kind", self.kind(**keys), NO_LEADER)
            self.assertIn("commit_safety", self.checks("fail" if bug else "unknown"))

    def test_a_missing_sync_is_told_once_and_hides_no_other_bug(self):
        kind = self.kind_of("BUG=no_sync,ignores_logs")
        done = subprocess.run([SQUALL, "run", "--simulate", "--json", "--kind", kind, AT_THE_REPLY,
                               OLDER_LOG, "guide/lab_2b_replication"], cwd=self.folder, text=True,
                              capture_output=True, check=False)
        results = [line for line in map(json.loads, done.stdout.splitlines())
                   if line["event"] == "result"]
        self.assertEqual(done.returncode, FAIL)
        self.assertCountEqual([result.get("rule", "") for result in results],
                              [VOLATILE_VOTE, "conformance.up_to_date", ""])
        self.breaks(EARLY_ACK, "BUG=no_sync", "guide/lab_2b_replication")


@mark(tier="all")
class Meanings(designs_test.Designs):
    def test_a_union_in_an_envelope(self):
        self.passes("DESIGN=pre_vote HABIT=envelope", FAILOVER, "election_safety.two_votes")
        self.tells_apart("HABIT=envelope", "ignores_logs", "conformance.up_to_date", OLDER_LOG)

    def test_a_reply_that_names_its_candidate(self):
        self.tells_apart("HABIT=names_vote", "ignores_logs", "conformance.up_to_date", OLDER_LOG)
        self.passes("DESIGN=sticky HABIT=names_vote", "blackbox/power_loss_at_the_vote")

    def test_a_durable_match_index(self):
        self.tells_apart("DESIGN=lazy_sync", "no_sync", EARLY_ACK, NO_LEADER)

    def test_a_failure_that_differs_by_a_number_or_in_xml(self):
        for style in ("copies", "xml"):
            self.tells_apart(f"CLIENT=http DESIGN=redirect KIND=no_cas LATE={style}",
                             "timeout_is_success", "linearizable", FAILOVER)

    def test_a_read_without_a_quorum_that_differs_from_a_missing_key_by_a_number(self):
        setup = "CLIENT=http DESIGN=redirect KIND=no_cas VALUE=counted"
        self.passes(setup, FAILOVER)
        self.passes(setup.replace("redirect", "redirect,check_quorum"), "blackbox/late_replies")
        self.tells_apart(setup, "missing_without_leader", "linearizable", NO_LEADER)


class MeaninglessNames(designs_test.Designs):
    def test_values_show_the_positions(self):
        self.passes("HABIT=numbered,zeros", OLDER_LOG, "conformance.up_to_date")

    def test_the_page_says_what_the_values_have_decided(self):
        for setup, is_decided in ("HABIT=numbered,zeros", True), ("", False):
            self.squall(PASS, "run", "--simulate", "--kind", self.kind_of(setup), OLDER_LOG,
                        FAILOVER)
            page = (self.folder / "runs/suite.html").read_text()
            self.assertEqual("lines of append_entries:" in page, is_decided, setup)

    def test_a_bug_that_spoils_a_control_leads_to_a_question(self):
        self.squall(USAGE, "run", "--simulate", "--kind",
                    self.kind_of("HABIT=numbered,zeros BUG=ignores_logs"), OLDER_LOG)

    @mark(tier="all")
    def test_values_show_the_outcomes(self):
        self.tells_apart("PEERS=http DESIGN=pre_vote,heartbeat_rpc HABIT=numbered,reject,zeros",
                         "no_sync", EARLY_ACK, NO_LEADER)

    def test_a_snapshot_may_spoil_the_first_control_run(self):
        self.passes("SNAPSHOT=20 DESIGN=no_noop,redirect HABIT=numbered KIND=no_status", OLDER_LOG)

    @mark(tier="all")
    def test_a_term_is_no_id_and_may_arrive_late(self):
        self.passes("PEERS=http_query HABIT=numbered SETUP=loopback,from_zero", OLDER_LOG)
        self.passes("PEERS=one_shot HABIT=numbered,warm_up", OLDER_LOG)

    @mark(tier="all")
    def test_a_denied_pre_vote_shows_the_flag_of_a_vote(self):
        self.passes("PEERS=length_prefix DESIGN=pre_vote HABIT=numbered", OLDER_LOG)
        mapping = self.recorded_mapping()["mapping"]
        self.assertEqual(mapping["request_vote_reply"]["success"], "f7")
        self.passes("PEERS=http DESIGN=pre_vote HABIT=numbered,reject", OLDER_LOG)
        mapping = self.recorded_mapping()["mapping"]
        self.assertEqual(mapping["request_vote_reply"]["success"], "f8 == false")

    def test_a_commit_index_may_stop_at_the_end_of_its_append(self):
        self.passes("DESIGN=one_entry,pipeline,backoff HABIT=numbered", "lab/fail_agree")

    def test_without_a_commit_index_nobody_is_accused_of_not_applying(self):
        keys = setups.kind("PEERS=lines")
        keys["wire"]["mapping"] = {"append_entries": {"commit_index": "none"}}
        self.squall(UNKNOWN, "run", "--simulate", "--kind", self.kind(**keys), "lab/fail_agree")

    @mark(tier="all")
    def test_appends_resume_after_a_snapshot(self):
        for setup in ("DESIGN=chunks,pipeline", "DESIGN=backoff KIND=no_status"):
            self.passes(f"{setup} HABIT=numbered", "snapshots/restart_after_installing")
            snapshot = self.recorded_mapping()["mapping"]["install_snapshot"]
            self.assertEqual((snapshot["log_index"], snapshot["log_term"]), ("f21", "f22"))
        self.simulate(FAIL, "HABIT=numbered BUG=loads_late_snapshot",
                      "snapshots/overtaken_snapshot")


@mark(tier="all")
class KeptSurveys(designs_test.Designs):
    def setUp(self):
        super().setUp()
        self.project = self.folder / "project"
        self.project.mkdir()
        self.keys = None
        setups.server()  # with Go's usual cache
        self.enterContext(mock.patch.dict(os.environ, XDG_CACHE_HOME=str(self.folder / "cache")))

    def surveys(self, command, setup="PEERS=lines"):
        """Whether a run of this kind wrote a survey."""
        def kept():
            files = self.folder.glob("cache/*/surveys/*")
            return {(file, file.stat().st_mtime_ns) for file in files}

        keys = setups.kind(setup)
        keys["command"][0] = command
        if keys != self.keys:
            (self.project / "kind.yaml").write_text(json.dumps(keys))
        self.keys, before = keys, kept()
        self.squall(PASS, "run", "--simulate", "--kind", "project/kind.yaml", NO_LEADER)
        return kept() != before

    def test_a_compiled_server_is_surveyed_after_each_change(self):
        server = shutil.copy(setups.server(), self.project / "server")
        self.assertTrue(self.surveys("{here}/server"))
        self.assertFalse(self.surveys("{here}/server"))
        with open(server, "ab") as file:
            file.write(b"rebuilt")
        self.assertTrue(self.surveys("{here}/server"))
        self.assertTrue(self.surveys("{here}/server", "PEERS=lines HABIT=envelope"))
        for file in self.folder.glob("cache/*/surveys/*"):
            file.write_bytes(file.read_bytes()[:40])
        self.assertTrue(self.surveys("{here}/server", "PEERS=lines HABIT=envelope"))
        for file in self.folder.glob("cache/*/surveys/*"):
            sound = file.read_bytes()
            file.write_bytes(sound[:-1] + bytes([sound[-1] ^ 1]))
        self.assertTrue(self.surveys("{here}/server", "PEERS=lines HABIT=envelope"))

    def test_any_file_of_its_project_may_belong_to_a_script(self):
        shutil.copy(setups.server(), self.project / "server")
        script, module = self.project / "start", self.project / "module"
        script.write_text(f'#!/bin/sh\n. {module}\nexec {self.project}/server "$@"\n#{"-" * 128}\n')
        script.chmod(0o755)
        module.write_text("")
        self.assertTrue(self.surveys("{here}/start"))
        self.assertFalse(self.surveys("{here}/start"))
        module.write_text("export HABIT=envelope\n")
        self.assertTrue(self.surveys("{here}/start"))


@mark(tier="all")
class AsTheyAre(designs_test.Designs):
    def test_a_fixed_cluster_of_five(self):
        for scenario in (OLDER_LOG, "guide/shorter_log_of_the_same_term"):
            self.tells_apart("SETUP=loopback,five", "ignores_logs", "conformance.up_to_date",
                             scenario)

    def test_a_fixed_cluster_too_small_for_a_failover(self):
        steps = ("put: {key: x, value: a}, "
                 "{fault: power_loss, target: all, loses: all, restart_after: 100ms}, "
                 "get: {key: x}")
        for nodes in (1, 2):
            for bug in ("", "no_sync"):
                with self.subTest(nodes=nodes, bug=bug):
                    keys = setups.kind(f"BUG={bug}")
                    keys["fixed"]["nodes"] = nodes
                    if nodes == 1:
                        del keys["wire"]
                    self.squall(FAIL if bug else PASS, "run", "--simulate",
                                self.scenario(self.kind(**keys), steps, "", f"nodes: {nodes}"))

    def test_a_twin_may_lead_in_an_experiment(self):
        kind = self.kind_of("SETUP=loopback,five")
        self.squall(PASS, "run", "--simulate", "--repeat", "3", "--kind", kind, AT_THE_REPLY,
                    "blackbox/write_without_a_quorum", says="6 of 6 passed")

    @mark(tier="default")
    def test_the_guide_without_the_wire(self):
        for bug in ("", "ignores_logs"):
            keys = setups.kind(f"BUG={bug}")
            del keys["wire"]
            self.squall(FAIL if bug else PASS, "run", "--simulate", "--kind", self.kind(**keys),
                        OLDER_LOG)
        self.assertIn("linearizable", self.checks("fail"))

    def test_nodes_that_join_late(self):
        self.passes("CLIENT=http DESIGN=pre_vote,forward HABIT=warm_up KIND=no_status SETUP=joins"
                    " LATE=copies", "blackbox/halves")

    @mark(tier="default")
    def test_local_reads_without_a_no_op(self):
        self.passes("DESIGN=no_noop SETUP=local_reads", OLDER_LOG)

    def test_a_server_need_not_have_the_speed_of_the_labs(self):
        self.simulate(UNKNOWN, "DESIGN=lazy_sync", "lab/kv_snapshot_speed")
        self.simulate(PASS, "PEERS=lines", "lab/kv_snapshot_speed")

    def test_a_winner_must_lead(self):
        scenario = self.write("wait.yaml", "{version: 1, name: wait, steps: [put: {key: x}, "
                              "{fault: kill, target: leader}, sleep: 15s]}")
        self.passes("PEERS=lines", scenario)
        self.breaks("conformance.majority_of_votes", "BUG=never_leads", scenario)

    def test_verify_cuts_off_the_leader(self):
        self.squall(FAIL, "kinds", "--verify", "--simulate", self.kind_of("BUG=no_failover"))
