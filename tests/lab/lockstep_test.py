# SPDX-License-Identifier: Apache-2.0
"""Programs in virtual time, in any language."""
from kit import FAIL, HARNESS_ERROR, HERE as KINDS, PASS, ROOT, USAGE, Case, mark

RAFT = KINDS / "raft.yaml"


class Lockstep(Case):
    def changed_raft(self, old, new):
        text = (KINDS / "raft.py").read_text()
        self.assertIn(old, text)
        self.write("raft.py", text.replace(old, new))
        kind = self.write("raft.yaml", RAFT.read_text())
        return self.scenario(kind, "agree: {nodes: 3, times: 3}")

    @mark(tier="all")
    def test_a_seed_repeats_a_run_with_restarts(self):
        self.squall(PASS, "kinds", "--verify", RAFT, says="two runs with one seed are equal")
        self.squall(PASS, "run", "--simulate", "--kind", RAFT, ROOT / "scenarios/lab/persist1.yaml")

    def test_a_program_need_not_know_its_next_wake_up(self):
        self.squall(PASS, "run", "--simulate",
                    self.changed_raft(", wake_us=int(node.deadline * 1e6) + 1", ""))

    @mark(tier="all")
    def test_a_wake_up_in_the_past_does_not_stop_the_time(self):
        self.squall(PASS, "run", "--simulate",
                    self.changed_raft("wake_us=", "wake_us=-1 if now() < 0.005 else "))

    @mark(tier="all")
    def test_applying_out_of_order_fails(self):
        scenario = self.changed_raft('log_index=index, term=entry["term"], ',
                                     "log_index=index + (index > 1), ")
        output = self.squall(FAIL, "run", "--simulate", scenario,
                             says="applied entry 3 right after entry 1")
        self.assertNotIn("reproduce", output)

    @mark(tier="all")
    def test_a_crash_is_quoted(self):
        self.squall(FAIL, "run", "--simulate", self.changed_raft("self.votes.add(voter)", "{}[7]"),
                    says="no_crash.*KeyError: 7")

    def test_a_step_that_ends_before_init_ok_is_refused(self):
        self.squall(HARNESS_ERROR, "run", "--simulate",
                    self.changed_raft('node.reply(m, type="init_ok")', "pass"),
                    says="init_ok has not come")

    def test_disk_faults_need_processes(self):
        self.squall(USAGE, "run", "--simulate", "--kind", RAFT,
                    ROOT / "scenarios/disk/power_loss.yaml", says="only on real processes")
