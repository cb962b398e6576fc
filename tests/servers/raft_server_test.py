# SPDX-License-Identifier: Apache-2.0
"""squall's own Raft as an unmodified server: correct, and with a mutant of the gallery."""
import json
import pathlib
import subprocess
import sys

from kit import FAIL, PASS, ROOT, SQUALL, mark
from server_kit import HERE, ClockCase

sys.path.insert(0, str(ROOT / "tests/mutants"))
from driver import servers  # noqa: E402
from driver.build import Build  # noqa: E402
from driver.mutant import select  # noqa: E402

BUILD = pathlib.Path(SQUALL).parents[1]
KIND = f"{HERE}/raft_server/raft_server.yaml:{BUILD}/bin/raft_server"
WIRE_CHECKS = {"election_safety", "log_matching", "leader_completeness", "commit_safety",
               "conformance", "acknowledged_when_durable", "configuration_changes"}
# The learner comes so late that it needs a snapshot. It then votes, leads, and loses its power.
STEPS = """
  - sleep: 1s
  - add: {nodes: n3, as: learner}
  - promote: n3
  - transfer: n3
  - remove: n1
  - {fault: power_loss, target: n3, restart_after: 0ms}
  - put: {key: last, value: done}
"""


class CorrectRaft(ClockCase):
    def test_passes_with_all_bytes_decoded(self):
        self.write("s.yaml", f"""
version: 1
name: s
seed: 1
cluster:
  {{kind: {json.dumps(KIND + " CHUNK_BYTES=128")}, nodes: 3, voters: [n1, n2],
   snapshot_threshold: 5}}
workload: {{rate: 60, reads_from: any}}
steps:{STEPS}""")
        self.squall(PASS, "run", "--simulate", "s.yaml", says="100% of the bytes decoded")
        self.assertLessEqual(WIRE_CHECKS | {"linearizable", "state_machine_safety"},
                             self.checks("pass").keys())
        self.assertRegex(self.lines("logs", "--messages"), "sends to n3: install_snapshot")


@mark(tier="all")
class SlowTransfer(ClockCase):
    """A snapshot in tiny chunks outlasts the finish's timeout."""

    def play(self, verdict, programs):
        self.write("s.yaml", """
version: 1
name: s
seed: 1
cluster: {nodes: 3, snapshot_threshold: 5}
steps:
  - wait_for: {leader: one}
  - {mark: late, nodes: follower}
  - {fault: kill, target: late}
  - put: {key: large, value_size: 200000, at: leader}
  - put: {key: x, times: 20, at: leader}
  - restart: all
  - sleep: 1s
  - {fault: kill, target: late}
finish: {timeout: 1500ms}
""")
        self.squall(verdict, "run", "--simulate", "s.yaml", "--kind",
                    f"{servers.KIND}:{programs}/raft_server CHUNK_BYTES=128")

    def test_a_member_gets_the_time_that_it_needs(self):
        self.play(PASS, BUILD / "bin")

    def test_an_endless_one_fails(self):
        self.play(FAIL, Build(BUILD).mutate(select("stuck_at_an_offset")[0], [servers.PROGRAM]))
        result = json.loads((self.folder / "runs/latest/result.json").read_text())
        self.assertEqual([one["rule"] for one in result["checks"] if one["verdict"] == "fail"],
                         ["convergence.member_down"])


@mark(tier="all")
class WrongRaft(ClockCase):
    def test_the_soak_catches_a_mutant(self):
        done = subprocess.run(
            [ROOT / "tests/mutants/gallery", "--build", BUILD, "--jobs", "1", "servers",
             "reply_before_sync", "loss_drops_nothing", "--seeds", "5", "--wire", "on"],
            text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(done.returncode, 0, done.stdout)
        self.assertRegex(done.stdout, r"`reply_before_sync` \| \w+ \| [1-5] \| .*early_ack")
        self.assertIn("with decoding: 1 of 1 caught", done.stdout)
        self.assertRegex(done.stdout, "does not link.*loss_drops_nothing")

    def test_a_harness_error_is_no_catch(self):
        (self.folder / servers.PROGRAM).symlink_to("/bin/false")
        hunt = servers.Soaks(BUILD / "bin", []).hunt(self.folder, range(7, 9))
        self.assertEqual(hunt.cells(), ["> 2", "harness error: 2"])

    def test_a_seed_that_the_correct_server_fails_is_no_catch(self):
        """Here both servers are the same wrong one."""
        wrong = Build(BUILD).mutate(select("reply_before_sync")[0], [servers.PROGRAM])
        hunt = servers.Soaks(wrong, []).hunt(wrong, range(1, 2))
        self.assertEqual(hunt.cells(), ["> 1", "seed 1 with the correct server is 'fail': 1"])
