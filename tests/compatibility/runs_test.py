# SPDX-License-Identifier: Apache-2.0
"""Today's squall reads the run folders of each release."""
import contextlib
import json
import re
import shutil
import subprocess
import urllib.error
import urllib.request

from interface import (EIGHTH_RUNS, FAIL, NINTH_RUNS, OPERATED_RUNS, PASS, SEVENTH_RUNS, SIXTH_RUNS,
                       UNKNOWN, USAGE, WORKLOAD_RUNS)
from kit import mark
from stored import (EIGHTH, FIFTH, FIRST, FOURTH, HERE, NINTH, RELEASES, SECOND, SEVENTH, SIXTH,
                    SQUALL, THIRD, Case)

EXIT_CODES = {"passing": PASS, "failing": FAIL, "on_processes": PASS, "backlog": PASS}
SINCE_THIRD = {"server_passing": PASS, "server_failing": FAIL, "disks": PASS,
               "disks_simulated": PASS, "lab": PASS}


def contents(folder):
    return {file: file.read_bytes() for file in folder.rglob("*") if file.is_file()}


def verdicts(result):
    """The releases differ in when `liveness` has something to judge."""
    found = {check["name"]: check["verdict"] for check in result["checks"]}
    return {**found, "liveness": found["liveness"].replace("not_applicable", "pass")}


def rules(result):
    return {rule for check in result["checks"] for rule in check.get("rules", [])}


def result_of(run):
    return json.loads((run / "result.json").read_text())


def replace(file, pattern, text, count=0):
    changed, found = re.subn(pattern, text, file.read_text(), count=count)
    assert found, f"{file} has no {pattern}"
    file.write_text(changed)


def assert_is_read_whole(case, run):
    text = case.squall(PASS, f"logs --json --messages {case.name_of(run)}")
    printed = {(line["file"], line["line"]): line.get("evidence")
               for line in map(json.loads, text.splitlines())}
    for file in (run / "faults.jsonl", run / "history.jsonl", *run.glob("nodes/n*.jsonl")):
        for number, line in enumerate(file.read_text().splitlines(), 1):
            place, event = (str(file.relative_to(run)), number), json.loads(line)
            if event["event"] != "wire_totals":  # counters, which `logs` does not print
                case.assertEqual(printed.get(place), event, (case.name_of(run), place))
    data = json.loads(case.squall(PASS, f"report --json {case.name_of(run)}"))
    case.assertEqual((data["result"], data["damage"]), (result_of(run), []))


@contextlib.contextmanager
def served(runs):
    """Yields a function that returns the status and the body of a path."""
    def get(path):
        try:
            request = urllib.request.Request(url + path,
                                             headers={"Authorization": "Bearer " + token})
            with opener.open(request) as response:
                return response.status, response.read().decode()
        except urllib.error.HTTPError as error:
            return error.code, error.read().decode()

    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with subprocess.Popen([SQUALL, "serve", "--port", "0", runs], text=True,
                          stdout=subprocess.PIPE) as server:
        try:
            url, token = server.stdout.readline().split()[0].split("#token=")
            yield get
        finally:
            server.terminate()


@mark(tier="all")
class Whole(Case):
    def setUp(self):
        super().setUp()
        self.runs = [self.run_of(release, name) for release in RELEASES for name in EXIT_CODES]
        self.before = [contents(run) for run in self.runs]

    def tearDown(self):
        for run, before in zip(self.runs, self.before):
            self.assertTrue(contents(run) == before, f"{run} was changed")

    @mark(tier="default")
    def test_check_gives_the_stored_verdicts(self):
        for run in self.runs:
            stored = result_of(run)
            for deep in ("", "--deep"):
                with self.subTest(run=self.name_of(run), deep=deep):
                    now = json.loads(self.squall(EXIT_CODES[run.parent.name],
                                                 f"check --json {deep} {self.name_of(run)}"))
                    expected = {"conservation": "pass", **verdicts(stored)}
                    expected.pop("files", None)
                    if deep:
                        expected["files"] = "pass"
                    self.assertEqual(verdicts(now), expected)
                    self.assertEqual(now["numbers"], stored["numbers"])

    @mark(tier="default")
    def test_liveness_does_not_judge_slow_nodes_of_format_1(self):
        for release, verdict in [(FIRST, "not_applicable"), (SECOND, "pass")]:
            run = self.name_of(self.run_of(release, "backlog"))
            checks = json.loads(self.squall(PASS, f"check --json {run}"))["checks"]
            self.assertIn(("liveness", verdict), [(c["name"], c["verdict"]) for c in checks])

    def test_logs_prints_every_event_as_it_is_stored(self):
        for run in self.runs:
            text = self.squall(PASS, f"logs --json --messages {self.name_of(run)}")
            printed = {(line["file"], line["line"]): line["evidence"]
                       for line in map(json.loads, text.splitlines())}
            for file in run.rglob("*.jsonl"):
                for number, line in enumerate(file.read_text().splitlines(), 1):
                    place, event = (str(file.relative_to(run)), number), json.loads(line)
                    if file.name != "network.jsonl" or "msg_id" in event:
                        self.assertEqual(printed.get(place), event, place)

    def test_logs_explains_and_exports(self):
        for release in RELEASES:
            run = self.name_of(self.run_of(release, "passing"))
            for words, expected in [("--why term=1", "votes"), ("--why n1:3", "commit"),
                                    ("--why c1/1", "c1"), ("--format perfetto", "traceEvents"),
                                    ("--format shiviz", 'n3#1 {'), ("--format sqlite", "INSERT")]:
                self.assertIn(expected, self.squall(PASS, f"logs {words} {run}"))

    def test_report_has_the_verdict_and_no_damage(self):
        for run in self.runs:
            data = json.loads(self.squall(PASS, f"report --json {self.name_of(run)}"))
            self.assertEqual((data["result"], data["damage"]), (result_of(run), []))
            self.assertEqual(set(data["terms"]), {"n1", "n2", "n3"})
        both = " ".join(str(self.name_of(self.run_of(one, "failing"))) for one in (FIRST, SECOND))
        self.squall(PASS, f"report --out both.html {both}")
        self.assertIn("no_stale_read", (self.folder / "both.html").read_text())

    def test_ls_and_serve_list_the_verdicts(self):
        for release in RELEASES:
            results = [result_of(run) for run in self.folder.glob(f"{release}/runs/*/*")]
            rows = self.squall(PASS, f"ls {release}/runs").splitlines()[1:]
            self.assertEqual(sorted(re.search(r"\b(pass|fail|unknown)\b", row)[0] for row in rows),
                             sorted(result["verdict"] for result in results))
            with served(self.folder / release / "runs") as get:
                listed = json.loads(get("runs.json")[1])["runs"]
                self.assertEqual(len(listed), len(results))
                for row in listed:
                    stored = result_of(self.folder / release / "runs" / row["run"])
                    self.assertEqual((row["verdict"], row["commit"]),
                                     (stored["verdict"], stored["commit"]))
                    status, page = get("report?run=" + row["run"])
                    self.assertEqual(status, 200)
                    self.assertIn('"damage":[]', page)

    def test_shrink_repeats_the_failure(self):
        for release in RELEASES:
            run = self.name_of(self.run_of(release, "failing"))
            self.squall(FAIL, f"shrink --shrink-for 1s --confirm 0 --out {release}/new {run}")
            (shrunk,) = self.folder.glob(f"{release}/new/stale*/*/shrunk.yaml")
            self.assertIn("fault: clock", shrunk.read_text())


class OtherKindsAndDisks(Case):
    """The kind files that these runs name are not where they were."""

    def setUp(self):
        super().setUp()
        self.runs = [self.run_of(release, name) for release in RELEASES[2:] for name in SINCE_THIRD]

    def test_check_gives_the_stored_verdicts(self):
        for run in self.runs:
            with self.subTest(run=self.name_of(run)):
                stored = result_of(run)
                now = json.loads(self.squall(SINCE_THIRD[run.parent.name],
                                             f"check --json --deep {self.name_of(run)}"))
                expected = verdicts(stored)
                if run == self.run_of(THIRD, "server_failing"):  # its final reads skipped a key
                    del expected["acknowledged_writes_survive"]
                self.assertEqual({name: verdicts(now).get(name) for name in expected}, expected)
                self.assertEqual((now["verdict"], now["numbers"]),
                                 (stored["verdict"], stored["numbers"]))

    def test_logs_and_report_read_every_line(self):
        for run in self.runs:
            text = self.squall(PASS, f"logs --json {self.name_of(run)}")
            printed = [line["evidence"] for line in map(json.loads, text.splitlines())]
            for file in (run / "faults.jsonl", run / "history.jsonl", *run.glob("nodes/*.jsonl")):
                for line in file.read_text().splitlines():
                    self.assertIn(json.loads(line), printed)
            data = json.loads(self.squall(PASS, f"report --json {self.name_of(run)}"))
            self.assertEqual((data["result"], data["damage"]), (result_of(run), []))


class Workloads(Case):
    releases = [FOURTH, FIFTH]

    def test_check_gives_the_stored_verdicts_and_amounts(self):
        def summary(result):
            return {check["name"]: (check["verdict"] == "fail",
                                    any(one["count"] for one in check.get("documented", [])))
                    for check in result["checks"]}

        for name, (*_, exit_code) in WORKLOAD_RUNS.items():
            with self.subTest(name):
                run = self.run_of(FOURTH, name)
                now = json.loads(self.squall(exit_code, f"check --json --deep {self.name_of(run)}"))
                self.assertLessEqual(summary(result_of(run)).items(), summary(now).items())
                self.assertEqual(now["numbers"], result_of(run)["numbers"])

    def test_check_gives_the_stored_rules(self):
        for name, (*_, exit_code) in {**WORKLOAD_RUNS, **OPERATED_RUNS}.items():
            with self.subTest(name):
                run = self.run_of(FIFTH, name)
                now = json.loads(self.squall(exit_code, f"check --json {self.name_of(run)}"))
                self.assertEqual(rules(now), rules(result_of(run)))
                self.assertEqual(bool(rules(now)), exit_code == FAIL)

    def test_replica_samples_and_actions_are_shown(self):
        run = self.name_of(self.run_of(FIFTH, "operated_passing"))
        self.assertIn("run echo: n1", self.squall(PASS, f"logs {run}"))
        data = json.loads(self.squall(PASS, f"report --json {run}"))
        self.assertEqual((data["replicas"]["lanes"], data["damage"]), (["n1", "n2", "n3"], []))

    def test_logs_and_report_read_the_whole_history_and_change_nothing(self):
        self.assertIn("preallocated.zst",
                      (self.run_of(FOURTH, "set_passing") / "packed.txt").read_text())
        for name in WORKLOAD_RUNS:
            run = self.run_of(FOURTH, name)
            before = contents(run)
            text = self.squall(PASS, f"logs --json {self.name_of(run)}")
            printed = [line["evidence"] for line in map(json.loads, text.splitlines())]
            for line in (run / "history.jsonl").read_text().splitlines():
                self.assertIn(json.loads(line), printed)
            data = json.loads(self.squall(PASS, f"report --json {self.name_of(run)}"))
            self.assertEqual((data["result"], data["damage"]), (result_of(run), []))
            self.assertTrue(contents(run) == before, f"{run} was changed")


class WireTestsAndResources(Case):
    """Also the queues, groups, probes and ledgers of the seventh release."""

    releases = [SIXTH, SEVENTH]

    def runs_of(self, release, table):
        return [(self.run_of(release, name), exit_code) for name, (*_, exit_code) in table.items()]

    def test_check_gives_the_stored_verdicts_and_rules(self):
        earlier = {**SIXTH_RUNS, **WORKLOAD_RUNS, **OPERATED_RUNS}
        for run, exit_code in (self.runs_of(SIXTH, earlier) +
                               self.runs_of(SEVENTH, {**SEVENTH_RUNS, **earlier})):
            with self.subTest(run=self.name_of(run)):
                stored = result_of(run)
                now = json.loads(self.squall(exit_code, f"check --json {self.name_of(run)}"))
                applied = {one for one in verdicts(stored).items() if one[1] != "not_applicable"}
                self.assertLessEqual(applied, verdicts(now).items())
                self.assertEqual((rules(now), now["numbers"]), (rules(stored), stored["numbers"]))

    def test_check_gives_the_stored_ledger(self):
        """A later release may add rules, count them more finely, and judge a suspended one."""
        states = set()
        for run, exit_code in self.runs_of(SEVENTH, SEVENTH_RUNS):
            with self.subTest(run=self.name_of(run)):
                now = json.loads(self.squall(exit_code, f"check --json {self.name_of(run)}"))
                entries = {entry["rule"]: entry for entry in now["ledger"]}
                for entry in result_of(run)["ledger"]:
                    states.add(entry["state"])
                    if run.parent.name == "suspended":  # the wire is now judged after a power loss
                        self.assertIn(entry["rule"], entries)
                        continue
                    for field in entry.keys() - {"judged"}:
                        self.assertEqual(entries[entry["rule"]][field], entry[field], entry)
        self.assertEqual(states, {"judged", "not_applicable", "suspended"})

    def test_logs_and_report_read_every_line(self):
        for name, file, texts in [
                ("queue_administered", "history.jsonl", ["trim", "purge", "delete"]),
                ("groups", "nodes/n1.jsonl", ['"group":"_meta_"', '"group":"S-', '"group":"C-']),
                ("probes", "faults.jsonl", ['"served":true', '"served":false', "answered_late"])]:
            for text in texts:
                self.assertIn(text, (self.run_of(SEVENTH, name) / file).read_text())
        for run, _ in self.runs_of(SIXTH, SIXTH_RUNS) + self.runs_of(SEVENTH, SEVENTH_RUNS):
            assert_is_read_whole(self, run)

    def test_the_report_has_every_resource_sample(self):
        run = self.run_of(SIXTH, "resources")
        data = json.loads(self.squall(PASS, f"report --json {self.name_of(run)}"))
        samples = (run / "resources.csv").read_text().splitlines()[1:]
        self.assertEqual(data["resources"]["count"], len(samples))


class OwnRaftsAndAddresses(Case):
    releases = [EIGHTH]

    def test_check_gives_the_stored_verdicts_rules_and_points(self):
        """A later release may add points, and count them more finely."""
        for name, (_, exit_code) in EIGHTH_RUNS.items():
            with self.subTest(name):
                run = self.run_of(EIGHTH, name)
                stored = result_of(run)
                now = json.loads(self.squall(exit_code, f"check --json {self.name_of(run)}"))
                self.assertLessEqual(verdicts(stored).items(), verdicts(now).items())
                self.assertEqual((rules(now), now["numbers"]), (rules(stored), stored["numbers"]))
                aim = re.search(r"(?m)^points: \[(.*)\]", (run / "scenario.yaml").read_text())
                if aim:
                    self.assertEqual(aim[1] in now["points"], aim[1] in stored["points"])

    def test_logs_and_report_read_every_line(self):
        for name, file, text in [("surveyed_passing", "nodes/n1.jsonl", '"mapping"'),
                                 ("mapped_passing", "nodes/n1.jsonl", "body.prev_index"),
                                 ("addresses_passing", "faults.jsonl", "10.77.1.2")]:
            self.assertIn(text, (self.run_of(EIGHTH, name) / file).read_text())
        for name in EIGHTH_RUNS:
            assert_is_read_whole(self, self.run_of(EIGHTH, name))


class LastRelease(Case):
    releases = [NINTH]

    def test_each_run_keeps_its_verdict_and_is_read_whole(self):
        runs = sorted(self.folder.glob(f"{NINTH}/runs/*/*"))
        self.assertLessEqual({*EIGHTH_RUNS, *NINTH_RUNS}, {run.parent.name for run in runs})
        for run in runs:
            with self.subTest(run.parent.name):
                stored = result_of(run)
                exit_code = {"pass": PASS, "fail": FAIL, "unknown": UNKNOWN}[stored["verdict"]]
                now = json.loads(self.squall(exit_code, f"check --json {self.name_of(run)}"))
                self.assertEqual((rules(now), now["numbers"]), (rules(stored), stored["numbers"]))
                if run.parent.name in NINTH_RUNS:
                    assert_is_read_whole(self, run)


class Damaged(Case):
    releases = [FIRST, SECOND]

    def today(self):
        shutil.copy(HERE / "scenarios/faults.yaml", self.folder)
        self.squall(PASS, "run --simulate faults.yaml")
        return (self.folder / "runs/latest").resolve()

    def copy_of(self, run):
        shutil.rmtree(self.folder / "copy", ignore_errors=True)
        return shutil.copytree(run, self.folder / "copy/run")

    def test_a_folder_without_its_checksums_is_not_an_old_one(self):
        for run in (self.run_of(SECOND, "passing"), self.today()):
            for pattern in (r',"crc":"\w+"', r',"seq":\d+,"crc":"\w+"',
                            r',"seq":\d+,"crc":"\w+"|"format":3,|.*logs_closed.*\n'):
                for file in self.copy_of(run).rglob("*.jsonl"):
                    replace(file, pattern, "")
                for words, exit_code in [("check", UNKNOWN), ("logs", USAGE), ("report", USAGE),
                                         ("logs --why term=1", USAGE), ("logs --follow", USAGE),
                                         ("logs --format sqlite", USAGE)]:
                    self.assertIn("does not end with its number and checksum",
                                  self.complaint(exit_code, f"{words} copy/run"))
                self.assertFalse((self.folder / "copy/run/report.html").exists())

    def test_empty_logs_are_an_error(self):
        for file in self.copy_of(self.run_of(FIRST, "passing")).rglob("*.jsonl"):
            file.write_text("")
        self.squall(UNKNOWN, "check copy/run")
        for command in ("logs", "report"):
            self.assertIn("no lines", self.complaint(USAGE, f"{command} copy/run"))

    def test_a_newer_format_is_refused_with_both_numbers(self):
        run = self.today()
        replace(run / "faults.jsonl", '"format":3', '"format":4')
        for words in ("check", "logs", "report", "shrink", "check-history --model kv"):
            self.assertRegex(self.complaint(USAGE, f"{words} runs/latest"), "format 4, .* up to 3")
        self.assertRegex(self.complaint(USAGE, "ls runs"), "format 4, .* up to 3")
        shutil.copytree(self.run_of(FIRST, "passing"), self.folder / "runs/old/run")
        self.assertRegex(self.complaint(PASS, "ls runs"), "pass .*format 4")
        with served(self.folder / "runs") as get:
            listed = json.loads(get("runs.json")[1])["runs"]
            self.assertEqual(sorted(row["verdict"] for row in listed), ["error", "pass"])
            status, text = get(f"report?run={run.parent.name}/{run.name}")
            self.assertEqual(status, 500)
            self.assertRegex(text, "format 4, .* up to 3")

    def test_lost_lines_of_format_1_prevent_a_pass(self):
        last_line = r"[^\n]*\n\Z"
        for file, pattern, reason in [
                ("nodes/n2.jsonl", r'.*"event":"persisted".*\n', r"n2.jsonl:\d+: seq is"),
                ("nodes/n2.jsonl", last_line, "no stopped line"),
                ("history.jsonl", last_line, r"but [\d,]+ were written"),
                ("network.jsonl", last_line, "no network_total line"),
                ("faults.jsonl", last_line, "no node_exited line"),
                ("faults.jsonl", r'.*"run_ended".*\n', "no run_ended line"),
                ("faults.jsonl", r',"history_lines":\d+', "history_lines")]:
            replace(self.copy_of(self.run_of(FIRST, "passing")) / file, pattern, "", count=1)
            self.assertRegex(self.complaint(UNKNOWN, "check copy/run"), reason)

    def test_a_node_of_format_1_that_did_not_stop_fails_the_run(self):
        run = self.copy_of(self.run_of(FIRST, "passing"))
        replace(run / "faults.jsonl", '"expected":true,"exit_code":0,"signal":0',
                '"expected":false,"exit_code":-1,"signal":9', count=1)
        self.assertIn("did not stop when asked to", self.complaint(FAIL, "check copy/run"))

    def test_liveness_judges_format_1_unless_a_node_was_slow(self):
        run = self.copy_of(self.run_of(FIRST, "backlog"))
        replace(run / "faults.jsonl", '"fault":"slow"', '"fault":"clock"')
        self.assertIn("fail liveness", self.complaint(FAIL, "check copy/run"))

    def test_a_kill_may_tear_a_line_of_format_1(self):
        run = self.copy_of(self.run_of(FIRST, "passing"))
        (log,) = [file for file in run.glob("nodes/*.jsonl") if '"inc":2' in file.read_text()]
        replace(log, r'(?m)^(?=.*"inc":2,"seq":1,)', '{"time":"2000-01-')
        self.squall(PASS, "check copy/run")
        replace(log, r'(?m)^(?=.*"inc":2,"seq":2,)', '{"time":"2000-01-')
        self.assertIn("the line is torn", self.complaint(UNKNOWN, "check copy/run"))

    def test_deep_accuses_nobody_of_files_of_another_version(self):
        today = self.today()
        for name in ("wal", "snapshot"):
            with open(self.copy_of(today) / "nodes/n1" / name, "r+b") as file:
                file.seek(8)
                file.write(b"\3")
            self.assertRegex(self.complaint(UNKNOWN, "check --deep copy/run"),
                             f"{name} has version 3, .* up to 2")
        shutil.copytree(self.run_of(FIRST, "passing") / "nodes/n1",
                        self.copy_of(today) / "nodes/n1", dirs_exist_ok=True)
        self.assertIn("files of another run", self.complaint(UNKNOWN, "check --deep copy/run"))
