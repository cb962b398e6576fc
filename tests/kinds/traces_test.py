# SPDX-License-Identifier: Apache-2.0
"""squall check --as."""
import json

from kit import FAIL, PASS, UNKNOWN, USAGE, Case

# event, node, role, term, vote, commit index, last index
HEALTHY = """InitState 1 Follower 0 0 0 0; InitState 2 Follower 0 0 0 0
    BecomeCandidate 1 Candidate 1 1 0 0; SendRequestVoteResponse 2 Follower 1 1 0 0
    BecomeLeader 1 Leader 1 1 0 0; Replicate 1 Leader 1 1 0 3; Commit 1 Leader 1 1 2 3
    Ready 2 Follower 1 1 2 3; InitState 1 Follower 1 1 0 2; BecomeCandidate 2 Candidate 2 2 2 3
    BecomeLeader 2 Leader 2 2 2 3"""


class Traces(Case):
    def trace(self, last, tail=""):
        lines = []
        for row in f"{HEALTHY}; {last}".replace("\n", ";").split(";"):
            name, node, role, term, vote, commit, log = row.split()
            state = {"term": int(term), "vote": vote, "commit": int(commit)}
            lines.append(json.dumps({"event": {"name": name, "nid": node, "role": "State" + role,
                                               "state": state, "log": int(log)}}) + "\n")
        return self.write("trace", "".join(lines) + tail)

    def test_a_healthy_trace_with_a_restart_passes(self):
        trace = self.trace("Commit 2 Leader 2 2 4 4", '{"msg":"another line of the log"}\n')
        self.squall(PASS, "check", "--as", "etcd", trace, says="2 leaders.* n/a log_matching")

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

    def test_a_mapping_is_a_file(self):
        trace = self.write("trace", '{"n":0,"t":4,"r":"L"}\n{"n":1,"t":4,"r":"L"}\n')
        self.write("m.yaml", "fields: {node: n, term: t, role: r}\nwords: {leader: L}\n")
        self.squall(FAIL, "check", "--as", "m.yaml", trace, says="so does node 0")
        self.write("m.yaml", "fields: {node: n, role: r}\nwords: {leader: L}\n")
        self.squall(USAGE, "check", "--as", "m.yaml", trace, says="m.yaml:1:9: .*'term'")
