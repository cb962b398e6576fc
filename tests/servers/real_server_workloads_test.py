# SPDX-License-Identifier: Apache-2.0
"""The workloads and promises of the shipped kinds, against the real servers."""
import json
import subprocess

from kit import PASS, SQUALL, Case, mark, needs_namespaces
from server_kit import SERVERS, ClockCase, ToyCase

SERVED = ("mark: start, repeat: {duration: 20s, required: true, steps: [{sleep: 50ms}], "
          "until: {acknowledged: {by: all, since: start, at_least: 60}}}")


@mark(tier="all", load="busy")
@needs_namespaces
class Workloads(Case):
    def serves(self, kind, *workloads):
        for workload in workloads:
            with self.subTest(workload):
                rest = f"scaled_by: 1\nworkload: {{type: {workload}, rate: 200, reads_from: any}}"
                self.squall(PASS, "run", self.scenario(kind, SERVED, rest))
                self.assertIn(workload, self.checks("pass"))

    def test_etcd(self):
        self.serves("etcd", "set", "transactions", "locks", "watch")

    def test_ovsdb(self):
        self.serves("ovsdb", "set", "transactions")


@mark(tier="all")
class Queues(ClockCase, ToyCase):
    def confirmed_changes(self, kind, **administration):
        load = {"type": "queue", "clients": 3, "rate": 30, "keys": 2, "ttl": "6s",
                "request_timeout": "3s", "give_up_after": "6s", "administration": administration}
        rest = (f"workload: {json.dumps(load)}\npromises: kind\nscaled_by: 1\nseed: 1\n"
                "finish: {timeout: 2m}\ntime_limit: 10m")
        self.squall(PASS, "run", "--simulate", self.scenario(
            kind, "sleep: 30s", rest, "election_timeout: {min: 3s, max: 6s}, nodes: 3"))
        self.assertIn("queue", self.checks("pass"))
        pending, confirmed = {}, set()
        for line in map(json.loads, self.text_of("history.jsonl").splitlines()):
            if line.get("op") == "administer" and line["event"] == "invoke":
                pending[line["client"]] = json.loads(line["value"])["change"]
            elif line.get("op") == "administer" and line["event"] == "ok":
                confirmed.add(pending[line["client"]])
        return confirmed

    def test_messages_are_removed(self):
        for kind in "nats", "redis-sentinel":
            with self.subTest(kind):
                self.assertEqual(self.confirmed_changes(kind, trim=5, purge=3, delete=2),
                                 {"trim", "purge", "delete"})

    def test_nats_scales(self):
        self.assertEqual(self.confirmed_changes("nats", scale=2), {"scale"})


@needs_namespaces
class NatsSync(Case):
    SCENARIO = SERVERS / "nats/set_power_loss.yaml"

    @mark(tier="all", load="busy")
    def test_the_option_loses_nothing_or_names_the_version_that_it_needs(self):
        done = subprocess.run([SQUALL, "run", "--simulate", "--kind", "nats:SYNC=always",
                               self.SCENARIO], cwd=self.folder, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)
        if done.returncode == 3:  # Debian 12 has NATS 2.9
            self.assertRegex(done.stdout, r'needs_nats_2\.10.*unknown field "sync_interval"')
            return
        self.assertEqual(done.returncode, PASS, done.stdout)
        self.assertIn("set", self.checks("pass"))
        self.assertNotIn("as documented", done.stdout)
