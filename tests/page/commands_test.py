# SPDX-License-Identifier: Apache-2.0
"""Tests report, serve, play and the exports of logs without a browser."""
import collections
import contextlib
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import sqlite3
import subprocess
import tempfile
import unittest

from kit import SQUALL, mark

HERE = pathlib.Path(__file__).resolve().parent


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        os.chdir(folder.name)

    def squall(self, *words, code=0):
        done = subprocess.run([SQUALL, *words], capture_output=True, text=True, timeout=120)
        self.assertEqual(done.returncode, code, done.stdout + done.stderr)
        return done.stdout

    def start(self, *words):
        self.server = subprocess.Popen([SQUALL, *words], stdout=subprocess.PIPE, text=True)
        self.addCleanup(self.server.communicate)
        self.addCleanup(self.server.terminate)
        url = re.match(r"http://127.0.0.1:(\d+)/(?:play)?#token=(\w+)", next(self.server.stdout))
        self.port, self.token = url.groups()

    def ask(self, path, body=None, **headers):
        headers.setdefault("Authorization", "Bearer " + self.token)
        connection = http.client.HTTPConnection("127.0.0.1", self.port, timeout=60)
        # The server may refuse a request, and hang up, before all of it is sent.
        with contextlib.suppress(BrokenPipeError, ConnectionResetError):
            connection.request("GET" if body is None else "POST", path, body, headers)
        with connection.getresponse() as response:
            return response.status, response.read().decode()


@mark(tier="all")
class Exports(InFolder):
    def setUp(self):
        super().setUp()
        self.squall("run", "--simulate", HERE / "stormy.yaml")
        lines = pathlib.Path("runs/latest/network.jsonl").read_text().splitlines()
        self.fates = collections.Counter(json.loads(x)["event"] for x in lines if '"msg_id"' in x)
        self.assertEqual(len(self.fates), 6)

    def test_sqlite_has_each_line_of_the_proxy(self):
        database = sqlite3.connect(":memory:")
        database.executescript(self.squall("logs", "--format", "sqlite"))
        rows = database.execute("SELECT fate, count(*) FROM messages GROUP BY fate")
        self.assertEqual(dict(rows), self.fates)

    @mark(tier="default")
    def test_perfetto_has_a_flow_between_two_spans_for_each_delivery(self):
        phases = collections.defaultdict(list)
        for event in json.loads(self.squall("logs", "--format", "perfetto"))["traceEvents"]:
            phases[event["ph"]].append(event)
        spans = {(x["tid"], x["ts"]) for x in phases["X"]}
        for ends in phases["s"], phases["f"]:
            self.assertEqual([x["id"] - 1 for x in ends], list(range(self.fates["forwarded"])))
            self.assertLessEqual({(x["tid"], x["ts"]) for x in ends}, spans)
        self.assertEqual({x["name"] for x in phases["C"]}, {"term", "commit_index"})
        self.assertIn("leader, term 1", {x["name"] for x in phases["X"]})
        self.assertEqual(len(phases["b"]), len(phases["e"]))

    def test_shiviz_gets_clocks_without_gaps_also_of_a_part(self):
        for words in [], ["--from", "1", "--node", "n1,n2,n3,n4"]:
            text = self.squall("logs", "--format", "shiviz", *words)
            pattern, _, log = text.split("\n", 2)
            events = re.findall(f"^{pattern.replace('(?<', '(?P<')}$", log, re.MULTILINE)
            self.assertEqual(2 * len(events), log.count("\n"))
            self.assertTrue(any("," in clock for _, _, clock in events))
            seen = collections.Counter()
            for _, host, clock in events:
                seen[host] += 1
                self.assertEqual(json.loads(clock)[host], seen[host])
                self.assertLessEqual(collections.Counter(json.loads(clock)), seen)
            if "SQUALL_SHIVIZ" in os.environ:
                subprocess.run(["node", HERE / "shiviz.mjs"], input=text, text=True, check=True)

    def test_shiviz_has_edges_for_a_kind_that_names_no_causes(self):
        pathlib.Path("kind.yaml").write_text("name: k\nspeaks: log\nlibrary: builtin\n")
        pathlib.Path("s.yaml").write_text("version: 1\nname: s\nsteps: [{sleep: 1s}]\n")
        self.squall("run", "--simulate", "--kind", "kind.yaml", "s.yaml")
        lines = self.squall("logs", "--format", "shiviz").splitlines()
        last = dict(line.split(" ") for line in lines[3::2])
        for node in "n1#1", "n2#1", "n3#1":
            self.assertEqual(set(json.loads(last[node])), {"n1#1", "n2#1", "n3#1"})

    def test_a_span_of_time_has_what_began_before_it(self):
        pathlib.Path("s.yaml").write_text(
            "version: 1\nname: s\nworkload: {clients: 1}\nsteps: [{elect: n1}, {sleep: 100ms},"
            " {fault: delay, latency: 5ms}, {sleep: 100ms}, {fault: pause, target: all},"
            " {sleep: 3s}]\n")
        self.squall("run", "--simulate", "s.yaml")
        trace = self.squall("logs", "--format", "perfetto", "--from", "1", "--to", "1.001")
        events = json.loads(trace)["traceEvents"]
        spans = {x["name"]: (x["ts"], x["dur"]) for x in events if x["ph"] == "X"}
        self.assertEqual(spans["leader, term 1"], (1_000_000, 1000))
        self.assertTrue(any(name.endswith(": open") for name in spans))
        for phase, time in ("b", 1_000_000), ("e", 1_001_000):
            faults = {(x["name"][:5], x["ts"]) for x in events if x["ph"] == phase}
            self.assertEqual(faults, {("delay", time), ("pause", time)})
        self.assertEqual({x["name"] for x in events if x["ph"] == "C"}, {"term", "commit_index"})
        self.assertIn({"name": "n1"}, [x["args"] for x in events if x["ph"] == "M"])
        database = sqlite3.connect(":memory:")
        database.executescript(self.squall("logs", "--format", "sqlite", "--from", "1"))
        self.assertLess(database.execute("SELECT min(invoked) FROM operations").fetchone()[0], 1)

    @unittest.skipUnless(shutil.which("lnav") and shutil.which("zstd"), "needs lnav and zstd")
    def test_the_lnav_recipe_reads_compressed_parts(self):
        nodes = pathlib.Path("runs/latest/nodes")
        lines = sum(log.read_text().count("\n") for log in nodes.glob("*.jsonl"))
        subprocess.run(["zstd", "-q", "--rm", "n1.jsonl", "-o", "n1.jsonl.0001.zst"],
                       cwd=nodes, check=True)
        root = HERE.parent.parent
        page = (root / "docs/reference/commands.md").read_text()
        logs = re.search(r"^\$ lnav -n .* (\S+)$", page, re.M)[1]
        env = {"HOME": os.getcwd(), "TMPDIR": os.getcwd(), "PATH": os.environ["PATH"]}
        subprocess.run(["lnav", "-i", root / "orchestrator/report/logs/lnav.json"], env=env,
                       capture_output=True, check=True)
        count = f"lnav -n -c ';SELECT count(*) FROM squall_log' -c ':write-csv-to -' {logs}"
        self.assertEqual(subprocess.check_output(count, shell=True, env=env).split()[-1],
                         b"%d" % lines)

    def test_logs_says_how_late_held_messages_and_copies_arrive(self):
        text = self.squall("logs", "--messages", "--json")
        held = re.search(r"(\w+ n[\d.]+) to n\d: held", text)[1]
        self.assertRegex(text, rf"{held} arrives \d+ ms late")
        self.assertRegex(text, r"copy of \w+ n[\d.]+ arrives [\d.]+ ms late")

    def test_five_columns_fit_into_80_characters(self):
        lines = self.squall("logs", "--columns", "--messages").splitlines()
        self.assertEqual(lines[0].split(), ["n1", "n2", "n3", "n4", "n5"])
        self.assertEqual([line for line in lines if len(line) > 80], [])
        for sign in "X~H2!":
            self.assertIn(" append " + sign, "".join(lines))

    @mark(tier="default")
    def test_why_warns_of_a_log_that_ends_early(self):
        self.assertNotIn("incomplete", self.squall("logs", "--why", "term=2"))
        os.truncate("runs/latest/nodes/n2.jsonl", 5000)
        self.assertIn("n2.jsonl ends early", self.squall("logs", "--why", "term=2"))


class Report(InFolder):
    def test_a_failed_run_writes_and_names_its_page_with_data_as_json(self):
        scenario = HERE.parent / "scenarios/must_fail/lease_on_a_late_clock.yaml"
        account = self.squall("run", "--simulate", scenario, code=1)
        self.assertLessEqual(sum(max(1, -(-len(x) // 80)) for x in account.splitlines()), 60)
        page = pathlib.Path(re.search(r"\S+report.html", account)[0]).read_text()
        [data] = [json.loads(line) for line in page.splitlines() if line.startswith('{"squall"')]
        self.assertEqual(data["result"]["verdict"], "fail")
        self.assertEqual(data["messages"]["count"], data["result"]["numbers"]["messages"])

    @mark(tier="all")
    def test_a_run_without_result_and_with_a_damaged_log_has_a_page(self):
        self.squall("run", "--simulate", HERE / "stormy.yaml")
        self.assertFalse(os.path.exists("runs/latest/report.html"))
        os.remove("runs/latest/result.json")
        log = pathlib.Path("runs/latest/nodes/n1.jsonl")
        log.write_text(log.read_text().replace('"seq":30,', '"seq":3,'))
        data = json.loads(self.squall("report", "--json"))
        self.assertEqual(data["result"]["verdict"], "unknown")
        self.assertIn("n1.jsonl:30", data["damage"][0])
        self.squall("report", "nowhere", code=4)
        self.squall("report", "--out", "nowhere/page.html", code=3)


@mark(tier="all")
class Suite(InFolder):
    def setUp(self):
        super().setUp()
        self.page = pathlib.Path("runs/suite.html")

    def suite(self, *words, code):
        lines = self.squall("run", "--simulate", "--json", *words, code=code).splitlines()
        results = [line for line in map(json.loads, lines) if line["event"] == "result"]
        [data] = [line for line in self.page.read_text().splitlines() if line[:8] == '{"suite"']
        return results, json.loads(data.split("</script>")[0])["suite"]

    def test_a_known_rule_does_not_hide_a_new_one(self):
        words = [HERE.parent / "scenarios/must_fail/lease_on_a_late_clock.yaml",
                 "--set", "description=a,b"]
        [first, _], page = self.suite(*words, code=1)
        known, *others = first["rules"]
        self.assertEqual((first["rule"], page["causes"][0]["signature"]), (known, known))
        [result, _], again = self.suite(*words, "--known", known, code=1)
        [cause] = again["causes"]
        self.assertIn(result["rule"], others)
        self.assertEqual((cause["signature"], again["cases"][0]["rules"][0]), (result["rule"],) * 2)
        self.assertNotEqual(cause["message"], page["causes"][0]["message"])
        _, excused = self.suite(*words, "--known", ",".join(first["rules"]), code=0)
        self.assertEqual([one["cases"][0]["known"] for one in (again, excused)], [False, True])

    def test_no_earlier_page_outlasts_a_suite_but_a_file_of_the_user_does(self):
        words = ["guide/one_vote_per_term", "--set", "description=a,b"]
        self.suite(*words, code=0)
        self.squall("run", "--simulate", "--keep", "never", *words)
        self.assertFalse(self.page.exists())
        self.page.parent.mkdir(exist_ok=True)
        self.page.write_text("mine")
        self.squall("run", "--simulate", "--keep", "never", *words)
        self.assertEqual(self.page.read_text(), "mine")


class Serve(InFolder):
    @mark(tier="all")
    def test_it_follows_a_result_that_changes(self):
        self.squall("run", "--simulate", "guide/one_vote_per_term", "--set", "description=a")
        self.start("serve")
        result = pathlib.Path("runs/latest/result.json")
        text = result.read_text()
        for change, verdict in (None, "pass"), (result.unlink, "unfinished"), (
                lambda: result.write_text(text), "pass"):
            if change:
                change()
            [run] = json.loads(self.ask("/runs.json")[1])["runs"]
            self.assertEqual((run["verdict"], run["settings"]), (verdict, ["description=a"]))

    def test_it_shows_only_its_folder_only_to_its_own_pages_and_writes_nothing(self):
        for out in "runs", "private":
            self.squall("run", "--simulate", "--out", out, HERE / "stormy.yaml")
        os.symlink("../private/latest", "runs/link")
        files = set(pathlib.Path().rglob("*"))
        self.start("serve")
        [run] = json.loads(self.ask("/runs.json")[1])["runs"]
        self.assertIn('"verdict":"pass"', self.ask("/report?run=" + run["run"])[1])
        for path in "/runs.json?", f"/report?run={run['run']}&":
            for token, status in ("", 401), ("0" * 32, 401), (self.token, 200):
                self.assertEqual(self.ask(f"{path}token={token}", Authorization="")[0], status)
        for name in "../private/latest", os.path.abspath("private/latest"), "link", "":
            self.assertEqual(self.ask("/report?run=" + name)[0], 404)
        self.assertEqual(self.ask("/runs.json", Host="evil.example:" + self.port)[0], 403)
        self.assertEqual(self.ask("/runs.json", Origin="http://127.0.0.1:1")[0], 403)
        self.assertRaises(OSError, http.client.HTTPConnection("127.0.0.2", self.port).connect)
        self.squall("serve", "--port", self.port, code=3)
        self.server.send_signal(signal.SIGINT)
        self.assertEqual(self.server.wait(30), 130)
        self.assertEqual(set(pathlib.Path().rglob("*")), files)

    def test_a_request_has_limits(self):
        os.mkdir("runs")
        self.start("serve")
        chunks = (b"x" * 1000 for _ in range(100))
        for body in chunks, b"x" * 5000:
            self.assertEqual(self.ask("/x", body),
                             (413, "the body of a request may have at most 4096 bytes"))
        self.assertEqual(self.ask("/x", b"x", **{"Content-Encoding": "br"})[0], 415)
        many = {f"H{number}": "x" * 1000 for number in range(100)}
        refused = 431, "the headers of a request may have at most 64 KiB"
        for headers in many, {"Long": "x" * 100_000}:
            # From 0.18 on, httplib has limits of its own.
            self.assertIn(self.ask("/", **headers), [refused, (400, "")])
        self.assertEqual(self.ask("/runs.json", Cookie="x" * 8000)[0], 200)


@mark(tier="all", load="waits")
class Play(InFolder):
    def act(self, verb, argument="", status=200, **headers):
        answer = self.ask("/play/" + verb, argument, **headers)
        self.assertEqual(answer[0], status, answer[1])
        return answer[1]

    def until(self, condition):
        while not condition(state := json.loads(self.ask("/play.json")[1])):
            self.assertFalse(state["verdict"], "the run has ended")
        return state

    def depose_two_leaders(self):
        steps = "{fault: partition, isolate: leader}", "{fault: kill, target: leader}", "heal: all"
        for before, step in enumerate(steps):
            self.until(lambda s: str(s["data"]["events"]).count("becomes leader") > before)
            self.act("do", step)
        self.act("do", "{fault: kill, target: follower}")
        self.act("finish")
        return self.until(lambda state: state["verdict"])

    @mark(load="busy")
    def test_the_saved_scenario_repeats_a_simulated_run(self):
        self.start("play", "--simulate")
        self.until(lambda state: "becomes leader" in str(state["data"]["events"]))
        self.act("do", "wait_for: {errors: {at_most_percent: 100}}")
        self.until(lambda state: not state["busy"])
        state = self.depose_two_leaders()
        self.assertEqual(state["verdict"], "pass")
        self.assertEqual(self.ask("/report?run=" + state["run"])[0], 200)
        self.squall("check")
        played = self.squall("logs", "--just", "leader,vote,log,commit,client")
        self.squall("run", "--simulate", "runs/play-1.yaml")
        self.assertEqual(self.squall("logs", "--just", "leader,vote,log,commit,client"), played)

    def test_a_busy_port_leaves_no_file(self):
        os.mkdir("runs")
        self.start("serve")
        self.squall("play", "--simulate", "--port", self.port, code=3)
        self.assertEqual(os.listdir("runs"), [])

    def test_a_repeated_restart_or_heal_does_nothing(self):
        self.start("play", "--simulate")
        for step in ("{fault: kill, target: n1}", "restart: n1", "restart: n1",
                     "{fault: loss, percent: 1, id: lossy}", "heal: lossy", "heal: lossy"):
            self.act("do", step)
        self.act("finish")
        state = self.until(lambda state: state["verdict"])
        self.assertEqual(state["verdict"], "pass")
        self.assertEqual([state["scenario"].count(word) for word in ("restart:", "heal:")], [1, 1])

    def test_it_plays_on_processes_and_logs_follows(self):
        self.start("play")
        self.act("speed", "0", 422)
        self.until(lambda state: state["data"]["events"]["count"] and not state["busy"])
        follower = subprocess.Popen([SQUALL, "logs", "--follow"], stdout=subprocess.PIPE, text=True)
        self.addCleanup(follower.terminate)
        self.assertTrue(any("becomes leader" in line for line in follower.stdout))
        state = self.depose_two_leaders()
        with follower:
            self.assertIn("end of the run", follower.stdout.read())
        self.assertIn(state["verdict"], ["pass", "unknown"])  # unknown on a starved machine
        self.squall("check", code=0 if state["verdict"] == "pass" else 2)

    def test_a_stopped_cluster_refuses_bad_requests_steps_and_obeys_a_signal(self):
        self.start("play", "--simulate", "--rate", "0")
        self.act("speed", "0")
        self.assertEqual(self.ask("/play/finish", "", Authorization="")[0], 401)
        self.assertEqual(self.ask("/play.json", Authorization="")[0], 401)
        self.assertEqual(self.ask("/play/finish", "", Authorization="Bearer " + "0" * 32)[0], 401)
        self.act("do", iter([b"x" * 4097]), 413)
        self.act("speed", iter([b"0"]))
        self.act("finish", status=403, Origin="http://evil.example")
        self.assertIn("kill", self.act("do", "{fault: kil, target: n1}", 422))
        for step in "", "sleep: 1s\nseed: 2", "restart: n9", "wait_for: {event: {type: applied}}":
            self.act("do", step, 422)
        self.assertIn("only a scenario file", self.act("do", "expect: {gap: {at_most: 1s}}", 422))
        self.act("speed", "nan", 422)
        times = set()
        for _ in range(5):
            self.act("step")
            state = self.until(lambda state: not state["busy"])
            times.add(state["data"]["duration"])
        self.assertEqual(len(times), 5)
        self.assertEqual(json.loads(self.ask("/play.json")[1]), state)
        for step in "{fault: kill, target: n1}", "{fault: kill, target: n1}", "restart: n1":
            self.act("do", step)
        self.assertIn("restart: n1", self.until(lambda state: not state["busy"])["scenario"])
        self.server.terminate()
        self.assertEqual(self.server.wait(30), 143)
        self.squall("validate", "runs/play-1.yaml")
