# SPDX-License-Identifier: Apache-2.0
"""A node that reports nothing gets scenarios, its time scale, and faults that hit its leader."""
import json
import pathlib
import re
import sys

from kit import FAIL, HERE, PASS, ROOT, SQUALL, USAGE, Case, mark

BLACKBOX = ROOT / "scenarios/blackbox"
SERVER = pathlib.Path(SQUALL).parent.parent / "tests/kinds/figure2_server.so"
SLOW_SERVER = SERVER.with_name("figure2_slow.so")


class Simulated(Case):
    def server(self, library=SERVER, **keys):
        return self.kind(speaks="server", library=str(library), ignores=["all"], **keys)

    def as_run(self, folder="runs/latest"):
        return (self.folder / folder / "scenario.yaml").read_text()

    @mark(tier="all")
    def test_all_blackbox_scenarios_apply_to_a_slow_kind_that_states_nothing(self):
        kind = self.server(SLOW_SERVER)
        self.squall(PASS, "run", "--simulate", "--kind", kind, BLACKBOX, "--junit", "j.xml",
                    says=r"a failover \d\.\d+ s. So the time scale is [1-9]\d")
        scenarios = [path.read_text() for path in BLACKBOX.glob("*.yaml")]
        for_servers = sum("workload: {type: " in text or "needs: [time_scale]" in text
                          for text in scenarios)
        self.assertEqual((self.folder / "j.xml").read_text().count("<skipped"), for_servers)
        self.assertGreaterEqual(len(scenarios) - for_servers, 15)

    def test_a_quick_kind_is_hardly_stretched(self):
        self.squall(PASS, "soak", "--simulate", "--seeds", 1, "--kind", self.server(),
                    says="So the time scale is [12];")

    @mark(tier="all")
    def test_without_a_failover_the_first_election_gives_the_scale(self):
        self.squall(PASS, "soak", "--simulate", "--seeds", 1, "--nodes", 2, "--kind",
                    self.server(SLOW_SERVER),
                    says=r"the first success .* time scale is [1-9]\d")

    def test_only_the_defaults_of_a_users_file_are_stretched(self):
        steps = ("sleep: 5s, {fault: delay, latency: 7ms, duration: 300ms}, sleep: 1s, "
                 "expect: {gap: {at_most: 9s}}")
        file = self.scenario(self.server(time_scale=10), steps, "workload: {rate: 100}")
        self.squall(PASS, "run", "--simulate", file)
        self.assertIn("scaled_by: 10", self.as_run())
        for stated in "rate: 100", "latency: 7ms", "duration: 300ms", "at_most: 9s":
            self.assertRegex(self.as_run(), stated + r"\b")

    def test_a_stated_scale_stretches_a_scenario_once(self):
        file = self.scenario(self.server(time_scale=10), "sleep: 300ms",
                             "workload: {rate: 100}\nneeds: [time_scale]")
        self.squall(PASS, "run", "--simulate", file, says="time scale 10")
        first = self.as_run()
        self.assertRegex(first, r"(?s)rate: 10\b.*sleep: 3s.*scaled_by: 10")
        self.squall(PASS, "check")
        self.squall(PASS, "run", "--simulate", self.write("again.yaml", first))
        self.assertEqual(self.as_run(), first)

    @mark(tier="all")
    def test_soak_measures_the_scale_and_counts_operations_under_faults(self):
        output = self.squall(PASS, "soak", "--simulate", "--seeds", 30, "--kind",
                             self.server(SLOW_SERVER), says="grammar 'blackbox'.* time scale is")
        self.assertRegex(output, "operations succeeded while faults were in force")
        self.assertNotIn("warning", output)

    def test_soak_warns_if_the_faults_leave_no_operation_alive(self):
        grammar = self.write("g.yaml", "grammar: g\nscenario: {workload: {give_up_after: 500ms}}\n"
                             "motifs: {m: {steps: [{fault: loss, percent: 100}, sleep: 1s]}}")
        self.squall(PASS, "soak", "--simulate", "--seeds", 2, grammar, says="warning: hardly any")

    @mark(tier="all")
    def test_a_fault_finds_the_leader_without_reports(self):
        turn = "sleep: 1s, {fault: partition, isolate: leader, duration: 1s}, sleep: 1s"
        self.squall(PASS, "run", "--simulate",
                    self.scenario(self.server(), f"repeat: {{times: 8, steps: [{turn}]}}"),
                    says="guessed")
        # The host logs the roles of this kind, although its file does not offer them.
        leader, guesses = None, []
        for line in re.findall(r"\{.*", self.lines("logs", "--json")):
            event = json.loads(line)["evidence"]
            if event["event"] == "role_changed" and event["role"] == "leader":
                leader = event["node"]
            if event["event"] == "target_resolved":
                guesses.append(event["guessed"] and event["nodes"] == [leader])
        self.assertEqual(guesses, [True] * 8)

    def test_no_verdict_rests_on_a_guess(self):
        steps = "{mark: m, nodes: leader}, expect: {acknowledged: {by: m, since: m, at_least: 1}}"
        self.squall(USAGE, "validate", self.scenario(self.server(), steps), says="reports no roles")

    @mark(tier="all")
    def test_a_kind_that_persists_nothing_is_not_killed(self):
        kind = self.server(persists=False)
        self.squall(USAGE, "run", "--simulate", "--kind", kind, BLACKBOX / "blackout.yaml",
                    says="persists nothing")
        self.squall(PASS, "soak", "--simulate", "--seeds", 30, "--kind", kind, says=" 0 restarts")


class OnProcesses(Case):
    def plain(self, *words):
        return self.kind(speaks="maelstrom", ignores=["all"],
                         command=[sys.executable, "-B", f"{HERE}/plain.py", *words])

    @mark(tier="all", load="busy")
    def test_soak_catches_a_slow_node_that_truncates_without_a_conflict(self):
        self.squall(FAIL, "soak", "--seeds", 40, "--no-shrink", "--kind",
                    self.plain("2", "truncates"), says="So the time scale is")
