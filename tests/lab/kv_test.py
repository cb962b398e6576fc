# SPDX-License-Identifier: Apache-2.0
"""The kind kvlab, as a student uses it."""
import json

import kv_course
from kit import FAIL, PASS, USAGE, mark, seed_of_commit
from kv_course import MISTAKES, NEW, OLD, lay_out
from lab_test import LAB, LabCase
from mistakes import MISTAKES as MISTAKES_OF_RAFT

LOOP = "\tfor message := range applyCh {\n"
# The other ways to read a channel. The last one passes each message on.
RECEIVES = ["for { message := <-applyCh\n",
            "for { var message, isOpen = (<-applyCh); if !isOpen { return }\n",
            "for { var message raft.ApplyMsg\nselect { case message = <-applyCh:\n"
            "case <-time.After(time.Second): continue }\n",
            "own := make(chan raft.ApplyMsg, 1)\nfor { own <- <-applyCh; message := <-own\n"]
LOST_REPLIES = ("wait_for: {leader: one}, {fault: loss, percent: 50, dst: clients, duration: 1s}, "
                "sleep: 2s")


class KvCase(LabCase):
    def run_kv(self, exit_code, file, *more, year=OLD, changes=(), of_raft=(), says=""):
        lay_out(self.folder / f"my {year}", year, changes, of_raft)
        return self.squall(exit_code, "run", "--kind", f"kvlab:my {year}", file, *more, says=says)

    def steps(self, steps, workload="workload: {clients: 3, keys: 1, rate: 60}"):
        return self.write("s.yaml", f"version: 1\nname: s\nneeds: [time_scale]\n{workload}\n"
                                    f"steps: [{steps}]\n")

    def run_mistake(self, name, file, says):
        year, changes, of_raft = MISTAKES[name]
        return self.run_kv(FAIL, file, "--simulate", year=year, changes=changes, of_raft=of_raft,
                           says=says)

    def evidence(self):
        run = self.folder / "runs/latest"
        logs = [run / "history.jsonl", *sorted(run.glob("nodes/*.jsonl"))]
        return [log.read_bytes() for log in logs]


@mark(tier="all")
class Services(KvCase):
    @mark(load="busy")
    def test_both_editions_serve_their_clerks_and_repeat_their_runs(self):
        for year in (OLD, NEW):
            self.run_kv(PASS, LAB / "kv_one_partition.yaml", LAB / "kv_snapshot_rpc.yaml",
                        "--simulate", year=year)
            self.run_kv(PASS, self.steps(LOST_REPLIES), "--simulate", year=year)
            first = self.evidence()
            self.run_kv(PASS, self.steps(LOST_REPLIES), "--simulate", year=year)
            self.assertTrue(first == self.evidence())
            self.assertRegex(self.lines("logs"), "Start returns index 1 ")
            self.squall(PASS, "check", "runs/latest")
            self.squall(USAGE, "run", "--kind", f"kvlab:my {year}", LAB / "basic_agree.yaml",
                        says="has clerks of its own")
        self.run_kv(PASS, LAB / "kv_one_partition.yaml", year=NEW)

    def test_a_node_that_stops_in_order_restarts_from_its_snapshot(self):
        steps = ("put: {key: x, times: 9}, sleep: 1s, {fault: terminate, target: all, "
                 "restart_after: 0ms}, get: {key: x}")
        self.run_kv(PASS, self.steps(steps, "cluster: {snapshot_threshold: 1}"), "--simulate")

    def test_a_repeated_append_is_followed_through_its_calls_and_entries(self):
        self.run_mistake(
            "no_duplicate_detection", self.steps(LOST_REPLIES),
            "The service broke its guarantee.* append of \"k1\":.* "
            "calls n\\d: Do {Op:Append.* "
            "n\\d: Start returns index (\\d+) .* applyCh delivers this command at index \\1 .* "
            "the call to n\\d fails.* Start returns index")

    def test_err_maybe_is_demanded(self):
        self.run_mistake("err_version_for_err_maybe", self.steps(LOST_REPLIES),
                         "ErrMaybe was due.* the clerk's Put.* returns \"ErrVersion\"")

    def test_a_folder_without_a_service_is_named(self):
        kv_course.course.lay_out(self.folder / "only raft")
        self.squall(USAGE, "run", "--kind", "kvlab:only raft", LAB / "kv_basic.yaml",
                    says="has func StartKVServer")


@mark(tier="all")
class Thorough(KvCase):
    def half_of_the_lab_passes(self, year, first):
        tests = sorted(LAB.glob("kv_*.yaml"))
        self.assertEqual(len(tests), 23)
        # Neighbors in this order differ little, so each edition meets every kind of fault.
        own = tests[first::2]
        self.run_kv(PASS, *own, "--simulate", year=year, says=f"{len(own)} of {len(own)} passed")

    def soak_passes(self, year):
        folder = lay_out(self.folder / f"my {year}", year)
        self.squall(PASS, "soak", "--kind", f"kvlab:{folder}", "--simulate",
                    "--seed", seed_of_commit(), "--seeds", 30)

    def test_the_old_edition_passes_half_of_the_lab(self):
        self.half_of_the_lab_passes(OLD, 0)

    def test_the_new_edition_passes_the_other_half(self):
        self.half_of_the_lab_passes(NEW, 1)

    def test_the_old_edition_passes_a_soak(self):
        self.soak_passes(OLD)

    def test_the_new_edition_passes_a_soak(self):
        self.soak_passes(NEW)

    def test_a_soak_finds_each_mistake(self):
        for name in MISTAKES:
            with self.subTest(name):
                self.assertIsNotNone(kv_course.soak(name))

    def test_an_operation_without_an_answer_says_who_waits(self):
        for name, says in (
                ("waiter_registers_too_late", "Raft delivered its index, so the service left it"),
                ("four_way_deadlock", "for a lock at raft.go:\\d+ Start, from rsm.go:\\d+ Submit")):
            folder = lay_out(self.folder / name, *MISTAKES[name])
            self.squall(FAIL, "soak", "--kind", f"kvlab:{folder}", "--simulate", "--no-shrink",
                        "--seeds", "200", says=says)

    def test_entries_are_seen_however_the_service_receives_them(self):
        for receive in RECEIVES:
            self.run_kv(PASS, self.steps("put: {key: x, times: 3}", ""), "--simulate",
                        changes=[(LOOP, receive)], says="all nodes have applied 6 entries")

    def test_a_mistake_of_raft_is_not_blamed_on_the_service(self):
        steps = "put: {key: x, times: 3}, {fault: blackout, restart_after: 0ms}, put: {key: y}"
        said = self.run_kv(FAIL, self.steps(steps, ""), "--simulate",
                           of_raft=MISTAKES_OF_RAFT["log_not_persisted"],
                           says="Raft broke its guarantee")
        self.assertNotIn("The service broke", said)

    def test_a_leader_that_never_steps_down_is_not_blamed_on_the_service(self):
        stays = [("if term <= rf.term {", "if term <= rf.term || rf.role == leader {"),
                 ("if term < rf.term {", "if term != rf.term {")]
        steps = ("put: {key: x}, {mark: old, nodes: [leader]}, "
                 "{mark: rest, nodes: {of: all, except: old}}, "
                 "{fault: partition, isolate: old, direction: to}, "
                 "{fault: partition, isolate: old, direction: from}, "
                 "put: {client: bob, key: x, at: old, wait: false, timeout: 60s}, sleep: 3s, "
                 "put: {key: y, at: rest}, heal: all, "
                 "wait_for: {operation: {client: bob, is: ok}, timeout: 3s}")
        self.run_kv(FAIL, self.steps(steps, ""), "--simulate", of_raft=stays,
                    says="Raft accepted it, and owes its index.* cuts both directions")

    def test_a_clerk_that_stays_with_one_server_is_named_with_its_warnings(self):
        stays = [("ck.leader + 1", "ck.leader"), ("var reply Reply", 'reply := Reply{Value: "x"}')]
        self.run_kv(FAIL, self.steps("sleep: 5s, {clients: finish, timeout: 3s}"), "--simulate",
                    changes=stays, says="keeps calling other servers.* already had values")

    def test_a_panic_of_a_clerk_fails_with_its_line(self):
        self.run_kv(FAIL, LAB / "kv_speed.yaml", "--simulate",
                    changes=[("\tck.number++\n", "\tck.servers[7] = nil\n")],
                    says="index out of range .*/client.go:\\d+")

    def test_a_clerk_that_calls_nobody_fails(self):
        self.run_kv(FAIL, self.steps("put: {key: x}, get: {key: x}", ""), "--simulate",
                    changes=[("\tck.number++\n", "\tif true {\n\t\treturn \"\"\n\t}\n")],
                    says="returned before any server answered")

    def test_a_version_that_no_put_made_fails(self):
        self.run_kv(FAIL, self.steps("put: {key: x}, get: {key: x}", ""), "--simulate", year=NEW,
                    changes=[("current.Version + 1", "current.Version + 2")],
                    says="in version 2, but no Put could have written that")

    def test_a_log_that_outgrows_maxraftstate_fails(self):
        self.run_kv(FAIL, LAB / "kv_snapshot_size.yaml", "--simulate",
                    changes=[("> r.maxState {", "> 100*r.maxState {")], says="at most 8000")

    def test_a_client_that_gives_up_gets_a_new_clerk(self):
        workload = "workload: {clients: 2, keys: 1, rate: 20, give_up_after: 1s}"
        self.run_kv(PASS, self.steps("sleep: 2s, {fault: blackout, restart_after: 2s}, sleep: 5s",
                                     workload), "--simulate")
        history = (self.folder / "runs/latest/history.jsonl").read_text().splitlines()
        self.assertIn("info", {json.loads(line)["event"] for line in history})

    @mark(load="busy")
    def test_the_race_detector_watches_the_servers(self):
        self.run_kv(PASS, LAB / "kv_one_partition.yaml", "--race")
