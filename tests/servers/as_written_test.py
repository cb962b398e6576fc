# SPDX-License-Identifier: Apache-2.0
"""A Raft runs with the addresses, the size and the features that its author has given it."""
import json
import re

import designs_test
from designs_test import FAILOVER, OLDER_LOG, setups
from kit import HARNESS_ERROR, PASS, UNKNOWN, USAGE, mark
from server_kit import needs_own_root

UP_TO_DATE = "conformance.up_to_date"


@mark(tier="all")
class Addresses(designs_test.Designs):
    @mark(tier="default")
    def test_peers_on_localhost_are_judged(self):
        self.tells_apart("SETUP=loopback,from_zero", "ignores_logs", UP_TO_DATE, OLDER_LOG)

    @mark(load="busy")
    def test_they_meet_on_processes_too(self):
        self.squall(PASS, "run", "--kind", self.kind_of("SETUP=loopback DESIGN=forward"), FAILOVER)
        self.assertIn("commit_safety", self.checks("pass"))

    def test_one_seed_gives_them_one_history(self):
        histories = []
        for _ in range(2):
            self.simulate(PASS, "SETUP=loopback PEERS=http CLIENT=http", FAILOVER)
            histories.append((self.folder / "runs/latest/history.jsonl").read_text())
        self.assertEqual(*histories)

    @needs_own_root
    def test_names_of_their_own_resolve(self):
        self.passes("SETUP=names,from_zero", FAILOVER, "commit_safety.no_quorum")

    def test_nodes_join_the_first_one(self):
        self.passes("SETUP=joins,local_reads", FAILOVER, "commit_safety.no_quorum")

    @mark(load="busy")
    @needs_own_root
    def test_the_lines_for_dead_ends_can_be_pasted(self):
        """--verify has no JSON, so the lines are taken from its text."""
        for setup, key in ("loopback", "loopback"), ("names", "hosts"):
            with self.subTest(setup):
                keys = setups.kind(f"SETUP={setup}")
                del keys[key]
                said = self.squall(HARNESS_ERROR, "kinds", "--verify", self.kind(**keys))
                line = re.search(rf"`({key}: [^`]*)`\.", said)[1]
                rest = "".join(f"{one}: {json.dumps(keys[one])}\n" for one in keys)
                self.squall(PASS, "run", "--simulate", "--kind",
                            self.write("pasted.yaml", f"{rest}{line}\n"), FAILOVER)


class Sizes(designs_test.Designs):
    def nodes_of(self, exit_code, more):
        scenario = self.write("s.yaml", f"version: 1\nname: s\nsteps: [put: {{key: k}}]\n{more}")
        self.squall(exit_code, "run", "--simulate", "--kind", self.kind_of("SETUP=names,five"),
                    scenario)
        return len(list(self.folder.glob("runs/latest/nodes/n*.jsonl*")))

    @mark(tier="all")
    @needs_own_root
    def test_a_scenario_has_the_fixed_size_if_it_allows_that(self):
        self.assertEqual(self.nodes_of(USAGE, "cluster: {nodes: 3}"), 0)
        self.assertEqual(self.nodes_of(PASS, "cluster: {nodes: 3}\nother_sizes: [5]"), 5)
        self.assertEqual(self.nodes_of(PASS, ""), 5)

    def test_a_size_that_nothing_states_is_refused(self):
        keys = setups.kind("SETUP=loopback")
        del keys["fixed"]["nodes"]
        self.squall(USAGE, "validate", self.kind(**keys))


@mark(tier="all")
class HalfDone(designs_test.Designs):
    @mark(tier="default")
    def test_votes_are_judged_without_a_disk(self):
        self.tells_apart("DESIGN=no_disk", "ignores_logs", UP_TO_DATE, OLDER_LOG)

    def test_a_restart_is_not_imitated(self):
        self.squall(USAGE, "run", "--simulate", "--kind", self.kind_of("DESIGN=no_disk"),
                    "guide/vote_survives_a_crash")

    def test_votes_are_judged_with_local_reads(self):
        self.tells_apart("SETUP=local_reads", "ignores_logs", UP_TO_DATE, OLDER_LOG)

    def test_a_value_that_never_comes_is_no_pass(self):
        scenario = self.write("s.yaml", "version: 1\nname: s\nsteps:\n- put: {key: k, value: a}\n"
                                        "- get: {key: k, value: b, timeout: 300ms}")
        self.simulate(UNKNOWN, "SETUP=local_reads", scenario)
