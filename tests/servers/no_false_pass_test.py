# SPDX-License-Identifier: Apache-2.0
"""A broken server does not pass because it stops, and a setting is not shown as it never ran."""
import json

import designs_test
from kit import PASS, USAGE, Case, mark, needs_namespaces
from server_kit import needs_debians_etcd

STOPS = "DESIGN=exit_on_error"
ONE_FAILED_SYNC = "disk/restart_after_a_failed_sync"
# The sync of a later entry would hide that the node has not written the first one again.
IDLE_AFTER_A_FAILED_SYNC = """version: 1
name: a follower acknowledges what its failed sync has left
steps:
  - agree: {nodes: 3}
  - {fault: disk_error, id: failing, target: follower, calls: sync, nth: 1}
  - agree: {nodes: 2, value_size: 10000}
  - sleep: 500ms
  - restart: all
  - sleep: 1s
  - {fault: power_loss, target: failing, restart_after: 0ms}
  - agree: {nodes: 3}
"""
TWO_FAILED_SYNCS = """version: 1
name: both followers build on a failed sync
steps:
  - agree: {nodes: 3}
  - {fault: disk_error, id: failing, target: followers, calls: sync, nth: 1}
  - put: {client: large, key: y, value_size: 10000, timeout: 200ms, may_fail: true}
  - sleep: 300ms
  - restart: all
  - put: {key: x}
  - sleep: 300ms
  - {fault: power_loss, target: failing, restart_after: 0ms}
  - sleep: 2s
"""


@mark(tier="all")
class FailedSync(designs_test.Designs):
    @mark(tier="default")
    def test_a_node_that_has_lost_what_it_acknowledged_fails(self):
        self.tells_apart(STOPS, "trusts_the_cache", "no_crash", ONE_FAILED_SYNC)

    def test_a_node_that_has_replaced_its_log_has_lost_nothing(self):
        self.simulate(PASS, STOPS, ONE_FAILED_SYNC)
        events = (self.folder / "runs/latest/faults.jsonl").read_text().splitlines()
        self.assertEqual([one["effect"] for one in map(json.loads, events)
                          if one.get("call") == "sync"], ["failed"])

    def test_a_node_that_goes_on_without_it_fails_too(self):
        self.tells_apart(STOPS, "trusts_the_cache,cuts_at_damage", "acknowledged_when_durable",
                         self.write("s.yaml", IDLE_AFTER_A_FAILED_SYNC))

    def test_a_majority_that_is_lost_for_good_fails(self):
        self.tells_apart(STOPS, "trusts_the_cache", "no_crash",
                         self.write("s.yaml", TWO_FAILED_SYNCS))


@needs_namespaces
@needs_debians_etcd
class RoundedTimeouts(Case):
    def compare(self, exit_code, *timeouts):
        scenario = self.scenario("etcd", "sleep: 1ms", "")
        self.squall(exit_code, "run", "--simulate", scenario, "--json", "--set",
                    "cluster.election_timeout=" + ",".join(timeouts))

    def test_two_timeouts_that_run_alike_are_not_compared(self):
        self.compare(USAGE, "300ms", "329ms")
        self.compare(USAGE, "{min: 300ms, max: 1s}", "{min: 300ms, max: 3s}")

    @mark(tier="all")
    def test_a_comparison_shows_the_real_timeout(self):
        scenario = self.scenario("etcd", "sleep: 1ms", "")
        said = self.lines("run", "--simulate", scenario, "--json", "--set",
                          "cluster.election_timeout=329ms,400ms")
        results = [one for one in map(json.loads, said.splitlines()) if one["event"] == "result"]
        self.assertCountEqual([one["variant"][0].rpartition("=")[2] for one in results],
                              ["300ms", "390ms"])
