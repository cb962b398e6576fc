# SPDX-License-Identifier: Apache-2.0
"""The questions of an incident review, and the conditions that an incident's scenario needs."""
from daily import Daily
from kit import FAIL, PASS, UNKNOWN, USAGE

HEAD = "version: 1\nname: s\ncluster: {snapshot_threshold: 50, trailing_entries: 5}\n"
INCIDENT = """workload: {rate: 100, request_timeout: 200ms}
steps:
  - sleep: 1s
  - {fault: terminate, target: leader, restart_after: 3s}
  - sleep: 4s
  - {fault: partition, isolate: leader, duration: 800ms}
  - sleep: 2s
  - {fault: kill, target: n1, restart_after: 1s}
  - sleep: 200ms
  - {fault: kill, target: n2, restart_after: 1s}
  - sleep: 3s
  - transfer: follower
  - sleep: 1s
"""


class Review(Daily):
    def run_steps(self, code, text):
        self.squall(code, "run", "--simulate", self.write("s.yaml", HEAD + text))

    def why(self, question, *words):
        self.squall(PASS, "logs", "--why", question, *words)
        return self.events("logs", "--why", question, *words)

    def seconds_of(self, line):
        return (line["mono_us"] - self.file_of_run("faults.jsonl")[0]["mono_us"]) / 1e6

    def test_each_outage_is_listed_with_all_its_faults(self):
        self.run_steps(PASS, INCIDENT)
        outages = self.why("outages")[0]["outages"]
        self.assertEqual(self.why("outages", "--to", 2)[0]["outages"], outages[:1])
        self.assertGreater(min([one.pop("requests") for one in outages]), 1)
        self.assertEqual(outages, self.file_of_run("result.json")[0]["all_outages"])
        self.assertEqual([[one["fault"].split()[0] for one in outage["faults"]]
                          for outage in outages if outage["seconds"] > 0.15],
                         [["terminate"], ["partition"], ["kill", "kill"]])
        successes = [self.seconds_of(line) for line in self.file_of_run("history.jsonl")
                     if line["event"] == "ok"]
        for outage in outages:
            self.assertFalse([at for at in successes
                              if 1e-6 < at - outage["from"] < outage["seconds"] - 1e-6])
        self.assertEqual(max(one.get("narrower", one)["seconds"] for one in outages),
                         self.file_of_run("result.json")[0]["longest_outage"]["seconds"])

    def test_each_leader_is_listed_with_its_end(self):
        self.run_steps(PASS, INCIDENT)
        leaders = self.why("leaders")[0]["leaders"]
        wins = sorted((line["term"], line["node"], self.seconds_of(line)) for node in "123"
                      for line in self.file_of_run(f"nodes/n{node}.jsonl")
                      if line["event"] == "role_changed" and line["role"] == "leader")
        self.assertEqual([(one["term"], one["node"], one["from"]) for one in leaders], wins)
        self.assertEqual(leaders[0]["end"], "terminated")
        self.assertEqual(self.why(leaders[0]["node"])[0]["catch_ups"][0]["down_since"],
                         leaders[0]["to"])
        self.assertIn("partition", leaders[1]["faults"][0]["fault"])
        self.assertEqual(leaders[-2]["transfer_to"], leaders[-1]["node"])
        self.assertNotIn("to", leaders[-1])
        election, = self.why(f"term={leaders[1]['term']}")
        self.assertEqual((election["winner"], election["before"]), (leaders[1]["node"], leaders[0]))

    def test_a_node_catches_up_from_the_log_or_from_a_snapshot(self):
        self.run_steps(PASS, """steps:
  - elect: n1
  - {fault: kill, target: n3}
  - put: {key: x}
  - restart: n3
  - wait_for: {caught_up: n3}
  - {fault: kill, target: n3, restart_after: 0ms}
  - sleep: 100ms
  - {fault: partition, isolate: n3}
  - put: {key: x, value: last, times: 120, at: n1}
  - sleep: 1s
  - heal: all
  - wait_for: {caught_up: followers}
  - expect: {value: {key: x, is: last, of: n3}}""")
        answer, = self.why("n3")
        self.assertEqual([(one["cause"], one["means"]) for one in answer["catch_ups"]],
                         [("restart", "log"), ("restart", "nothing_missed"),
                          ("fell_behind", "snapshot")])
        self.squall(USAGE, "logs", "--why", "n9")

    def test_a_later_read_settles_a_write(self):
        self.run_steps(PASS, """steps:
  - elect: {node: n1, keep: true}
  - {fault: delay, latency: 30ms}
  - put: {client: ann, key: x, value: late, at: n1, retry: false, timeout: 10ms, may_fail: true}
  - sleep: 200ms
  - get: {client: bob, key: x, value: late}
  - {fault: partition, isolate: n1}
  - put: {client: cid, key: x, value: lost, at: n1, retry: false, timeout: 10ms, may_fail: true}
  - elect: n2
  - put: {client: dan, key: x, at: n2}""")
        seen = self.why("ann/1")[0]
        self.assertEqual([seen["operation"][key] for key in ("outcome", "effect", "seen_by")],
                         ["info", "took_effect", "bob/1"])
        self.assertEqual(self.why("cid/1")[0]["operation"]["effect"], "unknown")
        entries = self.why(f"n1:{seen['entry']['index'] + 1}")
        self.assertEqual([one["entry"]["is_seen_committed"] for one in entries], [False, True])

    def test_caught_up_needs_what_was_committed(self):
        behind = "steps: [elect: n1, {fault: kill, target: n3}, put: {key: x}, %s, " \
                 "wait_for: {caught_up: n3, timeout: 1s}]"
        self.run_steps(FAIL, behind % "{fault: loss, percent: 100, dst: n3, entries: some}, "
                                      "restart: n3")
        self.run_steps(UNKNOWN, behind % "{fault: partition, isolate: n3}, restart: n3")
        self.run_steps(UNKNOWN, behind % "sleep: 1ms")
        self.run_steps(USAGE, "steps: [expect: {caught_up: n3}]")

    def test_a_wait_sees_what_the_step_before_caused_and_nothing_older(self):
        for condition in ("message: {src: leader, messages: [request_vote]}",
                          "event: {type: vote_granted}"):
            steps = "steps: [wait_for: {leader: stable}, repeat: {times: 2, steps: [" \
                    "transfer: follower, %s wait_for: {" + condition + ", timeout: 1s}]}]"
            self.run_steps(PASS, steps % "")
            self.run_steps(PASS, steps % "mark: moved,")
            self.run_steps(FAIL, steps % "sleep: 100ms, put: {key: x},")

    def test_a_quick_request_is_no_outage_for_any_statistic(self):
        calm, blackout = "sleep: 1s", "sleep: 1s, {fault: blackout, restart_after: 1s}, sleep: 3s"
        for code, steps, limit in ((PASS, calm, "count < 1"), (PASS, calm, "avg < 100ms"),
                                   (FAIL, blackout, "count < 1"), (PASS, blackout, "count < 2"),
                                   (FAIL, blackout, "med < 500ms")):
            self.run_steps(code, f"workload: {{}}\nsteps: [{steps}]\n"
                                 f"thresholds: {{outage: [{limit}]}}")

    def test_an_outage_has_one_name_and_an_unknown_key_is_named(self):
        for code, limit in (PASS, "2s"), (FAIL, "20ms"):
            steps = "workload: {}\nsteps: [sleep: 1s, {fault: kill, target: leader}, sleep: 2s"
            self.run_steps(code, f"{steps}, expect: {{outage: {{at_most: {limit}}}}}]")
            self.run_steps(code, f"{steps}]\nthresholds: {{outage: [max < {limit}]}}")
        self.write("s.yaml", HEAD + "steps: [wait_for: {timeout: 1s, replicated: n3}]")
        self.squall(USAGE, "validate", "s.yaml", says="unknown key 'replicated'")
