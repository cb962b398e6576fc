# SPDX-License-Identifier: Apache-2.0
"""A peer's reply counts only for what it shows. small_raft.py is the server."""
import json

from kit import FAIL, PASS, Case, mark, needs_namespaces
from server_kit import HERE, PYTHON

NEEDS_SNAPSHOT = ("wait_for: {leader: stable, as: first}, "
                  "{fault: kill, id: gone, target: first+1}, put: {key: x, times: 10}, "
                  "sleep: 500ms, restart: gone")
CATCHES_UP = NEEDS_SNAPSHOT + ", wait_for: {caught_up: gone}"
RIVALS = "builtin:guide/candidate_asked_in_its_term"


@needs_namespaces
class SmallRaft(Case):
    def small(self, mapping=None, **variables):
        command = [*PYTHON, str(HERE / "small_raft.py"), "{address}", "{peer_args:{address}}"]
        return self.kind(speaks="ip", command=command, ready={"port": 7000}, time_scale=1,
                         environment=variables, promises={"clocks": ["rate"]},
                         wire={"port": 7001} | ({"mapping": mapping} if mapping else {}),
                         client={"ok": {"status": "ok"}, "refused": {"status": "not_leader"},
                                 "read": {"line": {"key": "{key}"}},
                                 "write": {"line": {"key": "{key}", "value": "{value}"}},
                                 "status": {"line": {"status": True}, "leader": "leader"}})

    def result(self):
        return json.loads((self.folder / "runs/latest/result.json").read_text())

    def broken_rules(self):
        return [rule for check in self.result()["checks"] if check["verdict"] == "fail"
                for rule in check["rules"]]


@mark(tier="all")
class Snapshots(SmallRaft):
    def simulate(self, verdict, mode, steps, rest=""):
        scenario = self.scenario(self.small(MODE="snapshots," + mode), steps, rest)
        self.squall(verdict, "run", "--simulate", scenario)

    def test_a_follower_that_drops_each_one_has_not_caught_up(self):
        for mode in "drops", "drops,says_yes":
            with self.subTest(mode):
                self.simulate(FAIL, mode, CATCHES_UP)
                self.assertIn("expectations.unmet", self.broken_rules())
                self.assertNotIn("snapshot.installed", self.result()["points"])

    def test_the_finish_finds_such_a_follower(self):
        for mode in "drops", "drops,bare_beats":
            with self.subTest(mode):
                self.simulate(FAIL, mode, NEEDS_SNAPSHOT)
                self.assertIn("convergence", self.checks("fail"))

    def test_an_idle_follower_that_installs_it_has_caught_up(self):
        for mode in "", "bare_beats", "quiet_beats":
            with self.subTest(mode):
                self.simulate(PASS, mode, CATCHES_UP, "points: [snapshot.installed]")


@mark(tier="all")
class NumberedVotes(SmallRaft):
    def passes(self, kind):
        self.squall(PASS, "run", "--simulate", "--kind", kind, RIVALS)
        states = {entry["rule"]: entry["state"] for entry in self.result()["ledger"]}
        self.assertEqual(states["election_safety.two_votes"], "judged")

    def test_with_a_guessed_mapping(self):
        for field, first in ("vote", "0"), ("vote", "1"), ("voted_for", "0"):
            with self.subTest(field=field, first=first):
                self.passes(self.small(VOTE=field, FIRST=first))

    def test_with_a_stated_mapping(self):
        for success, first in ("choice", "0"), ("choice", "1"), ("voted_for != -1", "0"):
            with self.subTest(success=success, first=first):
                self.passes(self.small({"request_vote_reply": {"success": success}},
                                       VOTE=success.split()[0], FIRST=first))

    def test_a_second_vote_still_fails(self):
        for first in "0", "1":
            with self.subTest(first):
                kind = self.small(VOTE="vote", FIRST=first, MODE="revotes")
                self.squall(FAIL, "run", "--simulate", "--kind", kind, RIVALS)
                self.assertIn("election_safety.two_votes", self.broken_rules())
