# SPDX-License-Identifier: Apache-2.0
"""The generated suite on a server: the state machine around the log, and what a kind leaves out."""
import json
import re

import designs_test
from kit import FAIL, PASS, USAGE, mark

setups = designs_test.setups


@mark(tier="all")
class StateMachine(designs_test.Designs):
    def test_a_deleted_key_stays_deleted(self):
        self.tells_apart("CLIENT=http KIND=deletes", "restore_merges", "linearizable.no_order",
                         "catch_up/a_log-cut_off-one_more-under_load-stays-every_10")

    def test_a_missing_key_can_be_deleted(self):
        scenario = self.write("s.yaml", "version: 1\nname: s\nsteps:\n- delete: {key: x}\n"
                                        "- put: {key: x}\n- delete: {key: x, times: 2}\n"
                                        "- get: {key: x, value: ''}")
        for client in "http", "lines":
            self.passes(f"CLIENT={client} KIND=deletes", scenario)
        self.squall(USAGE, "run", "--simulate", "--kind", self.kind_of("CLIENT=http"), scenario)

    def test_a_snapshot_has_the_requests(self):
        self.tells_apart("KIND=sessions", "forgets_requests", "linearizable.no_order",
                         "retries/a_snapshot-a_survivor")

    def test_the_workload_retries_only_if_the_server_deduplicates(self):
        def gives_up_on_a_write(setup):
            self.simulate(PASS, setup, "blackbox/isolated_leader")
            lines = (self.folder / "runs/latest/history.jsonl").read_text().splitlines()
            return any(end["event"] == "info" and end["op"] == "put"
                       for end in map(json.loads, lines))

        self.assertTrue(gives_up_on_a_write("KIND=deletes"))
        self.assertFalse(gives_up_on_a_write("KIND=sessions"))

    def test_sessions_need_an_id_in_each_write(self):
        keys = setups.kind("KIND=sessions")
        del keys["client"]["cas"]["line"]["id"]
        self.squall(USAGE, "validate", self.kind(**keys))


class Parts(designs_test.Designs):
    @mark(tier="all")
    def test_the_chosen_combinations_find_what_only_some_show(self):
        for bug, file in ("empty_log_sends_nothing", "catch_up"), ("small_snapshots", "large"):
            with self.subTest(bug):
                self.squall(FAIL, "run", "--simulate", "--fail-fast", "--filter",
                            "whole_log-idle" if file == "catch_up" else "850kb",
                            "--kind", self.kind_of(f"BUG={bug}"), file)
        self.passes("PEERS=lines", "catch_up/a_log-cut_off-whole_log-idle-stays-every_10")
        self.passes("PEERS=lines", "large/five_of_850kb")
        self.passes("PEERS=lines", "large_entries/five_of_850kb")


@mark(tier="all")
class WeakKind(designs_test.Designs):
    def lines_of_verify(self, keys):
        """--verify has no JSON. Each line that it names, and whether a run has borne it out."""
        text = self.lines("kinds", "--verify", "--simulate", self.kind(**keys))
        return {key: note.startswith("tried")
                for key, note in re.findall(r"(?m)^  (\w+): .*\n {6}(.*)", text)}

    def test_verify_tries_the_missing_lines(self):
        keys = setups.kind("CLIENT=http KIND=sessions")
        del keys["sessions"], keys["fixed"]
        self.assertEqual(self.lines_of_verify(keys),
                         {"fixed": True, "client": True, "sessions": True})

    def test_a_server_that_ignores_the_id_is_not_said_to_deduplicate(self):
        keys = setups.kind("CLIENT=http KIND=deletes")
        keys["client"]["headers"] = {"Ignored": "{id}"}
        self.assertIs(self.lines_of_verify(keys)["sessions"], False)
