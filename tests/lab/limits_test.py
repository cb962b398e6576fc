# SPDX-License-Identifier: Apache-2.0
"""Programs that loop, spin, block or stand still, and what squall says about them."""
import json
import re

from course import lay_out
from kit import FAIL, HARNESS_ERROR, HERE as KINDS, PASS, Case, mark
from lab_test import LAB, LabCase
from mistakes import MISTAKES

# Changes of raft.py. Only its n3 has the fault.
APPENDS = '        self.become("follower", m["src"])\n'
REFUSES = APPENDS + """        self.reset_timer()
        if self.name == "n3":
            return self.send(m["src"], type="append_entries_reply", term=self.term, %s)
"""
NEVER_STANDS = ("    def on_timer(self):\n", """    def on_timer(self):
        if self.name == "n3":
            return self.reset_timer()
""")
STEP_ENDS = '        node.send("squall", type="step_ok"'

# Changes of the lab's solution: the follower refuses what lies before its snapshot, and the leader
# retries at once.
PING_PONG = [
    ("\tif args.PrevIndex > rf.lastIndex() {",
     "\tif args.PrevIndex < rf.base {\n\t\treply.Retry = 1\n\t\treturn\n\t}\n"
     "\tif args.PrevIndex > rf.lastIndex() {"),
    ("reply.Retry > rf.matchIndex[peer] && reply.Retry < rf.nextIndex[peer]", "reply.Retry > 0")]
UNEVEN_SNAPSHOTS = """version: 1
name: s
cluster: {snapshot_threshold: 10000, node_settings: {n3: {snapshot_threshold: 3}}}
steps:
  - disconnect: n3  # so that it does not lead
  - agree: {nodes: 2}
  - heal: all
  - agree: {nodes: 3}
  - wait_for: {leader: stable, as: first}
  - {fault: loss, src: n3, messages: [append_entries_reply], percent: 100, duration: 1s}
  - start: {target: first, count: 8}
  - sleep: 3s
"""


class ChangedRaft(Case):
    def changed(self, *changes, steps="agree: {nodes: 3, timeout: 3s}", rest=""):
        text = (KINDS / "raft.py").read_text()
        for old, new in changes:
            self.assertEqual(text.count(old), 1, old)
            text = text.replace(old, new)
        self.write("raft.py", text)
        kind = self.write("raft.yaml", (KINDS / "raft.yaml").read_text())
        return self.scenario(kind, steps, rest)


@mark(tier="all")
class Standstill(ChangedRaft):
    def test_no_agreement_names_the_refused_rpc(self):
        scenario = self.changed(NEVER_STANDS, (APPENDS, REFUSES % "success=False"))
        self.squall(FAIL, "run", "--simulate", scenario,
                    says=r"highest applied index: \d+ on n1 n2, 0 on n3 .* n3 refused "
                         r'append_entries from n\d \d+ times in a row.*"success":false')

    def test_no_convergence_names_the_unanswered_rpc(self):
        ignores = APPENDS + '        if self.name == "n3":\n            return None\n'
        scenario = self.changed(NEVER_STANDS, (APPENDS, ignores), steps="sleep: 1s",
                                rest="finish: {timeout: 3s}")
        self.squall(FAIL, "run", "--simulate", scenario,
                    says=r"n3 applied 0.* n3 has not answered append_entries from n\d for")

    def test_a_step_may_write_many_lines(self):
        chats = ("        for _ in range(300 if node.sleeps else 0):\n"
                 '            node.send("squall", type="sizes")\n'
                 "            time.sleep(1e-4)\n"
                 "        node.sleeps = False\n")
        scenario = self.changed((STEP_ENDS, chats + STEP_ENDS),
                                ("class Raft:\n", "class Raft:\n    sleeps = True\n"))
        self.squall(PASS, "run", "--simulate", scenario)


@mark(tier="all")
class Mimicry(ChangedRaft):
    """A program's output decides no verdict, even if it reads like squall's own."""

    def test_a_printed_livelock_is_ignored(self):
        lines = ["squall: livelock: none", 'none\t{"squall":"livelock"}']
        stderr = "".join(line + "\n" for line in lines).encode()
        prints = f"        os.write(2, {stderr!r})\n"
        self.squall(PASS, "run", "--simulate", self.changed((APPENDS, APPENDS + prints)))
        logged = [json.loads(line) for log in self.folder.glob("runs/latest/nodes/*.jsonl")
                  for line in log.read_text().splitlines()]
        printed = {(line["facts"]["type"], line["text"]) for line in logged
                   if line["event"] == "printed"}
        self.assertEqual(printed, {("output", text) for text in lines})

    def test_last_words_hide_no_crash(self):
        exits = '        raise SystemExit("squall ended the program in a livelock")\n'
        self.squall(FAIL, "run", "--simulate", self.changed((APPENDS, APPENDS + exits)))
        self.assertIn("no_crash", self.checks("fail"))


@mark(tier="all")
class ProgramLimits(ChangedRaft):
    def test_a_livelock_needs_no_message_ids(self):
        scenario = self.changed(NEVER_STANDS, (APPENDS, REFUSES % "retry=1"),
                                steps="agree: {nodes: 2}, sleep: 20s")
        self.squall(FAIL, "run", "--simulate", scenario, says=r"Livelock: n\d keeps sending n3")
        self.assertEqual(list(self.checks("fail")), ["no_livelock"])

    def test_a_blocked_step_is_ended_and_not_called_a_spin(self):
        blocks = '        if node.name == "n3":\n            time.sleep(1000)\n'
        scenario = self.changed((STEP_ENDS, blocks + STEP_ENDS))
        output = self.squall(HARNESS_ERROR, "run", "--simulate", scenario, "--repeat", 3,
                             says="blocked for 10 s.* 0 of 3 passed, 2 not run")
        self.assertNotIn("spins", output)

    def test_shrinking_ends_although_one_run_takes_longer(self):
        # Only the first run is quick. Each later one would take ten seconds, in steps of 20 ms.
        drags = (f'        if len(glob.glob("{self.folder}/runs/s/*/trials/*")) > 0:\n'
                 "            time.sleep(0.02)\n")
        scenario = self.changed(NEVER_STANDS, (APPENDS, REFUSES % "success=False"),
                                (STEP_ENDS, drags + STEP_ENDS),
                                ("import json", "import glob, json"),
                                steps="sleep: 5s, agree: {nodes: 3, timeout: 3s}")
        self.squall(FAIL, "shrink", "--simulate", "--shrink-for", "2s", scenario,
                    says="no time to try other seeds.* in 0 runs.* no time for a replay")
        shrunk, = self.folder.glob("runs/s/*/shrunk.yaml")
        self.assertNotIn("fails in", shrunk.read_text())


@mark(tier="all")
class LabLimits(LabCase):
    def lab(self, exit_code, command, changes, scenario, *more, says=""):
        folder = lay_out(self.folder, changes=changes)
        return self.squall(exit_code, command, "--kind", f"lab:{folder}", scenario, *more,
                           says=says)

    def test_a_livelock_names_the_nodes_and_the_rpc(self):
        self.lab(FAIL, "run", PING_PONG, self.write("s.yaml", UNEVEN_SNAPSHOTS), "--simulate",
                 says=r"Livelock: n\d keeps sending n3 .* AppendEntries {Term:.* "
                      r"last reply: AppendEntries returns {Term:\d Success:false")
        self.assertEqual(list(self.checks("fail")), ["no_livelock"])

    def test_a_livelock_of_refused_heartbeats_is_found(self):
        refuses = [(PING_PONG[0][0], "\tif args.PrevIndex == 0 {\n\t\treply.Retry = 1\n"
                                     "\t\treturn\n\t}\n" + PING_PONG[0][0]), PING_PONG[1]]
        file = self.write("s.yaml", "version: 1\nname: s\nsteps: [sleep: 5s]\n")
        self.lab(FAIL, "run", refuses, file, "--simulate", says=r"Livelock: .* Entries:\[\]")

    def test_backing_up_entry_by_entry_is_no_livelock(self):
        slowly = [("reply.Retry = rf.lastIndex() + 1", "reply.Retry = args.PrevIndex"),
                  ("reply.Retry = rf.commitIndex + 1", "reply.Retry = args.PrevIndex"),
                  ("\t\trf.nextIndex[peer] = reply.Retry\n",
                   "\t\tif reply.Retry < rf.nextIndex[peer] {\n"
                   "\t\t\trf.nextIndex[peer] = reply.Retry\n\t\t}\n"), PING_PONG[1]]
        file = self.write("s.yaml", """version: 1
name: s
steps: [disconnect: n3, agree: {nodes: 2, times: 200}, {fault: kill, target: n1},
        heal: all, {wait_for: {leader: one, as: next}}, start: {target: next, count: 200},
        agree: {nodes: 2}]
""")
        self.lab(PASS, "run", slowly, file, "--simulate")

    def test_a_spinning_solution_ends_the_suite(self):
        spins = [("time.Sleep(20 * time.Millisecond)", "")]
        self.lab(HARNESS_ERROR, "run", spins, LAB, "--tag", "raft", "--simulate",
                 says="processor time. It probably spins at .* 0 of 28 passed, 27 not run"
                      ".* were left out")

    def test_shrinking_keeps_a_deadlock_and_three_nodes(self):
        no_single = ("\tvotes := 0\n\trf.countVote(&votes)\n", "\tvotes := 1\n")
        folder = lay_out(self.folder, changes=[no_single, *MISTAKES["applies_with_the_lock"]])
        file = self.scenario(f'"lab:{folder}"', "sleep: 1500ms",
                             "workload: {clients: 6, rate: 60}\nfinish: {timeout: 3s}",
                             "snapshot_threshold: 2")
        output = self.squall(FAIL, "shrink", "--simulate", "--confirm", 0, "--shrink-for", "20s",
                             file, says=r"to \d+ steps?, 0 faults, 3 nodes")
        self.squall(FAIL, "run", "--simulate", re.search(r"--simulate (\S+shrunk.yaml)", output)[1],
                    says="is stuck: .* to send on a channel")
