# SPDX-License-Identifier: Apache-2.0
"""Disk faults from the command line."""
import json
import pathlib
import subprocess

from kit import (FAIL, HARNESS_ERROR, HERE as KINDS, PASS, ROOT, SQUALL, UNKNOWN, USAGE,
                 WITH_OWN_MOUNTS, Case, mark, needs_mounts, needs_namespaces, needs_tracing)

HERE = pathlib.Path(__file__).resolve().parent
SOME_ENTRIES = "agree: {nodes: 3, times: 5}"


class Verdicts(Case):
    def simulate(self, exit_code, steps, says):
        scenario = self.scenario("squall-node", f"{SOME_ENTRIES}, {steps}", rest="")
        self.squall(exit_code, "run", "--simulate", scenario, says=says)

    def test_a_node_that_stops_on_an_error_returns_at_the_end(self):
        self.simulate(PASS, "{fault: disk_full, target: n2}, agree: {nodes: 2}",
                      "n2's write to `wal` failed with ENOSPC.* n2 ended on its failing disk")
        self.assertIn("convergence", self.checks("pass"))

    def test_the_run_goes_on_without_a_node_that_refuses_its_files(self):
        self.simulate(PASS, "{fault: corrupt_file, target: n2, part: body}",
                      "n2 ended on its damaged files")
        self.squall(PASS, "check", "--deep")

    def test_damage_on_a_majority_is_unknown(self):
        self.simulate(UNKNOWN, "{fault: corrupt_file, target: [n1, n2], part: body}",
                      "n1 n2 refused damaged files")

    def test_damage_that_looks_like_a_torn_tail_is_unknown(self):
        for damage in ("part: tail", "damage: truncate", "damage: remove"):
            self.simulate(UNKNOWN, f"{{fault: corrupt_file, target: n2, {damage}}}",
                          "no log can distinguish that from a torn tail")

    def test_a_fault_without_an_effect_is_unknown_unless_that_is_allowed(self):
        for fault, says in (("corrupt_file, file: absent", "has no file `absent`"),
                            ("disk_error, calls: read", "affected no call"),
                            ("power_loss, before: {call: rename}", "made no such call")):
            self.simulate(UNKNOWN, f"{{target: n2, fault: {fault}}}", says)
            self.simulate(PASS, f"{{target: n2, may_not_match: true, fault: {fault}}}", "")

    def test_a_hanging_disk_blocks_neither_terminate_nor_restart(self):
        self.simulate(PASS, "{fault: slow_disk, target: n2}, agree: {nodes: 2}, "
                            "{fault: terminate, target: n2}, restart: n2, sleep: 40s", "hangs")

    def test_the_timeline_shows_what_a_power_loss_removed(self):
        self.simulate(PASS, "{parallel: [{fault: power_loss, target: n2, loses: all, "
                            "before: {call: sync}}, {agree: {nodes: 2}}]}", "")
        self.assertRegex(" ".join(self.lines("logs", "--node", "n2").split()),
                         "write of \\d+ bytes to `wal` was not synced")

    def test_a_pattern_that_matches_no_file_is_no_pass(self):
        for fault in ("slow_disk", "disk_error, calls: all", "disk_full"):
            self.simulate(UNKNOWN, f"{{target: all, file: '*.db', fault: {fault}}}, {SOME_ENTRIES}",
                          "affected no call")

    def test_a_fault_gets_no_credit_for_the_file_of_another(self):
        self.simulate(UNKNOWN, "{fault: slow_disk, id: idle, target: n2, file: db}, heal: idle, "
                               "{fault: slow_disk, target: n2, file: wal, latency: 1ms}, "
                               + SOME_ENTRIES, "'idle' affected no call")

    def test_the_files_of_a_snapshot_can_be_slow_alone(self):
        for pattern, says in (("snapshot", "rename to `snapshot` is slow"),
                              ("'*.new'", "write to `snapshot.new` is slow")):
            steps = f"{{fault: slow_disk, target: n2, file: {pattern}, latency: 1ms}}, "
            scenario = self.scenario("squall-node", steps + SOME_ENTRIES, "",
                                     "snapshot_threshold: 4")
            self.squall(PASS, "run", "--simulate", scenario, says=says)

    @mark(tier="all")
    def test_a_node_gets_the_error_that_the_scenario_names(self):
        for errno in ("EIO", "ENOSPC", "EROFS", "EDQUOT"):
            self.simulate(PASS, f"{{fault: disk_error, target: n2, calls: sync, file: wal, "
                                f"errno: {errno}}}, agree: {{nodes: 2}}",
                          f"sync of `wal` failed with {errno}.* n2 ended on its failing disk")
        self.squall(PASS, "check")
        self.simulate(USAGE, "{fault: disk_error, target: n2, calls: sync, errno: EPERM}",
                      "one of EIO, ENOSPC, EROFS, EDQUOT")

    @mark(tier="all")
    def test_the_timeline_names_each_fault_that_silences_a_leader(self):
        for fault in ("pause", "freeze_timers", "slow_disk"):
            steps = ("wait_for: {leader: stable}, "
                     f"{{fault: {fault}, id: cause, target: leader, duration: 2s}}, sleep: 3s")
            scenario = self.scenario("squall-node", steps, "workload: {clients: 1, rate: 20}")
            self.squall(PASS, "run", "--simulate", scenario)
            self.assertRegex(" ".join(self.lines("logs").split()),
                             f"nothing heard from (n\\d)[^;]*; \\1 has {fault} 'cause'")

    def test_contradicting_keys_are_refused(self):
        for fault, says in (("power_loss, by: n1", "'by' needs 'before' or 'after'"),
                            ("power_loss, before: {}, after: {}", "either 'before' or 'after'"),
                            ("slow_disk, jitter: 1ms", "hangs, and has no jitter"),
                            ("disk_error, calls: sync, nth: 1, percent: 5", "either 'nth' or")):
            self.simulate(USAGE, f"{{target: n2, fault: {fault}}}", says)


class Sweeps(Case):
    @mark(tier="all")
    def test_every_call_is_a_point_and_is_reached(self):
        steps = "{fault: kill, target: n1, restart_after: 0ms}, " + SOME_ENTRIES
        scenario = self.scenario("squall-node", steps, "", "snapshot_threshold: 4")
        points = [json.loads(line)
                  for line in self.lines("sweep", "--simulate", "--json", scenario).splitlines()]
        self.assertEqual({point["verdict"] for point in points}, {"pass"})
        renames = {(point["moment"], point["role"], point["all_nodes"])
                   for point in points if point["call"] == "rename"}
        self.assertEqual(len(renames), 8)
        self.assertEqual(list(self.folder.glob("runs/s/*")), [])

    def test_a_scenario_that_fails_by_itself_is_not_swept(self):
        scenario = self.scenario("squall-node", "put: {key: x, value: a}, get: {key: x, value: b}")
        self.squall(FAIL, "sweep", "--simulate", scenario, says="Without any power loss")


@mark(load="waits")
@needs_tracing
class Programs(Case):
    OUTAGE = ("wait_for: {leader: stable}, sleep: 300ms, "
              "{fault: power_loss, target: all, loses: all, restart_after: 0ms}, sleep: 300ms")

    def python_raft(self, sync):
        self.write("raft.py", (KINDS / "raft.py").read_text().replace("os.fdatasync", sync))
        return self.write("raft.yaml", (KINDS / "raft.yaml").read_text())

    def test_a_python_node_survives_a_power_loss(self):
        self.squall(PASS, "run", self.scenario(self.python_raft("os.fdatasync"), self.OUTAGE))

    @mark(tier="all")
    def test_without_its_sync_it_loses_writes(self):
        self.squall(FAIL, "run", self.scenario(self.python_raft("id"), self.OUTAGE),
                    says="to `n\\d.journal` were not synced, and the power loss removed them")
        history = (self.folder / "runs/latest/history.jsonl").read_text().splitlines()
        put = next(line for line in map(json.loads, history)
                   if line["event"] == "ok" and line["op"] == "put")
        self.squall(PASS, "logs", "--why", f"{put['client']}/{put['request']}",
                    says="took data from n1 n2 n3")

    @mark(tier="all")
    def test_a_program_may_die_of_an_error(self):
        steps = ("wait_for: {leader: stable}, {fault: disk_error, target: n1, calls: sync}, "
                 "sleep: 1s")
        self.squall(PASS, "run", self.scenario(self.python_raft("os.fdatasync"), steps),
                    says="n1 ended on its failing disk")


@mark(tier="all", load="waits")
@needs_namespaces
class Servers(Case):
    OUTAGE = "{fault: power_loss, target: all, restart_after: 0ms%s}, get: {key: x, value: b}"
    WRITES = "put: {key: x, value: a}, put: {key: x, value: b}, "

    def store(self, habit):
        python = ["/usr/bin/python3", "-SB", str(HERE / "store.py")]
        return self.kind(speaks="ip", command=[*python, "serve", habit, "{members:{address}}"],
                         ready={"port": 7000},
                         driver=[*python, "drive", str(self.folder / "data"), habit],
                         operations=["read", "put"], ignores=["all"], time_scale=1)

    def alone(self, habit, steps):
        return self.scenario(self.store(habit), steps, "", "nodes: 1")

    def test_a_power_loss_beside_the_data_is_unknown_unless_that_is_allowed(self):
        for habit, says in (("nothing", "no write at all"), ("pid_file", "no write since")):
            self.squall(UNKNOWN, "run", self.alone(habit, self.WRITES + self.OUTAGE % ""),
                        says=says)
        self.squall(UNKNOWN, "check")
        allowed = self.WRITES + self.OUTAGE % ", may_not_match: true"
        self.squall(PASS, "run", self.alone("pid_file", allowed))

    def test_a_soak_does_not_pass_data_outside_the_state_folder(self):
        steps = self.WRITES + self.OUTAGE % ", may_not_match: false"
        grammar = self.write("g.yaml", "grammar: g\nmost_down: all\nmotif_count: 1\n"
                             f"motifs: {{outage: {{steps: [{steps}]}}}}")
        self.squall(UNKNOWN, "soak", grammar, "--nodes", 1, "--seeds", 1, "--kind",
                    self.store("pid_file"), says="disk_faults_took_effect")

    def test_verify_notices_data_outside_the_state_folder(self):
        self.squall(UNKNOWN, "kinds", "--verify", self.store("pid_file"),
                    says="FAILED step 5: the servers write their data into their state folders")

    def test_verify_quotes_the_answers(self):
        self.squall(FAIL, "kinds", "--verify", "--simulate", self.store("forgets"),
                    says='FAILED step 2.*put of "k1" on n. succeeds get of "k1" on n. succeeds, '
                         "no value")

    def test_a_crash_after_a_refused_call_is_unknown(self):
        steps = "put: {key: wake, value: a}, sleep: 10s, " + self.OUTAGE % ""
        self.squall(UNKNOWN, "run", self.alone("needs_io_uring", steps),
                    says="io_uring_setup failed with ENOSYS.* That may explain this: No crash")

    @needs_mounts
    def test_a_full_disk_of_the_machine_is_a_harness_error(self):
        small = 'mkdir -p runs && mount -t tmpfs -o size=200m none runs && exec "$@"'
        for later in ("", ", " + self.OUTAGE % ""):
            scenario = self.alone("allocates", "put: {key: wake, value: a}, sleep: 10s" + later)
            done = subprocess.run([*WITH_OWN_MOUNTS, "sh", "-c", small, "sh", SQUALL, "run",
                                   scenario], cwd=self.folder, text=True, capture_output=True)
            self.assertEqual(done.returncode, HARNESS_ERROR, done.stdout + done.stderr)
            self.assertIn("machine's own disk", " ".join(done.stderr.split()))


@mark(tier="all")
class Mutants(Case):
    def mutant(self, name, *arguments):
        build = pathlib.Path(SQUALL).parent.parent
        return subprocess.run([ROOT / "tests/mutants/gallery", "--build", build, "run", name,
                               *arguments], cwd=self.folder, text=True, capture_output=True)

    @mark(load="busy")
    def test_the_real_file_layer_needs_each_of_its_syncs(self):
        for patch, scenario in (("no_fdatasync", "power_loss"),
                                ("no_fsync_of_the_folder", "snapshot_then_power_loss")):
            done = self.mutant(HERE / f"{patch}.patch", "run",
                               ROOT / f"scenarios/disk/{scenario}.yaml")
            self.assertEqual(done.returncode, FAIL, done.stdout + done.stderr)
            self.assertIn("power loss", " ".join(done.stdout.split()).split("fail ", 1)[1])

    def test_a_failing_point_is_a_scenario_that_fails(self):
        name = "log_cut_before_the_snapshot"
        scenario = self.scenario("squall-node", SOME_ENTRIES, "",
                                 "snapshot_threshold: 4, trailing_entries: 0")
        self.assertEqual(self.mutant(name, "sweep", "--simulate", scenario).returncode, FAIL)
        point = (self.folder / "runs/latest/scenario.yaml").resolve()
        self.assertEqual(self.mutant(name, "run", "--simulate", point).returncode, FAIL)
        self.squall(PASS, "run", "--simulate", point)

    def test_the_shipped_sweep_covers_the_rewrite_of_the_log(self):
        self.squall(PASS, "sweep", "--simulate", "disk/sweep",
                    says="before rename snapshot .* before rename wal .* 0 unknown")
