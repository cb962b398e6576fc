# SPDX-License-Identifier: Apache-2.0
"""The workloads and promises of the shipped kinds, against the real servers."""
import subprocess

from kit import PASS, SQUALL, Case, needs_namespaces
from server_kit import SERVERS

SERVED = ("mark: start, repeat: {duration: 20s, required: true, steps: [{sleep: 50ms}], "
          "until: {acknowledged: {by: all, since: start, at_least: 60}}}")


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


@needs_namespaces
class NatsSync(Case):
    SCENARIO = SERVERS / "nats/set_power_loss.yaml"

    def test_the_option_loses_nothing_or_names_the_version_that_it_needs(self):
        done = subprocess.run([SQUALL, "run", "--simulate", "--kind", "nats:SYNC=always",
                               self.SCENARIO], cwd=self.folder, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT)
        if done.returncode == 3:  # Debian 12 has NATS 2.9
            self.assertRegex(done.stdout, r'needs_nats_2\.10.*unknown field "sync_interval"')
            self.skipTest("the option needs NATS 2.10")
        self.assertEqual(done.returncode, PASS, done.stdout)
        self.assertIn("set", self.checks("pass"))
        self.assertNotIn("as documented", done.stdout)
