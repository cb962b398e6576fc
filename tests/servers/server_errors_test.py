# SPDX-License-Identifier: Apache-2.0
"""squall quotes a server's own errors, and check-history reads the runs of every workload."""
import json
import shutil

from kit import FAIL, PASS, ROOT, UNKNOWN, USAGE, Case, mark, needs_namespaces
from toy.cases import kind

REFUSES = 'return {"type": "error", "code": 11, "text": f"%s at offset {log.tell() + id(op)}"}'
IS_WRITE = 'op["type"] == "write"'


@mark(tier="all")
@needs_namespaces
class Errors(Case):
    def setUp(self):
        super().setUp()
        shutil.copytree(ROOT / "tests/compatibility/server", self.folder, dirs_exist_ok=True)

    def run_server(self, exit_code, *cases, steps="put: {key: x}", says=""):
        """Each case is a condition on the request `op`, and what the server does then."""
        anchor = '    match op["type"]:\n'
        added = "".join(f"    if {condition}:\n        {action}\n" for condition, action in cases)
        self.write("server.py",
                   (self.folder / "server.py").read_text().replace(anchor, added + anchor))
        self.write("toy.yaml", (self.folder / "toy.yaml").read_text().replace(
            "timeout: 20s}", "timeout: 20s, serves_within: 1s}"))
        file = self.scenario("toy.yaml", steps, "finish: {timeout: 1s}", "nodes: 1")
        return self.squall(exit_code, "run", "--simulate", file, says=says)

    def page(self):
        return json.loads(self.lines("report", "--json"))

    def test_a_failed_probe_quotes_its_own_error_and_not_an_earlier_one(self):
        self.run_server(
            FAIL, ('key == "early"', REFUSES % "not yet"), ('key == "probe"', REFUSES % "quota"),
            steps="put: {key: early, may_fail: true, timeout: 3s}",
            says=r'frequent error reply \((at least )?\d\d+ times; on n1\): "quota at offset \d+"')
        self.assertRegex(self.page()["server_errors"][0], "quota at offset")
        self.assertRegex(" ".join(self.lines("logs").split()),
                         r'put of "early" on n1 fails: refused: "not yet at offset')

    def test_a_failed_step_quotes_the_driver(self):
        said = self.run_server(FAIL, ('key == "x"', REFUSES % "read-only"),
                               steps="put: {key: x, timeout: 500ms}",
                               says="into 'x'.* was refused.*\"read-only at offset")
        self.assertNotIn("not_leader", said)

    @mark(tier="default")
    def test_a_cluster_that_never_serves_quotes_the_driver(self):
        self.run_server(UNKNOWN, (IS_WRITE, REFUSES % "no licence"),
                        says=r'no write was acknowledged.*\d+ times; on n1\): "no licence at')

    def test_a_complaint_on_stderr_is_quoted(self):
        complains = ('print("INFO tick\\n" * 9 + f"{id(op)} ERROR \\x1b[2J bad page", '
                     'file=sys.stderr, flush=True); return {"type": "error", "code": 11}')
        said = self.run_server(UNKNOWN, (IS_WRITE, complains),
                               says=r"error in the servers' output \(\d+ times.* ERROR .* bad page")
        self.assertNotIn("\x1b[2J", said)
        self.assertNotIn("INFO tick", said)

    def test_a_complaint_needs_no_level(self):
        complains = 'print("waiting for a licence", file=sys.stderr, flush=True); raise OSError'
        self.run_server(UNKNOWN, (IS_WRITE, complains), says='"waiting for a licence"')

    def test_a_server_that_never_gets_ready_has_its_complaint_quoted(self):
        self.write("server.py", 'import signal\nprint("ERROR no licence\\n" * 50 + '
                                '"INFO waiting\\n" * 9, flush=True)\nsignal.pause()')
        self.squall(3, "run", "--simulate", self.scenario("toy.yaml", cluster="nodes: 1"),
                    says=r"most frequent error in the servers' output \(50 times.*no licence")

    def test_a_pass_quotes_no_error_but_shows_each_value(self):
        steps = ("put: {key: early, may_fail: true, timeout: 200ms}, get: {key: asked}, "
                 "put: {key: asked, value: a}, get: {key: asked}, "
                 "cas: {key: asked, from: a, to: b}")
        said = self.run_server(PASS, (f'{IS_WRITE} and key == "early"', REFUSES % "not yet"),
                               steps=steps)
        self.assertNotIn("frequent", said)
        self.assertRegex(" ".join(self.lines("logs").split()),
                         'get of "asked" on n1 succeeds, no value .* succeeds, "a" .* '
                         'cas of "asked" on n1, from "a" to "b" .* succeeds, swapped')
        page = self.page()
        self.assertEqual((page["system"], page["server_errors"]), ("toy", []))
        self.assertNotIn("capped", [mark["event"] for mark in page["marks"]])


@needs_namespaces
class Histories(Case):
    def run_toy(self, exit_code, workload, plant=None, promise=None):
        steps = "sleep: 500ms, {fault: partition, isolate: leader, duration: 600ms}, sleep: 1500ms"
        load = f"workload: {{type: {workload}, clients: 8, rate: 100, keys: 2}}\npromises: kind"
        self.squall(exit_code, "run", "--simulate", "--seed", 1,
                    self.scenario(json.dumps(kind(plant, promise)), steps, load))

    def copy_of_history(self):
        return shutil.copy(self.folder / "runs/latest/history.jsonl", self.folder)

    @mark(tier="all")
    def test_each_workload_is_read(self):
        for workload, alone in [("set", PASS), ("transactions", PASS), ("locks", USAGE),
                                ("watch", USAGE)]:
            self.run_toy(PASS, workload)
            for path in ("runs/latest", "runs/latest/history.jsonl"):
                self.squall(PASS, "check-history", path, says=rf"^{workload}, [1-9]\d+ operations")
            self.squall(alone, "check-history", self.copy_of_history(),
                        says="give the run's folder" * (alone == USAGE))

    @mark(tier="all")
    def test_a_lost_element_fails_and_a_cut_history_is_unknown(self):
        self.run_toy(FAIL, "set", "set_lost")
        self.squall(FAIL, "check-history", "runs/latest", "--json", says='"anomalies":..."?name')
        self.squall(FAIL, "check-history", self.copy_of_history())
        history = self.folder / "runs/latest/history.jsonl"
        history.write_text("".join(history.read_text().splitlines(keepends=True)[:40]))
        self.squall(UNKNOWN, "check-history", "runs/latest")

    def test_a_level_replaces_the_promise(self):
        self.run_toy(PASS, "transactions", "write_skew", "snapshot_isolation")
        self.squall(PASS, "check-history", "runs/latest", says="as documented")
        self.squall(PASS, "check-history", "runs/latest", "--consistency", "snapshot-isolation")
        self.squall(FAIL, "check-history", "runs/latest", "--consistency", "serializable",
                    says="G2")
