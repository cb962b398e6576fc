# SPDX-License-Identifier: Apache-2.0
"""One cluster, soaked for long: its length, Ctrl-C, and a failure late in the run."""
import json
import signal
import subprocess

from kit import FAIL, PASS, SQUALL, USAGE, Case, mark
from server_kit import TOY, ClockCase


def result_in(folder):
    return json.loads((folder / "runs/latest/result.json").read_text())


@mark(tier="all")
class LongSoak(Case):
    def test_one_cluster_runs_for_its_length_and_opens_at_any_time(self):
        self.squall(PASS, "soak", "--simulate", "--faults", "kill", "--length", "11m", "--rate", 3,
                    "--nodes", 3,
                    says=r"1 seed in .*\d\d\d restarts.* longest outage: \d.*its logs")
        self.assertAlmostEqual(result_in(self.folder)["numbers"]["seconds"], 675, delta=15)

        whole = self.lines("logs", "--messages")
        for flags in (["--from", "400", "--to", "430"], ["--around", "600"]):
            part = self.lines("logs", "--messages", *flags).splitlines()[4:]
            self.assertGreater(len(part), 5)
            self.assertTrue("\n".join(part) in whole, part)

        self.assertEqual(self.lines("logs", "--messages", "--tail", "9").splitlines(),
                         whole.splitlines()[-9:])

        self.squall(PASS, "report", "--around", "6m", "--out", "page.html")
        page = (self.folder / "page.html").read_text()
        self.assertTrue('"details":[240000000,420000000]' in page)

    def test_no_request_stays_open_for_the_whole_run(self):
        """The checks could forget nothing after it."""
        steps = ("wait_for: {leader: stable, as: old}, {fault: partition, isolate: old}, "
                 "start: {target: old}, {fault: kill, target: old}, sleep: 100s")
        self.squall(PASS, "run", "--simulate",
                    self.scenario("squall-node", steps, "workload: {rate: 1}"))
        history = (self.folder / "runs/latest/history.jsonl").read_text().splitlines()
        invoked, ended = (json.loads(line) for line in history if '"client":"start.1"' in line)
        self.assertEqual(ended["event"], "info")
        self.assertAlmostEqual((ended["mono_us"] - invoked["mono_us"]) / 1e6, 65, delta=5)

    def test_more_than_a_day_is_refused(self):
        self.squall(USAGE, "soak", "--length", "25h", says="24h")


class InterruptedSoak(Case):
    @mark(tier="all", load="waits")
    def test_sigterm_judges_what_ran_and_keeps_it(self):
        command = [SQUALL, "soak", "--faults", "kill", "--length", "1h", "--rate", "20"]
        with subprocess.Popen(command, cwd=self.folder, text=True, stdout=subprocess.PIPE,
                              stderr=subprocess.PIPE) as soak:
            progress = next(line for line in soak.stderr if "restarts" in line and
                            " 0 restarts" not in line)
            live = self.squall(PASS, "logs", "--tail", 1)
            soak.send_signal(signal.SIGTERM)
            said = soak.communicate()[0]
        self.assertEqual(soak.returncode, 143)
        self.assertRegex(progress, r"of 1:00:00, \d+ restarts, \d+ operations")
        self.assertRegex(said, r"(?s)interrupted after .* [1-9]\d* restarts.* succeeded while")
        self.assertRegex(live, r"runs/soak/\S+ \(still running\)")
        self.assertIn("no violation in what ran", said)
        self.assertNotIn("0 seeds", said)
        self.assertEqual(result_in(self.folder)["verdict"], "unknown")
        self.assertIn("linearizable", self.checks("pass"))


@mark(tier="all")
class LongHistory(ClockCase):
    """The checks of a server forget after 8,192 operations."""
    STORE = """import json, sys
values, first = {}, {}
for number, line in enumerate(sys.stdin):
    message = json.loads(line)
    body = message["body"]
    reply = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}
    if body["type"] == "write":
        values[body["key"]] = body["value"]
        first.setdefault(body["key"], body["value"])
    elif body["type"] == "read" and body["key"] not in values:
        reply.update(type="error", code=20)
    elif body["type"] == "read":
        is_stale = sys.argv[1] == "stale" and 12000 < number < 12020
        reply["value"] = (first if is_stale else values)[body["key"]]
    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": reply}), flush=True)
"""

    def test_a_read_of_a_forgotten_value_fails_and_names_its_write(self):
        store = str(self.folder / self.write("store.py", self.STORE))
        for mode, verdict in [("fresh", PASS), ("stale", FAIL)]:
            kind = self.kind(speaks="maelstrom", time_scale=1,
                             command=["/usr/bin/python3", store, mode])
            self.squall(verdict, "run", "--simulate", self.scenario(
                kind, "sleep: 60s", "workload: {type: register, keys: 1, rate: 300}", "nodes: 1"))
        self.assertEqual(self.checks("fail").keys(), {"no_stale_read", "linearizable"})
        self.assertRegex(self.checks("fail")["no_stale_read"], r"the older value of c\d/\d\b")

    def test_the_length_of_a_server_is_not_stretched(self):
        # The last motif and the ending come on top of the length, so the long ones are left out.
        self.write("g.yaml", "grammar: g\nextends: servers\nlast: []\n"
                             "motifs: {one_fault_many_times: {weight: 0}}\n")
        self.squall(PASS, "soak", "g.yaml", "--simulate", "--kind", TOY, "--faults", "kill",
                    "--seeds", 1, "--length", "10s", "--rate", 20, "--nodes", 3)
        self.assertAlmostEqual(result_in(self.folder)["numbers"]["seconds"], 15, delta=5)
