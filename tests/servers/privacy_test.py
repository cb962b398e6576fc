# SPDX-License-Identifier: Apache-2.0
"""Nothing of the user's leaks into a report or to another user, and reading executes nothing."""
import contextlib
import json
import os
import pathlib
import shutil
import stat
import string
import subprocess
import xml.etree.ElementTree
from unittest import mock

from kit import FAIL, PASS, SQUALL, USAGE, Case, mark, needs_namespaces

SERVES = "echo up; exec sleep 600"
ONLY_CRASHES = "checks: [no_crash]\nfinish: {converge: false}"
ON_FILES = {"read": {"command": ["cat", "{state}/{key}"], "missing": {"$status": 1}},
            "write": {"command": ["awk", 'BEGIN { printf "%s", "{value}" > "{state}/{key}" }']}}


@needs_namespaces
class Server(Case):
    def server(self, script=SERVES, **keys):
        return self.kind(speaks="ip", command=["sh", "-c", script], ready={"text": "up"},
                         time_scale=1, **keys)

    def alone(self, kind, steps="sleep: 300ms", rest=ONLY_CRASHES):
        return self.scenario(json.dumps(kind), steps, rest, "nodes: 1")

    def text(self, name):
        return (self.folder / name).read_text()


def command_lines_below(pid):
    # A command of the client may end at any moment.
    with contextlib.suppress(FileNotFoundError, ProcessLookupError):
        for children in pathlib.Path(f"/proc/{pid}/task").glob("*/children"):
            for child in children.read_text().split():
                yield from command_lines_below(child)
        yield pathlib.Path(f"/proc/{pid}/cmdline").read_bytes()


class Sharing(Server):
    def test_the_log_of_a_job_has_no_secret(self):
        scenario = self.alone(self.server("echo up; sleep 0.1; echo panic: $API_TOKEN; exit 2"))
        for variable, is_masked in ("true", True), ("", False):
            with mock.patch.dict(os.environ, CI=variable, GITHUB_ACTIONS=""):
                said = self.squall(FAIL, "run", "--simulate", scenario,
                                   "--kind", "kind.yaml:API_TOKEN=made-up-1")
                shutil.copytree(self.folder / "runs/latest", self.folder / f"copy{variable}")
                texts = [said, self.squall(FAIL, "check"), self.squall(PASS, "logs")]
                shutil.rmtree(self.folder / "runs")
                texts.append(self.squall(PASS, "logs", f"copy{variable}"))
            self.assertEqual(["made-up-1" not in text for text in texts], [is_masked] * 4)

    @mark(tier="all")
    def test_no_report_has_a_secret_that_the_server_prints(self):
        # With so many lines, the page packs its tables.
        script = ('echo up; seq 30000 | sed "s/$/ $IN_FILE/"; '
                  'echo "panic: $IN_FILE $GIVEN $EXPORTED $MODE"; sleep 0.2; exit 2')
        kind = self.server(script, inherits=["EXPORTED"], files={"db.conf": "password: made-up-4"},
                           environment={"IN_FILE": "made-up-<1>", "MODE": "never_sync"})
        scenario = self.alone(kind + ":GIVEN=made-up_2", "sleep: 1s")
        with mock.patch.dict(os.environ, EXPORTED="made-up-3"):
            self.squall(FAIL, "run", "--simulate", scenario, "--junit=a.xml", "--markdown=a.md")
            files = "a.xml", "a.md", "runs/latest/report.html"
            shared = {name: self.text(name) for name in files}
            shared["export"] = self.lines("logs", "--format", "sqlite")
            shared["data"] = self.lines("report", "--json")
            self.squall(None, "shrink", "--jobs", 1, "--shrink-for", "1s", "runs/latest")
            shared["issue"] = self.text("runs/latest/issue.md")
        for name, text in shared.items():
            self.assertNotIn("made-up", text, name)
            self.assertIn("REDACTED", text, name)
        self.assertIn("MODE=never_sync", shared["issue"])
        self.assertEqual(json.loads(shared["data"])["result"]["verdict"], "fail")

    def test_a_secret_may_follow_its_flag_or_lie_in_a_url_or_a_body(self):
        kind = self.kind(
            speaks="ip", ready={"text": "up"}, time_scale=1,
            command=["sh", "-c", 'echo up; sleep 0.2; echo "panic: $* Made-Up-3"; exit 2', "sh",
                     "--password", "Made-Up-1", "--dsn", "db://app:Made-Up-2@localhost/db"],
            client={"port": 1, "ok": {"ok": True},
                    "read": {"line": {"password": "Made-Up-3", "key": "{key}"}},
                    "write": {"line": {"key": "{key}", "value": "{value}"}}})
        self.squall(FAIL, "run", "--simulate", self.alone(kind, "sleep: 1s"), "--junit=a.xml")
        for name in "a.xml", "runs/latest/report.html":
            self.assertIn("REDACTED", self.text(name))
            self.assertNotIn("Made-Up", self.text(name))

    def shared_outputs(self, *arguments):
        """Runs a scenario that fails in CI. Returns all that is made to be shared."""
        with mock.patch.dict(os.environ, CI="true", GITHUB_ACTIONS="true"):
            shared = {"console": self.squall(FAIL, "run", "--simulate", "--junit=a.xml",
                                             "--markdown=a.md", *arguments),
                      "logs": self.lines("logs", "--json")}
        for name in "a.xml", "a.md", "runs/latest/report.html":
            shared[name] = self.text(name)
        for name in "sqlite", "perfetto", "shiviz":
            shared[name] = self.lines("logs", "--format", name)
        shared["data"] = self.lines("report", "--json")
        xml.etree.ElementTree.fromstring(shared["a.xml"])
        for text in shared["data"], shared["perfetto"], *shared["logs"].splitlines():
            json.loads(text)
        self.assertEqual(stat.S_IMODE((self.folder / "runs/latest").stat().st_mode), 0o700)
        return shared

    def test_a_password_may_have_any_sign_in_any_place(self):
        signs = string.punctuation + " "
        for first in range(0, len(signs), 11):
            # Each place has its own password, or the others would hide that it was overlooked.
            a, b, c, d = (f"Zq{place}".join(["", *signs[first:first + 11], ""]) for place in "abcd")
            script = 'echo up; sleep 0.1; printf "panic: %s\\n" "$A_TOKEN" "$@" "$GIVEN"; exit 2'
            kind = self.kind(speaks="ip", ready={"text": "up"}, time_scale=1, inherits=["GIVEN"],
                             environment={"A_TOKEN": a},
                             command=["sh", "-c", script, "sh", "--password", b, f"db://me:{c}@db"])
            with mock.patch.dict(os.environ, GIVEN=d):
                for name, text in self.shared_outputs(self.alone(kind, "sleep: 1s")).items():
                    self.assertNotIn("Zq", text, name)
                    self.assertIn("REDACTED", text, name)

    def test_a_password_in_the_step_of_a_test_is_masked(self):
        self.write("t.sh", """step='run: {command: [echo, --password, "Zq$%&{a}Zq"], target: n1}'
                              squall step "$step"; echo "$step"; exit 1""")
        for name, text in self.shared_outputs("--kind", self.server(), "--test", "sh t.sh").items():
            self.assertNotIn("Zq", text, name)

    def test_a_list_of_scenarios_keeps_its_paths(self):
        (self.folder / "my-kv-store").mkdir()
        kind = self.server(environment={"CLUSTER_NAME": "my-kv-store"})
        shutil.move(self.folder / self.alone("../" + kind), self.folder / "my-kv-store")
        with mock.patch.dict(os.environ, CI="true"):
            self.assertEqual(self.lines("run", "--list", "my-kv-store"), "my-kv-store/s.yaml\n")

    @mark(tier="all")
    def test_a_soak_resumes_with_the_secret_that_its_record_masks(self):
        kind = self.server(client=ON_FILES) + ":API_TOKEN=Made-Up-1"
        self.squall(None, "soak", "--simulate", "--kind", kind, "--faults", "pause", "--seeds", 2,
                    "--rate", 2, "--no-shrink")
        shared, = self.folder.glob("runs/campaign-*.json")
        self.assertNotIn("Made-Up", shared.read_text())
        whole = shared.parent / ".private" / shared.name
        self.assertEqual(stat.S_IMODE(whole.parent.stat().st_mode), 0o700)
        for record in shared, whole:
            record.write_text(json.dumps(json.loads(record.read_text()) | {"finished": False}))
        unfinished = shared.read_text()
        self.squall(None, "soak", "--resume")
        self.assertTrue(json.loads(shared.read_text())["finished"])
        shared.write_text(unfinished)
        whole.unlink()
        self.squall(USAGE, "soak", "--resume", says="masked")

    @mark(tier="all")
    def test_no_command_line_has_a_header(self):
        client = ON_FILES | {"headers": {"Authorization": "Bearer in-header"}}
        scenario = self.alone(self.server(client=client), "put: {key: k}, sleep: 1m")
        with subprocess.Popen([SQUALL, "run", "--json", scenario], cwd=self.folder, text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.DEVNULL) as squall:
            try:
                self.assertTrue(any('"event":"expectation"' in line for line in squall.stdout))
                lines = b" ".join(command_lines_below(squall.pid))
            finally:
                squall.terminate()
                squall.communicate()
        self.assertIn(b"squall-client", lines)
        self.assertNotIn(b"in-header", lines)


class Copies(Server):
    def mode_of_run(self, kind, *flags):
        self.squall(PASS, "run", "--simulate", self.alone(kind), *flags)
        return stat.S_IMODE((self.folder / "runs/latest").stat().st_mode)

    def test_a_run_is_as_private_as_its_input(self):
        self.addCleanup(os.umask, os.umask(0o022))
        kind = self.server()
        self.assertEqual(self.mode_of_run(kind + ":API_TOKEN=made-up"), 0o700)
        for file in kind, "s.yaml":
            (self.folder / file).chmod(0o640)
            self.assertEqual(self.mode_of_run(kind), 0o700)
            (self.folder / file).chmod(0o644)
        (self.folder / "closed").mkdir(0o700)
        shutil.copy(self.folder / kind, self.folder / "closed")
        self.assertEqual(self.mode_of_run("closed/" + kind), 0o700)
        # Only the folder of this test protects the input now, and it protects the run as well.
        self.assertEqual(self.mode_of_run(kind), 0o755)

    def test_only_its_owner_can_enter_the_copy_of_a_project(self):
        (self.folder / "project").mkdir()
        self.squall(None, "run", "--simulate", self.alone(self.server(), rest=""),
                    "--test", "SQUALL_PROJECT=project stat -c mode=%a ..")
        self.assertIn("mode=700", self.text("runs/latest/nodes/client.stderr"))


class Code(Server):
    @mark(tier="all")
    def test_commands_that_read_execute_nothing(self):
        kind = self.server(version_command=["sh", "-c", "touch {here}/ran; echo 1.2"],
                           thresholds={"--batch": {"values": [1, 2], "since": "1.0"}},
                           client=ON_FILES)
        self.squall(PASS, "run", "--simulate", self.alone(kind))
        (self.folder / "ran").unlink()
        self.write("g.yaml", "grammar: g\nextends: servers\nscenario: {cluster: {kind: kind.yaml}}")
        for words in (["validate", "g.yaml", "s.yaml", kind], ["kinds", kind], ["ls", "."],
                      ["check"], ["logs"], ["report"]):
            self.squall(PASS, *words)
            self.assertFalse((self.folder / "ran").exists(), words)

    def test_any_key_and_value_survive_a_script(self):
        value = json.dumps(f'" system("touch {self.folder}/ran") " ')
        pair = f"{{key: ../a b, value: {value}}}"
        steps = f"put: {pair}, get: {pair}, put: {{key: k}}"
        load = "workload: {rate: 5, clients: 1, mix: {read: 50, put: 50}}"
        kind = self.server(client=ON_FILES)
        self.squall(PASS, "run", "--simulate", self.alone(kind, steps, load))
        self.assertFalse((self.folder / "ran").exists())


class Bodies(Case):
    def test_a_number_that_json_lacks_is_refused(self):
        for number, exit_code in (".inf", USAGE), ("1e999", USAGE), ("'.inf'", PASS):
            kind = self.write("k.yaml", "name: k\nspeaks: ip\ncommand: [db]\nready: {port: 1}\n"
                              "client: {read: {http: GET /}, "
                              f"write: {{http: PUT /, body: {{a: [{number}]}}}}}}")
            self.squall(exit_code, "validate", kind)
