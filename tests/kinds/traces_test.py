# SPDX-License-Identifier: Apache-2.0
"""squall check --as."""
import json
import random

from kit import FAIL, PASS, UNKNOWN, USAGE, Case, mark

# event, node, role, term, vote, commit index, last index
HEALTHY = """InitState 1 Follower 0 0 0 0; InitState 2 Follower 0 0 0 0
    BecomeCandidate 1 Candidate 1 1 0 0; SendRequestVoteResponse 2 Follower 1 1 0 0
    BecomeLeader 1 Leader 1 1 0 0; Replicate 1 Leader 1 1 0 3; Commit 1 Leader 1 1 2 3
    Ready 2 Follower 1 1 2 3; InitState 1 Follower 1 1 0 2; BecomeCandidate 2 Candidate 2 2 2 3
    BecomeLeader 2 Leader 2 2 2 3"""


def line_of(name, node, role, term, vote, commit, log):
    state = {"term": int(term), "vote": str(vote), "commit": int(commit)}
    return json.dumps({"event": {"name": name, "nid": str(node), "role": "State" + role,
                                 "state": state, "log": int(log)}})


def random_rows(chance):
    """Terms in which one of three nodes is elected and commits on all."""
    rows, log = [], 0
    for term in range(1, chance.randint(3, 6)):
        leader = chance.randint(1, 3)
        for name, commit, last in ("Ready", log, log), ("Commit", log + 2, log + 2):
            rows += [[name, node, "Leader" if node == leader else "Follower", term, leader, commit,
                      last] for node in (1, 2, 3)]
        log += 2
    return rows


class Traces(Case):
    def trace(self, last, tail=""):
        rows = f"{HEALTHY}; {last}".replace("\n", ";").split(";")
        lines = [line_of(*row.split()) + "\n" for row in rows]
        return self.write("trace", "".join(lines) + tail)

    def test_a_second_leader_in_another_shape_does_not_pass(self):
        second = line_of("BecomeLeader", 3, "Leader", 2, 3, 2, 3)
        for line in [second.replace('"', "'"), f'{{"fields": {second}}}', second[10:-1],
                     '{"event": {}, ' + second[1:],
                     second.replace('{"event"', '{"a": 1, "a": 2, "event"').replace(
                         '"role"', '"role": "StateFollower", "role"')]:
            with self.subTest(line):
                self.squall(UNKNOWN, "check", "--as", "etcd",
                            self.trace("Ready 2 Leader 2 2 2 3", line + "\n"))

    def test_a_name_may_repeat_where_the_mapping_does_not_look(self):
        line = line_of("Ready", 2, "Leader", 2, 2, 2, 3)[:-1] + ', "x": {"name": 1, "name": 2}}\n'
        self.squall(PASS, "check", "--as", "etcd", self.trace("Ready 2 Leader 2 2 2 3", line))

    def test_a_healthy_trace_with_a_restart_passes(self):
        trace = self.trace("Commit 2 Leader 2 2 4 4", '{"msg":"another line of the log"}\n')
        self.squall(PASS, "check", "--as", "etcd", trace, says="2 leaders.* n/a [0-9]+ checks")

    def test_each_violation_names_its_line(self):
        for last, words in [("BecomeLeader 1 Leader 2 1 0 2", "so does node 2"),
                            ("Ready 1 Follower 1 2 0 2", "takes back its vote for 1"),
                            ("Ready 2 Follower 1 1 2 3", "was in term 2 before"),
                            ("Commit 2 Leader 2 2 3 4", "Figure 8"),
                            ("Commit 2 Leader 2 2 1 4", "lowers its commit index"),
                            ("Commit 2 Leader 2 2 5 4", "its log ends at 4"),
                            ("BecomeLeader 3 Leader 3 3 0 1", "without entry 2")]:
            self.squall(FAIL, "check", "--as", "etcd", self.trace(last), says="Line 12: .*" + words)

    def test_a_damaged_or_empty_trace_is_unknown(self):
        torn = self.trace("Commit 2 Leader 2 2 4 4", '{"event"')
        self.squall(UNKNOWN, "check", "--as", "etcd", torn, says="line 13 is not a JSON object")
        self.squall(UNKNOWN, "check", "--as", "etcd", self.write("empty", ""), says="event.nid")

    @mark(tier="all")
    def test_a_planted_violation_never_passes(self):
        for seed in range(20):
            chance = random.Random(seed)
            rows = random_rows(chance)
            frame = chance.choice(["{}\n", "12:00:01 DEBUG {{main}} {}\r\n \r\n",
                                   "\ufeff{}\n", "=== RUN\n\x1b[1mtrace\t{}\x1b[0m\n"])

            def judge(exit_code, lines):
                text = "".join(frame.format(line) for line in lines)
                self.squall(exit_code, "check", "--as", "etcd", self.write("trace", text))

            lines = [line_of(*row) for row in rows]
            judge(PASS, lines)
            at = chance.choice([i for i, row in enumerate(rows) if row[2] == "Follower" and i > 8])
            column, value = [(2, "Leader"), (3, 0), (5, 99), (5, 0)][seed % 4]
            rows[at][column] = value
            wrong = line_of(*rows[at])
            judge(FAIL, lines[:at] + [wrong] + lines[at + 1:])
            damaged = chance.choice([wrong[:chance.randint(2, len(wrong) - 1)], wrong[20:],
                                     wrong.replace('"nid"', '"id"'), wrong + wrong,
                                     json.dumps({"log": wrong})])
            judge(UNKNOWN, lines[:at] + [damaged] + lines[at + 1:])

    @mark(tier="all")
    def test_a_line_without_a_known_role_is_no_follower(self):
        second = line_of("BecomeLeader", 1, "Leader", 2, 1, 0, 2)
        for role in "", '"role": null, ', '"role": 2, ', '"role": "leader", ':
            trace = self.trace("Commit 2 Leader 2 2 4 4",
                               second.replace('"role": "StateLeader", ', role))
            self.squall(UNKNOWN, "check", "--as", "etcd", trace, says="line 13 has .* role")

    def test_a_violation_after_a_damaged_line_counts(self):
        tail = '{"event"\n' + line_of("BecomeLeader", 1, "Leader", 2, 1, 0, 2)
        self.squall(FAIL, "check", "--as", "etcd", self.trace("Commit 2 Leader 2 2 4 4", tail))

    def test_an_endless_line_is_refused(self):
        self.squall(UNKNOWN, "check", "--as", "etcd", "/dev/zero", says="limit of 16 MiB")

    def test_a_field_that_no_line_has_is_named(self):
        trace = self.write("trace", '{"n":18446744073709551615,"t":"4","r":true}\n'
                                    '{"n":1,"t":4.0,"r":false}\n')
        mapping = "fields: {node: n, term: t, role: r%s}\nwords: {leader: 'true'}\n"
        self.squall(PASS, "check", "--as", self.write("m.yaml", mapping % ""), trace)
        self.squall(UNKNOWN, "check", "--as", self.write("m.yaml", mapping % ", voted_for: v"),
                    trace, says="no line has the field v")

    def test_a_mapping_is_a_file(self):
        trace = self.write("trace", '{"n":0,"t":4,"r":"L"}\n{"n":1,"t":4,"r":"L"}\n')
        self.write("m.yaml", "fields: {node: n, term: t, role: r}\nwords: {leader: L}\n")
        self.squall(FAIL, "check", "--as", "m.yaml", trace, says="so does node 0")
        self.write("m.yaml", "fields: {node: n, role: r}\nwords: {leader: L}\n")
        self.squall(USAGE, "check", "--as", "m.yaml", trace, says="m.yaml:1:9: .*'term'")
