# SPDX-License-Identifier: Apache-2.0
"""Retries into a dead link, and the notes that follow a student's failure."""
from course import lay_out
from kit import FAIL, PASS, mark
from kv_test import KvCase

CALL = "\tok := rf.peers[peer].Call(method, args, &reply)\n"
LOOP = ("\tfor !rf.peers[peer].Call(method, args, &reply) {\n"
        "\t\ttime.Sleep(10 * time.Millisecond)\n\t}\n\tok := true\n")
RETRIES_IN_A_LOOP = [(CALL, LOOP)]
RETRIES_IN_NEW_GOROUTINES = [
    (CALL, CALL + "\tif !ok {\n\t\tgo rf.send(peer, method, args, term, last)\n\t}\n")]
# Correct: at most so many loops retry for each peer, and further heartbeats are dropped.
BOUNDED_RETRIES = [
    (CALL, "\tselect {\n\tcase slots[peer] <- true:\n\tdefault:\n\t\treturn\n\t}\n" + LOOP +
     "\t<-slots[peer]\n"),
    ("type Reply struct", "var slots = []chan bool{" + 3 * "make(chan bool, 128), " +
     "}\n\ntype Reply struct")]
# A dead peer takes all slots, so the live one gets no heartbeat.
SHARED_SLOTS = [(old, new.replace("slots[peer]", "slots[0]")) for old, new in BOUNDED_RETRIES]
FAST_HEARTBEATS = [("heartbeatInterval = 100 *", "heartbeatInterval = 10 *"),
                   ("time.Sleep(20 * time.Millisecond)", "time.Sleep(5 * time.Millisecond)")]
DEAD_LINK = "wait_for: {leader: stable}, {fault: kill, target: leader+1}, sleep: %s"
WRONG_STEP = "put: {key: x, value: a}, get: {key: x, value: b}"


@mark(tier="all")
class Retries(KvCase):
    def run_lab(self, exit_code, changes, silence="22s", says=""):
        folder = lay_out(self.folder, changes=changes)
        self.squall(exit_code, "run", "--simulate", "--kind", f"lab:{folder}",
                    self.steps(DEAD_LINK % silence, ""), says=says)

    def test_retries_that_pile_up_fail(self):
        for changes in (RETRIES_IN_A_LOOP, RETRIES_IN_NEW_GOROUTINES):
            self.run_lab(FAIL, changes, says=r"Retries pile up: \d+ lost calls .* AppendEntries")
            self.assertEqual(list(self.checks("fail")), ["no_livelock"])

    def test_a_bounded_number_of_retries_passes(self):
        self.run_lab(PASS, BOUNDED_RETRIES)
        self.run_lab(FAIL, SHARED_SLOTS, "12s", says="liveness.endless_elections")

    def test_heartbeats_into_a_dead_link_pass(self):
        self.run_lab(PASS, FAST_HEARTBEATS, "14s")


@mark(tier="all")
class Notes(KvCase):
    def test_only_a_reply_with_values_is_called_used(self):
        for reply, is_used in [("new(Reply)", False), ('&Reply{Value: "x"}', True)]:
            said = self.run_kv(FAIL, self.steps(WRONG_STEP, ""), "--simulate",
                               changes=[("var reply Reply", f"reply := {reply}")])
            self.assertEqual("already had values" in said, is_used, said)

    def test_a_failure_with_an_even_number_of_nodes_says_that_the_grader_has_none(self):
        folder = self.folder / "my 2023"
        self.run_kv(FAIL, self.steps(WRONG_STEP, ""), "--simulate", year=2023)
        for kind, nodes in [("kvlab", 3), ("kvlab", 4), ("lab", 2)]:
            file = self.steps(WRONG_STEP, f"cluster: {{nodes: {nodes}}}")
            said = self.squall(FAIL, "run", "--simulate", "--kind", f"{kind}:{folder}", file)
            self.assertEqual("has an odd size" in said, nodes % 2 == 0, said)
